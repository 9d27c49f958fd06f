use lightcone_check::Model;
use lightcone_sim::ids::EventId;
use lightcone_sim::scenario::WeightedOp;
use lightcone_sim::{Action, NodeId, Ns};
use lightcone_story::clients::{answers, can_violate, cut};
use lightcone_story::*;
use lightcone_transactions::single_writer::SingleWriter;

const C1: NodeId = NodeId::client(0);
const C2: NodeId = NodeId::client(1);

fn op(ms: u64, client: NodeId, op: &str) -> (Ns, Action) {
    (Ns::ms(ms), Action::Op { client, op: op.to_owned(), node: None })
}

fn delays(story: &Played) -> Vec<Ns> {
    let trace = story.session().trace();
    let at = |client, index| trace.event(EventId { node: client, index }).map(|event| event.at());
    let delay = |call: &lightcone_sim::trace::OpRecord| {
        Some(at(call.id.client, call.returned?)?.since(at(call.id.client, call.invoked)?))
    };
    trace.ops().filter_map(delay).collect()
}

#[test]
fn a_reader_answers_from_its_memory_and_a_writer_needs_three_steps() {
    let script = [op(500, C1, "txn r x, w x +1"), op(700, C2, "txn r x"), op(800, C2, "txn r x, w x +1")];
    let story = play::<SingleWriter>(with_script(quiet::<SingleWriter>(), script));
    assert_eq!(answers(&story), ["r x nil, w x 1", "r x 1", "r x 1, w x 2"]);
    // To the writer, to the storage and back, to the client: 10 ms each.
    assert_eq!(delays(&story), [Ns::ms(40), Ns::ZERO, Ns::ms(40)]);
}

#[test]
fn whoever_is_cut_off_reads_what_it_has_unless_it_must_be_new() {
    let script =
        [cut(500, [&[A, B, C, C1], &[C2]], 2_000), op(600, C1, "txn w x 1"), op(1_000, C2, "txn r x")];
    let scenario = with_script(quiet::<SingleWriter>(), script);
    let story = play::<SingleWriter>(scenario.clone());
    assert_eq!((answers(&story), delays(&story)[1]), (vec!["w x 1".into(), "r x nil".into()], Ns::ZERO));
    let story = play::<SingleWriter>(with(scenario, "sync", true));
    assert_eq!(answers(&story), ["w x 1", "r x 1"]);
    assert!(delays(&story)[1] > Ns::s(1));
}

#[test]
fn more_clients_do_not_make_the_writer_faster() {
    let written = |clients: u32| {
        let mut scenario = with(quiet::<SingleWriter>(), "work", Ns::ms(50).0);
        scenario.workload.clients = clients as _;
        scenario.workload.every = Ns::ms(20);
        scenario.workload.ops = vec![WeightedOp { op: "txn r x, w x +1".to_owned(), weight: 1 }];
        delays(&play::<SingleWriter>(scenario)).len()
    };
    let (one, three, six) = (written(1), written(3), written(6));
    assert!(one + 10 < three, "{one} and {three}: one client alone also waits for messages, and thinks");
    assert!(six.abs_diff(three) <= 2, "{three} and {six}");
    // Each transaction takes 50 ms to run and 20 ms to store.
    assert!(six <= 4_000 / 70, "{six}");
}

#[test]
fn readers_may_be_behind() {
    let ops = ["txn r x, append y {c}{n}", "txn r y, append x {c}{n}", "txn r x, r y"];
    assert!(can_violate::<SingleWriter>(SingleWriter::scenario(None), &ops, Model::StrictSerializable));
}

#[test]
fn another_server_takes_over_and_nothing_acknowledged_is_lost() {
    let story = play::<SingleWriter>(with_script(
        quiet::<SingleWriter>(),
        [
            op(500, C1, "txn w x 1"),
            (Ns::ms(600), Action::Crash { node: B }),
            op(700, C1, "txn r x, w x +1"),
            (Ns::ms(2_500), Action::Recover { node: B }),
            op(3_000, C2, "txn r x"),
        ],
    ));
    assert_eq!(answers(&story), ["w x 1", "r x 1, w x 2", "r x 2"]);
    assert_eq!((story.role(C, Ns::s(3)), story.role(B, Ns::s(3))), (Some("writer"), Some("standby")));
}

#[test]
fn the_story_tells_of_a_takeover() {
    let script = [(Ns::ms(100), Action::Crash { node: B }), op(1_500, C1, "txn w x 1")];
    let story = play::<SingleWriter>(with_script(quiet::<SingleWriter>(), script));
    assert_eq!(
        story.headings(),
        [
            "B becomes the writer: it starts from t=0, the stored version",
            "C tries to take over: it sees no heartbeat",
            "C becomes the writer: it starts from t=0, the stored version",
            "C runs c1's txn: the result is t=1, a new version",
            "A stores t=1: it follows t=0"
        ]
    );
}
