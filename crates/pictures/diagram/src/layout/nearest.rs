//! Hit testing: finds the event or message under the pointer.

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::{NodeId, Session};

use crate::base::place::Place;
use crate::base::scene::Target;
use crate::content::cast::{NEVER, key_of};
use crate::layout::Layout;
use crate::layout::shaft::Shaft;

impl Layout {
    /// The nearest event at most `within` px from a point of the body. Falls back to the nearest message in that range.
    /// A story has no marks after `now`.
    pub fn nearest(
        &self,
        session: &dyn Session,
        now: Key,
        (x, y): (f64, f64),
        within: f64,
    ) -> Option<Target> {
        let place = self.view.flow.place(x, y);
        let now = if self.is_story() { now } else { NEVER };
        let event = self.nearest_event(place, within).filter(|&id| key_of(session.trace(), id) <= now);
        event.map(Target::Event).or_else(|| {
            let window = (place.along - within, place.along + within);
            let arrows = self
                .event_layout
                .chunks_within(window)
                .flat_map(|chunk| &self.event_layout.chunks[chunk].arrows);
            let near = arrows.filter_map(|&index| {
                let arrow = &self.event_layout.arrows[index as usize];
                let shaft =
                    Shaft::of(arrow, &self.lanes).filter(|_| !arrow.folded && arrow.sent <= now.instant())?;
                Some((distance(place, shaft.from, shaft.after(arrow.part)), arrow.id))
            });
            let nearest =
                near.filter(|(away, _)| *away <= within).min_by(|one, other| one.0.total_cmp(&other.0));
            nearest
                .filter(|(_, id)| session.trace().message(*id).is_some())
                .map(|(_, id)| Target::Message(id))
        })
    }

    fn nearest_event(&self, place: Place, within: f64) -> Option<EventId> {
        let shown = self.lanes.nearest(place.across)?;
        let near =
            self.lanes.together(shown).into_iter().filter_map(|node| self.nearest_of(node, place, within));
        near.min_by(|one, other| one.0.total_cmp(&other.0)).map(|(_, id)| id)
    }

    fn nearest_of(&self, node: NodeId, place: Place, within: f64) -> Option<(f64, EventId)> {
        let across = self.lanes.across(node)?;
        let lane = self.nodes.index(node)?;
        let xs = &self.event_layout.events[lane];
        let from = xs.partition_point(|&x| x < place.along - within);
        let near = (from..xs.len()).take_while(|&index| xs[index] <= place.along + within);
        let drawn = near.filter(|&index| !self.folds.is_quiet(lane, index as u32 + 1));
        let away = |index: usize| (xs[index] - place.along).hypot(across - place.across);
        let nearest = drawn.min_by(|&one, &other| away(one).total_cmp(&away(other)))?;
        (away(nearest) <= within).then_some((away(nearest), EventId { node, index: nearest as u32 + 1 }))
    }
}

fn distance(point: Place, from: Place, to: Place) -> f64 {
    let (dx, dy) = (to.along - from.along, to.across - from.across);
    let length = dx * dx + dy * dy;
    let (px, py) = (point.along - from.along, point.across - from.across);
    let part = if length > 0.0 { ((px * dx + py * dy) / length).clamp(0.0, 1.0) } else { 0.0 };
    (px - dx * part).hypot(py - dy * part)
}
