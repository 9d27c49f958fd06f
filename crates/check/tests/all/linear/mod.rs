mod definition;
mod hard;
mod random;

use definition::{Contents, Part, done, is_before, is_possible, parts};
use lightcone_check::read;
use lightcone_check::{Budget, Data, History, Model, OpStatus, Operation, Point, Question, Verdict, judge};
use lightcone_test_data::{is_sample, sample};
use serde_json::{Value, json};

const MODELS: [Model; 2] = [Model::Linearizable, Model::Sequential];

fn verdict(history: &History, data: Data, model: Model, initial: Option<Value>) -> Verdict {
    let question = Question { models: vec![model], initial, ..Question::all(data) };
    judge(history, &question).unwrap().verdicts.remove(0).1
}

#[test]
#[ignore = "slow"]
fn slow_published_histories_are_judged_as_published() {
    let Some(folder) = lightcone_test_data::find("histories") else { return };
    let index = std::fs::read_to_string(folder.join("index.jsonl")).unwrap();
    let mut judged = 0;
    let mut wrong = Vec::new();
    for line in index.lines() {
        let entry: Value = serde_json::from_str(line).unwrap();
        let file = entry["file"].as_str().unwrap();
        if file.starts_with("txn/") {
            continue;
        }
        let history = read::history(&std::fs::read(folder.join(file)).unwrap(), None).unwrap();
        let data: Data = entry["model"].as_str().unwrap().parse().unwrap();
        for (model, expected) in entry["expect"].as_object().unwrap() {
            let model: Model = model.parse().unwrap();
            if !matches!(model, Model::Linearizable | Model::Sequential | Model::Valid) {
                continue;
            }
            judged += 1;
            let verdict = verdict(&history, data, model, entry.get("initial").cloned());
            if verdict.holds() != expected.as_bool() {
                wrong.push(format!("{file} {model}: {verdict:?}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{} of {judged} differ:\n{}", wrong.len(), wrong.join("\n"));
    assert!(judged > 150, "{judged}");
}

/// Asserts that `points` form a legal order and, for linearizability, that each lies within its operation.
fn replay(history: &History, data: Data, model: Model, points: &[Point]) {
    let parts = parts(history);
    let mut contents = Contents::new();
    let mut done_before: Vec<u32> = Vec::new();
    for point in points {
        let operation = &history.operations[point.operation as usize];
        let part = parts[point.operation as usize];
        assert!(part != Part::Absent && !done_before.contains(&point.operation));
        assert!(done(data, &mut contents, operation, part == Part::Told), "{operation:?}");
        if model == Model::Linearizable {
            let ended = operation.ended.unwrap_or(u32::MAX);
            assert!(operation.began <= point.after && point.after < ended, "{point:?} {operation:?}");
        }
        for &before in &done_before {
            assert!(!is_before(model, operation, &history.operations[before as usize]));
        }
        done_before.push(point.operation);
    }
    assert!(points.is_sorted_by_key(|point| point.after));
    for (at, part) in (0..).zip(parts) {
        // An operation that neither reveals nor changes the state gets no point.
        let is_mute = history.operations[at as usize].outcome == OpStatus::Ok && data == Data::MultiRegister;
        assert!(part != Part::Told || is_mute || done_before.contains(&at), "{at} {points:?}");
    }
}

#[test]
fn sweep_random_histories_are_judged_as_the_definitions_say() {
    let mut counts = [[0; 2]; 2];
    for seed in sample(0..4_000) {
        let data = random::TYPES[seed as usize % random::TYPES.len()];
        let history = random::history(data, seed);
        let mut holds = [false; 2];
        for (model, holds) in MODELS.into_iter().zip(&mut holds) {
            let mut parts = parts(&history);
            let expected = is_possible(data, model, &history, &parts);
            let verdict = verdict(&history, data, model, None);
            assert_eq!(verdict.holds(), Some(expected), "{seed} {data} {model}: {verdict:?}\n{history:#?}");
            *holds = expected;
            match verdict {
                Verdict::Holds(points) => replay(&history, data, model, &points),
                Verdict::Violated(evidence) => {
                    let next = evidence.cycle.iter().cycle().skip(1);
                    assert!(evidence.cycle.iter().zip(next).all(|(edge, next)| edge.to == next.from));
                    let weaker = |part: Part, outcome| match (part, outcome) {
                        (Part::Told, OpStatus::Ok) => Part::Untold,
                        (Part::Told, _) => Part::Absent,
                        (part, _) => part,
                    };
                    let left: Vec<usize> = evidence.operations.iter().map(|&at| at as usize).collect();
                    for at in (0..parts.len()).filter(|at| !left.contains(at)) {
                        parts[at] = weaker(parts[at], history.operations[at].outcome);
                    }
                    // The evidence may start at an anchor, an operation after which the state is known. So the
                    // operations that ended before its first one keep their responses.
                    let (has_anchor, mut anchored) = (model == Model::Linearizable, parts.clone());
                    for (at, part) in definition::parts(&history).into_iter().enumerate() {
                        if has_anchor && history.operations[at].is_before(&history.operations[left[0]]) {
                            anchored[at] = part;
                        }
                    }
                    assert!(
                        !is_possible(data, model, &history, &anchored),
                        "{seed} {data} {model} {evidence:?}"
                    );
                    for at in left.into_iter().skip(usize::from(has_anchor)) {
                        let mut fewer = parts.clone();
                        fewer[at] = weaker(parts[at], history.operations[at].outcome);
                        assert!(
                            is_possible(data, model, &history, &fewer),
                            "{seed} {data} {model} {evidence:?}"
                        );
                    }
                }
                Verdict::Unknown(reason) => panic!("{seed}: {reason}"),
            }
        }
        assert!(holds[1] || !holds[0], "linearizable and not sequential: {history:?}");
        holds.iter().zip(&mut counts).for_each(|(&holds, counts)| counts[usize::from(holds)] += 1);
    }
    assert!(is_sample() || counts.iter().flatten().all(|&count| count > 300), "one-sided: {counts:?}");
}

fn story(history: &History, data: Data, model: Model) -> (Option<&'static str>, String) {
    match verdict(history, data, model, None) {
        Verdict::Violated(evidence) => (evidence.anomaly, evidence.text),
        other => panic!("{other:?}"),
    }
}

/// Builds a sequential history of successful operations from `(client, f, key, argument, result)` tuples.
fn one_by_one(operations: &[(&str, &str, &str, Value, Value)]) -> History {
    let mut history = History::default();
    for (began, (who, f, key, asked, told)) in (0..).step_by(2).zip(operations) {
        let known = history.processes.iter().position(|name| name == who);
        let process = known.unwrap_or_else(|| {
            history.processes.push((*who).into());
            history.processes.len() - 1
        });
        history.times.extend([None; 2]);
        history.operations.push(Operation {
            index: began.into(),
            process: process as u32,
            f: (*f).into(),
            key: Some((*key).into()),
            asked: asked.clone(),
            told: told.clone(),
            outcome: OpStatus::Ok,
            began,
            ended: Some(began + 1),
        });
    }
    history
}

#[test]
fn a_stale_read_is_told_as_one() {
    let history = one_by_one(&[
        ("ada", "write", "x", 1.into(), 1.into()),
        ("ada", "write", "x", 2.into(), 2.into()),
        ("bob", "write", "x", 3.into(), 3.into()),
        ("bob", "write", "y", 3.into(), 3.into()),
        ("cleo", "read", "x", Value::Null, 1.into()),
    ]);
    let (anomaly, text) = story(&history, Data::RegisterMap, Model::Linearizable);
    assert_eq!(anomaly, Some("stale-read"));
    assert_eq!(
        text,
        "cleo read x = 1 after bob's write of 3 had ended, and nobody can have written 1 again."
    );
}

/// Our readers give each call and answer a position of its own, but a history that a program builds can have ties.
#[test]
fn a_call_that_begins_just_as_another_ends_is_concurrent_with_it() {
    let mut history = one_by_one(&[
        ("ada", "write", "x", 1.into(), 1.into()),
        ("bob", "read", "x", Value::Null, Value::Null),
        ("ada", "write", "x", 2.into(), 2.into()),
        ("cleo", "read", "x", Value::Null, 1.into()),
    ]);
    assert!(history.operations[0].is_before(&history.operations[1]));

    history.operations[1].began = history.operations[0].ended.unwrap();
    assert!(!history.operations[0].is_before(&history.operations[1]));

    // Bob may have read before the first write, so only Cleo's read is stale.
    let (_, text) = story(&history, Data::RegisterMap, Model::Linearizable);
    assert!(text.starts_with("cleo read x = 1 after ada's write of 2"), "{text}");
}

#[test]
fn repeated_values_do_not_lengthen_the_evidence() {
    let write = |value: u32| ("ada", "write", "7", json!(value), json!(value));
    let read = |value: u32| ("bob", "read", "7", Value::Null, json!(value));
    let cas = ("bob", "cas", "7", json!([1, 4]), json!([1, 4]));
    for (wrong, text) in [
        (read(1), "bob read key 7 = 1 after ada's write of 2 had ended"),
        (cas, "bob's cas from 1 to 4 succeeded, but the value was 2: ada wrote 2 to key 7"),
    ] {
        let right = (0..60).flat_map(|round| [write(round % 3), read(round % 3)]);
        let history = one_by_one(&right.clone().chain([wrong]).chain(right).collect::<Vec<_>>());
        let Verdict::Violated(evidence) = verdict(&history, Data::CasRegister, Model::Linearizable, None)
        else {
            panic!("it is linearizable");
        };
        assert_eq!(evidence.operations, [118, 120]);
        assert!(evidence.text.starts_with(text), "{}", evidence.text);
    }
}

#[test]
fn what_two_see_in_different_orders_is_told_as_a_cycle() {
    let history = one_by_one(&[
        ("ada", "write", "x", 1.into(), 1.into()),
        ("bob", "write", "y", 1.into(), 1.into()),
        ("cleo", "read", "x", Value::Null, 1.into()),
        ("cleo", "read", "y", Value::Null, Value::Null),
        ("dan", "read", "y", Value::Null, 1.into()),
        ("dan", "read", "x", Value::Null, Value::Null),
    ]);
    let Verdict::Violated(evidence) = verdict(&history, Data::RegisterMap, Model::Sequential, None) else {
        panic!("it is sequential");
    };
    assert_eq!(evidence.operations, [2, 3, 4, 5]);
    let steps: Vec<&str> = evidence.cycle.iter().map(|edge| &*edge.text).collect();
    assert_eq!(steps.len(), 6);
    assert!(steps.contains(&"cleo read nothing in y before bob wrote 1 to y"), "{steps:?}");
    assert!(steps.contains(&"dan read y = 1, which bob had written"), "{steps:?}");
}

#[test]
fn a_failed_cas_compared_only_if_its_error_says_so() {
    let judged = |fail: &str| {
        let edn = format!(
            "{{:process 0, :type :invoke, :f :write, :value 1}} {{:process 0, :type :ok, :f :write, :value 1}}
             {{:process 0, :type :invoke, :f :cas, :value [1 2]}} {{:process 0, :type :fail, :f :cas, :value [1 2]{fail}}}
             {{:process 0, :type :invoke, :f :read, :value nil}} {{:process 0, :type :ok, :f :read, :value 1}}"
        );
        let history = read::history(edn.as_bytes(), None).unwrap();
        verdict(&history, Data::CasRegister, Model::Linearizable, None).holds()
    };
    assert_eq!(judged(""), Some(true));
    assert_eq!(judged(", :error :connection-refused"), Some(true));
    assert_eq!(judged(", :error [:refused nil]"), Some(true));
    assert_eq!(judged(", :error :cas-mismatch"), Some(false), "it compared, and must have found 1");
}

#[test]
fn workloads_are_held_to_their_rules() {
    let none = || Value::Null;
    let sum = one_by_one(&[("a", "add", "", 2.into(), 2.into()), ("b", "read", "", none(), 1.into())]);
    let (anomaly, text) = story(&sum, Data::Counter, Model::Valid);
    assert_eq!(anomaly, Some("wrong-sum"));
    assert_eq!(text, "b read 1, but by what had been added it must be from 2 to 2.");

    let set = one_by_one(&[("a", "add", "", 2.into(), 2.into()), ("b", "read", "", none(), json!([1, 2]))]);
    assert_eq!(story(&set, Data::Set, Model::Valid).0, Some("unexpected-element"));
    let set = one_by_one(&[("a", "add", "", 2.into(), 2.into()), ("b", "read", "", none(), json!([]))]);
    assert_eq!(story(&set, Data::Set, Model::Valid).0, Some("lost-element"));
    let late = one_by_one(&[("b", "read", "", none(), json!([])), ("a", "add", "", 2.into(), 2.into())]);
    assert_eq!(verdict(&late, Data::Set, Model::Valid, None).holds(), Some(true), "nobody looked since");

    let balances = |a: i32, b: i32| ("a", "read", "", Value::Null, json!({"a": a, "b": b}));
    let bank = |reads: &[_]| story(&one_by_one(reads), Data::Bank, Model::Valid).0;
    assert_eq!(bank(&[balances(1, 1), balances(1, 2)]), Some("wrong-total"));
    assert_eq!(bank(&[balances(1, 1), balances(-1, 3)]), Some("negative-balance"));
}

#[test]
fn a_search_that_takes_too_much_ends_with_nobody_knows() {
    // Thirty concurrent pushes, then a pop of a value that was never pushed.
    let push =
        |at: u32| format!(r#"{{"index":{at},"process":{at},"type":"invoke","f":"push","value":{at}}}"#);
    let done = |at: u32| format!(r#"{{"index":{at},"process":{at},"type":"ok","f":"push","value":{at}}}"#);
    let mut lines: Vec<String> = (0..30).map(push).chain((0..30).map(done)).collect();
    lines.push(r#"{"index":60,"process":0,"type":"invoke","f":"pop","value":null}"#.into());
    lines.push(r#"{"index":61,"process":0,"type":"ok","f":"pop","value":99}"#.into());
    let history = read::history(lines.join("\n").as_bytes(), None).unwrap();
    let few = Budget { steps: 10_000, bytes: 1 << 30 };
    let small = Budget { steps: u64::MAX, bytes: 1 << 20 };
    for (budget, reason) in [(few, "10000 steps"), (small, "1 MB")] {
        for model in MODELS {
            let question = Question { models: vec![model], budget, ..Question::all(Data::Stack) };
            let Verdict::Unknown(text) = &judge(&history, &question).unwrap().verdicts[0].1 else {
                panic!("it is known");
            };
            assert!(text.contains(reason), "{text}");
        }
    }
}

#[test]
fn nonsense_is_refused_with_what_would_be_right() {
    let history =
        one_by_one(&[("a", "write", "x", 1.into(), 1.into()), ("a", "smash", "x", 1.into(), 1.into())]);
    let bad = judge(&history, &Question::all(Data::Register)).unwrap_err();
    assert_eq!(bad.to_string(), "operation 2: there is no `smash` here; there are `read` and `write`");
}

#[test]
fn no_history_breaks_it() {
    let mut refused = 0;
    for seed in 0..20_000 {
        let history = random::nonsense(seed);
        let data = Data::all().nth(seed as usize % Data::all().count()).unwrap();
        let models = data.models().iter().copied();
        let models =
            models.filter(|model| matches!(model, Model::Linearizable | Model::Sequential | Model::Valid));
        let question = Question {
            models: models.collect(),
            initial: random::value(seed).filter(|_| seed % 3 == 0),
            budget: Budget { steps: 1_000, bytes: 1 << 20 },
            data,
        };
        refused += u32::from(judge(&history, &question).is_err());
    }
    assert!((1_000..20_000).contains(&refused), "{refused}");
}
