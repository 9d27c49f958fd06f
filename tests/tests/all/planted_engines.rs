//! Checks that the light-cone test catches engines with deliberate flaws, modelled on other simulators.

use lightcone_protocols::consensus::raft::Raft;
use lightcone_sim::causality::cone::Cone;
use lightcone_sim::planted::Flaw;
use lightcone_sim::{Run, Scenario};
use lightcone_test_data::sample;
use lightcone_tests::law::broken;
use lightcone_tests::random::Random;

const TRIES: u64 = 1_500;

fn run(scenario: &Scenario, flaw: Option<Flaw>) -> Run<Raft> {
    let mut run = match flaw {
        Some(flaw) => Run::start_flawed(scenario.clone(), flaw),
        None => Run::start(scenario.clone()),
    }
    .expect("random scenarios are valid");
    run.run_until(scenario.until, 1_000_000);
    run
}

fn caught(flaw: Option<Flaw>, mut tries: impl Iterator<Item = u64>) -> Option<u64> {
    let entry = lightcone_protocols::find("raft").expect("raft is registered");
    let is_broken = |seed: u64| {
        let mut random = Random::new(seed);
        let mut scenario = random.scenario(entry, 3..=5);
        let calm = run(&scenario, flaw);
        random.add_faults(&mut scenario, &calm, entry.info.ops);
        let old = run(&scenario, flaw);
        let edited = random.edit(&scenario, &old, entry.info.ops);
        let new = run(&edited, flaw);
        let cone =
            Cone::of_edit((&scenario, old.trace()), (&edited, new.trace())).expect("an edit of the script");
        broken(&old, &new, &cone).is_some()
    };
    tries.find(|&seed| is_broken(seed))
}

#[test]
fn sweep_the_sound_engine_is_never_caught() {
    assert_eq!(caught(None, sample(0..TRIES)), None);
}

#[test]
#[ignore = "slow"]
fn slow_every_planted_flaw_is_caught() {
    for flaw in Flaw::ALL {
        let caught = caught(Some(flaw), 0..TRIES);
        println!("{flaw:?}: caught by edit {caught:?} of {TRIES}");
        assert!(caught.is_some(), "{flaw:?} was not caught");
    }
}
