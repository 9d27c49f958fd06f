//! Writes the sentences of moves and outcomes: in the margin, or across the lanes if there is none. Lengths are in em.

use lightcone_sim::order::Key;

use super::pass::Pass;
use super::pieces::{Owner, Tally, Text};
use super::taken::Kind;
use crate::base::place::PlacedText;
use crate::base::text::{BOLD, LEADING, width, wrap};
use crate::content::excerpt::Sentence;
use crate::content::state::after;
use crate::content::state::cells::cell;
use crate::layout::geometry::Area;
use crate::layout::tail::cells::length;

/// The margin's padding on each side. A slide's title has the same.
const INSET: f64 = 1.7;
/// The padding of a sentence that lies across the lanes.
const NARROW_INSET: f64 = 0.4;
/// The gap below a sentence.
const APART: f64 = 0.25;

/// The end of the words so far: an x, and the middle of their last line.
type Cursor = (f64, f64);

impl Pass<'_> {
    fn edges(&self) -> (f64, f64) {
        match self.across.margin {
            0.0 => (NARROW_INSET, self.across.width - NARROW_INSET),
            margin => (INSET, margin - 0.3),
        }
    }

    /// The highest row that a further sentence can stand level with.
    pub(super) fn margin_row(&self) -> f64 {
        let free = if self.across.margin == 0.0 { self.floor() + APART } else { self.margin_floor };
        free + LEADING / 2.0
    }

    /// Writes a plain text whose first line is level with `y`.
    pub(super) fn write_line(&mut self, y: f64, class: &'static str, words: &str, from: Key) {
        let end = self.continue_with((self.edges().0, y), class, words, true, from);
        self.close(y, end.1, from);
    }

    pub(super) fn write_sentence(&mut self, y: f64, sentence: &Sentence, at: Key) {
        let from = sentence.from.unwrap_or(at);
        let (title, detail) = match sentence.is_violation {
            true => ("episode-title broken", "episode-detail broken"),
            false => ("episode-title", "episode-detail"),
        };
        let end = self.continue_with((self.edges().0, y), title, &sentence.title, true, from);
        let mut end = self.continue_with(end, detail, &sentence.detail, false, from);

        if let Some((event, picture)) = &sentence.tally {
            let now = after(self.session.trace(), event.node, event.index);
            let mut cell = cell(self.session, (event.node, now), picture, Some(picture));
            cell.pieces.truncate(1);
            end = self.with_room((end.0 + 0.3, end.1), length(&cell.pieces));
            self.pieces.tallies.push(Tally { cell, at: end, event: *event, from });
        }
        self.close(y, end.1, from);
    }

    /// The cursor itself if so much fits after it, and otherwise the start of the next line.
    fn with_room(&self, (x, y): Cursor, wide: f64) -> Cursor {
        let (left, right) = self.edges();
        if x == left || x + wide <= right { (x, y) } else { (left, y + LEADING) }
    }

    /// Writes words at the cursor if they all fit there, and otherwise from the next line on.
    fn continue_with(
        &mut self,
        cursor: Cursor,
        class: &'static str,
        words: &str,
        is_bold: bool,
        from: Key,
    ) -> Cursor {
        if words.is_empty() {
            return cursor;
        }
        let size = if is_bold { BOLD } else { 1.0 };
        let (x, y) = self.with_room(cursor, width(words, size));
        let placed = |(row, line): (usize, String)| PlacedText {
            x,
            y: y + 0.34 + LEADING * row as f64,
            ..PlacedText::unplaced(line, 1.0, is_bold)
        };
        let lines: Vec<PlacedText> =
            wrap(words, size, self.edges().1 - x).into_iter().enumerate().map(placed).collect();
        let end = lines.last().map_or(cursor, |last| (x + last.width() + 0.3, last.y - 0.34));
        self.pieces.texts.push(Text { lines, class, owner: Owner::Margin, from });
        end
    }

    /// Ends a sentence whose first and last line are level with `first` and `last`.
    fn close(&mut self, first: f64, last: f64, from: Key) {
        self.margin_floor = last + LEADING / 2.0 + APART;
        if self.across.margin == 0.0 {
            let half = (self.across.width / 2.0, (last - first + LEADING) / 2.0);
            let area = Area::upright(half.0, (first + last) / 2.0, half.0, half.1);
            self.taken.add(Kind::Text, area);
            self.pieces.grounds.push((from, area));
            self.row = self.margin_floor + 0.4;
        }
    }
}
