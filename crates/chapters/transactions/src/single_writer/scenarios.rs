//! The default scenario and the examples.

use lightcone_sim::scenario::WeightedOp;
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::SingleWriter;

/// A storage, two servers that can write, and three clients. Written values are unique, so that a checker can match
/// reads to writes.
pub(super) fn usual(nodes: Option<u16>) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(4), ..Scenario::new(SingleWriter::NAME, nodes.unwrap_or(3)) };
    scenario.workload.clients = 3;
    scenario.workload.start = Ns::ms(200);
    scenario.workload.every = Ns::ms(200);
    let op = |op: &str, weight| WeightedOp { op: op.to_owned(), weight };
    scenario.workload.ops =
        vec![op("txn r x, w y {c}{n}", 1), op("txn r y, w x {c}{n}", 1), op("txn r x, r y", 2)];
    scenario
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    let writer = NodeId::server(1);
    let mut crash = usual(None);
    crash.push(Ns::s(1), Action::Crash { node: writer });
    crash.push(Ns::s(3), Action::Recover { node: writer });
    let mut pause = usual(None);
    pause.push(Ns::s(1), Action::Pause { node: writer, vm: false });
    pause.push(Ns::s(3), Action::Resume { node: writer });
    let mut sync = usual(None);
    sync.params.insert("sync".to_owned(), true.into());
    vec![
        ("The writer crashes", crash),
        ("The writer stands still, and comes back", pause),
        ("Readers ask for the last database", sync),
    ]
}
