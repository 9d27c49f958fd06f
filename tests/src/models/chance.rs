//! Generates random slowdowns and machine suspensions.

use lightcone_sim::scenario::faults::{Fault, RandomFaultKind};
use lightcone_sim::{Ns, Scenario};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;

/// Adds random slowdowns, suspensions or both. Uses its own generator, so that the caller's random sequence is
/// unaffected.
pub fn add_settings(seed: u64, scenario: &mut Scenario) {
    let mut rng = SplitMix64::seed_from_u64(seed);
    let mut between = |least: u64, most: u64| rng.random_range(least..=most);
    let kinds: &[RandomFaultKind] = match between(0, 2) {
        0 => &[RandomFaultKind::Suspend],
        1 => &[RandomFaultKind::Slow],
        _ => &[RandomFaultKind::Suspend, RandomFaultKind::Slow],
    };
    for &what in kinds {
        let every = Ns::ms(between(150, 2_000));
        let min = Ns::ms(between(0, 50));
        let max = (between(0, 7) > 0).then(|| min + Ns::ms(between(0, 400)));
        let step = if what == RandomFaultKind::Slow { Ns(between(1, 25_000_000)) } else { Ns::ZERO };
        scenario.faults.push(Fault { what, every, min, max, step });
    }
}
