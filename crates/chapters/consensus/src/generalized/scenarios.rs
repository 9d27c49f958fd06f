//! The default scenario and the examples.

use lightcone_sim::scenario::{Latency, LinkSpec, WeightedOp, Workload, WorkloadMode};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::Generalized;

pub(super) fn usual(nodes: u16) -> Scenario {
    let op = |op: &str, weight| WeightedOp { op: op.to_owned(), weight };
    Scenario {
        workload: Workload {
            clients: 2,
            mode: WorkloadMode::Closed,
            every: Ns::ms(400),
            start: Ns::ms(200),
            count: None,
            ops: vec![op("put {c} {n}", 3), op("put x {n}", 1), op("get x", 1)],
        },
        ..Scenario::new(Generalized::NAME, nodes)
    }
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    vec![
        ("Two keys: nothing collides", at_once(["put x 1", "put y 2"])),
        ("One key: two writes collide", at_once(["put x 1", "put x 2"])),
    ]
}

/// The first write reaches A and B first, the second one C and D.
fn at_once(ops: [&str; 2]) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(1), ..usual(4) };
    scenario.workload.ops.clear();
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    for (client, (op, far)) in (0..).map(NodeId::client).zip(ops.into_iter().zip([[2, 3], [0, 1]])) {
        scenario.network.links.extend(far.map(|server| LinkSpec {
            latency: Some(Latency::Constant(Ns::ms(12))),
            ..LinkSpec::usual(client, NodeId::server(server))
        }));
        scenario.push(Ns::ms(100), Action::Op { client, op: op.to_owned(), node: None });
    }
    scenario
}
