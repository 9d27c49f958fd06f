use lightcone_consensus::bully::Bully;
use lightcone_sim::scenario::{Latency, LinkSpec};
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry, Scenario};
use lightcone_story::*;
use lightcone_test_data::sample;

const D: NodeId = NodeId::server(3);
/// The number of random runs that must all pass.
const SEEDS: u64 = 1_000;
/// The maximum number of random runs in which to catch a broken variant.
const TRIES: u64 = 10_000;

fn at(ms: u64, action: Action) -> (Ns, Action) {
    (Ns::ms(ms), action)
}

/// The roles of all servers, A first; `-` for one that is down.
fn roles(story: &Played, ms: u64) -> Vec<&'static str> {
    let nodes = 0..story.session().scenario().nodes;
    nodes.map(|node| story.role(NodeId::server(node), Ns::ms(ms)).unwrap_or("-")).collect()
}

pub(crate) fn follows(story: &Played, ms: u64) -> String {
    let nodes = 0..story.session().scenario().nodes;
    let names = nodes.flat_map(|node| story.field(NodeId::server(node), Ns::ms(ms), "coordinator"));
    names.collect::<Vec<_>>().join(" ")
}

fn calm() -> Scenario {
    Scenario { script: Vec::new(), ..Bully::scenario(None) }
}

/// Random crashes and restarts until 3 s. Every message arrives in time, as the paper assumes.
pub(crate) fn as_assumed(seed: u64) -> Scenario {
    let mut dice = Dice::new(seed);
    let mut scenario = Bully::scenario(Some(3 + dice.roll(3) as u16));
    (scenario.seed, scenario.until) = (seed, Ns::s(5));
    // A round trip takes less than T (40 ms). Latencies differ by link, so messages on different links can overtake
    // each other.
    let nodes = || (0..scenario.nodes).map(NodeId::server);
    let links = nodes().flat_map(|from| nodes().map(move |to| (from, to)));
    for (from, to) in links.filter(|(from, to)| from != to) {
        let latency = Some(Latency::Constant(Ns::ms(1 + dice.roll(19))));
        scenario.network.links.push(LinkSpec { latency, ..LinkSpec::usual(from, to) });
    }
    scenario.script.clear();
    let mut now = Ns::ms(dice.roll(300));
    while now < Ns::s(3) {
        let node = NodeId::server(dice.roll(u64::from(scenario.nodes)) as u16);
        scenario.push(now, Action::Crash { node });
        scenario.push(now + Ns::ms(1 + dice.roll(400)), Action::Recover { node });
        now = now + Ns::ms(1 + dice.roll(150));
    }
    scenario
}

/// Whether any of `TRIES` random runs of the broken `variant` violates `monitor`.
fn is_found_out(variant: &str, monitor: &str) -> bool {
    let found = (0..TRIES)
        .find(|&seed| play::<Bully>(with(as_assumed(seed), "variant", variant)).broken().contains(&monitor));
    println!("{variant}: {monitor} is violated in run {found:?}");
    found.is_some()
}

#[test]
fn the_highest_that_is_up_leads_and_takes_over_when_it_comes_back() {
    let story = play::<Bully>(Bully::scenario(None));
    assert_eq!(roles(&story, 900), ["normal", "normal", "normal", "coordinator"]);
    assert_eq!(roles(&story, 1_900), ["normal", "normal", "coordinator", "-"]);
    assert_eq!(story.field(A, Ns::ms(1_900), "task"), ["A, B, C"]);
    assert_eq!(roles(&story, 2_900), ["normal", "normal", "normal", "coordinator"]);
    assert_eq!(story.field(A, Ns::ms(2_900), "task"), ["A, B, C, D"]);
    assert!(story.broken().is_empty(), "{:?}", story.findings());
}

#[test]
fn sweep_where_messages_arrive_in_time_all_follow_one_whoever_crashes() {
    for seed in sample(0..SEEDS) {
        let story = play::<Bully>(as_assumed(seed));
        assert!(story.broken().is_empty(), "{seed}: {:?}", story.findings());
        let nodes = usize::from(story.session().scenario().nodes);
        let mut all = vec!["normal"; nodes - 1];
        all.push("coordinator");
        assert_eq!(roles(&story, 5_000), all, "{seed}");
    }
}

#[test]
fn each_rule_is_needed() {
    assert!(is_found_out("no-halt", "one coordinator"));
    assert!(is_found_out("no-halt", "one task"));
    // This variant only fails if two elections overlap within a few milliseconds.
    assert!(is_found_out("follow-anybody", "one coordinator"));
}

#[test]
fn a_node_that_goes_down_during_an_election_makes_it_begin_again() {
    // D halts B, and B crashes before D can announce itself as the coordinator.
    let mut scenario = calm();
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    let story = play::<Bully>(with_script(scenario, [at(55, Action::Crash { node: B })]));
    assert!(story.noted(D, "B halted for D, but does not answer any more"));
    assert_eq!(roles(&story, 900), ["normal", "-", "normal", "coordinator"]);
    assert_eq!(story.field(A, Ns::ms(900), "task"), ["A, C, D"]);
}

#[test]
fn a_cut_makes_two_coordinators_and_they_stay_when_it_heals() {
    let groups = vec![vec![A, B], vec![C, D]];
    let cut = Action::Partition { groups, until: Some(Ns::s(2)), one_way: false };
    let story = play::<Bully>(with_script(calm(), [at(1_000, cut)]));
    assert_eq!(follows(&story, 1_900), "B B D D");
    assert_eq!(story.broken(), ["one coordinator", "one task"]);
    // The split outlasts the partition: both coordinators' checks find all nodes normal.
    assert_eq!(follows(&story, 3_000), "B B D D");
}

#[test]
fn a_message_that_is_late_makes_two_coordinators() {
    let mut scenario = calm();
    // T is 40 ms.
    scenario.network.latency = Latency::Uniform { min: Ns::ms(5), max: Ns::ms(45) };
    let seeds = (0..50).filter(|&seed| {
        let story = play::<Bully>(Scenario { seed, ..scenario.clone() });
        story.broken().contains(&"one coordinator")
    });
    assert!(seeds.count() > 0);
}

#[test]
fn a_lost_disk_does_no_harm() {
    let script = [at(1_000, Action::Amnesia { node: C }), at(1_100, Action::Recover { node: C })];
    let story = play::<Bully>(with_script(calm(), script));
    assert!(story.broken().is_empty(), "{:?}", story.findings());
    assert_eq!(roles(&story, 3_000), ["normal", "normal", "normal", "coordinator"]);
}

#[test]
fn a_client_hears_from_each_node_whom_it_follows() {
    let mut scenario = calm();
    scenario.workload.clients = 1;
    let ask = |node| Action::Op { client: NodeId::client(0), op: "who".to_owned(), node: Some(node) };
    // The last request goes to D, which has crashed, so the client retries with the next server.
    let script = [at(5, ask(A)), at(900, ask(A)), at(1_000, Action::Crash { node: D }), at(1_900, ask(D))];
    let story = play::<Bully>(with_script(scenario, script));
    let answers: Vec<String> = story.answers().into_iter().flatten().collect();
    assert_eq!(answers, ["nobody", "D", "C"]);
}

#[test]
fn a_single_node_leads_itself() {
    let mut scenario = Bully::scenario(Some(1));
    scenario.script.clear();
    let story = play::<Bully>(scenario);
    assert_eq!(roles(&story, 100), ["coordinator"]);
}

#[test]
fn the_story_tells_how_the_highest_survivor_takes_over() {
    let story = play::<Bully>(with_script(quiet::<Bully>(), [at(1_000, Action::Crash { node: D })]));
    assert_eq!(
        story.headings()[3..],
        [
            "A suspects D: no answer in time",
            "A defers: a higher node answered",
            "B suspects D: no answer in time",
            "B defers: a higher node answered",
            "C suspects D: no answer in time",
            "C claims the lead: no higher node answered",
            "C becomes coordinator: it has halted A and B",
        ]
    );
}

#[test]
fn every_line_of_the_card_runs() {
    cards::assert_every_line_runs(&ProtocolEntry::of::<Bully>(), Bully::scenario(None), Vec::new());
}
