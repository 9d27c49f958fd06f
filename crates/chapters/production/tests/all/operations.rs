use serde_json::{Value, json};

use crate::common::*;

fn rollout(web: Value, op_text: &str) -> Results {
    let mut tier = json!({ "name": "web", "count": 4, "work": "50ms", "start": "500ms", "bake": "2s" });
    tier.as_object_mut().unwrap().extend(web.as_object().unwrap().clone());
    measure(system(100, 20, json!({ "check_every": "100ms" }), json!([tier]), json!([op("1s", op_text)])))
}

fn versions(run: &Results) -> [f64; 4] {
    ["A", "B", "C", "D"].map(|node| run.gauge(node, "version"))
}

#[test]
fn a_rollout_loses_requests_unless_servers_drain() {
    let (abrupt, drained) =
        (rollout(json!({}), "rollout web v2"), rollout(json!({ "drain": "200ms" }), "rollout web v2"));
    assert!(abrupt.ended("down") > 0.0);
    assert_eq!((drained.ended("ok"), versions(&drained)), (1.0, [2.0; 4]));
    assert!(rollout(json!({ "drain": "200ms" }), "deploy web v2").ended("no server") > 0.0);
}

#[test]
fn a_canary_stops_a_bad_version_at_a_share_of_the_requests() {
    let bad = |halt| json!({ "drain": "200ms", "bad_version": 2, "bad_percent": 50, "halt_percent": halt });
    let (halted, blind) = (rollout(bad(5), "rollout web v2"), rollout(bad(100), "rollout web v2"));
    assert_eq!((versions(&halted), versions(&blind)), ([1.0; 4], [2.0; 4]));
    // The one upgraded server gets 25 requests a second for 2 s and fails half of them, so expect 25 errors.
    assert_near(halted.ended("error") * halted.calls.len() as f64, 25.0, 50.0);
    assert_eq!(halted.share(|_, outcome| outcome.error.is_some() && outcome.version != Some(2)), 0.0);
}

#[test]
fn a_strict_server_must_be_upgraded_before_its_callers() {
    let tiers = json!([{ "name": "web", "calls": [{ "to": "db" }] }, { "name": "db", "strict": true }]);
    let refused = |first, second| {
        let script = json!([op("1s", first), op("3s", second)]);
        measure(system(100, 4, json!({}), tiers.clone(), script)).ended("version")
    };
    assert_near(refused("deploy web v2", "deploy db v2"), 0.5, 20.0);
    assert_eq!(refused("deploy db v2", "deploy web v2"), 0.0);
}

#[test]
fn a_restarted_server_is_cold_and_a_slow_one_is_slow() {
    let tiers = json!([{ "work": "10ms", "cold": "10s", "cold_percent": 300 }]);
    let mean = |change| {
        measure(system(100, 11, json!({}), tiers.clone(), json!([op("1s", change)]))).since(1).mean_ms()
    };
    assert_near(mean("restart server"), 20.0, 4.0);
    assert_near(mean("slow server 500%"), 50.0, 0.1);
}

#[test]
fn a_flag_stays_off_when_its_service_dies_unless_answers_expire() {
    let mean = |expire: Value| {
        let web = json!({ "name": "web", "flags_from": "flags", "flags_expire": expire, "calls": [{ "to": "ads", "flag": "ads" }] });
        let tiers = json!([web, { "name": "ads", "work": "10ms" }, { "name": "flags" }]);
        let script = json!([op("1s", "flag ads off"), { "at": "4s", "do": "crash", "node": "C" }]);
        measure(system(20, 10, json!({}), tiers, script)).since(8).mean_ms().round()
    };
    assert_eq!((mean(Value::Null), mean(json!("3s"))), (0.0, 10.0));
}

#[test]
fn a_deep_health_check_removes_every_server_unless_the_balancer_fails_open() {
    let successes = |health, fail_open| {
        let call = json!({ "to": "ads", "need": "optional", "timeout": "50ms", "check_every": "100ms" });
        let tiers =
            json!([{ "name": "web", "count": 2, "health": health, "calls": [call] }, { "name": "ads" }]);
        let clients = json!({ "check_every": "100ms", "fail_open": fail_open });
        let script = json!([{ "at": "1s", "do": "crash", "node": "C" }]);
        measure(system(20, 5, clients, tiers, script)).since(2).ended("ok")
    };
    assert_eq!(
        [successes("shallow", false), successes("deep", false), successes("deep", true)],
        [1.0, 0.0, 1.0]
    );
}

#[test]
fn a_fault_by_key_hits_its_share_of_the_keys() {
    let script = json!([op("1us", "hang server 5% of keys")]);
    let run = measure(system(100, 20, json!({ "timeout": "1ms", "attempts": 3 }), json!([{}]), script));
    assert_near(run.ended("timeout"), 0.05, 6.0);
}
