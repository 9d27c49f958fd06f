use crate::common::{TempFile, lightcone, lightcone_reading, printed};
use serde_json::{Value, json};

/// A stale read: process 1 reads 2 after process 0 has overwritten it with 1.
const STALE: &str = r#"{"process":0,"type":"invoke","f":"write","key":"x","value":2}
{"process":0,"type":"ok","f":"write","key":"x","value":2}
{"process":0,"type":"invoke","f":"write","key":"x","value":1}
{"process":0,"type":"ok","f":"write","key":"x","value":1}
{"process":1,"type":"invoke","f":"read","key":"x","value":null}
{"process":1,"type":"ok","f":"read","key":"x","value":2}
"#;

fn checked(history: &str, more: &[&str]) -> (i32, Value) {
    let words = [&["check", "-", "--json", "--data"], more].concat();
    let said = lightcone_reading(history, &words);
    assert_eq!(said.err, "", "{words:?}");
    (said.code, serde_json::from_str(&said.out).expect("one object"))
}

#[test]
fn one_object_says_which_models_hold_and_what_shows_it() {
    let (code, told) = checked(STALE, &["register-map"]);
    assert_eq!(code, 1);
    let models = told["models"].as_object().unwrap();
    assert_eq!(models.len(), 14);
    assert_eq!((&models["linearizable"], &models["sequential"]), (&json!(false), &json!(true)));
    assert!(told["seconds"].as_f64().unwrap() >= 0.0 && told["anomalies"].is_array());
    let evidence: Vec<u64> = serde_json::from_value(told["evidence"].clone()).unwrap();
    assert!(
        evidence.is_sorted()
            && evidence.contains(&4)
            && evidence.iter().all(|index| [0, 2, 4].contains(index))
    );
    let why = &told["why"]["linearizable"];
    assert!(
        !why["text"].as_str().unwrap().is_empty() && why["operations"].is_array() && why["edges"].is_array()
    );
    assert_eq!(told["why"].get("sequential"), None);
}

#[test]
fn only_the_models_that_are_asked_for_count() {
    let (code, told) = checked(STALE, &["register-map", "--models", "sequential,pram"]);
    assert_eq!((code, &told["models"]), (0, &json!({"pram": true, "sequential": true})));
    assert_eq!((&told["evidence"], &told["why"]), (&json!([]), &json!({})));
}

#[test]
fn what_there_was_at_the_beginning_can_be_said() {
    let read = "{:process 0 :type :invoke :f :read :value nil} {:process 0 :type :ok :f :read :value 7}";
    assert_eq!(checked(read, &["register", "--models", "linearizable"]).0, 1);
    assert_eq!(checked(read, &["register", "--models", "linearizable", "--initial", "7"]).0, 0);
}

#[test]
fn people_are_told_in_a_table() {
    let file = TempFile::new("stale.jsonl", STALE);
    let said =
        lightcone(&["check", file.path(), "--data", "register-map", "--models", "linearizable,sequential"]);
    assert_eq!((said.code, said.err.as_str()), (1, ""));
    let lines: Vec<&str> = said.out.lines().collect();
    assert!(lines[0].starts_with("3 operations of 2 processes, judged in "), "{}", said.out);
    assert!(lines[1].starts_with("linearizable  violated: "), "{}", said.out);
    assert!(lines[2].starts_with("    ") && lines.last() == Some(&"sequential    holds"), "{}", said.out);
}

#[test]
fn what_breaks_several_models_is_told_once() {
    let torn = r#"{"process":0,"type":"invoke","f":"txn","value":[["r","x",null],["r","y",null]]}
{"process":0,"type":"ok","f":"txn","value":[["r","x",1],["r","y",null]]}
{"process":1,"type":"invoke","f":"txn","value":[["w","x",1],["w","y",1]]}
{"process":1,"type":"ok","f":"txn","value":[["w","x",1],["w","y",1]]}"#;
    let said = lightcone_reading(
        torn,
        &["check", "-", "--data", "rw-register", "--models", "snapshot-isolation,serializable"],
    );
    assert_eq!(said.code, 1);
    assert!(said.out.ends_with("serializable        violated, as snapshot-isolation is\n"), "{}", said.out);
}

#[test]
fn the_clients_of_a_run_are_judged() {
    let history = printed(&["history", "raft"]);
    assert!(history.starts_with(r#"{"index":0,"process":0,"type":"invoke","f":""#), "{history}");
    let (code, told) = checked(&history, &["kv"]);
    assert_eq!((code, &told["models"]["linearizable"]), (0, &json!(true)), "{told}");
}

#[test]
fn an_array_over_several_lines_is_judged_as_the_same_lines_are() {
    let array = format!("[\n{}\n]\n", STALE.trim().replace('\n', ",\n"));
    let (code, told) = checked(&array, &["register-map"]);
    assert_eq!((code, &told["models"]), (1, &checked(STALE, &["register-map"]).1["models"]));
}

#[test]
fn nothing_holds_of_a_file_without_an_operation() {
    let nemesis = r#"{"process":"nemesis","type":"info","f":"start","value":null}"#;
    for nothing in ["", "\n", "[]", "[\n]\n", nemesis] {
        let said = lightcone_reading(nothing, &["check", "-", "--data", "register"]);
        assert_eq!((said.code, said.out.as_str()), (2, ""), "{nothing:?}");
        let expected = "lightcone: stdin: it has no client operations: ";
        assert!(said.err.starts_with(expected) && said.err.lines().count() == 1, "{}", said.err);
    }
}

#[test]
fn bad_input_is_told_in_a_sentence() {
    let twice = STALE.replace(r#"1,"type":"ok""#, r#"1,"type":"invoke""#);
    for (history, words, expected) in [
        (
            &*twice,
            &["--data", "register-map"][..],
            "stdin: line 6: process 1 begins `read` of `x`, and its `read` of `x` of line 5",
        ),
        (
            STALE,
            &["--data", "regster"],
            "invalid value 'regster' for '--data <TYPE>' [possible values: register, ",
        ),
        (
            STALE,
            &["--data", "kv", "--models", "lineal"],
            "`lineal` is not a model for kv. The models are linearizable, sequential",
        ),
        (
            STALE,
            &["--data", "kv", "--models", "pram"],
            "`pram` is not a model for kv. The models are linearizable, sequential",
        ),
        (STALE, &["--data", "kv", "--initial", "x"], "--initial expects JSON"),
        (STALE, &["--data", "register-map", "--format", "edn"], "stdin: line 1: "),
        (STALE, &["--data", "mutex"], "stdin: line 1: "),
    ] {
        let said = lightcone_reading(history, &[&["check", "-"], words].concat());
        assert_eq!((said.code, said.out.as_str()), (2, ""), "{words:?}");
        let sentence = said.err.strip_prefix("lightcone: ").unwrap_or_default();
        assert!(sentence.starts_with(expected) && said.err.lines().count() == 1, "{}", said.err);
    }
    let said = lightcone(&["check", "no/such/file", "--data", "kv"]);
    assert!(
        said.code == 2 && said.err.starts_with("lightcone: no/such/file: it cannot be read: "),
        "{}",
        said.err
    );
}

#[test]
fn the_history_of_a_counter_is_judged_as_one() {
    let history = printed(&["history", "counter"]);
    let (_, told) = checked(&history, &["counter"]);
    assert!(told["models"]["valid"].is_boolean(), "{told}");
    let said = lightcone_reading(&history, &["check", "-", "--data", "kv"]);
    assert_eq!(said.code, 2);
    assert!(said.err.ends_with("; its operations fit --data counter\n"), "{}", said.err);
}

#[test]
fn a_history_in_another_format_is_printed_as_json_lines() {
    let edn =
        "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 1}\n";
    let said = lightcone_reading(edn, &["history", "-"]);
    assert_eq!((said.code, said.err.as_str()), (0, ""));
    let line = |index: u8, kind| {
        format!("{{\"index\":{index},\"process\":0,\"type\":\"{kind}\",\"f\":\"write\",\"value\":1}}\n")
    };
    assert_eq!(said.out, line(0, "invoke") + &line(1, "ok"));
}

#[test]
fn one_is_counted_as_one_and_models_may_stand_apart() {
    let read = r#"{"process":0,"type":"invoke","f":"read","value":null}"#;
    let words = ["check", "-", "--data", "register", "--models", "linearizable, sequential"];
    let said = lightcone_reading(read, &words);
    assert_eq!((said.code, said.err.as_str()), (3, ""));
    assert!(said.out.starts_with("1 operation of 1 process, judged in "), "{}", said.out);
}

#[test]
fn a_history_in_which_nothing_worked_is_no_pass() {
    for (end, why) in [("info", "no operation was answered"), ("fail", "no operation succeeded")] {
        for call in [":txn [[:w 1 1]]", ":write 1", ":add 1", ":enqueue 1"] {
            let said = lightcone_reading(&format!("0 :invoke {call}\n0 :{end} {call}\n"), &["check", "-"]);
            assert_eq!(said.code, 3, "{said:?}");
            assert!(
                said.out.lines().skip(1).all(|line| line.ends_with(&format!("unknown: {why}"))),
                "{said:?}"
            );
        }
    }
}

#[test]
fn of_many_operations_the_last_are_shown() {
    let line = |client: usize, kind| {
        format!(r#"{{"process":{client},"type":"{kind}","f":"acquire","value":null}}"#) + "\n"
    };
    // The 18 unacknowledged releases may have happened, but are too few to explain 20 acquisitions.
    let release = |client: usize| {
        format!(r#"{{"process":{client},"type":"invoke","f":"release","value":null}}"#) + "\n"
    };
    let acquired: String = (0..20).map(|client| line(client, "invoke") + &line(client, "ok")).collect();
    let released: String = (20..38).map(release).collect();
    let said = lightcone_reading(
        &(released + &acquired),
        &["check", "-", "--data", "mutex", "--models", "linearizable"],
    );
    assert_eq!((said.code, said.out.lines().count()), (1, 13), "{}", said.out);
    assert!(said.out.contains("\n    10 operations, and then:\n"), "{}", said.out);
}

#[test]
fn whoever_proposes_to_paxos_is_told_what_a_single_object_would_say() {
    let history = printed(&["history", "paxos"]);
    assert!(history.contains(r#""f":"propose","value":"tea""#), "{history}");
    let (code, told) = checked(&history, &["consensus"]);
    assert_eq!((code, &told["models"]["linearizable"]), (0, &json!(true)));
}

#[test]
fn how_available_a_run_was_is_told_by_server_and_over_a_window() {
    let all = printed(&["availability", "raft"]);
    assert!(all.contains("availability: total") && all.contains("yield: 1.000"), "{all}");
    let first = printed(&["availability", "raft", "--to", "100ms"]);
    assert!(first.contains("unknown: no client called a server"), "{first}");
    let bad = lightcone(&["availability", "raft", "--from", "3s", "--to", "2s"]);
    assert_eq!((bad.code, bad.out.as_str()), (2, ""));
    assert!(bad.err.contains("the window starts at 3 s and ends at 2 s"), "{}", bad.err);
}

#[test]
fn texts_that_would_look_like_other_values_keep_their_quotes() {
    let event =
        |kind: &str, f: &str, value: &str| format!("{{:process 0 :type :{kind} :f :{f} :value {value}}}\n");
    for (written, read, shown) in
        [(r#""nil""#, "nil", r#"write of "nil""#), (r#""a""#, r#""a ""#, r#"read "a ""#)]
    {
        let history = [
            ("invoke", "write", written),
            ("ok", "write", written),
            ("invoke", "read", "nil"),
            ("ok", "read", read),
        ];
        let history = history.map(|(kind, f, value)| event(kind, f, value)).concat();
        let said = crate::common::lightcone_reading(
            &history,
            &["check", "-", "--data", "register", "--models", "linearizable"],
        );
        assert!(said.code == 1 && said.out.contains(shown), "{said:?}");
    }
}

#[test]
fn the_verdict_of_jepsen_is_named_as_such() {
    let said = crate::common::lightcone_reading("{:perf {:valid? true},\n :valid? true}\n", &["check", "-"]);
    assert!(said.code == 2 && said.err.contains("results.edn"), "{said:?}");
}

/// The printed history of transactions at `txn_store`. The first begins at 100 ms, and the second 50 ms later.
fn history_of_transactions(level: &str, transactions: [&str; 2]) -> String {
    let scenario = json!({
        "version": 1, "protocol": "txn_store", "nodes": 1, "seed": 1, "until": "600ms",
        "network": { "latency": { "constant": "10ms" } },
        "params": { "level": level, "constraint": "" },
        "workload": { "clients": 2, "ops": [] },
        "script": [
            { "at": "100ms", "do": "op", "client": "c1", "op": transactions[0] },
            { "at": "150ms", "do": "op", "client": "c2", "op": transactions[1] },
        ],
    });
    lightcone_reading(&scenario.to_string(), &["history", "-"]).out
}

#[test]
fn a_phantom_violates_serializability_and_not_repeatable_read() {
    let skew = ["txn r t*, wait 100ms, w t1 1", "txn r t*, w t2 1"];
    let both_insert = ["txn r t*, wait 100ms, w t1 1", "txn r t*, w t1 2"];
    for transactions in [["txn r t*, wait 100ms, r t*", "txn w t3 1"], skew, both_insert] {
        let history = history_of_transactions("repeatable-read", transactions);
        let (_, told) = checked(&history, &["rw-register"]);
        for model in ["repeatable-read", "cursor-stability", "monotonic-atomic-view", "read-committed"] {
            assert_eq!(told["models"][model], true, "{model}: {history}");
        }
        assert_eq!(told["models"]["serializable"], false, "{history}");
        let has = |anomaly: &str| told["anomalies"].as_array().unwrap().contains(&anomaly.into());
        assert!(has("phantom") && !has("non-repeatable-read") && !has("G2-item"), "{told}");
    }

    let history = history_of_transactions("read-committed", ["txn r t3, wait 100ms, r t3", "txn w t3 1"]);
    assert_eq!(checked(&history, &["rw-register"]).1["models"]["repeatable-read"], false, "{history}");
}

#[test]
fn a_verdict_names_the_initial_value_that_it_assumes() {
    let history = "0 :invoke :read nil\n0 :ok :read 0\n1 :invoke :write 4\n1 :ok :write 4\n";
    let said = lightcone_reading(history, &["check", "-", "--models", "linearizable"]);
    let last = said.out.lines().last().unwrap();
    assert!(
        last.starts_with("The verdict on linearizable assumes that the initial value is nil."),
        "{said:?}"
    );
    assert!(last.contains("--initial 0"), "{said:?}");

    let assumptions = checked(history, &["register", "--models", "linearizable"]).1["assumptions"].take();
    assert_eq!(
        (&assumptions[0]["name"], &assumptions[0]["models"]),
        (&json!("initial-value"), &json!(["linearizable"]))
    );
    let (code, told) = checked(history, &["register", "--initial", "0"]);
    assert_eq!((code, &told["assumptions"]), (0, &json!([])));
}

#[test]
fn a_runs_failed_cas_found_another_value() {
    let sketch = |from: u8| format!("sketch 1\nnodes A\nA@1..2 write x 1\nA@3..4 cas x {from} 5 -> failed\n");
    assert_eq!(checked(&sketch(1), &["kv"]).1["models"]["linearizable"], false);
    assert_eq!(checked(&sketch(2), &["kv"]).1["models"]["linearizable"], true);
}
