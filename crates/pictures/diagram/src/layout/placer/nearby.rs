//! Places a text near a mark in views other than the detailed space-time diagram, such as the cluster view.

use crate::base::place::PlacedText;
use crate::base::scene::Anchor;
use crate::base::text::{LEADING, widest, wrap_into};
use crate::layout::geometry::{Area, Line};
use crate::layout::placer::costs::{FLAW, OVER_RULE, WRAPPED};
use crate::layout::placer::occupancy::{Kind, Obstacle, Occupancy};

/// The gap between a text and its mark, and the distance that each step of the search adds to that gap, in em.
const GAP: f64 = 0.25;
const STEP: f64 = 0.7;
const STEP_COST: usize = 4;

/// The parameters of a search for a place near `mark`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Near {
    pub mark: Area,
    /// The preferred direction from the mark.
    pub toward: (f64, f64),
    pub em: f64,
    /// The number of distances to try.
    pub steps: usize,
    /// A place must cost less than this.
    pub limit: usize,
}

impl Near {
    /// The search for an optional text, which is omitted if it would be far from its mark or cover something.
    pub fn optional(mark: Area, toward: (f64, f64), em: f64) -> Near {
        Near { mark, toward, em, steps: 3, limit: FLAW }
    }

    pub fn required(mark: Area, toward: (f64, f64), em: f64) -> Near {
        Near { mark, toward, em, steps: 18, limit: 2 * FLAW }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Label {
    pub lines: Vec<PlacedText>,
    pub area: Area,
    /// The line from the mark to the text, if the two are not adjacent.
    pub leader: Option<Line>,
}

impl Occupancy {
    /// The candidate whose own cost and obstacles add up to least, with that sum. Of equals, the first wins.
    pub fn cheapest(
        &self,
        candidates: &mut dyn Iterator<Item = (Area, usize)>,
        mut limit: usize,
    ) -> Option<(Area, usize)> {
        let cost_of = |obstacle: &Obstacle| match obstacle.kind {
            Kind::Lane => 1,
            Kind::Rule | Kind::Leader => 3 * OVER_RULE,
            Kind::Arrow | Kind::Bar | Kind::Dot => FLAW,
            _ => usize::MAX,
        };
        let mut best = None;
        for (area, own) in candidates {
            if own < limit
                && self.bounds.holds(&area)
                && let Some(covered) = self.cost(&area, limit - own, &cost_of)
            {
                limit = own + covered;
                best = Some((area, limit));
            }
        }
        best
    }

    /// The cheapest place around a mark for a box of this half width and half height.
    pub fn near(&self, near: &Near, half: (f64, f64)) -> Option<(Area, usize)> {
        let &Near { mark, toward, em, .. } = near;
        let within =
            |value: f64, middle: f64, reach: f64| value.min(middle + reach - 0.1).max(middle - reach + 0.1);
        let length = |(x, y): (f64, f64)| (x * x + y * y).sqrt().max(1e-9);
        let spot = |step: usize, (dx, dy): (f64, f64)| {
            let gap = (GAP + STEP * step as f64) * em;
            let x = within(
                mark.x + dx * (mark.half.0 + half.0 + gap),
                self.bounds.x,
                self.bounds.half.0 - half.0,
            );
            let y = within(
                mark.y + dy * (mark.half.1 + half.1 + gap),
                self.bounds.y,
                self.bounds.half.1 - half.1,
            );
            let turn = 1.0 - (dx * toward.0 + dy * toward.1) / length((dx, dy)) / length(toward);
            let corner = (dx * dy).abs() * 2.0;
            (Area::upright(x, y, half.0, half.1), step * STEP_COST + (turn * 1.5 + corner) as usize)
        };

        // The sixteen directions to try, as points on the outline of a square.
        let ways = [0.0, 0.5, -0.5, 1.0].map(|n| [(n, 1.0), (1.0, -n), (-1.0, n), (-n, -1.0)]);
        let ways = ways.as_flattened();
        let mut spots = (0..near.steps * ways.len()).map(|n| spot(n / ways.len(), ways[n % ways.len()]));
        self.cheapest(&mut spots, near.limit)
    }

    /// Places a text near a mark, wrapped into more lines if that costs less, and adds it as an obstacle for later
    /// texts.
    pub fn label(&mut self, mut near: Near, words: &PlacedText) -> Option<Label> {
        let size = words.size;
        let mut best = None;
        for count in 1..=(1 + (words.width() / size / 6.0) as usize).min(6) {
            let lines = wrap_into(&words.content, count);
            let wide = widest(&lines) * words.weight();
            let high = (lines.len() as f64 - 1.0) * LEADING + 1.04;
            let more = (count - 1) * WRAPPED + (wide - 24.0) as usize;
            let limit = near.limit.saturating_sub(more);
            if let Some((area, cost)) =
                self.near(&Near { limit, ..near }, (wide * size / 2.0, high * size / 2.0))
            {
                near.limit = cost + more;
                best = Some((area, lines));
            }
        }
        let (area, lines) = best?;
        self.add(Kind::Text, area.padded(0.4 * size, 0.1 * size), None);

        let leader = (area.distance_to(&near.mark) > STEP * near.em).then(|| {
            let from = nearest_point(near.mark, (area.x, area.y));
            Line { from, to: nearest_point(area, from) }
        });
        if let Some(line) = leader {
            self.add(Kind::Leader, Area::along(line), None);
        }

        let line = |(row, content): (usize, String)| {
            let y = area.y - area.half.1 + (0.86 + row as f64 * LEADING) * size;
            PlacedText { x: area.x, y, anchor: Anchor::Middle, content, ..*words }
        };
        Some(Label { lines: lines.into_iter().enumerate().map(line).collect(), area, leader })
    }
}

fn nearest_point(Area { x, y, half, .. }: Area, to: (f64, f64)) -> (f64, f64) {
    (to.0.max(x - half.0).min(x + half.0), to.1.max(y - half.1).min(y + half.1))
}
