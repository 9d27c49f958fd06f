//! Shortens sweeps: tests that go through many labs, protocols or seeds.

use std::{env, thread};

/// A sample has one item in this many. The number is prime, because many tests choose their settings by `seed % 2` or `seed % 4`.
const STEP: usize = 11;

/// Whether the running sweep takes only a sample, as in the stage `sample`. Totals over all items cannot be judged then.
pub fn is_sample() -> bool {
    if env::var_os("LIGHTCONE_SAMPLE").is_none() {
        return false;
    }

    let is_sweep = thread::current().name().is_some_and(|test| test.contains("sweep_"));
    assert!(is_sweep, "begin the test's name with `sweep_` or `long_sweep_`, or no stage will run it whole");
    true
}

/// Yields a sample of the items in the stage `sample`, and all of them everywhere else.
pub fn sample<T>(items: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    items.into_iter().step_by(sample_step())
}

/// The distance between the items that [`sample`] yields. Use it to skip items before they are computed.
pub fn sample_step() -> usize {
    if is_sample() { STEP } else { 1 }
}
