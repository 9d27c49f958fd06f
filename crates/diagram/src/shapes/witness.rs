//! Draws a consistency checker's witness on the bars of client operations: either a valid order, or the reason why none
//! exists.
//!
//! The bars can come from the `Layout` of a run or from the `Calls` of a history file.

use crate::base::place::{Place, PlacedText, at};
use crate::base::scene::{Anchor, Shape};
use crate::base::text::{bold_width, width, wrap};
use crate::base::view::Flow;
use crate::shapes::pen::{PathBuilder, Pen};

pub use crate::layout::bars::Extent;

#[doc(hidden)]
pub use self::{Precedence as Before, Surface as Ground};

/// Extra CSS rules for witnesses, for both themes.
pub const CSS: &str = include_str!("witness.css");

/// The witness to draw. Operations are identified by number, and the caller supplies their bars.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Witness {
    /// The operations that contradict each other.
    pub rings: Vec<Ring>,
    /// A sentence that explains the contradiction, shown beside the operations.
    pub text: String,
    /// The ordering constraints between operations.
    pub edges: Vec<Precedence>,
    /// The points at which the operations take effect.
    pub points: Vec<Effect>,
}

/// A highlight around one operation's bar.
#[derive(Clone, Debug, PartialEq)]
pub struct Ring {
    pub operation: u32,
    /// The operation's name in the explanation, such as `T7`. Empty if its bar already shows the name.
    pub tag: String,
    /// The tooltip.
    pub title: String,
}

/// A constraint that operation `from` precedes operation `to`.
#[derive(Clone, Debug, PartialEq)]
pub struct Precedence {
    pub from: u32,
    pub to: u32,
    /// The reason in short, such as `wr x`.
    pub label: String,
    /// The reason as a sentence, for the tooltip.
    pub title: String,
}

/// The point at which an operation takes effect.
#[derive(Clone, Debug, PartialEq)]
pub struct Effect {
    pub operation: u32,
    /// The position along the axis, in px of the body. `None` if only the order is known, which puts the point in the
    /// middle of the bar.
    pub along: Option<f64>,
    /// The operation's rank in the order, counted from 1.
    pub place: u32,
}

/// The geometry of the diagram that the witness is drawn on.
#[derive(Clone, Copy, Debug)]
pub struct Surface {
    pub flow: Flow,
    /// Size of the smallest text.
    pub text_px: f64,
    /// Length of the body along the time axis, and its size across.
    pub size: (f64, f64),
    /// The visible range along the time axis.
    pub window: (f64, f64),
}

/// Draws a witness. `bar` returns the bounds of an operation's bar.
pub fn witness(witness: &Witness, bar: &dyn Fn(u32) -> Option<Extent>, surface: &Surface) -> Vec<Shape> {
    let mut pen = Pen::new(surface.flow);
    points(&mut pen, witness, bar, surface);
    let rings: Vec<(&Ring, Extent)> =
        witness.rings.iter().filter_map(|ring| Some((ring, bar(ring.operation)?))).collect();
    let air = surface.text_px * 0.25;
    let mut taken = Vec::new();
    for (ring, bar) in &rings {
        let operation = ring.operation;
        let (one, other) = (at(bar.from - air, bar.near - air), at(bar.to + air, bar.far + air));
        pen.rect(format!("ring-{operation}"), "witness-ring", one, other, air * 2.0)
            .title(ring.title.clone());
        tag(&mut pen, ring, *bar, surface, &mut taken);
    }
    edges(&mut pen, witness, bar, surface, &mut taken);
    sentence(
        &mut pen,
        &witness.text,
        &rings.iter().map(|(_, bar)| *bar).collect::<Vec<_>>(),
        surface,
        &taken,
    );
    pen.shapes
}

fn tag(pen: &mut Pen, ring: &Ring, bar: Extent, surface: &Surface, taken: &mut Vec<Area>) {
    if ring.tag.is_empty() {
        return;
    }
    let (size, wide) = (surface.text_px, bold_width(&ring.tag, surface.text_px));
    let (x, y) = match surface.flow {
        Flow::LeftToRight => (bar.from - wide - size * 0.5, (bar.near + bar.far) / 2.0 + size * 0.36),
        Flow::TopToBottom => (bar.near, bar.from - size * 0.6),
    };
    taken.push([x, y - size, x + wide, y + size * 0.3]);
    let words = PlacedText { x, y, ..PlacedText::unplaced(ring.tag.clone(), size, true) };
    pen.words(format!("tag-{}", ring.operation), "witness-word", &words);
}

/// Draws a diamond where each operation takes effect, with its rank if there is room. The diamond sits on the bar's
/// edge to keep the label readable.
fn points(pen: &mut Pen, witness: &Witness, bar: &dyn Fn(u32) -> Option<Extent>, surface: &Surface) {
    let unit = surface.text_px / 12.0;
    let mut taken: Vec<Area> = Vec::new();
    for effect in &witness.points {
        let Some(bar) = bar(effect.operation) else { continue };
        let along = effect.along.map_or((bar.from + bar.to) / 2.0, |along| along.clamp(bar.from, bar.to));
        if along < surface.window.0 || along > surface.window.1 {
            continue;
        }
        let place = at(along, bar.far);
        let diamond = pen.way().glyph(place, "m0 -5.5l5.5 5.5l-5.5 5.5l-5.5 -5.5z", unit);
        let (key, title) = (effect.operation, format!("takes effect as number {}", effect.place));
        pen.path(format!("point-{key}"), "witness-point", diamond).title(title);
        let number = effect.place.to_string();
        let (x, y) = surface.flow.xy(place);
        let (x, y) = match surface.flow {
            Flow::LeftToRight => (x + 5.0 * unit, y + surface.text_px * 1.05),
            Flow::TopToBottom => (x + 8.0 * unit, y + surface.text_px * 0.36),
        };
        let area = [x, y - surface.text_px, x + bold_width(&number, surface.text_px) + 8.0 * unit, y];
        if taken.iter().rev().take(NEIGHBOURS).any(|other| overlap(&area, other)) {
            continue;
        }
        taken.push(area);
        let words = PlacedText { x, y, ..PlacedText::unplaced(number, surface.text_px, true) };
        pen.words(format!("number-{key}"), "witness-word order", &words);
    }
}

/// The number of preceding rank labels to check for overlap.
const NEIGHBOURS: usize = 40;

/// A rectangle on the screen: left, top, right, bottom.
type Area = [f64; 4];

fn overlap(one: &Area, other: &Area) -> bool {
    one[0] < other[2] && other[0] < one[2] && one[1] < other[3] && other[1] < one[3]
}

fn edges(
    pen: &mut Pen,
    witness: &Witness,
    bar: &dyn Fn(u32) -> Option<Extent>,
    surface: &Surface,
    taken: &mut Vec<Area>,
) {
    let text = surface.text_px;
    let mut labels = Vec::new();
    for (number, edge) in witness.edges.iter().enumerate() {
        let (Some(from), Some(to)) = (bar(edge.from), bar(edge.to)) else { continue };
        let curve = curve(from, to, text);
        let way = pen.way().to(curve[0]).curve(curve[1], curve[2]);
        pen.path(format!("edge-{number}"), "witness-edge", way).title(edge.title.clone());
        let head = head(pen, curve, text * 0.75);
        pen.path(format!("head-{number}"), "witness-head", head);
        // Put the label where it covers no other, or else at the middle of the edge.
        let wide = width(&edge.label, text) * 1.14 + text * 0.5;
        let placed = [0.5, 0.36, 0.64, 0.24, 0.76].map(|part| {
            let (x, y) = surface.flow.xy(along(curve, part));
            ((x, y), [x - wide / 2.0, y - text * 0.75, x + wide / 2.0, y + text * 0.6])
        });
        let free = placed.iter().find(|(_, area)| !taken.iter().any(|other| overlap(area, other)));
        let ((x, y), area) = *free.unwrap_or(&placed[0]);
        taken.push(area);
        labels.push((number, edge, (x, y + text * 0.36)));
    }
    for (number, edge, (x, y)) in labels {
        let words = PlacedText {
            x,
            y,
            anchor: Anchor::Middle,
            ..PlacedText::unplaced(edge.label.clone(), text, true)
        };
        pen.words(format!("label-{number}"), "witness-word", &words).title(edge.title.clone());
    }
}

/// A curve between the nearest parts of two bars, as start, control point and end. Opposite edges take different paths.
fn curve(from: Extent, to: Extent, text: f64) -> [Place; 3] {
    let (overlap_from, overlap_to) = (from.from.max(to.from), from.to.min(to.to));
    let (near, far) = (from.far <= to.near, to.far <= from.near);
    let (start, end) = if overlap_from < overlap_to {
        let middle = (overlap_from + overlap_to) / 2.0;
        let aside = ((overlap_to - overlap_from) / 4.0).min(text * 1.6) * if near { -1.0 } else { 1.0 };
        (middle + aside, middle + aside)
    } else if from.to <= to.from {
        (from.to - inset(from, text * 0.6), to.from + inset(to, text * 0.6))
    } else {
        // Inset a backward edge farther, to keep it clear of the forward edge.
        (from.from + inset(from, text * 2.4), to.to - inset(to, text * 2.4))
    };
    if !near && !far {
        // On a single lane, forward and backward edges pass on opposite sides of the bars.
        let (from_edge, to_edge, aside) = if start <= end {
            (from.near, to.near, from.near.min(to.near) - text * 2.4)
        } else {
            (from.far, to.far, from.far.max(to.far) + text * 2.4)
        };
        return [at(start, from_edge), at((start + end) / 2.0, aside), at(end, to_edge)];
    }
    let (start, end) =
        if near { (at(start, from.far), at(end, to.near)) } else { (at(start, from.near), at(end, to.far)) };
    let (dx, dy) = (end.along - start.along, end.across - start.across);
    let length = dx.hypot(dy).max(1.0);
    let bow = (length * 0.12).min(text * 2.0);
    let middle = at(
        (start.along + end.along) / 2.0 + dy / length * bow,
        (start.across + end.across) / 2.0 - dx / length * bow,
    );
    [start, middle, end]
}

fn inset(bar: Extent, far: f64) -> f64 {
    ((bar.to - bar.from) / 2.0).min(far)
}

fn along([start, control, end]: [Place; 3], part: f64) -> Place {
    let rest = 1.0 - part;
    let mix = |a: f64, b: f64, c: f64| rest * rest * a + 2.0 * rest * part * b + part * part * c;
    at(mix(start.along, control.along, end.along), mix(start.across, control.across, end.across))
}

fn head(pen: &Pen, [_, control, end]: [Place; 3], long: f64) -> PathBuilder {
    let (dx, dy) = (end.along - control.along, end.across - control.across);
    let length = dx.hypot(dy).max(1e-6);
    let (dx, dy) = (dx / length * long, dy / length * long);
    let side = |by: f64| at(end.along - dx - dy * by, end.across - dy + dx * by);
    pen.way().to(end).line(side(0.45)).line(side(-0.45)).close()
}

/// Draws the explanation in a box above the operations, or below them if there is no room.
fn sentence(pen: &mut Pen, text: &str, rings: &[Extent], surface: &Surface, taken: &[Area]) {
    let size = surface.text_px;
    let flow = surface.flow;
    let areas = rings.iter().map(|bar| {
        let ((x1, y1), (x2, y2)) = (flow.xy(at(bar.from, bar.near)), flow.xy(at(bar.to, bar.far)));
        [x1, y1, x2, y2]
    });
    let whole = areas.chain(taken.iter().copied()).reduce(|one, other| {
        [one[0].min(other[0]), one[1].min(other[1]), one[2].max(other[2]), one[3].max(other[3])]
    });
    let Some(whole) = whole.filter(|_| !text.is_empty()) else { return };
    let (wide, high) = flow.xy(at(surface.size.0, surface.size.1));
    let room = (size * 34.0).min(wide - size * 2.0).max(size * 8.0);
    let lines = wrap(text, size * 1.14, room);
    let line = size * 1.35;
    let longest = lines.iter().map(|line| width(line, size * 1.14)).fold(0.0, f64::max);
    let (box_wide, box_high) = (longest + size * 1.4, lines.len() as f64 * line + size * 0.9);
    let x = whole[0].min(wide - box_wide - size * 0.4).max(size * 0.4);
    let before = whole[1] - size * 1.2 - box_high;
    let y = if before >= 0.0 { before } else { (whole[3] + size * 1.2).min((high - box_high).max(0.0)) };
    let corner = |x: f64, y: f64| flow.place(x, y);
    pen.rect("said", "witness-said", corner(x, y), corner(x + box_wide, y + box_high), size * 0.4);
    for (place, content) in lines.into_iter().enumerate() {
        let (x, y) = (x + size * 0.7, y + size * 0.4 + line * (place as f64 + 0.75));
        let words = PlacedText { x, y, ..PlacedText::unplaced(content, size, true) };
        pen.words(format!("said~{place}"), "witness-sentence", &words);
    }
}

/// The range along the time axis that the ringed operations cover.
pub fn reach(witness: &Witness, bar: &dyn Fn(u32) -> Option<Extent>) -> Option<(f64, f64)> {
    let bars = witness.rings.iter().filter_map(|ring| bar(ring.operation));
    bars.map(|bar| (bar.from, bar.to)).reduce(|one, other| (one.0.min(other.0), one.1.max(other.1)))
}
