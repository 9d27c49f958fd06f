//! Explores Viewstamped Replication and Zab with a client that writes once. Links are FIFO, as Zab requires.

use lightcone_explore::{Network, Progress, Report};
use lightcone_protocols::exploration::{Question, find};

fn report(model: &str, set: &[(&str, &str)]) -> Report {
    let set = set.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
    let question = Question { set, network: Some(Network::Fifo), ..Question::default() };
    let mut query = find(model).unwrap().ask(&question).unwrap();
    while query.search.run(100_000).unwrap() == Progress::More {}
    query.search.report()
}

#[test]
fn in_no_schedule_of_two_leaders_anything_is_lost() {
    for model in ["vr", "zab"] {
        let report = report(model, &[("timeouts", "2"), ("idle", "0")]);
        assert!(report.finished && report.found.is_none(), "{model}: {report:?}");
        assert!(report.never().next().is_none(), "{model}: {report:?}");
    }
}
