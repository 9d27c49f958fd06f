//! Tests every protocol with all of the engine's models at once: random networks and clocks, Byzantine faults,
//! interventions and random faults. A run must be the same however it is computed, and an edit must change nothing
//! outside its light cone.

use lightcone_protocols::all;
use lightcone_sim::ProtocolEntry;
use lightcone_sim::order::Key;
use lightcone_test_data::is_sample;
use lightcone_tests::law::{Share, assert_kept, assert_resumes, law_of};
use lightcone_tests::models::{chance, offered};
use lightcone_tests::random::Random;
use lightcone_tests::run::{begin, in_steps, in_turn, whole};

const SCENARIOS: u64 = 900;
const EDITS: u64 = 2;

fn one(entry: &ProtocolEntry, seed: u64, shares: &mut Vec<Share>) {
    let mut random = Random::new(seed);
    let mut scenario = random.scenario(entry, 3..=5);
    random.add_settings(&mut scenario);
    if seed.is_multiple_of(2) {
        chance::add_settings(seed, &mut scenario);
    }
    let calm = whole(begin(entry, &scenario));
    random.add_faults(&mut scenario, &*calm, entry.info.ops);
    random.add_model_deeds(&mut scenario, &*calm, true);
    offered::add_entries(seed, &mut scenario);
    let mut old = whole(begin(entry, &scenario));
    let end = Key::end_of(scenario.until);
    assert_eq!(old.hash(end), in_steps(entry, &scenario).hash(end), "{}, {seed}: in steps", entry.name);
    for turn in 0..EDITS {
        let mut edited = match turn {
            0 => random.edit(&scenario, &*old, entry.info.ops),
            _ => random.model_edit(&scenario, &*old),
        };
        if turn > 0 {
            offered::add_entries(seed + turn, &mut edited);
        }
        let new = whole(begin(entry, &edited));
        let share = assert_kept(law_of(entry), &*old, &*new);
        shares.push(share);
        assert_resumes(entry, &*old, &*new);
        (scenario, old) = (edited, new);
    }
}

#[test]
fn long_sweep_with_every_model_at_once_runs_are_determined_and_edits_stay_in_their_cone() {
    // The sample has every protocol once.
    let scenarios = if is_sample() { all().len() as u64 } else { SCENARIOS };
    let mut shares = Vec::new();
    in_turn(scenarios).for_each(|(entry, seed)| one(entry, seed, &mut shares));
    let count = |wanted| shares.iter().filter(|share| **share == wanted).count();
    println!(
        "{} edits: {} empty cones, {} partial, {} whole",
        shares.len(),
        count(Share::Empty),
        count(Share::Partial),
        count(Share::Whole)
    );
    assert!(count(Share::Partial) * 3 >= shares.len());
}
