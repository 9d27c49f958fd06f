//! Lays out a *focus* as a story. In a focus, the author of a lab or slide picks a time range and its *subjects*: the
//! events and messages that the reader should look at. Lengths are in em.
//!
//! The subjects become kept marks. All columns of the range are fitted to the viewport together, so none shrinks or
//! slides off while the playhead moves.

use std::fmt;
use std::rc::Rc;

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::pictures::{Form, Picture};
use lightcone_sim::story::Story;
use lightcone_sim::{Ns, Session, sorted};

use crate::base::ink::Ink;
use crate::base::view::{Frame, Space, TimeScale, View};
use crate::content::background::side_phases;
use crate::content::cast::{NEVER, Reason, key_of, sent};
use crate::content::focus::{Marks, gather};
use crate::content::fold::Folds;
use crate::content::state::decisions::decisions;
use crate::layout::Layout;
use crate::layout::framing::most_screens;
use crate::layout::story::board::{Board, Part, Subject, Writer};
use crate::layout::story::spacing::{Width, rest_em};
use crate::layout::story::{Fold, Telling, Written, extent};

/// A focus with more episodes than this, or with more than `MAX_EVENTS` events, cannot fit in any viewport. It is
/// rejected before any layout work.
pub(super) const MAX_EPISODES: usize = 40;
const MAX_EVENTS: usize = 300;

/// A board that exceeds the viewport by less than this factor is scaled down to fit, so that it need not scroll.
const MAX_SQUEEZE: f64 = 1.08;

/// One step in shrinking a board: a target length, and a change to apply to column after column as long as the board is
/// longer than that. A target of 0 applies the change to all columns.
pub(super) type Change<'a> = (f64, &'a dyn Fn(&mut Part));

/// The reason why a focus cannot be drawn on the board.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum NoBoard {
    NoStory,
    OtherView,
    TooLong,
    Undrawn(MsgId),
}

impl fmt::Display for NoBoard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            NoBoard::NoStory => f.write_str("the run has no story in this span"),
            NoBoard::OtherView => f.write_str("the board has no time scale, no merged lanes and no fog"),
            NoBoard::TooLong => f.write_str("the subjects and their episodes do not fit on the board"),
            NoBoard::Undrawn(id) => write!(f, "the board cannot draw the message {id}"),
        }
    }
}

impl std::error::Error for NoBoard {}

impl Layout {
    /// Lays out the view's focus as a story, from its first subject to its end. Use [`Layout::board_at`] to show an
    /// earlier moment of the result.
    ///
    /// # Errors
    /// If the run or the view does not allow a story, or the board cannot show all subjects. [`Layout::framed`] can
    /// draw such a focus on a time axis.
    pub fn board(
        session: &dyn Session,
        story: &Story,
        view: &View,
        space: Space,
        has_headings: bool,
        ink: Ink,
    ) -> Result<Layout, NoBoard> {
        let trace = session.trace();
        let is_usual = view.scale == TimeScale::Warped && view.groups.is_empty() && trace.viewer().is_none();
        let focus = view.focus.as_ref().filter(|_| is_usual).ok_or(NoBoard::OtherView)?;
        if story.is_empty() || !trace.features().has_story {
            return Err(NoBoard::NoStory);
        }

        let subjects = gather(session, focus).0;
        let now = Key::end_of(focus.to.unwrap_or(subjects.span.1).min(trace.reached()));
        let kept = subjects.events.iter().chain(&view.unfolded).chain(&view.marked);
        let start = kept.map(|&id| key_of(trace, id).at).fold(subjects.span.0.min(now.at), Ns::min);
        let from = start.0.checked_sub(1).map_or(Key::START, |before| Key::end_of(Ns(before)));
        if subjects.events.len() > MAX_EVENTS
            || story.episodes(now).len() > story.episodes(from).len() + MAX_EPISODES
        {
            return Err(NoBoard::TooLong);
        }

        let telling = Telling { from, fills: true, has_headings, ink, ..Telling::at(now) };
        let stage = Layout::stage(None, session, &telling, view, space, Some(subjects.clone()));
        let messages = subjects.events.iter().chain(&view.unfolded).flat_map(|&event| sent(trace, event));
        let rest = rest_em(trace, messages, now);
        let board = Writer::new(session, story, &stage, telling).board_of(&subjects, rest)?;
        let layout = stage.with_board(session, story, telling, &board, None);

        let is_sent = |id| trace.sender(id).is_some_and(|sender| key_of(trace, sender) <= now);
        let is_undrawn = |&&id: &&MsgId| is_sent(id) && layout.event_layout.arrow(trace, id).is_none();
        if let Some(&id) = subjects.messages.iter().find(is_undrawn) {
            return Err(NoBoard::Undrawn(id));
        }

        let is_cramped = board.parts.iter().any(|part| part.width == Width::Least && part.has_any(&subjects));
        let scenario = session.scenario().clone();
        let written =
            Written { board, layout, telling, least_px: space.along_px, scenario, extent: extent(trace) };
        let layout = Rc::new(written).revealed(session, story, now);
        if is_cramped && !layout.unplaced(session, &Frame::at(now)).is_empty() {
            return Err(NoBoard::TooLong);
        }
        Ok(layout)
    }

    /// A [board](Layout::board) without the marks and headings that come after `now`. `None` for any other layout.
    pub fn board_at(&self, session: &dyn Session, story: &Story, now: Key) -> Option<Layout> {
        let written = self.told.as_ref().filter(|_| self.is_board())?.written.clone()?;
        let now = now.min(written.telling.now);
        Some(written.revealed(session, story, now))
    }

    /// Whether this is the [board](Layout::board) of a focus.
    pub fn is_board(&self) -> bool {
        self.told.is_some() && self.view.focus.is_some()
    }

    /// The quorum counts to draw for a focus. Besides the subjects' own, a node that has none gets its latest count
    /// that fell short of the quorum, so that a split vote shows each candidate's votes.
    pub(super) fn counts_of_subjects(&self, session: &dyn Session, board: &Board) -> Vec<(EventId, Picture)> {
        let mut counts = Vec::clone(&self.tail.decisions);
        for part in board.parts.iter().rev().filter(|part| part.subject == Subject::Episode) {
            let kept = part.marks.iter().filter(|mark| mark.reason == Reason::Kept);
            let marks = Marks { events: kept.map(|mark| mark.event).collect(), ..Marks::default() };
            let Some(last) = part.marks.last() else { continue };

            for (event, count) in decisions(session, &marks, last.at.at) {
                let is_short = matches!(count.form, Form::Count { have, need, .. } if have < need);
                if is_short && counts.iter().all(|(other, _)| other.node != event.node) {
                    counts.push((event, count));
                }
            }
        }
        counts
    }
}

impl Writer<'_> {
    /// The subjects of the focus. `None` unless this is the board of a focus.
    pub(super) fn subjects(&self) -> Option<&Marks> {
        self.stage.folds.focus.as_ref()
    }

    /// If the board has room to spare, `rest` em of it stay free at the end.
    fn board_of(&self, subjects: &Marks, rest: f64) -> Result<Board, NoBoard> {
        let from = self.telling.from;
        let mut board = Board { parts: Vec::new(), expires: NEVER };
        if from > Key::START {
            let earlier = self.episodes.partition_point(|episode| episode.first() <= from);
            board.parts.push(Part::new(Subject::Earlier, 0..earlier, Key::START, from));
        }
        self.write(&mut board, None);

        // If time runs down, allow a board longer than the viewport: scrolling is better than crowding the subjects.
        let most = self.room * most_screens(&self.stage.view);
        self.shorten(&mut board, subjects, most);
        if board.length() > most {
            return Err(NoBoard::TooLong);
        }
        if board.marks().next().is_none() {
            return Err(NoBoard::NoStory);
        }
        let filled = (self.room - rest).max(board.length().min(self.room));
        board.scale_to(if board.length() < self.room * MAX_SQUEEZE { filled } else { board.length() });
        Ok(board)
    }

    /// Shrinks columns until the board fits. Columns without subjects give up more, and sooner, than those with them.
    fn shorten(&self, board: &mut Board, subjects: &Marks, most: f64) {
        let widths = |of_subjects: Width, of_others: Width| {
            move |part: &mut Part| part.width = if part.has_any(subjects) { of_subjects } else { of_others }
        };
        let shed = |least: Reason| move |part: &mut Part| part.marks.retain(|mark| mark.reason >= least);
        let leave_out = |part: &mut Part| {
            if !part.has_any(subjects) && part.subject == Subject::Episode {
                part.subject = Subject::Later;
                shed(Reason::Kept)(part);
            }
        };
        let changes: [Change<'_>; 8] = [
            (0.0, &widths(Width::Wide, Width::Narrow)),
            (0.0, &shed(Reason::Episode)),
            (self.room, &widths(Width::Tight, Width::Narrow)),
            (self.room, &widths(Width::Tight, Width::Least)),
            (most, &widths(Width::Crowded, Width::Least)),
            (most, &leave_out),
            (most, &shed(Reason::Kept)),
            (most, &widths(Width::Least, Width::Least)),
        ];
        self.change_until_it_fits(board, &changes);
    }

    /// Applies the `changes` in order. Each is applied to one column at a time, lowest rank first and then oldest
    /// first, until the board is no longer than that change's target.
    pub(super) fn change_until_it_fits(&self, board: &mut Board, changes: &[Change<'_>]) {
        self.space_out(board, 0);
        for &(length, change) in changes {
            let mut order: Vec<_> = board.parts.iter().map(|part| (part.rank, part.after)).collect();
            sorted::sort(&mut order);
            for (_, after) in order {
                if board.length() > length {
                    board.parts.iter_mut().filter(|part| part.after == after).for_each(change);
                    board.join_strips();
                    self.space_out(board, 0);
                }
            }
        }
    }

    /// Emphasizes only the subjects and the outcomes that the headings name. The other marks in `drawn` are still
    /// shown, but faint and without labels.
    pub(super) fn emphasize(&self, board: &Board, subjects: &Marks, drawn: Marks, mut folds: Folds) -> Folds {
        let trace = self.session.trace();
        let headed =
            board.parts.iter().filter(|part| part.fold() != Fold::Strip && self.telling.has_headings);
        let outcomes = headed.filter_map(|it| Some(self.episodes[it.episodes.clone()].first()?.event()));
        let events =
            subjects.events.iter().copied().chain(outcomes).filter(|id| drawn.events.contains(id)).collect();

        // Omit messages sent before the board's time range, unless they are subjects. Their senders have no marks, so
        // the arrows would start at misleading positions.
        let is_from_board = |id| trace.sender(id).is_some_and(|it| key_of(trace, it) > self.telling.from);
        folds.single.retain(|&id, _| subjects.messages.contains(&id) || is_from_board(id));

        let mut focus =
            Marks { events, is_story: true, is_authored: true, narrow: drawn.narrow, ..subjects.clone() };
        if !self.stage.ink.has(Ink::BACKGROUND) {
            // The messages behind a heading's outcome are its evidence, so they are neither dimmed nor left out.
            focus.context =
                folds.single.keys().copied().filter(|id| !subjects.messages.contains(id)).collect();
            focus.context_events = drawn.events;
            focus.side_phases = side_phases(self.session, &focus);
        }

        // Drop a remark at an event if a heading that is shown in full has the same text.
        for part in board.parts.iter().filter(|part| self.stage.heading_width(part) < Width::Least) {
            let heading = part.head.heading.to_string();
            focus.remarks.retain(|(_, remark)| *remark != heading);
        }
        Folds { focus: Some(focus), ..folds }
    }
}

impl Part {
    fn has_any(&self, subjects: &Marks) -> bool {
        self.marks.iter().any(|mark| subjects.events.contains(&mark.event))
    }
}

impl Board {
    fn join_strips(&mut self) {
        self.parts.dedup_by(|next, last| {
            let are_strips = last.subject == Subject::Later && next.subject == Subject::Later;
            if are_strips {
                last.absorb(next.clone());
            }
            are_strips
        });
    }
}
