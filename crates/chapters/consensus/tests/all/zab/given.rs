//! Runs that start from a given state.

use lightcone_consensus::zab::Zab;
use lightcone_sim::{Action, Ns, Run, Scenario};
use lightcone_story::hunted::failure;
use lightcone_story::{A, B, C, play, quiet, with, with_script};
use serde_json::Value;

use super::op;

fn given(start: &str) -> Scenario {
    with(quiet::<Zab>(), "start", start.parse::<Value>().unwrap())
}

#[test]
fn a_given_leader_serves_its_history_without_an_election() {
    let start = given(r#"{"A": {"role": "leader", "history": "x=1 x+=2"}, "B": {"history": "x=1"}}"#);
    let story = play::<Zab>(with_script(start, [(Ns::ms(500), op(0, "get x", C))]));

    // Only x=1 is on a quorum at first.
    assert_eq!(story.field(A, Ns::ZERO, "state machine"), ["x=1"]);
    assert_eq!(story.role(C, Ns::ZERO), Some("follower"));
    assert_eq!(story.answers(), [Some("12".to_owned())]);
    assert_eq!(story.field(A, Ns::s(2), "promised epoch"), ["1"]);
    assert_eq!(failure(&story), None);
}

#[test]
fn the_next_epoch_keeps_the_committed_write_and_drops_the_old_proposals() {
    let start = given(
        r#"{"A": {"epoch": 1, "history": "y=2 z=3"},
            "B": {"role": "leader", "epoch": 2, "history": "x=1"},
            "C": {"history": "x=1"}}"#,
    );
    let script = [(Ns(1), Action::Crash { node: B }), (Ns::s(2), Action::Recover { node: B })];
    let story = play::<Zab>(with_script(start, script));

    assert_eq!(story.role(A, Ns::ZERO), Some("looking"));
    assert_eq!(story.role(B, Ns::s(2)), Some("looking"));
    for node in [A, B, C] {
        assert_eq!(story.field(node, Ns::s(3), "state machine"), ["x=1"], "{node}");
    }
    assert_eq!(failure(&story), None);
}

#[test]
fn an_impossible_state_is_refused() {
    for (start, error) in [
        (r#"{"A": {"history": "x=1"}}"#, "exactly one leader"),
        (r#"{"A": {"role": "leader"}, "B": {"role": "leader"}}"#, "exactly one leader"),
        (r#"{"A": {"role": "leader", "epoch": 0}}"#, "A's epoch: expected an epoch from 1"),
        (r#"{"A": {"role": "leader"}, "B": {"epoch": 2}}"#, "A leads the latest epoch"),
        (
            r#"{"A": {"role": "leader"}, "B": {"epoch": 0}, "C": {"epoch": 0}}"#,
            "A needs 2 servers in epoch 1",
        ),
        (r#"{"A": {"role": "leader"}, "B": {"history": "x=1"}}"#, "B's history: it must be a prefix of A's"),
        (r#"{"A": {"role": "leader"}, "B": {"epoch": 0, "history": "x=1"}}"#, "epoch 0 has no leader"),
        (r#"{"A": {"role": "leader", "history": "x?"}}"#, "A's history: expected a write such as"),
        (r#"{"A": {"role": "leader", "history": "1:x=1"}}"#, "a write without its epoch"),
    ] {
        let refusal = Run::<Zab>::start(given(start)).err().unwrap().to_string();
        assert!(refusal.contains(error), "{refusal}");
    }
}
