//! A node's clocks as functions of true time, exact to the nanosecond.
//!
//! The **monotonic** clock drifts but never steps; timers run on it. The **wall** clock is the monotonic one plus an
//! offset, which changes at once (a step) or gradually (a slew). The wall clock also has its own rate, and so can stop
//! or run backward. Both clocks stop while the machine is suspended.
//!
//! A node also has an assumed bound on its wall clock's error, which makes time an interval (Corbett et al., *Spanner*,
//! 2012, §3). All these functions are piecewise linear with rational slopes, and follow from the scenario alone.

use crate::ids::EntryId;
use crate::scenario::ClockSpec;
use crate::{LocalNs, Ns};

const MILLION: i128 = 1_000_000;

/// The slowest clock: it still moves, by one part in a million, so that every timer comes due.
pub const MIN_DRIFT_PPM: i64 = -999_999;
/// The fastest clock runs at 1,000 times true speed.
pub const MAX_DRIFT_PPM: i64 = 999_000_000;

/// The clocks of one node through a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Clock {
    /// Sorted by true time; the first begins at 0.
    segments: Vec<Segment>,
    /// Whether the clock always shows true time, which allows a fast path.
    is_true: bool,
}

/// A period in which a node's clocks run at constant rates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Segment {
    /// The start of the segment, in true time.
    pub from: Ns,
    /// Orders the segment's start among events at the same time.
    pub rank: u32,
    /// The monotonic clock at the segment's start.
    pub monotonic: u64,
    /// The wall clock minus the monotonic clock at the segment's start.
    pub offset: i64,
    /// The drift of both clocks relative to true time, in parts per million.
    pub drift_ppm: i64,
    /// The wall clock's drift relative to the monotonic clock, in parts per million. −1,000,000 stops the wall clock,
    /// and less runs it backward.
    pub rate_ppm: i64,
    /// The remaining slew, as (offset to add, monotonic duration); (0, 0) if there is none.
    slew: (i64, u64),
    /// Whether the machine is suspended, and both clocks stand still.
    pub stands: bool,
    /// The node's assumed bound on its wall clock's error at the segment's start, in ns.
    pub uncertainty: u64,
    /// The growth of `uncertainty`, in parts per million of monotonic time.
    uncertainty_ppm: u32,
    /// The script entry that started the segment, if any.
    pub entry: Option<EntryId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reading {
    pub wall: LocalNs,
    pub monotonic: Ns,
    /// The node's assumed bound on the error of `wall`.
    pub uncertainty: Ns,
}

impl Reading {
    /// The bounds between which the node believes true time to lie.
    pub fn interval(self) -> (LocalNs, LocalNs) {
        (
            self.wall.saturating_sub_unsigned(self.uncertainty.0),
            self.wall.saturating_add_unsigned(self.uncertainty.0),
        )
    }
}

/// A change of clock settings. `None` leaves a setting unchanged.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Change {
    pub offset: Option<i64>,
    /// The monotonic time over which to slew to `offset`; `None`: step at once.
    pub over: Option<Ns>,
    pub drift_ppm: Option<i64>,
    pub rate_ppm: Option<i64>,
    pub uncertainty: Option<Ns>,
    pub uncertainty_ppm: Option<u32>,
    pub stands: Option<bool>,
}

/// Returns `span * part / 1_000_000`, rounded down.
fn share(span: u64, part: i64) -> i128 {
    // Nearly every product fits in 64 bits, where division is ten times faster.
    match i64::try_from(span).ok().and_then(|span| span.checked_mul(part)) {
        Some(product) => i128::from(product.div_euclid(MILLION as i64)),
        None => (i128::from(span) * i128::from(part)).div_euclid(MILLION),
    }
}

impl Segment {
    fn rate(&self) -> i64 {
        if self.stands { 0 } else { MILLION as i64 + self.drift_ppm }
    }

    /// The monotonic time elapsed since the segment's start.
    fn elapsed(&self, at: Ns) -> u64 {
        let elapsed = at.since(self.from).0;
        if self.drift_ppm == 0 && !self.stands { elapsed } else { share(elapsed, self.rate()) as u64 }
    }

    fn monotonic_at(&self, at: Ns) -> u64 {
        self.monotonic.saturating_add(self.elapsed(at))
    }

    /// The part of the slew applied after `elapsed` of monotonic time.
    fn slewed(&self, elapsed: u64) -> i64 {
        match self.slew {
            (gain, span) if elapsed >= span => gain,
            // The result is between zero and `gain`, so it fits an `i64`.
            (gain, span) => (i128::from(gain) * i128::from(elapsed)).div_euclid(i128::from(span)) as i64,
        }
    }

    fn offset_after(&self, elapsed: u64) -> i64 {
        if self.rate_ppm == 0 && self.slew == (0, 0) {
            return self.offset;
        }
        let offset =
            i128::from(self.offset) + i128::from(self.slewed(elapsed)) + share(elapsed, self.rate_ppm);
        offset.clamp(i128::from(i64::MIN), i128::from(i64::MAX)) as i64
    }

    /// The wall clock minus the monotonic clock at true time `at`.
    pub fn offset_at(&self, at: Ns) -> i64 {
        self.offset_after(self.elapsed(at))
    }

    fn uncertainty_after(&self, elapsed: u64) -> u64 {
        match self.uncertainty_ppm {
            0 => self.uncertainty,
            // Round up, so that the error bound is never too small.
            ppm => self.uncertainty.saturating_add((share(elapsed, i64::from(ppm)) + 1) as u64),
        }
    }

    /// Wall clock seconds per true second; for drawing only.
    pub fn pace(&self) -> f64 {
        let slew = self.slew.0 as f64 / self.slew.1.max(1) as f64;
        self.rate() as f64 / 1e6 * (1.0 + self.rate_ppm as f64 / 1e6 + slew)
    }

    /// Returns the rest of this segment from `from` on, as a new segment.
    fn rest(&self, (from, rank): (Ns, u32), entry: EntryId) -> Segment {
        let elapsed = self.elapsed(from);
        let (gain, span) = self.slew;
        Segment {
            from,
            rank,
            monotonic: self.monotonic.saturating_add(elapsed),
            offset: self.offset_after(elapsed),
            slew: if elapsed >= span { (0, 0) } else { (gain - self.slewed(elapsed), span - elapsed) },
            uncertainty: self.uncertainty_after(elapsed),
            entry: (!entry.is_chance()).then_some(entry),
            ..*self
        }
    }
}

impl Clock {
    pub fn new(spec: ClockSpec) -> Clock {
        let first = Segment {
            from: Ns::ZERO,
            rank: 0,
            monotonic: 0,
            offset: spec.offset,
            drift_ppm: spec.drift_ppm,
            rate_ppm: spec.rate_ppm,
            slew: (0, 0),
            stands: false,
            uncertainty: spec.uncertainty.0,
            uncertainty_ppm: spec.uncertainty_ppm,
            entry: None,
        };
        Clock { segments: vec![first], is_true: spec == ClockSpec::default() }
    }

    /// The clock without the changes after `at`.
    pub(crate) fn until(&self, at: (Ns, u32)) -> Clock {
        let count = self.segments.partition_point(|segment| (segment.from, segment.rank) <= at);
        Clock { segments: self.segments[..count].to_vec(), is_true: self.is_true }
    }

    /// Sets the clock from `at` on. Changes must come in order of time.
    pub(crate) fn set(&mut self, at: (Ns, u32), change: Change, entry: EntryId) {
        self.is_true = false;
        // Drop the planned end of an unfinished slew: this change may move or cancel it.
        self.segments
            .truncate(self.segments.partition_point(|segment| (segment.from, segment.rank) <= at).max(1));
        let mut next = self.segment(at.0, at.1).rest(at, entry);
        match (change.offset, change.over) {
            (Some(offset), Some(over)) if over > Ns::ZERO => {
                next.slew = (offset.saturating_sub(next.offset), over.0);
            }
            (Some(offset), _) => (next.offset, next.slew) = (offset, (0, 0)),
            (None, _) => {}
        }
        next.drift_ppm = change.drift_ppm.unwrap_or(next.drift_ppm);
        next.rate_ppm = change.rate_ppm.unwrap_or(next.rate_ppm);
        next.uncertainty = change.uncertainty.map_or(next.uncertainty, |bound| bound.0);
        next.uncertainty_ppm = change.uncertainty_ppm.unwrap_or(next.uncertainty_ppm);
        next.stands = change.stands.unwrap_or(next.stands);
        self.segments.push(next);
        if next.slew.1 > 0 {
            let end = self.reaches(next.monotonic.saturating_add(next.slew.1));
            if end != Ns::NEVER {
                self.segments.push(next.rest((end, 0), entry));
            }
        }
    }

    /// Whether the machine is suspended in the clock's last segment, that is, after the latest change.
    pub(crate) fn stands(&self) -> bool {
        self.segments.last().is_some_and(|segment| segment.stands)
    }

    pub fn segments(&self) -> &[Segment] {
        &self.segments
    }

    pub fn segment(&self, at: Ns, rank: u32) -> &Segment {
        // Most clocks are never set.
        if let [only] = &self.segments[..] {
            return only;
        }
        let after = self.segments.partition_point(|segment| (segment.from, segment.rank) <= (at, rank));
        &self.segments[after.saturating_sub(1)]
    }

    #[inline]
    pub fn read(&self, at: Ns, rank: u32) -> Reading {
        if self.is_true {
            let wall = i64::try_from(at.0).unwrap_or(i64::MAX);
            return Reading { wall, monotonic: at, uncertainty: Ns::ZERO };
        }
        self.read_segment(at, rank)
    }

    fn read_segment(&self, at: Ns, rank: u32) -> Reading {
        let segment = self.segment(at, rank);
        let elapsed = segment.elapsed(at);
        let monotonic = segment.monotonic.saturating_add(elapsed);
        Reading {
            wall: i64::try_from(monotonic).unwrap_or(i64::MAX).saturating_add(segment.offset_after(elapsed)),
            monotonic: Ns(monotonic),
            uncertainty: Ns(segment.uncertainty_after(elapsed)),
        }
    }

    #[inline]
    pub fn wall(&self, at: Ns, rank: u32) -> LocalNs {
        self.read(at, rank).wall
    }

    /// The offset that puts the wall clock `ahead` ns ahead of true time at `at`, compensating for earlier drift.
    pub fn offset_showing(&self, at: Ns, ahead: i64) -> i64 {
        let behind = i128::from(at.0) - i128::from(self.monotonic(at)) + i128::from(ahead);
        behind.clamp(i64::MIN.into(), i64::MAX.into()) as i64
    }

    pub fn drift_ppm(&self, at: Ns, rank: u32) -> i64 {
        self.segment(at, rank).drift_ppm
    }

    /// Reads the monotonic clock. No rank is needed, because this clock never steps.
    pub fn monotonic(&self, at: Ns) -> u64 {
        if self.is_true { at.0 } else { self.segment(at, u32::MAX).monotonic_at(at) }
    }

    /// The first true nanosecond at which the monotonic clock shows `deadline` or more; [`Ns::NEVER`] if the machine is
    /// suspended for ever before then.
    pub fn reaches(&self, deadline: u64) -> Ns {
        if self.is_true {
            return Ns(deadline);
        }
        let after = self.segments.partition_point(|segment| segment.monotonic < deadline);
        let Some(segment) = self.segments.get(after.saturating_sub(1)) else { return Ns::NEVER };
        let Some(missing) = deadline.checked_sub(segment.monotonic) else { return segment.from };
        if segment.stands {
            return if missing == 0 { segment.from } else { Ns::NEVER };
        }
        if segment.drift_ppm == 0 {
            return segment.from + Ns(missing);
        }
        // floor(elapsed · rate / 10⁶) ≥ missing  ⇔  elapsed ≥ ceil(missing · 10⁶ / rate)
        let rate = i128::from(segment.rate());
        let elapsed = (i128::from(missing) * MILLION + rate - 1) / rate;
        segment.from + Ns(u64::try_from(elapsed).unwrap_or(u64::MAX))
    }
}

#[cfg(test)]
mod tests;
