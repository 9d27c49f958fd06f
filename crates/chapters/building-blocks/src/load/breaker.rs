//! A circuit breaker (Nygard, *Release It!*, 2007): after some failures in a row, calls fail at once. Now and then one goes
//! through as a trial, and a success closes the breaker.

use lightcone_sim::Ns;

/// One caller's breaker for one dependency.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Breaker {
    threshold: u32,
    wait: Ns,
    failures: u32,
    next_trial: Ns,
}

impl Breaker {
    /// A closed breaker that opens after `threshold` failures in a row, and then allows one trial in each `wait`.
    pub fn new(threshold: u32, wait: Ns) -> Breaker {
        Breaker { threshold, wait, failures: 0, next_trial: Ns::ZERO }
    }

    pub fn is_open(&self) -> bool {
        self.failures >= self.threshold
    }

    pub fn admit(&mut self, now: Ns) -> bool {
        let is_trial = self.is_open() && now >= self.next_trial;
        if is_trial {
            self.next_trial = now + self.wait;
        }
        is_trial || !self.is_open()
    }

    pub fn record(&mut self, is_success: bool, now: Ns) {
        if is_success {
            self.failures = 0;
        } else if !self.is_open() {
            (self.failures, self.next_trial) = (self.failures + 1, now + self.wait);
        }
    }
}
