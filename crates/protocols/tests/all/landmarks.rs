use lightcone_protocols::consensus::raft::Raft;
use lightcone_sim::order::Key;
use lightcone_sim::trace::landmarks::Landmark;
use lightcone_sim::trace::{EventKind, Trace};
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::*;

fn two_leaders() -> (Played, NodeId) {
    let calm = play::<Raft>(Raft::scenario(None));
    let (first, _) = calm.session().trace().next_landmark(Key::START, Landmark::Leader).expect("a leader");
    let mut scenario = Raft::scenario(None);
    scenario.push(Ns::s(2), Action::Crash { node: first.node });
    (play::<Raft>(scenario), first.node)
}

fn all(trace: &Trace, what: Landmark) -> Vec<Key> {
    let next = |now: &Key| trace.next_landmark(*now, what).map(|(_, key)| key);
    std::iter::successors(next(&Key::START), next).collect()
}

#[test]
fn the_next_leader_is_one_that_the_lane_shows_then_and_not_before() {
    let (story, first) = two_leaders();
    let trace = story.session().trace();
    let leaders = all(trace, Landmark::Leader);
    assert_eq!(leaders.len(), 2, "{leaders:?}");
    let (event, key) = trace.next_landmark(leaders[0], Landmark::Leader).expect("a second leader");
    assert_ne!(event.node, first);
    assert!(key.at > Ns::s(2));
    assert_eq!(trace.status(event.node, key).map(|status| status.role), Some("leader"));
    let before = trace.step_back(key).expect("something came before");
    assert_ne!(trace.status(event.node, before).map(|status| status.role), Some("leader"));
}

#[test]
fn a_fault_is_what_the_script_did_and_an_event_at_a_node_is_that_nodes() {
    let (story, first) = two_leaders();
    let trace = story.session().trace();
    let (event, key) = trace.next_landmark(Key::START, Landmark::Fault).expect("the crash");
    assert_eq!((event.node, key.at), (first, Ns::s(2)));
    assert_eq!(trace.event(event).map(|event| event.kind), Some(EventKind::Crash));
    assert_eq!(trace.next_landmark(key, Landmark::Fault), None);
    let of_node = all(trace, Landmark::At(B));
    assert_eq!(of_node.len(), trace.lane(B).map_or(0, |lane| lane.events.len()));
}

#[test]
fn losses_are_the_sendings_of_what_is_lost_and_answers_are_counted() {
    let mut scenario: Scenario = Raft::scenario(None);
    scenario.network.loss_ppm = 100_000;
    let story = play::<Raft>(scenario);
    let trace = story.session().trace();
    let lost = all(trace, Landmark::Loss);
    assert!(lost.len() > 10, "one in ten is lost: {}", lost.len());
    let answers = all(trace, Landmark::Answer).len();
    assert_eq!(answers, trace.ops().filter(|op| op.returned.is_some()).count());
    assert!(answers > 0);
    assert_eq!(trace.next_landmark(Key::START, Landmark::Violation), None);
}

#[test]
fn a_violation_is_found_where_the_monitor_spoke() {
    let story = play::<Raft>(example::<Raft>("Figure 8: counted as committed, and overwritten"));
    let trace = story.session().trace();
    let first = trace.violations().first().expect("Figure 8 loses an entry");
    let (event, _) = trace.next_landmark(Key::START, Landmark::Violation).expect("it is found");
    assert_eq!(event, first.event);
}

#[test]
fn the_story_of_a_run_is_told_in_few_stops() {
    let (story, first) = two_leaders();
    let trace = story.session().trace();
    let stops = trace.plain_beats();
    assert!(stops.len() * 10 < trace.order().len(), "{} of {} events", stops.len(), trace.order().len());
    assert!(stops.is_sorted());
    let status = |key: Key| trace.last_event(key).and_then(|id| trace.status(id.node, key));
    let roles: Vec<&str> = stops.iter().filter_map(|&stop| Some(status(stop)?.role)).collect();
    assert_eq!(roles[..2], ["candidate", "leader"], "{roles:?}");
    let crash = trace.next_landmark(Key::START, Landmark::Fault).expect("the crash").1;
    let after: Vec<Key> = stops.iter().copied().filter(|&stop| stop >= crash).collect();
    assert_eq!(trace.last_event(after[0]).map(|id| id.node), Some(first));
    assert_eq!(status(after[1]).map(|status| status.role), Some("candidate"));
    for answer in all(trace, Landmark::Answer) {
        assert!(stops.contains(&answer), "{answer}");
    }
}

#[test]
fn what_breaks_and_what_cuts_the_network_belong_to_the_story() {
    let story = play::<Raft>(example::<Raft>("Figure 8: counted as committed, and overwritten"));
    let trace = story.session().trace();
    let broke = trace.next_landmark(Key::START, Landmark::Violation).expect("it breaks").1;
    assert!(trace.plain_beats().contains(&broke));

    let mut scenario = Raft::scenario(None);
    let groups = vec![vec![A, B], vec![C, NodeId::server(3), NodeId::server(4)]];
    scenario.push(Ns::s(2), Action::Partition { groups, until: None, one_way: false });
    let story = play::<Raft>(scenario);
    let trace = story.session().trace();
    let cut: Vec<Key> = trace.plain_beats().into_iter().filter(|stop| stop.at == Ns::s(2)).collect();
    assert_eq!(cut.len(), 1, "one partition is one stop, however many links it cuts");
    assert_eq!(trace.step(trace.step_back(cut[0]).expect("something came before")), Some(cut[0]));
}
