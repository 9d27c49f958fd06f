//! Helpers that script client calls and check the resulting histories.

use lightcone_check::{Budget, Data, Model, Question, judge, runs};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use crate::{Played, play};

/// Whether the run's register-map history satisfies `model`. Returns `None` if the checker exhausts its budget.
pub fn is(story: &Played, model: Model) -> Option<bool> {
    let session = story.session();
    let told = runs::history_of(session, Key::end_of(session.scenario().until));
    let budget = Budget { steps: 200_000, ..Budget::default() };
    let question = Question { models: vec![model], budget, ..Question::all(Data::RegisterMap) };
    let report = judge(&told.history, &question).expect("its words are those of histories");
    report.verdicts[0].1.holds()
}

pub fn op(ms: u64, client: NodeId, op: &str, node: NodeId) -> (Ns, Action) {
    (Ns::ms(ms), Action::Op { client, op: op.to_owned(), node: Some(node) })
}

pub fn cut(from: u64, groups: [&[NodeId]; 2], until: u64) -> (Ns, Action) {
    let groups = groups.map(<[NodeId]>::to_vec).to_vec();
    (Ns::ms(from), Action::Partition { groups, until: Some(Ns::ms(until)), one_way: false })
}

pub fn answers(story: &Played) -> Vec<String> {
    story.answers().into_iter().map(|answer| answer.unwrap_or_else(|| "nothing yet".to_owned())).collect()
}

/// Whether the run's client history satisfies `model`. Returns `None` if the verdict is unknown.
pub fn holds(story: &Played, data: Data, model: Model) -> Option<bool> {
    let session = story.session();
    let history = runs::whole_history_of(session, Key::end_of(session.scenario().until)).history;
    let question = Question { models: vec![model], ..Question::all(data) };
    let report = judge(&history, &question).unwrap_or_else(|error| panic!("{error}: {history:?}"));
    report.verdicts[0].1.holds()
}

/// Whether any of 50 fault-free runs violates `model`, with four clients running the list transactions `ops`.
pub fn can_violate<P: Protocol>(mut usual: Scenario, ops: &[&str], model: Model) -> bool {
    usual.script.clear();
    usual.network.latency = Latency::Uniform { min: Ns::ms(1), max: Ns::ms(40) };
    (usual.workload.clients, usual.workload.every, usual.until) = (4, Ns::ms(120), Ns::s(3));
    usual.workload.ops = ops.iter().map(|&op| WeightedOp { op: op.to_owned(), weight: 1 }).collect();
    let mut runs = (0..50).map(|seed| play::<P>(Scenario { seed, ..usual.clone() }));
    runs.any(|story| holds(&story, Data::ListAppend, model) == Some(false))
}
