//! The change that *Both endings* compares, and how far it plays the two runs.

use lightcone_sim::order::Key;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_web_state::doc::DocumentAction;
use serde_json::Value;

use crate::reader::{A, B, Reader, assert_says};

fn call(reader: &mut Reader, op: &str, server: NodeId) {
    reader.press(DocumentAction::Call { op: op.to_owned(), server, is_still: true });
}

/// The sentence, and the last heading of each run.
fn endings(reader: &Reader, patch: &Value) -> (String, [String; 2]) {
    let endings = reader.doc.run.endings(patch).unwrap();
    let after = reader.doc.run.session();
    let last = [(0, &*endings.before), (1, &*after)].map(|(run, session)| {
        endings.stories[run].episodes(endings.rests[run]).last().unwrap().heading(session).title
    });
    (endings.sentence.clone(), last)
}

#[test]
fn a_recovery_ends_the_blocking_that_the_crash_has_caused() {
    let mut reader = Reader::at("2pc?quiet&seed=4&p.phases=true");
    call(&mut reader, "run", A);
    reader.press(DocumentAction::Go(Key::end_of(Ns::ms(37))));
    reader.act(Action::Crash { node: A });
    reader.read_on();
    reader.act(Action::Recover { node: A });

    let changes = reader.doc.changes();
    let (sentence, last) = endings(&reader, &changes[0].1);
    assert_eq!(last, ["B and C are blocked on t1", "B and C abort t1"]);
    assert_says(&sentence, "Without the change, at 10.000 s B and C still wait for A, which is down.");

    assert_says(&changes[1].0, "A crashes");
    assert_says(&endings(&reader, &changes[1].1).0, "Before: A commits t1");
}

#[test]
fn the_last_fault_comes_before_the_calls_that_have_shown_its_effect() {
    let mut reader = Reader::at("lww?quiet");
    reader.act(Action::clock(B, Some(1_000_000_000), None));
    for (op, server) in [("put x 1", B), ("put x 2", A), ("get x", A)] {
        call(&mut reader, op, server);
        reader.read_on();
    }

    let changes = reader.doc.changes();
    assert_says(&changes[0].0, "Clock of B");
    assert_says(&changes[1].0, "read x");
    assert_says(&endings(&reader, &changes[0].1).0, "A drops x=2");
}

#[test]
fn a_found_violation_is_compared_with_its_own_schedule() {
    let found =
        Reader::of_example("raft", "Figure 8: counted as committed, and overwritten").doc.scenario.clone();
    let mut reader = Reader::at("raft?quiet&p.variant=commit-older-term");
    let saved = lightcone_sim::ask::patch_between(&found, &reader.doc.scenario);
    reader.press(DocumentAction::Apply(Box::new((*found).clone())));

    for patch in [&reader.doc.changes()[0].1, &saved] {
        let (sentence, _) = endings(&reader, patch);
        assert!(sentence.starts_with("With the rule: x=1 is on a majority. Without the rule"), "{sentence}");
        assert_says(&sentence, ": B commits x=1.");
    }
}

#[test]
fn held_runs_are_not_told_as_ended() {
    let mut reader = Reader::at("raft?quiet");
    reader.act(Action::HoldAll { on: true });
    reader.act(Action::Crash { node: A });
    assert_says(&endings(&reader, &reader.doc.changes()[0].1).0, "Neither run is over");
}

#[test]
fn another_seed_is_no_change_to_compare() {
    let mut reader = Reader::at("raft?quiet");
    reader.press(DocumentAction::Apply(Box::new(Scenario { seed: 9, ..(*reader.doc.scenario).clone() })));
    assert_eq!(reader.doc.changes(), []);
}
