//! Turns transactions into the reads and writes of a history.
//!
//! A client may write a computed value (`w x +10`), read all items that match a predicate (`r t*`), and run steps that
//! touch no item. A history has only reads and writes of single items, so:
//!
//! - A computed value is taken from the response. Without a response, it is inferred as a value that was read but has
//!   no other writer; an unread write is irrelevant. If it may duplicate a value that was read before its known write,
//!   or after being overwritten, the history cannot be checked.
//! - A predicate read becomes a read of every matching item, including those that do not exist yet (their *unborn*
//!   version in Adya, *Weak Consistency*, 1999, §4.3). So a phantom is an item that was read before it was written.
//!   Each such read names its predicate in a fourth element: `["r", "t1", null, "t*"]`.

use std::collections::{BTreeMap, BTreeSet};

use lightcone_sim::protocol::call::{Access, TxnStep};
use serde_json::{Value, json};

use crate::history::{OpStatus, Operation};

pub(super) fn steps(steps: &[TxnStep]) -> Value {
    let name = |access| match access {
        Access::Read => "r",
        Access::Write => "w",
        Access::Append => "append",
    };
    steps.iter().map(|step| json!([name(step.access), step.key, step.value])).collect()
}

/// Expands predicate reads and fills in computed values. Both need the whole history.
pub(super) fn complete(operations: &mut [Operation]) {
    if operations.iter().all(|operation| operation.f != "txn") {
        return;
    }
    let keys = keys(operations);
    for operation in operations.iter_mut().filter(|operation| operation.f == "txn") {
        for (steps, is_result) in [(&mut operation.asked, false), (&mut operation.told, true)] {
            if let Value::Array(steps) = steps {
                let single = std::mem::take(steps)
                    .into_iter()
                    .flat_map(|step| expand_predicate_read(step, &keys, is_result));
                *steps = single.collect();
            }
        }
        if let (Value::Array(requests), Value::Array(results)) = (&mut operation.asked, &operation.told) {
            for (request, result) in
                requests.iter_mut().zip(results).filter(|(request, _)| is_computed(request))
            {
                *request = result.clone();
            }
        }
    }
    guess_computed_writes(operations);
}

fn is_computed(step: &Value) -> bool {
    step[0] == "w" && (step[2].is_null() || step[2].is_number())
}

fn all_steps(operations: &[Operation]) -> impl Iterator<Item = &Value> {
    let texts = operations.iter().flat_map(|operation| [&operation.asked, &operation.told]);
    texts.filter_map(Value::as_array).flatten()
}

/// Maps every key to whether it holds a list.
fn keys(operations: &[Operation]) -> BTreeMap<String, bool> {
    let mut keys = BTreeMap::new();
    for step in all_steps(operations) {
        let key = step[1].as_str().filter(|key| !key.ends_with('*'));
        let seen = step[2].as_object().into_iter().flatten().map(|(key, _)| key.as_str());
        for key in key.into_iter().chain(seen) {
            *keys.entry(key.to_owned()).or_default() |= step[0] == "append";
        }
    }
    keys
}

/// Expands a predicate read into one read per matching key, including missing items. Any other step stays a single
/// step.
fn expand_predicate_read(step: Value, keys: &BTreeMap<String, bool>, is_result: bool) -> Vec<Value> {
    // The value read from a missing item.
    let nothing = |key: &str| if is_result && keys.get(key) == Some(&true) { json!([]) } else { Value::Null };
    let key = step[1].as_str().unwrap_or_default();
    let Some(beginning) = key.strip_suffix('*') else {
        let is_nil = step[0] == "r" && step[2].is_null();
        return vec![if is_nil { json!(["r", key, nothing(key)]) } else { step }];
    };
    let read = |item: &String| {
        let seen = step[2].get(item).cloned();
        json!(["r", item, seen.unwrap_or_else(|| nothing(item)), key])
    };
    keys.keys().filter(|key| key.starts_with(beginning)).map(read).collect()
}

type KeyValue = (String, String);

/// The keys and values of an operation's reads (`r`) or writes (`w`).
fn values(operation: &Operation, f: &str) -> Vec<KeyValue> {
    let steps = all_steps(std::slice::from_ref(operation)).filter(|step| step[0] == f);
    steps.filter_map(|step| Some((step[1].to_string(), step[2].as_str()?.to_owned()))).collect()
}

/// The known readers and writers of each value, in invocation order.
struct Uses<'a> {
    readers: BTreeMap<KeyValue, Vec<&'a Operation>>,
    writers: BTreeMap<KeyValue, Vec<&'a Operation>>,
}

impl<'a> Uses<'a> {
    fn of(operations: &'a [Operation]) -> Uses<'a> {
        let by_value = |f: &str| {
            let mut users = BTreeMap::<_, Vec<_>>::new();
            for operation in operations {
                values(operation, f)
                    .into_iter()
                    .for_each(|value| users.entry(value).or_default().push(operation));
            }
            users
        };
        Uses { readers: by_value("r"), writers: by_value("w") }
    }

    fn is_read_too_early(&self, value: &KeyValue) -> bool {
        let (Some(readers), Some(writers)) = (self.readers.get(value), self.writers.get(value)) else {
            return false;
        };
        readers.iter().any(|reader| reader.is_before(writers[0]))
    }

    fn is_read_too_late(&self, value: &KeyValue, next: &KeyValue) -> bool {
        let first_writer = |value| self.writers.get(value).map(|writers| writers[0]);
        let last_reader = self.readers.get(value).and_then(|readers| readers.last());
        let (Some(writer), Some(overwriter), Some(reader)) =
            (first_writer(value), first_writer(next), last_reader)
        else {
            return false;
        };
        let is_next = writer.is_before(overwriter) || values(overwriter, "r").contains(value);
        is_next && overwriter.outcome == OpStatus::Ok && overwriter.is_before(reader)
    }
}

/// Infers the value of each computed write (`w x +10`) that got no result. Prefers a value that was read but has no
/// known writer. Failing that, takes a value that this write could have computed and whose known writer does not
/// explain a read of it: the read came before that write, or after the value was overwritten. If there is neither,
/// drops the write.
fn guess_computed_writes(operations: &mut [Operation]) {
    if !all_steps(operations).any(is_computed) {
        return;
    }
    let known = operations.to_vec();
    let uses = Uses::of(&known);
    let mut unexplained: BTreeSet<&KeyValue> =
        uses.readers.keys().filter(|value| !uses.writers.contains_key(*value)).collect();
    for operation in operations.iter_mut() {
        let Value::Array(steps) = &mut operation.asked else { continue };
        steps.retain_mut(|step| {
            if !is_computed(step) {
                return true;
            }
            let (key, added) = (step[1].to_string(), step[2].take().as_i64());
            if operation.outcome == OpStatus::Ok {
                return true;
            }
            let is_here = |(of, _): &&KeyValue| *of == key;
            // The known value from which this write's increment would produce `value`.
            let source = |(_, value): &KeyValue| {
                let before = (key.clone(), value.parse::<i64>().ok()?.checked_sub(added?)?.to_string());
                let is_known = uses.readers.contains_key(&before) || uses.writers.contains_key(&before);
                (is_known || before.1 == "0").then_some(before)
            };
            let is_doubtful = |value: &&KeyValue| {
                source(value).is_some_and(|source| {
                    uses.is_read_too_early(value) || uses.is_read_too_late(value, &source)
                })
            };
            let open = || unexplained.iter().copied().filter(is_here);
            let shared =
                uses.readers.keys().filter(|_| operation.outcome == OpStatus::Unknown).filter(is_here);
            let found = open()
                .filter(|value| source(value).is_some())
                .chain(open())
                .chain(shared.filter(is_doubtful))
                .next();
            let Some(found) = found else { return false };
            unexplained.remove(found);
            step[2] = found.1.as_str().into();
            true
        });
    }
}
