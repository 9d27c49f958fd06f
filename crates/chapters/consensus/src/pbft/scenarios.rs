//! The default scenario and the examples.

use lightcone_sim::scenario::{How, WeightedOp, Workload, WorkloadMode};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::Pbft;

pub(super) fn usual(nodes: u16) -> Scenario {
    let op = |op: &str, weight| WeightedOp { op: op.to_owned(), weight };
    Scenario {
        until: Ns::s(3),
        workload: Workload {
            clients: 1,
            mode: WorkloadMode::Closed,
            every: Ns::ms(300),
            start: Ns::ms(200),
            count: None,
            ops: vec![op("put x {n}", 2), op("get x", 1)],
        },
        ..Scenario::new(Pbft::NAME, nodes)
    }
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    let lie = |to: u16, n: i64| Action::Byzantine {
        node: NodeId::server(0),
        how: How::Lie,
        to: Some(NodeId::server(to)),
        field: Some("n".to_owned()),
        value: Some(n),
        until: None,
    };
    let mut lying = usual(4);
    lying.push(Ns::ms(700), lie(2, 7));
    lying.push(Ns::ms(700), lie(3, 7));
    let mut crashed = usual(4);
    crashed.push(Ns::ms(700), Action::Crash { node: NodeId::server(0) });
    crashed.push(Ns::ms(2_200), Action::Recover { node: NodeId::server(0) });
    vec![("The primary lies", lying), ("The primary crashes", crashed)]
}
