//! Tests with random networks and slow nodes: edits obey the light-cone law, and a resumed run equals a fresh one.

use lightcone_protocols::find;
use lightcone_sim::trace::{EventKind, FateKind};
use lightcone_sim::{Action, Ns, ProtocolEntry, Scenario, Session};
use lightcone_tests::law::{Share, assert_kept, assert_resumes, broken};
use lightcone_tests::models::network;
use lightcone_tests::random::Random;
use lightcone_tests::run::run;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;

const SCENARIOS: u64 = 120;

#[derive(Debug, Default)]
struct Census {
    overflowed: usize,
    slowed: usize,
    waited: usize,
    overtaken: usize,
    partial: u64,
    reused: u64,
    /// The number of slowdown edits whose light cone covers some, but not all, of the run.
    partly_slowed: u64,
}

impl Census {
    fn add(&mut self, run: &dyn Session) {
        let trace = run.trace();
        let delivered = || trace.messages().filter(|(_, message)| message.fate.kind == FateKind::Delivered);
        self.overflowed += trace.messages().filter(|(_, message)| message.never_left()).count();
        self.slowed +=
            trace.lanes().flat_map(|(_, lane)| &lane.events).filter(|e| e.kind == EventKind::Slow).count();
        self.waited +=
            delivered().filter(|(_, message)| message.fate.at > message.natural && !message.by_hand).count();
        self.overtaken += trace
            .lanes()
            .flat_map(|(_, lane)| lane.messages.windows(2))
            .filter(|pair| pair[0].to == pair[1].to && pair[0].natural > pair[1].natural)
            .count();
    }
}

fn edited(
    scenario: &Scenario,
    run: &dyn Session,
    random: &mut Random,
    rng: &mut SplitMix64,
    ops: &[&str],
) -> Scenario {
    let mut below = |bound: u64| rng.random_range(0..bound.max(1));
    let mut edited = scenario.clone();
    let slow = |action: &Action| matches!(action, Action::Slow { .. });
    let index = edited.script.iter().position(|entry| slow(&entry.action));
    match (below(5), index) {
        (0, Some(index)) => drop(edited.script.remove(index)),
        (1, Some(index)) => {
            let later = edited.script[index].at + Ns::ms(below(300));
            edited.script[index].at = Ns(later.0.min(scenario.until.0));
        }
        (2, _) => {
            for (at, action) in network::entries(scenario, &mut below) {
                edited.push(at, action);
            }
        }
        _ => return random.edit(scenario, run, ops),
    }
    edited
}

fn is_slowness(old: &Scenario, new: &Scenario) -> bool {
    let differs = |one: &Scenario, other: &Scenario| {
        one.script
            .iter()
            .any(|entry| matches!(entry.action, Action::Slow { .. }) && !other.script.contains(entry))
    };
    differs(old, new) || differs(new, old)
}

fn one(entry: &ProtocolEntry, seed: u64, census: &mut Census) {
    let mut random = Random::new(seed);
    let mut rng = SplitMix64::seed_from_u64(seed);
    let mut scenario = random.scenario(entry, 3..=5);
    let mut below = |bound: u64| rng.random_range(0..bound.max(1));
    network::settings(&mut scenario, &mut below);
    for _ in 0..below(4) {
        for (at, action) in network::entries(&scenario, &mut below) {
            scenario.push(at, action);
        }
    }
    let calm = run(&scenario);
    random.add_faults(&mut scenario, &*calm, entry.info.ops);
    let mut old = run(&scenario);
    for _ in 0..2 {
        census.add(&*old);
        let edit = edited(&scenario, &*old, &mut random, &mut rng, entry.info.ops);
        let new = run(&edit);
        let share = assert_kept(broken, &*old, &*new);
        let is_partial = share == Share::Partial;
        census.partial += u64::from(is_partial);
        census.partly_slowed += u64::from(is_partial && is_slowness(&scenario, &edit));
        census.reused += u64::from(assert_resumes(entry, &*old, &*new).is_some());
        (scenario, old) = (edit, new);
    }
}

#[test]
#[ignore = "slow"]
fn slow_on_every_network_an_edit_stays_in_its_cone_and_reuse_is_exact() {
    let mut census = Census::default();
    for name in ["raft", "2pc", "gossip", "ping", "floodmin"] {
        let entry = find(name).expect("the protocol is registered");
        (0..SCENARIOS).for_each(|seed| one(entry, seed, &mut census));
    }
    println!("{census:?}");
    let edits = SCENARIOS * 5 * 2;
    assert!(
        census.overflowed > 1_000 && census.waited > 1_000 && census.overtaken > 1_000 && census.slowed > 100
    );
    assert!(census.partial * 4 >= edits, "{} of {edits} cones are partial", census.partial);
    assert!(census.partly_slowed > 30 && census.reused * 4 >= edits);
}
