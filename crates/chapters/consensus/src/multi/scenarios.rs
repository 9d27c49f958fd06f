//! The default scenario and the examples.

use lightcone_sim::scenario::{WeightedOp, Workload, WorkloadMode};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::Multi;

pub(super) fn usual(nodes: u16) -> Scenario {
    let op = |op: &str, weight| WeightedOp { op: op.to_owned(), weight };
    Scenario {
        workload: Workload {
            clients: 1,
            mode: WorkloadMode::Closed,
            every: Ns::ms(400),
            start: Ns::ms(400),
            count: None,
            ops: vec![op("put x {n}", 2), op("get x", 1), op("put y {n}", 1)],
        },
        ..Scenario::new(Multi::NAME, nodes)
    }
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    vec![
        ("The leader crashes", leader_crashes()),
        ("Two of five choose each command", flexible()),
        ("Six servers in a grid", grid()),
    ]
}

/// With the default seed, C leads first. It crashes, returns as a follower, and catches up.
fn leader_crashes() -> Scenario {
    let mut scenario = Scenario { until: Ns::s(5), ..usual(5) };
    scenario.push(Ns::s(2), Action::Crash { node: NodeId::server(2) });
    scenario.push(Ns::s(3), Action::Recover { node: NodeId::server(2) });
    scenario
}

/// Two of five servers choose a command, so four are needed to elect a leader.
fn flexible() -> Scenario {
    let mut scenario = Scenario { until: Ns::s(3), ..usual(5) };
    scenario.params.insert("accept_quorum".to_owned(), 2.into());
    scenario.params.insert("prepare_quorum".to_owned(), 4.into());
    scenario
}

/// Two rows of three: A B C and D E F. The two servers of any column can choose a command.
fn grid() -> Scenario {
    let mut scenario = Scenario { until: Ns::s(3), ..usual(6) };
    scenario.params.insert("grid".to_owned(), 3.into());
    scenario
}
