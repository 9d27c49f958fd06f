//! The default scenario and the examples.

use lightcone_sim::scenario::{WeightedOp, Workload, WorkloadMode};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::Zab;

pub(super) fn usual(nodes: u16) -> Scenario {
    let op = |op: &str, weight| WeightedOp { op: op.to_owned(), weight };
    Scenario {
        workload: Workload {
            clients: 2,
            mode: WorkloadMode::Closed,
            every: Ns::ms(400),
            start: Ns::ms(500),
            count: None,
            ops: vec![op("put x {n}", 2), op("get x", 2)],
        },
        ..Scenario::new(Zab::NAME, nodes)
    }
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    vec![("Each server crashes once", crashes())]
}

/// Crashes each server in turn, so that the leader is among them.
fn crashes() -> Scenario {
    let mut scenario = Scenario { until: Ns::s(6), ..usual(3) };
    for number in 0..3 {
        let (node, at) = (NodeId::server(number), Ns::ms(1_000 + 1_500 * u64::from(number)));
        scenario.push(at, Action::Crash { node });
        scenario.push(at + Ns::ms(800), Action::Recover { node });
    }
    scenario
}
