//! The default scenario and the examples.
//!
//! Examples that depend on message order use a constant latency of 20 ms. For a call at 100 ms, the proposer then
//! prepares at 120 ms and proposes at 160 ms, and all servers have learned the value by 200 ms.

use itertools::Itertools;
use lightcone_sim::ids::EventId;
use lightcone_sim::scenario::{Latency, WeightedOp, Workload, WorkloadMode};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::{Paxos, Variant};

const A: NodeId = NodeId::server(0);
const B: NodeId = NodeId::server(1);
const C: NodeId = NodeId::server(2);
const D: NodeId = NodeId::server(3);
const E: NodeId = NodeId::server(4);

/// Two clients propose different values to different servers at nearly the same time. Their later proposals all return
/// the chosen value.
pub(super) fn default(nodes: Option<u16>) -> Scenario {
    let mut scenario = two_wishes(nodes.unwrap_or(3), Ns::ms(100), Ns::ms(105));
    scenario.workload = Workload {
        mode: WorkloadMode::Open,
        every: Ns::s(3),
        start: Ns::s(3),
        ops: vec![WeightedOp { op: "propose v{c}".to_owned(), weight: 1 }],
        ..scenario.workload
    };
    scenario
}

/// Client c1 proposes tea at A, client c2 coffee at the last server.
fn two_wishes(nodes: u16, tea_at: Ns, coffee_at: Ns) -> Scenario {
    let mut scenario = Scenario::new(Paxos::NAME, nodes);
    scenario.workload.clients = 2;
    let last = NodeId::server(nodes.saturating_sub(1));
    for (at, client, value, node) in [(tea_at, 0, "tea", A), (coffee_at, 1, "coffee", last)] {
        let op =
            Action::Op { client: NodeId::client(client), op: format!("propose {value}"), node: Some(node) };
        scenario.push(at, op);
    }
    scenario
}

fn steady(tea_ms: u64, coffee_ms: u64, until: Ns) -> Scenario {
    let mut scenario = two_wishes(3, Ns::ms(tea_ms), Ns::ms(coffee_ms));
    scenario.network.latency = Latency::Constant(Ns::ms(20));
    Scenario { until, ..scenario }
}

fn set(scenario: &mut Scenario, name: &str, value: impl Into<serde_json::Value>) {
    scenario.params.insert(name.to_owned(), value.into());
}

fn with(mut scenario: Scenario, variant: Variant) -> Scenario {
    set(&mut scenario, "variant", serde_json::to_value(variant).unwrap_or_default());
    scenario
}

fn part(scenario: &mut Scenario, at_ms: u64, groups: &[&[NodeId]], until_ms: u64) {
    let groups = groups.iter().map(|group| group.to_vec()).collect_vec();
    let until = Some(Ns::ms(until_ms));
    scenario.push(Ns::ms(at_ms), Action::Partition { groups, until, one_way: false });
}

fn down(scenario: &mut Scenario, node: NodeId, from_ms: u64, to_ms: u64) {
    scenario.push(Ns::ms(from_ms), Action::Crash { node });
    scenario.push(Ns::ms(to_ms), Action::Recover { node });
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    vec![
        ("Duelling proposers", duel()),
        ("A duel by hand: every message waits for you", duel_by_hand()),
        ("A value survives its proposer", survives()),
        ("A learner comes late", late_learner()),
        ("A server for each role", roles_apart()),
        ("An acceptor with amnesia", amnesia()),
        ("Broken: a promise that a crash forgets", promise_forgotten()),
        ("Broken: a proposer that will not listen", ignores()),
        ("Broken: a quorum that is no majority", small_quorum()),
        ("Broken: a value that nobody proposed", invents()),
    ]
}

/// With almost no back-off, each proposer's `Prepare` repeatedly preempts the other's `Accept`.
fn duel() -> Scenario {
    let mut scenario = two_wishes(3, Ns::ms(100), Ns::ms(105));
    set(&mut scenario, "back_off", Ns::ms(1).0);
    Scenario { seed: 12, until: Ns::s(2), ..scenario }
}

/// Both clients propose at time 0. Messages and timers are held until the user releases them.
fn duel_by_hand() -> Scenario {
    let mut scenario = two_wishes(3, Ns::ZERO, Ns::ZERO);
    scenario.push(Ns::ZERO, Action::HoldAll { on: true });
    scenario
}

/// Server A sends its `Accept` for tea only to B, and crashes before accepting it locally. C wants coffee, but must
/// propose tea, which may have been chosen.
fn survives() -> Scenario {
    let mut scenario = steady(100, 300, Ns::s(5));
    // The first promise from a peer completes A's phase 1. A sets a timer, sends `accept` to B, and crashes.
    scenario.push(Ns::ms(160), Action::CrashInside { event: EventId { node: A, index: 3 }, after: 2 });
    scenario.push(Ns::s(2), Action::Recover { node: A });
    scenario
}

/// C promises, but is down when tea is chosen. After its restart, it learns the value by asking.
fn late_learner() -> Scenario {
    let mut scenario = steady(100, 2_500, Ns::s(4));
    down(&mut scenario, C, 150, 2_000);
    scenario
}

/// A and B propose, C, D and E accept, F and G learn.
fn roles_apart() -> Scenario {
    let mut scenario = two_wishes(7, Ns::ms(100), Ns::ms(900));
    if let Some(Action::Op { node, .. }) = scenario.script.last_mut().map(|entry| &mut entry.action) {
        *node = Some(B);
    }
    for (role, count) in [("proposers", 2), ("acceptors", 3), ("learners", 2)] {
        set(&mut scenario, role, count);
    }
    Scenario { until: Ns::s(3), ..scenario }
}

/// A and B choose tea without C. Then A crashes and B loses its disk, so no live acceptor can report tea to C.
fn amnesia() -> Scenario {
    let mut scenario = steady(100, 1_000, Ns::s(4));
    part(&mut scenario, 0, &[&[A, B], &[C]], 900);
    down(&mut scenario, A, 500, 2_000);
    scenario.push(Ns::ms(600), Action::Amnesia { node: B });
    scenario.push(Ns::ms(700), Action::Recover { node: B });
    scenario
}

/// B promises A's ballot and then C's higher one. After a crash, B accepts A's proposal, which breaks its promise to C.
fn promise_forgotten() -> Scenario {
    let mut scenario = steady(100, 110, Ns::s(2));
    part(&mut scenario, 0, &[&[A], &[C]], 500);
    down(&mut scenario, B, 155, 165);
    with(scenario, Variant::PromiseNotPersisted)
}

/// A and B choose tea without C. B reports this in its promise, but C proposes coffee anyway.
fn ignores() -> Scenario {
    let mut scenario = steady(100, 910, Ns::s(2));
    part(&mut scenario, 0, &[&[A, B], &[C]], 900);
    with(scenario, Variant::IgnoreAccepted)
}

/// With a quorum of two out of five, both sides of a partition choose a value.
fn small_quorum() -> Scenario {
    let mut scenario = two_wishes(5, Ns::ms(100), Ns::ms(105));
    part(&mut scenario, 0, &[&[A, B], &[C, D, E]], 1_000);
    with(Scenario { until: Ns::s(3), ..scenario }, Variant::QuorumTooSmall)
}

fn invents() -> Scenario {
    with(steady(100, 2_000, Ns::s(3)), Variant::InventValue)
}
