//! Stretches a short picture, so that its words find room.

use lightcone_sim::session::Session;

use crate::base::view::{Flow, Space, View};
use crate::layout::measures::TAIL;
use crate::layout::{Layout, STRETCH};

/// A burst of fewer messages than this is read well in any width.
const BUSY: usize = 16;

impl Layout {
    /// The stretch with which a run opens in a window that scrolls. It is [`Layout::stretch`], unless most messages come in
    /// a first burst that would get less than half of the room: then that burst gets the room, and the rest is scrolled to.
    pub fn opening_stretch(session: &dyn Session, view: &View, space: Space) -> f64 {
        let whole = Layout::stretch(session, view, space);
        let layout = Layout::new(session, &View { stretch: whole, ..view.clone() }, space);
        let drawn = || layout.weave.arrows.iter().filter(|arrow| !arrow.folded && !arrow.hidden);
        let first = drawn().map(|arrow| arrow.x0).fold(f64::INFINITY, f64::min);
        let Some(end) = layout.weave.axis.breaks.iter().map(|gap| gap.from).find(|&end| end > first) else {
            return whole;
        };
        let burst = drawn().filter(|arrow| arrow.x0 <= end).count();
        let room = layout.room() - TAIL;
        let is_squeezed = burst >= BUSY && 2 * burst > drawn().count() && 2.0 * (end - first) < room;
        if is_squeezed && view.flow == Flow::LeftToRight {
            (whole * room / end).clamp(whole, STRETCH)
        } else {
            whole
        }
    }
}
