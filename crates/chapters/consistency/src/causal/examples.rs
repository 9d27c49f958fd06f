//! Example scenarios.

use lightcone_sim::scenario::{Latency, LinkSpec};
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use super::Causal;

pub(super) fn all() -> Vec<(&'static str, Scenario)> {
    let without = |name: &str, mut scenario: Scenario| {
        scenario.params.insert(name.to_owned(), false.into());
        scenario
    };
    vec![
        ("A reply before its question", without("dependencies", reply())),
        ("The reply waits for its question", reply()),
        ("Whoever changes replicas and takes nothing along", without("context", moved())),
    ]
}

/// Builds a scenario from `(ms, client, op, replica)` calls. Messages from A to C take 300 ms.
fn scenario(asked: &[(u64, u16, &str, u16)]) -> Scenario {
    let mut scenario = Scenario { until: Ns::ms(600), ..Causal::scenario(None) };
    scenario.workload.ops.clear();
    scenario.network.latency = Latency::Constant(Ns::ms(20));
    let latency = Some(Latency::Constant(Ns::ms(300)));
    scenario
        .network
        .links
        .push(LinkSpec { latency, ..LinkSpec::usual(NodeId::server(0), NodeId::server(2)) });
    for &(ms, client, op, node) in asked {
        let (client, node) = (NodeId::client(client), Some(NodeId::server(node)));
        scenario.push(Ns::ms(ms), Action::Op { client, op: op.to_owned(), node });
    }
    scenario
}

/// c1 asks a question at A, c2 replies at B, and c3 reads both at C: the reply first.
fn reply() -> Scenario {
    scenario(&[
        (20, 0, "put question lunch?", 0),
        (90, 1, "get question", 1),
        (140, 1, "put reply yes", 1),
        (210, 2, "get reply", 2),
        (260, 2, "get question", 2),
        (450, 2, "get reply", 2),
    ])
}

/// c1 writes x at A, and then reads x at C.
fn moved() -> Scenario {
    scenario(&[(20, 0, "put x 1", 0), (100, 0, "get x", 2), (450, 0, "get x", 2)])
}
