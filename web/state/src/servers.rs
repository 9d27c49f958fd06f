//! Changes the number of servers: by starting again, or by a membership change in the running cluster.
//!
//! A protocol has membership changes if it takes the calls `add-server` and `remove-server`, and has a parameter
//! `members` that is 0 by default. The parameter counts the initial members, and 0 means all servers.

use lightcone_formats::link::quiet;
use lightcone_sim::order::Key;
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use crate::run::{Run, fitted, protocol};

pub const ADD: &str = "add-server";
pub const REMOVE: &str = "remove-server";
const MEMBERS_PARAM: &str = "members";

/// `None` if the protocol has no membership changes.
fn initial_members(scenario: &Scenario) -> Option<u16> {
    let entry = protocol(&scenario.protocol)?;
    (entry.default_params)().get(MEMBERS_PARAM).filter(|count| count.as_u64() == Some(0))?;
    (entry.check_op)(&format!("{ADD} A")).ok()?;

    let count = scenario.params.get(MEMBERS_PARAM).and_then(|count| u16::try_from(count.as_u64()?).ok());
    Some(count.filter(|&count| count > 0).unwrap_or(scenario.nodes))
}

/// The servers that `op` names after `verb`. One call may have several changes.
fn servers_after_verb(op: &str, verb: &str) -> Vec<NodeId> {
    let words: Vec<&str> = op.split_whitespace().collect();
    words.windows(2).filter(|pair| pair[0] == verb).filter_map(|pair| pair[1].parse().ok()).collect()
}

/// The members that the script has asked for up to `now`. `None` if the protocol has no membership changes.
pub fn members(scenario: &Scenario, now: Key) -> Option<Vec<NodeId>> {
    let initial = initial_members(scenario)?;
    let last_call = |verb, node| {
        let calls = scenario.script.iter().filter(
            |entry| matches!(&entry.action, Action::Op { op, .. } if servers_after_verb(op, verb).contains(&node)),
        );
        calls.map(|entry| (entry.at, entry.rank)).filter(|&at| at <= now.instant()).max()
    };

    let is_member = |&node: &NodeId| match (last_call(ADD, node), last_call(REMOVE, node)) {
        (None, None) => node.number() < initial,
        (added, removed) => added > removed,
    };
    Some((0..scenario.nodes).map(NodeId::server).filter(is_member).collect())
}

/// If `op` adds the first server that the scenario lacks, such as D after A to C: the scenario with that server
/// present, but not yet a member of the cluster.
pub(super) fn with_joining_server(scenario: &Scenario, op: &str) -> Option<Scenario> {
    if !servers_after_verb(op, ADD).contains(&NodeId::server(scenario.nodes)) {
        return None;
    }

    let mut larger = scenario.clone();
    larger.params.insert(MEMBERS_PARAM.to_owned(), initial_members(scenario)?.into());
    larger.nodes += 1;
    Some(larger)
}

/// A scenario with the same settings and `nodes` servers, whose workload makes no calls. `None` if the settings do not
/// allow that many servers.
pub fn resized(scenario: &Scenario, nodes: u16) -> Option<Scenario> {
    let mut resized = quiet(Scenario { nodes, ..scenario.clone() });
    resized.params.remove("start");
    if initial_members(scenario).is_some() {
        resized.params.insert(MEMBERS_PARAM.to_owned(), 0.into());
    }

    let resized = fitted(resized);
    Run::whole(&Scenario { until: Ns::ms(1), ..resized.clone() }).ok()?;
    (resized.nodes == nodes).then_some(resized)
}
