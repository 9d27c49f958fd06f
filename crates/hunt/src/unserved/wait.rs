//! The durations of a scenario that can be made longer.

use lightcone_sim::protocol::stretch::STRETCH;
use lightcone_sim::{Ns, ProtocolEntry, Scenario};
use serde_json::Value;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Wait {
    /// A parameter, or a part of one, by its path: `clients.timeout`.
    Param { path: String, lasts: Ns },
    /// A timer without a parameter. `lasts` includes the factor `stretch` that the scenario gives it.
    Timer { name: String, lasts: Ns, stretch: u64 },
}

impl Wait {
    pub fn params(scenario: &Scenario, entry: &ProtocolEntry) -> Vec<Wait> {
        // A program's parameters have no known unit.
        if entry.is_program() {
            return Vec::new();
        }

        let usual = (entry.default_params)();
        let durations = entry.durations();
        let mut waits = Vec::new();
        for &(name, _) in entry.info.params {
            let value = scenario.params.get(name).unwrap_or(&usual[name]);
            collect(name.to_owned(), value, durations.contains(&name), &mut waits);
        }
        waits
    }

    pub fn lengthen(&self, factor: u64, scenario: &mut Scenario, entry: &ProtocolEntry) {
        match self {
            Wait::Param { path, lasts } => {
                let (name, inside) = path.split_at(path.find('.').unwrap_or(path.len()));
                let param =
                    scenario.params.entry(name).or_insert_with(|| (entry.default_params)()[name].take());
                if let Some(value) = param.pointer_mut(&inside.replace('.', "/")) {
                    *value = lasts.0.saturating_mul(factor).into();
                }
            }
            Wait::Timer { name, stretch, .. } => {
                scenario.params.entry(STRETCH).or_insert(Value::Null)[name] = (stretch * factor).into();
            }
        }
    }

    /// The same change as [`Wait::lengthen`], written for `--set`.
    pub fn setting(&self, factor: u64) -> String {
        match self {
            Wait::Param { path, lasts } => format!("{path}={}", exact(Ns(lasts.0.saturating_mul(factor)))),
            Wait::Timer { name, stretch, .. } => format!("{STRETCH}.{name}={}", stretch * factor),
        }
    }

    pub fn in_words(&self) -> String {
        match self {
            Wait::Param { path, lasts } => format!("`{path}` ({lasts})"),
            Wait::Timer { name, lasts, .. } => format!("the timer `{name}` ({lasts})"),
        }
    }
}

fn collect(path: String, value: &Value, is_time: bool, waits: &mut Vec<Wait>) {
    if let Some(ns) = value.as_u64().filter(|&ns| is_time && ns > 0) {
        return waits.push(Wait::Param { path, lasts: Ns(ns) });
    }
    for (name, field) in value.as_object().into_iter().flatten() {
        collect(format!("{path}.{name}"), field, matches!(name.as_str(), "timeout" | "deadline"), waits);
    }
    for (index, item) in value.as_array().into_iter().flatten().enumerate() {
        collect(format!("{path}.{index}"), item, false, waits);
    }
}

/// Writes a time as one word, without rounding.
pub(super) fn exact(time: Ns) -> String {
    let units = [(Ns::s(1), "s"), (Ns::ms(1), "ms")];
    let unit = units.into_iter().find(|(unit, _)| time.0.is_multiple_of(unit.0));
    unit.map_or_else(|| time.0.to_string(), |(unit, name)| format!("{}{name}", time.0 / unit.0))
}
