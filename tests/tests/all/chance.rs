//! Tests of random slowdowns and suspensions: they match the equivalent script entries, obey the light-cone law, and
//! give the same run when resumed after an edit.

use std::collections::BTreeMap;

use lightcone_protocols::find;
use lightcone_sim::scenario::Latency;
use lightcone_sim::scenario::faults::{Fault, RandomFaultKind};
use lightcone_sim::trace::{Cause, EventKind, EventRecord};
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry, Scenario, Session};
use lightcone_tests::law::{Share, assert_kept, assert_resumes, law_of};
use lightcone_tests::models::chance::add_settings;
use lightcone_tests::random::Random;
use lightcone_tests::run::{in_turn, run};

const SCENARIOS: u64 = 400;
const EDITS: u64 = 3;

#[derive(Default)]
struct Census {
    by_chance: BTreeMap<&'static str, u64>,
    /// The number of random pauses that also stopped the node's clock.
    suspended: u64,
    shares: BTreeMap<Share, u64>,
    reused: u64,
}

impl Census {
    fn see(&mut self, run: &dyn Session) {
        let trace = run.trace();
        for (event, record) in trace.order().iter().filter_map(|&id| Some((id, trace.event(id)?))) {
            if record.cause != Cause::Chance {
                continue;
            }
            *self.by_chance.entry(record.kind.name()).or_default() += 1;
            let clock = trace.lane(event.node).map(|lane| lane.clock.segment(record.at(), 0));
            let stands = clock.is_some_and(|segment| segment.stands);
            self.suspended += u64::from(record.kind == EventKind::Pause && stands);
        }
    }
}

fn one(entry: &ProtocolEntry, seed: u64, census: &mut Census) {
    let mut random = Random::new(seed);
    let mut scenario = random.scenario(entry, 3..=5);
    if seed.is_multiple_of(3) {
        random.add_settings(&mut scenario);
    }
    add_settings(seed, &mut scenario);
    let calm = run(&scenario);
    random.add_faults(&mut scenario, &*calm, entry.info.ops);
    let mut old = run(&scenario);
    census.see(&*old);
    for turn in 0..EDITS {
        let edited = match turn {
            1 => random.model_edit(&scenario, &*old),
            2 => woken(&scenario, seed),
            _ => random.edit(&scenario, &*old, entry.info.ops),
        };
        let new = run(&edited);
        let share = assert_kept(law_of(entry), &*old, &*new);
        *census.shares.entry(share).or_default() += 1;
        census.reused += u64::from(assert_resumes(entry, &*old, &*new).is_some());
        (scenario, old) = (edited, new);
    }
}

/// Adds five resumes or five crashes of one node. Either one ends a suspension.
fn woken(scenario: &Scenario, seed: u64) -> Scenario {
    let mut edited = scenario.clone();
    let node = NodeId::server((seed % u64::from(scenario.nodes)) as u16);
    for index in 1..=5 {
        let action = if seed.is_multiple_of(2) { Action::Resume { node } } else { Action::Crash { node } };
        edited.push(Ns(scenario.until.0 / 6 * index + seed), action);
    }
    edited
}

#[test]
#[ignore = "heavy"]
fn heavy_slowness_and_suspended_machines_keep_the_law_and_runs_go_on_after_an_edit() {
    let mut census = Census::default();
    in_turn(SCENARIOS).for_each(|(entry, seed)| one(entry, seed, &mut census));
    println!("by chance: {:?}, suspended {}", census.by_chance, census.suspended);
    println!("cones: {:?}; reused: {}", census.shares, census.reused);
    for kind in ["slow", "quick", "pause", "resume"] {
        assert!(census.by_chance.get(kind).is_some_and(|&count| count > 100), "{kind}");
    }
    assert!(census.suspended > 100 && census.reused > 60);
    assert!(census.shares[&Share::Partial] * 3 >= census.shares.values().sum::<u64>());
}

fn gossip(fault: Fault) -> (&'static ProtocolEntry, Scenario) {
    let entry = find("gossip").expect("it is registered");
    let mut scenario = (entry.scenario)(None);
    scenario.network.latency = Latency::Constant(Ns::ms(7));
    scenario.faults.push(fault);
    (entry, scenario)
}

fn fault(what: RandomFaultKind, step: Ns) -> Fault {
    Fault { what, every: Ns::s(2), min: Ns::ms(100), max: Some(Ns::ms(300)), step }
}

/// Returns the run's scenario with its random faults replaced by equivalent script entries.
fn as_script(run: &dyn Session, step: Ns) -> Scenario {
    let mut scenario = run.scenario().clone();
    scenario.faults.clear();
    let trace = run.trace();
    let events = trace.order().iter().filter_map(|&id| Some((id.node, trace.event(id)?)));
    let by_chance: Vec<(NodeId, &EventRecord)> =
        events.filter(|(_, record)| record.cause == Cause::Chance).collect();
    for (node, record) in by_chance {
        let action = match record.kind {
            EventKind::Pause => Action::Pause { node, vm: true },
            EventKind::Resume => Action::Resume { node },
            EventKind::Slow => Action::Slow { node, step },
            EventKind::Quick => Action::Slow { node, step: Ns::ZERO },
            other => panic!("{other:?} by chance"),
        };
        scenario.push(record.at(), action);
    }
    scenario
}

/// Lists events as (node, kind, true time, monotonic clock, wall clock), ignoring their ids and causes.
fn lines(run: &dyn Session) -> Vec<(NodeId, EventKind, Ns, u64, i64)> {
    let trace = run.trace();
    let events = trace.order().iter().filter_map(|&id| Some((id.node, trace.event(id)?)));
    let mut lines: Vec<_> = events
        .filter_map(|(node, record)| {
            let clock = &trace.lane(node)?.clock;
            Some((node, record.kind, record.at(), clock.monotonic(record.at()), clock.wall(record.at(), 0)))
        })
        .collect();
    lines.sort();
    lines
}

#[test]
fn chance_does_what_the_same_entries_of_a_script_do() {
    let step = Ns::ms(12);
    for (what, step, least) in [(RandomFaultKind::Suspend, Ns::ZERO, 20), (RandomFaultKind::Slow, step, 20)] {
        for seed in 0..10 {
            let (_, mut scenario) = gossip(fault(what, step));
            scenario.seed = seed;
            let by_chance = run(&scenario);
            let script = as_script(&*by_chance, step);
            assert!(script.script.len() > least, "{what:?}: {}", script.script.len());
            let by_hand = run(&script);
            assert_eq!(lines(&*by_chance), lines(&*by_hand), "{what:?}, {seed}");
        }
    }
}

#[test]
fn a_suspended_machine_loses_the_time_for_which_it_stood() {
    let (_, scenario) = gossip(fault(RandomFaultKind::Suspend, Ns::ZERO));
    let run = run(&scenario);
    let (mut suspensions, end) = (0, scenario.until);
    for (node, lane) in run.trace().lanes().filter(|(node, _)| !node.is_client()) {
        let of = |kind| {
            let mine = lane.events.iter().filter(move |event| event.kind == kind);
            mine.map(|event| event.at().0).collect::<Vec<u64>>()
        };
        let (begun, mut over) = (of(EventKind::Pause), of(EventKind::Resume));
        suspensions += begun.len();
        over.resize(begun.len(), end.0);
        let stood: u64 = over.iter().zip(&begun).map(|(over, begun)| over - begun).sum();
        assert_eq!(lane.clock.monotonic(end), end.0 - stood, "{node}");
        assert_eq!(lane.clock.wall(end, 0), (end.0 - stood) as i64, "{node}");
    }
    assert!(suspensions > 15, "{suspensions}");
}

#[test]
fn a_suspended_machine_that_is_slow_stays_suspended() {
    let (_, mut scenario) = gossip(fault(RandomFaultKind::Slow, Ns::ms(5)));
    scenario.faults.clear();
    let node = NodeId::server(1);
    scenario.push(Ns::s(1), Action::Pause { node, vm: true });
    scenario.push(Ns::s(2), Action::Slow { node, step: Ns::ms(5) });
    scenario.push(Ns::s(3), Action::Resume { node });
    let run = run(&scenario);
    let clock = &run.trace().lane(node).expect("B is there").clock;
    assert_eq!(clock.monotonic(Ns::s(3)), Ns::s(1).0);
    assert_eq!(clock.monotonic(Ns::s(4)), Ns::s(2).0);
}

#[test]
fn a_step_is_of_what_is_slow_alone() {
    for (what, step, said) in [
        (RandomFaultKind::Slow, Ns::ZERO, "`slow` needs a `step`"),
        (RandomFaultKind::Suspend, Ns::ms(1), "`slow` needs a `step`"),
        (RandomFaultKind::Slow, Ns::s(3_601), "step is"),
    ] {
        let (entry, scenario) = gossip(fault(what, step));
        let refused = (entry.start)(scenario).err().map(|bad| bad.to_string()).unwrap_or_default();
        assert!(refused.contains(said), "{refused}");
    }
}
