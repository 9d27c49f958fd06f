//! The spacing and the last event of a live view, in which a reader follows the run message by message.

use lightcone_sim::Session;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;

use crate::base::ink::Ink;
use crate::base::scene::Target;
use crate::base::view::{Flow, Frame, View};
use crate::layout::Layout;
use crate::layout::placer::Caption;
use crate::layout::placer::costs::FLAW;
use crate::layout::scale::Gaps;

/// A text of the last event should begin at most this far before that event, in em. The limit keeps a message's label
/// visible even if the message was sent outside the viewport.
const MAX_TEXT_LEAD_EM: f64 = 18.0;

/// Widens the gaps of a live view until a label fits along each arrow. The extra width shrinks when the reader zooms
/// out.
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

impl Layout {
    /// Places the texts of the last event. A role label that the page already shows unshortened stays where it is.
    pub(crate) fn captions_of_last(&self, session: &dyn Session, event: EventId) -> Vec<Caption> {
        let Some((x, y)) = self.event_at(event) else { return Vec::new() };
        let em = self.view.text_px;
        let along = self.view.flow.place(x, y).along;
        let sight = (along - MAX_TEXT_LEAD_EM * em, along);
        let pages = self.pages(session, (sight.0, sight.1 + 1.0));

        let mut captions: Vec<Caption> = Vec::new();
        for text in self.texts_of_last(session, event) {
            let placed = pages.iter().flat_map(|page| &page.captions);
            let mut best = placed
                .filter(|caption| caption.wording == 0)
                .find(|caption| caption.text.key == text.key)
                .cloned();
            if best.is_none() {
                for page in pages.iter().rev() {
                    let taken = captions.iter().map(|caption| caption.with_air(em)).collect();
                    let limit = best
                        .as_ref()
                        .map_or(if text.is_required() { usize::MAX } else { FLAW }, |best| best.cost);
                    best = page.squeeze_in(self, &text, sight, taken, limit).or(best);
                }
            }
            captions.extend(best);
        }
        captions
    }

    /// The last event up to the playhead, which a live view emphasizes. `None` in a sketch, and while a selection is
    /// emphasized instead.
    pub(crate) fn last_event(&self, session: &dyn Session, frame: &Frame) -> Option<EventId> {
        let trace = session.trace();
        // The event at which a move ends is incidental, such as an acknowledgement, so do not emphasize it.
        let ends_move = trace.moves().iter().any(|it| it.at < it.end && Key::end_of(it.end) == frame.now);
        let applies = !ends_move
            && self.view.is_live()
            && self.ink.has(Ink::PLAYHEAD)
            && !trace.is_sketch()
            && self.related(session, frame.selected).is_none();
        let is_drawn = |id| self.event_at(id).is_some() && !self.folds.is_aside(Target::Event(id));
        trace.last_event(frame.now).filter(|&id| applies && is_drawn(id))
    }
}
