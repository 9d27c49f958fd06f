//! The default scenario and the examples. Messages take 10 ms in the examples.

use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::Cerberus;

fn scenario(nodes: u16) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(3), ..Scenario::new(Cerberus::NAME, nodes) };
    for node in 0..nodes {
        let name = if node == 0 { "vectors".to_owned() } else { format!("store {node}") };
        scenario.names.insert(NodeId::server(node), name);
    }
    scenario
}

pub(super) fn usual(nodes: u16) -> Scenario {
    let mut scenario = scenario(nodes);
    scenario.workload.clients = 3;
    // Start after each group has elected a leader.
    scenario.workload.start = Ns::ms(200);
    scenario.workload.every = Ns::ms(250);
    let op = |op: &str, weight| WeightedOp { op: op.to_owned(), weight };
    scenario.workload.ops =
        vec![op("txn r ann1, r ann2", 2), op("txn w ann1 {n}", 1), op("txn r ann1, w ann2 {n}", 1)];
    scenario
}

fn script(ops: &[(u64, u16, &str)]) -> Scenario {
    let mut scenario = Scenario { until: Ns::ms(600), ..scenario(3) };
    scenario.workload.clients = 2;
    scenario.workload.ops = Vec::new();
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    for &(at, client, op) in ops {
        let client = NodeId::client(client);
        scenario.push(Ns::ms(at), Action::Op { client, op: op.to_owned(), node: None });
    }
    scenario
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    // `ann1` is Ann's block list, and `ann2` holds her posts.
    let looks = (90, 1, "txn r ann1, wait 100ms, r ann2");
    let block = [looks, (100, 0, "txn w ann1 1"), (170, 0, "txn w ann2 7")];
    let comment =
        [(90, 1, "txn r ann1, wait 100ms, if ann1 <= 0, w ann2 7"), block[1], (170, 0, "txn r ann2")];
    let mut crash = script(&[(100, 0, "txn w ann1 1"), (300, 1, "txn r ann1, r ann2")]);
    crash.push(Ns::ms(135), Action::Crash { node: NodeId::client(0) });
    vec![
        ("Ann blocks somebody who is just looking, and then posts", script(&block)),
        ("Ann looks, and whoever she has blocked wants to write", script(&comment)),
        ("The client crashes before the keeper has heard", crash),
    ]
}
