//! Generalized Paxos: commands that commute do not collide.

use lightcone_check::{Budget, Data, Model, Question, judge, runs};
use lightcone_protocols::generalized::Generalized;
use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Protocol;
use lightcone_sim::scenario::{Scenario, WeightedOp};
use lightcone_sim::time::Ns;

use crate::shared_log::served_at_last;
use crate::story::{A, Story, example, play, seeds, trouble, with, with_amnesia, with_late_recoveries};

const TWO_KEYS: &str = "Two keys: nothing collides";
const ONE_KEY: &str = "One key: two writes collide";

/// How long each call took.
fn waits(story: &Story) -> Vec<Option<Ns>> {
    let trace = story.session().trace();
    let at = |client, index| trace.event(EventId { node: client, index }).expect("it happened").at();
    let wait =
        |client, invoked, returned: Option<u32>| Some(at(client, returned?).since(at(client, invoked)));
    trace.ops().map(|op| wait(op.id.client, op.invoked, op.returned)).collect()
}

#[test]
fn writes_to_two_keys_take_two_delays_whatever_their_order() {
    let story = play::<Generalized>(example::<Generalized>(TWO_KEYS));
    assert_eq!(story.findings(), Vec::<&str>::new());
    // The third answer has a longer way.
    assert_eq!(waits(&story), [Some(Ns::ms(22)); 2]);
    assert_eq!(story.labels_of("prepare"), []);
}

#[test]
fn writes_to_one_key_collide_and_so_do_all_where_nothing_commutes() {
    for scenario in
        [example::<Generalized>(ONE_KEY), with(example::<Generalized>(TWO_KEYS), "commute", false)]
    {
        let story = play::<Generalized>(scenario);
        assert_eq!(story.findings(), Vec::<&str>::new());
        assert!(story.noted(A, "they collide"));
        // Once the leader has heard all: prepare, promise, start, and the answers.
        assert_eq!(waits(&story), [Some(Ns::ms(60)); 2]);
    }
}

/// Three clients without a pause, in all trouble.
fn troubled(seed: u64) -> Scenario {
    let mut usual = Generalized::scenario(Some(3 + (seed % 3) as u16));
    (usual.workload.clients, usual.workload.every) = (3, Ns::ms(40));
    let ops = ["put x {c}.{n}", "append x {c}.{n}", "get x", "get x", "put y {c}.{n}", "get y"];
    usual.workload.ops = ops.map(|op| WeightedOp { op: op.to_owned(), weight: 1 }).to_vec();
    with(with_late_recoveries(trouble(seed, usual, Ns::s(7))), "commute", !seed.is_multiple_of(4))
}

fn is_linearizable(story: &Story) -> Option<bool> {
    let told = runs::history_of(story.session(), Key::end_of(Ns::s(7)));
    let budget = Budget { steps: 200_000, ..Budget::default() };
    let question = Question { models: vec![Model::Linearizable], budget, ..Question::all(Data::Kv) };
    judge(&told.history, &question).expect("its words are those of histories").verdicts[0].1.holds()
}

#[test]
fn in_all_trouble_clients_see_one_store() {
    let (mut judged, seeds) = (0, seeds(80));
    for seed in 0..seeds {
        let story = play::<Generalized>(troubled(seed));
        assert_eq!(story.findings(), Vec::<&str>::new(), "seed {seed}");
        let linearizable = is_linearizable(&story);
        assert_ne!(linearizable, Some(false), "seed {seed}");
        judged += u64::from(linearizable.is_some());
        let served = served_at_last::<Generalized>(&story);
        assert!(served >= 3, "seed {seed}: {served} answers when the trouble is over");
    }
    assert!(judged * 20 >= seeds * 19, "only {judged} of {seeds} histories are judged");
}

#[test]
fn each_rule_is_needed() {
    for variant in ["quorum-too-small", "any-history"] {
        let breaks =
            |seed: &u64| !play::<Generalized>(with(troubled(*seed), "variant", variant)).broken().is_empty();
        let found = (0..500).find(breaks);
        println!("{variant}: {found:?}");
        assert!(found.is_some(), "{variant}");
    }
}

#[test]
fn whatever_is_forgotten_nothing_panics() {
    for seed in 0..50 {
        play::<Generalized>(with_amnesia(troubled(seed)));
    }
}

#[test]
fn one_client_is_served_by_one_server() {
    let story = play::<Generalized>(Generalized::scenario(Some(1)));
    assert!(story.answers().iter().flatten().count() > 10);
    assert_eq!(story.role(NodeId::server(0), Ns::s(1)), Some("leader"));
}
