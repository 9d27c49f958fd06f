use lightcone_check::{Data, Evidence, History, Model, OpStatus, Operation, Question, Verdict, judge};
use serde_json::Value;

/// A history from lines such as `c1 writes x 1` and `c2 reads x nothing`, one after another.
fn history_of<'a>(lines: impl IntoIterator<Item = &'a str>) -> History {
    let mut history = History::default();
    for (at, line) in (0..).zip(lines) {
        let [client, verb, key, value] = line.split(' ').collect::<Vec<_>>()[..] else { panic!("{line}") };
        let known = history.processes.iter().position(|known| known == client);
        let process = known.unwrap_or_else(|| {
            history.processes.push(client.into());
            history.processes.len() - 1
        });
        let value = if value == "nothing" { Value::Null } else { value.into() };
        let is_write = verb == "writes";
        history.operations.push(Operation {
            index: at.into(),
            process: process as u32,
            f: if is_write { "write" } else { "read" }.into(),
            key: Some(key.into()),
            asked: if is_write { value.clone() } else { Value::Null },
            told: value,
            outcome: OpStatus::Ok,
            began: 2 * at,
            ended: Some(2 * at + 1),
        });
    }
    history
}

fn verdict(history: &History, model: Model) -> Verdict {
    let question = Question { models: vec![model], ..Question::all(Data::RegisterMap) };
    judge(history, &question).unwrap().verdicts.remove(0).1
}

#[track_caller]
fn violated(lines: &[&str], model: Model) -> Evidence {
    match verdict(&history_of(lines.iter().copied()), model) {
        Verdict::Violated(evidence) => evidence,
        verdict => panic!("{model}: {verdict:?}"),
    }
}

fn sentences(evidence: &Evidence) -> Vec<&str> {
    evidence.cycle.iter().map(|edge| edge.text.as_str()).collect()
}

#[test]
fn the_answer_is_seen_before_the_question() {
    let lines = [
        "c1 writes question 1",
        "c2 reads question 1",
        "c1 writes weather fine",
        "c2 writes answer 2",
        "c3 reads answer 2",
        "c3 reads question nothing",
    ];
    let evidence = violated(&lines, Model::CausalMemory);
    assert_eq!(evidence.anomaly, Some("WriteCOInitRead"));
    assert_eq!(evidence.operations, [0, 1, 3, 4, 5]);
    assert!(evidence.text.starts_with("c3 saw the answer before the question"), "{}", evidence.text);
    assert_eq!(
        sentences(&evidence),
        [
            "c2 read the 1 that c1 had written to question",
            "c2 read 1 from question, and after that it wrote 2 to answer",
            "c3 read the 2 that c2 had written to answer",
            "c3 read 2 from answer, and after that it read nothing from question",
            "c3 read nothing from question, so c1 had not written 1 to it yet",
        ]
    );
    assert_eq!(verdict(&history_of(lines), Model::Pram), Verdict::Holds(Vec::new()));
}

#[test]
fn a_client_forgets_what_it_has_read() {
    let lines = ["c1 writes x 1", "c2 reads x 1", "c2 reads x nothing"];
    let evidence = violated(&lines, Model::MonotonicReads);
    assert_eq!(
        evidence.text,
        "c2 knew that c1 had written 1 to x, and still read nothing from x. It read 1 from x, then read nothing from x. \
         What a client has read once, its later reads must not forget."
    );
}

#[test]
fn a_client_does_not_find_what_it_wrote() {
    let evidence = violated(&["c1 writes x 1", "c1 writes x 2", "c1 reads x 1"], Model::ReadYourWrites);
    assert_eq!(
        sentences(&evidence),
        [
            "c1 wrote 1 to x, and after that it wrote 2 to x",
            "c1 knew that it had written 2 to x when it read 1 there, so 1 is the newer value",
        ]
    );
}

#[test]
fn clients_never_agree_on_what_was_written_last() {
    let lines = ["c1 writes x 1", "c2 writes x 2", "c1 reads x 2", "c2 reads x 1"];
    let evidence = violated(&lines, Model::CausalConvergence);
    assert_eq!((evidence.anomaly, evidence.cycle.len()), (Some("CyclicCF"), 2));
    assert_eq!(verdict(&history_of(lines), Model::CausalMemory), Verdict::Holds(Vec::new()));
}

#[test]
fn a_value_that_nobody_wrote_is_never_right() {
    let mut history = history_of(["c1 writes x 1", "c2 reads x 1"]);
    history.operations[0].outcome = OpStatus::Unknown;
    history.operations[0].ended = None;
    assert_eq!(verdict(&history, Model::Pram), Verdict::Holds(Vec::new()));
    history.operations[0].outcome = OpStatus::Fail;
    let Verdict::Violated(evidence) = verdict(&history, Model::Pram) else {
        panic!("a failed write was read")
    };
    assert_eq!(evidence.text, "c2 read 1 from x, but the write of 1 to x had failed.");
}

/// Simulates lagging replicas: each client sees a growing prefix of one log.
#[test]
#[ignore = "slow"]
fn slow_five_thousand_operations_are_judged_by_every_model() {
    for values in [u64::MAX, 5] {
        let (mut log, mut seen, mut lines) = (Vec::new(), [0; 10], Vec::new());
        let mut chance = 1_u64;
        for at in 0..5_000 {
            chance = chance.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            let [client, key, lag, is_write] = [10, 10, 20, 2].map(|below| {
                chance = chance.rotate_left(17).wrapping_mul(0x9E37_79B9_7F4A_7C15);
                (chance >> 33) as usize % below
            });
            if is_write == 1 {
                log.push((key, at % values));
                seen[client] = log.len();
                lines.push(format!("c{client} writes k{key} {}", at % values));
            } else {
                seen[client] = seen[client].max(log.len().saturating_sub(lag));
                let last = log[..seen[client]].iter().rev().find(|(other, _)| *other == key);
                let value = last.map_or("nothing".to_owned(), |(_, value)| value.to_string());
                lines.push(format!("c{client} reads k{key} {value}"));
            }
        }
        let history = history_of(lines.iter().map(String::as_str));
        for &model in &Data::RegisterMap.models()[2..] {
            assert_eq!(verdict(&history, model), Verdict::Holds(Vec::new()), "{model}");
        }
    }
}

#[test]
fn what_is_no_history_of_registers_is_refused_in_a_sentence() {
    let good = history_of(["c1 writes x 1", "c2 reads x 1"]);
    let refused = |change: &dyn Fn(&mut Operation)| {
        let mut history = good.clone();
        change(&mut history.operations[1]);
        let question = Question { models: vec![Model::Causal], ..Question::all(Data::Register) };
        judge(&history, &question).unwrap_err().to_string()
    };
    assert_eq!(
        refused(&|read| read.f = "pop".into()),
        "operation 1: a register has no `pop`; there are `read` and `write`"
    );
    assert!(refused(&|read| read.process = u32::MAX).contains("there are 2, from 0 on"));
    assert!(refused(&|read| read.began = 0).contains("in the order in which they began"));
    assert!(refused(&|read| read.ended = None).contains("an end after its beginning"));
}

/// At first, `a`'s write explains `c1`'s read of x = 1. Later `c1` learns that this write was already overwritten, so
/// the source must be `c2`'s write. `c2`'s read of k is symmetric. Fixing both of these later sources from the start
/// would create a causal cycle.
#[test]
fn what_was_read_may_be_explained_anew_when_more_is_known() {
    let lines = "a writes x 1, a writes x 3, a writes y 1, a writes z 1, b writes k 1, b writes k 3, b writes v 1, b writes w 1, \
        c1 writes y 2, c2 writes v 2, c1 reads x 1, c2 reads k 1, c1 writes k 1, c2 writes x 1, c1 writes m 1, c2 writes n 1, \
        c1 reads n 1, c2 reads m 1, c1 reads z 1, c2 reads w 1, c1 reads y 2, c2 reads v 2";
    assert_eq!(verdict(&history_of(lines.split(", ")), Model::CausalMemory), Verdict::Holds(Vec::new()));
    // Without `c2`'s write of x = 1, the read has no alternative source.
    let lines = lines.replace("c2 writes x 1, ", "");
    assert_eq!(verdict(&history_of(lines.split(", ")), Model::CausalMemory).holds(), Some(false));
}
