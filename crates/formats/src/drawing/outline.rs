//! Paths of lines and cubic curves, and how they are cut at the edge of a picture.

use svgtypes::{SimplePathSegment, SimplifyingPathParser};

use super::{Form, Primitive, Style, rounded};

pub(crate) type Point = (f64, f64);
/// Left, top, right, bottom.
pub(crate) type Bounds = [f64; 4];

/// The number of straight pieces that replace a curve when its path is cut.
const PIECES_PER_CURVE: u32 = 8;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Segment {
    Move(Point),
    Line(Point),
    /// Two control points, and the end.
    Curve([Point; 3]),
    Close,
}

impl Segment {
    pub fn points(&self) -> &[Point] {
        match self {
            Segment::Move(to) | Segment::Line(to) => std::slice::from_ref(to),
            Segment::Curve(points) => points,
            Segment::Close => &[],
        }
    }

    pub fn map(self, place: impl Fn(Point) -> Point) -> Segment {
        match self {
            Segment::Move(to) => Segment::Move(place(to)),
            Segment::Line(to) => Segment::Line(place(to)),
            Segment::Curve(points) => Segment::Curve(points.map(place)),
            Segment::Close => Segment::Close,
        }
    }
}

impl Form {
    /// The form as a path. A text has only its anchor.
    pub fn outline(&self) -> Vec<Segment> {
        let ([left, top, right, bottom], radius) = match *self {
            Form::Path(ref segments) => return segments.clone(),
            Form::Text(ref text) => return vec![Segment::Move(text.at)],
            Form::Circle((x, y), radius) => ([x - radius, y - radius, x + radius, y + radius], radius),
            Form::Rect(edges, radius) => (edges, radius),
        };
        // With its control points this far towards the corner, a cubic curve follows a quarter circle.
        const BULGE: f64 = 0.5523;
        let mut segments = vec![Segment::Move((left + radius, top))];
        for (from, corner, to) in [
            ((right - radius, top), (right, top), (right, top + radius)),
            ((right, bottom - radius), (right, bottom), (right - radius, bottom)),
            ((left + radius, bottom), (left, bottom), (left, bottom - radius)),
            ((left, top + radius), (left, top), (left + radius, top)),
        ] {
            segments.push(Segment::Line(from));
            if radius > 0.0 {
                segments.push(Segment::Curve([between(from, corner, BULGE), between(to, corner, BULGE), to]));
            }
        }
        segments.push(Segment::Close);
        segments
    }

    pub fn bounds(&self) -> Bounds {
        bounds(self.outline().iter().flat_map(Segment::points).copied())
    }
}

pub(crate) fn bounds(points: impl IntoIterator<Item = Point>) -> Bounds {
    let empty = [f64::MAX, f64::MAX, f64::MIN, f64::MIN];
    points.into_iter().fold(empty, |[left, top, right, bottom], (x, y)| {
        [left.min(x), top.min(y), right.max(x), bottom.max(y)]
    })
}

fn between(from: Point, to: Point, share: f64) -> Point {
    (from.0 + (to.0 - from.0) * share, from.1 + (to.1 - from.1) * share)
}

/// Reads SVG path data. Returns `None` if it draws nothing.
pub(super) fn parse(data: &str) -> Option<Vec<Segment>> {
    let mut segments: Vec<Segment> = Vec::new();
    for segment in SimplifyingPathParser::from(data).map_while(Result::ok) {
        segments.push(match segment {
            SimplePathSegment::MoveTo { x, y } => Segment::Move((x, y)),
            SimplePathSegment::LineTo { x, y } => Segment::Line((x, y)),
            SimplePathSegment::CurveTo { x1, y1, x2, y2, x, y } => {
                Segment::Curve([(x1, y1), (x2, y2), (x, y)])
            }
            SimplePathSegment::Quadratic { x1, y1, x, y } => {
                let control = |end| between(end, (x1, y1), 2.0 / 3.0);
                Segment::Curve([control(*segments.last()?.points().last()?), control((x, y)), (x, y)])
            }
            SimplePathSegment::ClosePath => Segment::Close,
        });
    }
    (segments.len() > 1).then_some(segments)
}

/// Writes SVG path data.
pub(crate) fn path_data(segments: &[Segment]) -> String {
    let mut words = Vec::new();
    for segment in segments {
        words.push(String::from(match segment {
            Segment::Move(_) => "M",
            Segment::Line(_) => "L",
            Segment::Curve(_) => "C",
            Segment::Close => "Z",
        }));
        words.extend(segment.points().iter().map(|&(x, y)| format!("{} {}", rounded(x), rounded(y))));
    }
    words.join(" ")
}

/// The parts of a mark within `window`. Fill and stroke become separate marks, so that no line runs along the cut.
pub(super) fn clipped(mark: Primitive, window: Bounds) -> Vec<Primitive> {
    let [left, top, right, bottom] = mark.form.bounds();
    if left >= window[0] && top >= window[1] && right <= window[2] && bottom <= window[3] {
        return vec![mark];
    }
    let (mut area, mut edge) = (Vec::new(), Vec::new());
    for points in polylines(&mark.form.outline()) {
        for pair in points.windows(2) {
            let Some((from, to)) =
                (0..4).try_fold((pair[0], pair[1]), |line, side| clip_to_side(line, window, side))
            else {
                continue;
            };
            if edge.last() != Some(&Segment::Line(from)) {
                edge.push(Segment::Move(from));
            }
            edge.push(Segment::Line(to));
        }
        // Sutherland and Hodgman's algorithm: cut the polygon at one side after another.
        let corners = (0..4).fold(points, |corners, side| {
            let lines = corners.iter().copied().zip(corners.iter().copied().cycle().skip(1));
            let kept = lines.filter_map(|line| clip_to_side(line, window, side));
            let mut kept: Vec<Point> = kept.flat_map(|(from, to)| [from, to]).collect();
            kept.dedup();
            kept
        });
        if let Some((&first, rest)) = corners.split_first() {
            area.push(Segment::Move(first));
            area.extend(rest.iter().copied().map(Segment::Line).chain([Segment::Close]));
        }
    }
    let parts = [
        (area, Style { stroke: None, ..mark.style.clone() }),
        (edge, Style { fill: None, ..mark.style.clone() }),
    ];
    let visible =
        parts.into_iter().filter(|(path, style)| !path.is_empty() && style.fill.or(style.stroke).is_some());
    visible.map(|(path, style)| Primitive { form: Form::Path(path), style, ..mark.clone() }).collect()
}

/// The part of a line on the inner side of `window[side]`.
fn clip_to_side((from, to): (Point, Point), window: Bounds, side: usize) -> Option<(Point, Point)> {
    let depth = |(x, y): Point| [x - window[0], y - window[1], window[2] - x, window[3] - y][side];
    let crossing = || between(from, to, depth(from) / (depth(from) - depth(to)));
    match (depth(from) >= 0.0, depth(to) >= 0.0) {
        (true, true) => Some((from, to)),
        (true, false) => Some((from, crossing())),
        (false, true) => Some((crossing(), to)),
        (false, false) => None,
    }
}

fn polylines(segments: &[Segment]) -> Vec<Vec<Point>> {
    let mut lines: Vec<Vec<Point>> = Vec::new();
    for &segment in segments {
        match (segment, lines.last_mut()) {
            (Segment::Move(to), _) => lines.push(vec![to]),
            (Segment::Line(to), Some(line)) => line.push(to),
            (Segment::Close, Some(line)) => line.push(line[0]),
            (Segment::Curve([first, second, to]), Some(line)) => {
                let from = line[line.len() - 1];
                line.extend((1..=PIECES_PER_CURVE).map(|piece| {
                    let mix =
                        |one, other| between(one, other, f64::from(piece) / f64::from(PIECES_PER_CURVE));
                    let middle = mix(first, second);
                    mix(mix(mix(from, first), middle), mix(middle, mix(second, to)))
                }));
            }
            (_, None) => {}
        }
    }
    lines
}
