//! The default scenario and the examples.

use lightcone_sim::scenario::{Latency, LinkSpec, WeightedOp, Workload, WorkloadMode};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::Fast;

/// Two clients, each proposing its own value. Calls after the first only learn the chosen value.
pub(super) fn usual(nodes: u16) -> Scenario {
    Scenario {
        workload: Workload {
            clients: 2,
            mode: WorkloadMode::Open,
            every: Ns::s(1),
            start: Ns::ms(200),
            count: Some(2),
            ops: vec![WeightedOp { op: "propose v{c}".to_owned(), weight: 1 }],
        },
        until: Ns::s(3),
        ..Scenario::new(Fast::NAME, nodes)
    }
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    let uncoordinated = {
        let mut scenario = collision();
        scenario.params.insert("recovery".to_owned(), "uncoordinated".into());
        scenario
    };
    vec![("Two proposals collide", collision()), ("The acceptors recover by themselves", uncoordinated)]
}

/// Tea reaches A and B first, and coffee reaches C and D first.
fn collision() -> Scenario {
    let mut scenario = Scenario { until: Ns::s(1), ..usual(4) };
    scenario.workload.ops.clear();
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    for (client, value, far) in [(0, "tea", [2, 3]), (1, "coffee", [0, 1])] {
        let client = NodeId::client(client);
        for server in far {
            let mut link = LinkSpec::usual(client, NodeId::server(server));
            link.latency = Some(Latency::Constant(Ns::ms(20)));
            scenario.network.links.push(link);
        }
        scenario.push(Ns::ms(100), Action::Op { client, op: format!("propose {value}"), node: None });
    }
    scenario
}
