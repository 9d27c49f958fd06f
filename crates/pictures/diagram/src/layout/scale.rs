//! Maps times to axis positions: true, warped, or purely causal.

use lightcone_sim::Ns;
use lightcone_sim::trace::Instant;

use lightcone_sim::sorted;
/// A monotone, piecewise linear map from time to px.
#[derive(Clone, Debug, Default)]
pub(crate) struct Curve {
    /// Sorted by time, and so by position.
    points: Vec<(Instant, f64)>,
    /// The slope after the last point, in px per ns.
    rate: f64,
}

impl Curve {
    pub fn straight(from: f64, px_per_s: f64) -> Curve {
        Curve { points: vec![((Ns::ZERO, 0), from)], rate: px_per_s / 1e9 }
    }

    pub fn through(points: Vec<(Instant, f64)>, px_per_s: f64) -> Curve {
        Curve { points, rate: px_per_s / 1e9 }
    }

    /// Appends a point. If the last point has the same instant, keeps the larger position.
    fn add(&mut self, at: Instant, x: f64) {
        match self.points.last_mut() {
            Some(last) if last.0 == at => last.1 = last.1.max(x),
            Some(last) if last.0 > at => debug_assert!(false, "points out of order"),
            _ => self.points.push((at, x)),
        }
    }

    pub fn x(&self, at: Instant) -> f64 {
        self.between(self.points.partition_point(|&(point, _)| point <= at), at)
    }

    /// Interpolates the position of `at`. `after` is the number of points at or before it.
    fn between(&self, after: usize, at: Instant) -> f64 {
        let Some(&(t0, x0)) = after.checked_sub(1).and_then(|before| self.points.get(before)) else {
            return self.points.first().map_or(0.0, |&(_, x)| x);
        };
        let elapsed = at.0.since(t0.0).0 as f64;
        match self.points.get(after) {
            // The two points differ only in rank, so there is no time to interpolate over.
            Some(&(t1, _)) if t1.0 == t0.0 => x0,
            Some(&(t1, x1)) => x0 + (x1 - x0) * (elapsed / t1.0.since(t0.0).0 as f64).min(1.0),
            None if at.0 == Ns::NEVER => f64::INFINITY,
            None => x0 + elapsed * self.rate,
        }
    }

    /// Returns a faster version of `x` that must be called with ascending instants. Each search resumes where the
    /// previous one ended.
    fn walk(&self) -> impl FnMut(Instant) -> f64 + '_ {
        let mut cursor = 0;
        move |at| {
            let mut step = 1;
            while self.points.get(cursor + step).is_some_and(|&(point, _)| point <= at) {
                cursor += step;
                step *= 2;
            }
            let last = (cursor + step).min(self.points.len());
            let after = cursor + self.points[cursor..last].partition_point(|&(point, _)| point <= at);
            cursor = after.saturating_sub(1);
            self.between(after, at)
        }
    }

    /// The inverse of `x`.
    pub fn time(&self, x: f64) -> Ns {
        let after = self.points.partition_point(|&(_, point)| point <= x);
        let Some(&(t0, x0)) = after.checked_sub(1).and_then(|before| self.points.get(before)) else {
            return self.points.first().map_or(Ns::ZERO, |&((at, _), _)| at);
        };
        let span = match self.points.get(after) {
            Some(&(t1, x1)) if x1 > x0 => t1.0.since(t0.0).0 as f64 * (x - x0) / (x1 - x0),
            Some(_) => 0.0,
            None if self.rate > 0.0 => (x - x0) / self.rate,
            None => 0.0,
        };
        t0.0 + Ns(span.max(0.0) as u64)
    }
}

/// An axis break: an idle span compressed to the px range `from..to`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Break {
    pub from: f64,
    pub to: f64,
    /// The position after the break at which time advances again. Greater than `to` if the break ends with several
    /// simultaneous marks.
    pub clear: f64,
    pub span: Ns,
    /// Whether the break has a mark and a label. The numbers beside it show the skip anyway.
    pub is_marked: bool,
}

impl Axis {
    /// Keeps the marks of at most two breaks within `window`: the longest, if they skip a fifth of its time.
    pub(crate) fn mark_longest_breaks(&mut self, (from, to): (f64, f64)) {
        let least = self.time_at(to).since(self.time_at(from)).0 / 5;
        let mut within: Vec<&mut Break> =
            self.breaks.iter_mut().filter(|gap| from < gap.to && gap.from < to).collect();
        sorted::sort_by_key(&mut within, |gap| std::cmp::Reverse(gap.span));
        for (index, gap) in within.into_iter().enumerate() {
            gap.is_marked = index < 2 && gap.span.0 >= least && from < gap.from && gap.to < to;
        }
    }
}

/// An item that needs its own position along the axis.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Mark {
    pub at: Instant,
    /// The lane index, or `usize::MAX` for none.
    pub lane: usize,
    /// The index of the mark that causes this one.
    pub after: Option<usize>,
    /// The extra space needed after the mark on its lane, in px. Without a lane, it is needed on all lanes.
    pub room: f64,
    /// A mark that is not drawn gets a position, but no column of its own.
    pub drawn: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct Axis {
    /// The position of each instant. On the logical scale, the farthest position on any lane.
    front: Curve,
    /// Each lane's own positions. Only on the logical scale.
    lines: Option<Vec<Curve>>,
    pub breaks: Vec<Break>,
}

impl Axis {
    pub(crate) fn x_on(&self, lane: usize, at: Instant) -> f64 {
        let front = self.front.x(at);
        let Some(line) = self.lines.as_ref().and_then(|lines| lines.get(lane)) else { return front };
        // Use the farthest position on any lane, clamped between this lane's previous and next mark.
        let after = line.points.partition_point(|&(point, _)| point <= at);
        let last = after.checked_sub(1).map_or(front, |before| line.points[before].1);
        let next = line.points.get(after).map_or(f64::INFINITY, |&(_, x)| x);
        front.max(last).min(next)
    }

    /// Returns a faster version of `x_of` for ascending instants. `None` on the logical scale.
    pub(crate) fn walk(&self) -> Option<impl FnMut(Instant) -> f64 + '_> {
        self.is_timed().then(|| self.front.walk())
    }

    /// False on the logical scale.
    pub(crate) fn is_timed(&self) -> bool {
        self.lines.is_none()
    }

    /// The position of an instant. On the logical scale, the farthest position on any lane.
    pub(crate) fn x_of(&self, at: Instant) -> f64 {
        self.front.x(at)
    }

    /// Like `x_of`, but if an instant covers a range of positions, returns the start of that range.
    pub(crate) fn first_x_of(&self, at: Instant) -> f64 {
        let next = self.front.points.get(self.front.points.partition_point(|&(point, _)| point < at));
        next.filter(|&&(point, _)| point == at).map_or_else(|| self.x_of(at), |&(_, x)| x)
    }

    /// The inverse of `x_of`.
    pub(crate) fn time_at(&self, x: f64) -> Ns {
        self.front.time(x)
    }

    pub(crate) fn straight(from: f64, px_per_s: f64) -> Axis {
        Axis { front: Curve::straight(from, px_per_s), lines: None, breaks: Vec::new() }
    }

    pub(crate) fn warped(front: Curve, breaks: Vec<Break>) -> Axis {
        Axis { front, lines: None, breaks }
    }

    pub(crate) fn logical(front: Curve, lines: Vec<Curve>) -> Axis {
        Axis { front, lines: Some(lines), breaks: Vec::new() }
    }
}

/// The spacing of marks along the axis, in px.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Gaps {
    /// The minimum between consecutive marks on different lanes.
    pub neighbours: f64,
    /// The minimum between consecutive marks on one lane.
    pub line: f64,
    /// The minimum between a message's send and its arrival.
    pub slant: f64,
    /// A gap between marks that is longer than this becomes an axis break.
    pub idle: f64,
    /// The length of an axis break.
    pub broken: f64,
}

/// Builds the warped axis from marks sorted by time: linear where that keeps them apart, stretched where it does not,
/// and broken where nothing happens. Returns the curve, the breaks and each mark's position.
pub(crate) fn warp(
    marks: &[Mark],
    lanes: usize,
    from: f64,
    px_per_s: f64,
    gaps: Gaps,
) -> (Curve, Vec<Break>, Vec<f64>) {
    let rate = px_per_s / 1e9;
    let mut curve = Curve { points: vec![((Ns::ZERO, 0), from)], rate };
    let mut breaks = Vec::new();
    let mut last = vec![(f64::NEG_INFINITY, (Ns::NEVER, 0)); lanes];
    let (mut now, mut x) = ((Ns::ZERO, 0), from);
    let mut xs = Vec::with_capacity(marks.len());
    let (mut index, mut claimed) = (0, 0.0);
    while index < marks.len() {
        let at = marks[index].at;
        let count = marks[index..].partition_point(|mark| mark.at == at);
        if at > now {
            let span = at.0.since(now.0);
            let true_gap = span.0 as f64 * rate;
            let mut to = x + true_gap.max(gaps.neighbours);
            if true_gap > gaps.idle {
                to = x + gaps.broken;
                breaks.push(Break { from: x, to, clear: to, span, is_marked: true });
            }
            x = to;
            now = at;
        }
        // Simultaneous marks share a column if they are on different lanes, and follow each other if on the same lane.
        let mut column = x.max(claimed);
        let is_broken = breaks.last().is_some_and(|gap: &Break| gap.to == x);
        for mark in &marks[index..index + count] {
            if let Some(&(end, when)) = last.get(mark.lane)
                && when != at
            {
                column = column.max(end);
            }
            if let Some(cause) = mark.after {
                column = column.max(xs.get(cause).map_or(from, |x| x + gaps.slant));
            }
        }
        x = column;
        if let Some(gap) = breaks.last_mut().filter(|_| is_broken) {
            gap.to = column;
        }
        for mark in &marks[index..index + count] {
            let mut own = column;
            if let Some(end) = last.get_mut(mark.lane) {
                if end.1 == at {
                    own = own.max(end.0);
                }
                *end = (own + gaps.line + mark.room, at);
            }
            xs.push(own);
            x = x.max(own);
        }
        if let Some(gap) = breaks.last_mut().filter(|_| is_broken) {
            gap.clear = x;
        }
        let claims = marks[index..index + count].iter().filter(|mark| mark.lane == usize::MAX);
        claimed = x + claims.map(|mark| mark.room).sum::<f64>();
        // Time stands still from the first of the simultaneous marks to the last.
        curve.add(at, column);
        if x > column {
            curve.points.push((at, x));
        }
        index += count;
    }
    (curve, breaks, xs)
}

/// The number of columns by which a mark without a cause may lag behind the farthest mark so far.
const MAX_LAG_COLUMNS: f64 = 2.0;

/// Builds the logical axis. Each drawn mark goes at least one column after its cause and after its lane's previous
/// mark. A mark without a cause stays near the other marks of its time. Returns the farthest position over time, each
/// lane's curve, and each mark's position.
pub(crate) fn order(
    marks: &[Mark],
    lanes: usize,
    from: f64,
    column: f64,
    last: Instant,
) -> (Curve, Vec<Curve>, Vec<f64>) {
    let mut depth = vec![0.0_f64; lanes];
    let mut front = Curve { points: vec![((Ns::ZERO, 0), from)], rate: 0.0 };
    let mut lines = vec![Curve::default(); lanes];
    let mut farthest = 0.0_f64;
    let mut xs = vec![0.0_f64; marks.len()];
    for (index, mark) in marks.iter().enumerate() {
        let Some(line) = lines.get_mut(mark.lane) else { continue };
        let step = if mark.drawn { 1.0 } else { 0.0 };
        let least = match mark.after {
            Some(cause) => (xs[cause] - from) / column + step,
            None => farthest - MAX_LAG_COLUMNS,
        };
        let own = least.max(depth[mark.lane] + step);
        let x = from + own * column;
        xs[index] = x;
        depth[mark.lane] = own + (mark.room / column).ceil();
        farthest = farthest.max(own);
        line.add(mark.at, x);
        front.add(mark.at, from + farthest * column);
    }
    front.add(last.max(front.points.last().map_or(last, |point| point.0)), from + (farthest + 1.0) * column);
    (front, lines, xs)
}

#[cfg(test)]
mod tests {
    use super::*;

    const GAPS: Gaps = Gaps { neighbours: 6.0, line: 14.0, slant: 26.0, idle: 150.0, broken: 60.0 };

    fn mark(ms: u64, lane: usize, after: Option<usize>) -> Mark {
        Mark { at: (Ns::ms(ms), 0), lane, after, room: 0.0, drawn: true }
    }

    #[test]
    fn warped_time_keeps_order_and_distance_and_breaks_where_nothing_happens() {
        let marks =
            [mark(0, 0, None), mark(1, 1, None), mark(1, 0, None), mark(2, 1, Some(0)), mark(5_000, 0, None)];
        let (curve, breaks, xs) = warp(&marks, 2, 0.0, 1_000.0, GAPS);
        assert!(xs.windows(2).all(|pair| pair[0] <= pair[1]));
        assert!(xs[2] - xs[0] >= GAPS.line);
        assert!(xs[3] - xs[0] >= GAPS.slant);
        assert_eq!(breaks.len(), 1);
        assert_eq!(curve.x(marks[4].at) - curve.x(marks[3].at), GAPS.broken);
        for ms in 0..6_000 {
            let there = curve.x((Ns::ms(ms), 0));
            assert!(curve.x((Ns::ms(ms + 1), 0)) >= there);
            assert!(curve.x((curve.time(there), 0)) <= there + 1e-6);
        }
    }

    #[test]
    fn in_causal_order_every_message_goes_forward_and_the_present_is_nearly_straight() {
        let marks = [mark(0, 0, None), mark(1, 0, None), mark(2, 1, Some(1)), mark(3, 2, Some(0))];
        let (front, lines, xs) = order(&marks, 3, 0.0, 10.0, (Ns::ms(4), 0));
        assert_eq!(xs, [10.0, 20.0, 30.0, 20.0]);
        let axis = Axis::logical(front, lines);
        assert_eq!(axis.x_of((Ns::ms(2), 0)), 30.0);
        // The first lane's last mark is at 20, and the playhead is at 30.
        assert_eq!(axis.x_on(0, (Ns::ms(2), 0)), 30.0);
        assert_eq!(axis.x_on(2, (Ns::ms(2), 0)), 20.0);
    }
}
