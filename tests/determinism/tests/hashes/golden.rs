use std::io::Write;
use std::sync::LazyLock;
use std::thread;

use lightcone_determinism::{Case, GOLDEN, cases, computed, differences, unrecorded, written};
use lightcone_tests::run::json;

/// Shared, because choosing the faults of a random case takes a run of its own.
static CASES: LazyLock<Vec<Case>> = LazyLock::new(|| cases().expect("every scenario is valid"));

#[test]
fn every_run_comes_to_what_the_golden_file_says() {
    // This is the longest of the quick tests, so it uses several cores.
    let lines: Vec<_> = thread::scope(|scope| {
        let parts: Vec<_> =
            CASES.chunks(CASES.len().div_ceil(8)).map(|part| scope.spawn(|| computed(part))).collect();
        parts
            .into_iter()
            .flat_map(|part| part.join().unwrap().expect("every scenario is valid and ends"))
            .collect()
    });

    if std::env::var_os("RENEW_GOLDEN").is_some() {
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/golden.txt");
        std::fs::write(file, written(&lines)).expect("the package's folder takes files");
        return;
    }
    let added = unrecorded(GOLDEN);
    let is_of_added = |line: &(String, String)| {
        added.iter().any(|name| line.0.strip_prefix(name).is_some_and(|rest| rest.starts_with([',', ' '])))
    };
    let (new, known): (Vec<_>, Vec<_>) = lines.into_iter().partition(is_of_added);
    let differences = differences(GOLDEN, &known);
    assert!(
        differences.is_empty(),
        "A changed run means that links of earlier releases change. Where that is meant:\n\
         RENEW_GOLDEN=1 cargo test --test hashes\n{}",
        differences.join("\n")
    );
    if !added.is_empty() {
        let hint = format!(
            "{} is new, and its {} runs are not recorded: nobody would notice if they changed. That is fine while you work on it. \
             Before you commit it, record them:\nRENEW_GOLDEN=1 cargo test --test hashes",
            added.join(", "),
            new.len()
        );
        // In CI, every protocol must have golden runs.
        assert!(std::env::var_os("CI").is_none(), "{hint}");
        // Bypass output capture, so that the hint shows although the test passes.
        let _ = writeln!(std::io::stderr(), "\n{hint}");
    }
}

/// Writes the input of tests/browser/golden.test.mjs. Each scenario is a string, because JavaScript would round its numbers.
#[test]
fn the_scenarios_are_written_for_the_page() {
    let scenarios: Vec<_> = CASES.iter().map(|case| (&case.name, json(&case.scenario))).collect();
    let file = concat!(env!("CARGO_TARGET_TMPDIR"), "/golden-scenarios.json");
    std::fs::write(file, serde_json::to_string(&scenarios).unwrap()).unwrap();
}

#[test]
#[ignore = "heavy"]
fn heavy_a_scenario_gives_the_same_run_twice_in_one_go_or_in_many() {
    let golden: Vec<&str> = GOLDEN.lines().collect();
    for case in &*CASES {
        let outcome = |stride| case.outcome(&*case.run(stride).expect("it ends")).expect("it has a hash");
        let in_many = outcome(97);
        // A match with the golden file is enough: the test above checks single-batch runs against it.
        if !golden.contains(&format!("{}: {in_many}", case.name).as_str()) {
            assert_eq!(outcome(1_000_000), in_many, "{}", case.name);
        }
    }
}

#[test]
fn a_protocol_without_golden_lines_is_told_apart() {
    let is_told = |without: &str| {
        let lines = GOLDEN.lines().filter(|line| !line.starts_with(without));
        unrecorded(&lines.collect::<Vec<_>>().join("\n")).contains(&"gossip")
    };
    assert!(is_told("gossip") && !is_told("no line"));
    // A protocol that lacks only some lines still counts as recorded.
    assert!(!is_told("gossip, random"));
}

#[test]
fn a_line_that_differs_is_new_or_is_gone_is_told() {
    let lines = [("one", "1"), ("two", "2"), ("three", "3")].map(|(name, is)| (name.into(), is.into()));
    let golden = written(&lines);
    assert!(differences(&golden, &lines).is_empty());
    assert_eq!(differences(&golden, &lines[1..]), ["`one` is gone"]);
    assert_eq!(differences("one: 1\ntwo: 0\n", &lines), ["`two` was 0, is 2", "`three` is new: 3"]);
}
