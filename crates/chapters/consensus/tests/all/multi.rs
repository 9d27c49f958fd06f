use lightcone_consensus::multi::Multi;
use lightcone_sim::order::Key;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::{Played, play, quiet, with, with_script};

use crate::open;

fn op(client: u16, text: &str, node: NodeId) -> Action {
    Action::Op { client: NodeId::client(client), op: text.to_owned(), node: Some(node) }
}

fn leader(story: &Played, at: Ns) -> Option<NodeId> {
    (0..5).map(NodeId::server).find(|&node| story.role(node, at) == Some("leader"))
}

#[test]
fn once_a_leader_has_prepared_a_command_costs_one_round_trip_to_a_quorum() {
    let first = leader(&play::<Multi>(quiet::<Multi>()), Ns::ms(800)).unwrap();
    let script = [(Ns::ms(800), op(0, "put x 1", first)), (Ns::ms(850), op(0, "get x", first))];
    let story = play::<Multi>(with_script(quiet::<Multi>(), script));
    assert_eq!(story.broken(), Vec::<&str>::new());
    assert_eq!(story.answers(), [Some("ok".to_owned()), Some("1".to_owned())]);
    // Every message takes 10 ms: to the leader, to the acceptors and back, and to the client.
    let trace = story.session().trace();
    let answered = trace.ops().next().and_then(|op| op.returned).unwrap();
    let event =
        trace.event(lightcone_sim::ids::EventId { node: NodeId::client(0), index: answered }).unwrap();
    assert_eq!(event.at(), Ns::ms(840));
    assert_eq!(story.labels_of("Prepare").len(), 4, "nobody prepares again");
}

#[test]
fn a_new_leader_finishes_what_the_old_one_began_and_fills_gaps() {
    let before = play::<Multi>(quiet::<Multi>());
    let first = leader(&before, Ns::ms(800)).unwrap();
    let others: Vec<NodeId> = (0..5).map(NodeId::server).filter(|&node| node != first).collect();
    let cut = |to, until| Action::Cut { from: first, to, until: Some(until) };
    // The proposal for slot 1 is lost, and the one for slot 2 reaches one server. Then the leader crashes.
    let mut script: Vec<_> = others.iter().map(|&to| (Ns::ms(805), cut(to, Ns::ms(815)))).collect();
    script.extend(others[1..].iter().map(|&to| (Ns::ms(816), cut(to, Ns::ms(900)))));
    script.push((Ns::ms(800), op(0, "put x 1", first)));
    script.push((Ns::ms(808), op(1, "put y 2", first)));
    script.push((Ns::ms(830), Action::Crash { node: first }));
    let mut scenario = with_script(quiet::<Multi>(), script);
    scenario.workload.clients = 2;
    let story = play::<Multi>(scenario);
    assert_eq!(story.broken(), Vec::<&str>::new());
    let log = story.session().node(others[1], Key::end_of(Ns::s(3))).unwrap().view.unwrap().log;
    let log: Vec<String> = log.into_iter().map(|item| item.text).collect();
    // The new leader fills slot 1 with a no-op and finishes slot 2. The first write succeeds on retry.
    assert_eq!(log[..2], ["no-op", "y=2"], "{log:?}");
    assert_eq!(story.field(others[1], Ns::s(3), "state machine"), ["x=1 y=2"]);
}

#[test]
fn quorums_that_need_not_meet_are_refused() {
    let small = with(with(quiet::<Multi>(), "accept_quorum", 2), "prepare_quorum", 3);
    let error = open(small.clone()).err().unwrap();
    assert!(error.contains("need not meet"), "{error}");
    assert!(open(with(small, "prepare_quorum", 4)).is_ok());
}

/// Whether a client can write after `crashes` servers have crashed, including the leader if `with_leader`.
fn can_write([servers, prepare, accept]: [u64; 3], crashes: usize, with_leader: bool) -> bool {
    let mut scenario = Scenario { nodes: servers as u16, until: Ns::s(4), ..quiet::<Multi>() };
    scenario = with(with(scenario, "prepare_quorum", prepare), "accept_quorum", accept);
    let begun = play::<Multi>(Scenario { until: Ns::s(1), ..scenario.clone() });
    let all = || (0..servers as u16).map(NodeId::server);
    let leads = |node: &NodeId| begun.role(*node, Ns::ms(900)) == Some("leader");
    // Crash the leader first if `with_leader`, and last otherwise.
    let mut order: Vec<NodeId> = all().filter(leads).chain(all().filter(|node| !leads(node))).collect();
    if !with_leader {
        order.reverse();
    }
    let crashes = order.into_iter().take(crashes).map(|node| (Ns::s(1), Action::Crash { node }));
    let write = Action::Op { client: NodeId::client(0), op: "put x 1".to_owned(), node: None };
    scenario = with_script(with_script(scenario, crashes), [(Ns::s(2), write)]);
    play::<Multi>(scenario).answers() == [Some("ok".to_owned())]
}

/// The table of *Flexible Paxos*: N - |Q2| servers may fail while a leader works, and N - |Q1| if it must be replaced.
#[test]
fn as_many_servers_may_fail_as_the_quorums_leave_out() {
    // N, |Q1| and |Q2|.
    for sizes in [[4, 3, 2], [5, 4, 2], [6, 4, 3], [10, 9, 2], [10, 8, 3], [20, 19, 2]] {
        for (quorum, with_leader) in [(sizes[2], false), (sizes[1], true)] {
            let most = (sizes[0] - quorum) as usize;
            assert!(
                can_write(sizes, most, with_leader),
                "{sizes:?}: {most} crashes, the leader: {with_leader}"
            );
            assert!(
                !can_write(sizes, most + 1, with_leader),
                "{sizes:?}: {most} + 1 crashes, the leader: {with_leader}"
            );
        }
    }
}

#[test]
fn in_a_grid_a_row_makes_a_leader_and_a_column_chooses() {
    let grid = with(Scenario { nodes: 6, until: Ns::s(5), ..quiet::<Multi>() }, "grid", 3);
    let write = (Ns::s(2), Action::Op { client: NodeId::client(0), op: "put x 1".to_owned(), node: None });
    let answered = |down: &[u16]| {
        let crashes = down.iter().map(|&server| (Ns::ms(10), Action::Crash { node: NodeId::server(server) }));
        play::<Multi>(with_script(with_script(grid.clone(), crashes), [write.clone()])).answers()
            == [Some("ok".to_owned())]
    };
    // A write needs a whole row (A B C or D E F) to elect a leader, and a whole column to choose.
    assert!(answered(&[]) && answered(&[4, 5]) && answered(&[0, 1]));
    assert!(!answered(&[3, 4, 5]), "no column is whole");
    assert!(!answered(&[0, 4]), "no row is whole");
    let refused = |scenario| open(scenario).err().unwrap_or_default();
    assert!(refused(with(grid.clone(), "grid", 4)).contains("do not fill a grid with 4 in each row"));
    assert!(
        refused(with(grid.clone(), "accept_quorum", 2))
            .contains("leave prepare_quorum and accept_quorum out")
    );
}

#[test]
fn a_lease_saves_the_round_trip_of_a_read() {
    let reads = |lease: u64| {
        let scenario = with(quiet::<Multi>(), "lease", lease);
        let first = leader(&play::<Multi>(scenario.clone()), Ns::ms(800)).unwrap();
        let story = play::<Multi>(with_script(scenario, [(Ns::ms(800), op(0, "get x", first))]));
        assert_eq!(story.answers(), [Some("nil".to_owned())]);
        story.labels_of("Accept").len()
    };
    assert_eq!((reads(0), reads(140_000_000)), (4, 0));
}
