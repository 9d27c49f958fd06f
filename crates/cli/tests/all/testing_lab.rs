//! Checks that the lab `prod/testing` shows the runs that the hunt and the explorer really find.

use lightcone_explore::{Limits, Progress};
use lightcone_hunt::{FixedParts, Hunt};
use lightcone_sim::Scenario;
use lightcone_sim::order::Key;

const LAB: &str = "prod/testing";

fn text() -> &'static str {
    lightcone_labs::find(LAB).unwrap()
}

/// Asserts that a step shows this run, and returns how many events it has.
fn assert_shown(step: usize, scenario: Scenario) -> usize {
    let lab = lightcone_labs::read(LAB, text(), lightcone_protocols::all()).unwrap();
    let [shown, given] = [lab.steps[step].scenario.clone().unwrap(), scenario].map(|scenario| {
        let until = scenario.until;
        let mut run = (lightcone_protocols::find("2pc").unwrap().start)(scenario).unwrap();
        run.run_until(until, u64::MAX);
        (run.trace().order().len(), run.hash(Key::end_of(until)))
    });
    assert_eq!(shown, given, "{}", lab.steps[step].title);
    shown.0
}

#[test]
fn the_hunt_finds_and_shrinks_the_runs_of_the_lab() {
    let entry = lightcone_protocols::find("2pc").unwrap();
    let mut scenario = (entry.scenario)(None);
    scenario.params.insert("variant".to_owned(), "decide-alone".into());
    let fixed =
        FixedParts { params: vec!["variant".to_owned(), "transport".to_owned()], ..FixedParts::default() };
    let hunt = Hunt::new(entry, scenario, fixed).unwrap();
    let outcome = hunt.search(100, 1, &mut |_| true);
    let found = outcome.finding.unwrap();
    let events = assert_shown(1, found.scenario.clone());
    let left = assert_shown(2, hunt.shrink(found).scenario);
    for words in
        [format!("Its {}rd run", outcome.tally.runs), format!("{events} events"), format!(" {left} events")]
    {
        assert!(text().contains(&words), "{words}");
    }
}

#[test]
fn the_explorer_finds_the_run_of_the_lab_and_none_after_the_fix() {
    let searches = text().split('`').filter_map(|code| code.strip_prefix("lightcone explore "));
    let searches = searches.map(|words| {
        let mut search =
            lightcone_protocols::exploration::ask_written(words, Limits::default()).unwrap().search;
        while search.run(u64::MAX).unwrap() == Progress::More {}
        search
    });
    let [planted, fixed] = &searches.collect::<Vec<_>>()[..] else { panic!("the lab quotes two searches") };
    let found = planted.report().found.unwrap();
    assert_eq!(found.path.len(), 7);
    assert_shown(3, planted.scenario(&found).unwrap());
    assert!(fixed.report().finished && fixed.report().found.is_none());
}
