//! Validates time-outs and intervals given as parameters.

use lightcone_sim::Ns;

/// The shortest wait. Shorter ones would fill a run with timers.
const MIN_WAIT: Ns = Ns::ms(1);
const MAX_WAIT: Ns = Ns::s(3_600);

pub fn check(waits: &[(&str, Ns)]) -> Result<(), String> {
    match waits.iter().find(|(_, wait)| !(MIN_WAIT..=MAX_WAIT).contains(wait)) {
        Some((name, wait)) => Err(format!("{name} is {wait}; it must be from {MIN_WAIT} to an hour")),
        None => Ok(()),
    }
}
