//! Makes room on a full board: old columns narrow, repeats merge, and then the board slides.

use lightcone_sim::order::Key;
use lightcone_sim::protocol::Rank;

use crate::content::cast::Reason;
use crate::content::rivals::is_of_election;
use crate::layout::story::Fold;
use crate::layout::story::board::{Board, Part, Subject, Writer};
use crate::layout::story::spacing::Width;

/// The room in em that the open column needs after the playhead, or else it has reached the edge.
const AHEAD: f64 = 3.0;

/// The board does not slide while this many em are free after the playhead.
const WORTH_FILLING: f64 = 12.0;

/// The share of the board that is left free when room is made, if that costs no heading.
const RESERVE: f64 = 0.4;

/// A way to shorten one column.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Change {
    /// The column gives up the marks that led to no outcome.
    Shed,
    To(Width),
    /// The column joins the one before it, which it repeats.
    Merge,
    /// The column of states is left out. Those after an election show who has won.
    Skip,
    Slide,
}

impl Part {
    /// Takes in a repeat, of which only the kept marks stay.
    pub fn absorb(&mut self, repeat: Part) {
        self.episodes.end = repeat.episodes.end;
        self.end = repeat.end;
        self.next = repeat.next;
        self.width = self.width.max(Width::Narrow);
        self.stops.extend(repeat.stops.into_iter().filter(|stop| stop.reason == Reason::Kept));
    }
}

impl Writer<'_> {
    /// Places the last column, and makes room for all of it. If it `is_begun`, it first runs up to the edge.
    pub fn fit(&self, board: &mut Board, is_begun: bool) {
        let last = board.parts.len() - 1;
        self.space_out(board, last.saturating_sub(1));
        if is_begun && self.end_at_edge(board) {
            return;
        }

        let is_past = board.parts[last].is_over(self.session, self.telling.now);
        let is_full = board.length() > self.room;
        while board.length() > self.room {
            let Some((place, change)) = self.next_change(board, 0) else { break };
            // A past column shrinks once the next one is written, so nothing slides off for it.
            if change == Change::Slide && is_past {
                return;
            }
            if change == Change::Slide
                && board.parts[place].rank > Rank::Setup
                && self.has_room_to_go_on(board)
                && self.end_at_edge(board)
            {
                return;
            }
            self.apply(board, place, change);
        }
        self.end_at_edge(board);

        // The marks move anyway, so the older columns make room for the next ones too.
        let reserve = if self.session.trace().has_moves() { RESERVE / 2.0 } else { RESERVE };
        while is_full && !self.telling.fills && board.length() > self.room * (1.0 - reserve) {
            let Some((place, change)) = self.next_change(board, 2) else { break };
            if !matches!(change, Change::Shed | Change::To(Width::Tight | Width::Narrow))
                && (change, board.parts[place].rank) != (Change::Merge, Rank::Background)
            {
                break;
            }
            self.apply(board, place, change);
        }
    }

    /// The change that loses least, and its column. The latest `spared` columns stay as they are.
    fn next_change(&self, board: &Board, spared: usize) -> Option<(usize, Change)> {
        let changes = (0..board.parts.len().saturating_sub(spared)).filter_map(|place| {
            let (cost, change) = self.cheapest_change(board, place)?;
            Some((cost, board.parts[place].rank, place, change))
        });
        changes.min().map(|(_, _, place, change)| (place, change))
    }

    fn has_room_to_go_on(&self, board: &Board) -> bool {
        board.parts.last().is_some_and(|open| open.playhead(self.telling.now) + WORTH_FILLING < self.room)
    }

    /// Opens a narrow column at the cost of the others. Nothing slides off.
    pub fn widen(&self, board: &mut Board, wanted: usize) {
        self.apply(board, wanted, Change::To(Width::Tight));
        for place in (0..board.parts.len()).filter(|&place| place != wanted) {
            if board.length() > self.room {
                self.apply(board, place, Change::To(Width::Least));
            }
        }
    }

    /// Leaves out the marks beyond the edge, if all of them are still to come. Returns whether the board then fits.
    fn end_at_edge(&self, board: &mut Board) -> bool {
        let place = board.parts.len() - 1;
        let open = &mut board.parts[place];
        if open.to <= self.room || open.from + self.least_length(open) > self.room {
            return open.to <= self.room;
        }

        let fitting = open.stops.iter().take_while(|stop| stop.x + stop.room.max(AHEAD) <= self.room).count();
        let Some(beyond) = open.stops.get(fitting).filter(|stop| stop.at > self.telling.now) else {
            return false;
        };
        board.expires = beyond.at;
        open.stops.truncate(fitting);
        open.to = self.room;
        true
    }

    /// The change of a column that loses least, with its place in the order of all changes.
    fn cheapest_change(&self, board: &Board, place: usize) -> Option<(usize, Change)> {
        let part = Some(&board.parts[place]).filter(|part| part.fold() != Fold::Strip)?;
        let before = board.parts[..place].last().filter(|before| before.fold() != Fold::Strip);
        let age = board.parts.len() - 1 - place;
        // The latest outcome stays open while the next column holds no more than a fault.
        let open = board.parts.last()?;
        let is_old = age > usize::from(open.head.heading.title.is_empty() && open.stops.len() < 2);
        let is_figure = self.telling.fills;

        // A move is drawn whole.
        let has_extras = !self.session.trace().has_moves()
            && part.stops.iter().any(|stop| stop.reason == Reason::Extra && stop.at < self.last_moment());
        let follows = before.filter(|it| it.subject == Subject::Episode && part.subject == Subject::Episode);
        let is_call = follows.is_some() && self.is_another_call(part.episodes.start);
        let title = |part: &Part| self.episodes[part.episodes.start].heading(self.session).title;
        let is_repeat = follows.filter(|_| part.width >= Width::Narrow).is_some_and(|it| {
            title(it) == title(part)
                && self.episodes[it.episodes.start..part.episodes.end]
                    .iter()
                    .all(|it| it.calls().next().is_none())
                && !self.has_fault(part.after, part.end)
                && !self.session.trace().has_moves()
        });

        let is_skippable = self.telling.states
            && self.session.trace().has_moves()
            && self.episodes[part.episodes.clone()]
                .iter()
                .all(|it| is_of_election(self.session.trace(), it.event()));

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
            (is_old && is_repeat, Change::Merge),
            (is_old && is_skippable && before.is_some(), Change::Skip),
            (is_old && is_skippable, Change::Slide),
            (is_old, Change::To(Width::Least)),
            (!is_figure && part.to - part.from > self.room / 2.0, Change::To(Width::Crowded)),
            (!is_figure && self.session.trace().has_moves(), Change::To(Width::Crowded)),
            (is_old && before.is_none(), Change::Slide),
            (!is_figure, Change::To(Width::Crowded)),
            (has_extras, Change::Shed),
            (age > 0 && !is_figure, Change::To(Width::Least)),
        ];
        let helps = |change| !matches!(change, Change::To(width) if width <= part.width);
        let cost = order.iter().position(|&(applies, change)| applies && helps(change))?;
        Some((cost, order[cost].1))
    }

    /// The moment of the last event. The marks from there on always stay.
    fn last_moment(&self) -> Key {
        let trace = self.session.trace();
        let last = trace.last_event(self.telling.now).and_then(|id| trace.event(id));
        last.map_or(Key::START, |last| last.key)
    }

    fn apply(&self, board: &mut Board, place: usize, change: Change) {
        let parts = &mut board.parts;
        match change {
            Change::Shed => {
                parts[place].stops.retain(|it| it.reason > Reason::Extra || it.at >= self.last_moment())
            }
            Change::To(width) => parts[place].width = width,
            Change::Merge => {
                let repeat = parts.remove(place);
                parts[place - 1].absorb(repeat);
                parts[place - 1].head = self.head_of(&parts[place - 1]);
            }
            Change::Skip => drop(parts.remove(place)),
            Change::Slide => {
                let strip =
                    Part::new(Subject::Earlier, 0..parts[place].episodes.end, Key::START, parts[place].end);
                parts.splice(..=place, [strip]);
            }
        }
        self.space_out(board, place.saturating_sub(1));
    }
}
