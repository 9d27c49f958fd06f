//! Makes a scenario from a program, and keeps it in step with the program's `protocol({…})`.

use lightcone_sim::protocol::program::{self, NAME, RULES, SOURCE, USUAL, VALUES};
use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::{Ns, Scenario};
use serde_json::{Map, Value as Json, json};

use crate::declarations::Settings;
use crate::protocol::World;
use crate::server::Script;

const TITLE: &str = "title";

fn scenario(source: &str) -> Scenario {
    let mut scenario = Scenario::new(NAME, 3);
    scenario.params.insert(SOURCE.to_owned(), source.into());
    scenario.params.insert(USUAL.to_owned(), json!({ "new": true }));
    fit(&mut scenario);
    scenario
}

pub(crate) fn usual(nodes: Option<u16>) -> Scenario {
    let usual = scenario(include_str!("../programs/start.js"));
    Scenario { nodes: nodes.unwrap_or(usual.nodes), ..usual }
}

pub(crate) fn examples() -> Vec<(&'static str, Scenario)> {
    let programs = [
        ("A start: tell everybody", include_str!("../programs/start.js")),
        ("Reliable broadcast", include_str!("../programs/broadcast.js")),
        ("ABD, a replicated register", include_str!("../programs/abd.js")),
        ("Single-decree Paxos", include_str!("../programs/paxos.js")),
        ("ABD with await", include_str!("../programs/abd-await.js")),
    ];
    programs.into_iter().map(|(title, source)| (title, scenario(source))).collect()
}

/// Copies to the scenario those settings of `protocol({…})` that have changed since `fit` last ran on it, so that the
/// reader's edits of the other settings survive. A hand-written scenario, which `fit` has never seen, keeps its number
/// of servers, and its calls if it has any. A scenario that is marked as `new` gets all settings.
pub(crate) fn fit(scenario: &mut Scenario) {
    if scenario.params.get(USUAL).is_some_and(|usual| usual["new"] == true) {
        (scenario.nodes, scenario.until, scenario.workload.start) = (3, Ns::s(3), Ns::ms(20));
        scenario.network.latency = Latency::Uniform { min: Ns::ms(10), max: Ns::ms(30) };
    }
    let world = World::new(scenario.node_set(), Map::new());
    let settings = |source: &str| Script::new(source, &world).ok().map(|script| script.settings);
    let Some(own) = program::source(scenario).and_then(settings) else { return };
    let rules = scenario
        .params
        .get(RULES)
        .and_then(Json::as_str)
        .filter(|rules| !rules.is_empty())
        .and_then(settings);
    let Settings { servers, clients, calls, every, count, .. } = rules.as_ref().unwrap_or(&own);
    let clients = clients.unwrap_or(if calls.is_empty() { 1 } else { 2 });
    let now = json!({ "servers": servers, "clients": clients, "calls": calls, "every": every.0, "count": count, "params": own.params });
    let before =
        scenario.params.get(USUAL).and_then(Json::as_object).filter(|usual| !usual.is_empty()).cloned();
    let is_idle = scenario.workload.ops.is_empty() && scenario.script.is_empty();
    let has_changed = |key: &str| {
        before.as_ref().map_or(key != "servers" && is_idle, |before| before.get(key) != now.get(key))
    };
    let workload = &mut scenario.workload;
    if has_changed("servers") {
        scenario.nodes = *servers;
    }
    if has_changed("clients") {
        workload.clients = clients;
    }
    if has_changed("calls") {
        workload.ops = calls.iter().map(|op| WeightedOp { op: op.clone(), weight: 1 }).collect();
    }
    if has_changed("every") {
        workload.every = *every;
    }
    if has_changed("count") {
        workload.count = *count;
    }
    if let Some(Json::Object(values)) = scenario.params.get_mut(VALUES) {
        // If the program has changed a parameter's default, drop the value that the reader chose, which would hide the
        // new default.
        let old = |name: &String| before.as_ref()?.get("params")?.get(name);
        values.retain(|name, _| old(name).is_none_or(|old| Some(old) == own.params.get(name)));
    }
    match rules.and_then(|rules| rules.title).or(own.title) {
        Some(title) => scenario.params.insert(TITLE.to_owned(), title.into()),
        None => scenario.params.remove(TITLE),
    };
    scenario.params.insert(USUAL.to_owned(), now);
}
