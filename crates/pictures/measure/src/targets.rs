//! Warns if a sweep changes which servers the faults hit. Faults refer to node ids, which shift when a tier grows.

use lightcone_sim::{NodeId, Scenario};
use serde_json::{Value, json};

use crate::query::{name_of, tier_of};

/// Returns a warning if a node id that the scenario targets belongs to different tiers in `one` and `next`, or if the
/// targeted ids cover a whole tier in `one` but not in `next`.
pub(crate) fn moved(one: &Scenario, next: &Scenario) -> Option<String> {
    let targets = targets(one);
    if let Some((place, node)) = targets.iter().find(|(_, node)| tier_of(one, *node) != tier_of(next, *node))
    {
        return Some(format!(
            "{place} hits `{}` in one run and `{}` in the next. List its tier before the one that grows",
            name_of(one, *node),
            name_of(next, *node)
        ));
    }
    let is_covered = |scenario: &Scenario, tier: &str| {
        let mut members = scenario.names.keys().filter(|&&node| tier_of(scenario, node) == tier);
        members.all(|member| targets.iter().any(|(_, node)| node == member))
    };
    let mut tiers = targets.iter().map(|(place, node)| (place, tier_of(one, *node)));
    let (place, tier) = tiers.find(|(_, tier)| is_covered(one, tier) && !is_covered(next, tier))?;
    Some(format!("{place} does not hit the servers that the sweep adds to `{tier}`"))
}

/// Each node that a scenario names, with the first place that names it.
fn targets(scenario: &Scenario) -> Vec<(String, NodeId)> {
    let entries = scenario.script.iter().map(|entry| (format!("script entry {}", entry.id), json!(entry)));
    let clocks: Vec<&NodeId> = scenario.clocks.keys().collect();
    let others = [("`network`".to_owned(), json!(scenario.network)), ("`clocks`".to_owned(), json!(clocks))];
    let mut targets: Vec<(String, NodeId)> = Vec::new();
    for (place, value) in entries.chain(others) {
        for node in nodes(&value) {
            if targets.iter().all(|(_, known)| *known != node) {
                targets.push((place.clone(), node));
            }
        }
    }
    targets
}

fn nodes(value: &Value) -> Vec<NodeId> {
    const FIELDS: [&str; 7] = ["node", "nodes", "from", "to", "groups", "links", "places"];
    match value {
        Value::String(id) => id.parse::<NodeId>().into_iter().collect(),
        Value::Array(items) => items.iter().flat_map(nodes).collect(),
        Value::Object(_) => FIELDS.into_iter().flat_map(|field| nodes(&value[field])).collect(),
        _ => Vec::new(),
    }
}
