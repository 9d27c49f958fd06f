//! The spots at which a text could stand next to its mark, in the order of preference. Nothing here knows of obstacles.

use crate::base::place::{Place, at};
use crate::base::view::Flow;
use crate::layout::Layout;
use crate::layout::geometry::{Area, Line};
use crate::layout::placer::costs::ASTRAY;

#[derive(Clone, Copy, Debug)]
pub(super) struct Spot {
    pub area: Area,
    /// The point of the mark that the text faces.
    pub foot: (f64, f64),
    /// How much worse the spot is than the best, on the scale of `costs`.
    pub cost: usize,
    /// Whether the text stands in its own bar.
    pub is_inside: bool,
}

/// The points of an arrow at which to try its label, as fractions of its length.
const LABEL_FRACTIONS: [f64; 13] =
    [0.5, 0.57, 0.43, 0.64, 0.36, 0.71, 0.29, 0.78, 0.22, 0.85, 0.15, 0.91, 0.09];

/// Collects the spots for a text of one shape.
pub(super) struct Spots<'a> {
    pub layout: &'a Layout,
    /// The text's upright rectangle.
    pub size: Area,
    /// Only a single line of words may be turned.
    pub may_turn: bool,
    pub list: Vec<Spot>,
}

impl Spots<'_> {
    fn flow(&self) -> Flow {
        self.layout.view.flow
    }

    fn em(&self) -> f64 {
        self.layout.view.text_px
    }

    fn add(&mut self, shape: Area, (x, y): (f64, f64), foot: (f64, f64), cost: usize) {
        self.list.push(Spot { area: Area { x, y, ..shape }, foot, cost, is_inside: false });
    }

    /// The text's rectangle when it runs parallel to the lanes, if it can.
    fn parallel(&self) -> Option<Area> {
        match self.flow() {
            Flow::LeftToRight => Some(self.size),
            Flow::TopToBottom => self.may_turn.then_some(Area { turn: (0.0, 1.0), ..self.size }),
        }
    }

    /// Half of a shape's extent along and across.
    fn half(&self, shape: Area) -> Place {
        let (dx, dy) = shape.reach();
        self.flow().place(dx, dy)
    }

    /// Spots on both sides of a lane, near one of its points. `ways` holds (direction in time, cost). The upper or right
    /// side comes first if `side` is 1, and last if it is -1.
    fn around(&mut self, shape: Area, point: Place, side: f64, ways: &[(f64, usize)]) {
        let flow = self.flow();
        let half = self.half(shape);
        let side = if flow == Flow::LeftToRight { -side } else { side };
        let near = if flow == Flow::LeftToRight { 0.65 } else { 0.8 };
        let is_nearest_lane = |away: f64| {
            flow == Flow::LeftToRight || away <= near || away * self.em() < self.layout.lanes.gap * 0.45
        };
        // The distances from the point along and across in em, and their cost.
        let mut rows = vec![
            (0.35, near, 0),
            (1.0, near, 1),
            (0.35, 1.3, 1),
            (1.7, near, 3),
            (0.35, 2.3, 3),
            (2.6, near, 6),
        ];
        rows.retain(|&(_, away, _)| is_nearest_lane(away));

        for (aside, away, cost) in rows {
            for side in [side, -side] {
                for &(way, more) in ways {
                    let along = point.along + way * (half.along + aside * self.em());
                    let across = point.across + side * (half.across + away * self.em());
                    self.add(shape, flow.xy(at(along, across)), flow.xy(point), cost + more);
                }
            }
        }
    }

    pub fn at_dot(&mut self, dot: Place) {
        self.around(self.size, dot, 1.0, &[(0.0, 0), (1.0, 0), (-1.0, 0), (0.5, 2), (-0.5, 2)]);
    }

    /// Timestamps take the side opposite to names. In one row, it would be unclear which name goes with which.
    pub fn at_stamp(&mut self, dot: Place) {
        self.around(self.size, dot, -1.0, &[(0.0, 0), (1.0, 3), (-1.0, 3)]);
        let flow = self.flow();
        let reach = self.half(self.size).along + self.em() / 2.0;
        self.list.retain(|spot| (flow.place(spot.area.x, spot.area.y).along - dot.along).abs() < reach);
    }

    /// A clock's reading stands at the end of its tick, which points away from the first lane.
    pub fn at_clock(&mut self, tick: Place) {
        let away = self.half(self.size).across + self.em() * 0.9;
        for (away, cost) in [(away, 0), (-away, 2)] {
            self.add(
                self.size,
                self.flow().xy(at(tick.along, tick.across + away)),
                self.flow().xy(tick),
                cost,
            );
        }
    }

    /// Spots for a text about the part of a lane from `from` to `until`: around `from`, or a little later.
    pub fn along_lane(&mut self, from: Place, until: f64) {
        let is_short = self.size.half.0 < self.em() * 3.5;
        match self.flow() {
            Flow::LeftToRight => {
                self.around(self.size, from, 1.0, &[(1.0, 0), (-1.0, 2), (0.0, if is_short { 2 } else { 6 })])
            }
            Flow::TopToBottom => {
                self.at_dot(from);
                if let Some(turned) = self.parallel() {
                    self.around(turned, from, 1.0, &[(1.0, 3), (-1.0, 7)]);
                }
            }
        }
        for (later, cost) in [(2.0, 2), (4.0, 4), (6.0, 6), (8.0, 8)] {
            let along = from.along + later * self.em();
            if along + 2.0 * self.em() < until && (later == 2.0 || self.flow() == Flow::LeftToRight) {
                self.around(self.size, at(along, from.across), 1.0, &[(1.0, cost)]);
            }
        }
    }

    /// Spots along a piece of an arrow, then upright beside it, then on top of it.
    pub fn at_line(&mut self, line: Line) {
        let flow = self.flow();
        let lanes = &self.layout.lanes;
        let [from, to] = [line.from, line.to].map(|(x, y)| flow.place(x, y));

        // A text that fills the gap between two lanes fits only in its middle.
        let middles =
            lanes.shown().iter().filter_map(|&node| lanes.across(node)).map(|lane| lane + lanes.gap / 2.0);
        let middles = middles.map(|middle| (middle - from.across) / (to.across - from.across));
        let parts: Vec<f64> = LABEL_FRACTIONS
            .into_iter()
            .chain(middles.filter(|part| (0.0..1.0).contains(part)).take(8))
            .collect();
        if self.may_turn {
            self.along_line(line, &parts);
        }

        self.beside_line(line, &parts);
    }

    fn beside_line(&mut self, line: Line, parts: &[f64]) {
        let flow = self.flow();
        let [from, to] = [line.from, line.to].map(|(x, y)| flow.place(x, y));
        let half = self.half(self.size);
        let air = self.em() * 0.3;
        let [long, wide] = [to.along - from.along, to.across - from.across].map(f64::abs);

        // Offset the text from the line either along one axis, or diagonally so that its corner faces the line. Try
        // first the side on which the module `room` claims space.
        let clear = half.along * wide + half.across * long + long.hypot(wide) * air;
        let straight =
            if wide > long * 0.4 { at(clear / wide, 0.0) } else { at(0.0, -clear / long.max(1e-9)) };
        let corner = at(half.along + air, (half.across + air).copysign(from.across - to.across));
        let first = if flow == Flow::LeftToRight { 1.0 } else { -1.0 };

        let shaft = Area::along(line);
        let crosses_gap = flow == Flow::LeftToRight && wide > self.layout.lanes.gap / 2.0;
        for (shift, sides) in [(straight, &[first, -first][..]), (corner, &[first, -first]), (corner, &[0.0])]
        {
            let (dx, dy) = flow.xy(shift);
            for (foot, side) in
                parts.iter().flat_map(|&part| sides.iter().map(move |side| (line.point(part), side)))
            {
                let (x, y) = (foot.0 + side * dx, foot.1 + side * dy);
                // A label outside the gap between the arrow's two lanes looks like an event's name, so it costs more.
                // Skip a spot that is not close to the arrow, since the label would seem to belong to nothing.
                let is_beyond = crosses_gap && (y - from.across) * (y - to.across) > 0.0;
                if (Area { x, y, ..self.size }).padded(2.5 * air, 2.5 * air).overlaps(&shaft) {
                    self.add(self.size, (x, y), foot, if is_beyond { 9 } else { 0 });
                }
            }
        }
    }

    fn along_line(&mut self, line: Line, parts: &[f64]) {
        let rightwards =
            Area::along(if line.to.0 < line.from.0 { Line { from: line.to, to: line.from } } else { line });
        let (cos, sin) = rightwards.turn;
        // Text reads well up to 45°. A live view has many arrows side by side, and accepts up to 72°.
        let cost = match cos {
            0.707.. => 0,
            0.31.. if self.layout.view.is_live() => 0,
            0.31.. => 6,
            _ => 11,
        };

        let shape = Area { turn: rightwards.turn, ..self.size };
        let [away, past_head] = [0.22, 0.42].map(|gap| shape.half.1 + gap * self.em());
        let fits = |part: &&f64| part.min(1.0 - **part) * 2.0 * rightwards.half.0 > shape.half.0;
        for (x, y) in parts.iter().filter(fits).map(|&part| line.point(part)) {
            for (up, more) in [(away, 0), (-away, 0), (past_head, 1), (-past_head, 1)] {
                self.add(shape, (x + up * sin, y - up * cos), (x, y), cost + more);
            }
        }
    }

    /// Spots around an arrow's tip. They cost more, since a label there may be taken for the event's name, but a very
    /// short arrow has no better spot.
    pub fn at_tip(&mut self, (x, y): (f64, f64)) {
        let first = self.list.len();
        self.around(self.size, self.flow().place(x, y), 1.0, &[(0.0, 9), (1.0, 9), (-1.0, 9)]);
        if self.flow() == Flow::TopToBottom {
            return;
        }

        let (lanes, em) = (&self.layout.lanes, self.em());
        let all = lanes.shown().iter().filter_map(|&node| lanes.across(node));
        for lane in all.filter(|lane| (lane - y).abs() > em / 2.0) {
            let beyond = self.list[first..].iter_mut().filter(|spot| (lane - y) * (lane - spot.area.y) < 0.0);
            beyond.for_each(|spot| spot.cost += ASTRAY);
        }
    }

    /// Spots inside a bar, then at its ends, then at its sides.
    pub fn at_bar(&mut self, (one, other): (Place, Place)) {
        let flow = self.flow();
        let air = self.em() * 0.4;
        let middle = at((one.along + other.along) / 2.0, (one.across + other.across) / 2.0);
        let foot = flow.xy(middle);
        let thickness = other.across - one.across;
        let is_thin = thickness < self.em();
        let awkward = |shape: Area| if shape.turn.0 == 0.0 { 4 } else { 0 };

        if let Some(shape) = self.parallel().filter(|&shape| 2.0 * self.half(shape).across <= thickness) {
            let half = self.half(shape).along + air;
            let mut along = one.along + half;
            while along + half <= other.along {
                let (x, y) = flow.xy(at(along, middle.across));
                self.list.push(Spot {
                    area: Area { x, y, ..shape },
                    foot: flow.xy(one),
                    cost: 0,
                    is_inside: true,
                });
                along += air;
            }
            for (along, cost) in [(middle.along, 1), (other.along + half, 1), (one.along - half, 3)] {
                self.add(shape, flow.xy(at(along, middle.across)), foot, cost + awkward(shape));
            }
        }

        let turned = self.parallel().filter(|_| flow == Flow::TopToBottom);
        for shape in [self.size].into_iter().chain(turned) {
            let half = self.half(shape);
            for part in [0.0, 0.25, 0.5, 0.75, 1.0] {
                let along = one.along + half.along + part * (other.along - one.along - 2.0 * half.along);
                for side in [-1.0, 1.0] {
                    let across = middle.across + side * (thickness / 2.0 + half.across + air / 2.0);
                    self.add(
                        shape,
                        flow.xy(at(along, across)),
                        foot,
                        awkward(shape) + if is_thin { 0 } else { 3 },
                    );
                }
            }
        }
    }
}
