//! Puts the title of each move above the headings of the columns that the move causes. Lengths are in em.
//!
//! A move is one action of a person who plays a run by hand, such as "A times out". It can have several outcomes, and
//! its title then spans several columns.

use lightcone_sim::Ns;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::moves::PlayedMove;
use lightcone_sim::trace::Trace;

use crate::base::ink::Ink;
use crate::base::text::{BOLD, LEADING, widest, wrap_evenly, wrap_into};
use crate::base::view::Flow;
use crate::layout::Layout;
use crate::layout::story::board::{Part, Writer};
use crate::layout::story::headings::{INSET, MARGIN, WIDEST, with_ellipsis};
use crate::layout::story::spacing::Width;
use crate::layout::story::{Column, Fold, Telling};

/// The number of lines reserved for a move's title when time runs to the right.
pub(super) const MOVE_LINES: usize = 2;

/// The first column is spread out by the number of times that this length fits on the board.
const FIRST_COLUMN_ROOM: f64 = 26.0;

impl Telling {
    pub(super) fn move_lines(&self, ink: Ink) -> usize {
        if self.names_moves && self.has_headings && ink.has(Ink::MOVE_COLUMNS) { MOVE_LINES } else { 0 }
    }
}

impl Part {
    /// The moves that begin in this column. Empty in a strip.
    fn moves<'a>(&self, trace: &'a Trace) -> &'a [PlayedMove] {
        if self.fold() == Fold::Strip {
            &[]
        } else {
            &trace.moves()[begun(trace, self.after)..begun(trace, self.end)]
        }
    }

    /// The moves whose title belongs over this column: those that begin in it, or else the latest earlier move.
    fn titled_moves<'a>(&self, trace: &'a Trace) -> &'a [PlayedMove] {
        match (self.moves(trace), begun(trace, self.after)) {
            ([], count @ 1..) if self.fold() != Fold::Strip => &trace.moves()[count - 1..count],
            (moves, _) => moves,
        }
    }
}

fn begun(trace: &Trace, now: Key) -> usize {
    trace.moves_until(now).len()
}

impl Writer<'_> {
    /// The factor by which to spread out a column's marks. It is 2 in a wide or tight column in which two moves begin
    /// at once, as when A and B time out together, because their messages cross each other. A run's first
    /// column is wider still, so that a short run fills its board. It can narrow later.
    pub(super) fn stretch_of(&self, part: &Part) -> f64 {
        let has_rivals = part
            .moves(self.session.trace())
            .windows(2)
            .any(|pair| pair[0].start() == pair[1].start() && pair[0].at < pair[0].end);
        let is_first = part.episodes.start == 0 && part.width == Width::Wide && !self.telling.fills;
        let has_room = is_first && self.stage.view.flow == Flow::LeftToRight;
        let of_first = if has_room { (self.room / FIRST_COLUMN_ROOM).clamp(1.0, 3.0) } else { 1.0 };
        of_first.max(if has_rivals && part.width <= Width::Tight { 2.0 } else { 1.0 })
    }

    /// Increases `length`, the length that a column's heading needs, so that the move's title fits too. If time runs to
    /// the right, the move's columns share the title's width equally. If it runs down, the title adds lines to the
    /// move's first column.
    pub(super) fn with_room_for_move(&self, part: &Part, length: f64) -> f64 {
        let trace = self.session.trace();
        let moves = if self.telling.move_lines(self.stage.ink) > 0 { part.titled_moves(trace) } else { &[] };
        let Some((first, last)) = moves.first().zip(moves.last()) else { return length };
        let title = title(moves, Key::end_of(Ns::NEVER));

        match self.stage.view.flow {
            Flow::LeftToRight => {
                let next = trace
                    .moves()
                    .get(begun(trace, last.start()))
                    .map_or(Key::end_of(Ns::NEVER), PlayedMove::start);
                let columns = self.episodes.iter().filter(|it| (first.start()..next).contains(&it.first()));
                let even = widest(&wrap_into(&title, MOVE_LINES));
                let at_clause =
                    at_clauses(&title).map(|halves| widest(&halves)).filter(|&it| it < 1.5 * even);
                let whole =
                    (at_clause.reduce(f64::min).unwrap_or(even) * BOLD).min(WIDEST) + 2.0 * INSET + 0.1;
                length.max(whole / columns.count().max(1) as f64)
            }
            Flow::TopToBottom if part.after < first.start() => {
                length + in_margin(&title).len() as f64 * LEADING
            }
            Flow::TopToBottom => length,
        }
    }
}

impl Layout {
    /// Puts each move's title on the first of its columns. Moves that begin in the same column share a title, which
    /// names only those that have begun by the playhead.
    pub(super) fn name_moves(&self, trace: &Trace, parts: &[Part], columns: &mut [Column], telling: Telling) {
        if telling.move_lines(self.ink) == 0 {
            return;
        }

        let mut index = 0;
        for own in parts.chunk_by(|one, next| {
            one.fold() != Fold::Strip
                && next.fold() != Fold::Strip
                && one.end == next.after
                && next.moves(trace).iter().all(|it| it.title.is_empty())
        }) {
            let moves = own[0].titled_moves(trace);
            let title = title(moves, telling.now);
            let end = parts.get(index + own.len()).map_or(self.room() / self.view.text_px, |next| next.from);

            let columns = &mut columns[index..index + own.len()];
            if self.view.flow == Flow::LeftToRight {
                columns.iter_mut().for_each(|column| column.move_lines = vec![String::new(); MOVE_LINES]);
                columns[0].move_lines = above_lanes(&title, end.max(own[0].to) - own[0].from - 2.0 * INSET);
            } else if moves.first().is_some_and(|first| own[0].after < first.start()) {
                columns[0].move_lines = in_margin(&title);
            }
            columns.iter_mut().for_each(|column| column.move_goes_on = true);
            columns[own.len() - 1].move_goes_on = index + own.len() == parts.len();
            index += own.len();
        }
    }
}

fn title(moves: &[PlayedMove], now: Key) -> String {
    let begun = moves.iter().filter(|it| it.start() <= now && !it.title.is_empty());
    begun.map(|it| it.title.as_str()).collect::<Vec<_>>().join(". ")
}

fn in_margin(title: &str) -> Vec<String> {
    wrap_evenly(title, BOLD, MARGIN - 2.0 * INSET)
}

/// All ways to split a title into two lines after a comma or a full stop.
fn at_clauses(title: &str) -> impl DoubleEndedIterator<Item = Vec<String>> {
    title.match_indices(['.', ',']).filter_map(|(at, _)| {
        Some(vec![title[..=at].to_owned(), title[at + 1..].strip_prefix(' ')?.to_owned()])
    })
}

/// Wraps a title into exactly [`MOVE_LINES`] lines of width `room`. A short title goes on the last line, directly above
/// the column's heading. A title that is too long ends in an ellipsis.
fn above_lanes(title: &str, room: f64) -> Vec<String> {
    let mut lines = wrap_evenly(title, BOLD, room);
    if lines.len() > 1 {
        lines = at_clauses(title).rfind(|halves| widest(halves) * BOLD <= room).unwrap_or(lines);
    }

    if lines.len() > MOVE_LINES {
        let rest = lines.split_off(MOVE_LINES - 1).join(" ");
        lines.push(with_ellipsis(&rest, room));
    }
    [vec![String::new(); MOVE_LINES - lines.len()], lines].concat()
}
