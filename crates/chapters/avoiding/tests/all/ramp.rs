use lightcone_avoiding::ramp::Ramp;
use lightcone_sim::ids::MsgId;
use lightcone_sim::{Action, NodeId, Ns};
use lightcone_story::clients::answers;
use lightcone_story::*;

const ATOMIC_READS: &str = "atomic reads";
const BETWEEN: &str = "A read comes between two commits";

#[test]
fn who_sees_half_of_a_transaction_fetches_the_rest() {
    for algorithm in ["fast", "small"] {
        let story = play::<Ramp>(with(example::<Ramp>(BETWEEN), "algorithm", algorithm));
        assert_eq!(answers(&story), ["w x 1, w y 1", "r x 1, r y 1"], "{algorithm}");
        assert!(story.broken().is_empty(), "{:?}", story.findings());
    }
    let story = play::<Ramp>(with(example::<Ramp>(BETWEEN), "variant", "one-round"));
    assert_eq!(answers(&story), ["w x 1, w y 1", "r x 1, r y nil"]);
    assert_eq!(story.broken(), [ATOMIC_READS]);
}

#[test]
fn a_read_takes_one_round_unless_something_was_missed_and_small_always_takes_two() {
    let rounds = |algorithm: &str| {
        let op = |ms, client, op: &str| {
            (Ns::ms(ms), Action::Op { client: NodeId::client(client), op: op.to_owned(), node: None })
        };
        let script = [op(100, 0, "txn w x 1, w y 1"), op(300, 1, "txn r x, r y")];
        let story = play::<Ramp>(with(with_script(quiet::<Ramp>(), script), "algorithm", algorithm));
        story.labels_of("get").len() + story.labels_of("get again").len()
    };
    assert_eq!((rounds("fast"), rounds("small")), (2, 4));
}

#[test]
fn a_reader_waits_for_no_writer() {
    let op = |ms, client, op: &str| {
        (Ns::ms(ms), Action::Op { client: NodeId::client(client), op: op.to_owned(), node: None })
    };
    // Cut off c1 when only one of its two writes is committed.
    let mut scenario = example::<Ramp>(BETWEEN);
    scenario.script.truncate(2);
    let groups = vec![vec![A, B, NodeId::client(1)], vec![NodeId::client(0)]];
    let cut = (Ns::ms(131), Action::Partition { groups, until: None, one_way: false });
    let story = play::<Ramp>(with_script(scenario, [cut, op(200, 1, "txn r x, r y")]));
    assert_eq!(answers(&story), ["nothing yet", "r x 1, r y 1"]);
}

fn call(ms: u64, client: u16, op: &str) -> (Ns, Action) {
    (Ns::ms(ms), Action::Op { client: NodeId::client(client), op: op.to_owned(), node: None })
}

fn late(message: MsgId, from: u64, until: u64) -> [(Ns, Action); 2] {
    [(Ns::ms(from), Action::Hold { message }), (Ns::ms(until), Action::Deliver { message })]
}

#[test]
fn a_late_answer_to_an_earlier_read_does_not_fracture_the_next() {
    // B's answer to c2's first read arrives during the second. The third read starts as soon as the second ends.
    let read = |ms| call(ms, 1, "txn r x, r y");
    let calls = [call(100, 0, "txn w x 1, w y 1"), read(200), read(500), read(501)];
    let scenario = with_script(with_script(quiet::<Ramp>(), calls), late(MsgId::new(B, 3), 215, 505));
    let story = play::<Ramp>(scenario.clone());
    assert_eq!(answers(&story)[2], "r x 1, r y 1");
    assert!(story.broken().is_empty(), "{:?}", story.findings());

    let story = play::<Ramp>(with(scenario, "variant", "late-answer-counts"));
    assert_eq!(answers(&story)[2], "r x 1, r y nil");
    assert_eq!(story.broken(), [ATOMIC_READS]);
}

#[test]
fn a_late_answer_to_an_earlier_write_does_not_stall_the_next() {
    let calls = [call(100, 0, "txn w x 1"), call(400, 0, "txn w x 2"), call(2_000, 0, "txn r x")];
    let scenario = with_script(with_script(quiet::<Ramp>(), calls), late(MsgId::new(A, 1), 115, 405));
    assert_eq!(answers(&play::<Ramp>(scenario.clone())), ["w x 1", "w x 2", "r x 2"]);
    assert_eq!(answers(&play::<Ramp>(with(scenario, "variant", "late-answer-counts")))[2], "r x 1");
}

#[test]
fn the_story_shows_a_reader_fetch_the_rest_of_a_write() {
    let story = play::<Ramp>(example::<Ramp>(BETWEEN));
    let headings = story.headings();
    for words in ["c2 has part of a write: it asks again for y", "prepared, not yet committed"] {
        assert!(headings.iter().any(|heading| heading.contains(words)), "{words}: {headings:?}");
    }
}
