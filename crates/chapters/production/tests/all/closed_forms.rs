//! Runs agree with queueing theory. Tolerances are about three standard errors of a run of that length.

use serde_json::{Value, json};

use crate::common::*;

fn plain(rate: u32, seconds: u64, clients: Value, tier: Value) -> Results {
    measure(system(rate, seconds, clients, json!([tier]), json!([])))
}

/// M/M/1: the time in the system is exponential with mean 1/(μ − λ).
#[test]
fn one_server_follows_m_m_1() {
    for (rate, mean, p99, tolerance) in [(50, 20.0, 92.1, 8.0), (80, 50.0, 230.3, 16.0)] {
        let run = plain(rate, 400, json!({}), json!({ "workers": 1, "work": exponential(10) }));
        assert_near(run.mean_ms(), mean, tolerance);
        assert_near(run.percentile_ms(99.0), p99, tolerance * 1.5);
    }
}

/// Pollaczek–Khinchine: M/D/1 at load 0.8 takes 3 service times.
#[test]
fn constant_work_halves_the_wait() {
    assert_near(plain(80, 300, json!({}), json!({ "workers": 1, "work": "10ms" })).mean_ms(), 30.0, 10.0);
}

/// Erlang C: with five workers at load 0.8, 55.4 % of requests wait, and the mean latency is 1.554 service times.
#[test]
fn five_workers_follow_erlang_c() {
    let run = plain(400, 100, json!({}), json!({ "workers": 5, "work": exponential(10) }));
    let waited = run.spans.iter().filter(|span| span.1.waited.0 > 0).count();
    assert_near(waited as f64 / run.spans.len() as f64, 0.5541, 8.0);
    assert_near(run.mean_ms(), 15.54, 10.0);
}

/// M/M/1/K with K = 10, which counts the request in service.
#[test]
fn a_bounded_queue_follows_m_m_1_k() {
    for (rate, rejected, mean) in [(100, 0.09091, 55.0), (150, 0.3372, 81.76)] {
        let run = plain(rate, 200, json!({}), json!({ "workers": 1, "queue": 9, "work": exponential(10) }));
        assert_near(run.ended("rejected"), rejected, 15.0);
        assert_near(run.mean_ms(), mean, 6.0);
    }
}

/// Mitzenmacher 1996: at load 0.9, the mean latency is 10 service times with a random server, and 2.614 with the less
/// loaded of two random servers.
#[test]
#[ignore = "slow"]
fn slow_two_choices_follow_the_supermarket_model() {
    let tier = json!({ "count": 50, "workers": 1, "work": exponential(10) });
    let mean = |pick| plain(4_500, 10, json!({ "pick": pick }), tier.clone()).since(2).mean_ms();
    assert_near(mean("two"), 26.14, 15.0);
    assert_near(mean("random"), 100.0, 30.0);
}

/// Dean and Barroso 2013: if each server is slow for 1 % of requests, a fan-out to 100 servers is slow 63.4 % of the
/// time. A hedged request is slow only if both copies are, which cuts that to 0.995 % at the cost of 1 % more requests.
#[test]
fn a_fan_out_meets_the_tail_and_a_hedge_cuts_it() {
    let leaves = json!({ "count": 100, "work": "10ms", "slow_percent": 1 });
    let slow = |run: &Results| run.share(|took, _| took.as_secs_f64() > 0.5);
    assert_near(slow(&plain(10, 50, json!({ "fan": 0 }), leaves.clone())), 0.634, 10.0);
    let hedged = plain(10, 50, json!({ "fan": 0, "hedge": "20ms" }), leaves);
    assert!(slow(&hedged) < 0.025, "{}", slow(&hedged));
    assert_near(hedged.gauge("c1", "hedges") / hedged.gauge("c1", "attempts"), 0.01, 15.0);
}

/// P(T > t) = S(t)·S(t − d): hedging at an exponential's p95 adds 5 % load, and cuts the p99 from 4.605 to 3.8 times
/// the mean.
#[test]
fn a_hedge_at_the_p95_follows_its_closed_form() {
    let run = plain(1_000, 20, json!({ "hedge": "29.96ms" }), json!({ "count": 2, "work": exponential(10) }));
    assert_near(run.percentile_ms(99.0), 38.0, 4.0);
    assert_near(run.gauge("c1", "hedges") / run.calls.len() as f64, 0.05, 10.0);
}

/// With n attempts and failure rate f, the load is (1 − f^n)/(1 − f), and f^n of the calls fail. A 10 % budget allows
/// one retry per ten successes.
#[test]
fn retries_follow_the_geometric_series() {
    let run = plain(1_000, 10, json!({ "attempts": 4 }), json!({ "error_percent": 50 }));
    assert_near(run.load_at(0), 1.875, 2.0);
    assert_near(run.ended("error"), 0.0625, 12.0);
    let run =
        plain(1_000, 10, json!({ "attempts": 4, "budget_percent": 10 }), json!({ "error_percent": 50 }));
    assert_near(run.gauge("c1", "retries"), run.ended("ok") * run.calls.len() as f64 / 10.0 + 10.0, 1.0);
}

#[test]
fn three_attempts_in_five_layers_make_243_requests() {
    let layer = |name, to| json!({ "name": name, "calls": [{ "to": to, "attempts": 3 }] });
    let db = json!({ "name": "db", "error_percent": 100 });
    let tiers = json!([layer("a", "b"), layer("b", "c"), layer("c", "d"), layer("d", "db"), db]);
    assert_eq!(measure(system(5, 2, json!({ "attempts": 3 }), tiers, json!([]))).load_at(4), 243.0);
}

/// The binomial distribution, for servers that each fail one request in ten.
#[test]
fn k_of_n_follows_the_binomial_distribution() {
    for (k, n, failures, tolerance) in [(2, 2, 0.19, 7.0), (2, 3, 0.028, 18.0), (3, 5, 0.00856, 33.0)] {
        let run =
            plain(1_000, 10, json!({ "fan": 0, "enough": k }), json!({ "count": n, "error_percent": 10 }));
        assert_near(run.ended("error"), failures, tolerance);
    }
}

/// With two of eight servers dead, 1/4 of the keys have no server in fixed shards, and 1/C(8, 2) in shuffled ones.
#[test]
fn shuffle_sharding_shrinks_the_blast_radius() {
    for (shuffle, harmed) in [(false, 0.25), (true, 0.03571)] {
        let clients = json!({ "shard": 2, "shuffle": shuffle, "attempts": 2 });
        let script = json!([op("1us", "fail server.1 100%"), op("1us", "fail server.2 100%")]);
        assert_near(
            measure(system(1_000, 10, clients, json!([{ "count": 8 }]), script)).ended("error"),
            harmed,
            15.0,
        );
    }
}

/// Bronson et al. 2021: once the queueing delay exceeds the timeout, the system recovers only if load × attempts is
/// below its capacity, here 100 requests a second.
#[test]
fn an_outage_lasts_if_retries_exceed_the_capacity() {
    let successes = |rate| {
        let stall =
            json!([{ "at": "5s", "do": "pause", "node": "A" }, { "at": "10s", "do": "resume", "node": "A" }]);
        let tiers = json!([{ "workers": 1, "work": exponential(10) }]);
        measure(system(rate, 60, json!({ "timeout": "1s", "attempts": 2 }), tiers, stall))
            .since(45)
            .ended("ok")
    };
    assert_eq!((successes(35), successes(60)), (1.0, 0.0));
}
