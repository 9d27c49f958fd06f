use lightcone_check::Model;
use lightcone_sim::ids::EventId;
use lightcone_sim::scenario::{ClockSpec, Latency};
use lightcone_sim::{Action, NodeId, Ns, Protocol, ProtocolEntry, Scenario};
use lightcone_story::clients::{answers, can_violate};
use lightcone_story::hunted::{hunt_of, keeps_its_promises};
use lightcone_story::*;
use lightcone_transactions::spanner::Spanner;

const EXTERNAL: &str = "external consistency";

#[test]
fn a_transfer_is_seen_as_a_whole() {
    let story = play::<Spanner>(example::<Spanner>("A transfer between two groups"));
    assert_eq!(answers(&story), ["w x 10, w y 2", "r x 10, r y 2, w x 3, w y 9"]);
    let crash = play::<Spanner>(example::<Spanner>("The coordinator's leader crashes"));
    let seen = answers(&crash).pop().unwrap();
    assert!(["r x 10, r y 2", "r x 3, r y 9"].contains(&seen.as_str()), "{:?}", answers(&crash));
    let behind = play::<Spanner>(example::<Spanner>("Reads in the past, at the nearest replica"));
    assert_eq!(answers(&behind)[2..], ["r x 10, r y 2", "r x 3, r y 9"]);
    for story in [story, crash, behind] {
        assert!(story.broken().is_empty(), "{:?}", story.findings());
    }
}

/// Returns the latency of a single-group write, with a clock uncertainty of `bound` ms.
fn takes(bound: u64, commit_wait: bool) -> Ns {
    let mut scenario = with(quiet::<Spanner>(), "commit_wait", commit_wait);
    for node in (0..6).map(NodeId::server).chain([NodeId::client(0)]) {
        scenario.clocks.insert(node, ClockSpec { uncertainty: Ns::ms(bound), ..ClockSpec::default() });
    }
    let op = Action::Op { client: NodeId::client(0), op: "txn w x 1".to_owned(), node: None };
    let story = play::<Spanner>(with_script(scenario, [(Ns::ms(500), op)]));
    let op = *story.session().trace().ops().next().unwrap();
    let at = |index| story.session().trace().event(EventId { node: NodeId::client(0), index }).unwrap().at();
    at(op.returned.unwrap()).since(at(op.invoked))
}

/// §4.2.1: the expected commit wait is at least twice the average clock uncertainty, and "is typically overlapped with
/// Paxos communication".
#[test]
fn commit_wait_is_hidden_behind_replication_unless_clocks_are_bad() {
    // Two round trips take 40 ms. The commit wait of 2 × 4 ms overlaps the 20 ms of replication.
    assert_eq!(takes(4, true), Ns::ms(40));
    assert_eq!(takes(4, false), Ns::ms(40));
    assert!(takes(25, true) > Ns::ms(70) && takes(25, true) < Ns::ms(72), "{}", takes(25, true));
    assert_eq!(takes(25, false), Ns::ms(40));
}

/// Returns the mean latency in ms of a transaction that writes to `participants` groups.
fn mean_with(participants: u16) -> f64 {
    let mut scenario = quiet::<Spanner>();
    scenario.nodes = 30;
    scenario.until = Ns::s(42);
    scenario.network.latency = Latency::Uniform { min: Ns::ms(1), max: Ns::ms(9) };
    let writes: Vec<String> =
        ('a'..='j').take(usize::from(participants)).map(|key| format!("w {key} 1")).collect();
    let op = |n: u64| {
        let op = format!("txn {}", writes.join(", "));
        (Ns::ms(1_000 + 200 * n), Action::Op { client: NodeId::client(0), op, node: None })
    };
    let story = play::<Spanner>(with_script(scenario, (0..200).map(op)));
    let trace = story.session().trace();
    let at = |index| trace.event(EventId { node: NodeId::client(0), index }).unwrap().at();
    let waits: Vec<Ns> = trace.ops().map(|op| at(op.returned.unwrap()).since(at(op.invoked))).collect();
    assert_eq!(waits.len(), 200);
    waits.iter().map(|wait| wait.0 as f64 / 1e6).sum::<f64>() / waits.len() as f64
}

/// The paper's Table 4: two groups take longer than one, but further groups add little.
#[test]
#[ignore = "heavy"]
fn heavy_many_participants_take_little_longer_than_two() {
    // Corbett et al., *Spanner* (OSDI 2012): the mean latency of two-phase commit is 17.0 ms with one participant.
    let one = mean_with(1);
    for (participants, published_ms) in [(2, 24.5), (5, 31.5), (10, 30.0)] {
        let (ours, theirs) = (mean_with(participants) / one, published_ms / 17.0);
        println!("{participants} participants: {ours:.2} times as long as one, published {theirs:.2}");
        assert!((ours / theirs - 1.0).abs() < 0.2, "{participants}: {ours:.2} and {theirs:.2}");
    }
}

#[test]
#[ignore = "slow"]
fn slow_reads_in_the_past_are_serializable() {
    let behind = with(Spanner::scenario(None), "behind", 200_000_000);
    keeps_its_promises(
        &ProtocolEntry::of::<Spanner>(),
        hunt_of(&ProtocolEntry::of::<Spanner>(), behind, &["behind"]),
        40,
    );
}

#[test]
fn reads_in_the_past_can_be_old() {
    let ops = ["txn r x, append y {c}{n}", "txn r y, append x {c}{n}", "txn r x, r y"];
    assert!(can_violate::<Spanner>(
        with(Spanner::scenario(None), "behind", 200_000_000),
        &ops,
        Model::StrictSerializable
    ));
}

/// Whether external consistency holds for two consecutive transactions in different groups. One leader's clock is 80 ms
/// fast, and the other's 80 ms slow.
fn one_after_the_other(bound: u64, commit_wait: bool) -> bool {
    let mut scenario = with(quiet::<Spanner>(), "commit_wait", commit_wait);
    for (leader, offset) in [(0, 80_000_000), (4, -80_000_000)] {
        let spec = ClockSpec { offset, uncertainty: Ns::ms(bound), ..ClockSpec::default() };
        scenario.clocks.insert(NodeId::server(leader), spec);
    }
    let op = |op: &str| Action::Op { client: NodeId::client(0), op: op.to_owned(), node: None };
    let script = [(Ns::ms(500), op("txn w x 1")), (Ns::ms(600), op("txn w y 1"))];
    let story = play::<Spanner>(with_script(scenario, script));
    assert_eq!(answers(&story), ["w x 1", "w y 1"]);
    !story.broken().contains(&EXTERNAL)
}

#[test]
fn without_its_clocks_external_consistency_is_lost() {
    assert!(one_after_the_other(80, true));
    assert!(!one_after_the_other(80, false), "nobody waits");
    assert!(!one_after_the_other(10, true), "the clocks are wrong by more than they believe");
}

#[test]
fn a_transaction_goes_on_after_a_commit_in_its_middle() {
    let op = |op: &str| Action::Op { client: NodeId::client(0), op: op.to_owned(), node: None };
    let script = [(Ns::ms(100), op("txn r x, r y, commit, wait 500ms, w x 3, w y 4"))];
    let story = play::<Spanner>(with_script(quiet::<Spanner>(), script));
    assert_eq!(answers(&story), ["r x nil, r y nil, w x 3, w y 4"]);
}

fn call(ms: u64, client: u16, op: &str) -> (Ns, Action) {
    (Ns::ms(ms), Action::Op { client: NodeId::client(client), op: op.to_owned(), node: None })
}

pub fn cut_off(ms: u64, nodes: Vec<NodeId>, clients: u16, until: Option<Ns>) -> (Ns, Action) {
    let all = (0..6).map(NodeId::server).chain((0..clients).map(NodeId::client));
    let rest = all.filter(|node| !nodes.contains(node)).collect();
    (Ns::ms(ms), Action::Partition { groups: vec![nodes, rest], until, one_way: false })
}

/// The leader A is cut off together with seven writing clients, so its proposals for seven log slots reach no follower.
/// The second leader fills the first of these slots, serves a read of z, and crashes. The third leader finds A's
/// proposals for the other slots, and has Paxos choose them.
pub fn chosen_late<P: Protocol>() -> Scenario {
    let mut scenario = Scenario { until: Ns::s(7), ..quiet::<P>() };
    scenario.workload.clients = 8;
    let side = (0..7).map(NodeId::client).chain([A]).collect();
    let writes = (0..).zip("xvtrpnz".chars());
    let writes = writes.map(|(client, key)| call(210 + u64::from(client), client, &format!("txn w {key} 1")));
    let script = [
        cut_off(200, side, 8, Some(Ns::ms(1_400))),
        call(400, 7, "txn r z, wait 3500ms, r z"),
        call(6_000, 7, "txn r z"),
    ];
    let scenario = with_script(with_script(scenario, writes), script);
    let (calm, at) = (play::<P>(scenario.clone()), Ns::ms(1_390));
    let node = [B, C].into_iter().find(|&node| calm.role(node, at) == Some("leader")).expect("B or C leads");
    with_script(scenario, [(at, Action::Crash { node })])
}

#[test]
fn an_old_leaders_commit_that_paxos_chooses_late_changes_no_snapshot() {
    let story = play::<Spanner>(chosen_late::<Spanner>());
    assert_eq!(answers(&story)[6..], ["w z 1", "r z nil, r z nil", "r z 1"]);
    assert!(story.broken().is_empty(), "{:?}", story.findings());
}

#[test]
fn a_deposed_leader_raises_no_false_alarm() {
    // The deposed leader A still has x = 1 when it assigns c2's commit a timestamp above c1's read.
    let script = [
        call(100, 0, "txn w x 1"),
        cut_off(200, vec![A, NodeId::client(1)], 2, None),
        call(1_000, 0, "txn w x 2"),
        call(2_500, 0, "txn r x"),
        call(2_800, 1, "txn w z 1"),
    ];
    let mut scenario = Scenario { until: Ns::s(3), ..quiet::<Spanner>() };
    scenario.workload.clients = 2;
    let story = play::<Spanner>(with_script(scenario, script));
    assert_eq!(answers(&story), ["w x 1", "w x 2", "r x 2", "nothing yet"]);
    assert!(story.broken().is_empty(), "{:?}", story.findings());
}

#[test]
fn headings_tell_of_a_wound_and_of_a_wait_for_a_lock() {
    let script = [
        call(100, 1, "txn r y, wait 30ms, w x 1"),
        call(110, 0, "txn r x, wait 200ms, w x 2"),
        call(165, 2, "txn r x, w y 3"),
    ];
    let story = play::<Spanner>(with_script(quiet::<Spanner>(), script));
    assert_eq!(
        story.headings()[3..10],
        [
            "y2 gives c2 a read lock on y",
            "x1 gives c1 a read lock on x",
            "c2 wounds c1: c1 is younger, loses its locks",
            "c3 waits for a lock: c2 holds x",
            "y2 votes yes on c2: prepare timestamp 40 ms",
            "x1 picks timestamp 190 ms for c2's commit",
            "x1 commits c2 at 190 ms and gives c3 its read lock"
        ]
    );
}
