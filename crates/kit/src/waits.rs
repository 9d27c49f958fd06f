//! Validates time-outs and intervals given as parameters.

use lightcone_sim::time::Ns;

/// The shortest wait. Shorter ones would fill a run with timers.
const LEAST: Ns = Ns::ms(1);
const MOST: Ns = Ns::s(3_600);

pub fn check(waits: &[(&str, Ns)]) -> Result<(), String> {
    match waits.iter().find(|(_, wait)| !(LEAST..=MOST).contains(wait)) {
        Some((name, wait)) => Err(format!("{name} is {wait}; it must be from {LEAST} to an hour")),
        None => Ok(()),
    }
}
