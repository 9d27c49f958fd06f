use lightcone_check::Model;
use lightcone_sim::{Action, NodeId, Ns};
use lightcone_story::clients::{answers, can_violate};
use lightcone_story::*;
use lightcone_transactions::percolator::Percolator;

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

/// §2.3 and §2.5: a transaction needs two timestamps. Each item needs a prewrite and a commit, plus a check if there
/// are no conditional mutations.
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
fn snapshot_isolation_is_not_serializable() {
    let ops = ["txn r x, append y {c}{n}", "txn r y, append x {c}{n}", "txn r x, r y"];
    assert!(can_violate::<Percolator>(Percolator::scenario(None), &ops, Model::Serializable));
}

#[test]
fn the_story_tells_who_rolls_a_lock_forward() {
    let story = play::<Percolator>(example::<Percolator>(
        "The client crashes after the commit point: rolled forward",
    ));
    let headings = story.headings();
    assert_eq!(
        headings[headings.len() - 3..],
        [
            "c2 finds y locked: by c1, since timestamp 3",
            "C rolls y forward: c2 commits for c1",
            "c2 reads snapshot 5: read x, read y → x=3, y=9"
        ]
    );
}
