//! Helpers that compute whole runs, at once or in batches.

use lightcone_protocols::{all, find};
use lightcone_sim::session::Progress;
use lightcone_sim::{ProtocolEntry, Scenario, Session};

/// A run with more events counts as non-terminating.
const MAX_EVENTS: u64 = 1_000_000;

/// Yields `scenarios` (protocol, seed) pairs, cycling through the protocols. The total is fixed, so engine tests do not
/// slow down as protocols are added.
pub fn in_turn(scenarios: u64) -> impl Iterator<Item = (&'static ProtocolEntry, u64)> {
    let protocols = all().len() as u64;
    (0..scenarios).map(move |number| (&all()[(number % protocols) as usize], number / protocols))
}

pub fn begin(entry: &ProtocolEntry, scenario: &Scenario) -> Box<dyn Session> {
    (entry.start)(scenario.clone()).expect("random scenarios are valid")
}

pub fn whole(mut run: Box<dyn Session>) -> Box<dyn Session> {
    let until = run.scenario().until;
    assert_eq!(run.run_until(until, MAX_EVENTS), Progress::Done);
    run
}

pub fn run(scenario: &Scenario) -> Box<dyn Session> {
    whole(begin(find(&scenario.protocol).expect("the protocol is registered"), scenario))
}

/// Formats a scenario for failure messages, as JSON that `lightcone run` accepts.
pub fn json(scenario: &Scenario) -> String {
    serde_json::to_string(scenario).expect("a scenario is JSON")
}

pub fn in_steps(entry: &ProtocolEntry, scenario: &Scenario) -> Box<dyn Session> {
    let mut run = begin(entry, scenario);
    let mut steps = MAX_EVENTS / 7;
    while run.run_until(scenario.until, 7) == Progress::More {
        steps = steps.checked_sub(1).expect("it ends");
    }
    run
}
