//! The default scenario and the examples.

use lightcone_sim::scenario::{ClockSpec, Latency, WeightedOp};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::Cockroach;
use crate::groups;

pub(super) fn usual(nodes: u16) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(3), ..groups::scenario(Cockroach::NAME, nodes) };
    scenario.workload.clients = 3;
    // Start after each group has elected a leader.
    scenario.workload.start = Ns::ms(200);
    scenario.workload.every = Ns::ms(300);
    let op = |op: &str, weight| WeightedOp { op: op.to_owned(), weight };
    scenario.workload.ops = vec![op("txn r x, r y, w x -1, w y +1", 2), op("txn r x, r y", 1)];
    for (client, offset) in [(0, 20), (1, -20)] {
        let spec = ClockSpec { offset: offset * 1_000_000, ..ClockSpec::default() };
        scenario.clocks.insert(NodeId::client(client), spec);
    }
    scenario
}

/// Builds a scenario from the clients' clock offsets in ms, and (time in ms, client, transaction).
fn script(clocks: [i64; 3], ops: &[(u64, u16, &str)]) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(1), ..groups::scenario(Cockroach::NAME, 6) };
    scenario.workload.clients = 3;
    scenario.workload.ops = Vec::new();
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    for (client, offset) in (0..).zip(clocks).filter(|(_, offset)| *offset != 0) {
        let spec = ClockSpec { offset: offset * 1_000_000, ..ClockSpec::default() };
        scenario.clocks.insert(NodeId::client(client), spec);
    }
    for &(at, client, op) in ops {
        let client = NodeId::client(client);
        scenario.push(Ns::ms(at), Action::Op { client, op: op.to_owned(), node: None });
    }
    scenario
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    // c3 reads x, then c1 writes x, then c2 writes y. c3 sees c2's write, but not c1's earlier one.
    let reverse = [(200, 2, "txn r x, wait 200ms, r y"), (230, 0, "txn w x 1"), (330, 1, "txn w y 2")];
    // Messages take 2 ms: the second transaction begins soon after the first has ended.
    let late = |clocks| {
        let mut scenario = script(clocks, &[(200, 0, "txn w x 1"), (225, 1, "txn r x")]);
        scenario.network.latency = Latency::Constant(Ns::ms(2));
        scenario
    };
    vec![
        (
            "Money moves between two ranges",
            script([0; 3], &[(100, 0, "txn w x 10, w y 2"), (300, 0, "txn r x, r y, w x -7, w y +7")]),
        ),
        ("Uncertain: the reader's clock is behind", late([20, -20, 0])),
        ("A clock that is wrong by more than that: a stale read", late([60, -100, 0])),
        ("The later one is seen, the earlier one is not", script([0, -100, 40], &reverse)),
    ]
}
