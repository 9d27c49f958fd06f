//! Hunts of a fixed number of runs.

use lightcone_hunt::{Finding, FixedParts, Hunt, judge, story};
use lightcone_sim::protocol::promise::Guarantee;
use lightcone_sim::{ProtocolEntry, Scenario};

use crate::seeds;

pub fn hunt_of(entry: &ProtocolEntry, scenario: Scenario, params: &[&str]) -> Hunt {
    let params = params.iter().map(|&name| name.to_owned()).collect();
    Hunt::new(entry, scenario, FixedParts { params, ..FixedParts::default() }).unwrap()
}

pub fn breaking(hunt: Hunt, guarantee: Guarantee) -> Option<Scenario> {
    let outcome = hunt.only(guarantee).search(20_000, 1, &mut |_| true);
    println!("{guarantee}: {} runs", outcome.tally.runs);
    let Finding { scenario, failure, .. } = outcome.finding?;
    assert!(failure.guarantee == guarantee && failure.is_promised(), "{failure:?}");
    Some(scenario)
}

/// Returns the guarantee that the run violates, if any, and whether the protocol promises it under the run's faults.
pub fn failure(story: &crate::Played) -> Option<(Guarantee, bool)> {
    judge(story.session()).failure.map(|failure| (failure.guarantee, failure.is_promised()))
}

pub fn unjudged(story: &crate::Played) -> Option<String> {
    judge(story.session()).unjudged
}

/// Asserts that the hunt finds no failure in `runs` runs, and leaves at most 5 % unjudged.
pub fn keeps_its_promises(entry: &ProtocolEntry, hunt: Hunt, runs: u64) {
    let protocol = entry.name;
    let outcome = hunt.search(seeds(runs), 1, &mut |_| true);
    if let Some(finding) = outcome.finding.map(|finding| hunt.shrink(finding)) {
        let mut run = (entry.start)(finding.scenario.clone()).unwrap();
        run.run_until(finding.scenario.until, u64::MAX);
        panic!("{protocol}: {:?}\n{:#?}", finding.failure, story(&*run, &finding.failure));
    }
    let unjudged: u64 = outcome.tally.unjudged.values().sum();
    assert!(unjudged * 20 <= outcome.tally.runs, "{protocol}: {:?}", outcome.tally);
}
