use lightcone_consensus::raft::Raft;
use lightcone_sim::{Ns, Run};

use super::stage::*;

#[test]
fn bad_parameters_are_refused_in_one_sentence() {
    let refused = |change: fn(&mut lightcone_consensus::raft::Params)| {
        Run::<Raft>::start(with(quiet(3), change)).err().map(|bad| bad.0).unwrap_or_default()
    };
    let text = refused(|params| params.election_timeout_max = Ns::ms(10));
    assert_eq!(text, "election_timeout_max (10 ms) must not be below election_timeout_min (150 ms)");
    assert_eq!(
        refused(|params| params.heartbeat_interval = Ns(1)),
        "heartbeat_interval is 1 ns; it must be at least 1 ms"
    );
    assert_eq!(
        refused(|params| params.max_entries = 0),
        "max_entries must be at least 1, or nothing is ever replicated"
    );
    let mut scenario = quiet(3);
    scenario.params.insert("variant".to_owned(), "no-such".into());
    let text = Run::<Raft>::start(scenario).err().map(|bad| bad.0).unwrap_or_default();
    assert!(text.contains("no-such") && text.contains("vote-not-persisted"), "{text}");
}
