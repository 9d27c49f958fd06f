//! The straight line of an arrow, from its sender's lane to its receiver's.

use crate::base::place::{Place, at};
use crate::content::flights::HELD;
use crate::layout::Layout;
use crate::layout::event_layout::{Arrow, EventLayout};
use crate::layout::geometry::Line;
use crate::layout::lanes::Lanes;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Shaft {
    pub from: Place,
    pub to: Place,
}

impl Shaft {
    /// The full segment from lane to lane, even if the message is lost. `None` if either lane is hidden.
    pub fn of(arrow: &Arrow, lanes: &Lanes) -> Option<Shaft> {
        let (from, to) = (lanes.across_at(arrow.from)?, lanes.across_at(arrow.to)?);
        Some(Shaft { from: at(arrow.x0, from + arrow.lift.0), to: at(arrow.x1, to + arrow.lift.1) })
    }

    pub fn length(self) -> f64 {
        (self.to.along - self.from.along).hypot(self.to.across - self.from.across)
    }

    /// The point at the fraction `part` of the segment.
    pub fn after(self, part: f64) -> Place {
        at(
            self.from.along + (self.to.along - self.from.along) * part,
            self.from.across + (self.to.across - self.from.across) * part,
        )
    }

    /// The fractions at which the segment enters and leaves a lane's clearance, if `part` lies between them.
    fn lane_around(self, part: f64, lanes: &Lanes) -> Option<(f64, f64)> {
        let span = Some(self.to.across - self.from.across).filter(|span| span.abs() > lanes.clearance)?;
        let margin = lanes.clearance / span.abs();
        let crossings =
            lanes.shown().iter().filter_map(|&node| Some((lanes.across(node)? - self.from.across) / span));
        let mut zones = crossings.map(|crossing| (crossing - margin, crossing + margin));
        zones.find(|&(before, after)| 0.0 < before && before < part && part < after)
    }

    /// If the fraction `part` lies within a lane's clearance, moves it back to where the segment enters that clearance.
    /// The result never decreases as `part` grows.
    pub fn short_of_lanes(self, part: f64, lanes: &Lanes) -> f64 {
        self.lane_around(part, lanes).map_or(part, |(before, _)| before)
    }

    /// Moves the fraction `part` off a lane, to the nearer side.
    pub fn beside_lanes(self, part: f64, lanes: &Lanes) -> f64 {
        let Some((before, after)) = self.lane_around(part, lanes) else { return part };
        if after < 1.0 && after - part < part - before { after } else { before }
    }

    /// The fraction at which an arrow ends: at its receiver, its cross, or the sign of a held message.
    pub fn end_of(self, arrow: &Arrow, lanes: &Lanes) -> f64 {
        let part = if arrow.held { arrow.pause } else { arrow.part };
        if part < 1.0 { self.short_of_lanes(part, lanes) } else { part }
    }

    /// The dotted rest after the fraction `part`, where the future is hidden. It may be steeper, to stay in sight.
    pub fn rest(self, part: f64, event_layout: &EventLayout, unit: f64) -> Shaft {
        let from = self.after(part);
        let edge = event_layout.window.map_or(event_layout.length, |window| window.1) - 6.0 * unit;
        Shaft { from, to: at(self.to.along.min(edge).max(from.along), self.to.across) }
    }

    /// Converts a length in px to a fraction of the segment.
    pub fn part(self, px: f64) -> f64 {
        let length = self.length();
        if length > 0.0 { px / length } else { 0.0 }
    }

    /// Starts at the fraction `part` of the segment, and returns the point `back` px towards the sender and `side` px
    /// to the side.
    pub fn beside(self, part: f64, back: f64, side: f64) -> Place {
        let length = self.length().max(1e-9);
        let (along, across) =
            ((self.to.along - self.from.along) / length, (self.to.across - self.from.across) / length);
        let there = self.after(part);
        at(there.along - along * back - across * side, there.across - across * back + along * side)
    }
}

impl Layout {
    /// The straight pieces of an arrow as it is drawn, on the screen.
    pub(crate) fn path(&self, arrow: &Arrow) -> Vec<Line> {
        let Some(shaft) = Shaft::of(arrow, &self.lanes) else { return Vec::new() };
        let flow = self.view.flow;
        let up_to = |part: f64| Line { from: flow.xy(shaft.from), to: flow.xy(shaft.after(part)) };
        if arrow.from == arrow.to {
            let control = at((arrow.x0 + arrow.x1) / 2.0, shaft.from.across - self.lanes.gap * 0.5);
            return up_to(1.0).bent(flow.xy(control)).into();
        }

        // The rest of a held message's path is drawn too. An arrowhead stops short of its dot.
        let part = if arrow.held && !self.view.hide_future {
            arrow.wall.unwrap_or(1.0).max(HELD)
        } else {
            self.seen_part(arrow)
        };
        vec![up_to(part.min(1.0 - shaft.part(self.view.text_px * 0.4)))]
    }

    /// The fraction of an arrow that is drawn, clipped to the focus window and to the start of a hidden future.
    pub(crate) fn seen_part(&self, arrow: &Arrow) -> f64 {
        let Some(shaft) = Shaft::of(arrow, &self.lanes) else { return arrow.part };
        let least = if arrow.is_in_fog { 1.0 } else { 0.04 };
        let up_to = |x: f64| ((x - arrow.x0) / (arrow.x1 - arrow.x0).max(1e-9)).max(least);
        let known = Arrow { part: arrow.part.min(up_to(self.horizon())), ..*arrow };
        let end = shaft.end_of(&known, &self.lanes);
        self.window().filter(|_| !arrow.held).map_or(end, |window| end.min(up_to(window.1)))
    }
}
