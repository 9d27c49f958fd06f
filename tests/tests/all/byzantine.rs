//! Byzantine and random faults obey the light-cone law, and an incremental run equals a fresh one. Random faults occur at
//! their rates, and no intervention changes them.

use std::collections::{BTreeMap, BTreeSet};

use lightcone_protocols::find;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::How;
use lightcone_sim::scenario::faults::{Fault, RandomFaultKind};
use lightcone_sim::trace::{Cause, EventKind};
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry, Scenario, Session};
use lightcone_tests::law::{Share, assert_kept, assert_resumes, law_of};
use lightcone_tests::models::byzantine;
use lightcone_tests::random::{Random, kind};
use lightcone_tests::run::{in_turn, json, run};
use rand::SeedableRng;
use rand_xoshiro::SplitMix64;

const SCENARIOS: u64 = 800;
const EDITS: u64 = 3;

#[derive(Default)]
struct Census {
    acted: BTreeMap<String, u64>,
    cones: BTreeMap<Share, u64>,
    by_chance: BTreeSet<&'static str>,
    forms: u64,
    reused: u64,
}

fn one(entry: &ProtocolEntry, seed: u64, census: &mut Census) {
    let (mut random, mut rng) = (Random::new(seed), SplitMix64::seed_from_u64(seed));
    let mut scenario = random.scenario(entry, 3..=5);
    byzantine::add_settings(&mut rng, &mut scenario);
    let calm = run(&scenario);
    random.add_faults(&mut scenario, &*calm, entry.info.ops);
    byzantine::add_deeds(&mut rng, &mut scenario, &*calm);
    let mut old = run(&scenario);
    for done in scenario.script.iter().filter(|done| old.trace().has_acted(done.id)) {
        *census.acted.entry(kind(&done.action)).or_default() += 1;
    }
    let events = old.trace().order().iter().filter_map(|&id| old.trace().event(id));
    census.by_chance.extend(events.filter(|it| it.cause == Cause::Chance).map(|it| it.kind.name()));
    let copies = old.trace().messages().filter(|(id, _)| id.is_copy());
    census.forms += copies.filter(|(id, _)| old.message(*id) != old.message(id.original())).count() as u64;
    for _ in 0..EDITS {
        let edited = byzantine::edit(&mut rng, &scenario, &*old);
        let new = run(&edited);
        let share = assert_kept(law_of(entry), &*old, &*new);
        *census.cones.entry(share).or_default() += 1;
        if let Some(again) = assert_resumes(entry, &*old, &*new) {
            census.reused += 1;
            for (id, _) in new.trace().messages() {
                assert_eq!(new.message(id), again.message(id), "{id} in {}", json(&edited));
            }
        }
        (scenario, old) = (edited, new);
    }
}

#[test]
#[ignore = "heavy"]
fn heavy_lies_and_random_faults_keep_the_law_and_runs_go_on_after_an_edit() {
    let mut census = Census::default();
    in_turn(SCENARIOS).for_each(|(entry, seed)| one(entry, seed, &mut census));
    println!("acted: {:?}\ncones: {:?}\nby chance: {:?}", census.acted, census.cones, census.by_chance);
    println!("messages that say what their sender did not: {}; reused: {}", census.forms, census.reused);
    for deed in ["rewrite", "byzantine"] {
        assert!(census.acted.get(deed).is_some_and(|&count| count >= 15), "{deed} must act");
    }
    for kind in
        ["crash", "amnesia", "recover", "boot", "pause", "cut", "heal", "clock", "byzantine", "honest"]
    {
        assert!(census.by_chance.contains(kind), "{kind} must happen by chance");
    }
    assert!(census.forms > 100 && census.reused > 60);
    assert!(census.cones[&Share::Partial] * 3 >= census.cones.values().sum::<u64>());
}

fn faulty(what: RandomFaultKind, every: Ns) -> Scenario {
    let mut scenario = (find("gossip").expect("it is registered").scenario)(None);
    let (min, max) = (Ns::ms(1), Some(Ns::ms(3)));
    let step = if what == RandomFaultKind::Slow { Ns::us(1) } else { Ns::ZERO };
    scenario.faults.push(Fault { what, every, min, max, step });
    scenario
}

fn chances(run: &dyn Session) -> Vec<(NodeId, EventKind, Key)> {
    let happened = run.trace().order().iter().filter_map(|&id| Some((id.node, run.trace().event(id)?)));
    let by_chance =
        happened.filter(|(_, event)| event.cause == Cause::Chance && event.kind != EventKind::Boot);
    by_chance.map(|(node, event)| (node, event.kind, event.key)).collect()
}

#[test]
fn random_faults_come_at_their_rates() {
    for (what, kind) in [
        (RandomFaultKind::Crash, EventKind::Crash),
        (RandomFaultKind::Amnesia, EventKind::Amnesia),
        (RandomFaultKind::Pause, EventKind::Pause),
        (RandomFaultKind::Suspend, EventKind::Pause),
        (RandomFaultKind::Slow, EventKind::Slow),
        (RandomFaultKind::Clock, EventKind::Clock),
        (RandomFaultKind::Cut, EventKind::Cut),
        (RandomFaultKind::Byzantine, EventKind::Byzantine),
    ] {
        let mut scenario = faulty(what, Ns::s(2));
        let places = if what == RandomFaultKind::Cut { 30.0 } else { 6.0 };
        let mut count = 0;
        let mut at_each = BTreeMap::new();
        for seed in 0..40 {
            scenario.seed = seed;
            for (node, happened, _) in chances(&*run(&scenario)) {
                count += u32::from(happened == kind);
                *at_each.entry(node).or_insert(0) += u32::from(happened == kind);
            }
        }
        // Expect five faults per node or link in 10 s. The tolerance allows for overlapping faults, which count as one.
        let expected = 40.0 * places * 5.0;
        let off = (f64::from(count) - expected).abs();
        assert!(off < 4.0 * f64::sqrt(expected) + 0.003 * expected, "{what:?}: {count} of {expected}");
        assert!(at_each.len() == 6, "every server has its own: {at_each:?}");
    }
}

#[test]
fn what_a_person_does_at_one_node_changes_no_random_fault_elsewhere() {
    let (a, b) = (NodeId::server(0), NodeId::server(1));
    for seed in 0..20 {
        let mut scenario = faulty(RandomFaultKind::Crash, Ns::ms(700));
        let max = Some(Ns::ms(50));
        scenario.faults.extend([RandomFaultKind::Pause, RandomFaultKind::Cut].map(|what| Fault {
            what,
            every: Ns::s(3),
            min: Ns::ZERO,
            max,
            step: Ns::ZERO,
        }));
        scenario.seed = seed;
        let before = chances(&*run(&scenario));
        let how = How::Silent;
        let (to, field, value, until) = (None, None, None, None);
        scenario.push(Ns::ms(300), Action::Byzantine { node: a, how, to, field, value, until });
        scenario.push(Ns::ms(900), Action::Crash { node: a });
        scenario.push(Ns::ms(1_000), Action::Cut { from: b, to: a, until: None });
        let after = chances(&*run(&scenario));
        let elsewhere = |all: &[(NodeId, EventKind, Key)]| -> Vec<_> {
            all.iter().filter(|(node, _, _)| *node != a).copied().collect()
        };
        assert_eq!(elsewhere(&before), elsewhere(&after), "seed {seed}");
        assert!(elsewhere(&before).len() > 20);
    }
}

#[test]
fn rates_and_lies_that_make_no_sense_are_refused_with_a_reason() {
    let entry = find("gossip").expect("it is registered");
    let refused = |change: &dyn Fn(&mut Scenario)| {
        let mut scenario = (entry.scenario)(None);
        change(&mut scenario);
        (entry.start)(scenario).err().map(|bad| bad.to_string()).unwrap_or_default()
    };
    let fault = |what, every, min, max| Fault { what, every, min, max, step: Ns::ZERO };
    for (fault, reason) in [
        (fault(RandomFaultKind::Crash, Ns::ZERO, Ns::ZERO, None), "every"),
        (fault(RandomFaultKind::Crash, Ns::s(1), Ns::s(2), Some(Ns::s(1))), "min"),
        (fault(RandomFaultKind::Clock, Ns::s(1), Ns::ZERO, None), "a clock fault needs `max`"),
    ] {
        let said = refused(&|scenario| scenario.faults.push(fault.clone()));
        assert!(said.contains(reason), "{said}");
    }
    let often = |scenario: &mut Scenario| {
        scenario.until = Ns::s(3_600);
        scenario.faults.push(fault(RandomFaultKind::Cut, Ns::ms(1), Ns::ZERO, None));
    };
    assert!(refused(&often).contains("too many"));
    assert!(refused(&|scenario| scenario.network.corrupt_ppm = 1_000_001).contains("corrupt_ppm"));
    let node = NodeId::server(0);
    let lie = |how, value, until| {
        let (to, field) = (None, None);
        Action::Byzantine { node, how, to, field, value, until }
    };
    let said = refused(&|scenario| {
        scenario.push(Ns::s(1), lie(How::Lie, Some(1), None));
    });
    assert!(said.contains("`field`"), "{said}");
    let said = refused(&|scenario| {
        scenario.push(Ns::s(1), lie(How::Silent, None, Some(Ns::ms(1))));
    });
    assert!(said.contains("until"), "{said}");
}
