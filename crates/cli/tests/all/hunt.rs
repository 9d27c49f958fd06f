use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};

use serde_json::{Value, json};

use crate::common::{TempFile, lightcone, lightcone_reading, printed};

fn hunt(words: &[&str]) -> (i32, Value) {
    let said = lightcone(&[&["hunt", "--json"], words].concat());
    (said.code, serde_json::from_str(&said.out).unwrap_or_else(|_| panic!("{said:?}")))
}

const FORGETFUL: [&str; 3] = ["raft", "--set", "variant=vote-without-log-check"];

#[test]
fn a_correct_protocol_keeps_its_promises_and_they_are_named() {
    let out = printed(&["hunt", "paxos", "--runs", "50"]);
    assert!(out.starts_with("Nothing found in 50 runs"), "{out}");
    assert!(
        out.contains("invariants, linearizable, service after healing: under all benign faults"),
        "{out}"
    );
}

#[test]
fn a_missing_rule_is_found_told_and_saved() {
    let file = TempFile::new("hunted.json", "");
    let said = lightcone(&[&["hunt", "-o", file.path()], &FORGETFUL[..]].concat());
    assert_eq!((said.code, said.err.as_str()), (1, ""));
    assert!(said.out.contains("takes the role “leader") && said.out.contains(" s ! "), "{}", said.out);
    // The link and the file both reproduce the failing run.
    let link = said.out.lines().last().unwrap();
    assert_eq!(lightcone(&["hash", link]).out, lightcone(&["hash", file.path()]).out);
    assert_eq!(lightcone(&["run", link]).code, 1);
    let (code, again) = hunt(&["--replay", file.path()]);
    assert_eq!((code, &again["found"]["promised"]), (1, &json!(true)));
    assert!(said.out.contains(again["found"]["text"].as_str().unwrap()));
    // The correct variant survives the same faults.
    assert_eq!(hunt(&["--replay", file.path(), "--set", "variant=correct"]).0, 0);
}

#[test]
fn a_hunt_that_is_killed_while_it_shrinks_has_saved_its_failure() {
    let file = TempFile::new("unshrunk.json", "");
    let mut command = Command::new(env!("CARGO_BIN_EXE_lightcone"));
    command.args(["hunt", "--time", "600s", "-o", file.path()]).args(FORGETFUL);
    let mut child = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();

    let mut notice = String::new();
    BufReader::new(child.stderr.take().unwrap()).read_line(&mut notice).unwrap();
    child.kill().unwrap();
    child.wait().unwrap();

    assert!(notice.starts_with("lightcone: found a failure"), "{notice}");
    assert_eq!(hunt(&["--replay", file.path()]).0, 1);
}

#[test]
fn each_fault_of_a_shrunk_run_is_needed() {
    let (_, found) = hunt(&FORGETFUL);
    let (faults, mut scenario) =
        (found["found"]["faults"].as_u64().unwrap(), found["found"]["scenario"].clone());
    assert!((1..=3).contains(&faults), "{found}");
    assert_eq!(scenario["workload"]["ops"], json!([]), "the script has the calls");
    assert_eq!(scenario["network"]["loss_ppm"], 0);
    scenario["script"].as_array_mut().unwrap().retain(|entry| entry["do"] == "op");
    assert_eq!(lightcone_reading(&scenario.to_string(), &["hunt", "--replay", "-"]).code, 0);
}

#[test]
#[ignore = "heavy"]
fn heavy_the_result_does_not_depend_on_threads_and_blocks_can_run_apart() {
    let words = ["paxos", "--set", "variant=promise-not-persisted", "--runs", "20000"];
    let (code, alone) = hunt(&[&words[..], &["--threads", "1"]].concat());
    assert_eq!(code, 1);
    assert_eq!(hunt(&[&words[..], &["--threads", "3"]].concat()).1, alone);
    let earlier = (alone["runs"].as_u64().unwrap() - 1) / 2_000 * 2_000;
    let (_, apart) = hunt(&[&words[..], &["--seed", &(1 + earlier).to_string()]].concat());
    assert_eq!(apart["found"], alone["found"]);
    let events = |words: &[&str]| hunt(&[&["vote"], words].concat()).1["events"].as_u64().unwrap();
    let blocks = events(&["--runs", "2000"]) + events(&["--runs", "200", "--seed", "2001"]);
    assert_eq!(events(&["--runs", "2200", "--threads", "2"]), blocks);
}

#[test]
#[ignore = "slow"]
fn slow_flags_fix_what_they_set() {
    let (_, found) = hunt(&[&FORGETFUL[..], &["--nodes", "7", "--set", "pre_vote=true"]].concat());
    let scenario = &found["found"]["scenario"];
    assert_eq!((&scenario["nodes"], &scenario["params"]["pre_vote"]), (&json!(7), &json!(true)));
}

#[test]
#[ignore = "slow"]
fn slow_beyond_its_promises_a_protocol_fails_and_the_assumption_is_named() {
    assert_eq!(hunt(&["3pc", "--runs", "100"]).0, 0);
    let (code, found) = hunt(&["3pc", "--beyond"]);
    assert_eq!((code, &found["found"]["promised"]), (1, &json!(false)));
    let hazard = found["found"]["beyond"][0].as_str().unwrap();
    assert!(found["found"]["excuse"].as_str().unwrap().contains(hazard), "{found}");
}

fn scenario(words: &[&str], change: impl FnOnce(&mut Value)) -> String {
    let mut scenario: Value = serde_json::from_str(&printed(&[&["scenario"], words].concat())).unwrap();
    change(&mut scenario);
    scenario.to_string()
}

#[test]
fn a_client_at_the_end_of_a_queue_that_drains_is_no_failure() {
    // A burst of 29 transactions on two keys. That of c1 has waited for 12 s when the run ends, and others still commit.
    let queue = lightcone_test_data::input_text("cockroach-queue.json");
    assert!(lightcone_reading(&queue, &["story", "-", "--why"]).out.contains("append 12 to y has no answer"));

    let said = lightcone_reading(&queue, &["hunt", "--replay", "-"]);
    assert_eq!(said.code, 0, "{}", said.out);
}

#[test]
fn a_client_that_a_healed_system_does_not_serve_is_a_failure() {
    // No election ever succeeds if all servers time out together.
    let words = ["raft", "--set", "election_timeout_max=150ms", "--until", "11s"];
    let stuck =
        scenario(&words, |scenario| scenario["network"]["latency"] = json!({ "constant": 10_000_000 }));
    let said = lightcone_reading(&stuck, &["hunt", "--replay", "-"]);
    assert_eq!(said.code, 1);
    assert!(said.out.contains("service after healing: c1 is not served for 10 s"), "{}", said.out);
    // While a majority is down, the system has not healed, so no service is promised.
    let crash = |id: u32, node: &str| json!({ "id": id, "at": 5, "do": "crash", "node": node });
    let down = scenario(&words, |scenario| {
        scenario["script"] = json!([crash(1, "A"), crash(2, "B"), crash(3, "C")])
    });
    assert_eq!(lightcone_reading(&down, &["hunt", "--replay", "-"]).code, 0);
}

#[test]
fn runs_that_a_checker_cannot_judge_are_counted_and_named() {
    let ops = json!([{ "op": "txn w x 1" }, { "op": "txn r x" }]);
    let same_values = scenario(&["percolator"], |scenario| scenario["workload"]["ops"] = ops);
    let said = lightcone_reading(&same_values, &["hunt", "-", "--runs", "5"]);
    assert_eq!(said.code, 3);
    assert!(
        said.out.contains("No verdict after 5 runs.\nNot judged in")
            && said.out.contains("snapshot-isolation: "),
        "{}",
        said.out
    );
}

#[test]
fn faults_of_the_scenario_that_nothing_tolerates_are_left_out_with_a_word() {
    let lost = scenario(&["paxos"], |scenario| {
        scenario["script"] = json!([{ "id": 1, "at": 5, "do": "amnesia", "node": "A" }])
    });
    let said = lightcone_reading(&lost, &["hunt", "-", "--runs", "20"]);
    assert_eq!(said.code, 0);
    assert!(said.err.contains("lost disks are left out"), "{}", said.err);
}

#[test]
fn bad_input_is_refused() {
    let log = TempFile::new("hunted.log", "A {\"A\": 1}\nstarts\nB {\"A\": 1, \"B\": 1}\nhears\n");
    for (words, cause) in [
        (&["hunt"][..], "name a protocol"),
        (&["hunt", "raft", "--set", "variant=none"], "variant"),
        (&["hunt", "raft", "--runs", "0"], "--runs"),
        (&["hunt", "raft", "--time", "30"], "unit"),
        (&["hunt", "raft", "--until", "1s"], "--until"),
        (&["hunt", "raft", "--runs", "5", "--time", "1s"], "--time"),
        (&["hunt", log.path()], "recording"),
    ] {
        let said = lightcone(words);
        assert!(said.code == 2 && said.out.is_empty() && said.err.contains(cause), "{words:?}: {said:?}");
    }
}

#[test]
fn a_client_that_restarts_begins_another_session() {
    // After its restart, c1 first receives a database version from before its own write.
    let script = json!([
        { "at": "100ms", "do": "op", "client": "c1", "op": "txn append y 1" },
        { "at": "45ms", "do": "hold", "message": { "from": "B", "to": "c1" } },
        { "at": "400ms", "do": "crash", "node": "c1" },
        { "at": "410ms", "do": "recover", "node": "c1" },
        { "at": "411ms", "do": "release", "message": { "from": "B", "to": "c1" } },
        { "at": "425ms", "do": "op", "client": "c1", "op": "txn r y" },
    ]);
    let restarted = scenario(&["single_writer", "--until", "1s"], |scenario| {
        (scenario["script"], scenario["workload"]["ops"]) = (script, json!([]));
        scenario["network"]["latency"] = json!({ "constant": "10ms" });
    });
    let history = lightcone_reading(&restarted, &["history", "-"]).out;
    let as_one = lightcone_reading(&history, &["check", "-", "--models", "strong-session-serializable"]);
    assert_eq!(as_one.code, 1, "{history}");
    assert_eq!(lightcone_reading(&restarted, &["hunt", "--replay", "-"]).code, 0);
}

/// A two-phase commit whose participants decide alone, with these settings on the link from A to B.
fn with_link(name: &str, mut link: Value) -> TempFile {
    let usual = printed(&["scenario", "2pc", "--set", "variant=decide-alone", "--seed", "1"]);
    let mut scenario: Value = serde_json::from_str(&usual).unwrap();
    (link["from"], link["to"]) = (json!("A"), json!("B"));
    scenario["network"]["links"] = json!([link]);
    TempFile::new(name, &scenario.to_string())
}

#[test]
fn a_story_names_the_settings_and_the_random_losses_of_a_single_link() {
    let lossy = with_link("lossy-link.json", json!({ "loss_ppm": 500_000 }));
    let out = lightcone(&["hunt", lossy.path()]).out;
    assert!(out.contains("after 1 run") && out.contains("to B is lost") && !out.contains('%'), "{out}");

    let out = lightcone(&["hunt", "--replay", lossy.path()]).out;
    assert!(out.contains("From A to B, 50 % are lost."), "{out}");

    let slow = with_link("slow-link.json", json!({ "loss_ppm": 500_000, "latency": { "constant": "40ms" } }));
    let out = lightcone(&["hunt", "--replay", slow.path()]).out;
    assert!(out.contains("From A to B, messages take 40 ms."), "{out}");
}

#[test]
fn a_setting_that_the_hunt_would_overwrite_is_refused() {
    let output = lightcone(&["hunt", "raft", "--runs", "1", "--set", "network.loss_ppm=1000"]);
    assert!(output.code == 2 && output.err.contains("only for --replay"), "{}", output.err);
}

#[test]
#[ignore = "slow"]
fn slow_a_hunt_without_time_needs_a_promise_that_ignores_time() {
    let (code, report) = hunt(&["paxos", "--set", "variant=promise-not-persisted", "--strategy", "untimed"]);
    assert_eq!(code, 1);
    assert!(report["found"]["system"].as_str().unwrap().contains("Messages take 5 ms"), "{report}");

    let refused = lightcone(&["hunt", "3pc", "--strategy", "untimed"]);
    assert_eq!(refused.code, 2);
    assert!(refused.err.contains("tolerates late messages"), "{}", refused.err);
}
