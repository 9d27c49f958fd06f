//! Raft's guarantees hold with each extension under random faults: loss, copies, reordering, crashes between steps and
//! inside them, partitions, pauses, clocks that run fast or slow. And when the trouble is over, clients are served.

use lightcone_check::{Budget, Data, Model, Question, judge, runs};
use lightcone_consensus::raft::Params;
use lightcone_sim::ids::NodeId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::{Action, Scenario, WeightedOp};
use lightcone_sim::time::Ns;

use super::stage::*;
use crate::story::{CALM, Dice, trouble};

/// Three clients that write, append and read two keys without pause, in trouble until [`CALM`].
pub fn troubled(seed: u64, change: impl FnOnce(&mut Params)) -> Scenario {
    let mut usual = usual(if seed.is_multiple_of(2) { 3 } else { 5 });
    usual.workload.clients = 3;
    usual.workload.every = Ns::ms(40);
    let ops = ["put x {c}.{n}", "append x {c}.{n}", "get x", "get x", "put y {c}.{n}", "get y"];
    usual.workload.ops = ops.map(|op| WeightedOp { op: op.to_owned(), weight: 1 }).to_vec();
    with(trouble(seed, usual, Ns::s(7)), change)
}

/// Somebody adds and removes servers all the time, now and then several at once.
pub fn with_changes(mut scenario: Scenario) -> Scenario {
    let mut dice = Dice::new(scenario.seed ^ 0xc4a6e);
    let mut now = Ns::ms(300);
    while now < CALM {
        let mut change = || {
            let what = ["add-server", "add-server", "remove-server", "add-learner"][dice.roll(4) as usize];
            format!("{what} {}", NodeId::server(dice.roll(u64::from(scenario.nodes)) as u16))
        };
        let (one, other) = (change(), change());
        let text = if dice.roll(4) == 0 { format!("{one} {other}") } else { one };
        let client = NodeId::client(dice.roll(u64::from(scenario.workload.clients)) as u16);
        scenario.push(now, Action::Op { client, op: text, node: None });
        now = now + Ns::ms(20 + dice.roll(250));
    }
    // The cluster may have become a few servers, each of which counts. So all are put up again until the end: a crash inside a step
    // waits for that step, and a server that has just been added takes its first ones late.
    for (node, at) in (0..scenario.nodes).flat_map(|node| (0..14).map(move |at| (node, at))) {
        scenario.push(CALM + Ns::ms(at * 250), Action::Recover { node: NodeId::server(node) });
    }
    scenario
}

/// Whether what clients were told is linearizable; `None`: it takes too long to find out.
pub fn is_linearizable(stage: &Stage) -> Option<bool> {
    let told = runs::history_of(&stage.run, Key::end_of(stage.run.scenario().until));
    let budget = Budget { steps: 200_000, ..Budget::default() };
    let question = Question { models: vec![Model::Linearizable], budget, ..Question::all(Data::Kv) };
    judge(&told.history, &question).expect("its words are those of histories").verdicts[0].1.holds()
}
