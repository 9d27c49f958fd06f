//! Shortens sweeps: tests that go through many labs, protocols or seeds.

use std::{env, thread};

/// A sample has one item in this many. The number is prime, because many tests choose their settings by `seed % 2` or `seed % 4`.
const STEP: usize = 11;

/// Whether the running sweep takes only a sample, as it does unless `LIGHTCONE_SWEEPS` is `whole`. Totals over all items cannot be
/// judged then.
pub fn is_sample() -> bool {
    // WebAssembly has no environment.
    if cfg!(target_arch = "wasm32") || env::var_os("LIGHTCONE_SWEEPS").is_some_and(|sweeps| sweeps == "whole")
    {
        return false;
    }

    let is_named = |part| thread::current().name().is_some_and(|test| test.contains(part));
    if is_named("::slow_") || is_named("::heavy_") {
        return false;
    }
    assert!(
        is_named("sweep_"),
        "begin the test's name with `sweep_` or `long_sweep_`, or no stage will run it whole"
    );
    true
}

/// Yields a sample of the items, or all of them: see [`is_sample`].
pub fn sample<T>(items: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    items.into_iter().step_by(sample_step())
}

/// The distance between the items that [`sample`] yields. Use it to skip items before they are computed.
pub fn sample_step() -> usize {
    if is_sample() { STEP } else { 1 }
}
