//! Compares state counts and depths with those of published specifications, each on its own network model.
//!
//! The figures come from tlaplus/Examples (the `manifest.json` of each specification), unless a comment names another
//! source. Systems of more than a million states are left to the benchmark.

use lightcone_explore::{Network, Progress, Report};
use lightcone_protocols::exploration::{Question, find};

fn explored(model: &str, set: &[(&str, u64)]) -> Report {
    let set = set.iter().map(|(name, value)| ((*name).to_owned(), value.to_string())).collect();
    let mut query = find(model).unwrap().ask(&Question { set, ..Question::default() }).unwrap();
    while query.search.run(100_000).unwrap() == Progress::More {}
    query.search.report()
}

#[track_caller]
fn counts(model: &str, set: &[(&str, u64)], distinct: u64, depth: u32) {
    let report = explored(model, set);
    assert_eq!((report.distinct, report.depth), (distinct, depth), "{model} {set:?}");
    assert!(report.finished && report.found.is_none(), "{model} {set:?}: {:?}", report.found);
}

#[test]
fn transaction_commit() {
    counts("tcommit", &[("rms", 3)], 34, 7);
    counts("two-phase", &[("rms", 3)], 288, 11);
    // Stateright 0.31, example `2pc`.
    counts("two-phase", &[("rms", 5)], 8_832, 17);
    counts("two-phase", &[("rms", 7)], 296_448, 23);
    // Expected values from a separate breadth-first search.
    counts("tcommit", &[("rms", 5)], 274, 11);
    counts("two-phase", &[("rms", 4)], 1_568, 14);
    counts("two-phase", &[("rms", 6)], 50_816, 20);
}

#[test]
fn paxos() {
    counts("paxos-tla", &[("acceptors", 1), ("values", 1), ("ballots", 2)], 25, 9);
    counts("paxos-tla", &[("acceptors", 3), ("values", 2), ("ballots", 2)], 3_921, 17);
    // Expected values from a separate breadth-first search.
    counts("paxos-tla", &[("acceptors", 3), ("values", 1), ("ballots", 2)], 1_681, 17);
}

#[test]
#[ignore = "slow"]
fn slow_mutual_exclusion() {
    counts("lamport-mutex", &[("nodes", 3), ("max_clock", 6)], 724_274, 61);
    // Expected values from a separate breadth-first search.
    counts("lamport-mutex", &[("nodes", 2), ("max_clock", 6)], 1_043, 40);
    counts("lamport-mutex", &[("nodes", 3), ("max_clock", 4)], 70_472, 41);
}

#[test]
fn waves_and_elections() {
    counts("chang-roberts", &[("nodes", 3)], 137, 10);
    counts("echo", &[("nodes", 3)], 75, 16);
    // Expected values from a separate breadth-first search.
    counts("chang-roberts", &[("nodes", 4)], 823, 15);
    counts("chang-roberts", &[("nodes", 5)], 5_455, 21);
}

#[test]
fn each_model_has_the_network_of_its_specification() {
    for (model, network) in [
        ("tcommit", Network::Shared),
        ("two-phase", Network::Set),
        ("paxos-tla", Network::Set),
        ("lamport-mutex", Network::Fifo),
        ("chang-roberts", Network::InboxSet),
        ("echo", Network::InboxSet),
    ] {
        assert_eq!(find(model).unwrap().network, network, "{model}");
    }
}
