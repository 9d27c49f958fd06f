//! Seeded random choices.

use lightcone_sim::Ns;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;

pub(crate) struct Dice(SplitMix64);

impl Dice {
    pub fn new(seed: u64) -> Dice {
        Dice(SplitMix64::seed_from_u64(seed))
    }

    pub fn between(&mut self, least: u64, most: u64) -> u64 {
        self.0.random_range(least..=most.max(least))
    }

    /// Returns a random index below `length`, or 0 if `length` is 0.
    pub fn index_of(&mut self, length: usize) -> usize {
        self.between(0, (length as u64).saturating_sub(1)) as usize
    }

    pub fn percent(&mut self, share: u64) -> bool {
        self.between(1, 100) <= share
    }

    pub fn pick<'a, T>(&mut self, items: &'a [T]) -> Option<&'a T> {
        items.get(self.index_of(items.len()))
    }

    pub fn one_of<T: Copy, const N: usize>(&mut self, items: [T; N]) -> T {
        items[self.index_of(N)]
    }

    pub fn ms(&mut self, least: u64, most: u64) -> Ns {
        Ns::ms(self.between(least, most))
    }

    /// Draws from `least..=most` with a log-uniform distribution. Integer arithmetic keeps the result the same on every
    /// machine.
    pub fn scale(&mut self, least: u64, most: u64) -> u64 {
        let most = most.max(least);
        loop {
            let octave = least << self.between(0, (most / least).ilog2().into());
            let drawn = self.between(octave, 2 * octave - 1);
            if drawn <= most && self.between(1, drawn) <= octave {
                return drawn;
            }
        }
    }

    /// Draws whole milliseconds with a log-uniform distribution. `least` must be at least 1 ms.
    pub fn time_scale(&mut self, least: Ns, most: Ns) -> Ns {
        Ns::ms(self.scale(least.0 / Ns::ms(1).0, most.0 / Ns::ms(1).0))
    }

    pub fn around_zero(&mut self, most: u64) -> i64 {
        self.between(0, 2 * most) as i64 - most as i64
    }
}
