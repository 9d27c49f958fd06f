//! Draws a card with the pseudocode rule that an event followed. The card stands to the right of the picture, or below it.

use std::rc::Rc;

use lightcone_diagram::text::{bold_width, width};
use lightcone_diagram::{Anchor, Class, Flow, Layer, LayerKind, Scene};
use lightcone_sim::rules::{Card, Verdict};

use super::views::Pen;
use crate::slides::{MIN_TEXT_PX, wrapped};

const MARGIN_PX: f64 = 12.0;

/// The room for the card.
#[derive(Clone, Copy, Debug)]
pub(super) struct RuleRoom {
    /// The card's height if it is below the picture, and otherwise its width.
    pub px: f64,
    pub is_below: bool,
}

impl RuleRoom {
    /// The width and the height that the card adds to a picture.
    pub fn size(self) -> (f64, f64) {
        if self.is_below { (0.0, self.px) } else { (self.px, 0.0) }
    }
}

/// Makes the scene larger, and draws the card there. Past the lanes' ends it joins the tail, after the state pictures.
pub(super) fn append(scene: &mut Scene, card: Option<&Card>, room: RuleRoom, text_px: f64) {
    let length = room.px;
    let draw_in = |pen: &mut Pen, area| {
        let largest = text_px.max(14.0).min(length / 18.0).floor();
        card.into_iter().for_each(|card| draw(pen, card, area, text_px.min(MIN_TEXT_PX), largest));
    };
    if scene.flow == Flow::TopToBottom && !room.is_below {
        let mut pen = Pen::default();
        let height = scene.gutter + scene.height + scene.tail().map_or(0.0, |(_, px)| px);
        draw_in(&mut pen, [scene.width, 0.0, length, height]);
        scene.width += length;
        return scene.heads.insert(0, Layer { name: "rule", chunk: 0, shapes: Rc::new(pen.0) });
    }

    let (mut shapes, state_px) =
        scene.tail().map_or((Vec::new(), 0.0), |(tail, px)| (tail.shapes[1..].to_vec(), px));
    scene.heads.truncate(scene.names().len());
    let place = |from: f64, length: f64| match scene.flow {
        Flow::LeftToRight => [from, 0.0, length, scene.height],
        Flow::TopToBottom => [0.0, from, scene.width, length],
    };
    let mut pen = Pen::default();
    // The size of a tail is read from its first shape, so draw the background first.
    pen.rect("tail-ground", place(scene.gutter, state_px + length));
    pen.0.append(&mut shapes);
    draw_in(&mut pen, place(scene.gutter + state_px, length));
    scene.heads.push(Layer { name: LayerKind::Tail.name(), chunk: 0, shapes: Rc::new(pen.0) });
}

/// Uses type of `largest` px if the whole card fits, and otherwise of `least` px.
fn draw(pen: &mut Pen, card: &Card, [x, y, wide, high]: [f64; 4], least: f64, largest: f64) {
    pen.rect(&format!("{} gone", Class::StateBox), [x + 4.0, y + 4.0, wide - 8.0, high - 8.0]);

    let column = |size: f64, folded: usize| {
        let mut column = Column {
            pen: Pen::default(),
            left: x + MARGIN_PX,
            top: y + MARGIN_PX,
            width: wide - 2.0 * MARGIN_PX,
            size,
        };
        column.write_card(card, folded);
        column
    };
    let count = rows(card).len();
    let mut columns =
        [column(largest.max(least), 0)].into_iter().chain((0..count).map(|folded| column(least, folded)));
    let fitting = columns.find(|column| column.top <= y + high - MARGIN_PX);
    pen.0.extend(fitting.unwrap_or_else(|| column(least, count)).pen.0);
}

struct Column {
    pen: Pen,
    left: f64,
    /// The top of the next line.
    top: f64,
    width: f64,
    size: f64,
}

#[derive(Clone, Copy, PartialEq)]
enum Look {
    Plain,
    Bold(&'static str),
    Lit,
    Struck,
}

/// A line of the card, before it is wrapped.
struct Row {
    text: String,
    depth: usize,
    look: Look,
    verdict: Option<Verdict>,
    importance: Importance,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Importance {
    Source,
    Skipped,
    /// A line that ran, or that the variant leaves out.
    Relevant,
}

fn rows(card: &Card) -> Vec<Row> {
    let mut rows = Vec::new();
    for section in card.excerpt() {
        let text = format!("{} · {}", section.title, section.source);
        rows.push(Row { text, depth: 0, look: Look::Plain, verdict: None, importance: Importance::Source });
        for line in section.lines() {
            let look = match (line.is_struck, line.is_lit) {
                (true, _) => Look::Struck,
                (_, true) => Look::Lit,
                _ => Look::Plain,
            };
            let is_skipped = look == Look::Plain && line.verdict.is_none();
            let importance = if is_skipped { Importance::Skipped } else { Importance::Relevant };
            rows.push(Row {
                text: line.text.clone(),
                depth: line.depth,
                look,
                verdict: line.verdict.clone(),
                importance,
            });
        }
    }
    rows
}

impl Column {
    /// Writes the card without its `folded` least important rows. Among equally important rows, later ones are dropped
    /// first. A final line says how many were dropped.
    fn write_card(&mut self, card: &Card, folded: usize) {
        self.write(&card.title, 0, Look::Bold(Class::HeadName.name()));
        let mut rows = rows(card);
        if rows.is_empty() {
            self.write("No rule ran in this step.", 0, Look::Plain);
        }
        for _ in 0..folded {
            if let Some(least) = (0..rows.len()).rev().min_by_key(|&index| rows[index].importance) {
                rows.remove(least);
            }
        }

        for row in rows {
            self.top += if row.depth == 0 { self.size * 0.4 } else { 0.0 };
            self.write(&row.text, row.depth, row.look);
            if let Some(verdict) = &row.verdict {
                let class = if verdict.holds { "state-text e3" } else { "head-condition" };
                self.write(&verdict.text, row.depth + 1, Look::Bold(class));
            }
        }
        if folded > 0 {
            self.write(
                &format!("Not shown: {folded} line{}", if folded == 1 { "" } else { "s" }),
                0,
                Look::Plain,
            );
        }
    }

    fn write(&mut self, text: &str, depth: usize, look: Look) {
        let (size, indent) = (self.size, self.size * (0.2 + 0.8 * depth as f64));
        let measure = if matches!(look, Look::Bold(_)) { bold_width } else { width };
        for line in wrapped(text, |line| measure(line, size) <= self.width - indent) {
            let (x, middle) = (self.left + indent, self.top + size * 0.68);
            if look == Look::Lit {
                self.pen.rect("cone", [self.left, self.top, self.width, size * 1.35]);
            }
            let class = match look {
                Look::Bold(class) => class,
                Look::Lit => "code",
                Look::Plain | Look::Struck => "state-aside",
            };
            self.pen.text(class, (x, self.top + size), Anchor::Start, size, &line);
            if look == Look::Struck {
                self.pen.line("state-strike", [x, middle, x + width(&line, size), middle]);
            }
            self.top += size * 1.35;
        }
    }
}
