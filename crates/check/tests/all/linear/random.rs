//! Small random histories, most of them nearly right.

use lightcone_check::{CAS_MISMATCH, Data, History, OpStatus, Operation};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;
use serde_json::{Value, json};

use super::definition::{Contents, done};

pub const TYPES: [Data; 11] = [
    Data::Register,
    Data::CasRegister,
    Data::RegisterMap,
    Data::MultiRegister,
    Data::Kv,
    Data::Queue,
    Data::Stack,
    Data::Mutex,
    Data::Consensus,
    Data::Set,
    Data::Counter,
];

fn call(data: Data, draw: &mut SplitMix64) -> (&'static str, Value) {
    let mut value = || Value::from(draw.random_range(1..=2));
    let (one, two) = (value(), value());
    let of = |words: &[&'static str], draw: &mut SplitMix64| words[draw.random_range(0..words.len())];
    let word = match data {
        Data::Register | Data::RegisterMap => of(&["read", "write"], draw),
        Data::CasRegister => of(&["read", "write", "cas"], draw),
        Data::Kv => of(&["get", "put", "append", "cas"], draw),
        Data::Queue => of(&["enqueue", "dequeue"], draw),
        Data::Stack => of(&["push", "pop", "len"], draw),
        Data::Mutex => of(&["acquire", "release"], draw),
        Data::Set | Data::Counter => of(&["add", "read"], draw),
        Data::MultiRegister => "txn",
        _ => "propose",
    };
    let texts = |value: Value| if data == Data::Kv { value.to_string().into() } else { value };
    let asked = match word {
        "cas" => json!([texts(one), texts(two)]),
        "txn" => {
            let mut step = |key: &str, value: Value| match draw.random_bool(0.5) {
                true => json!(["write", key, value]),
                false => json!(["read", key, null]),
            };
            json!([step("x", one), step("y", two)])
        }
        "write" | "put" | "append" | "enqueue" | "push" | "add" | "propose" => texts(one),
        _ => Value::Null,
    };
    (word, asked)
}

/// Executes an operation and fills in its result, by trying candidates. Returns false if none fits.
fn answer(data: Data, contents: &mut Contents, one: &mut Operation) -> bool {
    let lists = [json!([]), json!([1]), json!([2]), json!([1, 2])];
    let texts = ["", "1", "2"].map(Value::from).into_iter();
    let candidates: Vec<Value> = match (data, &*one.f) {
        (Data::Set, "read") => lists.to_vec(),
        (Data::Kv, "get") => {
            let held = contents.get(one.key.as_deref().unwrap_or("")).and_then(|held| held.first());
            texts.chain(held.cloned()).collect()
        }
        (Data::MultiRegister, _) => {
            let steps = one.asked.as_array().unwrap().iter().map(|step| {
                let held = contents.get(step[1].as_str().unwrap()).and_then(|held| held.first());
                let read = held.cloned().unwrap_or_default();
                if step[0] == "read" { json!(["read", step[1], read]) } else { step.clone() }
            });
            vec![steps.collect()]
        }
        _ => std::iter::once(Value::Null).chain((0..12).map(Value::from)).collect(),
    };
    for candidate in candidates {
        let mut after = contents.clone();
        one.told = candidate;
        if done(data, &mut after, one, true) {
            *contents = after;
            return true;
        }
    }
    false
}

/// Generates a history of at most six operations by up to three clients.
///
/// The operations are executed on a reference object, with random timing. Some responses are then corrupted or lost.
pub fn history(data: Data, seed: u64) -> History {
    let mut draw = SplitMix64::seed_from_u64(seed);
    let clients = draw.random_range(1..=3);
    let count = draw.random_range(1..=6);
    let keys: &[&str] = match data {
        Data::RegisterMap | Data::Kv => &["x", "y"],
        _ => &[],
    };
    let mut contents = Contents::new();
    let mut open: Vec<Option<usize>> = vec![None; clients];
    let processes = (0..clients).map(|client| format!("c{client}").into()).collect();
    let mut history = History { processes, ..History::default() };
    while history.operations.len() < count || open.iter().any(Option::is_some) {
        let client = draw.random_range(0..clients);
        let at = history.times.len() as u32;
        if let Some(position) = open[client].take() {
            let operation = &mut history.operations[position];
            operation.ended = (operation.outcome != OpStatus::Unknown).then_some(at);
        } else if history.operations.len() < count {
            let (f, asked) = call(data, &mut draw);
            let key = (!keys.is_empty()).then(|| keys[draw.random_range(0..keys.len())].into());
            let mut operation = Operation {
                index: at.into(),
                process: client as u32,
                f: f.into(),
                key,
                asked,
                told: Value::Null,
                outcome: OpStatus::Ok,
                began: at,
                ended: None,
            };
            if !answer(data, &mut contents, &mut operation) {
                operation.outcome = OpStatus::Fail;
                operation.told = if f == "cas" { CAS_MISMATCH.into() } else { Value::Null };
            }
            operation = spoiled(data, operation, &mut draw);
            open[client] = Some(history.operations.len());
            history.operations.push(operation);
        } else {
            continue;
        }
        history.times.push(None);
    }
    history
}

fn spoiled(data: Data, mut operation: Operation, draw: &mut SplitMix64) -> Operation {
    match draw.random_range(0..12) {
        0 | 1 => operation.outcome = OpStatus::Unknown,
        2 => (operation.outcome, operation.told) = (OpStatus::Fail, Value::Null),
        3 if operation.f == "cas" => operation.outcome = OpStatus::Ok,
        3 | 4 if data == Data::Set && operation.f == "read" => operation.told = json!([1]),
        3 | 4 if data == Data::Kv && operation.f == "get" => operation.told = "1".into(),
        3 | 4 if data == Data::MultiRegister => {
            for step in operation.told.as_array_mut().into_iter().flatten().filter(|step| step[0] == "read") {
                step[2] = 1.into();
            }
        }
        3 | 4 if operation.told.is_i64() || matches!(&*operation.f, "read" | "pop" | "dequeue") => {
            operation.told = draw.random_range(0..3).into();
        }
        _ => {}
    }
    if operation.outcome != OpStatus::Ok {
        operation.told = Value::Null;
    }
    operation
}

pub fn value(seed: u64) -> Option<Value> {
    let mut draw = SplitMix64::seed_from_u64(seed);
    draw.random_bool(0.7).then_some(any(&mut draw, 0))
}

fn any(draw: &mut SplitMix64, depth: u32) -> Value {
    let numbers = [0, 1, 2, i64::MIN, i64::MAX];
    match draw.random_range(0..if depth < 3 { 11 } else { 6 }) {
        0 => Value::Null,
        1 => draw.random_bool(0.5).into(),
        2 | 3 => numbers[draw.random_range(0..numbers.len())].into(),
        4 => [u64::MAX.into(), 1e300.into(), Value::from(0.5)][draw.random_range(0..3)].clone(),
        5 => ["", "x", "r", "free", "17", "ü\n"][draw.random_range(0..6)].into(),
        6 => json!({"x": any(draw, depth + 1), "y": any(draw, depth + 1)}),
        7 => {
            let f = ["r", "w", "read", "write", "append"][draw.random_range(0..5)];
            json!([f, "x", any(draw, depth + 1)])
        }
        _ => (0..draw.random_range(0..4)).map(|_| any(draw, depth + 1)).collect(),
    }
}

pub fn nonsense(seed: u64) -> History {
    const WORDS: [&str; 16] = [
        "read", "write", "cas", "get", "put", "append", "txn", "enqueue", "dequeue", "push", "pop", "len",
        "acquire", "release", "add", "propose",
    ];
    let mut draw = SplitMix64::seed_from_u64(!seed);
    let word = draw.random_range(0..WORDS.len());
    let times = [0, 1, 2, 3, 5, 8, u32::MAX - 1, u32::MAX];
    let mut history = History::default();
    for index in 0..draw.random_range(0..7) {
        let mut time = || times[draw.random_range(0..times.len())];
        let (began, ended) = (time(), time());
        let word = if draw.random_bool(0.8) { word } else { draw.random_range(0..WORDS.len()) };
        history.operations.push(Operation {
            index,
            process: [0, 1, u32::MAX][draw.random_range(0..3)],
            f: WORDS[word].into(),
            key: [None, Some("x".into()), Some("".into())][draw.random_range(0..3)].clone(),
            asked: any(&mut draw, 0),
            told: any(&mut draw, 0),
            outcome: [OpStatus::Ok, OpStatus::Ok, OpStatus::Fail, OpStatus::Unknown][draw.random_range(0..4)],
            began: began.min(ended),
            ended: draw.random_bool(0.8).then_some(began.max(ended)),
        });
    }
    history
}
