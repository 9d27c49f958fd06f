use super::*;

/// A's `Ask` to C is delayed. A leads ballot 2 and proposes x=1 for slot 2, which only B accepts. C leads ballot 3 and
/// chooses x=2 for that slot. Then C answers the old `Ask`.
fn overruled_leader(variant: &str) -> Played {
    let mut script = script("multi_paxos", 5).set("variant", variant).set("client_timeout", Ns::s(10).0);
    script.fire(50, C, "no leader heard");
    script.cut(195, C, A, 225);
    script.op(200, C1, "put x 0", C);
    let question = script.hold(285, A, C, "Ask");
    script.fire(400, A, "no leader heard");
    script.partition(500, &[A, B], &[D, E], 900);
    script.cut(500, C, A, 900);
    script.cut(500, C, B, 900);
    script.fire(600, C, "no leader heard");
    script.op(650, C2, "put x 1", A);
    script.op(700, C3, "put x 2", C);
    script.release(903, question);
    script.play(1_300)
}

#[test]
fn a_leader_that_learns_of_another_command_in_its_slot_gives_up() {
    assert_eq!(overruled_leader("overruled-leader-stays").broken(), ["one command a slot"]);
    let story = overruled_leader("correct");
    assert_eq!(story.findings(), Vec::<&str>::new());
    assert!(story.noted(A, "Another command was chosen in slot 2"));
    assert_eq!(story.field(B, Ns::ms(1_300), "state machine"), ["x=2"]);
}
