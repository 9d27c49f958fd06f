//! Explores Raft's extensions: omitting a rule causes a violation, and keeping it does not.

use lightcone_explore::{Counterexample, Limits, Network, Progress};
use lightcone_protocols::consensus::raft::Raft;
use lightcone_protocols::exploration::{Query, Question, find};
use lightcone_sim::Run;

fn ask(set: &[(&str, u64)]) -> Query {
    ask_to_depth(u32::MAX, set)
}

fn ask_to_depth(depth: u32, set: &[(&str, u64)]) -> Query {
    let set = set.iter().map(|(name, value)| ((*name).to_owned(), value.to_string())).collect();
    let limits = Limits { depth, ..Limits::default() };
    let question = Question { set, network: Some(Network::InboxSet), limits, ..Question::default() };
    let mut query = find("raft").unwrap().ask(&question).unwrap();
    while query.search.run(100_000).unwrap() == Progress::More {}
    query
}

fn played(query: &Query, found: &Counterexample) -> Vec<&'static str> {
    let scenario = query.search.scenario(found).unwrap();
    let mut run = Run::<Raft>::start(scenario.clone()).unwrap();
    run.run_until(scenario.until, u64::MAX);
    run.trace().violations().iter().map(|violation| violation.monitor).collect()
}

/// The two steps: one server sends a pre-vote request, and another receives it.
#[test]
fn a_term_that_is_only_asked_about_is_entered_after_two_steps() {
    let query = ask(&[("pre_vote", 1), ("variant", 7), ("timeouts", 2)]);
    let found = query.search.report().found.unwrap();
    assert_eq!((found.property, found.path.len()), ("no needless term", 2));
    assert_eq!(played(&query, &found), ["no needless term"]);
    let right = ask(&[("pre_vote", 1), ("timeouts", 2), ("narrow", 1), ("idle", 0)]).search.report();
    assert!(right.finished && right.found.is_none(), "{right:?}");
}

/// A client writes once, and retries after a timeout.
#[test]
#[ignore = "slow"]
fn slow_without_sessions_some_schedule_executes_a_request_twice() {
    let client = [("clients", 1), ("noop", 0), ("timeouts", 3), ("narrow", 1), ("idle", 0)];
    let query = ask(&[client.as_slice(), &[("variant", 8)]].concat());
    let found = query.search.report().found.unwrap();
    assert_eq!((found.property, found.path.len()), ("executed once", 12));
    assert_eq!(played(&query, &found), ["executed once"]);
    let right = ask(&client).search.report();
    assert!(right.finished && right.found.is_none(), "{right:?}");
}

/// One client writes and then reads, and two servers lead one after the other. (Dissertation, §6.4, steps 3 and 1.)
#[test]
#[ignore = "slow"]
fn slow_a_read_without_one_of_its_rules_is_stale_in_some_schedule() {
    let reads = [("clients", 1), ("reads", 1), ("noop", 0), ("read_index", 1), ("narrow", 1), ("idle", 0)];
    for (variant, steps) in [(9, 14), (10, 16)] {
        let query = ask(&[reads.as_slice(), &[("timeouts", 3), ("variant", variant)]].concat());
        let found = query.search.report().found.unwrap();
        assert_eq!((found.property, found.path.len()), ("no stale read", steps));
        assert_eq!(played(&query, &found), ["no stale read"]);
    }
    // With both rules in place, there is no violation up to the same depth.
    let right = ask_to_depth(17, &[reads.as_slice(), &[("timeouts", 3)]].concat()).search.report();
    assert!(right.depth >= 16 && right.found.is_none(), "{right:?}");
}

#[test]
#[ignore = "slow"]
fn slow_no_schedule_with_transfers_or_snapshots_breaks_anything() {
    for extension in [[("transfer", 1), ("clients", 0)], [("snapshots", 1), ("clients", 1)]] {
        let set = [("noop", 0), ("timeouts", 3), ("narrow", 1), ("idle", 0)];
        let report = ask(&[set.as_slice(), &extension].concat()).search.report();
        assert!(report.finished && report.found.is_none(), "{report:?}");
    }
}

/// An operator removes a server while two others lead, one after the other.
#[test]
fn no_schedule_in_which_a_server_is_removed_breaks_anything() {
    let set = [("removals", 1), ("timeouts", 2), ("narrow", 1), ("idle", 0)];
    let report = ask_to_depth(12, &set).search.report();
    assert!(report.depth >= 12 && report.found.is_none(), "{report:?}");
}
