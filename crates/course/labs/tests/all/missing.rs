use lightcone_labs::{Judge, catalog, end, find, read};
use lightcone_protocols::all;
use lightcone_sim::scenario::Entry;
use lightcone_sim::session::Progress;
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};
use lightcone_test_data::sample;

fn run(scenario: &Scenario, more: &[Entry]) -> Box<dyn Session> {
    let mut scenario = scenario.clone();
    scenario.script.extend(more.iter().cloned());
    let until = scenario.until;
    let entry = lightcone_protocols::find(&scenario.protocol).expect("a known protocol");
    let mut session = (entry.start)(scenario).expect("a valid scenario");
    assert_eq!(session.run_until(until, 1_000_000), Progress::Done);
    session
}

#[test]
fn sweep_every_task_of_the_course_says_what_is_missing_until_it_is_done() {
    for (id, text) in sample(catalog()) {
        let lab = read(&id, text, all()).unwrap_or_else(|error| panic!("{error}"));
        for (index, step) in lab.steps.iter().enumerate() {
            let Some(task) = &step.task else { continue };
            let given = lab.scenario_of(index);
            let missing = |more: &[Entry]| {
                let session = run(given, more);
                Judge::new(&*session, &given.script).missing(&task.when, end(&*session))
            };
            let at_first = missing(&[]);
            println!("{id}: {}\n    {}", task.goal, at_first.join("\n    "));
            assert!(!at_first.is_empty(), "{id}: {}", step.title);
            assert_eq!(missing(&task.solution), Vec::<String>::new(), "{id}: {}", step.title);
        }
    }
}

#[test]
fn what_is_reached_is_no_longer_missing_and_what_is_not_is_told_with_what_is_so_instead() {
    let lab = read("spec/echo", find("spec/echo").expect("it is there"), all()).expect("it reads");
    let index =
        lab.steps.iter().position(|step| step.task.as_ref().is_some_and(|task| task.goal.contains("chain")));
    let index = index.expect("it asks for a chain");
    let task = lab.steps[index].task.as_ref().expect("it is this one");
    let session = run(lab.scenario_of(index), &[]);
    let missing = Judge::new(&*session, &lab.scenario_of(index).script).missing(&task.when, end(&*session));
    assert_eq!(missing, ["C's “parent” is “B” (in this run: A)", "D's “parent” is “C” (in this run: A)"]);
}

#[test]
fn a_missing_change_is_named_without_a_time() {
    let id = "nodes/crash-models";
    let lab = read(id, find(id).expect("it is there"), all()).expect("it reads");
    let task = lab.steps[3].task.as_ref().expect("it is a challenge");
    let given = lab.scenario_of(3);
    let mut crashed = given.clone();
    crashed
        .push(Ns::ms(515), Action::Cut { from: NodeId::server(0), to: "c1".parse().unwrap(), until: None });
    crashed.push(Ns::ms(600), Action::Crash { node: NodeId::server(0) });
    let session = run(&crashed, &[]);
    let missing = Judge::new(&*session, &given.script).missing(&task.when, end(&*session));
    assert_eq!(missing, ["one of your changes is “crash inside an event”"]);
}

#[test]
fn a_forbidden_change_is_named_as_one_to_do_without() {
    let id = "elect/bully";
    let lab = read(id, find(id).expect("it is there"), all()).expect("it reads");
    let (task, given) = (lab.steps[3].task.as_ref().expect("it is a challenge"), lab.scenario_of(3));
    let mut crashed = given.clone();
    crashed.push(Ns::ms(500), Action::Crash { node: NodeId::server(2) });
    let session = run(&crashed, &[]);
    let missing = Judge::new(&*session, &given.script).missing(&task.when, end(&*session));
    assert_eq!(missing[0], "you do it without “crash”");
}
