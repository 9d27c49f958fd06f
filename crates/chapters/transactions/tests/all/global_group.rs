use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::clients::{answers, cut};
use lightcone_story::hunted::{failure, unjudged};
use lightcone_story::*;
use lightcone_transactions::global_group::GlobalGroup;

const TRANSFER: &str = "txn r x, w x -7, r y, w y +7";

fn op(ms: u64, client: u16, op: &str) -> (Ns, Action) {
    (Ns::ms(ms), Action::Op { client: NodeId::client(client), op: op.to_owned(), node: None })
}

/// x is 10, and at 300 ms c1 moves 7 to y.
fn transfer(also: impl IntoIterator<Item = (Ns, Action)>) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(4), ..quiet::<GlobalGroup>() };
    scenario.workload.clients = 2;
    with_script(scenario, [op(100, 0, "txn w x 10"), op(300, 0, TRANSFER)].into_iter().chain(also))
}

#[test]
fn a_transfer_happens_once_and_whole_whichever_leader_crashes_when() {
    for leader in [0, 4, 8].map(NodeId::server) {
        for ms in (305..450).step_by(20) {
            let crash = (Ns::ms(ms), Action::Crash { node: leader });
            let story = play::<GlobalGroup>(transfer([crash, op(2_500, 1, "txn r x, r y")]));
            assert_eq!(answers(&story)[2], "r x 3, r y 7", "{leader} at {ms} ms");
        }
    }
}

#[test]
fn a_shard_that_does_not_stop_loses_a_deposit() {
    let scenario = example::<GlobalGroup>("One deposit waits for a transfer");
    let last = |variant| answers(&play::<GlobalGroup>(with(scenario.clone(), "variant", variant))).pop();
    assert_eq!(last("correct").as_deref(), Some("r x 4"));
    assert_eq!(last("no-hold").as_deref(), Some("r x 3"));
}

#[test]
fn more_shards_do_not_speed_up_transactions_across_shards() {
    for nodes in [9, 15] {
        let usual = GlobalGroup::scenario(Some(nodes));
        let mut scenario =
            Scenario { until: Ns::ms(1_250), nodes, names: usual.names, ..quiet::<GlobalGroup>() };
        scenario.workload.clients = 20;
        let story =
            play::<GlobalGroup>(with_script(scenario, (0..20).map(|client| op(200, client, TRANSFER))));
        // Five round trips of 20 ms each: two to the shards, two within them, and one within the global group.
        assert_eq!(story.answers().iter().flatten().count(), 10, "{nodes} servers");
    }
}

/// Asserts that c1's transfer and c2's deposit and transfer each apply exactly once, despite the faults in `trouble`.
/// Written values are unique, so that the checker can identify the writes of an unanswered transfer.
fn assert_all_count_once(trouble: &[(Ns, Action)]) {
    let later = [
        op(345, 1, "txn r x, w x +2"),
        op(350, 1, "txn r x, w x -1, r y, w y +1"),
        op(3_000, 1, "txn r x, r y"),
    ];
    let story = play::<GlobalGroup>(transfer(later.into_iter().chain(trouble.iter().cloned())));
    assert_eq!((answers(&story)[4].as_str(), failure(&story)), ("r x 4, r y 8", None), "{trouble:?}");
}

#[test]
fn a_leader_that_is_deposed_or_restarts_during_a_transfer_repeats_nothing() {
    for (node, ms) in
        [0, 8].into_iter().flat_map(|node| [335, 355, 375, 395].map(|ms| (NodeId::server(node), ms)))
    {
        let group = (0..3).map(|index| NodeId::server(node.number() / 3 * 3 + index));
        let others: Vec<_> = group.filter(|&other| other != node).collect();
        let (at, back) = (Ns::ms(ms), Ns::ms(1_800));
        // The leader is cut off from its own group, but still reaches all other nodes.
        assert_all_count_once(&[cut(ms, [&[node], &others], 1_800)]);
        assert_all_count_once(&[(at, Action::Pause { node, vm: false }), (back, Action::Resume { node })]);
        assert_all_count_once(&[(at, Action::Crash { node }), (at + Ns::ms(2), Action::Recover { node })]);
    }
}

/// Delivers a duplicate of each message of c1's transfer, either while the shards are paused for c2's transfer or
/// afterwards.
#[test]
#[ignore = "slow"]
fn slow_an_old_message_of_one_transfer_does_not_disturb_the_next() {
    let calm = play::<GlobalGroup>(Scenario { until: Ns::ms(420), ..transfer([]) });
    for (message, record) in calm.session().trace().messages() {
        let (sent, kind) = (record.sent.0, calm.session().message(message).unwrap().kind);
        if sent >= Ns::ms(300) && ["run", "hold", "held", "apply", "applied", "done"].contains(&kind) {
            for ms in [425, 445, 700] {
                assert_all_count_once(&[(Ns::ms(ms), Action::Duplicate { message })]);
            }
        }
    }
}

#[test]
fn a_transfer_survives_the_restart_of_all_servers_or_of_its_client() {
    for nodes in [(0..9).map(NodeId::server).collect(), vec![NodeId::client(0)]] {
        let restart =
            |&node| [(Ns::ms(375), Action::Crash { node }), (Ns::ms(400), Action::Recover { node })];
        assert_all_count_once(&nodes.iter().flat_map(restart).collect::<Vec<_>>());
    }
}

/// c1's unanswered transfer writes x = 3, and so does c2's transfer.
#[test]
fn a_value_that_an_unanswered_transfer_may_have_written_too_raises_no_alarm() {
    let story = play::<GlobalGroup>(transfer([
        (Ns::ms(375), Action::Crash { node: NodeId::client(0) }),
        op(500, 1, "txn r x, w x +1"),
        op(700, 1, "txn r x, w x -1, r y, w y +1"),
        op(3_000, 1, "txn r x, r y"),
    ]));
    assert_eq!((answers(&story)[4].as_str(), failure(&story)), ("r x 3, r y 8", None));
}

/// c1's unanswered transfer writes x = 10, the value from before c2's deposit.
#[test]
fn an_overwritten_value_that_an_unanswered_transfer_writes_again_raises_no_alarm() {
    let story = play::<GlobalGroup>(transfer([
        op(200, 1, "txn r x, w x +7"),
        (Ns::ms(375), Action::Crash { node: NodeId::client(0) }),
        op(3_000, 1, "txn r x, r y"),
    ]));
    assert_eq!((answers(&story)[3].as_str(), failure(&story)), ("r x 10, r y 7", None));
}

/// c1's transfer never arrives, and c2's writes the same values that c1's would have.
#[test]
fn a_read_that_an_earlier_write_explains_is_judged_despite_an_unanswered_transfer() {
    let others: Vec<_> = (0..9).map(NodeId::server).collect();
    let lost = cut(290, [&[NodeId::client(0)], &others], 4_000);
    let story = play::<GlobalGroup>(transfer([lost, op(500, 1, TRANSFER), op(3_000, 1, "txn r x, r y")]));
    assert_eq!(answers(&story)[3], "r x 3, r y 7");
    assert_eq!((failure(&story), unjudged(&story)), (None, None));
}

#[test]
fn a_transfer_that_aborts_writes_nothing_and_frees_the_shards() {
    let story = play::<GlobalGroup>(transfer([
        op(500, 1, "txn w x 0, w y 0, abort"),
        op(500, 1, "txn r x"),
        op(500, 1, "txn r y"),
    ]));
    assert_eq!(answers(&story)[3..], ["r x 3", "r y 7"]);
}

#[test]
fn without_the_global_group_a_shard_serves_unless_it_is_held() {
    for (ms, read) in [(305, "r x 10"), (335, "nothing yet")] {
        let crashes = (6..9).map(|node| (Ns::ms(ms), Action::Crash { node: NodeId::server(node) }));
        assert_eq!(answers(&play::<GlobalGroup>(transfer(crashes.chain([op(500, 1, "txn r x")]))))[2], read);
    }
}

#[test]
fn headings_tell_of_a_deposit_that_waits() {
    let story = play::<GlobalGroup>(example::<GlobalGroup>("One deposit waits for a transfer"));
    let is_setup = |heading: &String| heading.contains(" leads ballot ") || heading.contains(" is ready");
    assert_eq!(
        story.headings().into_iter().skip_while(is_setup).collect::<Vec<_>>(),
        [
            "x1 runs c1's transaction on one shard",
            "x1 holds its shard, and so does y2",
            "G3 runs c1's transaction: it changes x=3, y=7",
            "c2 waits at x1: the shard is held",
            "x1 applies the result and runs c2's transaction",
            "x1 runs c2's transaction on one shard"
        ]
    );
}
