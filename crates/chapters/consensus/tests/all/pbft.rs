use lightcone_check::Model;
use lightcone_consensus::pbft::Pbft;
use lightcone_sim::ids::{EntryId, EventId};
use lightcone_sim::scenario::{Entry, How, WeightedOp};
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry, Scenario};
use lightcone_story::clients::{answers, is, op};
use lightcone_story::shared_log::served_at_last;
use lightcone_story::*;

use crate::open;

const D: NodeId = NodeId::server(3);
const C1: NodeId = NodeId::client(0);

fn calm(nodes: u16) -> Scenario {
    Scenario { nodes, ..quiet::<Pbft>() }
}

fn lies(ms: u64, node: NodeId, to: Option<NodeId>, field: &str, value: i64) -> (Ns, Action) {
    let (how, field, value) = (How::Lie, Some(field.to_owned()), Some(value));
    (Ns::ms(ms), Action::Byzantine { node, how, to, field, value, until: None })
}

fn answered(story: &Played, call: usize) -> Option<Ns> {
    let trace = story.session().trace();
    let op = trace.ops().nth(call)?;
    Some(trace.event(EventId { node: op.id.client, index: op.returned? })?.at())
}

fn executed(story: &Played, node: NodeId) -> Vec<String> {
    let end = lightcone_sim::order::Key::end_of(story.session().scenario().until);
    let log = story.session().node(node, end).unwrap().view.unwrap().log;
    log.into_iter().map(|item| item.text).collect()
}

#[test]
fn a_request_takes_three_phases_and_five_delays() {
    let story = play::<Pbft>(with_script(calm(4), [op(500, C1, "put x 1", A)]));
    assert_eq!((answers(&story), answered(&story, 0)), (vec!["ok".to_owned()], Some(Ns::ms(550))));
    let count = |kind| story.labels_of(kind).len();
    // With n replicas, expect n - 1 pre-prepares, (n - 1)² prepares, n (n - 1) commits and n replies.
    let counts = ["PrePrepare", "Prepare", "Commit", "Reply", "Status"].map(count);
    assert_eq!(counts, [3, 9, 12, 4, 0]);
}

#[test]
fn a_primary_that_lies_or_is_silent_is_replaced_and_the_request_is_executed_once() {
    let silent =
        Action::Byzantine { node: A, how: How::Silent, to: None, field: None, value: None, until: None };
    let lying = vec![lies(400, A, Some(C), "n", 2), lies(400, A, Some(D), "n", 2)];
    for script in [lying, vec![(Ns::ms(400), silent)], vec![(Ns::ms(400), Action::Crash { node: A })]] {
        let script = script.into_iter().chain([op(500, C1, "append x 1", A), op(2_000, C1, "get x", B)]);
        let story = play::<Pbft>(with_script(calm(4), script));
        assert_eq!((answers(&story), story.findings()), (vec!["ok".to_owned(), "1".to_owned()], vec![]));
        assert_eq!(story.role(B, Ns::s(2)), Some("primary"));
        assert_eq!(executed(&story, C), executed(&story, D));
    }
}

/// The Byzantine primary swaps the sequence numbers of two writes in its messages to C.
fn two_orders(nodes: u16) -> Scenario {
    let script = [
        lies(400, A, Some(C), "n", 2),
        op(500, C1, "put x 1", A),
        lies(599, A, Some(C), "n", 1),
        op(600, C1, "put x 2", A),
    ];
    with(with_script(calm(nodes), script), "faulty", 1)
}

#[test]
fn four_replicas_bear_one_that_lies_and_three_do_not() {
    let story = play::<Pbft>(two_orders(3));
    assert_eq!(story.broken(), ["one command a slot"]);
    assert_eq!(
        (executed(&story, B), executed(&story, C)),
        (vec!["x=1".into(), "x=2".into()], vec!["x=2".into(), "x=1".into()])
    );
    let story = play::<Pbft>(two_orders(4));
    assert_eq!(story.findings(), [""; 0]);
    assert_eq!(
        (executed(&story, B), executed(&story, C)),
        (vec!["x=1".into(), "x=2".into()], vec!["x=1".into(), "x=2".into()])
    );
}

#[test]
fn a_client_believes_what_two_replicas_say_and_not_what_one_says() {
    let script = [lies(100, D, None, "result", 7), op(500, C1, "put x 1", A), op(600, C1, "get x", A)];
    let mut scenario = with_script(calm(4), script);
    // Make D's reply arrive first.
    scenario.network.links = vec![lightcone_sim::scenario::LinkSpec {
        latency: Some(lightcone_sim::scenario::Latency::Constant(Ns::ms(1))),
        ..lightcone_sim::scenario::LinkSpec::usual(D, C1)
    }];
    assert_eq!(answers(&play::<Pbft>(scenario.clone())), ["ok", "1"]);
    assert_eq!(answers(&play::<Pbft>(with(scenario, "variant", "first-reply"))), ["ok", "7"]);
}

/// Three busy clients, random faults, and one replica that lies at random throughout the run.
fn troubled(seed: u64) -> Scenario {
    let mut usual = Pbft::scenario(Some(4));
    usual.workload.clients = 3;
    usual.workload.every = Ns::ms(60);
    let ops = ["put x {c}00{n}", "get x", "get x", "put y {c}00{n}", "get y"];
    usual.workload.ops = ops.map(|op| WeightedOp { op: op.to_owned(), weight: 1 }).to_vec();
    let mut scenario = with_late_recoveries(trouble(seed, usual, Ns::s(9)));
    let (mut dice, node) = (Dice::new(seed ^ 0x11e5), NodeId::server((seed % 4) as u16));
    let mut now = Ns::ms(50);
    while now < Ns::s(8) {
        let how = [How::Equivocate, How::Silent, How::Replay, How::Lie, How::Lie, How::Honest]
            [dice.roll(6) as usize];
        let to = Some(NodeId::server(dice.roll(4) as u16)).filter(|to| *to != node && dice.roll(2) == 0);
        let fields = [("n", 12), ("view", 4), ("digest", 2), ("prepared", 2), ("requests", 2), ("result", 9)];
        let (field, most) = fields[dice.roll(6) as usize];
        let (field, value) = match how {
            How::Lie => (Some(field.to_owned()), Some(dice.roll(most) as i64)),
            _ => (None, None),
        };
        scenario.push(now, Action::Byzantine { node, how, to, field, value, until: None });
        now = now + Ns::ms(20 + dice.roll(400));
    }
    scenario
}

/// Checks liveness while a replica is still lying. The random fault search (`hunt`) only checks it after the lying has
/// stopped.
#[test]
fn whatever_one_replica_says_the_others_agree_and_clients_see_one_store() {
    // Regression seeds. In 360 and 554, a replica leaves the view while others still need its messages. In 1222, a
    // primary crashes before any replica learns of its new view. In the rest, only one honest replica has executed a
    // request that others need.
    for seed in (0..seeds(0)).chain([360, 554, 1222, 1683, 2042, 3073]) {
        let story = play::<Pbft>(troubled(seed));
        assert_eq!(story.findings(), [""; 0], "seed {seed}");
        assert_ne!(is(&story, Model::Linearizable), Some(false), "seed {seed}");
        assert!(served_at_last::<Pbft>(&story) >= 3, "seed {seed}: few answers when the trouble is over");
    }
}

/// Like `troubled`, but the Byzantine replica omits all requests from its `NewView` and forges low sequence numbers.
fn with_a_forgetful_primary(seed: u64) -> Scenario {
    let mut scenario = with(troubled(seed), "variant", "trust-new-primary");
    scenario.script.retain(|entry| !matches!(entry.action, Action::Byzantine { .. }));
    let (mut dice, node) = (Dice::new(seed ^ 0xbad), NodeId::server((seed % 4) as u16));
    scenario.script.push(Entry { id: EntryId(9_000), ..lie(0, node, "requests", 0) });
    for index in 0..80 {
        let at = 100 * index;
        scenario
            .script
            .push(Entry { id: EntryId(9_001 + index as u32), ..lie(at, node, "n", 1 + dice.roll(6) as i64) });
    }
    scenario
}

fn lie(ms: u64, node: NodeId, field: &str, value: i64) -> Entry {
    let (at, action) = lies(ms, node, None, field, value);
    Entry { id: EntryId(0), at, rank: 0, action }
}

#[test]
#[ignore = "slow"]
fn slow_backups_must_check_a_new_primary() {
    assert!((0..600).any(|seed| !play::<Pbft>(with_a_forgetful_primary(seed)).broken().is_empty()));
}

#[test]
fn settings_that_make_no_sense_are_refused() {
    for (nodes, faulty) in [(3, 2), (4, 2)] {
        let error = open(with(calm(nodes), "faulty", faulty)).err().unwrap();
        assert!(error.contains("less than a third"), "{error}");
    }
}

#[test]
fn the_story_tells_a_view_change_and_the_three_phases() {
    let script = [(Ns::ms(400), Action::Crash { node: A }), op(500, C1, "put x 1", B)];
    let story = play::<Pbft>(with_script(calm(4), script));
    let headings = story.headings();
    for words in ["ask for view 1", "B begins view 1", "accepts x=1", "D prepare x=1", "D commit x=1"] {
        assert!(headings.iter().any(|heading| heading.contains(words)), "{words}: {headings:?}");
    }
}

#[test]
fn the_story_tells_who_was_told_which_number() {
    let cases = [
        (4, vec![D], "A tells D number 2, the others 1"),
        (4, vec![C, D], "A tells B number 1, the others 2"),
        (3, vec![C], "A tells B number 1, C number 2"),
    ];
    for (nodes, deceived, words) in cases {
        let lies = deceived.into_iter().map(|to| lies(400, A, Some(to), "n", 2));
        let script = lies.chain([op(500, C1, "put x 1", A)]);
        let headings = play::<Pbft>(with(with_script(calm(nodes), script), "faulty", 1)).headings();
        assert!(headings.iter().any(|heading| heading.contains(words)), "{words}: {headings:?}");
    }
}

#[test]
fn the_card_has_no_line_that_never_runs() {
    // A backup misses a request, and the view change then repeats it. Ten requests make a checkpoint.
    let mut script = vec![
        (Ns::ms(50), Action::Crash { node: D }),
        op(100, C1, "put x 1", B),
        (Ns::ms(200), Action::Recover { node: D }),
        (Ns::ms(300), Action::Crash { node: A }),
    ];
    script.extend((0..10).map(|step| op(400 + step, C1, "get x", B)));
    let scripted = vec![play::<Pbft>(with_script(calm(4), script))];
    cards::assert_every_line_runs(&ProtocolEntry::of::<Pbft>(), Pbft::scenario(None), scripted);
}
