//! The parts of an exercise, and its hidden cases.

use lightcone_exercises::program::{CHECK_WORK, Check, NAMES, Problem, Report, Verdict};
use lightcone_protocols::find;
use lightcone_test_data::sample;

const TASK: &str = include_str!("../../programs/template/task.toml");

fn tickets(task: &str) -> Result<Problem, String> {
    let rules = include_str!("../../programs/template/rules.js");
    let start = include_str!("../../programs/template/start.js");
    Problem::read("tickets", [task, rules, start, include_str!("../../programs/template/solution.js")])
}

fn report(problem: &Problem, source: &str) -> Report {
    let mut check = Check::new(problem, source, find("own").unwrap(), 1, CHECK_WORK / 20).through_all();
    check.finish();
    check.report().clone()
}

fn passed_parts(report: &Report) -> Vec<&str> {
    report.parts.iter().filter(|part| !part.has_failed()).map(|part| part.name.as_str()).collect()
}

#[test]
#[ignore = "slow"]
fn slow_rafts_election_passes_before_its_log_is_written() {
    let raft = Problem::named("raft").unwrap();
    let election = raft.solution.replace("disk.log.push({ term: disk.term, verb, key, words, call });", "");
    let report = report(&raft, &election);

    assert_eq!(passed_parts(&report), ["The election"]);
    assert!(report.cases().all(|case| case.verdict != Verdict::Waiting));
    assert!(report.cases().filter_map(|case| case.verdict.failure()).all(|failed| failed.run.is_some()));
}

#[test]
fn sweep_no_exercise_of_the_course_rewards_silence_or_has_an_unused_answer() {
    let warnings = |name| Problem::named(name).unwrap().warnings(find("own").unwrap());
    let found: Vec<_> =
        sample(NAMES).map(|name| (name, warnings(name))).filter(|it| !it.1.is_empty()).collect();
    assert_eq!(found, []);
}

#[test]
#[ignore = "slow"]
fn slow_a_program_that_cannot_start_or_runs_away_earns_nothing() {
    let problem = tickets(TASK).unwrap();
    let storm =
        problem.solution.clone() + "send(servers, 'Hi', {}); on('Hi', () => send(servers, 'Hi', {}));";
    for source in ["let = ;", &storm] {
        assert_eq!(report(&problem, source).earned(), 0, "{source}");
    }
}

#[test]
fn a_hidden_case_is_tried_only_by_the_lecturer_and_tells_only_its_name() {
    let problem = tickets(TASK).unwrap();
    let forgetful = problem.with_mistake(&problem.mistakes[0]).unwrap();

    let graded = report(&problem, &forgetful);
    assert_eq!(passed_parts(&graded), ["Several servers"]);
    let told = graded.for_students().parts[1].cases[0].verdict.failure().unwrap().clone();
    assert_eq!((told.sentence.as_str(), told.run, told.cause), ("", None, None));

    let scenario = problem.scenario(find("own").unwrap(), &problem.start);
    let sent = serde_json::to_string(&scenario).unwrap();
    for secret in ["A restart between", "recover", "indexOf", "durable", "One for each call"] {
        assert!((TASK.to_owned() + &problem.solution).contains(secret) && !sent.contains(secret), "{secret}");
    }

    let copy = Problem::of_scenario(&scenario).unwrap();
    assert_eq!((copy.withheld(), copy.points(), &copy.task), (1, 10, &problem.task));
    assert_eq!(copy.files_for_students(), problem.files_for_students());
    assert_eq!(report(&copy, &forgetful).parts[1].cases, []);
}

#[test]
fn an_authors_mistakes_are_named() {
    let error = |old, new| tickets(&TASK.replace(old, new)).unwrap_err();
    assert!(error("part = \"Restarts\"", "part = \"Restart\"").contains("two tickets” needs a `part`"));
    assert!(error("part = \"Restarts\"", "part = \"Several servers\"").contains("“Restarts” has no case"));
    assert!(error("hidden =", "hiden =").starts_with("task.toml: line 37: unknown field `hiden`"));

    let warnings =
        |old, new| tickets(&TASK.replace(old, new)).unwrap().warnings(find("own").unwrap()).concat();
    assert_eq!(warnings("Ticket", "Seat"), "");
    assert!(warnings("[\"*\", \"*\"]", "[\"*\"]").contains("as many answers as calls: 2, not 1"));
    assert!(warnings("\"200ms\"", "200").contains("counts nanoseconds"));
    assert!(warnings("node = \"B\"", "node = \"D\"").contains("calls D, but has 3 servers"));
    assert!(warnings("\"3s\"", "\"900ms\"").contains("ends before its call"));
    assert!(warnings("[\"*\", \"*\"]", "[]").contains("ignores every call earns the points of “Restarts”"));
}
