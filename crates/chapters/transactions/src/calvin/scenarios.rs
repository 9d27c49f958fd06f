//! The default scenario and the examples.

use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::Calvin;
use crate::groups;

pub(super) fn usual(nodes: u16) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(3), ..groups::scenario(Calvin::NAME, nodes) };
    scenario.workload.clients = 3;
    // Start after each group has elected a leader.
    scenario.workload.start = Ns::ms(200);
    scenario.workload.every = Ns::ms(300);
    let op = |op: &str, weight| WeightedOp { op: op.to_owned(), weight };
    scenario.workload.ops = vec![op("txn r x, r y, w x -1, w y +1", 2), op("txn r x, r y", 1)];
    scenario
}

fn script(ops: &[(u64, u16, &str)]) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(1), ..groups::scenario(Calvin::NAME, 6) };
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
    let begin = (100, 0, "txn w x 10, w y 2");
    let transfer = (300, 0, "txn r x, r y, w x -7, w y +7");
    let both = script(&[begin, transfer, (300, 1, "txn r x, r y, w x -1, w y +1")]);
    let mut slow = script(&[begin, transfer]);
    // Pause E, the second group's leader. No transaction can run until that group closes the epoch.
    slow.push(Ns::ms(290), Action::Pause { node: NodeId::server(4), vm: false });
    slow.push(Ns::ms(450), Action::Resume { node: NodeId::server(4) });
    vec![
        ("A transfer between two groups", script(&[begin, transfer])),
        ("Two transfers at once", both),
        ("One slow sequencer delays all", slow),
    ]
}
