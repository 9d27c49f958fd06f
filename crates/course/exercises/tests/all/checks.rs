//! *Check*: the runs that it draws, its scenarios without time, and programs that others wrote.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fs;

use lightcone_exercises::program::{CHECK_WORK, Check, NAMES, Outcome, Problem};
use lightcone_exercises::{Assignment, Grader, HandIn, Mark};
use lightcone_hunt::{FixedParts, Hunt, Strategy};
use lightcone_protocols::{all, find};
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Ns, ProtocolEntry, Scenario};
use serde::Serialize;
use serde::de::DeserializeOwned;

fn check(problem: &Problem, source: &str, budget: u64) -> Check {
    Check::new(problem, source, find("own").unwrap(), 1, budget)
}

fn failure(problem: &Problem, source: &str, budget: u64) -> Option<String> {
    let Outcome::Failed(failed) = check(problem, source, budget).finish() else { return None };
    Some(format!("{}: {}", failed.place, failed.sentence))
}

/// The exercise of Raft with other cases.
fn raft_with(cases: &str) -> Result<Problem, String> {
    let task = format!("title = 'Raft'\nlab = ''\ntask = []\nhints = []\nsizes = [3, 5]\n{cases}");
    let solution = Problem::named("raft").unwrap().solution;
    Problem::read("mine", [&task, include_str!("../../programs/raft/rules.js"), "", &solution])
}

#[test]
#[ignore = "heavy"]
fn heavy_the_collected_wrong_programs_fail_and_the_right_ones_pass() {
    let folder = lightcone_test_data::input("submissions");
    let mut count = 0;
    for file in fs::read_dir(folder).unwrap().map(Result::unwrap) {
        let name = file.file_name().into_string().unwrap();
        let Some((exercise, mistake)) = name.strip_suffix(".js").and_then(|stem| stem.split_once('-')) else {
            continue;
        };
        let is_right = mistake == "right";
        let budget = if is_right { CHECK_WORK / 8 } else { CHECK_WORK };
        let found =
            failure(&Problem::named(exercise).unwrap(), &fs::read_to_string(file.path()).unwrap(), budget);
        assert_eq!(found.is_none(), is_right, "{name}: {found:?}");
        count += 1;
    }
    assert!(count >= 12);
}

thread_local! {
    static STARTED: RefCell<Vec<Scenario>> = RefCell::default();
}

fn assert_draws_all_that_the_task_promises(name: &str) {
    let recorder = ProtocolEntry {
        start: |scenario| {
            STARTED.with_borrow_mut(|all| all.push(scenario.clone()));
            (find("own").unwrap().start)(scenario)
        },
        ..*find("own").unwrap()
    };
    let problem = Problem::named(name).unwrap();
    let mut check = Check::new(&problem, &problem.solution, &recorder, 1, 0);
    check.finish();
    STARTED.take();
    check.extend(CHECK_WORK);
    assert!(matches!(check.finish(), Outcome::Passed(_)), "{name}");

    let runs = STARTED.take();
    for size in [3, 5] {
        assert!(runs.iter().any(|run| run.nodes == size && !run.script.is_empty()), "{name}: {size} servers");
    }
    let is_slow =
        |run: &Scenario| matches!(run.network.latency, Latency::Uniform { max, .. } if max == Ns::ms(150));
    assert!(runs.iter().any(is_slow), "{name}");

    use Hazard::{Crash, Delay, Duplicate, Loss, ManyCrashes, Partition, Pause, Restart, Skew};
    let promised =
        Hazards::of(&[Loss, Duplicate, Delay, Partition, Crash, ManyCrashes, Restart, Pause, Skew]);
    let drawn: Hazards = runs.iter().flat_map(|run| Promises::default().hazards(run).iter()).collect();
    assert_eq!(promised.beyond(drawn), Hazards::NONE, "{name}");
    assert_eq!(drawn.beyond(Hazards::ASYNCHRONOUS), Hazards::NONE, "{name}");
}

#[test]
#[ignore = "heavy"]
fn heavy_the_hunt_of_raft_draws_each_size_fault_and_delay_of_its_task() {
    assert_draws_all_that_the_task_promises("raft");
}

#[test]
#[ignore = "heavy"]
fn heavy_the_hunts_of_paxos_and_abd_draw_all_of_theirs() {
    ["paxos", "abd"].into_iter().for_each(assert_draws_all_that_the_task_promises);
}

#[test]
#[ignore = "slow"]
fn slow_figure_8_is_found_whatever_the_timeouts() {
    let problem = Problem::named("raft").unwrap();
    let mistake = problem.mistakes.iter().find(|mistake| mistake.found == "figure 8").unwrap();
    let wrong = problem.with_mistake(mistake).unwrap();
    assert!(wrong.contains("250, 500"));
    for timeout in ["200, 350", "600, 950"] {
        let found = failure(&problem, &wrong.replace("250, 500", timeout), 0).unwrap();
        assert!(found.contains("figure 8"), "{found}");
        assert_eq!(failure(&problem, &problem.solution.replace("250, 500", timeout), 0), None);
    }
}

#[test]
#[ignore = "heavy"]
fn heavy_threads_do_not_change_the_outcome() {
    let problem = raft_with("case = []").unwrap();
    let two_copies = problem.solution.replace("[majority - 1]", "[1]");
    for (source, fails) in [(&two_copies, true), (&problem.solution, false)] {
        let alone = check(&problem, source, 220_000).finish();
        assert_eq!(matches!(alone, Outcome::Failed(_)), fails);
        assert_eq!(check(&problem, source, 220_000).finish_on(3), alone);
    }
}

/// Tries the open pieces from the last to the first, through JSON. Each breaks off once, and begins again.
fn finish_backwards(mut check: Check) -> Check {
    fn sent<T: Serialize + DeserializeOwned>(value: &T) -> T {
        serde_json::from_str(&serde_json::to_string(value).unwrap()).unwrap()
    }

    for number in check.open_pieces().rev() {
        for most_steps in [3, usize::MAX] {
            let mut run = sent(&check.piece(number)).start(find("own").unwrap());
            for _ in 0..most_steps {
                run.step();
                check.record(number, sent(run.state()));
                if run.state().is_over() {
                    break;
                }
            }
        }
    }
    check
}

#[test]
#[ignore = "slow"]
fn slow_the_order_of_a_checks_pieces_does_not_change_its_report() {
    let problem = Problem::named("counter").unwrap();
    let hasty =
        problem.solution.replace("  reply(call);\n", "").replace("amount) => {", "amount) => { reply(call);");

    // The budget ends within the second round.
    for (source, fails) in [(&problem.solution, false), (&hasty, true), (&problem.start, true)] {
        let mut in_order = check(&problem, source, 130_000).through_all();
        let outcome = in_order.finish();
        assert_eq!(matches!(outcome, Outcome::Failed(_)), fails);

        let backwards = finish_backwards(check(&problem, source, 130_000).through_all());
        assert_eq!((backwards.outcome(), backwards.report()), (Some(outcome.clone()), in_order.report()));
        assert_eq!(check(&problem, source, 130_000).through_all().finish_on(3), outcome);
    }
}

#[test]
#[ignore = "slow"]
fn slow_short_runs_of_moves_find_a_follower_that_acknowledges_its_whole_log() {
    let Some(path) = lightcone_test_data::find("findings/check/raft-ack-whole-log.js") else { return };
    let problem = Problem::named("raft").unwrap();
    let search = |source: &str| {
        let entry = find("own").unwrap();
        let hunt = Hunt::new(entry, problem.scenario(entry, source), FixedParts::default()).unwrap();
        hunt.strategy(Strategy::Moves).search(300, 1, &mut |_| true).finding
    };

    let wrong = fs::read_to_string(path).unwrap();
    assert!(search(&wrong).is_some_and(|finding| finding.failure.is_of_clients()));
    assert_eq!(search(&wrong.replace("ok: true, index: last()", "ok: true, index: upto")), None);
}

#[test]
#[ignore = "heavy"]
fn heavy_check_fails_a_follower_that_acknowledges_its_whole_log() {
    let Some(path) = lightcone_test_data::find("findings/check/raft-ack-whole-log.js") else { return };
    let found = failure(&Problem::named("raft").unwrap(), &fs::read_to_string(path).unwrap(), CHECK_WORK);
    assert!(found.is_some_and(|found| found.starts_with("In a random run")));
}

#[test]
#[ignore = "heavy"]
fn heavy_a_raft_without_a_role_fails_the_check_but_keeps_its_point() {
    let problem = Problem::named("raft").unwrap();
    let source = problem.solution.replace("\nrole(", "\n// role(");
    let found = failure(&problem, &source, 0).unwrap();
    assert!(found.contains("None of A, B, C reports the role “leader”"), "{found}");

    let assignment = Assignment::read("assignment 1\ntitle Week 9\nprogram raft\n").unwrap();
    let grader = Grader::new(assignment, BTreeMap::new(), all()).unwrap();
    let answers = BTreeMap::from([("program raft".to_owned(), vec![source])]);
    assert_eq!(grader.mark(&grader.items[0], &HandIn { answers, ..HandIn::default() }).mark, Mark::Right);
}

#[test]
fn a_released_file_may_call_its_cues_moves() {
    let with = |keys: &str| raft_with(&format!("[[case]]\nname = 'Mine'\n{keys}"));
    assert!(with("moves = ['elect A']").is_ok());
    assert!(with("moves = ['crown A']").unwrap_err().contains("`crown A` is no cue"));
}

#[test]
fn a_wrong_cue_is_named_with_its_case() {
    let with = |keys: &str| raft_with(&format!("[[case]]\nname = 'Mine'\n{keys}"));
    assert!(with("cues = ['crown A']").unwrap_err().contains("“Mine”: `crown A` is no cue"));
    assert!(with("cues = ['elect 7']").unwrap_err().contains("in `elect 7`"));
    assert!(with("cues = ['hop']\nanswers = ['ok']").unwrap_err().contains("cannot have `answers`"));
    assert!(with("cues = ['call A c1 get x']").unwrap_err().contains("must be a client"));

    let error = |keys| with(keys).unwrap().validate(find("own").unwrap()).unwrap_err();
    assert_eq!(error("cues = ['elect E']"), "task.toml: “Mine”: a cue names E, but `scenario.nodes` is 3");
    assert!(error("cues = ['connect A B', 'call c1 C get x']").contains("needs C"));
    assert!(error("scenario.servers = 5").starts_with("task.toml: “Mine”"));
    for name in NAMES {
        assert_eq!(Problem::named(name).unwrap().validate(find("own").unwrap()), Ok(()));
    }
}
