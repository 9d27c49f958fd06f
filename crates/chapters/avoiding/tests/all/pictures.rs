use lightcone_avoiding::crdt::Crdt;
use lightcone_avoiding::swim::Swim;
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry};
use lightcone_story::script::Script;
use lightcone_story::*;

#[test]
fn a_removal_takes_only_the_tag_that_its_replica_has_seen() {
    let mut script = Script::new(ProtocolEntry::of::<Crdt>(), 3);
    script.op(100, NodeId::client(0), "add milk", A);
    script.partition(300, &[A, B], &[C], 800);
    script.op(400, NodeId::client(1), "add milk", C);
    script.op(500, NodeId::client(0), "remove milk", A);
    let story = script.play(3_000);
    assert_eq!(story.drawn(A, Ns::ms(300), "replica"), ["milk A:1"]);
    assert_eq!(story.drawn(A, Ns::ms(700), "replica"), [""; 0]);
    assert_eq!(story.drawn(A, Ns::s(3), "replica"), ["milk C:1"]);
}

#[test]
fn a_crashed_member_is_shown_as_suspected_and_then_as_dead() {
    let mut script = Script::new(ProtocolEntry::of::<Swim>(), 3);
    script.act(500, Action::Crash { node: C });
    let story = script.play(20_000);
    assert_eq!(story.drawn(A, Ns::ms(500), "suspects"), [""; 0]);
    assert_eq!(story.drawn(A, Ns::s(6), "suspects"), ["[C suspected]"]);
    assert_eq!(story.drawn(A, Ns::s(20), "suspects"), ["-C dead"]);
}
