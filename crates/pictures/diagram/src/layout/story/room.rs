//! Makes room when the columns are longer than the viewport. Lengths are in em.
//!
//! One column is changed at a time, always by the change that loses the least information. Roughly: old columns become
//! narrow, repeats merge, extras are dropped, and at last the oldest columns slide off. `cheapest_change` has the exact
//! order. Every change moves marks that the reader has seen, so room is made rarely, and for several columns at once.

use lightcone_sim::order::Key;
use lightcone_sim::protocol::Rank;

use crate::base::ink::Ink;
use crate::content::cast::{Reason, key_of};
use crate::content::rivals::is_of_election;
use crate::layout::story::Fold;
use crate::layout::story::board::{Board, Part, Subject, Writer};
use crate::layout::story::spacing::Width;

/// The minimum space between a mark of the current column and the viewport's edge. A mark with less does not fit.
const MIN_ROOM_AHEAD: f64 = 3.0;

/// If the playhead is further than this from the viewport's edge, prefer cutting the current column off at the edge to
/// sliding an older one off. Older columns of `Rank::Setup` slide off anyway.
const WORTH_FILLING: f64 = 12.0;

/// The fraction of the viewport to free up whenever room must be made, so that the next columns fit without moving
/// marks again. Only mild changes are made for this reserve. It is halved in a run of moves.
const RESERVE: f64 = 0.4;

/// A way to shorten one column.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Change {
    /// Drop the column's extras: the marks that led to no outcome.
    Shed,
    To(Width),
    /// Merge the column into the previous one, which it repeats.
    Merge,
    /// Remove a dispensable column, or a column of states that has no outcome or only an election. The columns after it
    /// still show who won.
    Skip,
    /// Replace the column, and all before it, by the strip "‹ 3 earlier".
    Slide,
}

impl Part {
    /// Extends this column over `repeat`, the one after it, and makes it narrow. Of the repeat's marks, only the kept
    /// ones remain.
    pub(crate) fn absorb(&mut self, repeat: Part) {
        self.episodes.end = repeat.episodes.end;
        self.end = repeat.end;
        self.next = repeat.next;
        self.width = self.width.max(Width::Narrow);
        self.marks.extend(repeat.marks.into_iter().filter(|mark| mark.reason == Reason::Kept));
    }
}

impl Writer<'_> {
    /// Positions the last column, and shrinks columns until the board fits. `is_begun` says that the reader has already
    /// seen marks in the last column. That column is then cut off at the viewport's edge if possible, which moves none.
    pub fn fit(&self, board: &mut Board, is_begun: bool) {
        let last = board.parts.len() - 1;
        self.space_out(board, last.saturating_sub(1));
        if is_begun && self.end_at_edge(board) {
            return;
        }

        let is_past = board.parts[last].is_over(self.session, self.telling.now);
        let is_full = board.length() > self.room;
        while board.length() > self.room {
            let Some((index, change)) = self.next_change(board, 0) else { break };
            // The playhead is already past the last column, which can shrink once the next one is added. Do not slide
            // anything off to make room for its full size.
            if change == Change::Slide && is_past {
                return;
            }
            if change == Change::Slide
                && board.parts[index].rank > Rank::Setup
                && self.has_room_to_go_on(board)
                && self.end_at_edge(board)
            {
                return;
            }
            self.apply(board, index, change);
        }
        self.end_at_edge(board);

        // If the board was too long, its marks have just moved anyway. Free up a reserve at the same time, so that they
        // need not move again for the next column.
        let reserve = if self.stage.ink.has(Ink::WHOLE_COLUMNS) { RESERVE / 2.0 } else { RESERVE };
        while is_full && !self.telling.fills && board.length() > self.room * (1.0 - reserve) {
            let Some((index, change)) = self.next_change(board, 2) else { break };
            if !matches!(change, Change::Shed | Change::To(Width::Tight | Width::Narrow))
                && (change, board.parts[index].rank) != (Change::Merge, Rank::Background)
            {
                break;
            }
            self.apply(board, index, change);
        }
    }

    /// The cheapest change on the whole board, with the index of its column. Ties go to the lowest rank, and then to
    /// the oldest column. The last `spared` columns are not considered.
    fn next_change(&self, board: &Board, spared: usize) -> Option<(usize, Change)> {
        let changes = (0..board.parts.len().saturating_sub(spared)).filter_map(|index| {
            let (cost, change) = self.cheapest_change(board, index)?;
            Some((cost, board.parts[index].rank, index, change))
        });
        changes.min().map(|(_, _, index, change)| (index, change))
    }

    fn has_room_to_go_on(&self, board: &Board) -> bool {
        board.parts.last().is_some_and(|open| open.playhead(self.telling.now) + WORTH_FILLING < self.room)
    }

    /// Opens the narrow column at index `wanted`, and shrinks the others, oldest first, until the board fits. No column
    /// slides off.
    pub fn widen(&self, board: &mut Board, wanted: usize) {
        self.apply(board, wanted, Change::To(Width::Tight));
        for index in (0..board.parts.len()).filter(|&index| index != wanted) {
            if board.length() > self.room {
                self.apply(board, index, Change::To(Width::Least));
            }
        }
    }

    /// Cuts the last column off at the viewport's edge, provided that its heading fits and all the marks that it loses
    /// are after the playhead. The board then expires at the first lost mark. Returns whether the board fits.
    fn end_at_edge(&self, board: &mut Board) -> bool {
        let index = board.parts.len() - 1;
        let open = &mut board.parts[index];
        if open.to <= self.room || open.from + self.least_length(open) > self.room {
            return open.to <= self.room;
        }

        let fitting =
            open.marks.iter().take_while(|mark| mark.x + mark.room.max(MIN_ROOM_AHEAD) <= self.room).count();
        let Some(beyond) = open.marks.get(fitting).filter(|mark| mark.at > self.telling.now) else {
            return false;
        };
        board.expires = beyond.at;
        open.marks.truncate(fitting);
        open.to = self.room;
        true
    }

    /// The cheapest change that would shorten the column at index `index`, with its cost: its index in the list `order`
    /// below. `None` if no change applies.
    fn cheapest_change(&self, board: &Board, index: usize) -> Option<(usize, Change)> {
        let part = Some(&board.parts[index]).filter(|part| part.fold() != Fold::Strip)?;
        let before = board.parts[..index].last().filter(|before| before.fold() != Fold::Strip);
        let age = board.parts.len() - 1 - index;
        // Every column but the last is old, and may become narrow. While the last has no title and at most one mark,
        // such as a fault, the one before it is not old either, so that the latest outcome stays readable.
        let open = board.parts.last()?;
        let is_old = age > usize::from(open.head.heading.title.is_empty() && open.marks.len() < 2);
        let is_figure = self.telling.fills;
        let is_whole = self.stage.ink.has(Ink::WHOLE_COLUMNS);
        let is_of_move = self.stage.ink.has(Ink::MOVE_COLUMNS);

        let has_extras = !is_whole
            && part.marks.iter().any(|mark| mark.reason == Reason::Extra && mark.at < self.last_moment());
        let follows = before.filter(|it| it.subject == Subject::Episode && part.subject == Subject::Episode);
        let is_call = follows.is_some() && self.is_another_call(part.episodes.start);
        let title = |part: &Part| self.episodes[part.episodes.start].heading(self.session).title;
        let is_repeat = follows.filter(|_| part.width >= Width::Narrow).is_some_and(|it| {
            title(it) == title(part)
                && self.episodes[it.episodes.start..part.episodes.end]
                    .iter()
                    .all(|it| it.calls().next().is_none())
                && !self.has_fault(part.after, part.end)
                && !is_of_move
        });

        let is_skippable = self.telling.states
            && is_of_move
            && self.episodes[part.episodes.clone()]
                .iter()
                .all(|it| is_of_election(self.session.trace(), it.event()));

        let may_go = is_old && before.is_some() && !self.telling.states && self.is_dispensable(part);

        let order = [
            (is_figure, Change::To(Width::Tight)),
            (is_figure && has_extras, Change::Shed),
            (is_old && part.rank == Rank::Setup, Change::To(Width::Narrow)),
            (is_old && part.rank == Rank::Setup && has_extras, Change::Shed),
            (is_old && is_call && age > 2, Change::Merge),
            (age > 0, Change::To(Width::Tight)),
            (age > 2, Change::To(Width::Narrow)),
            (true, Change::To(Width::Tight)),
            (is_old && before.is_none() && part.rank == Rank::Setup, Change::Slide),
            (is_old, Change::To(Width::Narrow)),
            (is_old && is_call, Change::Merge),
            (is_old && has_extras, Change::Shed),
            // These three are rare, but keep the columns that matter, such as a lost write before two split votes, or
            // the logs of Raft's Figure 8 between its elections.
            (is_old && is_repeat, Change::Merge),
            (is_old && is_skippable && before.is_some(), Change::Skip),
            (is_old && is_skippable, Change::Slide),
            (is_old, Change::To(Width::Least)),
            (!is_figure && part.to - part.from > self.room / 2.0, Change::To(Width::Crowded)),
            (!is_figure && is_whole, Change::To(Width::Crowded)),
            (may_go, Change::Skip),
            (is_old && before.is_none(), Change::Slide),
            // Nothing is left to slide off. Without these, the board would be longer than a phone's screen.
            (!is_figure, Change::To(Width::Crowded)),
            (has_extras, Change::Shed),
            (age > 0 && !is_figure, Change::To(Width::Least)),
        ];
        let helps = |change| !matches!(change, Change::To(width) if width <= part.width);
        let cost = order.iter().position(|&(applies, change)| applies && helps(change))?;
        Some((cost, order[cost].1))
    }

    /// Whether a column gives up its room before a person's move or a violation's cause slides off. It has neither, and
    /// either only repeats a result, or comes before a violation.
    fn is_dispensable(&self, part: &Part) -> bool {
        let trace = self.session.trace();
        let broken = trace.violations().iter().find(|it| key_of(trace, it.event) <= self.telling.now);
        let causes = broken.into_iter().flat_map(|it| it.evidence.iter().chain([&it.event]));
        let is_within = |at: Key| part.after < at && at <= part.end;
        let has_cause = causes.map(|&id| key_of(trace, id)).any(is_within);
        let has_move = trace.moves().iter().any(|it| is_within(it.start()))
            || part.marks.iter().any(|it| it.reason == Reason::Kept);

        let is_result = self.episodes[part.episodes.clone()].iter().all(|it| it.bare_answer().is_some());
        let is_before_violation = broken.is_some_and(|it| part.end < key_of(trace, it.event));
        !has_cause && !has_move && (is_before_violation || is_result && self.stage.ink.has(Ink::MOVE_COLUMNS))
    }

    /// The moment of the latest event at or before the playhead. `Change::Shed` keeps all marks from there on, so that
    /// the reader sees the step just taken.
    fn last_moment(&self) -> Key {
        let trace = self.session.trace();
        let last = trace.last_event(self.telling.now).and_then(|id| trace.event(id));
        last.map_or(Key::START, |last| last.key)
    }

    fn apply(&self, board: &mut Board, index: usize, change: Change) {
        let parts = &mut board.parts;
        match change {
            Change::Shed => {
                parts[index].marks.retain(|it| it.reason > Reason::Extra || it.at >= self.last_moment())
            }
            Change::To(width) => parts[index].width = width,
            Change::Merge => {
                let repeat = parts.remove(index);
                parts[index - 1].absorb(repeat);
                parts[index - 1].head = self.head_of(&parts[index - 1]);
            }
            Change::Skip => drop(parts.remove(index)),
            Change::Slide => {
                let strip =
                    Part::new(Subject::Earlier, 0..parts[index].episodes.end, Key::START, parts[index].end);
                parts.splice(..=index, [strip]);
            }
        }
        self.space_out(board, index.saturating_sub(1));
    }
}
