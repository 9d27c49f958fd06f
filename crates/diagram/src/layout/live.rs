//! Spacing and label positions of a live view, in which a reader follows the run message by message.

use lightcone_sim::ids::EventId;
use lightcone_sim::session::Session;

use crate::base::place::PlacedText;
use crate::base::scene::Anchor;
use crate::base::view::{Flow, Frame, View};
use crate::layout::Layout;
use crate::layout::scale::Gaps;

/// The steepest arrow, in degrees, whose label still lies along it.
const STEEPEST: f64 = 72.0;

/// The fractions of an arrow at which its label may be centred, best first.
const PARTS: [f64; 13] = [0.5, 0.56, 0.44, 0.62, 0.38, 0.68, 0.32, 0.74, 0.26, 0.8, 0.2, 0.86, 0.14];

/// Widens the gaps of a live view until a label fits along each arrow. Zooming out gives that room up first.
pub(super) fn spread(gaps: Gaps, view: &View, zoom: f64) -> Gaps {
    if !view.is_live() || view.flow != Flow::LeftToRight {
        return gaps;
    }
    let em = view.text_px * zoom.min(zoom.sqrt()).min(4.0);
    Gaps {
        neighbours: gaps.neighbours.max(em),
        line: gaps.line.max(2.0 * em),
        slant: gaps.slant.max(7.0 * em),
        ..gaps
    }
}

/// Candidate positions for a label that lies along its arrow. Empty if the arrow is too steep or too short.
pub(crate) fn along_arrow(from: (f64, f64), to: (f64, f64), words: &PlacedText) -> Vec<PlacedText> {
    let (from, to) = if to.0 < from.0 { (to, from) } else { (from, to) };
    let (dx, dy) = (to.0 - from.0, to.1 - from.1);
    let (length, rotate) = (dx.hypot(dy), dy.atan2(dx).to_degrees());
    let margin = words.width() / 2.0 + words.size * 0.2;
    let fits = |part: &f64| rotate.abs() <= STEEPEST && part.min(1.0 - part) * length > margin;
    let on_both_sides = |part: f64| {
        [words.size * 0.4, -words.size * 1.06].map(|up| PlacedText {
            x: from.0 + dx * part + up * dy / length,
            y: from.1 + dy * part - up * dx / length,
            anchor: Anchor::Middle,
            rotate,
            ..words.clone()
        })
    };
    PARTS.into_iter().filter(fits).flat_map(on_both_sides).collect()
}

impl Layout {
    /// The event that a live view draws strongest. A sketch has none, and a selection takes the emphasis for itself.
    pub(crate) fn last_event(&self, session: &dyn Session, frame: &Frame) -> Option<EventId> {
        let trace = session.trace();
        let applies =
            self.view.is_live() && !trace.is_sketch() && self.related(session, frame.selected).is_none();
        trace.last_event(frame.now).filter(|&id| applies && self.event_at(id).is_some())
    }
}
