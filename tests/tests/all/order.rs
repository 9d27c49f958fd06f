//! Tests of mutual exclusion, the bank and the counter under random faults, including the light-cone law.
//!
//! Despite network faults, pauses, clock errors and crashes that keep the disk:
//!
//! - at most one process holds the lock, and requests are granted in order;
//! - a completed snapshot is consistent and counts all the money;
//! - the counter counts nothing twice.
//!
//! Nodes that lose their disk stay down. Progress is promised only without crashes.

use std::ops::RangeInclusive;

use lightcone_protocols::find;
use lightcone_tests::law::{Share, assert_kept, broken};
use lightcone_tests::random::Random;
use lightcone_tests::run::run;

const SCENARIOS: u64 = 300;

#[derive(Debug, Default)]
struct Census {
    answered: u64,
    partial: u64,
    violated: u64,
}

/// Runs random scenarios and one random edit of each. Half of them enable `resend`, except for the counter.
fn survey(name: &str, servers: RangeInclusive<u64>, params: &[(&str, serde_json::Value)]) -> Census {
    let entry = find(name).expect("the protocol is registered");
    let mut census = Census::default();
    for seed in 0..SCENARIOS {
        let mut random = Random::new(seed);
        let mut scenario = random.scenario(entry, servers.clone());
        for (name, value) in params {
            scenario.params.insert((*name).to_owned(), value.clone());
        }
        if name != "counter" && seed % 2 == 0 {
            scenario.params.insert("resend".to_owned(), 60_000_000.into());
        }
        let calm = run(&scenario);
        random.add_faults(&mut scenario, &*calm, entry.info.ops);
        let old = run(&scenario);
        census.violated += u64::from(!old.trace().violations().is_empty());
        census.answered += u64::from(old.trace().ops().any(|op| op.returned.is_some()));

        let edited = random.edit(&scenario, &*old, entry.info.ops);
        let new = run(&edited);
        let share = assert_kept(broken, &*old, &*new);
        census.partial += u64::from(share == Share::Partial);
    }
    println!("{name} {params:?}: {census:?}");
    assert!(census.partial * 3 >= SCENARIOS, "{census:?}");
    census
}

fn keeps(name: &str, servers: RangeInclusive<u64>) {
    let census = survey(name, servers, &[]);
    assert_eq!(census.violated, 0, "{name}");
    assert!(census.answered * 2 >= SCENARIOS, "half or more get something done: {census:?}");
}

#[test]
#[ignore = "slow"]
fn slow_mutual_exclusion_holds_and_edits_stay_in_their_cone() {
    keeps("mutex", 1..=4);
    for variant in ["no-acknowledgement", "no-fifo"] {
        assert!(
            survey("mutex", 2..=4, &[("variant", variant.into())]).violated > 0,
            "{variant} goes unnoticed"
        );
    }
}

#[test]
#[ignore = "slow"]
fn slow_snapshots_conserve_the_money_and_edits_stay_in_their_cone() {
    keeps("bank", 1..=4);
    assert!(survey("bank", 2..=4, &[("snapshot", "naive".into())]).violated > 0);
}

#[test]
#[ignore = "slow"]
fn slow_the_counter_counts_once_and_edits_stay_in_their_cone() {
    keeps("counter", 1..=3);
    assert!(survey("counter", 1..=3, &[("remembers", false.into())]).violated > 0);
}
