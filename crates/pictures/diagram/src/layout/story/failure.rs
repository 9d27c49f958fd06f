//! Lays out the story of a failure, such as a call that returned the wrong value. Lengths are in em.
//!
//! The *evidence* is the set of events that explain the failure, passed in `View::unfolded`. All columns up to the
//! failure are fitted to the viewport together, wherever the playhead is, so that no evidence slides off.

use std::rc::Rc;

use lightcone_sim::Session;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;
use lightcone_sim::trace::Trace;

use crate::base::view::{Space, View};
use crate::content::cast::{NEVER, Reason, key_of};
use crate::layout::Layout;
use crate::layout::framing::most_screens;
use crate::layout::story::board::{Board, Part, Subject, Writer};
use crate::layout::story::focused::{Change, MAX_EPISODES};
use crate::layout::story::spacing::Width;
use crate::layout::story::{Fold, MAX_STRETCH, Telling, Written, extent};

/// A board that is too long by up to this factor is scaled down. Only a longer one makes the columns with evidence
/// narrow.
const MAX_SQUEEZE: f64 = 1.4;

/// The number of episodes before the first evidence that may get columns, for context.
const LEAD_IN: usize = 3;

impl Layout {
    /// Lays out the story of `telling.failure`. Returns `None` if the ordinary story should be shown instead: there is
    /// no failure or no evidence, the playhead is past the failure, or the evidence spans too many episodes. The same
    /// holds if the reader has asked for a particular column, for states, or for one node's view.
    pub(super) fn story_of_failure(
        known: Option<&Layout>,
        session: &dyn Session,
        story: &Story,
        telling: &Telling,
        view: &View,
        space: Space,
    ) -> Option<Layout> {
        let trace = session.trace();
        let is_usual = telling.unfolded.is_none() && !telling.states && trace.viewer().is_none();
        let end = telling.failure.filter(|&end| is_usual && telling.now <= end)?;
        let whole = Telling { now: end, fills: true, ..*telling };

        let known = known.and_then(|known| known.told.as_ref()?.written.as_ref());
        let known = known.filter(|written| written.telling == whole && written.is_of(session));
        let stage = Layout::stage(known.map(|it| &it.layout), session, &whole, view, space, None);
        if let Some(written) = known.filter(|it| it.layout.has_stage(&stage.view, stage.space, &stage.lanes))
        {
            return Some(written.clone().revealed(session, story, telling.now));
        }

        let board = Writer::new(session, story, &stage, whole).board_of_evidence()?;
        let layout = stage.with_board(session, story, whole, &board, None);
        let scenario = session.scenario().clone();
        let written = Written {
            board,
            layout,
            telling: whole,
            least_px: space.along_px,
            scenario,
            extent: extent(trace),
        };
        Some(Rc::new(written).revealed(session, story, telling.now))
    }

    /// The event at which the failure happens. `None` if this is no failure's story, or no event is at that moment.
    pub(crate) fn failing_event(&self, trace: &Trace) -> Option<EventId> {
        let at = self.told.as_ref()?.failure?;
        trace.last_event(at).filter(|&id| key_of(trace, id) == at)
    }
}

impl Writer<'_> {
    fn board_of_evidence(&self) -> Option<Board> {
        let start = self.stage.view.unfolded.iter().map(|&id| key_of(self.session.trace(), id)).min()?;
        let first = self.episodes.partition_point(|episode| episode.end() < start).saturating_sub(LEAD_IN);
        if self.episodes.len() > first + 2 * MAX_EPISODES {
            return None;
        }

        let mut board = Board { parts: Vec::new(), expires: NEVER };
        if first > 0 {
            board.parts.push(Part::new(Subject::Earlier, 0..first, Key::START, self.border(first - 1)));
        }
        self.write(&mut board, None);

        let most = self.room * most_screens(&self.stage.view);
        self.make_room_for_evidence(&mut board, most);
        self.squeeze_marks(&mut board, most);

        let length = board.length();
        board.scale_to(if length < self.room {
            self.room.min(length * MAX_STRETCH)
        } else {
            length.min(most)
        });
        Some(board)
    }

    /// Shortens the board towards the length `most` by moving marks closer together. A column gives up only the length
    /// that its heading does not need, and at most half. Scaling all columns alike would cut the headings short.
    fn squeeze_marks(&self, board: &mut Board, most: f64) {
        let slack = |part: &Part| {
            let length = part.to - part.from;
            (length - self.least_length(part)).clamp(0.0, length / 2.0)
        };
        let all: f64 = board.parts.iter().map(slack).sum();
        let share = ((board.length() - most) / all.max(1.0)).clamp(0.0, 1.0);

        let mut from = 0.0;
        for part in &mut board.parts {
            let length = part.to - part.from;
            let factor = 1.0 - share * slack(part) / length;
            part.marks.iter_mut().for_each(|mark| mark.x = from + (mark.x - part.from) * factor);
            part.from = from;
            part.to = from + length * factor;
            from = part.to;
        }
    }

    /// Shrinks columns until the board fits. Columns without evidence give up more, and sooner, than those with it.
    fn make_room_for_evidence(&self, board: &mut Board, most: f64) {
        let evidence = &self.stage.view.unfolded;
        let has_evidence = |part: &Part| part.marks.iter().any(|mark| evidence.contains(&mark.event));
        let widths = |of_evidence: Width, of_others: Width| {
            move |part: &mut Part| part.width = if has_evidence(part) { of_evidence } else { of_others }
        };
        let shed = |least: Reason| move |part: &mut Part| part.marks.retain(|mark| mark.reason >= least);
        let leave_out = |part: &mut Part| {
            if !has_evidence(part) && part.fold() != Fold::Strip && part.end < self.telling.now {
                part.subject = Subject::Later;
                part.marks.retain(|mark| !mark.kind.is_activation());
            }
        };

        let changes: [Change<'_>; 8] = [
            (0.0, &widths(Width::Wide, Width::Narrow)),
            (self.room, &shed(Reason::Episode)),
            (self.room, &widths(Width::Tight, Width::Least)),
            (most, &leave_out),
            (most, &shed(Reason::Kept)),
            (most, &widths(Width::Crowded, Width::Least)),
            (most * MAX_SQUEEZE, &widths(Width::Narrow, Width::Least)),
            (most * MAX_SQUEEZE, &widths(Width::Least, Width::Least)),
        ];
        self.change_until_it_fits(board, &changes);
    }
}
