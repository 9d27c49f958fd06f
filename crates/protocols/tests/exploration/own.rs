//! Checks that each model with a `broken_by` list holds by default, and fails under the listed settings.

use lightcone_explore::{Progress, Report};
use lightcone_protocols::exploration::{Model, Question, all};

/// The template that `lightcone protocol new` generates, including its tests.
#[path = "../../../cli/src/commands/protocol/template.rs"]
mod template;

use template::MyProtocol;

fn report(model: &Model, set: &[(&str, u64)]) -> Report {
    let set = set.iter().map(|(name, value)| ((*name).to_owned(), value.to_string())).collect();
    let mut query = model.ask(&Question { set, ..Question::default() }).unwrap();
    while query.search.run(u64::MAX).unwrap() == Progress::More {}
    query.search.report()
}

#[test]
#[ignore = "slow"]
fn slow_each_holds_and_each_of_its_flaws_is_found() {
    let mut flaws = 0;
    let written = Model::of::<MyProtocol>();
    for model in all().iter().chain([&written]).filter(|model| !model.broken_by.is_empty()) {
        let whole = report(model, &[]);
        assert!(whole.finished && whole.found.is_none(), "{}: {whole:?}", model.name);
        assert!(whole.never().next().is_none(), "{}: {whole:?}", model.name);
        for (set, property) in model.broken_by {
            let found = report(model, set).found;
            assert_eq!(found.map(|found| found.property), Some(*property), "{} {set:?}", model.name);
            flaws += 1;
        }
    }
    assert!(flaws >= 4);
}

#[test]
fn a_single_bully_is_elected() {
    let alone = report(lightcone_protocols::exploration::find("bully").unwrap(), &[("nodes", 1)]);
    assert!(alone.finished && alone.never().next().is_none(), "{alone:?}");
}
