//! Raft's guarantees hold with each extension under random faults: loss, copies, reordering, crashes between steps and
//! inside them, partitions, pauses, clocks that run fast or slow. And when the trouble is over, clients are served.

use std::ops::Range;

use lightcone_check::{Budget, Data, Model, Question, judge, runs};
use lightcone_protocols::raft::Params;
use lightcone_sim::ids::NodeId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::{Action, Scenario, WeightedOp};
use lightcone_sim::time::Ns;

use super::stage::*;
use crate::shared_log::longer;
use crate::story::{CALM, Dice, seeds, trouble, with_good_clocks};

/// A change of the usual parameters.
type Change = fn(&mut Params);

const EXTENSIONS: &[(&str, Change)] = &[
    ("PreVote", |params| params.pre_vote = true),
    ("CheckQuorum", |params| params.check_quorum = true),
    ("PreVote and CheckQuorum", |params| (params.pre_vote, params.check_quorum) = (true, true)),
    ("ReadIndex", |params| params.read_index = true),
    ("leadership transfer", |params| params.transfer_after = Ns::ms(200)),
    ("snapshots", |params| (params.snapshot_after, params.max_entries) = (4, 2)),
    ("all of them", |params| {
        params.snapshot_after = 10;
        (params.pre_vote, params.check_quorum, params.read_index) = (true, true, true);
        params.transfer_after = Ns::ms(300);
    }),
];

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

#[test]
fn every_extension_keeps_what_raft_promises() {
    for &(name, change) in EXTENSIONS {
        keeps_what_raft_promises(name, 0..150, |seed| troubled(seed, change));
    }
}

/// With every extension, and with none: then removed servers disturb the others for ever, and only safety is promised.
#[test]
fn servers_come_and_go_in_all_trouble() {
    keeps_what_raft_promises("changes of members", 0..seeds(100), |seed| {
        with_changes(troubled(seed, |params| {
            (params.pre_vote, params.check_quorum) = (true, true);
            params.members = [0, 2, 3][seed as usize % 3];
            params.snapshot_after = if seed % 4 == 0 { 10 } else { 0 };
            params.read_index = seed % 5 == 0;
        }))
    });
    for seed in 0..seeds(100) {
        let stage = play(with_changes(troubled(seed, |params| params.members = [0, 2][seed as usize % 2])));
        assert_eq!(stage.run.trace().violations(), [], "seed {seed}");
        assert_ne!(is_linearizable(&stage), Some(false), "seed {seed}");
    }
}

/// Plays one scenario for each of these seeds.
fn keeps_what_raft_promises(name: &str, seeds: Range<u64>, scenario: impl Fn(u64) -> Scenario) {
    let (mut judged, count) = (0, seeds.end - seeds.start);
    for seed in seeds {
        let stage = play(scenario(seed));
        assert_eq!(stage.run.trace().violations(), [], "{name}, seed {seed}");
        assert_eq!(stage.unasked_answers(), Vec::<String>::new(), "{name}, seed {seed}");
        let linearizable = is_linearizable(&stage);
        assert_ne!(linearizable, Some(false), "{name}, seed {seed}");
        judged += u64::from(linearizable.is_some());
        let mut served = stage.answered_after(CALM + Ns::s(2));
        if served < 3 {
            // Where messages are lost, it may take some luck before somebody leads again.
            served = play(longer(&scenario(seed))).answered_after(CALM + Ns::s(2));
        }
        assert!(served >= 3, "{name}, seed {seed}: {served} answers when the trouble is over");
    }
    assert!(judged * 20 >= count * 19, "{name}: only {judged} of {count} histories are judged");
}

/// A leader that hands over gives its lease away with its office.
#[test]
fn leases_hold_while_clocks_are_good_also_when_leaders_hand_over() {
    for seed in 0..200 {
        let stage = play(with_good_clocks(troubled(seed, |params| {
            (params.lease, params.client_timeout) = (Ns::ms(140), Ns::ms(100));
            params.transfer_after = Ns::ms(if seed.is_multiple_of(2) { 0 } else { 200 });
        })));
        stage.assert_safe();
        assert_ne!(is_linearizable(&stage), Some(false), "seed {seed}");
    }
}
