use lightcone_consensus::bully::Bully;
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry, Scenario};
use lightcone_story::hunted::{hunt_of, keeps_its_promises};
use lightcone_story::script::Script;
use lightcone_story::{A, B, C, Played, cards, example, open_with, play, with};
use lightcone_test_data::sample;

use crate::bully::{as_assumed, follows};

const ENTRY: ProtocolEntry = ProtocolEntry::of::<Bully>();
const D: NodeId = NodeId::server(3);

fn usual() -> Scenario {
    with(Bully::scenario(None), "algorithm", "textbook")
}

fn script(servers: u16) -> Script {
    Script::new(ENTRY, servers).set("algorithm", "textbook")
}

fn counts(story: &Played) -> [usize; 3] {
    ["Election", "OK", "Coordinator"].map(|kind| story.labels_of(kind).len())
}

#[test]
fn the_highest_node_leads_from_the_start_without_an_election() {
    let story = script(4).play(2_000);
    assert_eq!((follows(&story, 2_000).as_str(), counts(&story)), ("D D D D", [0, 0, 0]));
}

#[test]
fn each_live_node_from_the_starter_upwards_holds_one_election() {
    for servers in 2..=8 {
        for starter in 0..servers - 1 {
            let mut script = script(servers);
            script.act(10, Action::Crash { node: NodeId::server(servers - 1) });
            script.fire(20, NodeId::server(starter), "coordinator timeout");
            let story = script.play(1_000);

            let holders = usize::from(servers - 1 - starter);
            let lower = usize::from(servers - 2);
            assert_eq!(counts(&story), [holders * (holders + 1) / 2, holders * (holders - 1) / 2, lower]);
            assert_eq!(story.field(A, Ns::s(1), "coordinator"), [NodeId::server(servers - 2).to_string()]);
            assert!(story.broken().is_empty(), "{:?}", story.findings());
        }
    }
}

#[test]
fn a_live_coordinator_wins_a_needless_election_once() {
    let mut script = script(4);
    script.fire(20, A, "coordinator timeout");
    let story = script.play(1_000);

    assert_eq!((follows(&story, 1_000).as_str(), counts(&story)), ("D D D D", [6, 6, 3]));
    assert!(story.broken().is_empty(), "{:?}", story.findings());
}

#[test]
fn a_node_begins_again_if_no_coordinator_follows_an_ok() {
    let mut script = script(4);
    script.act(10, Action::Crash { node: D });
    script.fire(20, B, "coordinator timeout");
    script.act(50, Action::Crash { node: C });
    let story = script.play(1_000);

    assert!(story.noted(B, "times out waiting for the winner"));
    assert_eq!(follows(&story, 1_000), "B B");
}

#[test]
fn a_lower_node_that_recovers_learns_the_coordinator_by_an_election() {
    let mut script = script(3);
    script.restart(10, B, 50);
    let story = script.play(1_000);

    assert_eq!((follows(&story, 1_000).as_str(), counts(&story)), ("C C C", [1, 1, 2]));
    assert!(story.broken().is_empty(), "{:?}", story.findings());
}

#[test]
fn a_higher_node_that_recovers_leads_beside_the_old_coordinator_for_a_moment() {
    let mut script = script(3);
    script.restart(10, C, 1_000);
    let story = script.play(2_000);

    assert_eq!([990, 1_045, 1_055].map(|ms| follows(&story, ms)), ["B B", "B B C", "C C C"]);
    assert_eq!(story.broken(), ["one coordinator"]);
    assert_eq!(lightcone_story::hunted::failure(&story).map(|(_, is_promised)| is_promised), Some(false));
}

#[test]
fn a_partition_makes_two_coordinators() {
    let mut script = script(4);
    script.partition(10, &[A, B], &[C, D], 1_000);
    let story = script.play(2_000);

    assert_eq!(follows(&story, 2_000), "B B D D");
    assert_eq!(story.broken(), ["one coordinator"]);
}

#[test]
fn a_late_ok_makes_two_coordinators() {
    let mut script = script(2);
    script.fire(20, A, "coordinator timeout");
    script.hold(35, B, A, "OK");
    assert_eq!(script.play(200).findings(), ["Both A and B coordinate."]);
}

#[test]
fn sweep_after_crashes_and_restarts_all_follow_the_highest() {
    for seed in sample(0..500) {
        let scenario = with(as_assumed(seed), "algorithm", "textbook");
        let highest = NodeId::server(scenario.nodes - 1).to_string();
        let expected = vec![highest; usize::from(scenario.nodes)].join(" ");
        assert_eq!(follows(&play::<Bully>(scenario), 5_000), expected, "{seed}");
    }
}

#[test]
fn a_client_learns_the_coordinator() {
    let mut script = script(3);
    script.op(10, NodeId::client(0), "who", A);
    assert_eq!(script.play(100).answers(), [Some("C".to_owned())]);
}

#[test]
fn headings_tell_who_holds_an_election_and_who_gives_up() {
    let story = play::<Bully>(example::<Bully>("The textbook's bully: Election, OK, Coordinator"));
    assert_eq!(
        story.headings(),
        [
            "B holds an election: no word from E",
            "C and D hold an election: they outrank B",
            "B gives up: C answers OK",
            "C gives up: D answers OK",
            "D becomes coordinator: no OK came in time",
            "A, B and C follow D"
        ]
    );
}

#[test]
fn the_promises_hold() {
    keeps_its_promises(&ENTRY, hunt_of(&ENTRY, usual(), &["algorithm"]), 120);
}

#[test]
fn every_line_of_the_card_runs() {
    cards::assert_every_line_runs(&ENTRY, usual(), Vec::new());
}

#[test]
fn the_variants_of_the_original_are_refused() {
    let refusal = open_with(&ENTRY, with(usual(), "variant", "no-halt")).err().unwrap();
    assert!(refusal.contains("has only `correct`"), "{refusal}");
}
