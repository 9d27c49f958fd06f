//! The programs that labs carry keep their promises, and the hunter finds the usual mistake in each.

use lightcone_hunt::{FixedParts, Hunt};
use lightcone_labs::{find, read};
use lightcone_protocols::all;
use lightcone_sim::protocol::program::{self, VALUES};
use serde_json::{Value, json};

/// Hunts a lab's program with these values of its parameters. Returns the sentence of the first failure.
fn failure(lab: &str, values: Value, runs: u64) -> Option<String> {
    let (entry, lab) =
        (lightcone_protocols::find("own").unwrap(), read(lab, find(lab).unwrap(), all()).unwrap());
    let mut scenario = program::scenario(entry, program::source(lab.scenario_of(0)).unwrap());
    scenario.params.insert(VALUES.to_owned(), values);
    let result = Hunt::new(entry, scenario, FixedParts::default()).unwrap().search(runs, 1, &mut |_| true);
    result.finding.map(|finding| finding.failure.text)
}

#[test]
#[ignore = "heavy"]
fn heavy_each_labs_program_keeps_its_promises_unless_it_makes_the_usual_mistake() {
    for (lab, mistake) in [
        ("cast/orders", json!({ "order": "fifo" })),
        ("net/rpc", json!({ "table": "none" })),
        ("net/detectors", json!({ "forgives": false })),
        ("dht/chord", json!({ "original": true })),
        ("agree/nakamoto", json!({ "confirmations": 1 })),
        ("sys/mapreduce", json!({ "rename": false })),
    ] {
        assert_eq!(failure(lab, json!({}), 40), None, "{lab}");
        assert!(failure(lab, mistake, 200).is_some(), "{lab}");
    }
}
