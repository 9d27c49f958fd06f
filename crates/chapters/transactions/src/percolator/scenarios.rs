//! The default scenario and the examples. Messages take 10 ms in the examples.

use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::Percolator;

/// Three clients read and write two items. Written values are unique, so that a checker can match reads to writes.
pub(super) fn usual(nodes: u16) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(4), ..Scenario::new(Percolator::NAME, nodes) };
    scenario.workload.clients = 3;
    scenario.workload.every = Ns::ms(200);
    let op = |op: &str, weight| WeightedOp { op: op.to_owned(), weight };
    scenario.workload.ops =
        vec![op("txn r x, w y {c}{n}", 2), op("txn r y, w x {c}{n}", 2), op("txn r x, r y", 1)];
    scenario
}

fn script(ops: &[(u64, u16, &str)]) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(1), ..Scenario::new(Percolator::NAME, 3) };
    scenario.workload.clients = 2;
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    for &(at, client, op) in ops {
        let client = NodeId::client(client);
        scenario.push(Ns::ms(at), Action::Op { client, op: op.to_owned(), node: None });
    }
    scenario
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    let transfer = "txn r x, r y, w x -7, w y +7";
    let crash = |at: u64| {
        let mut scenario =
            script(&[(0, 0, "txn w x 10, w y 2"), (200, 0, transfer), (400, 1, "txn r x, r y")]);
        scenario.push(Ns::ms(at), Action::Crash { node: NodeId::client(0) });
        scenario
    };
    vec![
        ("One transfer", script(&[(0, 0, "txn w x 10, w y 2"), (200, 0, transfer)])),
        ("The client crashes before the commit point: rolled back", crash(315)),
        ("The client crashes after the commit point: rolled forward", crash(335)),
        (
            "Write skew",
            script(&[
                (0, 0, "txn w x 1, w y 1"),
                (200, 0, "txn r x, r y, if x + y >= 2, w x 0"),
                (200, 1, "txn r x, r y, if x + y >= 2, w y 0"),
            ]),
        ),
    ]
}
