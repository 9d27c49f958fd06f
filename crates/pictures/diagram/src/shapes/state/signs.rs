//! Draws the pieces of a picture of state. They are upright, whichever way time runs.

use lightcone_sim::protocol::pictures::{Item, Standing};

use crate::base::classes::Class;
use crate::base::place::{PlacedText, at, px};
use crate::base::scene::{Anchor, Shape, Target};
use crate::base::view::Flow;
use crate::content::state::cells::{ASIDE, Piece, Sign};
use crate::layout::cluster::places::around;
use crate::layout::tail::cells::{BOX, DOT, PlacedPiece, box_width, wide};
use crate::shapes::pen::Pen;

const CHANGED: &str = "state-changed";
const CHANGED_DOT: &str = "state-new";

/// Draws in screen orientation, with coordinates in em from `origin`.
pub(crate) struct Signs {
    pen: Pen,
    /// In px.
    origin: (f64, f64),
    text: f64,
    key_prefix: String,
    /// The shapes drawn with this prefix, without the highlights of changes.
    shape_count: usize,
    highlight_count: usize,
}

impl Signs {
    pub fn new(origin: (f64, f64), text: f64) -> Signs {
        let pen = Pen::new(Flow::LeftToRight);
        Signs { pen, origin, text, key_prefix: String::new(), shape_count: 0, highlight_count: 0 }
    }

    pub fn shapes(self) -> Vec<Shape> {
        self.pen.shapes
    }

    /// Starts a new key prefix, so that this group's keys stay stable when other groups change.
    pub fn begin(&mut self, key: String) {
        self.key_prefix = key;
        self.shape_count = 0;
        self.highlight_count = 0;
    }

    /// The next shape's key. Highlights come and go with each step, so they have their own counter. The other shapes
    /// then keep their keys, and the page can reuse their elements.
    fn key(&mut self, class: &str) -> String {
        let (series, count) = match class {
            CHANGED | CHANGED_DOT => ("highlight", &mut self.highlight_count),
            _ => ("", &mut self.shape_count),
        };
        *count += 1;
        format!("{}-{series}{count}", self.key_prefix)
    }

    fn xy(&self, x: f64, y: f64) -> (f64, f64) {
        (self.origin.0 + x * self.text, self.origin.1 + y * self.text)
    }

    /// Draws a rectangle with its left edge at `x`, vertically centred on `y`.
    pub fn rect(
        &mut self,
        class: &str,
        (x, y): (f64, f64),
        (wide, high): (f64, f64),
        round: f64,
    ) -> &mut Shape {
        let (key, one, other) =
            (self.key(class), self.xy(x, y - high / 2.0), self.xy(x + wide, y + high / 2.0));
        self.pen.rect(key, class, at(one.0, one.1), at(other.0, other.1), px(round * self.text))
    }

    pub fn line(&mut self, class: &str, from: (f64, f64), to: (f64, f64)) -> &mut Shape {
        let (key, from, to) = (self.key(class), self.xy(from.0, from.1), self.xy(to.0, to.1));
        self.pen.line(key, class, at(from.0, from.1), at(to.0, to.1))
    }

    fn circle(&mut self, class: &str, (x, y): (f64, f64), r: f64) -> &mut Shape {
        let (key, (x, y)) = (self.key(class), self.xy(x, y));
        self.pen.circle(key, class, at(x, y), px(r * self.text))
    }

    /// Draws a line of text, vertically centred on `y`.
    pub fn text(&mut self, class: &str, (x, y): (f64, f64), anchor: Anchor, content: &str) -> &mut Shape {
        let (key, (x, y)) = (self.key(class), self.xy(x, y + 0.36));
        self.pen.words(
            key,
            class,
            &PlacedText { x, y, anchor, ..PlacedText::unplaced(content, self.text, false) },
        )
    }

    /// Draws a note about the pictures or nodes that are left out. Its tooltip has all their names.
    pub fn folded(&mut self, place: (f64, f64), note: &str, names: &[&str]) -> &mut Shape {
        self.text("state-aside state-folded", place, Anchor::Start, note)
            .title(format!("No room for {}", names.join(", ")))
    }

    /// Draws a cell with its left edge at `x`, vertically centred on `y`. A rectangle on top carries the tooltip.
    pub fn cell(&mut self, (x, y): (f64, f64), placed: &[PlacedPiece], title: &str) {
        let changed = || placed.iter().filter(|one| one.piece.changed);
        let high =
            |one: &PlacedPiece| if matches!(one.piece.sign, Sign::Text(..)) { 1.3 } else { BOX + 0.35 };
        for one in changed() {
            self.rect(CHANGED, (x + one.x - 0.2, y + one.y), (wide(&one.piece) + 0.4, high(one)), 0.45);
        }
        for one in placed {
            self.piece((x + one.x, y + one.y), &one.piece);
        }
        // Also mark each change with a corner dot, so that it does not rely on colour.
        for one in changed() {
            self.circle(
                CHANGED_DOT,
                (x + one.x + wide(&one.piece), y + one.y - high(one) / 2.0 + 0.15),
                0.25,
            );
        }
        let (wide, half) = extent(placed);
        self.rect(Class::StateCell.name(), (x, y), (wide, 2.0 * half), 0.0).title(title);
    }

    /// Sets the target of the cell that was drawn last, so that the reader can point at the cell to ask about `target`.
    pub fn lead_to(&mut self, target: Option<Target>) {
        if let Some(cell) = self.pen.shapes.last_mut() {
            cell.target = target;
        }
    }

    fn piece(&mut self, (x, y): (f64, f64), piece: &Piece) {
        let (hue, centre) = (Some(piece.hue.unwrap_or(0)), (x + BOX / 2.0, y));
        match piece.sign {
            Sign::Chip(ref item) => self.chip((x, y), item, hue),
            Sign::Text(ref text, _) if text.is_empty() => {}
            Sign::Text(ref text, class) => {
                self.text(class, (x, y), Anchor::Start, text).hue(piece.hue.filter(|_| class != ASIDE));
            }
            Sign::Ring(left) => self.ring(centre, left, hue),
            Sign::Face(long_turns) => {
                self.circle("state-face", centre, BOX / 2.0).hue(hue);
                // The value is in turns of the long hand. The short hand is twelve times slower.
                for (turns, long) in [(long_turns, 0.62), (long_turns / 12.0, 0.38)] {
                    let (sin, cos) = around(turns);
                    self.line("state-hand", centre, (centre.0 + sin * long, y - cos * long));
                }
            }
            Sign::Dots { have, need, of } => {
                for dot in 0..of {
                    let along = (f64::from(dot) + 0.5) * DOT + if dot < need { 0.0 } else { 0.3 };
                    self.circle(if dot < have { "state-dot has" } else { "state-dot" }, (x + along, y), 0.36)
                        .hue(hue);
                }
                let bar = x + f64::from(need) * DOT + 0.15;
                self.line("state-quorum", (bar, y - BOX / 2.0), (bar, y + BOX / 2.0));
            }
        }
    }

    fn chip(&mut self, (x, y): (f64, f64), item: &Item, hue: Option<u8>) {
        let wide = box_width(item);
        let (standing, ink) = match item.standing {
            Standing::Tentative => ("tentative", hue),
            Standing::Gone => ("gone", None),
            Standing::Refused => ("refused", None),
            _ => ("firm", None),
        };
        self.rect(&format!("{} {standing}", Class::StateBox), (x, y), (wide, BOX), 0.35).hue(hue);
        self.text(&format!("state-value {standing}"), (x + wide / 2.0, y), Anchor::Middle, &item.text)
            .hue(ink);
        if item.standing == Standing::Gone {
            self.line("state-strike", (x + 0.2, y), (x + wide - 0.2, y));
        }
        if !item.version.is_empty() {
            self.text(ASIDE, (x + wide + 0.25, y), Anchor::Start, &item.version);
        }
    }

    /// Draws a countdown ring. The remaining fraction runs clockwise from the top.
    fn ring(&mut self, centre: (f64, f64), left: f64, hue: Option<u8>) {
        const RADIUS: f64 = BOX / 2.0 - 0.12;
        self.circle("state-track", centre, RADIUS);
        if left <= 0.0 {
            return;
        }
        // Approximate the arc with short lines, since not every export supports arcs.
        let steps = (left * 24.0).ceil();
        let corner = |step: u32| {
            let (sin, cos) = around(left * f64::from(step) / steps);
            let (x, y) = self.xy(centre.0 + sin * RADIUS, centre.1 - cos * RADIUS);
            at(x, y)
        };
        let way = (1..=steps as u32).fold(self.pen.way().to(corner(0)), |way, step| way.line(corner(step)));
        let key = self.key("state-ring");
        self.pen.path(key, "state-ring", way).hue(hue);
    }
}

/// The width of a cell and half its height.
pub(crate) fn extent(placed: &[PlacedPiece]) -> (f64, f64) {
    let wide = placed.iter().map(|one| one.x + wide(&one.piece)).fold(0.0, f64::max);
    (wide, placed.iter().map(|one| one.y).fold(0.0, f64::max) + BOX / 2.0)
}
