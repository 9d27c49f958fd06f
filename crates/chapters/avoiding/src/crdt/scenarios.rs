//! The default scenario and the examples.

use itertools::Itertools;
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::Crdt;

/// A replicated shopping list, which two clients change on opposite sides of a partition.
pub(super) fn usual(servers: u16) -> Scenario {
    let mut scenario = Scenario { until: Ns::ms(2_500), ..Scenario::new(Crdt::NAME, servers) };
    scenario.network.latency = Latency::Uniform { min: Ns::ms(10), max: Ns::ms(30) };
    scenario.workload.clients = 2;
    let last = NodeId::server(servers.saturating_sub(1));
    let ask = |client, text: &str, node| {
        let op = text.to_owned();
        Action::Op { client: NodeId::client(client), op, node: Some(node) }
    };
    scenario.push(Ns::ms(100), ask(0, "add milk", NodeId::server(0)));
    if servers > 1 {
        let others = (0..servers - 1).map(NodeId::server).collect_vec();
        let cut = Action::Partition {
            groups: vec![others, vec![last]],
            until: Some(Ns::ms(1_200)),
            one_way: false,
        };
        scenario.push(Ns::ms(300), cut);
    }
    scenario.push(Ns::ms(500), ask(0, "remove milk", NodeId::server(0)));
    scenario.push(Ns::ms(600), ask(1, "add milk", last));
    scenario.push(Ns::ms(2_200), ask(0, "read", NodeId::server(0)));
    scenario.push(Ns::ms(2_200), ask(1, "read", last));
    scenario
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    vec![
        ("Two people write one text", writing("fugue", false)),
        ("Their letters get mixed: Logoot", writing("logoot", false)),
        ("Their letters get mixed: RGA, from back to front", writing("rga", true)),
    ]
}

/// During a partition, two clients each type a word at the same position, one letter at a time. With `backwards`, they
/// type the last letter first.
fn writing(kind: &str, backwards: bool) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(3), ..Scenario::new(Crdt::NAME, 2) };
    scenario.params.insert("type".to_owned(), kind.into());
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    scenario.workload.clients = 2;
    let (a, b) = (NodeId::server(0), NodeId::server(1));
    let groups = vec![vec![a], vec![b]];
    scenario.push(Ns::ms(300), Action::Partition { groups, until: Some(Ns::ms(1_500)), one_way: false });
    let mut write = |at: u64, client: u16, op: String| {
        let action = Action::Op { client: NodeId::client(client), op, node: Some(NodeId::server(client)) };
        scenario.push(Ns::ms(at), action);
    };
    write(100, 0, "type 0 \"Buy: \"".to_owned());
    for (client, word) in [(0, "milk"), (1, "eggs")] {
        for (position, letter) in (0..).zip(word.chars()) {
            let letter = if backwards { word.chars().rev().nth(position).unwrap_or(letter) } else { letter };
            let index = if backwards { 5 } else { 5 + position };
            write(500 + 100 * position as u64, client, format!("type {index} {letter}"));
        }
    }
    scenario
}
