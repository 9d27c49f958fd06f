//! Scaled runs: the mistakes that need a long fault, a burst, a 0, a crash for good or a last reading.

use std::fs;

use lightcone_exercises::program::{CHECK_WORK, Check, NAMES, Outcome, Problem};
use lightcone_hunt::{Finding, FixedParts, Hunt, Strategy, count_faults, judge};
use lightcone_protocols::find;
use lightcone_sim::Scenario;
use lightcone_sim::protocol::program::RULES;
use lightcone_test_data::sample;

/// An exercise's solution, with one text replaced.
fn changed(name: &str, old: &str, new: &str) -> Scenario {
    let problem = Problem::named(name).unwrap();
    assert!(problem.solution.contains(old), "{old}");
    problem.scenario(find("own").unwrap(), &problem.solution.replacen(old, new, 1))
}

fn with_rule(mut scenario: Scenario, old: &str, new: &str) -> Scenario {
    let rules = scenario.params[RULES].as_str().unwrap();
    assert!(rules.contains(old), "{old}");
    scenario.params[RULES] = rules.replace(old, new).into();
    scenario
}

fn hunt(scenario: Scenario) -> Hunt {
    Hunt::new(find("own").unwrap(), scenario, FixedParts::default()).unwrap().strategy(Strategy::Scaled)
}

fn search(scenario: Scenario, runs: u64) -> Option<Finding> {
    hunt(scenario).search(runs, 1, &mut |_| true).finding
}

/// Asserts that the finding has these words, shrinks to a few faults, and fails when it is opened. Returns the number of
/// runs that it took.
fn assert_found(scenario: Scenario, words: &str) -> u64 {
    let hunt = hunt(scenario);
    let result = hunt.search(2_000, 1, &mut |_| true);
    let mut shrinker = hunt.shrinker(result.finding.expect(words)).within(400_000);
    while shrinker.step() {}
    let Finding { scenario, failure, .. } = shrinker.finish();
    assert!(failure.text.contains(words), "{}", failure.text);
    assert!(count_faults(&scenario) <= 3, "{:?}", scenario.script);

    let mut opened = (find("own").unwrap().start)(scenario.clone()).unwrap();
    opened.run_until(scenario.until, u64::MAX);
    assert_eq!(judge(&*opened).failure, Some(failure));
    result.tally.runs
}

#[test]
#[ignore = "slow"]
fn slow_a_zero_is_written_unless_the_rules_forbid_it() {
    let falsy = changed("backup", "values[key] ?? null", "values[key] || null");
    let runs = assert_found(falsy.clone(), "write of 0");
    assert_eq!(search(with_rule(falsy, "faulty: 1,", "faulty: 1, awkward: [],"), 3 * runs), None);
}

#[test]
#[ignore = "slow"]
fn slow_a_long_fault_outlasts_a_server_that_gives_up() {
    let timer = "every(\"send\", 200, () => {";
    assert_found(
        changed("broadcast", timer, &format!("let tries = 0;\n{timer} if (++tries > 150) return;")),
        "]”, although",
    );
}

#[test]
#[ignore = "slow"]
fn slow_a_burst_fills_a_small_buffer() {
    let keep = "updates.set(numbered, { call, key, value });";
    assert_found(
        changed("backup", keep, &format!("{keep} if (updates.size > 16) throw new Error('full');")),
        "full",
    );
}

#[test]
#[ignore = "slow"]
fn slow_convergence_is_due_by_the_deadline_of_the_rules() {
    let slow = changed("crdt", "\"gossip\", 200", "\"gossip\", 4000");
    let runs = assert_found(slow.clone(), "over for 2 s");
    assert_eq!(search(with_rule(slow, "deadline: 2000", "deadline: 5000"), runs + 50), None);
}

#[test]
#[ignore = "slow"]
fn slow_survivors_must_converge_only_if_the_rules_say_so() {
    let problem = Problem::named("broadcast").unwrap();
    let mistake = problem.mistakes.iter().find(|mistake| mistake.name == "no relaying").unwrap();
    let selfish = problem.scenario(find("own").unwrap(), &problem.with_mistake(mistake).unwrap());
    let runs = assert_found(selfish.clone(), "]”, although");
    assert_eq!(search(with_rule(selfish, "survivors: true,", ""), runs + 50), None);
}

#[test]
#[ignore = "slow"]
fn slow_the_reading_finds_a_server_that_stays_prepared() {
    let resume = "for (const id of Object.keys(disk.states)) awaitDecision(id);";
    assert_found(changed("2pc", resume, ""), "with “prepared”");
}

#[test]
#[ignore = "slow"]
fn slow_the_last_write_finds_a_primary_that_waits_for_a_dead_backup() {
    assert_found(changed("backup", "isAlone = true;", "isAlone = me === 'B';"), "A does not answer “write");
}

#[test]
#[ignore = "slow"]
fn slow_traffic_that_never_ends_is_found() {
    let handler = "on(\"Value\", ({ value }, from) => {";
    let silent = changed("broadcast", handler, &format!("{handler} if (disk.values.has(value)) return;"));
    assert_found(silent.clone(), "The traffic does not end");
    assert_found(
        with_rule(silent, "quiet: true,", "quiet: true, promises: 'service',"),
        "The traffic does not end",
    );
}

#[test]
fn a_wrong_setting_for_the_hunter_is_refused() {
    for (setting, words) in [
        ("quiet: '2s'", "`quiet` must be true or false"),
        ("awkward: ['a b']", "one word"),
        ("interim: 'busy'", "`interim` needs a `deadline`"),
    ] {
        let scenario = with_rule(changed("counter", "", ""), "servers: 1", setting);
        let error = (find("own").unwrap().start)(scenario).err().unwrap().to_string();
        assert!(error.contains(words), "{error}");
    }
}

#[test]
fn sweep_each_solution_passes_scaled_runs() {
    for name in sample(NAMES) {
        assert_eq!(search(changed(name, "", ""), 60), None, "{name}");
    }
}

#[test]
#[ignore = "heavy"]
fn heavy_check_finds_each_rare_mistake() {
    let folder = lightcone_test_data::input("mistakes");
    for stem in [
        "backup-falsy",
        "backup-noqueue",
        "broadcast-giveup",
        "broadcast-resumeown",
        "counter-storm",
        "raft-oldterm",
        "raft-prevotereset",
        "raft-readoldack",
    ] {
        let problem = Problem::named(stem.split('-').next().unwrap()).unwrap();
        let source = fs::read_to_string(folder.join(format!("{stem}.js"))).unwrap();
        let outcome = Check::new(&problem, &source, find("own").unwrap(), 1, CHECK_WORK).finish();
        assert!(matches!(outcome, Outcome::Failed(failed) if failed.run.is_some()), "{stem}");
    }
}
