//! A finding keeps only the faults, servers, clients and time that its failure needs.

use std::fs;

use lightcone_exercises::program::{CHECK_WORK, Check, Outcome, Problem};
use lightcone_hunt::{FixedParts, Hunt, count_faults};
use lightcone_protocols::find;
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, Ns, Scenario};
use serde_json::{Value, json};

/// Fails at a get, once a server has heard nothing for `PATIENCE` beats.
const IMPATIENT: &str = r#"protocol({ calls: ["put x {c}", "get x"] });
    let silence = 0, hasGivenUp = false, isWrong = false;
    every("beat", 100, () => { silence++; send(peers, "Beat", {}); });
    on("Beat", () => { hasGivenUp ||= silence > PATIENCE; silence = 0; });
    onCall("put", (call) => reply(call));
    onCall("get", (call) => { isWrong = hasGivenUp; reply(call, null); });
    invariant("right", (nodes) => nodes.every((node) => !node.isWrong));"#;

/// Shrinks a run with 32 clients and a slow network. Its last call is a get at 82 s.
fn shrunk(patience: u32, servers: u16, sizes: Option<&[u16]>, mut script: Vec<Value>) -> Scenario {
    script.push(json!({ "at": "82s", "do": "op", "client": "c20", "op": "get x", "node": "A" }));
    for (entry, id) in script.iter_mut().zip(1..) {
        entry["id"] = json!(id);
    }
    let written = json!({
        "version": 1, "protocol": "own", "nodes": servers, "seed": 1, "until": "83s", "script": script,
        "params": { "source": format!("const PATIENCE = {patience}; {IMPATIENT}") },
        "network": { "latency": { "constant": "150ms" } },
        "workload": { "clients": 32 },
    });
    let scenario: Scenario = serde_json::from_value(written).unwrap();
    let hunt = Hunt::new(find("own").unwrap(), scenario.clone(), FixedParts::all(&scenario)).unwrap();

    let finding = hunt.search(1, 1, &mut |_| true).finding.unwrap();
    let mut shrinker = hunt.shrinker(finding).within(200_000).without_search();
    if let Some(sizes) = sizes {
        shrinker = shrinker.among_sizes(sizes);
    }
    while shrinker.step() {}
    shrinker.finish().scenario
}

fn minute_without_a(others: &[&str]) -> Value {
    json!({ "at": "20s", "do": "partition", "groups": [["A"], others], "until": "80s" })
}

#[test]
#[ignore = "slow"]
fn slow_a_long_fault_a_burst_and_a_slow_network_shrink_to_what_is_needed() {
    let put = |n| json!({ "at": "30s", "do": "op", "client": format!("c{n}"), "op": "put x 1", "node": "B" });
    let run = shrunk(80, 3, None, (1..=32).map(put).chain([minute_without_a(&["B", "C"])]).collect());

    assert!((Ns::s(8)..Ns::s(9)).contains(&run.until), "{}", run.until);
    assert_eq!(run.script.len(), 2, "the partition and the get");
    assert_eq!(run.workload.clients, 1);
    assert_eq!(run.network.latency, Latency::Constant(Ns::ms(10)));
}

#[test]
#[ignore = "slow"]
fn slow_lost_messages_become_one_cut() {
    let lose = |n| json!({ "at": format!("{n}01ms"), "do": "drop", "message": format!("B#{n}") });
    let run = shrunk(6, 2, None, (1..=6).map(lose).collect());

    assert_eq!(count_faults(&run), 1, "{:?}", run.script);
    assert!(matches!(run.script[0].action, Action::Cut { .. } | Action::Partition { .. }));
}

#[test]
#[ignore = "slow"]
fn slow_only_the_allowed_numbers_of_servers_are_tried() {
    let servers = |sizes| shrunk(5, 5, sizes, vec![minute_without_a(&["B", "C", "D", "E"])]).nodes;
    assert_eq!(servers(None), 5, "the hunt has fixed the size");
    assert_eq!(servers(Some(&[3, 5])), 3, "two would fail as well");
}

#[test]
#[ignore = "heavy"]
fn heavy_the_findings_of_collected_programs_have_few_faults_and_servers() {
    let folder = lightcone_test_data::input("mistakes");
    for (exercise, mistake, servers, most_faults) in [
        ("2pc", "askaborts", 3, 2),
        ("abd", "skipsamen", 3, 3),
        ("abd", "twoagree", 5, 4),
        ("raft", "noselfvote", 3, 2),
    ] {
        let source = fs::read_to_string(folder.join(format!("{exercise}-{mistake}.js"))).unwrap();
        let problem = Problem::named(exercise).unwrap();
        let outcome = Check::new(&problem, &source, find("own").unwrap(), 1, CHECK_WORK).finish();
        let Outcome::Failed(failed) = outcome else { panic!("{mistake} passes") };

        let (run, _) = failed.run.unwrap();
        assert_eq!(run.nodes, servers, "{mistake}");
        assert!(count_faults(&run) <= most_faults, "{mistake}: {:?}", run.script);
    }
}
