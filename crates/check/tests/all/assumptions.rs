//! Tests that an operation means what its format says, and that a verdict names the assumptions that decide it.

use lightcone_check::assumptions::{Assumption, assumptions};
use lightcone_check::{Data, Model, Question, Report, Verdict, judge, read, runs, write};
use serde_json::json;

/// Writes calls as a Jepsen log, one after another. A call is `F ARGUMENT`, `F ARGUMENT -> RESULT` or
/// `F ARGUMENT fails`.
fn log(calls: &[&str]) -> String {
    let lines = |call: &&str| match (call.split_once(" -> "), call.strip_suffix(" fails")) {
        (Some((call, result)), _) => {
            format!("0 :invoke :{call}\n0 :ok :{} {result}\n", call.split(' ').next().unwrap())
        }
        (_, Some(call)) => format!("0 :invoke :{call}\n0 :fail :{call}\n"),
        _ => format!("0 :invoke :{call}\n0 :ok :{call}\n"),
    };
    calls.iter().map(lines).collect()
}

fn checked(text: &str, data: Option<Data>, models: &[Model]) -> (Report, Vec<Assumption>) {
    let source = read::open(text.as_bytes(), None).unwrap();
    let history = &source.file.history;
    let question =
        Question { models: models.to_vec(), ..Question::all(data.or(runs::data(history)).unwrap()) };
    let report = judge(history, &question).unwrap();
    let assumptions = assumptions(history, &source.guesses, &question, &report);
    (report, assumptions)
}

/// Returns whether a model holds, and the names of the assumptions. Asserts that printing the history keeps the verdict.
fn verdict(text: &str, model: Model) -> (bool, Vec<&'static str>) {
    let (report, assumptions) = checked(text, None, &[model]);
    let holds = report.verdicts[0].1.holds();

    let mut printed = Vec::new();
    write::json_lines(&read::history(text.as_bytes(), None).unwrap(), &mut printed).unwrap();
    let printed = String::from_utf8(printed).unwrap();
    assert_eq!(checked(&printed, None, &[model]).0.verdicts[0].1.holds(), holds, "{printed}");

    (holds.unwrap(), assumptions.iter().map(|assumption| assumption.name).collect())
}

fn linearizable(calls: &[&str]) -> (bool, Vec<&'static str>) {
    verdict(&log(calls), Model::Linearizable)
}

#[test]
fn a_failed_cas_is_named_only_if_it_could_have_succeeded() {
    assert_eq!(linearizable(&["write 1", "cas [1 2] fails", "read nil -> 1"]), (true, vec!["failed-cas"]));
    assert_eq!(linearizable(&["write 1", "cas [3 2] fails", "read nil -> 1"]), (true, vec![]));
    assert_eq!(linearizable(&["write 1", "cas [1 2] fails", "read nil -> 2"]), (false, vec![]));
}

#[test]
fn keys_differ_as_values_do() {
    for (one, other, differ) in [
        ("1", "\"1\"", true),
        (":a", "\"a\"", true),
        ("1", "1", false),
        (":a", ":a", false),
        ("1", "1N", false),
    ] {
        let (write, read) = (format!("write [{one} 5]"), format!("read [{other} nil]"));
        assert_eq!(linearizable(&[&write, &read]).0, differ, "{one} {other}");

        let (write, read) = (format!("txn [[:w {one} 5]]"), format!("txn [[:r {other} nil]]"));
        assert_eq!(verdict(&log(&[&write, &read]), Model::StrictSerializable).0, differ, "{one} {other}");

        let event =
            |kind, f, key, value| format!("{{:process 0 :type :{kind} :f :{f} :key {key} :value {value}}}\n");
        let events = [("write", one, "5"), ("read", other, "nil")]
            .map(|(f, key, value)| event("invoke", f, key, value) + &event("ok", f, key, value));
        assert_eq!(verdict(&events.concat(), Model::Linearizable).0, differ, "{one} {other}");
    }

    let json = r#"{"process":0,"type":"invoke","f":"write","key":1,"value":5}
        {"process":0,"type":"ok","f":"write","key":1,"value":5}
        {"process":0,"type":"invoke","f":"read","key":"1","value":null}
        {"process":0,"type":"ok","f":"read","key":"1","value":null}"#;
    assert!(verdict(json, Model::Linearizable).0);
}

#[test]
fn the_empty_text_is_not_nil() {
    assert_eq!(linearizable(&["put \"\"", "get nil"]), (false, vec![]));
    assert_eq!(linearizable(&["put nil", "get nil -> \"\""]), (false, vec![]));
    assert_eq!(linearizable(&["get nil", "put \"\"", "get nil -> \"\""]), (true, vec![]));
    assert_eq!(linearizable(&["get nil", "append \"a\"", "get nil -> \"a\""]), (true, vec![]));
    assert_eq!(
        linearizable(&["get nil -> \"\"", "append \"a\"", "get nil -> \"a\""]),
        (true, vec!["empty-text"])
    );
}

#[test]
fn other_assumptions_are_named_if_they_decide() {
    assert_eq!(linearizable(&["txn [[:write :x 1]]", "txn [[:read :x nil]]"]), (true, vec!["nil-reads"]));
    assert_eq!(linearizable(&["txn [[:read :x nil]]", "txn [[:write :x 1]]"]), (true, vec![]));

    let completions = |read| format!("0 :ok :write 1\n1 :ok :read {read}\n");
    assert_eq!(verdict(&completions("nil"), Model::Linearizable), (true, vec!["invocations"]));
    assert_eq!(verdict(&completions("1"), Model::Linearizable), (true, vec![]));

    let broadcast = |first| {
        log(&["broadcast 1"])
            + &format!("1 :invoke :read nil\n1 :ok :read {first}\n")
            + &log(&["read nil -> [1]"])
    };
    assert_eq!(verdict(&broadcast("[]"), Model::Valid), (false, vec!["final-reads"]));
    assert_eq!(verdict(&broadcast("[1]"), Model::Valid), (true, vec![]));

    assert_eq!(verdict(&log(&["read nil -> {0 5, 1 5}"]), Model::Valid), (true, vec!["bank-total"]));
}

#[test]
fn a_write_that_began_after_the_read_ended_is_not_blamed() {
    let register = ["read nil -> 7", "write 4", "write 7 fails"];
    let transactions = ["txn [[:r :x nil]] -> [[:r :x 7]]", "txn [[:w :x 4]]", "txn [[:w :x 7]] fails"];
    let kafka = ["poll [[:poll]] -> [[:poll {\"k\" [[0 7]]}]]", "send [[:send \"k\" 7]] fails"];
    for (calls, model) in [
        (&register[..], Model::Linearizable),
        (&register, Model::Sequential),
        (&register, Model::Causal),
        (&transactions, Model::ReadCommitted),
        (&kafka, Model::Valid),
    ] {
        let (report, _) = checked(&log(calls), None, &[model]);
        let Verdict::Violated(evidence) = &report.verdicts[0].1 else { panic!("{model}: {report:?}") };
        assert_eq!(evidence.operations, [0], "{model}");
        assert!(evidence.text.ends_with("by then."), "{model}: {}", evidence.text);
    }
}

#[test]
fn first_reads_that_agree_suggest_the_initial_value() {
    let suggestion = |calls: &[&str], data: Data| {
        let (_, assumptions) = checked(&log(calls), Some(data), data.models());
        let initial = assumptions.into_iter().find(|assumption| assumption.name == "initial-value")?;
        Some(initial.text.split("--initial ").nth(1).unwrap().trim_end_matches('`').to_owned())
    };
    for (calls, data, expected) in [
        (&["read nil -> 0", "write 4", "write 0 fails"][..], Data::Register, Some("0")),
        (&["read nil -> 0", "read nil -> 0", "write 0"], Data::Register, Some("0")),
        (&["cas [0 1]", "read nil -> 1"], Data::CasRegister, Some("0")),
        (&["get nil -> \"it's\""], Data::Kv, Some(r#"'"it'\''s"'"#)),
        (&["read [1 nil] -> [1 0]", "read [2 nil] -> [2 0]"], Data::RegisterMap, Some("0")),
        (&["read [1 nil] -> [1 0]", "read [2 nil]"], Data::RegisterMap, Some(r#"'{"1":0}'"#)),
        (&["txn [[:r :x nil] [:w :x 1]] -> [[:r :x 0] [:w :x 1]]"], Data::RwRegister, Some("0")),
        (&["txn [[:read :x nil]] -> [[:read :x 0]]"], Data::MultiRegister, Some(r#"'{"x":0}'"#)),
        (&["read nil -> 5", "add 1", "read nil -> 6"], Data::Counter, Some("5")),
        (&["read nil -> 0", "read nil -> 1"], Data::Register, None),
        (&["read nil", "read nil -> 1"], Data::Register, None),
        (&["write 4", "read nil -> 0"], Data::Register, None),
    ] {
        assert_eq!(suggestion(calls, data).as_deref(), expected, "{calls:?}");
    }
}

#[test]
fn a_transaction_must_read_the_initial_value_that_is_given() {
    for (data, initial, result, holds) in [
        (Data::RwRegister, json!(0), "0", true),
        (Data::RwRegister, json!(0), "nil", false),
        (Data::ListAppend, json!([1]), "[1]", true),
        (Data::ListAppend, json!([1]), "[]", false),
        (Data::ListAppend, json!([1]), "nil", false),
    ] {
        let text = log(&[&format!("txn [[:r :x nil]] -> [[:r :x {result}]]")]);
        let history = read::history(text.as_bytes(), None).unwrap();
        let report = judge(&history, &Question { initial: Some(initial), ..Question::all(data) }).unwrap();
        assert!(report.verdicts.iter().all(|(_, it)| it.holds() == Some(holds)), "{data} {result}");
    }
}
