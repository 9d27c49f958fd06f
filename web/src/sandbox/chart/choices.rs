//! The quantities that can be plotted, the parameters that can be swept, and the charts' short names in links.

use lightcone_sim::order::Key;
use lightcone_sim::scenario::WorkloadMode;
use lightcone_sim::{Ns, Scenario, Session};
use serde_json::{Value, json};

use crate::state::run::{fitted, protocol};

/// (short name, label, quantities as JSON)
const PLOTS: [(&str, &str, &str); 6] = [
    ("goodput", "Load and goodput", r#"["load","goodput"]"#),
    ("latency", "Latency", r#"["median","p99"]"#),
    ("errors", "Errors by kind", r#"[{"errors":{"by":"outcome"}}]"#),
    ("attempts", "Attempts a call", r#"["attempts"]"#),
    ("under-way", "Calls under way", r#"["under-way"]"#),
    ("classes", "p99 by class", r#"[{"p99":{"by":"class"}}]"#),
];

/// Expands a chart's short name to its definition. An unknown name is taken as a gauge, and a definition is returned
/// unchanged.
pub(crate) fn written_out(chart: &Value) -> Value {
    let Some(name) = chart.as_str() else { return chart.clone() };
    match PLOTS.iter().find(|plot| plot.0 == name) {
        Some((_, _, plot)) => json!({ "plot": serde_json::from_str::<Value>(plot).unwrap_or_default() }),
        None => json!({ "plot": [{ "gauge": { "name": name, "by": "tier" } }] }),
    }
}

/// Returns (short name, label) for the standard plots, followed by the nodes' gauges.
pub(crate) fn plots(session: &dyn Session) -> Vec<(String, String)> {
    let mut all: Vec<(String, String)> =
        PLOTS.iter().map(|plot| (plot.0.to_owned(), plot.1.to_owned())).collect();
    let trace = session.trace();
    let moments = [Key::end_of(Ns::ZERO), Key::end_of(trace.reached())];
    for gauge in trace
        .nodes()
        .iter()
        .flat_map(|node| moments.map(|now| session.simulation().gauges(node, now)))
        .flatten()
    {
        if all.iter().all(|(name, _)| name != gauge.name) {
            all.push((gauge.name.to_owned(), format!("Gauge: {}", gauge.name)));
        }
    }
    all
}

/// A numeric scenario parameter that a chart can sweep.
pub struct SweepParameter {
    /// The parameter's dotted path in the scenario.
    pub key: String,
    pub label: String,
    value: u64,
    is_time: bool,
}

impl SweepParameter {
    /// Builds a sweep around the current value.
    pub fn sweep(&self) -> Value {
        let (from, to) = match self.value {
            0 if self.is_time => (0, Ns::ms(100).0),
            0..5 => (self.value.min(1), self.value * 2 + 3),
            value => (value / 5, value.saturating_mul(2)),
        };
        let [from, to] =
            [from, to].map(|end| if self.is_time { Ns(end).to_string().into() } else { Value::from(end) });
        json!({ "key": self.key, "label": self.label, "from": from, "to": to })
    }
}

pub(crate) fn knobs(scenario: &Scenario) -> Vec<SweepParameter> {
    let mut all = Vec::new();
    let mut add = |key: &str, label: &str, value, is_time| {
        all.push(SweepParameter { key: key.to_owned(), label: label.replace('_', " "), value, is_time });
    };
    match scenario.workload.mode {
        WorkloadMode::Poisson(rate) => add("workload.mode.poisson", "calls a second", u64::from(rate), false),
        _ => add("workload.every", "time between calls", scenario.workload.every.0, true),
    }
    add("workload.clients", "clients", u64::from(scenario.workload.clients), false);
    if fitted(Scenario { nodes: 0, ..scenario.clone() }).nodes == 0 {
        add("nodes", "servers", u64::from(scenario.nodes), false);
    }
    let Some(entry) = protocol(&scenario.protocol) else { return all };
    let usual = (entry.default_params)();
    let param = |name: &str| scenario.params.get(name).unwrap_or(&usual[name]);
    let durations = entry.durations();
    for (name, _) in entry.info.params {
        if let Some(value) = param(name).as_u64() {
            add(&format!("params.{name}"), name, value, durations.contains(name));
        }
    }
    // A system of services also has numeric fields in its clients, its tiers and their calls.
    let mut parts = vec![("params.clients".to_owned(), "clients".to_owned(), param("clients"))];
    for tier in param("tiers").as_array().into_iter().flatten() {
        let name = tier["name"].as_str().unwrap_or("server");
        parts.push((format!("params.tiers.{name}"), name.to_owned(), tier));
        for (index, call) in tier["calls"].as_array().into_iter().flatten().enumerate() {
            let label = format!("{name} → {}", call["to"].as_str().unwrap_or_default());
            parts.push((format!("params.tiers.{name}.calls.{index}"), label, call));
        }
    }
    for (key, label, part) in parts {
        for (field, value) in part.as_object().into_iter().flatten() {
            if let Some(value) = value.as_u64() {
                add(&format!("{key}.{field}"), &format!("{label}: {field}"), value, is_time(field));
            }
        }
    }
    all
}

fn is_time(name: &str) -> bool {
    use lightcone_protocols::production::services::fields::{CALL, Kind, TIER};
    TIER.iter()
        .chain(CALL)
        .any(|field| field.name == name && matches!(field.kind, Kind::Time | Kind::Distribution))
}
