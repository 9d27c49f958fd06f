//! Tests of the logical clock protocols under random faults: timestamps and siblings reflect causality, and edits obey
//! the light-cone law.

use std::collections::BTreeMap;

use lightcone_protocols::find;
use lightcone_tests::law::{Share, assert_kept, broken};
use lightcone_tests::random::Random;
use lightcone_tests::run::{json, run};
use serde_json::Value;

const SCENARIOS: u64 = 400;
/// The number of scenarios with a deliberately broken clock.
const WRONG: u64 = 60;

/// Runs and edits random scenarios. `set` overrides parameters to break the clock: violations are then allowed, but the
/// light-cone law must still hold.
fn survey(name: &str, set: &[(&str, Value)], scenarios: u64) {
    let entry = find(name).expect("the protocol is registered");
    let mut cones: BTreeMap<Share, u64> = BTreeMap::new();
    let (mut answered, mut violated, mut faults) = (0, 0, 0);
    for seed in 0..scenarios {
        let mut random = Random::new(seed);
        let mut calm = random.scenario(entry, 2..=5);
        calm.workload.clients += if set.is_empty() { 0 } else { 3 };
        calm.params.extend(set.iter().map(|(name, value)| ((*name).to_owned(), value.clone())));
        let mut scenario = calm.clone();
        random.add_faults(&mut scenario, &*run(&calm), entry.info.ops);
        let old = run(&scenario);
        let violations = old.trace().violations();
        assert!(
            violations.is_empty() || !set.is_empty(),
            "{:?} in scenario {seed}: {}",
            violations[0],
            json(&scenario)
        );
        violated += u64::from(!violations.is_empty());
        answered += u64::from(old.trace().ops().any(|op| op.returned.is_some()));
        faults += scenario.script.iter().filter(|fault| old.trace().has_acted(fault.id)).count();

        let edited = random.edit(&scenario, &*old, entry.info.ops);
        let new = run(&edited);
        let share = assert_kept(broken, &*old, &*new);
        *cones.entry(share).or_default() += 1;
    }
    println!(
        "{name} {set:?}: {scenarios} scenarios, {answered} with an answer, {violated} with a violation, {faults} \
         faults acted, cones {cones:?}"
    );
    assert!(answered * 2 >= scenarios && faults as u64 >= scenarios);
    let partial = cones.get(&Share::Partial).copied().unwrap_or(0);
    assert!(partial * 3 >= scenarios, "a third or more of the cones must be partial, {partial} are");
}

#[test]
#[ignore = "slow"]
fn slow_siblings_stay_right_and_edits_stay_in_their_cone() {
    survey("versions", &[], SCENARIOS);
}

#[test]
#[ignore = "slow"]
fn slow_stamps_stay_right_and_edits_stay_in_their_cone() {
    survey("itc", &[], SCENARIOS);
}

#[test]
#[ignore = "slow"]
fn slow_with_a_clock_that_is_wrong_edits_stay_in_their_cone_as_well() {
    survey("versions", &[("clock", "vnode-vv".into())], WRONG);
    survey("versions", &[("clock", "server-vv".into())], WRONG);
    survey("versions", &[("clock", "client-vv".into()), ("prune", 1.into())], WRONG);
    survey("itc", &[("remember", false.into())], WRONG);
}
