use crate::common::{TempFile, lightcone, lightcone_reading, printed};
use serde_json::Value;

/// Returns the first Raft example that violates an invariant, as JSON.
fn broken() -> String {
    let raft = lightcone_protocols::find("raft").expect("Raft");
    let examples = (raft.info.examples)()
        .into_iter()
        .map(|(_, scenario)| serde_json::to_string(&scenario).expect("JSON"));
    let violated =
        examples.into_iter().find(|scenario| lightcone_reading(scenario, &["hash", "-"]).code == 1);
    violated.expect("one of the examples breaks an invariant")
}

#[test]
fn a_protocol_is_run_and_explored_by_either_spelling() {
    for (name, other) in [("two_phase", "two-phase"), ("generals", "two-generals")] {
        assert_eq!(lightcone(&["hash", name]).out, lightcone(&["hash", other]).out);
        for spelling in [name, other] {
            assert_eq!(lightcone(&["hash", spelling]).code, 0);
            let said = lightcone(&["explore", spelling]);
            assert!(said.out.starts_with(&format!("{spelling}: ")), "{}{}", said.out, said.err);
        }
    }
}

#[test]
fn json_is_one_object_a_line_and_nothing_else() {
    for protocol in ["raft", "paxos", "2pc"] {
        let lines = printed(&["run", protocol, "--format", "json", "--until", "3s"]);
        for line in lines.lines() {
            let object: Value = serde_json::from_str(line).expect("JSON");
            assert!(matches!(object["type"].as_str(), Some("event" | "fate")), "{line}");
        }
        assert!(lines.lines().count() > 20 && lines.ends_with('\n'));
    }
}

#[test]
fn the_same_scenario_gives_the_same_run() {
    let run = || printed(&["run", "raft", "--format", "json", "--until", "5s"]);
    assert_eq!(run(), run());
    assert_ne!(run(), printed(&["run", "raft", "--format", "json", "--until", "5s", "--seed", "2"]));
}

#[test]
fn a_shorter_run_is_the_beginning_of_a_longer_one() {
    let events = |until| {
        let lines = printed(&["run", "raft", "--format", "json", "--until", until]);
        lines
            .lines()
            .filter(|line| line.starts_with(r#"{"type":"event""#))
            .map(str::to_owned)
            .collect::<Vec<_>>()
    };
    let (short, long) = (events("2s"), events("4s"));
    assert!(short.len() > 100 && long.len() > short.len());
    assert_eq!(short[..], long[..short.len()]);
}

#[test]
fn text_has_a_line_for_each_event_in_aligned_columns() {
    let text = printed(&["run", "raft", "--until", "400ms"]);
    assert!(text.starts_with("0.000000 s  A   boot  "), "{text}");
    let election =
        text.lines().find(|line| line.contains("election timeout")).expect("someone stands for election");
    assert_eq!(election.find("timer: election timeout"), Some(16), "{election}");
    assert!(text.contains("got vote? 1"), "{text}");
}

#[test]
fn a_hash_is_64_hex_digits_and_a_newline() {
    for protocol in ["raft", "paxos", "2pc"] {
        let hash = printed(&["hash", protocol]);
        let digits = hash.strip_suffix('\n').expect("a newline");
        assert_eq!(digits.len(), 64);
        assert!(digits.bytes().all(|digit| matches!(digit, b'0'..=b'9' | b'a'..=b'f')), "{digits}");
        assert_eq!(printed(&["hash", protocol]), hash);
        assert_ne!(printed(&["hash", protocol, "--until", "20ms"]), hash);
    }
}

#[test]
fn a_violation_is_a_line_on_stdout_and_exit_code_1() {
    let said = lightcone_reading(&broken(), &["run", "-", "--format", "json"]);
    assert_eq!(said.code, 1);
    assert!(said.out.lines().any(|line| line.starts_with(r#"{"type":"violation","monitor":""#)));
    assert!(said.err.starts_with("lightcone: violated at event "), "{}", said.err);
    let people = lightcone_reading(&broken(), &["run", "-"]);
    assert!(people.code == 1 && people.out.contains("VIOLATED at "));
    let hash = lightcone_reading(&broken(), &["hash", "-"]);
    assert_eq!((hash.code, hash.out.len()), (1, 65));
}

#[test]
fn a_run_that_its_budget_cuts_short_is_exit_code_3() {
    let said = lightcone(&["run", "raft", "--max-events", "100", "--format", "json"]);
    assert_eq!(said.code, 3);
    let events = said.out.lines().filter(|line| line.contains(r#""type":"event""#)).count();
    assert!((1..=100).contains(&events), "{events} events");
    assert!(said.err.contains("not finished") && said.err.lines().count() == 1, "{}", said.err);
    let hash = lightcone(&["hash", "raft", "--max-events", "100"]);
    assert_eq!((hash.code, hash.out.as_str()), (3, ""));
}

#[test]
fn a_violation_wins_over_an_unfinished_run() {
    let broken = broken();
    let within =
        |budget: u32| lightcone_reading(&broken, &["hash", "-", "--max-events", &budget.to_string()]);
    // Binary-search for the smallest budget that reaches the violation. That budget leaves the run unfinished.
    let (mut short, mut enough) = (0, 1 << 20);
    while enough - short > 1 {
        let middle = (short + enough) / 2;
        if within(middle).code == 1 { enough = middle } else { short = middle }
    }
    assert_eq!(within(short).code, 3);
    let said = within(enough);
    assert!(
        said.code == 1 && said.err.contains("not finished") && said.err.contains("violated"),
        "{}",
        said.err
    );
}

#[test]
fn a_run_is_exported_to_stdout_or_to_a_file() {
    let formats = [
        ("mermaid", "sequenceDiagram\n"),
        ("plantuml", "@startuml\n"),
        ("tikz", "% "),
        ("shiviz", "(?<host>"),
    ];
    let data = [("otlp", "{\"resourceSpans\""), ("chrome", "{\"displayTimeUnit\""), ("rust-test", "//! ")];
    for (format, beginning) in formats.into_iter().chain(data) {
        let printed = printed(&["export", "2pc", "--until", "1s", "--format", format]);
        assert!(printed.starts_with(beginning), "{format}: {printed}");
        let file = TempFile::new(&format!("export.{format}"), "");
        let said = lightcone(&["export", "2pc", "--until", "1s", "--format", format, "-o", file.path()]);
        assert_eq!((said.code, said.out.as_str(), file.content()), (0, "", printed), "{format}");
    }
    let jsonl = printed(&["export", "2pc", "--until", "1s", "--format", "jsonl", "-o", "-"]);
    assert_eq!(jsonl, printed(&["run", "2pc", "--until", "1s", "--format", "json"]));
    let said = lightcone(&["export", "2pc", "--format", "visio"]);
    assert!(said.code == 2 && said.err.contains("plantuml"), "{}", said.err);
}

#[test]
fn a_run_that_serves_nobody_names_flags_that_help() {
    for protocol in ["abd", "raft", "services", "saga"] {
        let mut words = vec!["history", protocol, "--set", "network.latency.constant=200ms"];
        let said = lightcone(&words);
        assert_eq!(said.code, 0);
        assert!(!said.out.contains(r#""type":"ok""#), "{protocol}");

        let (_, flags) = said.err.split_once("take 200 ms on average. Try ").expect("a warning");
        words.extend(flags.split_whitespace());
        assert!(printed(&words).contains(r#""type":"ok""#), "{words:?}");
    }
}

#[test]
fn a_misspelt_timer_is_reported_with_the_right_names() {
    let said = lightcone(&["hash", "abd", "--set", "stretch.patience=2"]).err;
    assert!(said.contains("`stretch.patience` has no effect") && said.contains("clients-patience"), "{said}");
}
