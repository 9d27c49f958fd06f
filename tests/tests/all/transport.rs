//! Tests of protocols with `transport=connections` under random faults: edits obey the light-cone law, a resumed run
//! equals a fresh one, and monitors work through the layer.

use std::collections::BTreeMap;

use lightcone_protocols::{all, find};
use lightcone_sim::causality::cone::Cone;
use lightcone_sim::{ProtocolEntry, Scenario};
use lightcone_tests::law::{Share, assert_kept, assert_resumes, law_of};
use lightcone_tests::random::Random;
use lightcone_tests::run::run;

fn random(entry: &ProtocolEntry, seed: u64) -> (Random, Scenario) {
    let mut random = Random::new(seed);
    let mut scenario = random.scenario(entry, 3..=5);
    let mut param = |name: &str, value: serde_json::Value| scenario.params.insert(name.to_owned(), value);
    param("transport", "connections".into());
    param("window", (1 + seed % 5).into());
    param("retries", (seed % 4).into());
    param("resend", seed.is_multiple_of(2).into());
    param("rto", [20_000_000, 60_000_000, 200_000_000][seed as usize / 2 % 3].into());
    param("read", if seed.is_multiple_of(5) { 5_000_000_u64.into() } else { 0.into() });
    if seed.is_multiple_of(3) {
        random.add_settings(&mut scenario);
    }
    scenario.network.loss_ppm += 50_000 * (seed % 3) as u32;
    let calm = run(&scenario);
    random.add_faults(&mut scenario, &*calm, entry.info.ops);
    (random, scenario)
}

#[derive(Debug, Default)]
struct Census {
    edits: u64,
    shares: BTreeMap<Share, u64>,
    reused: u64,
    segments: u64,
}

fn one(entry: &ProtocolEntry, seed: u64, census: &mut Census) {
    let (mut random, scenario) = random(entry, seed);
    let old = run(&scenario);
    let edited = match seed % 3 {
        0 => random.model_edit(&scenario, &*old),
        _ => random.edit(&scenario, &*old, entry.info.ops),
    };
    let new = run(&edited);
    let share = assert_kept(law_of(entry), &*old, &*new);
    census.reused += u64::from(assert_resumes(entry, &*old, &*new).is_some());
    let words = old.trace().messages().filter_map(|(id, _)| old.message(id));
    census.segments +=
        words.filter(|told| ["SYN", "SYN-ACK", "ACK", "RST"].contains(&told.kind)).count() as u64;
    *census.shares.entry(share).or_default() += 1;
    census.edits += 1;
}

#[test]
#[ignore = "heavy"]
fn heavy_edits_stay_in_their_cone_and_what_is_taken_over_is_what_would_be_computed() {
    for entry in all().iter().filter(|entry| entry.connected.is_some()) {
        let mut census = Census::default();
        (0..150).for_each(|seed| one(entry, seed, &mut census));
        println!("{}: {census:?}", entry.name);
        assert!(census.shares.get(&Share::Partial).is_some_and(|&count| count >= 30), "{census:?}");
        assert!(census.reused >= 30 && census.segments >= 300, "{}: {census:?}", entry.name);
    }
}

#[test]
#[ignore = "slow"]
fn slow_monitors_see_what_a_variant_breaks_over_connections() {
    for (name, variant) in
        [("raft", "apply-uncommitted"), ("paxos", "quorum-too-small"), ("2pc", "decide-alone")]
    {
        let entry = find(name).expect("the protocol is registered");
        let violated = (0..200).filter(|&seed| {
            let (_, mut scenario) = random(entry, seed);
            scenario.params.insert("variant".to_owned(), variant.into());
            !run(&scenario).trace().violations().is_empty()
        });
        assert!(violated.count() >= 1, "{name} {variant}: none of the runs violated anything");
    }
}

#[test]
fn a_change_of_what_carries_messages_is_another_world() {
    let entry = find("raft").expect("the protocol is registered");
    let plain = (entry.scenario)(None);
    let mut other = plain.clone();
    other.params.insert("transport".to_owned(), "connections".into());
    let (one, two) = (run(&plain), run(&other));
    assert!(Cone::of_edit((&plain, one.trace()), (&other, two.trace())).is_none());
    assert!(matches!((entry.resume)(&*one, &other), Ok(None)));
    assert!(matches!((entry.resume)(&*two, &plain), Ok(None)));
}
