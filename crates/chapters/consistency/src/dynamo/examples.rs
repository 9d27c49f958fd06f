//! Example scenarios.

use itertools::Itertools;
use lightcone_sim::scenario::{Latency, LinkSpec};
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use super::Dynamo;

const A: NodeId = NodeId::server(0);
const C1: NodeId = NodeId::client(0);
const C2: NodeId = NodeId::client(1);

pub(super) fn all() -> Vec<(&'static str, Scenario)> {
    vec![
        ("One is down, and another stands in for it", stand_in()),
        ("R + W > N, and a stale read all the same", sloppy()),
        ("R = W = 1: a read overtakes a write", overtaken()),
    ]
}

fn quiet(until: Ns) -> Scenario {
    let mut scenario = Scenario { until, ..Dynamo::scenario(None) };
    scenario.workload.ops.clear();
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    scenario
}

fn ask(scenario: &mut Scenario, at: Ns, client: NodeId, op: &str, node: u16) {
    let node = Some(NodeId::server(node));
    scenario.push(at, Action::Op { client, op: op.to_owned(), node });
}

/// A, a replica of x, is down. D stores the write on A's behalf, and hands it over once A recovers.
fn stand_in() -> Scenario {
    let mut scenario = quiet(Ns::ms(1_200));
    scenario.push(Ns::ms(50), Action::Crash { node: A });
    ask(&mut scenario, Ns::ms(100), C1, "put x 1", 1);
    scenario.push(Ns::ms(500), Action::Recover { node: A });
    ask(&mut scenario, Ns::ms(900), C2, "get x", 0);
    scenario
}

/// The servers that keep x are on one side of a partition, and its writer is on the other.
fn sloppy() -> Scenario {
    let mut scenario = quiet(Ns::ms(1_400));
    ask(&mut scenario, Ns::ms(50), C1, "put x old", 3);
    let other = vec![NodeId::server(3), NodeId::server(4), C1];
    let groups = vec![scenario.node_set().iter().filter(|node| !other.contains(node)).collect_vec(), other];
    scenario.push(Ns::ms(200), Action::Partition { groups, until: Some(Ns::ms(800)), one_way: false });
    ask(&mut scenario, Ns::ms(250), C1, "put x new", 3);
    ask(&mut scenario, Ns::ms(600), C2, "get x", 0);
    ask(&mut scenario, Ns::ms(1_300), C2, "get x", 0);
    scenario
}

/// Only A has the write when it is acknowledged, and a stale replica answers the read first.
fn overtaken() -> Scenario {
    let mut scenario = quiet(Ns::ms(400));
    for (name, value) in [("r", 1), ("w", 1)] {
        scenario.params.insert(name.to_owned(), value.into());
    }
    scenario.params.insert("sloppy".to_owned(), false.into());
    let (d, e) = (NodeId::server(3), NodeId::server(4));
    let slow = |from, to| {
        let latency = Some(Latency::Constant(Ns::ms(80)));
        LinkSpec { latency, ..LinkSpec::usual(from, to) }
    };
    scenario.network.links = vec![slow(d, NodeId::server(1)), slow(d, NodeId::server(2)), slow(e, A)];
    ask(&mut scenario, Ns::ms(50), C1, "put x 1", 3);
    ask(&mut scenario, Ns::ms(100), C2, "get x", 4);
    scenario
}
