//! Tests of highly available transactions: under partitions, each guarantee holds, the next stronger one does not, and
//! every call is answered.

use lightcone_check::{Data, Model, Question, judge};
use lightcone_consistency::hat::Hat;
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::*;

use super::{C1, C2, ask, cut_off, history};

const SEEDS: u64 = 200;

fn restless(guarantee: &str, ops: &[&str], seed: u64) -> Scenario {
    let mut scenario = with(quiet::<Hat>(), "guarantee", guarantee);
    let mut dice = Dice::new(seed);
    (scenario.seed, scenario.until) = (seed, Ns::s(6));
    scenario.network.latency = Latency::Uniform { min: Ns::ms(1), max: Ns::ms(150) };
    for number in 0..30_u16 {
        let (client, server) = (NodeId::client(number % 3), NodeId::server(dice.roll(3) as u16));
        // Replace `#` with a number that is unique to this call, so that each read identifies its write.
        let op = ops[dice.roll(ops.len() as u64) as usize].replace('#', &(number + 10).to_string());
        scenario.push(Ns::ms(20 + u64::from(number) * 60), Action::Op { client, op, node: Some(server) });
    }
    let groups = vec![vec![A], vec![B, C]];
    let (from, until) = (Ns::ms(dice.roll(800)), Some(Ns::ms(900 + dice.roll(800))));
    scenario.push(from, Action::Partition { groups, until, one_way: false });
    scenario
}

const TRANSACTIONS: &[&str] =
    &["txn w x #1, w y #1", "txn r x, r y", "txn r y, r x", "txn w x #1, wait 90ms, w x #2"];
const CALLS: &[&str] = &["put x #", "put y #", "get x", "get y"];

fn held(guarantee: &str, (data, ops): (Data, &[&str]), model: Model) -> u64 {
    let holds = |seed: &u64| {
        let story = play::<Hat>(restless(guarantee, ops, *seed));
        assert!(story.answers().iter().all(Option::is_some), "whoever reaches a server is answered ({seed})");
        let question = Question { models: vec![model], ..Question::all(data) };
        let report = judge(&history(&story), &question).unwrap_or_else(|bad| panic!("{bad}"));
        report.verdicts[0].1.holds().expect("so few operations are judged")
    };
    (1..=SEEDS).filter(holds).count() as u64
}

#[test]
#[ignore = "slow"]
fn slow_isolation_is_as_promised_in_every_partition_and_no_more() {
    let transactions = (Data::RwRegister, TRANSACTIONS);
    assert_eq!(held("read-uncommitted", transactions, Model::ReadUncommitted), SEEDS);
    assert!(
        held("read-uncommitted", transactions, Model::ReadCommitted) < SEEDS,
        "an intermediate value is read"
    );
    assert_eq!(held("read-committed", transactions, Model::ReadCommitted), SEEDS);
    assert!(
        held("read-committed", transactions, Model::MonotonicAtomicView) < SEEDS,
        "half a transaction is seen"
    );
    assert_eq!(held("monotonic-atomic-view", transactions, Model::MonotonicAtomicView), SEEDS);
}

#[test]
#[ignore = "slow"]
fn slow_sessions_are_as_promised_in_every_partition_and_no_more() {
    let calls = (Data::RegisterMap, CALLS);
    for (guarantee, model) in [
        ("monotonic-reads", Model::MonotonicReads),
        ("monotonic-writes", Model::MonotonicWrites),
        ("writes-follow-reads", Model::WritesFollowReads),
    ] {
        assert_eq!(held(guarantee, calls, model), SEEDS, "{guarantee}");
        assert!(held(guarantee, calls, Model::ReadYourWrites) < SEEDS, "{guarantee}: that is for who stays");
    }
    assert!(held("read-committed", calls, Model::MonotonicReads) < SEEDS);
}

#[test]
fn whoever_reads_twice_in_a_cut_reads_the_same() {
    let read = |guarantee: &str, op: &str| {
        let mut scenario = with(quiet::<Hat>(), "guarantee", guarantee);
        let ask = |client, op: &str| Action::Op {
            client: NodeId::client(client),
            op: op.to_owned(),
            node: Some(A),
        };
        scenario.push(Ns::ms(10), ask(0, "txn w t1 1"));
        scenario.push(Ns::ms(100), ask(1, op));
        scenario.push(Ns::ms(150), ask(0, "txn w t1 2, w t2 2"));
        play::<Hat>(scenario).answers()[2].clone().expect("it is answered")
    };
    let [item, predicate] = ["txn r t1, wait 200ms, r t1", "txn r t*, wait 200ms, r t*, r t1"];
    assert_eq!(read("read-committed", item), "r t1 1, r t1 2");
    assert_eq!(read("item-cut-isolation", item), "r t1 1, r t1 1");
    assert_eq!(read("read-committed", predicate), "r t* [t1=1], r t* [t1=2 t2=2], r t1 2");
    assert_eq!(read("item-cut-isolation", predicate), "r t* [t1=1], r t* [t1=1], r t1 2");
    assert_eq!(read("predicate-cut-isolation", predicate), "r t* [t1=1], r t* [t1=1], r t1 1");
    let widening = "txn r t1, wait 200ms, r t*";
    assert_eq!(read("predicate-cut-isolation", widening), "r t1 1, r t* [t1=1 t2=2]");
    assert_eq!(read("read-committed", "txn w t1 5, r t*"), "w t1 5, r t* [t1=5]");
}

#[test]
fn what_is_acknowledged_is_shown_whatever_its_client_had_read_or_written_before() {
    let last = |guarantee: &str, ops: &[(u16, &str)]| {
        let mut scenario = with(quiet::<Hat>(), "guarantee", guarantee);
        for (number, (client, op)) in (1..).zip(ops) {
            let client = NodeId::client(*client);
            ask(&mut scenario, Ns::ms(200 * number), client, op, A);
        }
        play::<Hat>(scenario).answers().pop().flatten().expect("it is answered")
    };
    let view = "monotonic-atomic-view";
    assert_eq!(last(view, &[(1, "put x 1"), (0, "txn r x, w x 2"), (2, "get x")]), "2");
    let ops = [(1, "put z 1"), (1, "put z 2"), (0, "txn w x 1, r z, w y 1"), (2, "txn r x, r y")];
    assert_eq!(last(view, &ops), "r x 1, r y 1");
    assert_eq!(last("monotonic-writes", &[(0, "txn w x 1, w x 2"), (2, "get x")]), "2");
}

#[test]
fn a_write_that_no_server_heard_of_does_not_hide_the_next() {
    let mut scenario = with(quiet::<Hat>(), "guarantee", "monotonic-writes");
    scenario.until = Ns::s(5);
    cut_off(&mut scenario, &[C1], Ns::ms(10), Ns::ms(2_500));
    for (at, client, op) in [(100, C1, "put x 1"), (3_000, C1, "put y 2"), (4_000, C2, "get y")] {
        ask(&mut scenario, Ns::ms(at), client, op, A);
    }
    let answers = play::<Hat>(scenario).answers();
    assert_eq!(answers, ["no answer", "ok", "2"].map(|answer| Some(answer.to_owned())));
}

#[test]
fn the_usual_run_is_answered_by_every_server_alone_and_nobody_sees_half() {
    let cut = example::<Hat>("Every server alone, and every client is answered");
    let clients = usize::from(cut.workload.clients);
    let story = play::<Hat>(cut);
    assert!(
        story.answers().iter().filter(|answer| answer.is_none()).count() <= clients,
        "but for the last calls"
    );
    assert_eq!(story.broken(), [""; 0]);
    assert_eq!(play::<Hat>(example::<Hat>("Half a transaction is seen")).broken(), ["atomic view"]);
}

#[test]
fn the_story_shows_half_a_transaction_that_stays_hidden() {
    let half = example::<Hat>("Half a transaction is seen");
    assert_eq!(
        play::<Hat>(with(half, "guarantee", "monotonic-atomic-view")).headings(),
        [
            "A shows x=1, y=1: from c1",
            "C shows x=1, y=1: from A",
            "write x=1, write y=1 → x written, y written for c1",
            "B hides x=1 from c2: it lacks the transaction's y",
            "B shows x=1, y=1: from A"
        ]
    );
}
