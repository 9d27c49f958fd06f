//! A sum with its weight.

use std::ops::{Add, Sub};

/// The largest absolute amount of one `add` operation.
pub const MOST: i32 = 1_000_000;
/// The fixed-point scale: the representation of 1.
const PARTS: i64 = 1 << 32;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Mass {
    /// Fixed-point, scaled by `PARTS`.
    sum: i64,
    /// Fixed-point, scaled by `PARTS`.
    weight: i64,
}

impl Mass {
    pub fn new(value: i32, has_weight: bool) -> Mass {
        Mass { sum: i64::from(value) * PARTS, weight: if has_weight { PARTS } else { 0 } }
    }

    /// Rounds towards zero.
    pub(crate) fn half(self) -> Mass {
        Mass { sum: self.sum / 2, weight: self.weight / 2 }
    }

    /// Returns the raw fixed-point weight.
    pub(crate) fn weight(self) -> u64 {
        self.weight.unsigned_abs()
    }

    pub fn estimate(self) -> Option<f64> {
        (self.weight > 0).then(|| self.sum as f64 / self.weight as f64)
    }

    pub(super) fn estimate_in_words(self) -> String {
        self.estimate().map_or("not known yet".to_owned(), short)
    }

    pub(super) fn sum_in_words(self) -> String {
        short(self.sum as f64 / PARTS as f64)
    }

    pub(super) fn weight_in_words(self) -> String {
        short(self.weight as f64 / PARTS as f64)
    }
}

fn short(number: f64) -> String {
    let text = format!("{number:.2}");
    let text = text.trim_end_matches('0').trim_end_matches('.');
    if text == "-0" { "0".to_owned() } else { text.to_owned() }
}

impl Add for Mass {
    type Output = Mass;

    fn add(self, other: Mass) -> Mass {
        Mass { sum: self.sum.wrapping_add(other.sum), weight: self.weight.wrapping_add(other.weight) }
    }
}

impl Sub for Mass {
    type Output = Mass;

    fn sub(self, other: Mass) -> Mass {
        Mass { sum: self.sum.wrapping_sub(other.sum), weight: self.weight.wrapping_sub(other.weight) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn halving_loses_nothing() {
        let mut mass = Mass::new(7, true);
        let mut given = Mass::default();
        for _ in 0..50 {
            let half = mass.half();
            (mass, given) = (mass - half, given + half);
            assert_eq!(mass + given, Mass::new(7, true));
        }
    }

    #[test]
    fn numbers_are_short() {
        let words = |value, has_weight| Mass::new(value, has_weight).estimate_in_words();
        assert_eq!((words(20, true), words(20, false)), ("20".to_owned(), "not known yet".to_owned()));
        assert_eq!(Mass::new(5, true).half().sum_in_words(), "2.5");
        assert_eq!(short(-0.001), "0");
    }
}
