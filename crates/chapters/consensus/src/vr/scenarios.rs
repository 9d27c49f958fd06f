//! The default scenario and the examples.

use lightcone_sim::scenario::{WeightedOp, Workload, WorkloadMode};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::Vr;

pub(super) fn usual(nodes: u16) -> Scenario {
    let op = |op: &str, weight| WeightedOp { op: op.to_owned(), weight };
    Scenario {
        workload: Workload {
            clients: 1,
            mode: WorkloadMode::Closed,
            every: Ns::ms(300),
            start: Ns::ms(200),
            count: None,
            ops: vec![op("put x {n}", 2), op("get x", 1), op("put y {n}", 1)],
        },
        ..Scenario::new(Vr::NAME, nodes)
    }
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    vec![
        ("The primary crashes and recovers", crashes(1)),
        ("One replica after the other loses its memory", crashes(3)),
    ]
}

/// The first `replicas` replicas lose their memory and disk in turn, each after the previous one has recovered.
fn crashes(replicas: u16) -> Scenario {
    let mut scenario = Scenario { until: Ns::ms(1_500 + 1_500 * u64::from(replicas)), ..usual(3) };
    for number in 0..replicas {
        let (node, at) = (NodeId::server(number), Ns::ms(1_000 + 1_500 * u64::from(number)));
        scenario.push(at, Action::Amnesia { node });
        scenario.push(at + Ns::ms(700), Action::Recover { node });
    }
    scenario
}
