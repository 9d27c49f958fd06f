//! The time windows over which measurements are aggregated.

use lightcone_sim::{Ns, Scenario};

use crate::query::Keys;

const MAX_WINDOWS: u64 = 5_000;
/// The approximate number of windows if the chart sets no width.
const USUAL_WINDOWS: u64 = 80;

/// Consecutive time windows of equal width. The end of the run may cut the last one short.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Windows {
    from: Ns,
    to: Ns,
    width: Ns,
    /// The time before this moment does not count in the duration by which a rate is divided.
    idle_until: Ns,
}

impl Windows {
    /// Returns a single window: from `keys.from` to `keys.to`, by default the whole run. Without `keys.from`, rates
    /// leave out the time before the workload starts.
    pub(crate) fn whole(keys: &Keys, scenario: &Scenario) -> Windows {
        let (from, to) = (keys.from.unwrap_or_default(), keys.to.unwrap_or(Ns::NEVER).min(scenario.until));
        let start = Some(scenario.workload.start).filter(|&start| start < to);
        Windows {
            from,
            to,
            width: to.since(from).max(Ns(1)),
            idle_until: keys.from.or(start).unwrap_or_default(),
        }
    }

    /// Returns windows that cover the span of `keys`, aligned to multiples of `width`. The default width is a round
    /// time.
    pub(crate) fn covering(keys: &Keys, scenario: &Scenario, width: Option<Ns>) -> Result<Windows, String> {
        let Windows { from, to, width: span, .. } = Windows::whole(keys, scenario);
        let mut round = (0..19).flat_map(|power| [1, 2, 5].map(|factor| Ns(factor * 10u64.pow(power))));
        let width =
            width.or_else(|| round.find(|width| width.0 >= span.0.div_ceil(USUAL_WINDOWS))).unwrap_or(span);
        if width == Ns::ZERO || span.0 / width.0 > MAX_WINDOWS {
            return Err(format!(
                "a `window` of {width} cuts {span} into more than {MAX_WINDOWS} points. Widen it, or set `from` and `to`"
            ));
        }
        let from = Ns(from.0 / width.0 * width.0);
        let to = Ns(to.0.div_ceil(width.0).saturating_mul(width.0)).min(scenario.until);
        Ok(Windows { from, to, width, idle_until: Ns::ZERO })
    }

    pub(crate) fn len(&self) -> usize {
        self.to.since(self.from).0.div_ceil(self.width.0) as usize
    }

    pub(crate) fn span(&self) -> (Ns, Ns) {
        (self.from, self.to)
    }

    pub(crate) fn at(&self, time: Ns) -> Option<usize> {
        let offset = (self.from..self.to).contains(&time).then(|| time.0 - self.from.0)?;
        // A table has one window, and need not pay for a division.
        Some(if offset < self.width.0 { 0 } else { (offset / self.width.0) as usize })
    }

    pub(crate) fn get(&self, index: usize) -> (Ns, Ns) {
        let from = self.from + Ns(self.width.0 * index as u64);
        (from, (from + self.width).min(self.to))
    }

    /// The seconds by which a window's count is divided for a rate.
    pub(crate) fn seconds(&self, index: usize) -> f64 {
        let (from, to) = self.get(index);
        to.since(from.max(self.idle_until)).as_secs_f64()
    }

    pub(crate) fn ended(&self, now: Ns) -> usize {
        if now >= self.to { self.len() } else { self.at(now).unwrap_or(0) }
    }
}
