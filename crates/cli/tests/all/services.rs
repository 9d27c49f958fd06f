//! Tests of `lightcone measure` with hand-written `services` scenarios.

use serde_json::{Value, json};

use crate::common::{TempFile, lightcone, printed};

/// For 4 s, a request leaves the client every 10 ms and reaches the server 1 ms later. `changes` are merged in.
fn system(name: &str, tiers: Value, changes: Value) -> TempFile {
    let mut scenario = json!({
        "version": 1, "protocol": "services", "nodes": 1, "seed": 1, "until": "4s",
        "network": { "latency": { "constant": "1ms" } },
        "workload": { "mode": "open", "every": "10ms", "ops": [{ "op": "get {n}" }] },
        "params": { "clients": {}, "tiers": tiers },
    });
    lightcone_measure::merge(&mut scenario, changes).expect("changes");
    TempFile::new(&format!("services-{name}.json"), &scenario.to_string())
}

fn op(op: &str) -> Value {
    json!({ "at": "1s", "do": "op", "client": "c1", "op": op })
}

fn points(file: &TempFile, quantity: &str, flags: &str) -> Vec<Value> {
    let words = ["measure", file.path(), "--json", "--plot", quantity];
    let said = lightcone(&words.into_iter().chain(flags.split_whitespace()).collect::<Vec<_>>());
    serde_json::from_str(&said.out).expect(&said.err)
}

fn values(file: &TempFile, quantity: &str, flags: &str) -> Vec<f64> {
    let rounded = |point: &Value| (point["value"].as_f64().expect("a number") * 100.0).round() / 100.0;
    points(file, quantity, flags).iter().map(rounded).collect()
}

#[test]
fn an_operators_change_is_no_call_of_a_user() {
    let file = system(
        "rollout",
        json!([{ "name": "web", "work": "5ms", "bake": "2s" }]),
        json!({ "script": [op("rollout web v2")] }),
    );
    assert_eq!(values(&file, "max", ""), [7.0]);
    assert_eq!(values(&file, "max", "--set tiers.web.work.constant=8ms"), [10.0]);
    assert_eq!(values(&file, "max:is=rollout", ""), [2_002.0]);
    assert_eq!(values(&file, "count", "--by class"), [400.0, 1.0]);
}

#[test]
fn an_overloaded_server_counts_the_requests_that_it_holds() {
    let file = system("overload", json!([{ "name": "db", "workers": 1, "work": "20ms" }]), json!({}));
    assert_eq!(values(&file, "load:tier=db", "--window 1s"), [100.0; 4]);
    assert_eq!(
        values(&file, "under-way:tier=db", "--window 1s"),
        values(&file, "gauge:name=in server", "--window 1s")
    );
    assert_eq!(values(&file, "mean:tier=db", "--window 1s").len(), 2);
    assert_eq!(values(&file, "undecided", ""), [50.0]);
    assert_eq!(points(&file, "errors", "")[0]["undecided"], 200.0);
    let summary = printed(&["measure", file.path()]);
    assert!(
        summary.lines().any(|row| row.starts_with("errors") && row.ends_with("(200 undecided)")),
        "{summary}"
    );
    let note = "Undecided at the end: 201 of 400 calls";
    assert!(lightcone(&["measure", file.path(), "--window", "1s"]).err.contains(note));
    assert!(printed(&["draw", file.path(), "--chart", "p99", "-o", "-"]).contains(note));
}

#[test]
fn a_crash_fails_the_requests_that_a_server_holds_with_or_without_a_trace() {
    let crash = json!({ "at": "2s", "do": "crash", "node": "db" });
    let slow_disk = json!({ "at": 0, "do": "slow-disk", "node": "db", "write": { "constant": "1ms" } });
    for script in [json!([crash]), json!([crash, slow_disk])] {
        let file = system(
            "crash",
            json!([{ "name": "db", "workers": 1, "work": "20ms" }]),
            json!({ "script": script }),
        );
        assert_eq!(values(&file, "count:tier=db,outcome=down", ""), [101.0]);
        assert_eq!(values(&file, "gauge:name=arrivals", ""), [50.0]);
        assert_eq!(values(&file, "gauge:name=busy workers", ""), [0.5]);
        // A window of unanswered calls must have no mean latency. Using the calls' ages instead would look like a
        // recovery, because later calls have waited less when the run ends.
        assert_eq!(values(&file, "mean", "--window 1s").len(), 1);
    }
}

#[test]
fn a_gauge_is_weighted_by_time() {
    let file = system("gauge", json!([{ "workers": 1, "work": "3ms" }]), json!({ "until": "10s" }));
    assert_eq!(values(&file, "gauge:name=busy workers", ""), [0.3]);
    assert_eq!(values(&file, "gauge:name=busy workers", "--window 2ms --to 6ms"), [0.5, 1.0, 0.0]);
}

#[test]
fn push_back_bounds_the_queue_and_keeps_the_server_busy() {
    let file = system(
        "push-back",
        json!([{ "workers": 1, "work": "40ms", "queue": 3, "full": "push-back" }]),
        json!({}),
    );
    for setting in [
        "clients.timeout=50ms",
        "clients.deadline=50ms",
        "clients.limit=100",
        "clients.hedge=10ms",
        "workload.clients=8",
        "tiers.0.acknowledge=true",
    ] {
        let flags = format!("--set {setting} --from 2s");
        assert!(values(&file, "gauge:name=depth", &flags)[0] <= 3.0, "{setting}");
        assert_eq!(values(&file, "gauge:name=answers", &flags), [25.0], "{setting}");
        assert_eq!(values(&file, "attempts", &format!("--set {setting}")), [1.0], "{setting}");
        assert_eq!(lightcone(&["hash", file.path(), "--until", "1s", "--set", setting]).code, 0, "{setting}");
    }
}

#[test]
fn a_swamped_server_misses_only_health_checks_that_wait_in_its_queue() {
    let changes =
        json!({ "params": { "clients": { "check_every": "100ms" } }, "script": [op("slow web.1 100000%")] });
    let file = system("checks", json!([{ "name": "web", "count": 2, "workers": 1, "work": "5ms" }]), changes);
    assert_eq!(values(&file, "gauge:name=healthy,from=2s", ""), [2.0]);
    assert_eq!(values(&file, "gauge:name=healthy,from=2s", "--set tiers.web.queue_checks=true"), [1.0]);
}

#[test]
fn a_doubtful_description_runs_with_warnings() {
    let call = json!({ "to": "db", "class": "gte", "timeout": 30_000, "cache_ttl": "1s", "jitter": "none" });
    let work = json!({ "exponential": { "min": 0, "mean": 20 } });
    let tiers = json!([{ "name": "web", "queue": 5, "work": "5us", "calls": [call] }, { "name": "db", "work": work }, { "name": "spare" }]);
    let file = system("doubtful", tiers, json!({ "script": [op("restart store"), op("restart db.2")] }));
    let said = lightcone(&["hash", file.path()]);
    let expected = [
        "tier `web`: call 1: `timeout` is 30 µs",
        "tier `db`: `work` is 20 ns",
        "tier `web`: `queue` has no effect without `workers`",
        "`cache_ttl` has no effect without `cache`",
        "no operation has the class `gte` (did you mean `get`?)",
        "tier `spare` gets no requests",
        "tier `db` has no server 2",
        "there is no tier `store`",
    ];
    assert_eq!((said.code, said.err.lines().count()), (0, expected.len()), "{}", said.err);
    assert!(expected.iter().all(|text| said.err.contains(text)), "{}", said.err);
    assert!(lightcone(&["scenario", "2pc", "--set", "vote_timeout=2000"]).err.contains("write \"2000ms\""));
}

#[test]
fn no_example_gets_a_warning() {
    for entry in lightcone_protocols::all() {
        for (title, scenario) in
            (entry.info.examples)().into_iter().chain([("usual", (entry.scenario)(None))])
        {
            assert_eq!(lightcone_protocols::warnings(&scenario, entry), [""; 0], "{}: {title}", entry.name);
        }
    }
}

#[test]
fn a_misspelt_field_gets_a_suggestion() {
    for (setting, meant) in
        [("tiers.db.wrokers=2", "workers"), ("client.timeout=1s", "clients"), ("workload.strat=1s", "start")]
    {
        let said = lightcone(&["scenario", "services", "--set", setting]);
        assert!(said.code == 2 && said.err.contains(&format!("did you mean `{meant}`?")), "{}", said.err);
    }
}

#[test]
fn names_stand_for_nodes_once_the_flags_have_set_the_tiers() {
    let calls = json!([{ "to": "user_db" }, { "to": "DB" }]);
    let tiers =
        json!([{ "name": "payment-service", "calls": calls }, { "name": "user_db" }, { "name": "DB" }]);
    let script = json!([
        { "id": 7, "at": "1s", "do": "pause", "node": "payment-service" },
        { "at": "2s", "do": "crash", "node": "DB" },
        { "at": "3s", "do": "partition", "groups": [["payment-service.2"], ["user_db", "c1"]] },
    ]);
    let file =
        system("names", tiers, json!({ "script": script, "clocks": { "user_db": { "offset": "1s" } } }));
    let flags = ["--set", "script.2.at=5ms", "--set", "tiers.payment-service.count=2", "--set", "load=7"];
    let read: Value =
        serde_json::from_str(&printed(&[&["scenario", file.path()], &flags[..]].concat())).unwrap();
    let script = &read["script"];
    assert_eq!([0, 1, 2].map(|index| &script[index]["node"]), ["A", "B", "D"]);
    assert_eq!(script[2]["at"], 5_000_000);
    assert_eq!(script[3]["groups"], json!([["B"], ["C", "c1"]]));
    assert!(read["clocks"]["C"].is_object() && read["workload"]["mode"]["poisson"] == 7);
    let said = lightcone(&["scenario", file.path(), "--set", "tiers.0.name=shop"]);
    assert!(said.code == 2 && said.err.contains("the names are shop, user_db, DB"), "{}", said.err);
    let sweep = ["measure", file.path(), "--sweep", "tiers.user_db.count=1,2"];
    assert!(
        lightcone(&[&sweep[..], &flags].concat())
            .err
            .contains("hits `DB` in one run and `user_db 2` in the next")
    );
}

#[test]
fn a_sweep_warns_if_a_fault_of_a_whole_tier_misses_the_added_servers() {
    let script = json!([{ "at": "1s", "do": "crash", "node": "web" }]);
    let file = system("grows", json!([{ "name": "web", "count": 2 }]), json!({ "script": script }));
    let output = lightcone(&["measure", file.path(), "--sweep", "tiers.web.count=2,3"]);
    assert!(output.err.contains("does not hit the servers that the sweep adds to `web`"), "{}", output.err);
}
