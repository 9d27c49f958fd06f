//! Tests Maelstrom's echo, unique-ids and Kafka workloads, with valid histories and with an invalid one for each
//! anomaly.

use lightcone_check::{Data, Evidence, Question, Verdict, judge, read, runs};

/// One operation: process, `:f`, the invocation's value, and the completion's type and value.
type Call = (u32, &'static str, String, &'static str, String);

/// Checks a sequential history. Returns its anomalies, and the evidence for the first.
fn anomalies(data: Data, calls: &[Call]) -> (Vec<&'static str>, Evidence) {
    let lines = calls.iter().map(|(process, f, asked, end, told)| {
        format!(
            "{{:type :invoke, :process {process}, :f :{f}, :value {asked}}}\n\
             {{:type :{end}, :process {process}, :f :{f}, :value {told}}}\n"
        )
    });
    let history = read::history(lines.collect::<String>().as_bytes(), None).unwrap();
    assert_eq!(runs::data(&history), Some(data));
    let mut report = judge(&history, &Question::all(data)).unwrap();
    match report.verdicts.remove(0).1 {
        Verdict::Violated(evidence) => (report.anomalies, evidence),
        other => {
            assert_eq!(other.holds(), Some(true));
            (report.anomalies, Evidence::default())
        }
    }
}

fn kafka(calls: &[Call]) -> Vec<&'static str> {
    anomalies(Data::Kafka, calls).0
}

fn send(process: u32, message: u32, offset: u32) -> Call {
    let asked = format!(r#"[[:send "9" {message}]]"#);
    (process, "send", asked, "ok", format!(r#"[[:send "9" [{offset} {message}]]]"#))
}

fn unacknowledged(end: &'static str, message: u32) -> Call {
    let asked = format!(r#"[[:send "9" {message}]]"#);
    (7, "send", asked.clone(), end, asked)
}

fn poll(process: u32, pairs: &str) -> Call {
    (process, "poll", "[[:poll]]".to_owned(), "ok", format!(r#"[[:poll {{"9" [{pairs}]}}]]"#))
}

fn assign(process: u32, keys: &str) -> Call {
    (process, "assign", keys.to_owned(), "ok", keys.to_owned())
}

#[test]
fn an_echo_must_come_back() {
    let echo = |end, told: &str| (0, "echo", r#""Please echo 7""#.to_owned(), end, told.to_owned());
    let right = echo("ok", r#"{:type "echo_ok", :echo "Please echo 7", :in_reply_to 1}"#);
    assert!(anomalies(Data::Echo, std::slice::from_ref(&right)).0.is_empty());
    let (names, evidence) = anomalies(Data::Echo, &[right.clone(), echo("ok", r#"{:echo "7"}"#)]);
    assert_eq!((names, evidence.operations), (vec!["wrong-echo"], vec![1]));
    assert_eq!(evidence.text, r#"client 0 sent "Please echo 7" and got "7" back."#);
    for end in ["info", "fail"] {
        assert_eq!(anomalies(Data::Echo, &[right.clone(), echo(end, r#""Please echo 7""#)]).0, ["no-echo"]);
    }
}

#[test]
fn acknowledged_ids_must_differ() {
    let id = |process, end, id: &str| (process, "generate", "nil".to_owned(), end, id.to_owned());
    let mut calls =
        vec![id(0, "ok", "1"), id(1, "ok", r#""1""#), id(2, "ok", r#"["n1" 1]"#), id(3, "info", "nil")];
    calls.extend([id(4, "fail", "nil"), id(4, "fail", "nil")]);
    assert!(anomalies(Data::UniqueIds, &calls).0.is_empty());
    calls.push(id(1, "ok", r#"["n1" 1]"#));
    let (names, evidence) = anomalies(Data::UniqueIds, &calls);
    assert_eq!((names, evidence.operations), (vec!["duplicate-id"], vec![2, 6]));
    assert_eq!(evidence.text, r#"client 2 and client 1 both got the id ["n1",1]."#);
}

#[test]
fn a_log_may_have_gaps_and_sends_of_unknown_outcome() {
    let crash = (1, "crash", "nil".to_owned(), "info", "nil".to_owned());
    let calls = [
        send(0, 1, 10),
        unacknowledged("info", 2),
        unacknowledged("info", 3),
        unacknowledged("fail", 4),
        send(0, 5, 30),
        assign(1, r#"["9"]"#),
        poll(1, "[10 1] [20 2]"),
        poll(1, "[30 5]"),
        (1, "poll", "[[:poll]]".to_owned(), "ok", r#"[[:poll {"9" nil}]]"#.to_owned()),
        crash,
        poll(2, "[10 1]"),
    ];
    assert_eq!(kafka(&calls), [""; 0]);
}

#[test]
fn offsets_and_messages_belong_together() {
    let clash = [send(0, 1, 0), send(1, 2, 0), poll(2, "[0 1]"), poll(3, "[0 2]")];
    let (names, evidence) = anomalies(Data::Kafka, &clash);
    assert_eq!((names, evidence.operations), (vec!["inconsistent-offsets"], vec![0, 1]));
    assert_eq!(
        evidence.text,
        "Two messages of key 9 have one offset: client 0 saw 1 at offset 0, and client 1 saw 2 at offset 0."
    );
    assert_eq!(kafka(&[send(0, 1, 0), poll(1, "[0 1] [1 1]")]), ["duplicate"]);
}

#[test]
fn a_polled_message_was_sent() {
    assert_eq!(kafka(&[unacknowledged("fail", 1), poll(1, "[0 1]")]), ["G1a"]);
    assert_eq!(kafka(&[send(0, 1, 0), poll(1, "[0 1] [1 99]")]), ["unexpected-message"]);
}

#[test]
fn an_acknowledged_message_is_polled() {
    assert_eq!(kafka(&[send(0, 1, 0), send(0, 2, 1), poll(1, "[0 1]")]), ["unseen"]);
    assert_eq!(kafka(&[send(0, 1, 0), send(0, 2, 1), poll(1, "[1 2]")]), ["lost-write", "unseen"]);
}

#[test]
fn polls_and_sends_go_forwards_while_the_key_is_assigned() {
    let after = |more: &[Call]| {
        let start = [send(0, 1, 0), send(0, 2, 1), send(0, 3, 2), poll(9, "[0 1] [1 2] [2 3]")];
        kafka(&[&start, more].concat())
    };
    assert_eq!(after(&[poll(1, "[0 1] [2 3]")]), ["int-poll-skip"]);
    assert_eq!(after(&[poll(1, "[1 2] [0 1]")]), ["int-nonmonotonic-poll"]);
    assert_eq!(after(&[poll(1, "[0 1]"), poll(1, "[2 3]")]), ["poll-skip"]);
    assert_eq!(after(&[poll(1, "[0 1]"), poll(1, "[0 1]")]), ["nonmonotonic-poll"]);
    assert_eq!(after(&[poll(1, "[0 1]"), assign(1, r#"["9" "8"]"#), poll(1, "[2 3]")]), ["poll-skip"]);
    assert_eq!(after(&[poll(1, "[0 1]"), assign(1, r#"["8"]"#), poll(1, "[2 3]")]), [""; 0]);
    assert_eq!(kafka(&[send(0, 1, 5), send(0, 2, 4), poll(1, "[4 2] [5 1]")]), ["nonmonotonic-send"]);
    assert_eq!(kafka(&[send(0, 1, 5), send(1, 2, 4), poll(1, "[4 2] [5 1]")]), [""; 0]);
}

#[test]
fn another_operation_or_form_is_refused() {
    let text =
        b"{:type :invoke, :process 0, :f :send, :value 5}\n{:type :ok, :process 0, :f :send, :value 5}";
    let history = read::history(text, None).unwrap();
    assert_eq!(runs::data(&history), None);
    let refusal = |data| judge(&history, &Question::all(data)).unwrap_err().to_string();
    assert!(refusal(Data::Kafka).ends_with("is wanted, not 5"));
    assert_eq!(refusal(Data::Echo), "operation 0: there is no `send` here; there is only `echo`");
}
