use lightcone_check::Model;
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry};
use lightcone_story::clients::{answers, can_violate};
use lightcone_story::script::Script;
use lightcone_story::*;
use lightcone_transactions::shards::Shards;

#[test]
fn a_transfer_between_two_shards_is_torn() {
    let seen = play::<Shards>(example::<Shards>("Somebody sees half of a transfer"));
    assert_eq!(answers(&seen).last().map(String::as_str), Some("r x 3, r y 2"), "{:?}", answers(&seen));
    let crash = play::<Shards>(example::<Shards>("The client crashes between two shards"));
    assert_eq!(answers(&crash).last().map(String::as_str), Some("r x 3, r y 2"), "{:?}", answers(&crash));
    assert!(seen.broken().is_empty() && crash.broken().is_empty());
}

#[test]
fn a_shard_goes_on_when_its_leader_crashes_and_the_other_shard_does_not_notice() {
    let op =
        |client: u16, op: &str| Action::Op { client: NodeId::client(client), op: op.to_owned(), node: None };
    let mut scenario = quiet::<Shards>();
    scenario.workload.clients = 2;
    let script = [
        (Ns::ms(200), op(0, "txn w x 1")),
        (Ns::ms(300), Action::Crash { node: NodeId::server(0) }),
        (Ns::ms(310), op(0, "txn r x, w x +1")),
        (Ns::ms(310), op(1, "txn w y 5")),
    ];
    let story = play::<Shards>(with_script(scenario, script));
    assert_eq!(answers(&story), ["w x 1", "r x 1, w x 2", "w y 5"]);
    let trace = story.session().trace();
    let took: Vec<Ns> = trace
        .ops()
        .filter_map(|op| {
            let at = |index| {
                let id = lightcone_sim::ids::EventId { node: op.id.client, index };
                trace.event(id).map(|event| event.at())
            };
            Some(at(op.returned?)?.since(at(op.invoked)?))
        })
        .collect();
    // Two round trips: client to leader, and leader to followers.
    assert_eq!((took[0], took[2]), (Ns::ms(40), Ns::ms(40)));
    assert!(took[1] > Ns::ms(200), "{took:?}");
}

#[test]
fn transactions_across_shards_are_not_serializable() {
    let ops = ["txn append x {c}{n}, append y {c}{n}", "txn r x, r y"];
    assert!(can_violate::<Shards>(Shards::scenario(None), &ops, Model::Serializable));
}

/// A leads x's shard, and is cut off from B and C. c2 writes at the new leader, and then c1 reads from A.
fn read_from_the_old_leader(variant: &str) -> Vec<String> {
    let mut scenario = with(quiet::<Shards>(), "variant", variant);
    scenario.workload.clients = 2;
    let op =
        |client: u16, op: &str| Action::Op { client: NodeId::client(client), op: op.to_owned(), node: None };
    let cut = |from: NodeId, to: NodeId| Action::Cut { from, to, until: None };
    let (a, c2) = (NodeId::server(0), NodeId::client(1));
    let mut script = vec![(Ns::ms(100), op(0, "txn w x 1"))];
    for other in [NodeId::server(1), NodeId::server(2), c2] {
        script.extend([(Ns::ms(300), cut(a, other)), (Ns::ms(300), cut(other, a))]);
    }
    script.extend([(Ns::ms(900), op(1, "txn w x 2")), (Ns::ms(2_500), op(0, "txn r x"))]);
    let story = play::<Shards>(with_script(scenario, script));
    assert!(story.broken().is_empty());
    answers(&story)
}

#[test]
fn a_deposed_leader_must_not_read_at_once() {
    assert_eq!(read_from_the_old_leader("correct"), ["w x 1", "r x 2", "w x 2"]);
    assert_eq!(read_from_the_old_leader("read-at-once"), ["w x 1", "r x 1", "w x 2"]);
}

/// The second write finds x = 1 already. It must still be logged, or a late duplicate of it would overwrite x = 2.
#[test]
fn a_group_logs_a_write_that_changes_nothing() {
    const C1: NodeId = NodeId::client(0);
    const C2: NodeId = NodeId::client(1);
    let mut script = Script::new(ProtocolEntry::of::<Shards>(), 3);
    script.op(200, C1, "txn w x 1", A);
    script.op(400, C1, "txn w x 1", A);
    let request = script.hold(405, C1, A, "run");
    script.op(3_000, C2, "txn w x 2", A);
    script.release(3_200, request);
    script.op(3_400, C2, "txn r x", A);
    assert_eq!(answers(&script.play(4_000)), ["w x 1", "w x 1", "w x 2", "r x 2"]);
}

#[test]
fn headings_tell_of_a_torn_transfer() {
    let story = play::<Shards>(example::<Shards>("The client crashes between two shards"));
    assert_eq!(
        story.headings()[7..],
        [
            "x1 commits c1's part: x is 3",
            "transfer 7 from x to y is cut short: c1 has crashed",
            "x1 serves c2's read: x is 3",
            "y2 serves c2's read: y is 2"
        ]
    );
}
