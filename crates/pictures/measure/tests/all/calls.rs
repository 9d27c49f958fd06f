//! Checks the metrics of clients' calls against the trace of the same run.

use lightcone_protocols::find;
use lightcone_sim::ids::{EventId, OpId};
use lightcone_sim::{Ns, Scenario};
use serde_json::{Value, json};

use crate::{assert_near, scenario, series, value};

pub fn raft(script: &Value) -> Scenario {
    let workload = json!({ "clients": 2, "mode": { "poisson": 10 }, "start": "0s" });
    scenario("raft", &json!({ "until": "20s", "workload": workload, "script": script }))
}

/// Each call of the traced run, when it began, and when it returned.
fn traced(scenario: &Scenario) -> Vec<(OpId, Ns, Option<Ns>)> {
    let mut session = (find("raft").unwrap().start)(scenario.clone()).unwrap();
    session.run_until(scenario.until, u64::MAX);
    let at = |id: OpId, index| session.trace().event(EventId { node: id.client, index }).unwrap().at();
    session
        .trace()
        .ops()
        .map(|op| (op.id, at(op.id, op.invoked), op.returned.map(|index| at(op.id, index))))
        .collect()
}

#[test]
fn numbers_and_their_examples_are_those_of_the_trace() {
    let scenario = raft(&json!([{ "at": "8s", "do": "crash", "node": "C" }]));
    let calls = traced(&scenario);
    let mut times: Vec<f64> =
        calls.iter().map(|call| (call.2.unwrap_or(scenario.until) - call.1).0 as f64 / 1e6).collect();
    times.sort_by(f64::total_cmp);
    for percent in [50, 90, 99, 100] {
        let sample = series(&scenario, json!(format!("p{percent}")))[0].samples[0];
        assert_near(sample.value.unwrap(), times[(times.len() * percent).div_ceil(100) - 1], 1.0);
        let example = sample.example.unwrap();
        assert!(calls.contains(&(example.call.unwrap(), example.from, Some(example.to))));
    }
    let mean = times.iter().sum::<f64>() / times.len() as f64;
    assert_near(value(&scenario, json!("mean")), mean, 1e-4);
    assert_near(value(&scenario, json!("load")), calls.len() as f64 / 20.0, 1e-4);
    // Little's law.
    assert_near(value(&scenario, json!("under-way")), calls.len() as f64 / 20.0 * mean / 1e3, 1e-4);
    let quick =
        calls.iter().filter(|call| call.2.is_some_and(|end| end >= Ns::s(10) && end - call.1 <= Ns::ms(90)));
    assert_near(
        value(&scenario, json!({ "goodput": { "within": "90ms", "from": "10s" } })),
        quick.count() as f64 / 10.0,
        1e-4,
    );
    for client in series(&scenario, json!({ "count": { "by": "client" } })) {
        let own = calls.iter().filter(|call| call.0.client.to_string() == client.group);
        assert_eq!(client.samples[0].value, Some(own.count() as f64));
    }
}

#[test]
fn calls_that_never_return_count_with_their_age_and_as_errors() {
    let crashes: Vec<Value> =
        ["A", "B", "C"].map(|node| json!({ "at": "10s", "do": "crash", "node": node })).into();
    let scenario = raft(&crashes.into());
    assert_near(value(&scenario, json!("p99")), 9_800.0, 5.0);
    assert!(value(&scenario, json!({ "p99": { "outcome": "ok", "from": "2s" } })) < 500.0);
    assert_eq!(value(&scenario, json!({ "p99": { "within": "1s" } })), f64::INFINITY);
    assert_eq!(value(&scenario, json!({ "goodput": { "from": "11s" } })), 0.0);
    let kinds = series(&scenario, json!({ "errors": { "by": "outcome" } }));
    assert_eq!(kinds.iter().map(|kind| &*kind.group).collect::<Vec<_>>(), ["unanswered"]);
    assert_near(kinds[0].samples[0].value.unwrap(), 50.0, 20.0);
    assert_near(value(&scenario, json!("success")) + value(&scenario, json!("errors")), 100.0, 1e-6);
}
