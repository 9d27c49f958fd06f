//! Rectangles and lines on the screen: their overlaps and distances.

use crate::base::place::{Place, PlacedText};
use crate::base::scene::Anchor;
use crate::base::view::Flow;

/// The sine and cosine of an angle of up to 90 degrees. Uses a Taylor series, which is precise enough for text and
/// identical on all platforms.
pub(crate) fn turn(degrees: f64) -> (f64, f64) {
    let x = degrees.to_radians();
    let y = x * x;
    let sin =
        x * (1.0 - y / 6.0 * (1.0 - y / 20.0 * (1.0 - y / 42.0 * (1.0 - y / 72.0 * (1.0 - y / 110.0)))));
    let cos = 1.0 - y / 2.0 * (1.0 - y / 12.0 * (1.0 - y / 30.0 * (1.0 - y / 56.0 * (1.0 - y / 90.0))));
    (sin, cos)
}

/// A rotated rectangle on the screen, centred at (x, y).
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Area {
    pub x: f64,
    pub y: f64,
    /// Half the width and half the height, before rotation.
    pub half: (f64, f64),
    /// The cosine and sine of the rotation.
    pub turn: (f64, f64),
}

impl Area {
    pub fn upright(x: f64, y: f64, half_width: f64, half_height: f64) -> Area {
        Area { x, y, half: (half_width, half_height), turn: (1.0, 0.0) }
    }

    pub fn point((x, y): (f64, f64)) -> Area {
        Area::upright(x, y, 0.0, 0.0)
    }

    /// The rectangle between two opposite corners.
    pub fn between(flow: Flow, one: Place, other: Place) -> Area {
        Area::enclosing([one, other].into_iter().map(|corner| Area::point(flow.xy(corner))))
    }

    /// Two opposite corners of the bounding box: the one with the smallest `along` and `across`, then the one with the
    /// largest.
    pub fn corners(&self, flow: Flow) -> (Place, Place) {
        let (dx, dy) = self.reach();
        (flow.place(self.x - dx, self.y - dy), flow.place(self.x + dx, self.y + dy))
    }

    /// Whether `other` lies wholly within this upright area.
    pub fn holds(&self, other: &Area) -> bool {
        let (dx, dy) = other.reach();
        (other.x - self.x).abs() + dx <= self.half.0 + 1e-6
            && (other.y - self.y).abs() + dy <= self.half.1 + 1e-6
    }

    pub fn of(words: &PlacedText) -> Area {
        let (half_width, half_height) = (words.width() / 2.0, words.size * 0.52);
        let (sin, cos) = turn(words.rotate);
        let along = match words.anchor {
            Anchor::Start => half_width,
            Anchor::Middle => 0.0,
            Anchor::End => -half_width,
        };
        // The middle of the letters is above the baseline.
        let up = words.size * 0.34;
        Area {
            x: words.x + along * cos + up * sin,
            y: words.y + along * sin - up * cos,
            half: (half_width, half_height),
            turn: (cos, sin),
        }
    }

    /// The axis-aligned bounding box of several areas.
    pub fn enclosing(areas: impl Iterator<Item = Area>) -> Area {
        let (mut from, mut to) = ((f64::INFINITY, f64::INFINITY), (f64::NEG_INFINITY, f64::NEG_INFINITY));
        for area in areas {
            let (dx, dy) = area.reach();
            from = (from.0.min(area.x - dx), from.1.min(area.y - dy));
            to = (to.0.max(area.x + dx), to.1.max(area.y + dy));
        }
        let half = ((to.0 - from.0) / 2.0, (to.1 - from.1) / 2.0);
        Area::upright(from.0 + half.0, from.1 + half.1, half.0, half.1)
    }

    /// Adds padding along and across the direction of the text.
    pub fn padded(self, along: f64, across: f64) -> Area {
        Area { half: (self.half.0 + along, self.half.1 + across), ..self }
    }

    /// Half the width and half the height of the axis-aligned bounding box.
    pub fn reach(&self) -> (f64, f64) {
        let (cos, sin) = (self.turn.0.abs(), self.turn.1.abs());
        (self.half.0 * cos + self.half.1 * sin, self.half.0 * sin + self.half.1 * cos)
    }

    /// Two rectangles overlap unless one of their four axes separates them.
    pub fn overlaps(&self, other: &Area) -> bool {
        let (dx, dy) = (other.x - self.x, other.y - self.y);
        let cos = (self.turn.0 * other.turn.0 + self.turn.1 * other.turn.1).abs();
        let sin = (self.turn.0 * other.turn.1 - self.turn.1 * other.turn.0).abs();
        let meet = |one: &Area, other: &Area| {
            (dy * one.turn.0 - dx * one.turn.1).abs() < one.half.1 + other.half.0 * sin + other.half.1 * cos
                && (dx * one.turn.0 + dy * one.turn.1).abs()
                    < one.half.0 + other.half.0 * cos + other.half.1 * sin
        };
        meet(self, other) && meet(other, self)
    }

    /// A line as an area without height.
    pub fn along(line: Line) -> Area {
        let ((x, y), dx, dy) = (line.point(0.5), line.to.0 - line.from.0, line.to.1 - line.from.1);
        let length = dx.hypot(dy);
        Area {
            x,
            y,
            half: (length / 2.0, 0.0),
            turn: if length > 0.0 { (dx / length, dy / length) } else { (1.0, 0.0) },
        }
    }

    pub fn distance(&self, (x, y): (f64, f64)) -> f64 {
        let ((cos, sin), dx, dy) = (self.turn, x - self.x, y - self.y);
        let along = ((dx * cos + dy * sin).abs() - self.half.0).max(0.0);
        let across = ((dy * cos - dx * sin).abs() - self.half.1).max(0.0);
        (along * along + across * across).sqrt()
    }

    pub fn distance_to(&self, other: &Area) -> f64 {
        let from_corners = |one: &Area, other: &Area| {
            let Area { x, y, half: (wide, high), turn: (cos, sin) } = *one;
            let corner =
                |dx: f64, dy: f64| other.distance((x + dx * cos - dy * sin, y + dx * sin + dy * cos));
            corner(wide, high).min(corner(wide, -high)).min(corner(-wide, high)).min(corner(-wide, -high))
        };
        if self.overlaps(other) { 0.0 } else { from_corners(self, other).min(from_corners(other, self)) }
    }

    pub fn distance_to_line(&self, line: Line) -> f64 {
        self.distance_to(&Area::along(line))
    }

    pub fn is_crossed(&self, from: (f64, f64), to: (f64, f64)) -> bool {
        self.clip(Line { from, to }).is_some()
    }

    /// The part of a line that lies within the area.
    pub fn clip(&self, line: Line) -> Option<Line> {
        let (cos, sin) = self.turn;
        let own = |(x, y): (f64, f64)| {
            let (dx, dy) = (x - self.x, y - self.y);
            (dx * cos + dy * sin, dy * cos - dx * sin)
        };
        let (a, b) = (own(line.from), own(line.to));
        let mut span = (0.0_f64, 1.0_f64);
        for (start, delta, half) in [(a.0, b.0 - a.0, self.half.0), (a.1, b.1 - a.1, self.half.1)] {
            if delta.abs() < 1e-12 {
                if start.abs() >= half {
                    return None;
                }
                continue;
            }
            let (enter, leave) = ((-half - start) / delta, (half - start) / delta);
            span = (span.0.max(enter.min(leave)), span.1.min(enter.max(leave)));
        }
        (span.0 < span.1).then(|| Line { from: line.point(span.0), to: line.point(span.1) })
    }
}

/// A line segment that labels should avoid.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Line {
    pub from: (f64, f64),
    pub to: (f64, f64),
}

impl Line {
    /// Straight pieces that follow the quadratic curve between the line's ends.
    pub(crate) fn bent(self, control: (f64, f64)) -> [Line; 5] {
        let point = |part: f64| {
            let from = Line { to: control, ..self }.point(part);
            Line { from, to: Line { from: control, ..self }.point(part) }.point(part)
        };
        [0.0, 0.2, 0.4, 0.6, 0.8].map(|part| Line { from: point(part), to: point(part + 0.2) })
    }

    /// The point at the fraction `part` of the line.
    pub(crate) fn point(self, part: f64) -> (f64, f64) {
        (self.from.0 + (self.to.0 - self.from.0) * part, self.from.1 + (self.to.1 - self.from.1) * part)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn areas_overlap_as_they_do_on_paper() {
        let one = Area::upright(0.0, 0.0, 10.0, 2.0);
        assert!(one.overlaps(&Area::upright(15.0, 0.0, 6.0, 2.0)));
        assert!(!one.overlaps(&Area::upright(17.0, 0.0, 6.0, 2.0)));
        let turned = Area { turn: (0.0, 1.0), ..one };
        assert!(!turned.overlaps(&Area::upright(15.0, 0.0, 6.0, 2.0)));
        assert!(turned.overlaps(&Area::upright(0.0, 9.0, 6.0, 2.0)));
        assert_eq!(turned.distance_to(&Area::upright(11.0, 16.0, 6.0, 2.0)), 5.0);
    }
}
