//! The classic stories, played by hand.

use lightcone_sim::order::Key;
use lightcone_sim::{Action, NodeId, Ns};
use lightcone_web_state::doc::DocumentAction;
use serde_json::json;

use crate::reader::{A, B, C, Reader, assert_says};

fn prepare_with_b(reader: &mut Reader, proposer: NodeId, ballot: &str) {
    reader.choose(&format!("{proposer} → B"), &format!("prepare {ballot}"));
    reader.choose(&format!("B → {proposer}"), &format!("promise {ballot}"));
    assert_eq!(reader.role(proposer), "proposing");
}

fn be_refused_by_b(reader: &mut Reader, proposer: NodeId, ballot: &str) {
    reader.choose(&format!("{proposer} → B"), &format!("accept {ballot}"));
    reader.choose(&format!("B → {proposer}"), "nack");
    assert_eq!(reader.role(proposer), "backing off");
    assert_eq!([A, B, C].map(|node| reader.field(node, "learned")), ["none"; 3]);
}

#[test]
fn two_proposers_pre_empt_each_other_and_one_value_is_chosen_in_the_end() {
    let reader = &mut Reader::of_example("paxos", "A duel by hand: every message waits for you");
    reader.choose("c1 → A", "propose tea");
    reader.choose("c2 → C", "propose coffee");
    prepare_with_b(reader, A, "1.A");
    prepare_with_b(reader, C, "1.C");
    be_refused_by_b(reader, A, "1.A");

    reader.choose("A", "retry");
    prepare_with_b(reader, A, "2.A");
    be_refused_by_b(reader, C, "1.C");

    reader.choose("C", "retry");
    prepare_with_b(reader, C, "3.C");
    be_refused_by_b(reader, A, "2.A");

    reader.choose("C → B", "accept 3.C coffee");
    reader.choose("B → C", "accepted 3.C coffee");
    assert_eq!(reader.field(C, "learned"), "coffee");

    // A tries again, hears of coffee from B, and has to propose it although it wanted tea.
    reader.choose("A", "retry");
    reader.choose("A → B", "prepare 4.A");
    reader.choose("B → A", "promise 4.A (coffee in 3.C)");
    assert_says(&reader.field(A, "proposer"), "proposed coffee");
    reader.choose("A → B", "accept 4.A coffee");
    reader.choose("B → A", "accepted 4.A coffee");

    assert_eq!([A, B, C].map(|node| reader.field(node, "learned")), ["coffee", "none", "coffee"]);
    assert!(reader.is_safe());
}

#[test]
fn participants_that_voted_yes_are_blocked_until_the_coordinator_is_back_and_then_agree() {
    let mut reader = Reader::at("2pc");
    let both_are = |role| move |reader: &Reader| [B, C].map(|node| reader.role(node)) == [role; 2];
    reader.step_until(both_are("prepared"));
    reader.act(Action::Crash { node: A });
    assert!(reader.is_down(A));

    reader.step_until(both_are("blocked"));
    for node in [B, C] {
        let uncertain = reader.field(node, "uncertain");
        assert!(uncertain.contains("asked ") && !uncertain.contains("asked 0"), "{uncertain}");
    }

    reader.act(Action::Recover { node: A });
    assert!(!reader.is_down(A));
    let decisions = |reader: &Reader| [B, C].map(|node| reader.field(node, "last decision"));
    reader.step_until(|reader| decisions(reader).iter().all(|decision| decision.ends_with(" t1")));
    let decisions = decisions(&reader);
    assert!(decisions == ["commit t1"; 2] || decisions == ["abort t1"; 2], "{decisions:?}");
    assert!(reader.is_safe());
}

#[test]
fn a_step_in_a_story_passes_over_heartbeats_and_says_when_nothing_else_follows() {
    let mut reader = Reader::of_file(&json!({
        "version": 1, "protocol": "raft", "nodes": 5, "seed": 1, "until": "1520ms",
        "network": { "latency": { "uniform": { "min": "10ms", "max": "30ms" } }, "cut_rule": "in-flight" },
        "workload": { "clients": 2, "count": 0, "every": "400ms", "ops": [{ "op": "get x" }] },
        "script": [
            { "at": "518ms", "do": "partition", "groups": [["C", "E", "c1"], ["A", "B", "D", "c2"]] },
            { "at": "530ms", "do": "op", "client": "c1", "op": "put x 1", "node": "C" },
            { "at": "1100ms", "do": "op", "client": "c2", "op": "put x 2", "node": "B" },
            { "at": "1400ms", "do": "heal" },
        ],
    }));
    reader.press(DocumentAction::WantStory(true));
    reader.press(DocumentAction::Go(Key::end_of(Ns::ms(1300))));

    let (before, _) = reader.doc.place();
    reader.press(DocumentAction::Step);
    assert_eq!(reader.doc.now.at, Ns::ms(1400));
    assert!(reader.doc.place().0 > before + 7);

    let is_over = |reader: &Reader| reader.caption().contains("Only routine messages follow");
    reader.step_until(is_over);
    assert_eq!(reader.doc.banners.trouble, None);
    reader.press(DocumentAction::StepBack);
    assert!(!is_over(&reader));
}

#[test]
fn to_end_stops_playing_after_the_last_event_and_to_start_before_the_first() {
    let mut reader = Reader::at("raft?t=300ms&until=1s");
    reader.press(DocumentAction::TogglePlay);
    reader.press(DocumentAction::ToEnd);
    let (passed, events) = reader.doc.place();
    assert_eq!((reader.doc.now, passed, reader.doc.playback.playing), (Key::end_of(Ns::s(1)), events, false));

    // The end moves when the run grows.
    reader.press(DocumentAction::Reach(Ns::s(2)));
    reader.press(DocumentAction::ToEnd);
    assert!(reader.doc.now.at >= Ns::s(2));

    reader.press(DocumentAction::ToStart);
    assert_eq!(reader.doc.place().0, 0);
}
