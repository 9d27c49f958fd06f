//! Percolator tests: a client commits by itself, and others finish what it has left when it crashes.

use lightcone_check::{Data, Model};
use lightcone_sim::ids::NodeId;
use lightcone_sim::protocol::Protocol;
use lightcone_sim::scenario::{Action, Scenario, WeightedOp};
use lightcone_sim::time::Ns;
use lightcone_transactions::percolator::Percolator;

use crate::story::clients::answers;
use crate::story::clients::holds;
use crate::story::*;

/// Transactions in trouble of all kinds, and clients that crash for good. Every element is appended once.
fn troubled(seed: u64, variant: &str) -> Scenario {
    let mut usual = with(Percolator::scenario(None), "variant", variant);
    usual.workload.clients = 4;
    usual.workload.every = Ns::ms(120);
    let ops = [
        "txn r x, append y {c}{n}",
        "txn r y, append x {c}{n}",
        "txn append x {c}{n}, append y {c}{n}",
        "txn r x, r y",
    ];
    usual.workload.ops = ops.map(|op| WeightedOp { op: op.to_owned(), weight: 1 }).to_vec();
    let mut scenario = with_late_recoveries(trouble(seed, usual, Ns::s(8)));
    let mut dice = Dice::new(seed ^ 0xc1);
    scenario.push(Ns::ms(300 + dice.roll(2_000)), Action::Crash { node: NodeId::client(3) });
    scenario
}

#[test]
fn a_forgotten_transaction_is_rolled_back_before_its_commit_point_and_forward_after_it() {
    let back =
        play::<Percolator>(example::<Percolator>("The client crashes before the commit point: rolled back"));
    assert_eq!(answers(&back).last().map(String::as_str), Some("r x 10, r y 2"));
    let forward = play::<Percolator>(example::<Percolator>(
        "The client crashes after the commit point: rolled forward",
    ));
    assert_eq!(answers(&forward).last().map(String::as_str), Some("r x 3, r y 9"));
    assert!(back.broken().is_empty() && forward.broken().is_empty());
}

/// §2.3 and §2.5: two timestamps for a transaction; for each item two requests before the commit point, or one, and one after it.
#[test]
fn a_transaction_costs_as_many_requests_as_the_paper_counts() {
    let op = Action::Op { client: NodeId::client(0), op: "txn w x 1, w y 1, w z 1".to_owned(), node: None };
    let count = |conditional: bool| {
        let scenario = with_script(quiet::<Percolator>(), [(Ns::ms(100), op.clone())]);
        let story = play::<Percolator>(with(scenario, "conditional", conditional));
        let mine = |kind| story.labels_of(kind).iter().filter(|(node, _)| node.is_client()).count();
        ["timestamp", "check", "prewrite", "commit"].map(mine)
    };
    assert_eq!(count(true), [2, 0, 3, 3]);
    assert_eq!(count(false), [2, 3, 3, 3]);
}

#[test]
fn whatever_happens_it_is_snapshot_isolation_and_sometimes_no_more() {
    let (mut judged, mut skewed) = (0, 0);
    for seed in 0..seeds(150) {
        let story = play::<Percolator>(troubled(seed, "correct"));
        assert!(story.broken().is_empty(), "{seed}: {:?}", story.findings());
        if seed % 5 == 0 {
            assert_eq!(holds(&story, Data::ListAppend, Model::SnapshotIsolation), Some(true), "{seed}");
            judged += 1;
            skewed += u32::from(holds(&story, Data::ListAppend, Model::Serializable) == Some(false));
        }
        let last = answers(&story).into_iter().rev().take(12).filter(|answer| answer.contains("r ")).count();
        assert!(last > 0, "{seed}: nobody reads any more");
    }
    println!("{skewed} of {judged} are not serializable");
    assert!(skewed > 0);
}
