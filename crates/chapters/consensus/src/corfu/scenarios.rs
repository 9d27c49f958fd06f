//! The default scenario and the examples.

use lightcone_sim::scenario::{WeightedOp, Workload, WorkloadMode};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::Corfu;

pub(super) fn usual(nodes: u16) -> Scenario {
    let op = |op: &str, weight| WeightedOp { op: op.to_owned(), weight };
    Scenario {
        until: Ns::s(4),
        workload: Workload {
            clients: 2,
            mode: WorkloadMode::Closed,
            every: Ns::ms(300),
            start: Ns::ms(100),
            count: None,
            ops: vec![op("put x {c}.{n}", 2), op("get x", 1)],
        },
        ..Scenario::new(Corfu::NAME, nodes)
    }
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    let crash = |index: u16| {
        let mut scenario = usual(5);
        scenario.push(Ns::s(1), Action::Crash { node: NodeId::server(index) });
        scenario
    };
    vec![("The sequencer crashes", crash(0)), ("Storage crashes", crash(2))]
}
