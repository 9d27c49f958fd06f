//! Reads texts and marks back from a scene's shapes, as a browser would draw them.

use std::sync::LazyLock;

use lightcone_sim::decimal;

use crate::base::classes::Class;
use crate::base::palette::rules;
use crate::base::place::PlacedText;
use crate::base::scene::{Geometry, Layer, Shape};
use crate::layout::geometry::{Area, Line};
use crate::shapes::cluster::Cluster;
use crate::shapes::edges::Weights;
use crate::shapes::witness;

static WEIGHTS: LazyLock<Weights> =
    LazyLock::new(|| Weights::of(&[rules(), Cluster::CSS, witness::CSS].concat()));

/// A text with all its lines.
pub(super) struct Written<'a> {
    /// The first line.
    pub shape: &'a Shape,
    pub content: String,
    pub size: f64,
    pub lines: Vec<Area>,
    pub leader: Option<Line>,
}

/// Any shape that is no text.
pub(super) struct AuditedShape<'a> {
    pub shape: &'a Shape,
    /// The straight pieces of its outline.
    pub lines: Vec<Line>,
}

impl Written<'_> {
    /// Whether the text equals `wording`. Ignores whitespace, which wrapping may have changed.
    pub fn reads(&self, wording: &str) -> bool {
        let is_letter = |c: &char| !c.is_whitespace();
        self.content.chars().filter(is_letter).eq(wording.chars().filter(is_letter))
    }

    /// The rectangle around all lines.
    pub fn area(&self) -> Area {
        if let [line] = self.lines[..] { line } else { Area::enclosing(self.lines.iter().copied()) }
    }
}

impl AuditedShape<'_> {
    pub fn of(shape: &Shape) -> AuditedShape<'_> {
        AuditedShape { shape, lines: outline(shape) }
    }

    pub fn bounds(&self) -> Area {
        Area::enclosing(self.lines.iter().map(|&line| Area::along(line)))
    }

    pub fn touches(&self, area: &Area) -> bool {
        match self.shape.geometry {
            Geometry::Rect { .. } => self.bounds().overlaps(area),
            Geometry::Circle { cx, cy, r } => area.distance((cx, cy)) < r,
            _ => self.lines.iter().any(|line| area.is_crossed(line.from, line.to)),
        }
    }

    pub fn distance(&self, area: &Area) -> f64 {
        let distances = self.lines.iter().map(|&line| area.distance_to_line(line));
        if self.touches(area) { 0.0 } else { distances.fold(f64::INFINITY, f64::min) }
    }
}

pub(super) fn texts(layers: &[Layer]) -> Vec<Written<'_>> {
    let mut texts = Vec::new();
    for parts in
        layers.iter().flat_map(|layer| layer.shapes.chunk_by(|one, next| one.text_key() == next.text_key()))
    {
        let Some(shape) = parts.iter().find(|part| matches!(part.geometry, Geometry::Text { .. })) else {
            continue;
        };
        let bold = WEIGHTS.is_bold(shape);
        let lines: Vec<PlacedText> =
            parts.iter().filter_map(Shape::words).map(|line| PlacedText { bold, ..line }).collect();
        texts.push(Written {
            shape,
            content: lines.iter().map(|line| line.content.as_str()).collect::<Vec<_>>().join(" "),
            size: lines.iter().map(|line| line.size).fold(f64::INFINITY, f64::min),
            lines: lines.iter().map(Area::of).collect(),
            leader: parts
                .iter()
                .find(|part| part.has(Class::Leader))
                .and_then(|leader| outline(leader).pop()),
        });
    }
    texts.retain(|text| !text.content.trim().is_empty());
    texts
}

/// The shapes of these classes, unless they are dimmed.
pub(super) fn marks<'a>(layers: &'a [Layer], classes: &[Class]) -> Vec<AuditedShape<'a>> {
    let shapes = layers.iter().flat_map(|layer| layer.shapes.iter());
    let strong = shapes.filter(|shape| shape.has_any(classes) && !shape.has(Class::Dim));
    strong.map(AuditedShape::of).collect()
}

fn outline(shape: &Shape) -> Vec<Line> {
    let frame = |left: f64, top: f64, right: f64, bottom: f64| {
        let corners = [(left, top), (right, top), (right, bottom), (left, bottom), (left, top)];
        corners.windows(2).map(|pair| Line { from: pair[0], to: pair[1] }).collect()
    };
    match shape.geometry {
        Geometry::Line { x1, y1, x2, y2 } => vec![Line { from: (x1, y1), to: (x2, y2) }],
        Geometry::Circle { cx, cy, r } => frame(cx - r, cy - r, cx + r, cy + r),
        Geometry::Rect { x, y, width, height, .. } => frame(x, y, x + width, y + height),
        Geometry::Path(ref data) => path_segments(data),
        _ => path_segments(&shape.geometry.as_path().unwrap_or_default()),
    }
}

/// Converts SVG path data, as `Pen` writes it, to straight segments. Curves other than a curved arrow are tiny, and
/// count as straight.
fn path_segments(data: &str) -> Vec<Line> {
    let mut lines = Vec::new();
    let mut from = (0.0, 0.0);
    for (command, numbers) in data.matches(char::is_alphabetic).zip(data.split(char::is_alphabetic).skip(1)) {
        let numbers: Vec<f64> = numbers.split_whitespace().filter_map(decimal::read).collect();
        let to = match (command, &numbers[..]) {
            ("h", [dx]) => (from.0 + dx, from.1),
            ("v", [dy]) => (from.0, from.1 + dy),
            ("m" | "l" | "c", [.., dx, dy]) => (from.0 + dx, from.1 + dy),
            (_, &[.., x, y]) => (x, y),
            _ => continue,
        };
        match (command, &numbers[..]) {
            ("M" | "m", _) => {}
            ("Q", &[x, y, ..]) => lines.extend(Line { from, to }.bent((x, y))),
            _ => lines.push(Line { from, to }),
        }
        from = to;
    }
    lines
}
