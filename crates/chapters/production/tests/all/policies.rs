use lightcone_production::services::Services;
use lightcone_sim::Protocol;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::start_session;
use lightcone_sim::scenario::WorkloadMode;
use lightcone_sim::story::Story;
use serde_json::{Value, json};

use crate::common::*;

fn run(rate: u32, clients: Value, tiers: Value) -> Results {
    measure(system(rate, 20, clients, tiers, json!([])))
}

#[test]
fn the_examples_stay_down_after_an_overload_unless_retries_have_a_budget() {
    for seed in 1..=5 {
        let successes = |example: usize| {
            let mut scenario = (Services::INFO.examples)().remove(example).1;
            scenario.seed = seed;
            measure(scenario).since(38).ended("ok")
        };
        assert!(successes(0) == 0.0 && successes(1) > 0.95, "seed {seed}: {} {}", successes(0), successes(1));
    }
}

/// Requests arrive at twice the server's capacity, and time out after half a second.
#[test]
fn under_overload_only_a_plain_fifo_queue_loses_all_goodput() {
    let successes = |mut tier: Value| {
        (tier["workers"], tier["work"]) = (json!(1), json!("10ms"));
        run(200, json!({ "timeout": "500ms" }), json!([tier])).since(5).ended("ok")
    };
    assert_eq!(successes(json!({})), 0.0);
    assert_near(successes(json!({ "order": "lifo" })), 0.5, 8.0);
    for full in ["reject", "drop", "shed"] {
        assert_near(successes(json!({ "queue": 10, "full": full })), 0.5, 8.0);
    }
}

#[test]
fn a_full_queue_says_what_it_did() {
    for (full, error) in [("reject", "rejected"), ("drop", "timeout"), ("shed", "shed")] {
        let tiers = json!([{ "workers": 1, "work": "10ms", "queue": 3, "full": full }]);
        let run = run(200, json!({ "timeout": "100ms" }), tiers);
        assert_near(run.ended(error) + run.ended("ok"), 1.0, 0.001);
        assert!(run.ended(error) > 0.4);
    }
}

#[test]
fn back_pressure_moves_the_queue_to_the_source() {
    let tier = |name, work, calls| json!({ "name": name, "workers": 1, "work": work, "queue": 2, "full": "push-back", "calls": calls });
    let run = run(
        200,
        json!({}),
        json!([tier("web", "0s", json!([{ "to": "db" }])), tier("db", "10ms", json!([]))]),
    );
    assert!(run.gauge("A", "depth") <= 2.0 && run.gauge("B", "depth") <= 2.0);
    assert_near(run.gauge("c1", "held back"), 2_000.0, 10.0);
}

#[test]
fn with_deadlines_a_server_skips_what_nobody_waits_for() {
    let tiers = json!([
        { "name": "web", "deadlines": true, "calls": [{ "to": "db" }] },
        { "name": "db", "workers": 1, "work": "10ms", "deadlines": true, "order": "deadline" },
    ]);
    let run = run(200, json!({ "deadline": "100ms" }), tiers);
    assert!(run.gauge("B", "depth") < 40.0);
    assert_near(run.gauge("B", "refusals"), 2_000.0, 10.0);
}

#[test]
fn a_queue_that_grows_runs_out_of_memory() {
    let run = run(200, json!({}), json!([{ "workers": 1, "work": "10ms", "memory": 100, "start": "1s" }]));
    // Memory fills up in 1 s, during which 100 requests succeed. The restart takes another 1 s, so 300 of every 400
    // requests fail.
    assert_near(run.ended("down"), 0.75, 8.0);
}

#[test]
fn a_slow_dependency_takes_all_workers_unless_it_is_fenced_off() {
    let successes = |mut call: Value| {
        (call["to"], call["percent"]) = (json!("ads"), json!(20));
        let tiers =
            json!([{ "name": "web", "workers": 4, "calls": [call] }, { "name": "ads", "work": "10s" }]);
        run(100, json!({ "timeout": "500ms" }), tiers).since(5).ended("ok")
    };
    assert_eq!(successes(json!({ "timeout": "1s" })), 0.0);
    assert_near(successes(json!({ "timeout": "1s", "limit": 2 })), 0.8, 5.0);
    assert_near(successes(json!({ "timeout": "1s", "breaker": 3 })), 0.8, 5.0);
    assert_eq!(successes(json!({ "timeout": "10ms", "need": "optional" })), 1.0);
    assert_eq!(successes(json!({ "need": "mirror" })), 1.0);
}

#[test]
fn a_breaker_spares_a_failing_server_and_closes_when_it_is_well() {
    let script = json!([op("1us", "fail server 100%"), op("10s", "fail server 0%")]);
    let run = measure(system(100, 20, json!({ "breaker": 5 }), json!([{}]), script));
    // Five failures open the breaker. It then lets one trial request through in each of the next nine seconds.
    assert_eq!(run.spans.iter().filter(|span| span.1.outcome.error.is_some()).count(), 14);
    assert_eq!(run.since(12).ended("ok"), 1.0);
}

#[test]
fn back_off_doubles_up_to_its_bound() {
    let clients =
        |jitter| json!({ "attempts": 5, "backoff": "10ms", "backoff_max": "50ms", "jitter": jitter });
    for (jitter, ms) in [("none", 120.0), ("equal", 90.0), ("full", 60.0)] {
        let run = run(50, clients(jitter), json!([{ "error_percent": 100 }]));
        let sum: f64 = run.calls.iter().map(|call| call.1.as_secs_f64() * 1e3).sum();
        assert_near(sum / run.calls.len() as f64, ms, 3.0);
    }
}

#[test]
fn calls_in_a_row_add_up_and_calls_side_by_side_do_not() {
    let mean = |calls| {
        let db = json!({ "name": "db", "work": "10ms", "item_work": "1ms" });
        run(5, json!({}), json!([{ "name": "web", "calls": calls }, db])).mean_ms()
    };
    assert_near(mean(json!([{ "to": "db" }, { "to": "db" }])), 22.0, 0.1);
    assert_near(mean(json!([{ "to": "db" }, { "to": "db", "beside": true }])), 11.0, 0.1);
    assert_near(mean(json!([{ "to": "db", "items": 10 }])), 110.0, 0.1);
    assert_near(mean(json!([{ "to": "db", "items": 10, "batch": 4 }])), 40.0, 0.1);
    assert_near(mean(json!([{ "to": "db" }, { "to": "db", "class": "put" }])), 11.0, 0.1);
}

#[test]
fn batches_trade_latency_for_throughput() {
    let tiers = json!([{ "workers": 1, "work": "10ms", "batch": 10, "batch_wait": "50ms" }]);
    assert!(run(500, json!({}), tiers.clone()).percentile_ms(100.0) < 70.0);
    assert_near(run(1, json!({}), tiers).percentile_ms(50.0), 60.0, 0.1);
}

#[test]
fn a_cache_of_a_quarter_of_the_keys_answers_a_quarter_of_the_calls() {
    let mut scenario = system(500, 10, json!({ "cache": 25 }), json!([{}]), json!([]));
    scenario.workload.ops[0].op = "get {uniform:100}".to_owned();
    let run = measure(scenario.clone());
    assert_near(run.gauge("c1", "hit rate"), 0.25, 8.0);
    assert_near(run.load_at(0), 0.75, 3.0);
    // Each key is fetched every 400 ms on average: 200 ms of TTL, then 200 ms until its next call.
    scenario.params["clients"] = json!({ "cache": 100, "cache_ttl": "200ms" });
    assert_near(measure(scenario).load_at(0), 0.5, 8.0);
}

#[test]
fn a_broker_answers_at_once_and_hands_on_later() {
    let tiers = json!([
        { "name": "broker", "acknowledge": true, "workers": 1, "calls": [{ "to": "consumer" }] },
        { "name": "consumer", "classes": [{ "name": "get", "work": "100ms" }] },
    ]);
    let run = run(20, json!({}), tiers);
    assert!(run.percentile_ms(100.0) < 0.001);
    assert_near(run.gauge("B", "answers"), 200.0, 2.0);
}

#[test]
fn weights_divide_the_requests_and_a_spare_gets_none() {
    for (pick, first) in [("turn", 0.9), ("random", 0.9), ("first", 1.0)] {
        let run = run(100, json!({ "pick": pick, "weights": [9, 1] }), json!([{ "count": 2 }]));
        assert_near(run.load_at(0), first, 3.0);
    }
}

#[test]
fn a_deadly_request_kills_each_server_that_it_is_retried_at() {
    let tiers = json!([{ "count": 3, "deadly_key": 5, "start": "100s" }]);
    for (attempts, alive) in [(1, 2.0), (3, 0.0)] {
        let run = run(10, json!({ "attempts": attempts, "pick": "random" }), tiers.clone());
        assert_eq!(["A", "B", "C"].map(|node| run.gauge(node, "up")).iter().sum::<f64>(), alive);
    }
}

/// Incast: a switch holds five answers, and eight come at once.
#[test]
fn answers_that_meet_in_a_switch_cost_a_timeout() {
    let latency = |count| {
        let clients = json!({ "fan": 0, "via": "switch", "timeout": "200ms", "attempts": 5 });
        let tiers =
            json!([{ "count": count }, { "name": "switch", "workers": 1, "work": "1ms", "queue": 4 }]);
        let mut scenario = system(1, 5, clients, tiers, json!([]));
        (scenario.workload.mode, scenario.workload.every.0) = (WorkloadMode::Closed, 10_000_000);
        measure(scenario).mean_ms()
    };
    assert_near(latency(5), 5.0, 0.1);
    assert_near(latency(8), 203.0, 0.1);
}

#[test]
fn the_story_tells_of_two_retries_once_and_then_of_the_breaker() {
    let clients = json!({ "timeout": "100ms", "attempts": 3, "breaker": 3 });
    let script = json!([{ "at": "10ms", "do": "crash", "node": "A" }, op("100ms", "get 1")]);
    let mut scenario = system(1, 1, clients, json!([{ "name": "db" }]), script);
    scenario.workload.ops.clear();
    let until = scenario.until;
    let mut run = start_session::<Services>(scenario).unwrap();
    run.run_until(until, 10_000);

    let story = Story::of(run.trace());
    let episodes = story.episodes(Key::end_of(until));
    let headings: Vec<String> = episodes.iter().map(|episode| episode.heading(&*run).to_string()).collect();
    assert_eq!(
        headings,
        [
            "read 1 has to wait: db is down",
            "c1 times out and retries read 1",
            "c1 opens its breaker: db keeps failing"
        ]
    );
}
