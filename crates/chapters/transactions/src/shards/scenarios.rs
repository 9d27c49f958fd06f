//! The default scenario and the examples. Messages take 10 ms in the examples.

use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::Shards;
use crate::groups;

pub(super) fn usual(nodes: u16) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(3), ..groups::scenario(Shards::NAME, nodes) };
    scenario.workload.clients = 3;
    // Start after each group has elected a leader.
    scenario.workload.start = Ns::ms(200);
    scenario.workload.every = Ns::ms(300);
    let op = |op: &str, weight| WeightedOp { op: op.to_owned(), weight };
    scenario.workload.ops = vec![
        op("txn r x, w x -1, r y, w y +1", 1),
        op("txn r y, w y -1, r x, w x +1", 1),
        op("txn r x, r y", 1),
    ];
    scenario
}

fn script(ops: &[(u64, u16, &str)]) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(1), ..groups::scenario(Shards::NAME, 6) };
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
    let begin = [(100, 0, "txn w x 10"), (100, 1, "txn w y 2")];
    let transfer = (200, 0, "txn r x, w x -7, r y, w y +7");
    let torn = script(&[begin[0], begin[1], transfer, (235, 1, "txn r x, r y")]);
    let mut crash = script(&[begin[0], begin[1], transfer, (600, 1, "txn r x, r y")]);
    crash.push(Ns::ms(238), Action::Crash { node: NodeId::client(0) });
    vec![("Somebody sees half of a transfer", torn), ("The client crashes between two shards", crash)]
}
