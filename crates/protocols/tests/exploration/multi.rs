use lightcone_explore::{Network, Progress, Report};
use lightcone_protocols::exploration::{Question, find};

fn in_order(model: &str, set: &[(&str, u64)]) -> Report {
    let set = set.iter().map(|(name, value)| ((*name).to_owned(), value.to_string())).collect();
    let question = Question { set, network: Some(Network::Fifo), ..Question::default() };
    let mut query = find(model).unwrap().ask(&question).unwrap();
    while query.search.run(100_000).unwrap() == Progress::More {}
    query.search.report()
}

/// Two proposals that collide, and a coordinator that recovers or is replaced.
#[test]
fn in_no_schedule_of_a_collision_two_values_are_chosen() {
    let report = in_order("fast_paxos", &[("clients", 2)]);
    assert!(report.finished && report.found.is_none(), "{report:?}");
}

/// The shortest counterexample for non-intersecting flexible quorums, as quoted in the lab.
#[test]
fn two_leaders_that_need_nobody_choose_two_commands_for_one_slot() {
    let set = [("variant", 4), ("nodes", 2), ("prepare", 1), ("accept", 1), ("clients", 2)];
    let found = in_order("multi-paxos", &set).found.unwrap();
    assert_eq!((found.property, found.path.len()), ("one command a slot", 6));
}

/// One leader, and a client that writes once. Two leaders would take millions of states, so the protocol's own
/// randomized tests cover that case.
#[test]
fn in_no_schedule_of_one_leader_two_commands_are_chosen_for_one_slot() {
    let set = [("clients", "1"), ("timeouts", "1"), ("idle", "0")];
    let set = set.map(|(name, value)| (name.to_owned(), value.to_owned())).to_vec();
    let question = Question { set, network: Some(Network::InboxSet), ..Question::default() };
    let mut query = find("multi-paxos").unwrap().ask(&question).unwrap();
    while query.search.run(100_000).unwrap() == Progress::More {}
    let report = query.search.report();
    assert!(report.finished && report.found.is_none(), "{report:?}");
    assert!(report.sometimes.iter().all(|(_, has_been)| *has_been), "{report:?}");
}
