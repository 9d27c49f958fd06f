//! The straight line of an arrow, from its sender's lane to its receiver's.

use crate::base::place::{Place, at};
use crate::layout::Layout;
use crate::layout::event_layout::Arrow;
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
            arrow.wall.unwrap_or(1.0).max(0.3)
        } else {
            self.seen_part(arrow)
        };
        vec![up_to(part.min(1.0 - shaft.part(self.view.text_px * 0.4)))]
    }

    /// The fraction of an arrow that is drawn, clipped to the focus window and to the start of a hidden future.
    pub(crate) fn seen_part(&self, arrow: &Arrow) -> f64 {
        let end = self.horizon().min(self.window().map_or(f64::INFINITY, |window| window.1));
        let seen = ((end - arrow.x0) / (arrow.x1 - arrow.x0).max(1e-9)).max(0.04);
        if arrow.held { 0.3 } else { arrow.part.min(seen) }
    }
}
