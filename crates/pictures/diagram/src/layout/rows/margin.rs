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

/// Where time runs across, the margin lies above the lanes. It has so many lines for moves, and so many for outcomes.
const LINES: (f64, f64) = (2.0, 3.0);
pub(super) const MARGIN_ACROSS: f64 = (LINES.0 + LINES.1) * LEADING + 0.4;
/// The width at which a sentence there wraps, unless it then has too many lines, and the gap after it.
const COLUMN: (f64, f64) = (8.0, 0.9);

/// The end of the words so far: an x, and the middle of their last line.
type Cursor = (f64, f64);

/// Words that wrap between two edges, in the coordinates of the page.
struct Paragraph {
    edges: (f64, f64),
    cursor: Cursor,
    /// The right end of its longest line.
    reach: f64,
    texts: Vec<Text>,
    tally: Option<Tally>,
}

impl Paragraph {
    fn new(edges: (f64, f64), y: f64) -> Paragraph {
        Paragraph { edges, cursor: (edges.0, y), reach: edges.0, texts: Vec::new(), tally: None }
    }

    /// Goes on to the next line, unless so much fits into this one.
    fn make_room(&mut self, wide: f64) {
        let (x, y) = self.cursor;
        if x > self.edges.0 && x + wide > self.edges.1 {
            self.cursor = (self.edges.0, y + LEADING);
        }
    }

    /// Writes words at the cursor if they all fit there, and otherwise from the next line on.
    fn add(&mut self, class: &'static str, words: &str, is_bold: bool, from: Key) {
        if words.is_empty() {
            return;
        }
        let size = if is_bold { BOLD } else { 1.0 };
        self.make_room(width(words, size));
        let (x, y) = self.cursor;
        let placed = |(row, line): (usize, String)| PlacedText {
            x,
            y: y + 0.34 + LEADING * row as f64,
            ..PlacedText::unplaced(line, 1.0, is_bold)
        };
        let lines: Vec<PlacedText> =
            wrap(words, size, self.edges.1 - x).into_iter().enumerate().map(placed).collect();
        for line in &lines {
            self.cursor = (x + line.width() + 0.3, line.y - 0.34);
            self.reach = self.reach.max(x + line.width());
        }
        self.texts.push(Text { lines, class, owner: Owner::Margin, from });
    }

    fn add_tally(&mut self, tally: Tally) {
        let wide = length(&tally.cell.pieces);
        self.cursor.0 += 0.3;
        self.make_room(wide);
        self.reach = self.reach.max(self.cursor.0 + wide);
        self.tally = Some(Tally { at: self.cursor, ..tally });
    }
}

impl Pass<'_> {
    /// The highest row that a further sentence can stand level with.
    pub(super) fn margin_row(&self) -> f64 {
        let free = if self.across.margin == 0.0 { self.floor() + APART } else { self.margin_floor };
        free + LEADING / 2.0
    }

    pub(super) fn write_title(&mut self, y: f64, title: &str, from: Key) {
        let fill = |paragraph: &mut Paragraph| paragraph.add("move-title", title, true, from);
        if self.across.is_down {
            self.write_paragraph(y, from, &fill);
        } else {
            self.title_floor = self.write_column(y, (0.0, LINES.0), 2.0 * COLUMN.0, &fill);
        }
    }

    /// Writes a plain text whose first line is level with `y`.
    pub(super) fn write_line(&mut self, y: f64, class: &'static str, words: &str, from: Key) {
        self.write_paragraph(y, from, &|paragraph| paragraph.add(class, words, true, from));
    }

    pub(super) fn write_sentence(&mut self, y: f64, sentence: &Sentence, at: Key) {
        let (session, from) = (self.session, sentence.from.unwrap_or(at));
        let (title, detail) = match sentence.is_violation {
            true => ("episode-title broken", "episode-detail broken"),
            false => ("episode-title", "episode-detail"),
        };
        self.write_paragraph(y, from, &|paragraph| {
            paragraph.add(title, &sentence.title, true, from);
            paragraph.add(detail, &sentence.detail, false, from);
            if let Some((event, picture)) = &sentence.tally {
                let now = after(session.trace(), event.node, event.index);
                let mut cell = cell(session, (event.node, now), picture, Some(picture));
                cell.pieces.truncate(1);
                paragraph.add_tally(Tally { cell, at: paragraph.cursor, event: *event, from });
            }
        });
    }

    fn write_paragraph(&mut self, y: f64, from: Key, fill: &dyn Fn(&mut Paragraph)) {
        if !self.across.is_down {
            self.margin_floor =
                self.write_column(y, LINES, COLUMN.0.max(self.across.states_length - 2.0 * COLUMN.1), fill);
            return;
        }

        let edges = match self.across.margin {
            0.0 => (NARROW_INSET, self.across.width - NARROW_INSET),
            margin => (INSET, margin - 0.3),
        };
        let mut paragraph = Paragraph::new(edges, y);
        fill(&mut paragraph);
        let last = paragraph.cursor.1;
        self.keep(paragraph);
        self.margin_floor = last + LEADING / 2.0 + APART;
        if self.across.margin == 0.0 {
            let half = (self.across.width / 2.0, (last - y + LEADING) / 2.0);
            let area = Area::upright(half.0, (y + last) / 2.0, half.0, half.1);
            self.taken.add(Kind::Text, area);
            self.pieces.grounds.push((from, area));
            self.row = self.margin_floor + 0.4;
        }
    }

    /// Writes above horizontal lanes, into `count` lines after the first `skipped`. Widens the column until they suffice, and
    /// returns its end.
    fn write_column(
        &mut self,
        y: f64,
        (skipped, count): (f64, f64),
        mut wide: f64,
        fill: &dyn Fn(&mut Paragraph),
    ) -> f64 {
        let (left, top) = (y - LEADING / 2.0 + APART, 0.2 + (skipped + 0.5) * LEADING);
        loop {
            let mut paragraph = Paragraph::new((left, left + wide), top);
            fill(&mut paragraph);
            // A text with line breaks of its own may never fit.
            if paragraph.cursor.1 < top + (count - 0.5) * LEADING || paragraph.reach < left + wide / 4.0 {
                let end = paragraph.reach + COLUMN.1 - APART;
                self.keep(paragraph);
                return end;
            }
            wide *= 1.15;
        }
    }

    fn keep(&mut self, paragraph: Paragraph) {
        self.pieces.texts.extend(paragraph.texts);
        self.pieces.tallies.extend(paragraph.tally);
    }
}
