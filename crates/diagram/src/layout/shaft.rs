//! The straight line of an arrow, from its sender's lane to its receiver's.

use crate::base::place::{Place, at};
use crate::layout::event_layout::Arrow;
use crate::layout::lanes::Lanes;

/// The way of an arrow: its ends, and how lines run along it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Shaft {
    pub from: Place,
    pub to: Place,
}

impl Shaft {
    /// From lane to lane, as if nothing befell the message.
    pub fn of(arrow: &Arrow, lanes: &Lanes) -> Option<Shaft> {
        let (from, to) = (lanes.across_at(arrow.from)?, lanes.across_at(arrow.to)?);
        Some(Shaft { from: at(arrow.x0, from + arrow.lift.0), to: at(arrow.x1, to + arrow.lift.1) })
    }

    pub fn length(self) -> f64 {
        (self.to.along - self.from.along).hypot(self.to.across - self.from.across)
    }

    /// The place after a part of the way.
    pub fn after(self, part: f64) -> Place {
        at(
            self.from.along + (self.to.along - self.from.along) * part,
            self.from.across + (self.to.across - self.from.across) * part,
        )
    }

    /// The part of the way that so many px are.
    pub fn part(self, px: f64) -> f64 {
        let length = self.length();
        if length > 0.0 { px / length } else { 0.0 }
    }

    /// A place so many px back from a part of the way, and so many to its side.
    pub fn beside(self, part: f64, back: f64, side: f64) -> Place {
        let length = self.length().max(1e-9);
        let (along, across) =
            ((self.to.along - self.from.along) / length, (self.to.across - self.from.across) / length);
        let there = self.after(part);
        at(there.along - along * back - across * side, there.across - across * back + along * side)
    }
}
