//! Warnings about scenarios that are valid but probably mistaken.

use lightcone_production::services::fields::{CALL, Field, Kind, TIER};
use lightcone_production::services::{self, Services};
use lightcone_sim::scenario::{Network, Timing};
use lightcone_sim::{Ns, Protocol, ProtocolEntry, Scenario};
use serde_json::Value;

/// A time below this was probably written without its unit, and so read as nanoseconds. That does not hold for a
/// protocol whose default network latency is this short too.
const MIN_PLAUSIBLE_TIME: Ns = Ns(10_000);

/// Returns a warning for each time that seems to lack its unit, for a network that seems to be left out, and for
/// each `services` setting that has no effect.
/// Parameters given as text with a unit get no warning.
pub fn warnings(scenario: &Scenario, entry: &ProtocolEntry) -> Vec<String> {
    let entry = entry.carried(&scenario.params);
    if !scenario.features().has_own_network {
        return Vec::new();
    }

    let own = (entry.scenario)(None).network;
    let warnings = general_network(scenario, &own).into_iter().collect();
    if own.latency.usual() < MIN_PLAUSIBLE_TIME {
        return warnings;
    }

    let latency = scenario.network.latency.usual();
    let mut times = BareTimes { least_wait: latency.clamp(MIN_PLAUSIBLE_TIME, Ns::ms(1)), warnings };
    times.check("`until`", scenario.until, times.least_wait);
    times.check("`workload`: `every`", scenario.workload.every, MIN_PLAUSIBLE_TIME.min(latency));
    // By convention, 1 ns means no latency.
    if latency > Ns(1) {
        times.check("`network`: `latency`", latency, Ns(1_000));
    }
    let param = |name: &str| scenario.params.get(name).unwrap_or(&Value::Null);
    let usual = (entry.default_params)();
    for name in entry.durations() {
        let usual = usual[name].as_u64().filter(|&ns| ns > 0).map_or(Ns::NEVER, Ns);
        times.check(&format!("`{name}`"), longest(param(name)), MIN_PLAUSIBLE_TIME.min(usual));
    }
    if scenario.protocol == Services::NAME {
        times.check_fields("`clients`: ", param("clients"), CALL);
        times.check_list("tier", param("tiers"), TIER);
        for entry in scenario.script.iter().filter(|entry| entry.at > Ns(1)) {
            times.check(&format!("script entry {}: `at`", entry.id), entry.at, MIN_PLAUSIBLE_TIME);
        }
        times.warnings.extend(services::warnings(scenario));
    }
    times.warnings
}

/// Warns if the scenario has the latency and timing of `Network::default()`, as a file without `network` does, although
/// the protocol needs its `own` default network. This is not an error, because files from earlier releases rely on
/// `Network::default()`.
fn general_network(scenario: &Scenario, own: &Network) -> Option<String> {
    let general = Network::default();
    if scenario.network.latency != general.latency || scenario.network.timing != general.timing {
        return None;
    }

    let expected = match own.timing {
        // No warning for `services`: the user's file defines the services and their timeouts.
        _ if scenario.protocol == Services::NAME => return None,
        Timing::Asynchronous if own.latency.usual() >= general.latency.usual() => return None,
        Timing::Asynchronous => format!("a `latency` of {}", own.latency),
        _ => "a `timing` with bounded delays".to_owned(),
    };
    Some(format!(
        "`network` has the general default, a latency of {}, but `{}` is set up for {expected}",
        general.latency, scenario.protocol
    ))
}

/// Returns a time given as a plain number, or the longest such time in a distribution. A string with a unit gives
/// `Ns::NEVER`, so that it causes no warning.
fn longest(value: &Value) -> Ns {
    let longest = match value {
        Value::Array(times) => times.iter().map(longest).max(),
        Value::Object(parts) => {
            parts.iter().filter(|(name, _)| *name != "shape").map(|(_, part)| longest(part)).max()
        }
        time => time.as_u64().map(Ns),
    };
    longest.unwrap_or(Ns::NEVER)
}

struct BareTimes {
    /// Timeouts and other waits below this get a warning. Derived from the network latency.
    least_wait: Ns,
    warnings: Vec<String>,
}

impl BareTimes {
    fn check(&mut self, place: &str, time: Ns, least: Ns) {
        if Ns::ZERO < time && time < least {
            self.warnings.push(format!(
                "{place} is {time}: a number without a unit means nanoseconds. If you meant milliseconds, write \"{}ms\"",
                time.0
            ));
        }
    }

    fn check_fields(&mut self, place: &str, written: &Value, fields: &[Field]) {
        for Field { name, kind, .. } in fields {
            match kind {
                Kind::List(item, fields) => {
                    self.check_list(&format!("{place}{item}"), &written[name], fields)
                }
                Kind::Time | Kind::Distribution => {
                    let least = if name.ends_with("work") { MIN_PLAUSIBLE_TIME } else { self.least_wait };
                    self.check(&format!("{place}`{name}`"), longest(&written[name]), least);
                }
                _ => {}
            }
        }
    }

    fn check_list(&mut self, place: &str, list: &Value, fields: &[Field]) {
        for (item, number) in list.as_array().into_iter().flatten().zip(1u32..) {
            let name = item["name"].as_str().map_or(number.to_string(), |name| format!("`{name}`"));
            self.check_fields(&format!("{place} {name}: "), item, fields);
        }
    }
}
