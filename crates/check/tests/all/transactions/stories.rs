//! Verdicts on textbook histories.

use lightcone_check::{Budget, Data, Evidence, History, Model, Question, Verdict, judge};

use super::histories::{at_once, in_turn};
use super::store::{self, Load};

#[track_caller]
fn violated(data: Data, history: &History, model: Model) -> Evidence {
    let question = Question { models: vec![model], ..Question::all(data) };
    match judge(history, &question).unwrap().verdicts.remove(0) {
        (_, Verdict::Violated(evidence)) => evidence,
        (_, other) => panic!("{model}: {other:?}"),
    }
}

#[track_caller]
fn holds(data: Data, history: &History, model: Model) {
    let question = Question { models: vec![model], ..Question::all(data) };
    let verdict = judge(history, &question).unwrap().verdicts.remove(0).1;
    assert_eq!(verdict.holds(), Some(true), "{model}: {verdict:?}");
}

fn sentences(evidence: &Evidence) -> Vec<&str> {
    evidence.cycle.iter().map(|edge| edge.text.as_str()).collect()
}

#[test]
fn two_doctors_both_go_home() {
    let history = at_once(&["A: r x nil, r y nil, w x 1", "B: r x nil, r y nil, w y 1"]);
    holds(Data::RwRegister, &history, Model::SnapshotIsolation);
    let evidence = violated(Data::RwRegister, &history, Model::Serializable);
    assert_eq!(evidence.anomaly, Some("G2-item"));
    assert_eq!(
        sentences(&evidence),
        [
            "T0 read y as it was at the beginning before T1 overwrote it with 1",
            "T1 read x as it was at the beginning before T0 overwrote it with 1"
        ]
    );
    assert!(evidence.text.starts_with("Write skew: T0 and T1 each read what the other then changed."));
    let report = judge(&history, &Question::all(Data::RwRegister)).unwrap();
    assert_eq!(report.anomalies, ["G2-item", "write-skew"]);
}

/// H1 of Berenson et al., *A Critique of ANSI SQL Isolation Levels*, 1995: a transaction reads x and y in the middle of
/// a transfer of 40.
#[test]
fn money_on_its_way_is_counted_nowhere() {
    let history = at_once(&["A: w x 50, w y 50", "B: r x 50, w x 10, r y 50, w y 90", "C: r x 10, r y 50"]);
    holds(Data::RwRegister, &history, Model::ReadCommitted);
    for model in [Model::MonotonicAtomicView, Model::ReadAtomic, Model::ConsistentView, Model::Serializable] {
        let evidence = violated(Data::RwRegister, &history, model);
        assert_eq!((evidence.anomaly, &evidence.operations[..]), (Some("G-single"), &[1, 2][..]), "{model}");
        assert_eq!(
            sentences(&evidence),
            ["T2 read x = 10, which T1 had written", "T2 read y = 50 before T1 overwrote it with 90"]
        );
        assert!(evidence.text.starts_with("T2 missed what T1 wrote, although it came after it."), "{model}");
    }
}

#[test]
fn two_readers_see_two_writes_in_different_orders() {
    let history = at_once(&["A: append x 1", "B: append y 1", "C: r x [1], r y []", "D: r y [1], r x []"]);
    holds(Data::ListAppend, &history, Model::ConsistentView);
    let evidence = violated(Data::ListAppend, &history, Model::SnapshotIsolation);
    assert_eq!(evidence.anomaly, Some("G-nonadjacent"));
    assert_eq!(
        sentences(&evidence),
        [
            "T2 read x = [1], with the 1 that T0 had appended",
            "T2 read y = [], without the 1 that T1 appended",
            "T3 read y = [1], with the 1 that T1 had appended",
            "T3 read x = [], without the 1 that T0 appended"
        ]
    );
    assert!(evidence.text.starts_with("Long fork: T2 and T3 saw two writes in different orders."));
}

/// Both orders of two writes close a cycle, but only through dependencies that were just derived.
#[test]
fn what_was_derived_last_is_part_of_the_cycle_that_is_shown() {
    let history = at_once(&[
        "A: w x 1, w z 1",
        "B: r z 1, w x 2, w b 1",
        "C: w y 1, w c 1",
        "D: w y 2, w d 1",
        "E: r x 1, r c 1",
        "F: r b 1, r y 2",
        "G: w u 1, w v 1",
        "H: r v 1, w u 2, w e 1",
        "I: r u 1, r d 1",
        "J: r e 1, r y 1",
    ]);
    let evidence = violated(Data::RwRegister, &history, Model::Serializable);
    assert_eq!(evidence.anomaly, Some("G-nonadjacent"), "{evidence:?}");
    assert!(evidence.cycle.len() > 2, "{evidence:?}");
}

#[test]
fn what_was_seen_is_judged_though_other_writes_can_come_in_too_many_orders() {
    let writes: Vec<String> = (1..400).map(|value| format!("A: w x {value}")).collect();
    let mut lines: Vec<&str> = writes.iter().map(String::as_str).collect();
    lines.extend(["A: r y nil, w z 1", "A: r z nil, w y 1"]);
    let budget = Budget { bytes: 1 << 20, ..Budget::default() };
    let question = Question { models: vec![Model::Serializable], budget, ..Question::all(Data::RwRegister) };
    let judged = |lines: &[&str]| judge(&in_turn(lines), &question).unwrap().verdicts.remove(0).1.holds();
    assert_eq!(judged(&lines), Some(false));
}

/// If the bounded search for a short cycle gives up, the unbounded fallback must still find one.
#[test]
#[ignore = "heavy"]
fn heavy_a_cycle_is_shown_however_long_it_takes_to_find_a_short_one() {
    let last = 2_500;
    let mut lines: Vec<String> = Vec::new();
    for at in 1..=last {
        let ends = if at == 1 {
            ", w z 1"
        } else if at == last {
            ", w q 1"
        } else {
            ""
        };
        lines.push(format!("A: w x {at}{ends}"));
        let before = if at == 1 { String::new() } else { format!(", r y{} 1", at - 1) };
        lines.push(format!("A: r x {at}{before}, w y{at} 1"));
    }
    lines.push("A: r q 1, r z nil".to_owned());
    let lines: Vec<&str> = lines.iter().map(String::as_str).collect();
    let evidence = violated(Data::RwRegister, &in_turn(&lines), Model::ConsistentView);
    assert_eq!(evidence.anomaly, Some("G-single"), "{evidence:?}");
}

#[test]
fn one_gift_card_is_spent_twice() {
    let history = at_once(&["A: w x 1", "B: r x 1, w x 2", "C: r x 1, w x 3"]);
    holds(Data::RwRegister, &history, Model::ReadAtomic);
    let evidence = violated(Data::RwRegister, &history, Model::CursorStability);
    assert_eq!((evidence.anomaly, evidence.operations), (Some("lost-update"), vec![1, 2]));
    assert!(
        evidence.text.starts_with("T1 wrote x = 2 and T2 wrote x = 3, and both had read what T0 had written")
    );
}

#[test]
fn what_was_there_before_is_read_too_late() {
    let history = in_turn(&["A: w x 1", "A: w x 2", "B: r x 1"]);
    holds(Data::RwRegister, &history, Model::StrongSessionSerializable);
    let evidence = violated(Data::RwRegister, &history, Model::StrictSerializable);
    assert_eq!(evidence.anomaly, Some("G-single-realtime"));
    assert_eq!(
        sentences(&evidence),
        ["T2 had ended before T4 began", "T4 read x = 1 before T2 overwrote it with 2"]
    );
}

#[test]
fn a_client_does_not_see_what_it_did_before() {
    let history = in_turn(&["A: append x 1", "A: r x []"]);
    holds(Data::ListAppend, &history, Model::Serializable);
    let evidence = violated(Data::ListAppend, &history, Model::SessionReadAtomic);
    assert_eq!(evidence.anomaly, Some("G-single-process"));
    assert_eq!(
        sentences(&evidence),
        [
            "client A had heard the end of T0 before it began T2",
            "T2 read x = [], without the 1 that T0 appended"
        ]
    );
}

#[test]
fn only_what_failed_must_not_be_read() {
    let failed = at_once(&["A!: w x 1", "B: r x 1"]);
    let evidence = violated(Data::RwRegister, &failed, Model::ReadCommitted);
    assert_eq!((evidence.anomaly, evidence.operations), (Some("G1a"), vec![0, 1]));
    holds(Data::RwRegister, &failed, Model::ReadUncommitted);
    holds(Data::RwRegister, &at_once(&["A?: w x 1", "B: r x 1"]), Model::StrictSerializable);
    holds(Data::RwRegister, &in_turn(&["A?: w x 1", "B: r x nil", "B: r x 1"]), Model::StrictSerializable);
    violated(Data::RwRegister, &in_turn(&["A?: w x 1", "B: r x 1", "B: r x nil"]), Model::StrictSerializable);
}

#[test]
fn a_serial_order_is_shown_within_real_time() {
    let history = in_turn(&["A: w x 1", "B: r x 1, w x 2", "A!: w x 9", "C: r x 2"]);
    let report = judge(&history, &Question::all(Data::RwRegister)).unwrap();
    let Some((_, Verdict::Holds(points))) =
        report.verdicts.iter().find(|it| it.0 == Model::StrictSerializable)
    else {
        panic!("{:?}", report.verdicts);
    };
    assert_eq!(
        points.iter().map(|point| (point.operation, point.after)).collect::<Vec<_>>(),
        [(0, 0), (1, 2), (3, 6)]
    );
    assert!(report.anomalies.is_empty());
}

#[test]
fn a_history_that_cannot_be_judged_is_refused_with_the_reason() {
    let refused = |data, history: &History| judge(history, &Question::all(data)).unwrap_err().to_string();
    assert_eq!(
        refused(Data::RwRegister, &at_once(&["A: w x 1", "B: w x 1", "C: r x 1"])),
        "operation 1: it writes 1 to x, as operation 0 does, and somebody read it: only if written values differ does a read tell \
         whose it saw"
    );
    assert_eq!(
        refused(Data::RwRegister, &at_once(&["A: append x 1"])),
        "operation 0: `\"append\"` is no step of a transaction over rw-register; there are `r` and `w`"
    );
    let mut history = at_once(&["A: r x nil, w y 1"]);
    history.operations[0].told = serde_json::json!([["r", "x", 1]]);
    assert_eq!(
        refused(Data::RwRegister, &history),
        "operation 0: it asked for 2 steps and was told of 1; each has its answer"
    );
    // A value may be written twice if it is never read.
    holds(Data::RwRegister, &at_once(&["A: w x 1", "B: w x 1"]), Model::StrictSerializable);
}

#[test]
fn a_question_too_hard_for_the_budget_is_left_open() {
    let history = in_turn(&["A: w x 1", "A: w x 2", "B: r x 1"]);
    let budget = Budget { steps: 1, ..Budget::default() };
    let question =
        Question { budget, models: vec![Model::StrictSerializable], ..Question::all(Data::RwRegister) };
    let report = judge(&history, &question).unwrap();
    let why = "it takes more than 1 steps to find out".to_owned();
    assert_eq!(report.verdicts, [(Model::StrictSerializable, Verdict::Unknown(why))]);
}

#[test]
fn long_histories_are_judged_in_one_go() {
    for data in [Data::ListAppend, Data::RwRegister] {
        let mut history = store::history(Load { data, transactions: 2_000, ..Load::default() });
        let report = judge(&history, &Question::all(data)).unwrap();
        assert!(report.verdicts.iter().all(|(_, verdict)| verdict.holds() == Some(true)), "{data}");
        store::forget(&mut history, 20);
        let evidence = violated(data, &history, Model::StrictSerializable);
        assert!((2..=4).contains(&evidence.cycle.len()), "{evidence:?}");
    }
}

#[test]
#[ignore = "slow"]
fn slow_everybody_writes_one_register() {
    let clients = ["A", "B", "C", "D"];
    let line = |number: usize| format!("{}: r x {number}, w x {}", clients[number % 4], number + 1);
    let mut lines: Vec<String> = (1..1_500).map(line).collect();
    lines[0] = "A: w x 2".to_owned();
    let lines: Vec<&str> = lines.iter().map(String::as_str).collect();
    holds(Data::RwRegister, &in_turn(&lines), Model::StrictSerializable);
    let evidence = violated(
        Data::RwRegister,
        &in_turn(&[&lines[..], &["A: r x 9"]].concat()),
        Model::StrictSerializable,
    );
    assert_eq!(evidence.cycle.len(), 2);
}

#[test]
fn a_cycle_of_reads_is_found_beside_unrelated_writes() {
    let history = at_once(&[
        "A: append a 1",
        "B: r a [1], append a 2",
        "C: append x 1, r y [1]",
        "D: append y 1, r x [1]",
    ]);
    for model in [Model::MonotonicAtomicView, Model::ReadAtomic, Model::TxnCausal] {
        let evidence = violated(Data::ListAppend, &history, model);
        assert_eq!((evidence.anomaly, &evidence.operations[..]), (Some("G1c"), &[2, 3][..]), "{model}");
    }
}
