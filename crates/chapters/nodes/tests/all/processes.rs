//! Actors never wait for a receiver, a rendezvous does, and a channel can be a value.

use lightcone_nodes::processes::Processes;
use lightcone_sim::ids::MsgId;
use lightcone_sim::{Action, Ns, ProtocolEntry};
use lightcone_story::*;

const END: Ns = Ns::ms(300);

fn run(nodes: u16, send: &str, programs: &str) -> Played {
    play::<Processes>(with(with(Processes::scenario(Some(nodes)), "send", send), "programs", programs))
}

#[test]
fn only_a_rendezvous_makes_the_sender_wait_for_a_busy_receiver() {
    let programs = "send B job; work 100ms, receive x";
    assert_eq!(run(2, "mailbox", programs).role(A, Ns::ms(1)), Some("done"));
    let story = run(2, "rendezvous", programs);
    assert_eq!([119, 120].map(|ms| story.role(A, Ns::ms(ms))), [Some("sends"), Some("done")]);
}

#[test]
fn senders_in_a_cycle_deadlock_only_in_a_rendezvous() {
    let cycle = "send B a, receive x; send C b, receive x; send A c, receive x";
    assert_eq!(run(3, "rendezvous", cycle).broken(), ["no deadlock of senders"]);
    let actors = run(3, "mailbox", cycle);
    assert!(actors.broken().is_empty());
    assert_eq!(actors.field(A, END, "variable"), ["x=c"]);
    // C receives before it sends, which breaks the cycle. A sender whose "taken" reply is still in flight must not
    // count as deadlocked.
    let mended = run(3, "rendezvous", "send B a, receive x; send C b, receive x; receive x, send A c");
    assert!(mended.broken().is_empty());
    assert_eq!([A, B, C].map(|node| mended.role(node, END)), [Some("done"); 3]);
}

#[test]
fn a_process_sends_on_a_channel_that_it_has_received() {
    let story = play::<Processes>(example::<Processes>("Channels as values"));
    assert_eq!(story.field(C, END, "variable"), ["y=hello"]);
    assert!(run(3, "mailbox", "send B milk; receive x, send x hello").noted(B, "milk is no channel"));
}

#[test]
fn a_duplicate_is_received_once() {
    let mut scenario = with(Processes::scenario(None), "programs", "send B a; receive x, receive y");
    scenario.network.duplicate_ppm = 1_000_000;
    assert_eq!(play::<Processes>(scenario).field(B, END, "variable"), ["x=a"]);
}

#[test]
fn a_wrong_instruction_is_named() {
    let scenario = with(Processes::scenario(None), "programs", "send B");
    let error = open_with(&ProtocolEntry::of::<Processes>(), scenario).err().unwrap();
    assert!(error.contains("`send B` in `programs` is no instruction"), "{error}");
}

/// Each case has a fault script, and the expected final roles of A and B followed by B's variables. No case is a
/// deadlock of senders.
#[test]
fn late_and_lost_messages_and_restarts() {
    let (two, cycle) = ("send B a, send B b; receive x, receive y", "send B a; work 50ms, send A b");
    let (value, taken) = (MsgId::new(A, 1), MsgId::new(B, 1));
    let late = |message| vec![(1, Action::Hold { message }), (100, Action::Release { message })];
    let restart = |node| vec![(30, Action::Crash { node }), (35, Action::Recover { node })];
    let cases = [
        ("mailbox", two, late(value), "done done x=b y=a"),
        ("rendezvous", two, late(value), "done done x=a y=b"),
        ("rendezvous", two, vec![(25, Action::Drop { message: taken })], "sends receives x=a"),
        // A duplicate acknowledgement of the first send does not complete the second.
        (
            "rendezvous",
            "send B a, send B b; receive x",
            vec![(30, Action::Duplicate { message: taken })],
            "sends done x=a",
        ),
        ("rendezvous", cycle, vec![(30, Action::Crash { node: A })], "down sends "),
        ("rendezvous", cycle, restart(B), "sends sends "),
        ("mailbox", "send B a; receive x, receive y", restart(A), "done receives x=a"),
    ];
    for (send, programs, script, expected) in cases {
        let scenario = with(with(Processes::scenario(None), "send", send), "programs", programs);
        let story =
            play::<Processes>(with_script(scenario, script.into_iter().map(|(ms, it)| (Ns::ms(ms), it))));
        let roles = [A, B].map(|node| story.role(node, END).unwrap_or("down")).join(" ");
        assert_eq!(format!("{roles} {}", story.field(B, END, "variable").join(" ")), expected);
        assert!(story.broken().is_empty(), "{expected}");
    }
}

#[test]
fn a_deadlock_names_only_the_processes_in_the_cycle() {
    assert_eq!(run(2, "rendezvous", "send A a, receive x").findings(), ["A waits for A."]);
    let with_tail = run(3, "rendezvous", "send B a; send C b; work 50ms, send B c");
    assert_eq!(with_tail.findings(), ["B waits for C, which waits for B."]);
}

#[test]
fn the_story_shows_a_value_wait_in_a_mailbox() {
    let story = play::<Processes>(Processes::scenario(None));
    let headings = story.headings();
    for words in ["ping waits at B: B is not receiving", "B receives ping and sends pong to A"] {
        assert!(headings.iter().any(|heading| heading.contains(words)), "{words}: {headings:?}");
    }
}
