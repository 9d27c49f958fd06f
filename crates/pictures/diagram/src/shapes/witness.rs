//! Draws a consistency checker's witness on the bars of client operations: either a valid order, or the reason why none
//! exists.
//!
//! The bars can come from the `Layout` of a run or from the `Calls` of a history file.

use lightcone_sim::sorted::Set;

use crate::base::classes::Class;
use crate::base::place::{Place, PlacedText, at};
use crate::base::scene::Shape;
use crate::base::text::{BOLD, LEADING, widest, wrap_evenly};
use crate::base::view::Flow;
use crate::layout::geometry::{Area, Line};
use crate::layout::placer::costs::FLAW;
use crate::layout::placer::nearby::Near;
use crate::layout::placer::occupancy::{Kind, Occupancy};
use crate::shapes::pen::{PathBuilder, Pen};

pub use crate::layout::bars::Extent;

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

/// The number of operations before and after a ringed one whose bars the texts avoid.
const NEIGHBOURS: u32 = 60;
/// The distance beyond the rings or the window at which texts may stand, in px.
const MARGIN: f64 = 1_000.0;
/// The cost limit for placing the witness's texts. It is high, so that a text is drawn even if it covers some bars.
const MAX_PLACEMENT_COST: usize = 100 * FLAW;

/// Draws a witness. `bar` returns the bounds of an operation's bar.
pub fn witness(witness: &Witness, bar: &dyn Fn(u32) -> Option<Extent>, surface: &Surface) -> Vec<Shape> {
    let Surface { flow, text_px: em, size, window } = *surface;
    // Place the texts within the range of the ringed operations, so that scrolling does not move them. Use the window
    // instead if that range is very long.
    let (from, to) = reach(witness, bar).filter(|(from, to)| to - from < 20.0 * MARGIN).unwrap_or(window);
    let bounds =
        Area::between(flow, at((from - MARGIN).max(0.0), 0.0), at((to + MARGIN).min(size.0), size.1));
    let mut painter = Painter { pen: Pen::new(flow), occupancy: Occupancy::new(bounds), em };
    let area = |bar: Extent| Area::between(flow, at(bar.from, bar.near), at(bar.to, bar.far));

    let around =
        |ring: &Ring| ring.operation.saturating_sub(NEIGHBOURS)..ring.operation.saturating_add(NEIGHBOURS);
    let neighbours: Set<u32> = witness.rings.iter().flat_map(around).collect();
    for neighbour in neighbours.iter().filter_map(|&operation| bar(operation)) {
        painter.occupancy.add(Kind::Bar, area(neighbour), None);
    }
    for effect in &witness.points {
        if let Some(bar) = bar(effect.operation) {
            painter.point(effect, bar, window);
        }
    }

    let ringed = |ring: &Ring| Some(area(bar(ring.operation)?).padded(em * 0.25, em * 0.25));
    let rings: Vec<(&Ring, Area)> =
        witness.rings.iter().filter_map(|ring| Some((ring, ringed(ring)?))).collect();
    let route = |edge: &Precedence| Some(curve(bar(edge.from)?, bar(edge.to)?, em));
    let edges: Vec<_> = witness.edges.iter().filter_map(|edge| Some((edge, route(edge)?))).collect();
    painter.marks(&rings, &edges);
    painter.labels(&rings, &edges);
    if !rings.is_empty() && !witness.text.is_empty() {
        let room = flow.xy(at(window.1 - window.0, size.1)).0;
        painter.sentence(&witness.text, Area::enclosing(rings.iter().map(|ring| ring.1)), room);
    }
    painter.pen.shapes
}

struct Painter {
    pen: Pen,
    occupancy: Occupancy,
    em: f64,
}

impl Painter {
    /// Draws a diamond where an operation takes effect, with its rank if there is room. The diamond sits on the bar's
    /// edge to keep the label readable.
    fn point(&mut self, effect: &Effect, bar: Extent, window: (f64, f64)) {
        let along = effect.along.map_or((bar.from + bar.to) / 2.0, |along| along.clamp(bar.from, bar.to));
        if along < window.0 || along > window.1 {
            return;
        }
        let unit = self.em / 12.0;
        let place = at(along, bar.far);
        let diamond = self.pen.way().glyph(place, "m0 -5.5l5.5 5.5l-5.5 5.5l-5.5 -5.5z", unit);
        let title = format!("takes effect as number {}", effect.place);
        self.pen.path(format!("point-{}", effect.operation), "witness-point", diamond).title(title);

        let (x, y) = self.pen.flow.xy(place);
        let (x, y) = match self.pen.flow {
            Flow::LeftToRight => (x + 5.0 * unit, y + self.em),
            Flow::TopToBottom => (x + 8.0 * unit, y + self.em * 0.36),
        };
        let words = PlacedText { x, y, ..PlacedText::unplaced(effect.place.to_string(), self.em, true) };
        if let Some((area, _)) = self.occupancy.cheapest(&mut [(Area::of(&words), 0)].into_iter(), FLAW) {
            self.occupancy.add(Kind::Text, area.padded(8.0 * unit, 0.0), None);
            self.pen.words(format!("number-{}", effect.operation), "witness-word order", &words);
        }
    }

    fn marks(&mut self, rings: &[(&Ring, Area)], edges: &[(&Precedence, [Place; 3])]) {
        let pen = &mut self.pen;
        for (ring, area) in rings {
            let (one, other) = area.corners(pen.flow);
            pen.rect(format!("ring-{}", ring.operation), "witness-ring", one, other, self.em / 2.0)
                .title(ring.title.clone());
            self.occupancy.take(*area);
        }
        for (number, &(edge, curve)) in edges.iter().enumerate() {
            let way = pen.way().to(curve[0]).curve(curve[1], curve[2]);
            pen.path(format!("edge-{number}"), "witness-edge", way).title(edge.title.clone());
            let head = head(pen, curve, self.em * 0.75);
            pen.path(format!("head-{number}"), Class::WitnessHead, head);

            let [from, control, to] = curve.map(|place| pen.flow.xy(place));
            for piece in (Line { from, to }).bent(control) {
                self.occupancy.cross(piece);
            }
        }
    }

    fn labels(&mut self, rings: &[(&Ring, Area)], edges: &[(&Precedence, [Place; 3])]) {
        let flow = self.pen.flow;
        for &(ring, area) in rings.iter().filter(|(ring, _)| !ring.tag.is_empty()) {
            // A tag stands at the start of its bar, where the bar's own label is.
            let (one, other) = area.corners(flow);
            let start =
                Area::between(flow, one, at(other.along.min(one.along + 3.0 * self.em), other.across));
            let near = Near::required(start, flow.xy(at(-1.0, -0.5)), self.em);
            self.word(&format!("tag-{}", ring.operation), near, &ring.tag, &ring.title);
        }
        for (number, &(edge, curve)) in edges.iter().enumerate() {
            let [middle, control] = [along(curve, 0.5), curve[1]].map(|place| flow.xy(place));
            let near =
                Near::required(Area::point(middle), (control.0 - middle.0, control.1 - middle.1), self.em);
            self.word(&format!("label-{number}"), near, &edge.label, &edge.title);
        }
    }

    fn word(&mut self, key: &str, near: Near, text: &str, title: &str) {
        let words = PlacedText::unplaced(text, self.em, true);
        if self.occupancy.bounds.distance_to(&near.mark) < self.em
            && let Some(label) = self.occupancy.label(Near { limit: MAX_PLACEMENT_COST, ..near }, &words)
        {
            let first = self.pen.shapes.len();
            self.pen.label(key, "witness-word", &label, None, None);
            for shape in &mut self.pen.shapes[first..] {
                shape.title(title);
            }
        }
    }

    /// Draws the explanation in a box of at most `room` px, as near to the top left of the `rings` as there is room.
    fn sentence(&mut self, text: &str, rings: Area, room: f64) {
        let em = self.em;
        let bounds = self.occupancy.bounds;
        let place = |column: f64| {
            let most = (column * em).min(room.min(2.0 * bounds.half.0) - 2.0 * em).max(8.0 * em);
            let lines = wrap_evenly(text, em * BOLD, most);
            let wide = (widest(&lines) * BOLD / 2.0 + 0.7) * em;
            let high = (lines.len() as f64 * LEADING / 2.0 + 0.3) * em;
            let spot = |(right, down): (i32, i32)| {
                let x = rings.x - rings.half.0 + wide + f64::from(right) * 3.0 * em;
                let x =
                    x.min(bounds.x + bounds.half.0 - wide - 1.0).max(bounds.x - bounds.half.0 + wide + 1.0);
                let y = rings.y - rings.half.1 - high - em + f64::from(down) * em / 4.0;
                (Area::upright(x, y, wide, high), (3 * right.abs() + down.abs() / 4) as usize)
            };
            let mut spots = (-4..=4).flat_map(|right| (-60..160).map(move |down| (right, down))).map(spot);
            let (area, cost) = self.occupancy.cheapest(&mut spots, MAX_PLACEMENT_COST).unwrap_or_else(|| {
                let above = spot((0, 0)).0;
                (Area { y: above.y.max(high), ..above }, MAX_PLACEMENT_COST)
            });
            (cost + (column - 30.0).abs() as usize, area, lines)
        };
        let Some((_, area, lines)) = [30.0, 18.0, 56.0].into_iter().map(place).min_by_key(|it| it.0) else {
            return;
        };

        let (one, other) = area.corners(self.pen.flow);
        self.pen.rect("said", "witness-said", one, other, em * 0.4);
        for (row, content) in lines.into_iter().enumerate() {
            let x = area.x - area.half.0 + 0.7 * em;
            let y = area.y - area.half.1 + (1.25 + LEADING * row as f64) * em;
            let words = PlacedText { x, y, ..PlacedText::unplaced(content, em, true) };
            self.pen.words(format!("said~{row}"), "witness-sentence", &words);
        }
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

/// The range along the time axis that the ringed operations cover.
pub fn reach(witness: &Witness, bar: &dyn Fn(u32) -> Option<Extent>) -> Option<(f64, f64)> {
    let bars = witness.rings.iter().filter_map(|ring| bar(ring.operation));
    bars.map(|bar| (bar.from, bar.to)).reduce(|one, other| (one.0.min(other.0), one.1.max(other.1)))
}
