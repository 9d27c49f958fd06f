use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry};
use lightcone_story::script::Script;
use lightcone_story::*;
use lightcone_transactions::percolator::Percolator;
use lightcone_transactions::spanner::Spanner;
use lightcone_transactions::two_phase_commit::TwoPhaseCommit;

const C1: NodeId = NodeId::client(0);

#[test]
fn a_participant_shows_its_lock_until_it_knows_the_decision_even_while_it_is_down() {
    let mut script = Script::new(ProtocolEntry::of::<TwoPhaseCommit>(), 3);
    script.op(100, C1, "run", A);
    script.restart(145, C, 400);
    let story = script.play(1_000);
    assert_eq!(story.drawn(A, Ns::ms(145), "votes"), ["0 of 2"]);
    assert_eq!(story.drawn(A, Ns::ms(155), "votes"), ["2 of 2"]);
    assert_eq!(story.drawn(B, Ns::ms(155), "locks"), ["[locked t1]"]);
    assert_eq!(story.drawn(B, Ns::ms(300), "locks"), [""; 0]);
    assert_eq!(story.drawn(C, Ns::ms(300), "locks"), ["[locked t1]"]);
    assert_eq!(story.drawn(C, Ns::s(1), "decision"), ["commit t1"]);
}

#[test]
fn a_tablet_shows_the_locks_of_a_client_that_crashed_before_its_commit_point() {
    let mut script = Script::new(ProtocolEntry::of::<Percolator>(), 3);
    script.op(0, C1, "txn w x 10, w y 2", A);
    script.op(200, C1, "txn r x, r y, w x -7, w y +7", A);
    script.act(315, Action::Crash { node: C1 });
    let story = script.play(400);
    assert_eq!(story.drawn(B, Ns::ms(400), "columns"), ["x=3 @3|primary|", "x=10 @1||@2"]);
    assert_eq!(story.drawn(C, Ns::ms(400), "columns"), ["y=9 @3|see x|", "y=2 @1||@2"]);
}

#[test]
fn spanner_shows_a_write_only_after_its_commit_wait() {
    let mut script = Script::new(ProtocolEntry::of::<Spanner>(), 3);
    script.0.clocks = serde_json::from_str(r#"{ "A": { "uncertainty": 80000000 } }"#).unwrap();
    script.op(300, C1, "txn w x 1", A);
    let story = script.play(600);
    let shown = |node, ms, name| story.drawn(node, Ns::ms(ms), name).len();
    assert_eq!(
        [shown(A, 400, "commit wait"), shown(B, 400, "commit wait"), shown(A, 400, "items")],
        [1, 0, 0]
    );
    assert_eq!([shown(A, 500, "commit wait"), shown(A, 500, "items")], [0, 1]);
}
