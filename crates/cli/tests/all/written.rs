//! Tests of hand-written scenarios and of `lightcone state`.

use lightcone_sim::order::Key;
use lightcone_sim::session::Condition;
use lightcone_sim::{Action, Ns, Scenario, Session, validate};
use serde_json::{Value, json};

use crate::common::{Printed, lightcone_reading};

/// Returns a scenario of three Raft servers with 10 ms latency, overridden by `fields`.
fn raft(fields: Value) -> Value {
    let mut scenario = json!({
        "version": 1, "protocol": "raft", "nodes": 3, "seed": 1, "until": "300ms",
        "network": { "latency": { "constant": "10ms" } }
    });
    scenario.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    scenario
}

fn command(name: &str, scenario: &Value, flags: &[&str]) -> Printed {
    lightcone_reading(&scenario.to_string(), &[&[name, "-"], flags].concat())
}

fn json_of(name: &str, scenario: &Value, flags: &[&str]) -> Value {
    let said = command(name, scenario, flags);
    assert_eq!((said.code, said.err.as_str()), (0, ""));
    serde_json::from_str(&said.out).unwrap()
}

fn state(scenario: &Value, at: &str) -> Value {
    json_of("state", scenario, &["--at", at, "--json"])
}

fn fire(at: &str, node: &str) -> Value {
    json!({ "at": at, "do": "fire", "timer": { "node": node, "purpose": "election" } })
}

fn touch(at: &str, action: &str, [from, to, kind]: [&str; 3]) -> Value {
    json!({ "at": at, "do": action, "message": { "from": from, "to": to, "kind": kind } })
}

#[test]
fn a_time_may_have_a_unit_wherever_it_stands() {
    let with = |time: Value, offset: Value| {
        raft(json!({
            "until": time, "names": { "A": "50ms" },
            "network": {
                "latency": { "uniform": { "min": time, "max": time } }, "reorder": { "ppm": 1, "by": time },
                "timing": { "synchronous": { "round": time } },
                "places": [{ "name": "1s", "nodes": ["A"] }, { "name": "2s", "nodes": ["B"], "away": [time] }],
                "links": [{ "from": "A", "to": "B", "latency": { "empirical": [time] } }]
            },
            "faults": [{ "what": "slow", "every": time, "min": time, "max": time, "step": time, "until": time }],
            "clocks": { "A": { "offset": offset, "uncertainty": time } },
            "workload": { "every": time, "start": time },
            "script": [
                { "at": time, "do": "clock", "node": "A", "offset": offset, "over": time },
                { "at": time, "do": "slow-disk", "node": "A", "write": { "constant": time } },
                { "at": time, "do": "note", "event": "A:1", "text": "50ms" }
            ]
        }))
    };
    let read = validate::from_value(with(json!("50ms"), json!("-1.5s"))).unwrap();
    assert_eq!(read, validate::from_value(with(json!(50_000_000), json!(-1_500_000_000))).unwrap());
    assert!(matches!(&read.script[2].action, Action::Note { text, .. } if text == "50ms"));
    let timeout = raft(json!({ "params": { "election_timeout_max": "0.4s" } }));
    assert_eq!(json_of("scenario", &timeout, &[])["params"]["election_timeout_max"], 400_000_000);
    for (fields, cause) in [
        (json!({ "script": [{ "at": "5 min", "do": "heal" }] }), "`at` must be"),
        (json!({ "until": "soon" }), "a time such as \"50ms\""),
        (json!({ "seed": "5s" }), "5s"),
    ] {
        let said = command("run", &raft(fields), &[]);
        assert!(said.code == 2 && said.err.contains(cause), "{said:?}");
    }
}

#[test]
fn an_entry_describes_its_timer_or_message_and_gets_its_id() {
    let script = [fire("20ms", "B"), touch("25ms", "drop", ["B", "A", "RequestVote"])];
    let written = raft(json!({ "script": script }));
    let resolved = json_of("scenario", &written, &[]);
    let expected = json!([
        { "id": 1, "at": 20_000_000, "do": "fire", "timer": "B@1" },
        { "id": 2, "at": 25_000_000, "do": "drop", "message": "B#1" }
    ]);
    assert_eq!(resolved["script"], expected);
    let nodes = &state(&written, "40ms")["nodes"];
    assert_eq!((&nodes[1]["role"], &nodes[1]["epoch"]), (&json!("leader"), &json!(1)));
    assert_eq!((&nodes[0]["epoch"], &nodes[2]["epoch"]), (&json!(0), &json!(1)), "A has heard nothing");
    assert_eq!(command("hash", &written, &[]).out, command("hash", &resolved, &[]).out);
    // Message ids depend on the flags: with five servers, B sends four requests per election.
    let again = raft(json!({ "script": [fire("9ms", "B"), fire("20ms", "B"), script[1]] }));
    assert_eq!(json_of("scenario", &again, &[])["script"][2]["message"], "B#3");
    assert_eq!(json_of("scenario", &again, &["--nodes", "5"])["script"][2]["message"], "B#5");
}

#[test]
fn entries_of_one_time_act_in_the_order_of_the_list() {
    let script = [
        json!({ "at": 0, "do": "hold-all", "on": true }),
        fire("0s", "C"),
        fire("0s", "C"),
        json!({ "at": 0, "do": "deliver", "message": { "from": "C", "to": "A", "nth": 2 } }),
        touch("0s", "deliver", ["A", "C", "RequestVoteReply"]),
    ];
    let now = state(&raft(json!({ "script": script })), "0s");
    assert_eq!((&now["nodes"][2]["role"], &now["nodes"][2]["epoch"]), (&json!("leader"), &json!(2)));
}

#[test]
fn equal_entries_take_one_message_each() {
    let vote = ["B", "A", "requestvote"];
    let messages = |script: &[Value]| {
        let script = [&[fire("1ms", "B"), fire("2ms", "B")], script].concat();
        let resolved = json_of("scenario", &raft(json!({ "script": script })), &[]);
        Value::from_iter(resolved["script"].as_array().unwrap()[2..].iter().map(|it| it["message"].clone()))
    };
    assert_eq!(messages(&[touch("5ms", "drop", vote), touch("5ms", "drop", vote)]), json!(["B#1", "B#3"]));
    let [hold, release] = ["hold", "release"].map(|action| move |at| touch(at, action, vote));
    let script = [hold("3ms"), hold("4ms"), release("50ms"), release("51ms")];
    assert_eq!(messages(&script), json!(["B#1", "B#3", "B#1", "B#3"]));
}

#[test]
fn a_description_that_fits_nothing_is_refused_with_what_there_is() {
    for (entry, cause) in [
        (touch("25ms", "drop", ["B", "A", "Vote"]), "there is `RequestVote`"),
        (
            touch("99ms", "drop", ["A", "C", "Vote"]),
            "entry 2: no message `Vote` is on its way from A to C at 99 ms",
        ),
        (json!({ "at": 9, "do": "fire", "timer": { "node": "A", "purpose": "x" } }), "`election timeout`"),
        (json!({ "at": 9, "do": "fire", "timer": { "node": "A", "kind": "x" } }), "has no field `kind`"),
        (json!({ "at": 9, "do": "drop", "message": { "from": "A" } }), "`message` needs `to`"),
    ] {
        let said = command("run", &raft(json!({ "script": [fire("20ms", "B"), entry] })), &[]);
        assert!(said.code == 2 && said.err.contains(cause), "{said:?}");
    }
}

#[test]
fn an_entry_without_effect_gets_a_warning() {
    let scenario = raft(json!({ "script": [
        { "at": "100ms", "do": "fire", "timer": "A@99" },
        { "at": "100ms", "do": "drop", "message": "A#999" },
        { "at": "100ms", "do": "crash", "node": "Z" },
        { "at": "10s", "do": "crash", "node": "A" },
        { "at": "1ms", "do": "fire", "timer": "B@1" },
        { "at": "100ms", "do": "fire", "timer": "A@1" }
    ] }));
    let said = command("run", &scenario, &[]);
    let causes: Vec<&str> = said.err.lines().filter_map(|line| line.split("no effect: ").nth(1)).collect();
    let expected = [
        "the run has no timer A@99",
        "the run has no message A#999",
        "the run has no node Z",
        "the run ends at 300 ms",
        "timer A@1 is not set at that time",
    ];
    assert_eq!((said.code, causes), (0, expected.to_vec()));
    assert_eq!(command("hash", &scenario, &["--until", "50ms"]).err, "");
}

#[test]
fn random_faults_end_and_the_run_before_stays_the_same() {
    let entry = lightcone_protocols::find("raft").unwrap();
    let run = |scenario: &Scenario| {
        let mut run = (entry.start)(scenario.clone()).unwrap();
        run.run_until(scenario.until, u64::MAX);
        run
    };
    let kinds = ["crash", "pause", "suspend", "cut", "byzantine", "amnesia"];
    for (seed, what) in (0..18).zip(kinds.into_iter().cycle()) {
        let scenario = |until: Value| {
            let max = if seed % 4 == 0 { json!(null) } else { json!("400ms") };
            let faults = json!([{ "what": what, "every": "700ms", "max": max, "until": until }]);
            validate::from_value(raft(json!({ "seed": seed, "until": "4s", "faults": faults }))).unwrap()
        };
        let (endless, ended) = (run(&scenario(json!(null))), run(&scenario(json!("2s"))));
        let (end, trace) = (Key::end_of(Ns::s(4)), ended.trace());
        let events = |run: &dyn Session| -> Vec<_> {
            let order = &run.trace().order()[..run.trace().count_until(Key::end_of(Ns::s(2) - Ns(1)))];
            order.iter().map(|&id| run.hash_of(id)).collect()
        };
        assert_eq!(events(&*endless), events(&*ended), "{what} {seed}");
        let late =
            trace.order().iter().filter_map(|&id| trace.event(id)).filter(|it| it.at() > Ns::ms(2_001));
        assert!(late.clone().count() > 10 && late.clone().all(|it| it.kind.is_activation()), "{what} {seed}");
        assert!(trace.cuts().iter().all(|cut| cut.to.0 < Ns::ms(2_001)));
        let is_up = |node| ended.node(node, end).unwrap().condition == Condition::Up;
        assert!(trace.nodes().iter().all(is_up), "{what} {seed}");
        // Resuming after the entry is added or removed must give the same run as starting afresh.
        for (from, to) in [(&endless, &ended), (&ended, &endless)] {
            if let Some(mut resumed) = (entry.resume)(&**from, to.scenario()).unwrap() {
                resumed.run_until(Ns::s(4), u64::MAX);
                assert_eq!(resumed.hash(end), to.hash(end), "{what} {seed}");
            }
        }
    }
}

#[test]
fn an_end_belongs_to_one_of_the_faults() {
    let faults = json!([{ "what": "cut", "every": "1s" }, { "what": "crash", "every": "1s", "until": "2s" }]);
    let mut scenario = validate::from_value(raft(json!({ "faults": faults }))).unwrap();
    assert_eq!(scenario.script[0].action, Action::EndFaults { fault: Some(2) });
    scenario.remove_fault(0);
    assert_eq!(scenario.script[0].action, Action::EndFaults { fault: Some(1) });
    scenario.remove_fault(0);
    assert_eq!(scenario.script, []);
}

#[test]
fn a_scenario_may_have_comments() {
    let plain = raft(json!({ "names": { "A": "a // \"b\" #é" } }));
    let pretty = format!("{plain:#}");
    for text in [
        format!("// for the second lecture\n{plain}"),
        format!("# é\r\n/* a\n{{\"A\": 1}} */ {plain} // end"),
        pretty.replace("\"nodes\": 3,", "\"nodes\": 3, // \"three\n"),
    ] {
        let said = lightcone_reading(&text, &["scenario", "-"]);
        assert_eq!(said.out, command("scenario", &plain, &[]).out, "{said:?}");
    }
    let said = lightcone_reading("// one\n{\"protocol\": \"raft\",\n\"nodes\": 3,}", &["run", "-"]);
    assert!(said.code == 2 && said.err.contains("trailing comma at line 3"), "{said:?}");
}

#[test]
fn the_state_of_a_moment_has_roles_logs_timers_and_messages() {
    let scenario =
        raft(json!({ "script": [fire("20ms", "B"), { "at": "35ms", "do": "crash", "node": "A" }] }));
    let text = command("state", &scenario, &["--at", "40ms"]).out;
    for part in
        ["A: down", "B: up, leader, term 1", "\n  log 1 ", ": heartbeat, due at", " to C: AppendEntries ("]
    {
        assert!(text.contains(part), "{part} in {text}");
    }
    assert_eq!(state(&scenario, "39ms")["nodes"][1]["role"], "candidate");
    assert_eq!(command("state", &scenario, &["--at", "1s"]).code, 2);
    let unfinished = command("state", &scenario, &["--max-events", "2"]);
    assert_eq!((unfinished.code, unfinished.out.as_str()), (3, ""));
}
