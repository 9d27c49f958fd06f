//! Tests of Paxos Commit: message counts and delays match the paper, and one crash does not block a transaction.

use lightcone_consensus::commit::Commit;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::{A, B, C, Played, example, play, quiet, with, with_script};

use crate::open;

fn run(op: &str) -> Action {
    Action::Op { client: NodeId::client(0), op: op.to_owned(), node: Some(A) }
}

/// Runs one transaction with a message latency of 10 ms.
fn one(managers: u16, faults: u16, apart: bool, faster: bool) -> Played {
    let others = if apart { 3 * faults + 2 } else { 0 };
    let mut scenario = Scenario { nodes: managers + others, until: Ns::s(1), ..quiet::<Commit>() };
    scenario.params.clear();
    for (name, value) in [("apart", apart), ("faster", faster)] {
        scenario = with(scenario, name, value);
    }
    play::<Commit>(with_script(with(scenario, "faults", faults), [(Ns::ms(100), run("run"))]))
}

/// Returns the number of messages between servers, and the number of message delays from the first manager's vote to
/// the last decision.
fn cost(story: &Played, managers: u16) -> (u64, u64) {
    assert_eq!(story.findings(), Vec::<&str>::new());
    assert_eq!(story.answers(), [Some("committed c1/t1".to_owned())]);
    let among_servers = |id: &NodeId| !id.is_client();
    let trace = story.session().trace();
    let messages =
        trace.messages().filter(|(id, msg)| among_servers(&id.node) && among_servers(&msg.to)).count();
    let knows = |node: u16, ms: u64| {
        let outcome = story.field(NodeId::server(node), Ns::ms(ms), "outcome");
        outcome == ["c1/t1: commit"]
    };
    let delays = (0..20).find(|delays| (0..managers).all(|node| knows(node, 110 + 10 * delays)));
    (messages as u64, delays.expect("all decide"))
}

/// Messages and message delays for N managers and F faults: Gray and Lamport, *Consensus on Transaction Commit* (2006), §5.
fn published(n: u64, f: u64, apart: bool, faster: bool) -> (u64, u64) {
    match (apart, faster) {
        (false, false) if f == 0 => (3 * n - 3, 3),
        (false, false) => (n * (f + 3) - 3, 4),
        (false, true) => ((n - 1) * (2 * f + 3), 3),
        (true, false) => ((n + 1) * (f + 3) - 2, 5),
        (true, true) => (n * (2 * f + 3), 4),
    }
}

#[test]
fn messages_and_delays_are_those_of_the_papers_table() {
    // With F = 0 and the acceptor on the leader's machine, it is two-phase commit.
    assert_eq!(cost(&one(5, 0, false, false), 5), (12, 3));
    assert_eq!(cost(&one(5, 1, false, false), 5), (17, 4));
    assert_eq!(cost(&one(5, 1, false, true), 5), (20, 3));
    for apart in [false, true] {
        // Skip F = 0 with `apart`: two-phase commit would save a message there by combining the first manager's two
        // messages.
        for (faster, faults) in [(false, 0..=0), (false, 1..=2), (true, 1..=2)].into_iter().skip(apart.into())
        {
            for (faults, managers) in faults.flat_map(|faults| (5..8).map(move |managers| (faults, managers)))
            {
                assert_eq!(
                    cost(&one(managers, faults, apart, faster), managers),
                    published(managers.into(), faults.into(), apart, faster),
                    "N = {managers}, F = {faults}, apart: {apart}, faster: {faster}"
                );
            }
        }
    }
}

#[test]
fn one_crash_blocks_two_phase_commit_and_not_paxos_commit() {
    let blocked = play::<Commit>(example::<Commit>("One acceptor: two-phase commit blocks"));
    assert_eq!([B, C].map(|node| blocked.role(node, Ns::s(2))), [Some("prepared"); 2]);
    let story = play::<Commit>(example::<Commit>("The leader crashes, and another finishes"));
    assert_eq!([B, C].map(|node| story.role(node, Ns::s(2))), [Some("committed"); 2]);
    assert_eq!(story.answers(), [Some("committed c1/t1".to_owned())]);
}

#[test]
fn one_no_aborts_for_all_and_a_silent_manager_is_not_waited_for() {
    let quick = Scenario { until: Ns::s(2), ..quiet::<Commit>() };
    let story = play::<Commit>(with_script(quick.clone(), [(Ns::ms(100), run("run no=B"))]));
    assert_eq!(story.answers(), [Some("aborted c1/t1".to_owned())]);
    let crash = (Ns::ms(50), Action::Crash { node: C });
    let story = play::<Commit>(with_script(quick, [crash, (Ns::ms(100), run("run"))]));
    assert_eq!(story.answers(), [Some("aborted c1/t1".to_owned())]);
    assert_eq!(story.findings(), Vec::<&str>::new());
}

#[test]
fn servers_that_are_too_few_are_refused() {
    let error = open(with(quiet::<Commit>(), "faults", 2)).err().unwrap_or_default();
    assert!(error.contains("5 acceptors (2F + 1, with F = 2) need 5 servers, and there are 3"), "{error}");
}

#[test]
fn the_story_tells_how_another_leader_finishes() {
    let headings = play::<Commit>(example::<Commit>("The leader crashes, and another finishes")).headings();
    for words in ["vote yes", "lack the outcome", "begins ballot", "proposes the votes", "commits c1/t1"] {
        assert!(headings.iter().any(|heading| heading.contains(words)), "{words}: {headings:?}");
    }
}
