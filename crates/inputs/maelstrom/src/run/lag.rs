//! Measures how late the runner is.

use crate::record::{Lag, Nanos};

const BUCKET: Nanos = 50_000;
const BUCKETS: usize = 20_000;

/// A histogram of delays, in steps of 0.05 ms up to 1 s.
pub(super) struct Delays {
    counts: Vec<u64>,
    max: Nanos,
}

impl Delays {
    pub fn new() -> Delays {
        Delays { counts: vec![0; BUCKETS], max: 0 }
    }

    pub fn add(&mut self, delay: Nanos) {
        self.counts[(delay / BUCKET).min(BUCKETS as u64 - 1) as usize] += 1;
        self.max = self.max.max(delay);
    }

    pub fn lag(&self) -> Lag {
        let total: u64 = self.counts.iter().sum();
        let percentile = |percent: u64| {
            let mut below = 0;
            let bucket = self.counts.iter().position(|count| {
                below += count;
                below * 100 >= total * percent
            });
            ((bucket.unwrap_or(0) as Nanos + 1) * BUCKET).min(self.max)
        };
        Lag { median: percentile(50), p99: percentile(99), max: self.max }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_are_rounded_up_to_their_bucket() {
        let mut delays = Delays::new();
        assert_eq!(delays.lag(), Lag::default());
        (1..=99).for_each(|ms| delays.add(ms * 1_000_000));
        delays.add(5_000_000_000);
        assert_eq!(delays.lag(), Lag { median: 50_050_000, p99: 99_050_000, max: 5_000_000_000 });
    }
}
