//! The merged state of the CRDTs of Shapiro et al., and of versions with vectors.

use std::collections::BTreeMap;

use itertools::Itertools;

use super::task::{Task, names, numbers, words};

/// An operation during the partition.
struct Op<'a> {
    replica: &'a str,
    verb: &'a str,
    value: &'a str,
}

fn ops<'a>(task: &'a Task<'_>) -> Vec<Op<'a>> {
    let mut ops = Vec::<Op<'_>>::new();
    let (mut replica, mut verb) = ("", "");
    for (word, next) in words(task.given.split_once("partition").unwrap().1).into_iter().tuple_windows() {
        match word {
            "A" | "B" => replica = word,
            "adds" | "removes" | "writes" | "then" => {
                verb = if word == "then" { verb } else { word };
                let value = if next == "it" { ops.last().unwrap().value } else { next };
                ops.push(Op { replica, verb, value });
            }
            _ => {}
        }
    }
    ops
}

pub fn crdt(task: &Task<'_>) -> String {
    if task.heading.contains("counter") {
        let entries = numbers(&task.given);
        let (one, other) = entries.split_at(entries.len() / 2);
        return one.iter().zip(other).map(|(one, other)| one.max(other)).sum::<i64>().to_string();
    }

    let ops = ops(task);
    if task.heading.contains("register") {
        // A replica's Lamport time rises by one with each write.
        let writes = ops.iter().into_group_map_by(|op| op.replica);
        let latest = writes.values().map(Vec::len).max().unwrap();
        let kept = writes.values().filter(|own| task.heading.contains("multi-value") || own.len() == latest);
        return kept.map(|own| own.last().unwrap().value).join("; ");
    }

    let is_removed = |value: &str| ops.iter().any(|op| op.verb == "removes" && op.value == value);
    let is_added_last = |value: &str, replica| {
        ops.iter().rfind(|op| op.replica == replica && op.value == value).is_some_and(|op| op.verb == "adds")
    };
    // Only its own replica has seen an add during the partition, so only that one can remove its tag.
    let has_new_tag = |value: &str| is_added_last(value, "A") || is_added_last(value, "B");
    let remains =
        |value: &&str| !is_removed(value) || task.heading.contains("observed") && has_new_tag(value);

    let initial = words(task.after("hold ")).into_iter().filter(|word| *word != "and");
    initial.chain(ops.iter().map(|op| op.value)).filter(remains).join("; ")
}

pub fn siblings(task: &Task<'_>) -> String {
    let versions = task.given.split('}').filter_map(|text| text.split_once('{')).map(|(before, vector)| {
        let entries: BTreeMap<_, _> = names(vector).into_iter().zip(numbers(vector)).collect();
        (words(before).pop().unwrap(), entries)
    });
    let versions = versions.collect_vec();

    let is_replaced = |old: &BTreeMap<char, i64>| {
        versions
            .iter()
            .any(|(_, new)| new != old && old.iter().all(|(node, count)| new.get(node) >= Some(count)))
    };
    versions.iter().filter(|(_, vector)| !is_replaced(vector)).map(|(value, _)| value).join("; ")
}
