//! Tests of Raft's lease reads under random faults. Although replies depend on clocks, runs must be deterministic and
//! obey the light-cone law.
//!
//! Lease safety is not checked, because clocks in these runs differ by more than leases allow.

use lightcone_protocols::find;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::WeightedOp;
use lightcone_sim::{Ns, ProtocolEntry, Scenario, Session};
use lightcone_tests::law::{Share, assert_kept, assert_resumes, law_of};
use lightcone_tests::random::Random;
use lightcone_tests::run::{begin, in_steps, whole};

const SCENARIOS: u64 = 300;
const EDITS: u64 = 2;

fn reads_by_lease(run: &dyn Session) -> usize {
    let notes =
        run.trace().order().iter().filter_map(|&event| run.explain(event)).flat_map(|told| told.notes);
    notes.filter(|note| note.contains("lease holds by its own clock")).count()
}

/// Returns a read-heavy scenario. Depending on the seed, the lease ranges from far too short to longer than any
/// election timeout.
fn scenario(random: &mut Random, entry: &ProtocolEntry, seed: u64) -> Scenario {
    let mut scenario = random.scenario(entry, 3..=5);
    let lease = [20, 60, 120, 400][seed as usize % 4];
    scenario.params.insert("lease".to_owned(), Ns::ms(lease).0.into());
    scenario.workload.ops =
        [("get x", 2), ("put x 1", 1)].map(|(op, weight)| WeightedOp { op: op.to_owned(), weight }).to_vec();
    scenario
}

#[test]
#[ignore = "heavy"]
fn heavy_reads_by_lease_are_determined_and_edits_stay_in_their_cone() {
    let entry = find("raft").expect("the protocol is registered");
    let (mut shares, mut with_reads) = (Vec::new(), 0);
    for seed in 0..SCENARIOS {
        let mut random = Random::new(seed);
        let mut scenario = scenario(&mut random, entry, seed);
        let calm = whole(begin(entry, &scenario));
        random.add_faults(&mut scenario, &*calm, entry.info.ops);
        random.add_model_deeds(&mut scenario, &*calm, false);
        let mut old = whole(begin(entry, &scenario));
        with_reads += u64::from(reads_by_lease(&*old) > 0);
        let end = Key::end_of(scenario.until);
        assert_eq!(old.hash(end), in_steps(entry, &scenario).hash(end), "{seed}: in steps");
        for _ in 0..EDITS {
            let edited = random.edit(&scenario, &*old, entry.info.ops);
            let new = whole(begin(entry, &edited));
            let share = assert_kept(law_of(entry), &*old, &*new);
            shares.push(share);
            assert_resumes(entry, &*old, &*new);
            (scenario, old) = (edited, new);
        }
    }
    let partial = shares.iter().filter(|share| **share == Share::Partial).count();
    println!(
        "{with_reads} of {SCENARIOS} runs with reads by lease; {partial} of {} cones partial",
        shares.len()
    );
    assert!(with_reads * 2 >= SCENARIOS, "half or more must answer a read by lease: {with_reads}");
    assert!(partial * 3 >= shares.len(), "a third or more of the cones must be partial: {partial}");
}
