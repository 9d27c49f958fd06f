//! Programming exercises: their solutions, their classic mistakes, and their grading.

use std::collections::{BTreeMap, BTreeSet};

use lightcone_exercises::program::{CHECK_WORK, Check, NAMES, Outcome, Problem};
use lightcone_exercises::{Assignment, Grader, HandIn, Mark};
use lightcone_protocols::{all, find};
use lightcone_sim::session::Progress;
use lightcone_test_data::sample;

fn problems() -> impl Iterator<Item = Problem> {
    NAMES.iter().map(|name| Problem::named(name).unwrap_or_else(|| panic!("`{name}` cannot be read")))
}

/// The sentence of a failure; `None` if the program passes.
fn failure(problem: &Problem, source: &str, budget: u64) -> Option<String> {
    let entry = find("own").unwrap();
    let Outcome::Failed(failed) = Check::new(problem, source, entry, 1, budget).finish() else { return None };
    if let Some((scenario, at)) = failed.run {
        assert_eq!((entry.start)(scenario).unwrap().run_until(at, 200_000), Progress::Done, "it opens");
    }
    Some(format!("{}: {}", failed.place, failed.sentence))
}

#[test]
fn long_sweep_each_solution_passes() {
    for problem in sample(problems()) {
        assert_eq!(failure(&problem, &problem.solution, CHECK_WORK / 10), None, "{}", problem.name);
    }
}

#[test]
fn each_start_runs_and_fails_and_so_does_silence() {
    for problem in problems() {
        let calls = problem.scenario(find("own").unwrap(), &problem.start).workload.ops;
        let verbs: BTreeSet<_> = calls.iter().filter_map(|call| call.op.split(' ').next()).collect();
        let silent: String = verbs.iter().map(|verb| format!("onCall({verb:?}, () => {{}});\n")).collect();
        for source in [&problem.start, &silent] {
            let sentence = failure(&problem, source, 0).unwrap_or_default();
            assert!(sentence.starts_with("In the scenario"), "{}: {sentence}\n{source}", problem.name);
        }
    }
}

#[test]
#[ignore = "heavy"]
fn heavy_each_classic_mistake_is_found_for_its_own_reason() {
    for problem in problems() {
        assert!(problem.mistakes.len() >= 3, "{}", problem.name);
        for mistake in &problem.mistakes {
            let sentence = failure(&problem, &problem.with_mistake(mistake).unwrap(), CHECK_WORK);
            let is_found = sentence.as_ref().is_some_and(|sentence| sentence.contains(&mistake.found));
            assert!(is_found, "{}, {}: {sentence:?}", problem.name, mistake.name);
        }
    }
}

#[test]
fn each_exercise_is_linked_from_the_lab_that_teaches_it() {
    for problem in problems() {
        let lab = lightcone_labs::find(&problem.lab).unwrap();
        assert!(lab.contains(&format!("](program:{})", problem.name)), "{}", problem.lab);
    }
}

#[test]
fn a_programs_own_promises_do_not_count() {
    let problem = Problem::named("abd").unwrap();
    let boastful = format!("{}\ninvariant(\"never\", () => false);", problem.solution);
    assert_eq!(failure(&problem, &boastful, 0), None);
    let modest = format!("{}\nprotocol({{ promises: [], faults: [] }});", problem.start);
    assert!(failure(&problem, &modest, 0).is_some());
}

#[test]
#[ignore = "heavy"]
fn heavy_grading_runs_each_program_again_and_survives_a_runaway() {
    let assignment = Assignment::read("assignment 1\ntitle Week 5\nProgram: Counter\n").unwrap();
    let grader = Grader::new(assignment, BTreeMap::new(), all()).unwrap().with_seed(99);
    let problem = Problem::named("counter").unwrap();
    let flood =
        format!("{}\nevery(\"flood\", 1, () => {{ for (let i = 0; i < 9000; i++); }});", problem.solution);
    let works = ["while (true) {}", &flood, &problem.start, &problem.solution].map(|source| {
        let answers = BTreeMap::from([("program counter".to_owned(), vec![source.to_owned()])]);
        HandIn { assignment: "Week 5".into(), name: "Ada".into(), answers, ..HandIn::default() }
    });
    grader.check_programs(&works, 2);
    let [endless, flood, start, solution] = works.map(|work| grader.mark(&grader.items[0], &work));
    assert!(matches!(&endless.mark, Mark::Wrong(why) if why.contains("line 1")), "{:?}", endless.mark);
    assert!(matches!(&flood.mark, Mark::Wrong(why) if why.contains("too much")), "{:?}", flood.mark);
    assert!(matches!(start.mark, Mark::Wrong(_)));
    assert_eq!(start.run.unwrap().params["source"], problem.start.as_str());
    assert_eq!(solution.mark, Mark::Right);
    assert_eq!(grader.mark(&grader.items[0], &HandIn::default()).mark, Mark::Missing);
}
