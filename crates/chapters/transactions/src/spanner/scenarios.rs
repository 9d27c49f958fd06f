//! The default scenario and the examples. Clock uncertainty is 4 ms, the paper's typical value (§3).

use lightcone_sim::scenario::{ClockSpec, Latency, WeightedOp};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::Spanner;
use crate::groups;

/// Skews the nodes' clocks, staying within their uncertainty.
fn with_clocks(mut scenario: Scenario) -> Scenario {
    let clients = scenario.workload.clients;
    let nodes = (0..scenario.nodes).map(NodeId::server).chain((0..clients).map(NodeId::client));
    for node in nodes {
        let offset = [3_000_000, -3_000_000, 0][usize::from(node.number() % 3)];
        scenario.clocks.insert(node, ClockSpec { offset, uncertainty: Ns::ms(4), ..ClockSpec::default() });
    }
    scenario
}

pub(super) fn usual(nodes: u16) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(3), ..groups::scenario(Spanner::NAME, nodes) };
    scenario.workload.clients = 3;
    // Start after each group has elected a leader.
    scenario.workload.start = Ns::ms(200);
    scenario.workload.every = Ns::ms(300);
    let op = |op: &str, weight| WeightedOp { op: op.to_owned(), weight };
    scenario.workload.ops = vec![op("txn r x, r y, w x -1, w y +1", 2), op("txn r x, r y", 1)];
    with_clocks(scenario)
}

fn script(ops: &[(u64, u16, &str)]) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(1), ..groups::scenario(Spanner::NAME, 6) };
    scenario.workload.clients = 2;
    scenario.workload.ops = Vec::new();
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    for &(at, client, op) in ops {
        let client = NodeId::client(client);
        scenario.push(Ns::ms(at), Action::Op { client, op: op.to_owned(), node: None });
    }
    with_clocks(scenario)
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    let begin = (100, 0, "txn w x 10, w y 2");
    let transfer = (300, 0, "txn r x, r y, w x -7, w y +7");
    let look = |at| (at, 1, "txn r x, r y");
    let mut crash = script(&[begin, transfer, look(1_500)]);
    crash.until = Ns::s(2);
    // Crash the coordinator's leader in the middle of two-phase commit.
    crash.push(Ns::ms(375), Action::Crash { node: NodeId::server(0) });
    let mut behind = script(&[begin, transfer, look(320), look(420)]);
    behind.params.insert("behind".to_owned(), 50_000_000.into());
    vec![
        ("A transfer between two groups", script(&[begin, transfer])),
        ("The coordinator's leader crashes", crash),
        ("Reads in the past, at the nearest replica", behind),
    ]
}
