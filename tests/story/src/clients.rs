//! What clients call, what they are told, and what a checker says of it.

use lightcone_check::{Budget, Data, Model, Question, judge, runs};
use lightcone_kit::chapter::Registered;
use lightcone_sim::ids::NodeId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::{Action, Latency, Scenario, WeightedOp};
use lightcone_sim::time::Ns;

use crate::{Story, play};

/// Whether what clients were told is as a model allows; `None`: it takes too long to find out.
pub fn is(story: &Story, model: Model) -> Option<bool> {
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

/// What clients were told, in the order of their calls.
pub fn answers(story: &Story) -> Vec<String> {
    story.answers().into_iter().map(|answer| answer.unwrap_or_else(|| "nothing yet".to_owned())).collect()
}

/// What a checker says of what clients saw in a run, which is all that it knows; `None`: it does not know.
pub fn holds(story: &Story, data: Data, model: Model) -> Option<bool> {
    let session = story.session();
    let history = runs::history_of(session, Key::end_of(session.scenario().until)).history;
    let question = Question { models: vec![model], ..Question::all(data) };
    let report = judge(&history, &question).unwrap_or_else(|error| panic!("{error}: {history:?}"));
    report.verdicts[0].1.holds()
}

/// Whether a model is violated in some run without faults, in which four clients make these transactions on lists.
pub fn can_violate<P: Registered>(mut usual: Scenario, ops: &[&str], model: Model) -> bool {
    usual.script.clear();
    usual.network.latency = Latency::Uniform { min: Ns::ms(1), max: Ns::ms(40) };
    (usual.workload.clients, usual.workload.every, usual.until) = (4, Ns::ms(120), Ns::s(3));
    usual.workload.ops = ops.iter().map(|&op| WeightedOp { op: op.to_owned(), weight: 1 }).collect();
    let mut runs = (0..50).map(|seed| play::<P>(Scenario { seed, ..usual.clone() }));
    runs.any(|story| holds(&story, Data::ListAppend, model) == Some(false))
}
