//! Demos as a person types them.

#![allow(clippy::unwrap_used)]

mod advice;
mod demos;
mod playhead;
mod random;
mod remarks;
mod story;
mod text;

use lightcone_protocols::{all, find};
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;
use lightcone_sim::{Scenario, Session};

#[track_caller]
fn read(text: &str) -> Scenario {
    lightcone_moves::read(text, all()).unwrap_or_else(|bad| panic!("{bad}\n{text}"))
}

fn write(scenario: &Scenario) -> String {
    lightcone_moves::write(scenario, find(&scenario.protocol).unwrap()).unwrap()
}

fn run(scenario: &Scenario) -> Box<dyn Session> {
    let mut run = (find(&scenario.protocol).unwrap().start)(scenario.clone()).unwrap();
    run.run_until(scenario.until, u64::MAX);
    run
}

fn titles(scenario: &Scenario) -> Vec<String> {
    let run = run(scenario);
    Story::of(run.trace())
        .episodes(Key::end_of(scenario.until))
        .iter()
        .map(|it| it.heading(&*run).title)
        .collect()
}
