//! Tests with random clocks: edits obey the light-cone law, a resumed run equals a fresh one, and replayed events read
//! the same clocks.

use lightcone_sim::order::Key;
use lightcone_sim::{Action, Ns, ProtocolEntry, Scenario, Session};
use lightcone_tests::law::{Share, assert_kept, assert_resumes, law_of};
use lightcone_tests::models::clocks::{add_deeds, add_settings, intervention};
use lightcone_tests::random::Random;
use lightcone_tests::run::{in_turn, json, run};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;

const SCENARIOS: u64 = 400;
const EDITS: u64 = 3;

fn dice(seed: u64) -> impl FnMut(u64) -> u64 {
    let mut rng = SplitMix64::seed_from_u64(seed);
    move |bound| if bound <= 1 { 0 } else { rng.random_range(0..bound) }
}

fn edit(scenario: &Scenario, below: &mut impl FnMut(u64) -> u64) -> Scenario {
    let mut edited = scenario.clone();
    let count = edited.script.len() as u64;
    match below(3) {
        0 if count > 0 => {
            edited.script.remove(below(count) as usize);
        }
        1 if count > 0 => {
            let entry = &mut edited.script[below(count) as usize];
            if !matches!(entry.action, Action::Cut { .. } | Action::Partition { .. }) {
                entry.at = Ns(below(scenario.until.0));
            }
        }
        _ => {
            for (at, action) in intervention(scenario, below) {
                edited.push(at, action);
            }
        }
    }
    edited
}

fn same_everywhere(one: &dyn Session, other: &dyn Session) -> bool {
    let end = Key::end_of(one.scenario().until);
    one.trace().order().iter().step_by(17).all(|&event| {
        let now = one.trace().event(event).map_or(end, |record| record.key);
        one.explain(event) == other.explain(event) && one.node(event.node, now) == other.node(event.node, now)
    })
}

fn one(entry: &ProtocolEntry, seed: u64, shares: &mut Vec<Share>, resumed: &mut u64) {
    let mut below = dice(seed);
    let mut random = Random::new(seed);
    let mut scenario = random.scenario(entry, 2..=4);
    add_settings(&mut scenario, &mut below);
    let calm = run(&scenario);
    if below(2) == 0 {
        random.add_faults(&mut scenario, &*calm, entry.info.ops);
    }
    add_deeds(&mut scenario, 6, &mut below);
    let mut old = run(&scenario);
    for _ in 0..EDITS {
        let edited = edit(&scenario, &mut below);
        let new = run(&edited);
        let share = assert_kept(law_of(entry), &*old, &*new);
        shares.push(share);
        if let Some(again) = assert_resumes(entry, &*old, &*new) {
            *resumed += 1;
            assert!(
                same_everywhere(&*new, &*again),
                "{}, {seed}: an edit taken up\n{}\n{}",
                entry.name,
                json(&scenario),
                json(&edited)
            );
        }
        (scenario, old) = (edited, new);
    }
}

#[test]
#[ignore = "heavy"]
fn heavy_clocks_of_every_kind_keep_the_light_cone_law() {
    let (mut shares, mut resumed) = (Vec::new(), 0);
    for (entry, seed) in in_turn(SCENARIOS) {
        one(entry, seed, &mut shares, &mut resumed);
    }
    let count = |wanted: Share| shares.iter().filter(|&&share| share == wanted).count();
    println!(
        "{} edits: {} cones empty, {} partial, {} whole; {resumed} runs taken up",
        shares.len(),
        count(Share::Empty),
        count(Share::Partial),
        count(Share::Whole)
    );
    assert!(count(Share::Partial) * 3 >= shares.len());
    assert!(resumed * 3 >= shares.len() as u64);
}
