//! The parameter `stretch`, which every protocol takes: `{"clients-patience": 4}` makes that timer last four times as
//! long. This lets a user lengthen time-outs that have no parameter of their own. The nodes' clocks are not affected.

use serde_json::Value;

use crate::ids::{TimerId, excerpt};
use crate::sorted::Map;
use crate::{Ns, Scenario, Session};

pub const STRETCH: &str = "stretch";

const MAX_FACTOR: u64 = 10_000;

/// Parses a scenario's parameter `stretch` into (timer name, factor) pairs.
pub fn factors(scenario: &Scenario) -> Result<Vec<(String, u64)>, String> {
    let Some(table) = scenario.params.get(STRETCH) else { return Ok(Vec::new()) };
    let table = table.as_object().ok_or("`stretch` must be a table such as {\"clients-patience\": 2}")?;
    let read = |(name, factor): (&String, &Value)| match factor.as_u64() {
        Some(factor @ 1..=MAX_FACTOR) => Ok((name.clone(), factor)),
        _ => Err(format!("`stretch.{}` must be a whole factor from 1 to {MAX_FACTOR}", excerpt(name))),
    };
    table.iter().map(read).collect()
}

/// The names of a run's timers, each with the duration of one such timer.
pub fn timers(session: &dyn Session) -> Map<String, Ns> {
    let mut found = Map::new();
    for (node, lane) in session.trace().lanes() {
        for (timer, seq) in lane.timers.iter().zip(1..) {
            if let Some(name) = session.simulation().timer_name(TimerId { node, seq })
                && !found.contains_key(&name)
                && let Some(set) = lane.events.get(timer.event as usize - 1)
            {
                found.insert(name, timer.natural.0.since(set.at()));
            }
        }
    }
    found
}
