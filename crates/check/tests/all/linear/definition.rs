//! A brute-force reference checker: tries every order of a small history, with its own implementation of the objects.

use std::collections::BTreeMap;

use lightcone_check::{CAS_MISMATCH, Data, History, Model, OpStatus, Operation};
use serde_json::Value;

/// The state of each key's object, as a list.
pub type Contents = BTreeMap<String, Vec<Value>>;

#[derive(Clone, Copy, PartialEq)]
pub enum Part {
    /// Required, and its result must match.
    Told,
    /// Optional, with any result.
    Untold,
    Absent,
}

/// Returns the role of each operation. A failed `cas` counts as executed only if its error says so.
pub fn parts(history: &History) -> Vec<Part> {
    let part = |one: &Operation| match one.outcome {
        OpStatus::Ok => Part::Told,
        OpStatus::Unknown => Part::Untold,
        OpStatus::Fail if one.told == CAS_MISMATCH => Part::Told,
        OpStatus::Fail => Part::Absent,
    };
    history.operations.iter().map(part).collect()
}

/// Applies an operation, and returns whether its result is possible.
pub fn done(data: Data, contents: &mut Contents, one: &Operation, is_told: bool) -> bool {
    if data == Data::MultiRegister {
        let steps = if is_told { &one.told } else { &one.asked };
        return steps.as_array().unwrap().iter().all(|step| {
            let register = contents.entry(step[1].as_str().unwrap().to_owned()).or_default();
            if step[0] == "write" {
                *register = vec![step[2].clone()];
                return true;
            }
            !is_told || step[2].is_null() || register.first() == Some(&step[2])
        });
    }
    let held = contents.entry(one.key.as_deref().unwrap_or("").to_owned()).or_default();
    let empty = if data == Data::Kv { Value::from("") } else { Value::Null };
    let first = held.first().cloned().unwrap_or(empty);
    let returned = match (data, &*one.f) {
        (Data::Set, "read") => Value::Array(held.clone()),
        (Data::Counter, "read") => held.iter().filter_map(Value::as_i64).sum::<i64>().into(),
        (_, "read" | "get") => first,
        (_, "write" | "put") => {
            *held = vec![one.asked.clone()];
            return true;
        }
        (_, "cas") => {
            let is_found = first == one.asked[0];
            if is_found {
                *held = vec![one.asked[1].clone()];
            }
            return !is_told || is_found == (one.outcome == OpStatus::Ok);
        }
        (_, "append") => {
            let text = format!("{}{}", first.as_str().unwrap(), one.asked.as_str().unwrap());
            *held = vec![text.into()];
            return true;
        }
        (Data::Set, "add") => {
            if !held.contains(&one.asked) {
                held.push(one.asked.clone());
                held.sort_by_key(Value::as_i64);
            }
            return true;
        }
        (_, "add" | "enqueue" | "push") => {
            held.push(one.asked.clone());
            return true;
        }
        (_, "len") => held.len().into(),
        (_, "pop") => held.pop().unwrap_or_default(),
        (_, "dequeue") => {
            if held.is_empty() {
                Value::Null
            } else {
                held.remove(0)
            }
        }
        (_, "acquire") => {
            held.push(Value::Null);
            return held.len() == 1;
        }
        (_, "release") => return held.pop().is_some(),
        (_, "propose") => {
            if held.is_empty() {
                held.push(one.asked.clone());
            }
            held[0].clone()
        }
        other => panic!("{other:?}"),
    };
    !is_told || returned == one.told
}

pub fn is_before(model: Model, one: &Operation, other: &Operation) -> bool {
    one.ended.is_some_and(|ended| ended < other.began)
        && (model == Model::Linearizable || one.process == other.process)
}

pub fn is_possible(data: Data, model: Model, history: &History, parts: &[Part]) -> bool {
    fn go(data: Data, model: Model, all: &[Operation], parts: &mut Vec<Part>, contents: &Contents) -> bool {
        if !parts.contains(&Part::Told) {
            return true;
        }
        (0..all.len()).any(|next| {
            let part = parts[next];
            let must_wait = (0..all.len())
                .any(|first| parts[first] == Part::Told && is_before(model, &all[first], &all[next]));
            if part == Part::Absent || must_wait {
                return false;
            }
            let mut contents = contents.clone();
            if !done(data, &mut contents, &all[next], part == Part::Told) {
                return false;
            }
            parts[next] = Part::Absent;
            let is_possible = go(data, model, all, parts, &contents);
            parts[next] = part;
            is_possible
        })
    }
    go(data, model, &history.operations, &mut parts.to_vec(), &Contents::new())
}
