//! All integration tests in one binary, because linking them separately takes longer than running them.

#![allow(clippy::unwrap_used)]

mod calls;
mod charts;
mod histogram;
mod servers;
mod stretch;

use lightcone_measure::{Chart, Job, Plot, Query, Recorder, Series, changed};
use lightcone_protocols::{all, find};
use lightcone_sim::Scenario;
use lightcone_sim::measured::Measured;
use serde_json::{Value, json};

fn scenario(protocol: &str, changes: &Value) -> Scenario {
    changed(&(find(protocol).unwrap().scenario)(None), changes.as_object().unwrap(), all()).unwrap()
}

fn series(scenario: &Scenario, query: Value) -> Vec<Series> {
    let session = (find(&scenario.protocol).unwrap().start)(scenario.clone()).unwrap();
    let run = Measured::of(&*session).unwrap();
    Recorder::whole(run, &[Query::try_from(query).unwrap()]).unwrap().series.remove(0)
}

fn value(scenario: &Scenario, query: Value) -> f64 {
    series(scenario, query)[0].samples[0].value.unwrap()
}

fn job(scenario: &Scenario, chart: Value) -> Job {
    Job::new(&serde_json::from_value::<Chart>(chart).unwrap(), scenario, all()).unwrap()
}

fn plot(scenario: &Scenario, chart: Value) -> Plot {
    let mut job = job(scenario, chart);
    assert!(job.advance(u64::MAX).unwrap());
    job.plot()
}

#[track_caller]
fn assert_near(found: f64, expected: f64, percent: f64) {
    assert!(
        (found - expected).abs() <= expected * percent / 100.0,
        "{found} is not within {percent} % of {expected}"
    );
}

#[test]
fn a_query_has_the_same_answer_alone_and_among_others() {
    let scenario = scenario("services", &json!({ "until": "5s" }));
    let queries = [
        json!("p99"),
        json!("load"),
        json!("mean"),
        json!({ "gauge": { "name": "depth" } }),
        json!("count"),
        json!("max"),
        json!({ "p99": { "from": "2s" } }),
        json!("waited"),
        json!({ "mean": { "by": "node" } }),
    ];
    let parsed = queries.clone().map(|query| Query::try_from(query).unwrap());
    let session = (find("services").unwrap().start)(scenario.clone()).unwrap();
    let together = Recorder::whole(Measured::of(&*session).unwrap(), &parsed).unwrap().series;

    assert!(together.iter().all(|series| !series.is_empty()));
    assert_eq!(together, queries.map(|query| series(&scenario, query)));
}
