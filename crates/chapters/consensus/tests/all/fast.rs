use lightcone_consensus::fast::Fast;
use lightcone_sim::ids::EventId;
use lightcone_sim::scenario::{Latency, LinkSpec};
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::{Played, example, play, quiet, with, with_script};

use crate::open;

fn propose(client: u16, value: &str) -> Action {
    Action::Op { client: NodeId::client(client), op: format!("propose {value}"), node: None }
}

/// Returns each call's duration in message delays of 10 ms, or `None` if it got no answer.
fn delays(story: &Played) -> Vec<Option<u64>> {
    let trace = story.session().trace();
    let at = |client, index| trace.event(EventId { node: client, index }).expect("it happened").at();
    trace
        .ops()
        .map(|op| {
            let took = at(op.id.client, op.returned?).since(at(op.id.client, op.invoked));
            Some(took.0 / 10_000_000)
        })
        .collect()
}

/// The expected delay counts are from the abstract of Lamport's *Fast Paxos* (2006).
#[test]
fn clients_learn_in_two_delays_where_paxos_takes_three() {
    let scenario = with_script(quiet::<Fast>(), [(Ns::ms(100), propose(0, "tea"))]);
    let fast = delays(&play::<Fast>(scenario.clone()));
    let classic = delays(&play::<Fast>(with(scenario, "fast", false)));
    assert_eq!((fast[0], classic[0]), (Some(2), Some(3)));
}

#[test]
fn after_a_collision_the_coordinator_needs_two_delays_and_the_acceptors_one() {
    for (title, needed) in [("Two proposals collide", 2), ("The acceptors recover by themselves", 1)] {
        let story = play::<Fast>(example::<Fast>(title));
        assert_eq!(story.findings(), Vec::<&str>::new(), "{title}");
        // The collided fast round takes two delays, and recovery takes `needed` more.
        assert_eq!(delays(&story), vec![Some(2 + needed); 2], "{title}");
        assert_eq!(story.answers()[0], story.answers()[1], "{title}");
    }
}

#[test]
fn quorums_that_are_too_small_are_refused() {
    let refused = |name, size| open(with(quiet::<Fast>(), name, size)).err().unwrap_or_default();
    assert!(refused("fast_quorum", 2).contains("a fast quorum needs at least 3"));
    assert!(refused("classic_quorum", 2).contains("and a classic one 3"));
    assert!(refused("fast_quorum", 5).contains("cannot be had from 4 servers"));
    assert_eq!(refused("fast_quorum", 4), "");
}

/// Three of five acceptors vote for tea. A coordinator that hears from a different three sees more votes for coffee, so
/// a majority is too small a fast quorum.
#[test]
fn a_majority_is_not_enough_in_a_fast_round() {
    let mut scenario = Scenario { nodes: 5, ..quiet::<Fast>() };
    scenario.workload.clients = 2;
    for (client, far) in [(0, 3..5), (1, 0..3)] {
        scenario.network.links.extend(far.map(|server| LinkSpec {
            latency: Some(Latency::Constant(Ns::ms(40))),
            ..LinkSpec::usual(NodeId::client(client), NodeId::server(server))
        }));
    }
    let script = [(Ns::ms(100), propose(0, "tea")), (Ns::ms(100), propose(1, "coffee"))];
    let crashes = [0, 1].map(|server| (Ns::ms(115), Action::Crash { node: NodeId::server(server) }));
    let scenario = with_script(with_script(scenario, script), crashes);
    let broken = play::<Fast>(with(scenario.clone(), "variant", "quorum-too-small"));
    assert_eq!(broken.broken(), ["agreement"]);
    let story = play::<Fast>(scenario);
    assert_eq!(story.findings(), Vec::<&str>::new());
    assert_eq!(story.answers()[0], story.answers()[1]);
}

#[test]
fn the_story_tells_a_collision() {
    let story = play::<Fast>(example::<Fast>("Two proposals collide"));
    assert_eq!(
        story.headings()[1..],
        [
            "A and B vote for tea: in fast round 1.A",
            "C and D vote for coffee: in fast round 1.A",
            "A sees a collision and proposes coffee",
            "A, c1 and c2 learn coffee: each counts 3 of 4 votes",
        ]
    );
}
