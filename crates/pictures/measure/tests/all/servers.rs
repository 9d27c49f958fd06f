//! Checks the server-side metrics and gauges against queueing theory.

use lightcone_measure::changed;
use lightcone_protocols::all;
use lightcone_sim::Scenario;
use serde_json::{Value, json};

use crate::{assert_near, plot, scenario, series, value};

/// Two web servers with a worker each, in front of a database. Each web server is an M/M/1 queue at load 0.5.
fn shop() -> Scenario {
    let work = json!({ "exponential": { "min": 0, "mean": "10ms" } });
    let web = json!({ "name": "web", "count": 2, "workers": 1, "work": work, "blocking": false, "calls": [{ "to": "db", "class": "put" }] });
    let ops = json!([{ "op": "get", "weight": 3 }, { "op": "put", "weight": 1 }]);
    let mut plain = scenario("services", &json!({}));
    plain.params.clear();
    change(
        &plain,
        &json!({
            "until": "60s",
            "script": [],
            "network": { "latency": { "constant": "1ms" } },
            "workload": { "clients": 1, "mode": { "poisson": 100 }, "start": 0, "ops": ops },
            "params": { "clients": { "pick": "random" }, "tiers": [web, { "name": "db", "work": "4ms" }] },
        }),
    )
    .unwrap()
}

fn change(scenario: &Scenario, changes: &Value) -> Result<Scenario, String> {
    changed(scenario, changes.as_object().unwrap(), all())
}

#[test]
fn a_tier_has_the_waiting_time_and_the_depth_of_its_queues() {
    let shop = shop();
    let waited = value(&shop, json!({ "waited": { "tier": "web" } }));
    assert_near(waited, 10.0, 20.0);
    assert_near(value(&shop, json!({ "mean": { "node": "web 2", "of": "worked" } })), 10.0, 8.0);
    // Little's law: the gauge agrees with the counted requests.
    let depth = value(&shop, json!({ "gauge": { "name": "depth", "tier": "web" } }));
    assert_near(depth, value(&shop, json!("load")) * waited / 1e3, 12.0);
    assert_near(
        value(&shop, json!({ "gauge": { "name": "busy workers", "tier": "web", "across": "mean" } })),
        0.5,
        10.0,
    );
    let at_db = series(&shop, json!({ "load": { "tier": "db", "by": "class" } }));
    assert_eq!(at_db.iter().map(|class| &*class.group).collect::<Vec<_>>(), ["put"]);
    assert_near(at_db[0].samples[0].value.unwrap(), 25.0, 10.0);
}

#[test]
fn a_change_names_a_tier_and_brings_its_nodes() {
    let crash = json!([{ "at": "1s", "do": "crash", "node": "E" }]);
    let more = json!({ "until": "2s", "params": { "tiers": { "web": { "count": 4, "work": "1ms" } } }, "also": crash });
    let larger = change(&shop(), &more).unwrap();
    let plot = plot(&larger, json!({ "plot": ["throughput"], "by": "node" }));
    assert_eq!(
        plot.lines().map(|(_, line)| &*line.name).collect::<Vec<_>>(),
        ["web 1", "web 2", "web 3", "web 4", "db"]
    );
    assert_eq!(plot.marks[0].name, "crash db");
    let why = change(&larger, &json!({ "params": { "tiers": { "bd": {} } } })).unwrap_err();
    assert!(why.contains("no item `bd`") && why.contains("`web`, `db`"), "{why}");
}
