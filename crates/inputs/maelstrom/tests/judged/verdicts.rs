//! Tests Maelstrom's verdict for each workload, and the findings that `--lenient` lets pass.

use std::time::Duration;

use lightcone_check::{Evidence, OpStatus};
use lightcone_maelstrom::judge::{Element, Figures, MarkResult, judge, model};
use lightcone_maelstrom::record::{Availability, Ending, Error, Fate, Problem, Record, Workload};
use serde_json::{Value, json};

use crate::script::{MS, Script};

/// Formats the verdict as `EXIT_CODE FAILURES / STRICTER_FINDINGS`, with the exit code of `--lenient`. Asserts that
/// without that flag, any finding fails the run.
fn verdict(script: &Script) -> String {
    let mut lenient = script.record.clone();
    lenient.test.lenient = true;
    let judgement = judge(&lenient);
    let names =
        |all: &[Evidence]| all.iter().map(|it| format!(" {}", it.anomaly.unwrap_or("?"))).collect::<String>();
    let is_counted = !judgement.stricter.is_empty() && judgement.exit_code != 255;
    assert_eq!(judge(&script.record).exit_code, if is_counted { 1 } else { judgement.exit_code });
    format!("{}{} /{}", judgement.exit_code, names(&judgement.failures), names(&judgement.stricter))
}

#[test]
fn only_the_last_read_must_have_every_element() {
    for (workload, f) in [(Workload::Broadcast, "broadcast"), (Workload::GSet, "add")] {
        let ending_with = |reads: [Value; 2]| {
            let mut script = Script::new(workload, 2);
            script.call(0, f, json!(0), OpStatus::Ok).call(0, f, json!(1), OpStatus::Ok);
            verdict(script.call(1, f, json!(2), OpStatus::Unknown).final_reads(&reads))
        };
        assert_eq!(ending_with([json!([0, 1]), json!([1, 0])]), "0 /");
        assert_eq!(ending_with([json!([0, 1]), json!([0])]), "1 lost /");
        assert_eq!(ending_with([json!([0, 1, 2]), json!([0, 1])]), "1 lost /", "a read makes 2 known");
        assert_eq!(ending_with([json!([0]), json!([0, 1])]), "0 / missing");
        assert_eq!(ending_with([json!([0, 1, 9]), json!([0, 1, 1])]), "0 / invented duplicated");
    }
}

#[test]
fn without_a_stable_element_the_verdict_is_unknown() {
    let mut script = Script::new(Workload::Broadcast, 2);
    script.invoke(0, "broadcast", json!(0)).invoke(1, "read", Value::Null);
    script.complete(0, "broadcast", OpStatus::Ok, json!(0)).complete(1, "read", OpStatus::Ok, json!([]));
    assert_eq!(verdict(&script), "2 /");
}

#[test]
fn an_unfinished_run_is_not_blamed_for_what_it_had_yet_to_do() {
    let mut script = Script::new(Workload::Broadcast, 2);
    script.call(0, "broadcast", json!(0), OpStatus::Ok).read(1, json!([])).record.ending =
        Ending::Interrupted;
    assert_eq!(verdict(&script), "2 /");
    script.record.ending = Ending::Aborted;
    assert_eq!(verdict(&script), "255 /");

    let mut script = Script::new(Workload::Echo, 1);
    script.ok(0, "echo", json!("a"), json!({"echo": "a"})).call(0, "echo", json!("b"), OpStatus::Unknown);
    assert_eq!(verdict(&script), "1 no-echo /");
    script.record.ending = Ending::Interrupted;
    script.record.history[3].error = Some(Error::Interrupted);
    assert_eq!(verdict(&script), "2 /");
}

#[test]
fn stable_latency_runs_until_the_last_read_without_the_element_begins() {
    let mut script = Script::new(Workload::Broadcast, 2);
    // Acknowledged at 1 and 11 ms. The reads begin at 120, 330 and 340 ms.
    script.call(0, "broadcast", json!(0), OpStatus::Ok).call(0, "broadcast", json!(1), OpStatus::Ok);
    script.wait(100).read(1, json!([])).wait(200).read(1, json!([0])).read(1, json!([0, 1]));
    script.call(0, "broadcast", json!(2), OpStatus::Ok).final_reads(&[json!([0, 1, 2]), json!([0, 1, 2])]);
    let Figures::Set(set) = judge(&script.record).workload.figures else { panic!() };
    assert_eq!(set.stable.iter().map(|it| it.latency_ms).collect::<Vec<_>>(), [119, 319, 0]);
    assert_eq!(Element::quantiles(&set.stable), Some([0, 119, 319, 319, 319]));
}

#[test]
fn a_counter_ends_with_the_acknowledged_deltas_and_any_of_the_unknown_ones() {
    let ending_with = |reads: [i64; 2]| {
        let mut script = Script::new(Workload::PnCounter, 2);
        script.call(0, "add", json!(4), OpStatus::Ok).read(1, json!(99));
        script.call(0, "add", json!(-5), OpStatus::Unknown).call(1, "add", json!(2), OpStatus::Unknown);
        verdict(script.final_reads(&reads.map(Value::from)))
    };
    for sum in -3..9 {
        let expected = if [4, -1, 6, 1].contains(&sum) { "0 /" } else { "1 wrong-sum /" };
        assert_eq!(ending_with([sum, sum]), expected, "{sum}");
    }
    assert_eq!(ending_with([4, 6]), "0 / diverged");
}

#[test]
fn each_kind_of_operation_must_succeed_and_enough_of_all() {
    let mut script = Script::new(Workload::UniqueIds, 1);
    assert_eq!(verdict(script.call(0, "generate", Value::Null, OpStatus::Fail)), "1 never-ok /");
    assert_eq!(verdict(script.ok(0, "generate", Value::Null, json!(1))), "0 /");
    for (wanted, expected) in [
        (Availability::Total, "1 unavailable /"),
        (Availability::AtLeast(0.51), "1 unavailable /"),
        (Availability::AtLeast(0.5), "0 /"),
    ] {
        script.record.test.availability = Some(wanted);
        assert_eq!(verdict(&script), expected);
    }
    assert_eq!(verdict(script.ok(0, "generate", Value::Null, json!(1))), "1 duplicate-id /");
}

#[test]
fn each_key_of_lin_kv_is_linearizable_and_failures_say_nothing() {
    let mut script = Script::new(Workload::LinKv, 2);
    script.call(0, "write", json!([0, 1]), OpStatus::Ok).call(0, "write", json!([1, 4]), OpStatus::Ok);
    script.call(1, "cas", json!([0, [1, 3]]), OpStatus::Fail).call(
        1,
        "cas",
        json!([0, [1, 2]]),
        OpStatus::Ok,
    );
    assert_eq!(verdict(script.ok(0, "read", json!([0, null]), json!([0, 2]))), "0 /");
    assert!(verdict(script.ok(0, "read", json!([0, null]), json!([0, 1]))).starts_with("1 "));
}

#[test]
fn kafka_ignores_restarts_and_messages_that_nobody_sent() {
    let polling = |pairs: Value| {
        let mut script = Script::new(Workload::Kafka, 2);
        script.ok(0, "send", json!([["send", "9", 1]]), json!([["send", "9", [0, 1]]]));
        script.call(0, "crash", Value::Null, OpStatus::Unknown);
        verdict(script.ok(1, "poll", json!([["poll"]]), json!([["poll", {"9": pairs}]])))
    };
    assert_eq!(polling(json!([[0, 1]])), "0 /");
    assert_eq!(polling(json!([])), "1 unseen /");
    assert_eq!(polling(json!([[0, 1], [1, 5]])), "0 / unexpected-message");
}

/// Judges transactions such as `r 1 2, w 1 3`, one per client. They are concurrent if `overlap` is set, otherwise
/// sequential.
fn transactions(workload: Workload, model: &str, texts: &[&str], overlap: bool) -> String {
    let steps = |text: &str, is_answer: bool| -> Value {
        let step = |step: &str| {
            let [f, key, value] = step.split(' ').collect::<Vec<_>>()[..] else { panic!("{step}") };
            let value: Value =
                serde_json::from_str(if f != "r" || is_answer { value } else { "null" }).unwrap();
            json!([f, key.parse::<u32>().unwrap(), value])
        };
        text.trim_end_matches(" fails").split(", ").map(step).collect()
    };
    let mut script = Script::new(workload, texts.len() as u32);
    script.record.test.consistency_models = vec![model.to_owned()];
    for (node, text) in (0..).zip(texts).filter(|_| overlap) {
        script.invoke(node, "txn", steps(text, false));
    }
    for (node, text) in (0..).zip(texts) {
        if !overlap {
            script.invoke(node, "txn", steps(text, false));
        }
        let outcome = if text.ends_with(" fails") { OpStatus::Fail } else { OpStatus::Ok };
        script.complete(node, "txn", outcome, steps(text, true));
    }
    verdict(&script)
}

#[test]
fn registers_have_each_anomaly_from_the_weakest_model_that_forbids_it() {
    let models = [
        "read-uncommitted",
        "read-committed",
        "consistent-view",
        "snapshot-isolation",
        "serializable",
        "strict-serializable",
    ];
    let cases: [(&str, usize, &[&str]); 10] = [
        ("G0", 0, &["w 1 1, r 2 1, w 2 2", "w 2 1, r 1 1, w 1 2"]),
        ("G1a", 1, &["w 1 1 fails", "r 1 1"]),
        ("G1b", 1, &["w 1 1, w 1 2", "r 1 1"]),
        ("G1c", 1, &["w 1 1, r 2 1", "w 2 1, r 1 1"]),
        ("lost-update", 2, &["r 1 null, w 1 1", "r 1 null, w 1 2"]),
        ("G-single", 2, &["w 1 1, w 2 1", "r 1 1, r 2 null"]),
        ("internal", 3, &["w 1 1, r 1 null"]),
        ("G-nonadjacent", 3, &["w 1 1", "w 2 1", "r 1 1, r 2 null", "r 2 1, r 1 null"]),
        ("G2-item", 4, &["r 1 null, w 2 1", "r 2 null, w 1 1"]),
        ("G-single-realtime", 5, &["w 1 1", "w 2 1", "r 1 null"]),
    ];
    for (anomaly, weakest, texts) in cases {
        for (index, model) in models.into_iter().enumerate() {
            let verdict = transactions(Workload::TxnRwRegister, model, texts, weakest < 5);
            match index.cmp(&weakest) {
                std::cmp::Ordering::Less => {
                    assert!(verdict.starts_with("0 /"), "{anomaly}, {model}: {verdict}")
                }
                std::cmp::Ordering::Equal => assert_eq!(verdict, format!("1 {anomaly} /")),
                std::cmp::Ordering::Greater => {
                    assert!(verdict.starts_with("1 "), "{anomaly}, {model}: {verdict}")
                }
            }
        }
    }
}

#[test]
fn what_escapes_elle_is_a_stricter_finding() {
    let registers = |model, texts| transactions(Workload::TxnRwRegister, model, texts, false);
    assert_eq!(registers("read-uncommitted", &["w 1 1", "r 1 7"]), "0 / garbage-read");
    // Elle cannot infer that 2 overwrote 1.
    assert!(registers("strict-serializable", &["w 1 1", "w 1 2", "r 1 1"]).starts_with("0 / "));
    let lists = |model, texts| transactions(Workload::TxnListAppend, model, texts, false);
    let fractured = ["append 1 1, append 2 1", "r 1 [1], r 2 null", "r 2 [1]"];
    assert_eq!(lists("read-committed", &fractured), "0 /");
    assert!(lists("read-atomic", &fractured).starts_with("0 / "));
    assert!(lists("PL-3", &fractured).starts_with("1 G-single"));
    assert_eq!((model("linearizable"), model("nonsense")), (None, None));
}

#[test]
fn a_model_that_lightcone_lacks_passes_only_if_a_stronger_one_holds() {
    let skew = ["r 1 null, append 2 1", "r 2 null, append 1 1"];
    let lists = |model, texts| transactions(Workload::TxnListAppend, model, texts, true);
    assert_eq!(lists("consistent-view", &skew), "0 /");
    assert_eq!(lists("update-serializable", &skew), "2 /");
    assert_eq!(lists("update-serializable", &["append 1 1", "r 1 [1]"]), "0 /");
    assert!(lists("update-serializable", &["append 1 1 fails", "r 1 [1]"]).starts_with("1 G1a"));

    let lost = ["r 1 null, w 1 1", "r 1 null, w 1 2"];
    assert_eq!(transactions(Workload::TxnRwRegister, "update-atomic", &lost, true), "2 /");
}

#[test]
fn a_reply_with_other_steps_is_a_finding() {
    for (workload, f, expected) in [
        (Workload::TxnRwRegister, "w", "0 / wrong-reply"),
        (Workload::TxnListAppend, "append", "2 / wrong-reply"),
    ] {
        let mut script = Script::new(workload, 1);
        assert_eq!(verdict(script.ok(0, "txn", json!([[f, 1, 1]]), json!([[f, 1, 2]]))), expected);
    }
}

#[test]
fn a_message_that_breaks_the_protocol_fails_the_run_and_a_limit_does_not() {
    for (silences, is_bad_message, expected) in [(true, false, 1), (false, true, 1), (false, false, 0)] {
        let mut script = Script::new(Workload::UniqueIds, 1);
        let record = &mut script.ok(0, "generate", Value::Null, json!(1)).record;
        let (sentence, lines) = (String::new(), Vec::new());
        record.problems.push(Problem {
            time: 0,
            node: 0,
            sentence,
            lines,
            count: 1,
            silences,
            is_bad_message,
        });
        assert_eq!(judge(record).exit_code, expected);
        record.test.lenient = true;
        assert_eq!(judge(record).exit_code, 0);
    }
}

#[test]
fn marks_are_withheld_if_the_runner_lagged() {
    let mut script = Script::new(Workload::Broadcast, 25);
    script.call(0, "broadcast", json!(0), OpStatus::Ok).wait(441).read(1, json!([])).read(1, json!([0]));
    (0..75).for_each(|_| _ = script.send((0, 1), &json!({}), Fate::Delivered));
    let mut record = script.record;
    (record.test.rate, record.test.latency) = (100.0, Duration::from_millis(100));
    let results = |record: &mut Record, challenge: &str| {
        record.test.challenge = Some(challenge.to_owned());
        let judgement = judge(record);
        assert_eq!(judgement.exit_code, 0);
        judgement.marks.into_iter().map(|mark| (mark.measured.unwrap(), mark.result)).collect::<Vec<_>>()
    };
    let (met, missed, busy) =
        (MarkResult::Met, MarkResult::Missed, MarkResult::Withheld("this machine was too busy"));
    assert_eq!(results(&mut record, "3d"), [(25.0, met), (450.0, missed), (450.0, met)]);
    assert_eq!(results(&mut record, "3e"), [(25.0, missed), (450.0, met), (450.0, met)]);
    assert_eq!(results(&mut record, "3b"), []);
    record.lag.p99 = 50 * MS;
    assert_eq!(results(&mut record, "3d"), [(25.0, busy), (450.0, busy), (450.0, busy)]);
}
