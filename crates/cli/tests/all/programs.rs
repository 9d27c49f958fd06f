//! Programs in JavaScript on the command line.

use crate::common::{TempFile, lightcone, printed};

const ABD: &str = include_str!("../../../inputs/javascript/programs/abd.js");
const PAXOS: &str = include_str!("../../../inputs/javascript/programs/paxos.js");
const POLL: &str = r#"setTimer("poll", 0); onTimer("poll", () => setTimer("poll", 0));"#;
const RELAY: &str =
    r#"protocol({ servers: 9 }); send(peers, "Tell", {}); on("Tell", () => send(peers, "Tell", {}));"#;
const LOCK: &str = r#"protocol({ servers: 2, calls: ["lock"], count: 1 });
    const careful = param("careful", true);
    let inside = false;
    onCall("lock", (call) => {
      toward("lock", `${me} hesitates`);
      inside = me === "A" || !careful;
      if (inside) headline("lock", `${me} enters`);
      reply(call);
    });
    invariant("exclusion", (nodes) => !nodes.every((node) => node.inside));"#;

#[test]
#[ignore = "slow"]
fn slow_abd_without_majorities_is_hunted_and_its_link_runs() {
    let broken = ABD.replace("job.heard.size < majority", "job.heard.size < 1");
    let file = TempFile::new("no-majority.JS", &format!("\u{feff}{}", broken.replace('\n', "\r\n")));
    assert!(printed(&["run", file.path()]).contains("got Query"));
    assert!(lightcone(&["draw", file.path(), "-o", "-"]).out.contains("<svg"));
    let hunted = lightcone(&["hunt", file.path(), "--runs", "5000"]);
    assert_eq!(hunted.code, 1, "{hunted:?}");
    assert!(hunted.out.contains("! linearizable") && !hunted.out.contains("onCall"), "{}", hunted.out);
    let link = hunted.out.lines().find(|line| line.starts_with("#1~")).unwrap();
    assert!(lightcone(&["run", link]).out.contains("got Query"));
}

#[test]
fn a_syntax_error_names_its_file_and_line() {
    let file = TempFile::new("typo.js", "let a = 1;\nlet b = ;\n");
    let said = lightcone(&["run", file.path()]);
    assert_eq!(said.code, 2);
    assert!(said.err.contains("typo.js: line 2:"), "{}", said.err);
}

#[test]
#[ignore = "slow"]
fn slow_the_explorer_finds_a_paxos_that_ignores_accepted_values() {
    let file = TempFile::new("forgetful.js", &PAXOS.replace("best = m.accepted;", ";"));
    let said = lightcone(&["explore", file.path(), "--set", "servers=2"]);
    assert_eq!(said.code, 1, "{said:?}");
}

#[test]
fn the_explorer_counts_each_way_of_sharing_once() {
    let source = r#"protocol({ servers: 1, clients: 0 });
        let a = {}, b = {}, c = {}, d = {};
        every("join", 10, () => { a = b; });
        every("part", 10, () => { b = {}; });
        every("swap", 10, () => { [a, b] = [b, a]; });
        every("turn", 10, () => { [a, b, c, d] = [b, c, d, a]; });"#;
    let file = TempFile::new("partitions.js", source);
    let said = printed(&["explore", file.path(), "--set", "timeouts=0", "--set", "servers=1"]);
    // A set of four has 15 partitions.
    assert!(said.contains("\n15 distinct states"), "{said}");
}

#[test]
fn a_program_is_known_by_its_ending_or_its_first_line() {
    for (name, first_line) in [("abd.mjs", ""), ("abd.cjs", ""), ("abd-script", "#!/usr/bin/env node")] {
        let file = TempFile::new(name, &format!("{first_line}\n{ABD}"));
        assert!(printed(&["run", file.path()]).contains("got Query"), "{name}");
    }
}

#[test]
fn a_lecturers_new_exercise_is_checked_in_parts() {
    let course = concat!(env!("CARGO_TARGET_TMPDIR"), "/new-exercise");
    let _ = std::fs::remove_dir_all(course);
    let folder = format!("{course}/tickets");
    printed(&["program", "new", &folder]);
    assert!(lightcone(&["program", "new", &folder]).err.contains("that file exists"));

    let solution = std::fs::read_to_string(format!("{folder}/solution.js")).unwrap();
    let file = TempFile::new("forgets.js", &solution.replace("durable", ""));
    let checked = lightcone(&["program", "check", &folder, file.path(), "--json"]);

    let result: serde_json::Value = serde_json::from_str(&checked.out).unwrap();
    assert_eq!((checked.code, &result["points"], &result["possible"]), (1, &4.into(), &10.into()));
    let hidden = serde_json::json!({
        "name": "A restart between two tickets", "hidden": true, "result": "failed", "sentence": "", "link": null,
    });
    assert_eq!(result["parts"][1]["cases"][0], hidden);
    let link = result["parts"][2]["cases"][0]["link"].as_str().unwrap();
    assert!(lightcone(&["run", link]).out.contains("no number is given twice"));

    let assignment = format!("{course}/week.txt");
    std::fs::write(&assignment, "assignment 2\ntitle Week 4\nprogram tickets\nprogram abd\n").unwrap();
    let copy = TempFile::new("students.txt", &printed(&["lab", "assign", &assignment, "-o", "-"]));
    assert!(lightcone(&["program", "start", copy.path()]).err.contains("students.txt:tickets or"));

    assert!(printed(&["lab", "grade", &assignment, course]).contains("0 of 0"), "the exercise is no hand-in");
    std::fs::copy(file.path(), format!("{folder}/solution.js")).unwrap();
    assert!(lightcone(&["lab", "grade", &assignment]).err.contains("tickets/solution.js fails"));

    let typo = TempFile::new("typo.js", &solution.replace("disk.count *", "disk.cuont *"));
    let checked = lightcone(&["program", "check", &format!("{}:tickets", copy.path()), typo.path()]);
    assert!(
        checked.err.starts_with("Warning: ") && checked.err.contains("only grading tries: 1"),
        "{checked:?}"
    );
}

#[test]
fn an_exercise_starts_with_a_program_that_fails() {
    assert_eq!(printed(&["program", "list"]).lines().count(), 10);
    let file = TempFile::new("counter.js", &printed(&["program", "start", "counter"]));
    let checked = lightcone(&["program", "check", "counter", file.path()]);
    assert_eq!(checked.code, 1, "{checked:?}");
    assert!(checked.out.starts_with("In the scenario"), "{}", checked.out);
    assert!(lightcone(&["program", "start", "paxo"]).err.contains("paxos, raft"));
}

#[test]
#[ignore = "slow"]
fn slow_commands_stop_an_endless_program_and_name_the_cause() {
    for (source, cause) in [(POLL, "time does not advance"), (RELAY, "Do messages or timers multiply?")] {
        let file = TempFile::new("endless.js", source);
        for command in [&["run"][..], &["measure"], &["hunt", "--replay"], &["hunt", "--runs", "1"]] {
            let said = lightcone(&[command, &[file.path()]].concat());
            assert!(
                said.code == 3 && format!("{}{}", said.out, said.err).contains(cause),
                "{command:?}: {said:?}"
            );
        }
    }
}

#[test]
#[ignore = "slow"]
fn slow_a_hunt_gives_up_on_an_endless_program() {
    let file = TempFile::new("relay.js", RELAY);
    let said = lightcone(&["hunt", file.path(), "--threads", "2"]);
    assert!(said.code == 3 && said.out.starts_with("No verdict after 5 runs."), "{said:?}");
}

#[test]
fn a_long_run_and_a_short_burst_are_not_stopped() {
    let source = r#"let left = 1000; setTimer("work", 0);
        onTimer("work", () => { if (left-- > 0) setTimer("work", 0); });
        every("tick", 1, () => send(peers, "Beat", {})); on("Beat", () => {});"#;
    let file = TempFile::new("busy.js", source);
    assert_eq!(lightcone(&["hash", file.path(), "--until", "9s"]).code, 0);
}

#[test]
fn a_larger_budget_lets_a_long_burst_end() {
    let source = r#"let left = 18000; setTimer("work", 0);
        onTimer("work", () => { if (left-- > 0) setTimer("work", 0); });"#;
    let file = TempFile::new("burst.js", source);
    assert_eq!(lightcone(&["state", file.path()]).code, 3);
    assert_eq!(lightcone(&["state", file.path(), "--max-events", "20000000"]).code, 0);
}

#[test]
fn the_file_of_an_exercise_is_hunted_by_its_rules() {
    let text = printed(&["program", "start", "counter"]) + "// More follows.\n";
    let file = TempFile::new("week-5.js", &text.replace('\n', "\r\n"));
    let said = lightcone(&["hunt", file.path()]);
    assert!(said.code == 1 && said.err.contains("the exercise `counter`"), "{said:?}");
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "heavy"]
fn heavy_the_broadcast_example_passes_maelstrom_under_partitions() {
    let source = TempFile::new("gossip.js", include_str!("../../../inputs/javascript/programs/broadcast.js"));
    let node = TempFile::new("gossip-node.js", &printed(&["program", "maelstrom", source.path()]));
    let flags = "maelstrom test -w broadcast --node-count 3 --rate 10 --time-limit 3 --nemesis partition \
        --nemesis-interval 1 --timeout 120 --init-timeout 120 --bin node";
    let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_lightcone"));
    command.args(flags.split_whitespace()).arg(node.path()).current_dir(env!("CARGO_TARGET_TMPDIR"));
    let ended = command.output().unwrap();
    assert_eq!(ended.status.code(), Some(0), "{ended:?}");
}

#[test]
fn the_explorer_takes_the_value_of_a_param() {
    let file = TempFile::new("explored-lock.js", LOCK);
    let code = |setting| lightcone(&["explore", file.path(), "--set", setting]).code;
    assert_eq!(["values.careful=true", "values.careful=false", "values.carful=false"].map(code), [0, 1, 2]);
}

#[test]
fn an_unknown_setting_lists_the_params_of_the_program() {
    let file = TempFile::new("set-lock.js", LOCK);
    for command in ["run", "hunt", "explore"] {
        let said = lightcone(&[command, file.path(), "--set", "careful=false"]);
        assert_eq!(said.code, 2);
        assert!(said.err.contains("the program has the parameters values.careful"), "{}", said.err);
    }
}

#[test]
fn the_story_of_a_hunt_has_the_headlines_of_the_program() {
    let file = TempFile::new("hunted-lock.js", LOCK);
    let story = lightcone(&["hunt", file.path(), "--set", "values.careful=false"]).out;
    assert!(
        story.contains("A enters") && story.contains("B enters") && !story.contains("hesitates"),
        "{story}"
    );
}

#[test]
fn a_count_is_a_majority_only_if_the_program_says_who_votes() {
    for (rule, words) in [
        ("need: peers.length", "2 of 2, needs 2, enough"),
        ("need: peers.length, of: peers.length", "2 of 2, needs 2, all"),
        ("need: majority", "2 of 3, needs 2, a majority"),
    ] {
        let source = format!(
            r#"let have = 0; send(peers, "Ok"); on("Ok", () => have++); picture("oks", () => ({{ have, {rule} }}));"#
        );
        let file = TempFile::new("count.js", &source);
        assert!(lightcone(&["draw", file.path(), "--state", "oks", "-o", "-"]).out.contains(words), "{rule}");
    }
}
