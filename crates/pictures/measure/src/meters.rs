//! Accumulates node gauges after every step. Levels are weighted by time, which avoids sampling artefacts.

use lightcone_sim::Ns;
use lightcone_sim::protocol::numbers::{Gauge, Reading};

/// A gauge's two accumulators. For a `Reading::Level`, the first is its integral over nanoseconds. For a `Total`, the
/// first is its increase. For a `Share`, they are the increases of the numerator and of the denominator. An unused one
/// is 0.
pub(crate) type Sums = (f64, f64);

#[derive(Default)]
pub(crate) struct Meters {
    /// The latest readings, parallel to `sums`.
    gauges: Vec<Gauge>,
    sums: Vec<Sums>,
    since: Ns,
    /// The sums accumulated before the node's list of gauges changed, as it can with a crash or a change of role.
    retired: Vec<(Gauge, Sums)>,
}

impl Meters {
    /// Accumulates up to `now`, and stores the new readings.
    pub fn set(&mut self, now: Ns, gauges: Vec<Gauge>) {
        let span = now.since(std::mem::replace(&mut self.since, now)).0 as f64;
        let mut is_same_list = gauges.len() == self.gauges.len();
        for (index, (old, sums)) in self.gauges.iter().zip(&mut self.sums).enumerate() {
            let is_same = |new: &&Gauge| std::ptr::eq(new.name, old.name) || new.name == old.name;
            let in_place = gauges.get(index).filter(is_same);
            is_same_list &= in_place.is_some();
            let new = in_place.or_else(|| gauges.iter().find(is_same)).unwrap_or(old);
            // If a counter has decreased, assume that it was reset to 0.
            let growth = |old: u64, new: u64| new.checked_sub(old).unwrap_or(new) as f64;
            match (old.reading, new.reading) {
                (Reading::Level(level), _) => sums.0 += level * span,
                (Reading::Total(old), Reading::Total(new)) => sums.0 += growth(old, new),
                (Reading::Share(part, whole), Reading::Share(new_part, new_whole)) => {
                    *sums = (sums.0 + growth(part, new_part), sums.1 + growth(whole, new_whole));
                }
                _ => {}
            }
        }
        if !is_same_list {
            self.retired.extend(self.gauges.drain(..).zip(self.sums.drain(..)));
            self.sums.resize(gauges.len(), (0.0, 0.0));
        }
        self.gauges = gauges;
    }

    /// Returns and resets the sums. A gauge may appear more than once.
    pub fn take(&mut self, now: Ns) -> Vec<(Gauge, Sums)> {
        self.set(now, self.gauges.clone());
        let current = self.gauges.iter().copied().zip(self.sums.iter_mut().map(std::mem::take));
        self.retired.drain(..).chain(current).collect()
    }
}
