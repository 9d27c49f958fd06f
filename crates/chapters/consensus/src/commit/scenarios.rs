//! The default scenario and the examples.

use lightcone_sim::scenario::{Latency, WeightedOp, Workload, WorkloadMode};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::Commit;

/// One transaction per second; B votes no on about a quarter of them. With fewer than three servers, F is 0.
pub(super) fn usual(nodes: Option<u16>) -> Scenario {
    let mut scenario = Scenario::new(Commit::NAME, nodes.unwrap_or(3));
    scenario.workload = Workload {
        clients: 1,
        mode: WorkloadMode::Open,
        every: Ns::s(1),
        start: Ns::ms(100),
        count: None,
        ops: vec![
            WeightedOp { op: "run".to_owned(), weight: 3 },
            WeightedOp { op: "run no=B".to_owned(), weight: 1 },
        ],
    };
    if scenario.nodes < 3 {
        scenario.params.insert("faults".to_owned(), 0.into());
    }
    scenario
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    let mut blocked = leader_crashes();
    blocked.params.insert("faults".to_owned(), 0.into());
    vec![
        ("The leader crashes, and another finishes", leader_crashes()),
        ("One acceptor: two-phase commit blocks", blocked),
    ]
}

/// Server A is the leader, and crashes once all managers are prepared.
fn leader_crashes() -> Scenario {
    let mut scenario = Scenario { until: Ns::s(2), ..usual(None) };
    scenario.workload.ops.clear();
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    scenario.push(Ns::ms(100), Action::Op { client: NodeId::client(0), op: "run".to_owned(), node: None });
    scenario.push(Ns::ms(125), Action::Crash { node: NodeId::server(0) });
    scenario
}
