//! The default scenario and the examples.

use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::GlobalGroup;
use crate::groups;

pub(super) fn usual(nodes: u16) -> Scenario {
    let replicas: u16 = if nodes > 3 && nodes.is_multiple_of(3) { 3 } else { 1 };
    let in_shards = nodes.saturating_sub(replicas);
    let mut scenario = Scenario { until: Ns::s(2), ..Scenario::new(GlobalGroup::NAME, nodes) };
    if replicas == 3 {
        scenario.names = groups::scenario(GlobalGroup::NAME, in_shards).names;
        for index in 0..replicas {
            scenario.names.insert(NodeId::server(in_shards + index), format!("G{}", index + 1));
        }
    } else {
        scenario.params.insert("replicas".to_owned(), replicas.into());
    }
    scenario.workload.clients = 3;
    // Start after each group has elected a leader.
    scenario.workload.start = Ns::ms(200);
    scenario.workload.every = Ns::ms(300);
    let ops = ["txn r x, w x -1, r y, w y +1", "txn r x, w x +1", "txn r x, r y"];
    scenario.workload.ops = ops.map(|op| WeightedOp { op: op.to_owned(), weight: 1 }).to_vec();
    scenario
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    let mut deposit = Scenario { until: Ns::s(1), ..usual(9) };
    (deposit.workload.clients, deposit.workload.ops) = (2, Vec::new());
    deposit.network.latency = Latency::Constant(Ns::ms(10));
    let calls = [
        (100, 0, "txn w x 10"),
        (300, 0, "txn r x, w x -7, r y, w y +7"),
        (345, 1, "txn r x, w x +1"),
        (600, 1, "txn r x"),
    ];
    for (ms, client, op) in calls {
        deposit
            .push(Ns::ms(ms), Action::Op { client: NodeId::client(client), op: op.to_owned(), node: None });
    }
    vec![("One deposit waits for a transfer", deposit)]
}
