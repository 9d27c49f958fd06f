//! Describes transactions in sentences. `T4` is the operation whose `index` is 4.

use serde_json::Value;

use super::facts::{Facts, Read, Version};
use super::graph::Certainty;
use super::transcript::Access;
use crate::judge::BadHistory;
use crate::model::Data;
use crate::verdict::{Edge, Relation};

/// The number of trailing elements shown of a long list.
const MAX_SHOWN_ELEMENTS: usize = 6;

pub(super) fn name(facts: &Facts<'_>, transaction: u32) -> String {
    format!("T{}", facts.history.operations[transaction as usize].index)
}

pub(super) fn names(facts: &Facts<'_>, transactions: &[u32]) -> String {
    let names: Vec<String> = transactions.iter().map(|&transaction| name(facts, transaction)).collect();
    join_with_and(&names)
}

fn join_with_and(words: &[String]) -> String {
    match words {
        [] => String::new(),
        [one] => one.clone(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}

pub(super) fn number(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

fn value(facts: &Facts<'_>, value: &Value) -> String {
    let text = facts.notation.show(value);
    if text.chars().count() > 24 { text.chars().take(23).chain(['…']).collect() } else { text }
}

/// Formats a read's result: `x = 1`, `x = [1 2 3]`, `x as it was at the beginning`.
fn read(facts: &Facts<'_>, key: u32, list: &[Value]) -> String {
    let name = &facts.keys[key as usize];
    if facts.data == Data::RwRegister {
        let found = list.first().map(|found| format!("{name} = {}", value(facts, found)));
        return found.unwrap_or_else(|| format!("{name} as it was at the beginning"));
    }
    let left_out = list.len().saturating_sub(MAX_SHOWN_ELEMENTS);
    let elements: Vec<String> = list[left_out..].iter().map(|element| value(facts, element)).collect();
    format!("{name} = [{}{}]", if left_out > 0 { "… " } else { "" }, elements.join(" "))
}

/// Formats the values that a transaction wrote to a key: `1 and 2`. For a register, shows only the last.
fn written(facts: &Facts<'_>, transaction: u32, key: u32) -> String {
    let steps = facts.steps[transaction as usize].iter().filter(|step| step.key == key);
    let values = steps.filter_map(|step| {
        if let Access::Write(written) = step.access { Some(value(facts, written)) } else { None }
    });
    let values: Vec<String> = values.collect();
    let shown = if facts.data == Data::ListAppend { MAX_SHOWN_ELEMENTS } else { 1 };
    join_with_and(&values[values.len().saturating_sub(shown)..])
}

fn describe_write(facts: &Facts<'_>, transaction: u32, key: u32) -> String {
    let (name, values) = (&facts.keys[key as usize], written(facts, transaction, key));
    match facts.data {
        Data::ListAppend => format!("appended {values} to {name}"),
        _ => format!("wrote {name} = {values}"),
    }
}

fn read_at(facts: &Facts<'_>, key: u32, transaction: u32, step: u32) -> String {
    match facts.steps[transaction as usize].get(step as usize).map(|step| step.access) {
        Some(Access::Read(list)) => read(facts, key, list),
        _ => facts.keys[key as usize].to_string(),
    }
}

/// Formats one of `reader`'s reads of `key`. If `is_its`, picks a read that returned `writer`'s version; otherwise,
/// picks one that returned a different version.
fn read_of(facts: &Facts<'_>, key: u32, reader: u32, writer: u32, is_its: bool) -> String {
    let versions = &facts.versions[key as usize];
    let mut reads = versions.reads.iter().filter(|read| read.reader == reader);
    let found = reads.find(|read| (versions.writer(read.version) == Some(writer)) == is_its);
    found.map_or_else(|| facts.keys[key as usize].to_string(), |read| read_at(facts, key, reader, read.step))
}

pub(super) fn edge(
    facts: &Facts<'_>,
    relation: Relation,
    key: u32,
    from: u32,
    to: u32,
    certainty: Certainty,
) -> Edge {
    let (first, second) = (name(facts, from), name(facts, to));
    let text = match relation {
        Relation::WriteRead => {
            let read = read_of(facts, key, to, from, true);
            match facts.data {
                Data::ListAppend => {
                    format!(
                        "{second} read {read}, with the {} that {first} had appended",
                        written(facts, from, key)
                    )
                }
                _ => format!("{second} read {read}, which {first} had written"),
            }
        }
        Relation::ReadWrite => {
            let text = missed(facts, &first, &read_of(facts, key, from, to, false), to, key);
            if certainty == Certainty::Tried {
                format!("say {second} wrote later: then {text}")
            } else {
                text
            }
        }
        _ => {
            let text = format!(
                "{first} {} before {second} {}",
                describe_write(facts, from, key),
                describe_write(facts, to, key)
            );
            match certainty {
                Certainty::Seen => text,
                Certainty::Derived => format!("{text}: the other way round contradicts what was read"),
                Certainty::Tried => format!("say {text}"),
                Certainty::Read(reader) => {
                    let read = read_of(facts, key, reader, to, true);
                    format!("{text}: {} came after {first} and still read {read}", name(facts, reader))
                }
            }
        }
    };
    Edge { from, to, relation, key: Some(facts.keys[key as usize].clone()), text }
}

/// Describes an anti-dependency: `reader` read a key before `writer` wrote it.
fn missed(facts: &Facts<'_>, reader: &str, read: &str, writer: u32, key: u32) -> String {
    let (name, values) = (name(facts, writer), written(facts, writer, key));
    match facts.data {
        Data::ListAppend => format!("{reader} read {read}, without the {values} that {name} appended"),
        _ => format!("{reader} read {read} before {name} overwrote it with {values}"),
    }
}

pub(super) fn in_time(facts: &Facts<'_>, relation: Relation, from: u32, to: u32) -> Edge {
    let (first, second) = (name(facts, from), name(facts, to));
    let text = match relation {
        Relation::Session => {
            let process = facts.history.operations[from as usize].process as usize;
            let client = facts.history.processes.get(process).map_or("", |name| name.as_str());
            format!("client {client} had heard the end of {first} before it began {second}")
        }
        _ => format!("{first} had ended before {second} began"),
    };
    Edge { from, to, relation, key: None, text }
}

pub(super) fn overwrote(facts: &Facts<'_>, key: u32, first: &Read, second: u32) -> Edge {
    let read = read_at(facts, key, first.reader, first.step);
    let text = missed(facts, &name(facts, first.reader), &read, second, key);
    let (relation, key) = (Relation::ReadWrite, Some(facts.keys[key as usize].clone()));
    Edge { from: first.reader, to: second, relation, key, text }
}

pub(super) fn lost_update(facts: &Facts<'_>, key: u32, version: Version, one: u32, other: u32) -> String {
    let before = match facts.data {
        Data::ListAppend => "the same list".to_owned(),
        _ => {
            let writer = match version {
                Version::Of(writer) => Some(writer),
                Version::After(_) => None,
            };
            writer.map_or_else(
                || "it as it was at the beginning".to_owned(),
                |writer| format!("what {} had written", name(facts, writer)),
            )
        }
    };
    let name_of_key = &facts.keys[key as usize];
    format!(
        "{} {} and {} {}, and both had read {before}: whichever came second overwrote {name_of_key} without having seen the other's update, which is lost.",
        name(facts, one),
        describe_write(facts, one, key),
        name(facts, other),
        describe_write(facts, other, key),
    )
}

pub(super) fn internal(
    facts: &Facts<'_>,
    transaction: u32,
    key: u32,
    whole: &[Value],
    own: &[&Value],
) -> String {
    let own = own.last().map_or_else(String::new, |own| value(facts, own));
    let did = if facts.data == Data::ListAppend { "appended" } else { "wrote" };
    format!(
        "{} {did} {own} to {} and then read {}: it does not see its own write.",
        name(facts, transaction),
        facts.keys[key as usize],
        read(facts, key, whole)
    )
}

pub(super) fn not_repeated(
    facts: &Facts<'_>,
    transaction: u32,
    key: u32,
    first: &[Value],
    then: &[Value],
) -> String {
    let (first, then) = (read(facts, key, first), read(facts, key, then));
    format!("{} read {first} and later {then}: it saw a change in its midst.", name(facts, transaction))
}

pub(super) fn incompatible(
    facts: &Facts<'_>,
    key: u32,
    one: (u32, &[Value]),
    other: (u32, &[Value]),
) -> String {
    format!(
        "{} read {} and {} read {}: neither list is the beginning of the other, so no order of appends gives both.",
        name(facts, one.0),
        read(facts, key, one.1),
        name(facts, other.0),
        read(facts, key, other.1)
    )
}

pub(super) fn garbage(facts: &Facts<'_>, reader: u32, key: u32, what: &Value) -> String {
    let (reader, key) = (name(facts, reader), &facts.keys[key as usize]);
    format!("{reader} read {} in {key}, which nobody ever wrote there.", value(facts, what))
}

pub(super) fn unwritten(facts: &Facts<'_>, reader: u32, key: u32, what: &Value) -> String {
    let (reader, key) = (name(facts, reader), &facts.keys[key as usize]);
    format!("{reader} read {} in {key}, which nobody had written there by then.", value(facts, what))
}

pub(super) fn aborted(facts: &Facts<'_>, reader: u32, key: u32, what: &Value, writer: u32) -> String {
    format!(
        "{} read {} in {}, which {} had written; but {} failed, so nobody should ever see what it did.",
        name(facts, reader),
        value(facts, what),
        facts.keys[key as usize],
        name(facts, writer),
        name(facts, writer)
    )
}

pub(super) fn doubled(facts: &Facts<'_>, reader: u32, key: u32, what: &Value) -> String {
    let (reader, key) = (name(facts, reader), &facts.keys[key as usize]);
    format!("{reader} read {} twice in {key}, to which it was appended once.", value(facts, what))
}

pub(super) fn future(facts: &Facts<'_>, reader: u32, key: u32, what: &Value) -> String {
    let (reader, key) = (name(facts, reader), &facts.keys[key as usize]);
    format!("{reader} read {} in {key} before it wrote that itself.", value(facts, what))
}

pub(super) fn intermediate(facts: &Facts<'_>, reader: u32, key: u32, what: &Value, writer: u32) -> String {
    format!(
        "{} read {} in {}, which {} wrote on its way to something else: nobody should see a transaction half done.",
        name(facts, reader),
        value(facts, what),
        facts.keys[key as usize],
        name(facts, writer)
    )
}

pub(super) fn ambiguous(facts: &Facts<'_>, key: u32, what: &Value, one: u32, other: u32) -> BadHistory {
    let text = format!(
        "it writes {} to {}, as operation {} does, and somebody read it: only if written values differ does a read tell whose it saw",
        value(facts, what),
        facts.keys[key as usize],
        facts.history.operations[one as usize].index
    );
    BadHistory { index: Some(facts.history.operations[other as usize].index), text }
}

pub(super) fn is_write_skew(cycle: &[Edge]) -> bool {
    let [one, other] = cycle else { return false };
    one.relation == Relation::ReadWrite && other.relation == Relation::ReadWrite && one.key != other.key
}

/// Returns whether the cycle has two readers that each saw one of two writes and missed the other.
pub(super) fn is_long_fork(cycle: &[Edge]) -> bool {
    let relations: Vec<Relation> = cycle.iter().map(|edge| edge.relation).collect();
    let (read, missed) = (Relation::WriteRead, Relation::ReadWrite);
    relations == [read, missed, read, missed] || relations == [missed, read, missed, read]
}

/// `has_assumed_order` says that the cycle rests on an order of writes that the search tried and nobody observed.
pub(super) fn cycle(facts: &Facts<'_>, cycle: &[Edge], has_assumed_order: bool) -> String {
    let name = |transaction| name(facts, transaction);
    let of = |relation| cycle.iter().filter(move |edge| edge.relation == relation);
    let mut missed = of(Relation::ReadWrite);
    let meaning = match (missed.next(), missed.next()) {
        (None, _) if of(Relation::WriteRead).next().is_none() => {
            "Writes are mixed up: each overwrote what the one before it had written".to_owned()
        }
        (None, _) => "Each came after the one before it, and so after itself".to_owned(),
        (Some(edge), None) => {
            format!("{} missed what {} wrote, although it came after it", name(edge.from), name(edge.to))
        }
        (Some(one), _) if is_write_skew(cycle) => {
            format!(
                "Write skew: {} and {} each read what the other then changed",
                name(one.from),
                name(one.to)
            )
        }
        (Some(one), Some(other)) if is_long_fork(cycle) => {
            let (first, second) = (name(one.from), name(other.from));
            format!("Long fork: {first} and {second} saw two writes in different orders")
        }
        (Some(one), Some(other)) => format!(
            "{} missed what {} wrote, and {} what {} wrote",
            name(one.from),
            name(one.to),
            name(other.from),
            name(other.to)
        ),
    };
    let transactions: Vec<u32> = cycle.iter().map(|edge| edge.from).collect();
    let names = names(facts, &transactions);
    let tried = if has_assumed_order {
        " Nobody saw in which order all writes came; each order leads to a cycle, and this is one."
    } else {
        ""
    };
    format!(
        "{meaning}. So {names} form a cycle: each must come before the next, and the last before the first.{tried}"
    )
}
