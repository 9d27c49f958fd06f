//! Reports how faults affected messages. A run in which no message was affected says nothing about fault tolerance.

use super::{moment, spread, story};
use crate::options::Nemesis;
use crate::record::{Ending, Fate, Fault, FaultKind, Loss, Message, Nanos, Record};

/// The minimum delay that `reorder` adds.
const MIN_DETOUR: Nanos = 1_000_000;

fn nemesis(fault: &Fault) -> Nemesis {
    match fault.kind {
        FaultKind::Partition { shape: "one-way", .. } => Nemesis::OneWay,
        FaultKind::Partition { .. } => Nemesis::Partition,
        FaultKind::Kill(_) => Nemesis::Kill,
        FaultKind::Pause(_) => Nemesis::Pause,
        FaultKind::Loss(_) => Nemesis::Loss,
        FaultKind::Duplicate(_) => Nemesis::Duplicate,
        FaultKind::Reorder(_) => Nemesis::Reorder,
    }
}

/// Whether a fault affected a message. The journal does not record why a message was late, so `reorder` counts every
/// late one.
fn touches(record: &Record, fault: &Fault, message: &Message) -> bool {
    let &Message { src, dest, sent, fate, .. } = message;
    match (&fault.kind, fate) {
        (FaultKind::Partition { cut, .. }, Fate::Lost(at, Loss::Partition)) => {
            fault.is_active(at) && cut.contains(&(src, dest))
        }
        (FaultKind::Kill(nodes), Fate::Lost(at, Loss::Down))
        | (FaultKind::Pause(nodes), Fate::Delivered(at)) => fault.is_active(at) && nodes.contains(&dest),
        (FaultKind::Loss(_), Fate::Lost(at, Loss::Random)) => fault.is_active(at),
        (FaultKind::Duplicate(_), _) => fault.is_active(sent) && message.copy_delivered.is_some(),
        (FaultKind::Reorder(share), Fate::Delivered(at)) => {
            let latency = record.test.latency.as_nanos() as Nanos;
            *share > 0.0 && fault.is_active(sent) && at.saturating_sub(sent) >= latency + MIN_DETOUR
        }
        _ => false,
    }
}

/// Summarises the number of faults and of lost messages between nodes. Returns `None` if there were no faults.
pub(super) fn losses(record: &Record) -> Option<String> {
    let lost = record.between_nodes().filter(|(_, it)| matches!(it.fate, Fate::Lost(..))).count();
    let (faults, all) = (record.faults.len(), record.between_nodes().count());
    let first = if record.journal.omitted() > 0 { "the first " } else { "" };
    (faults > 0).then(|| format!("{faults}, with {lost} of {first}{all} messages between nodes lost"))
}

/// Returns a warning for each requested nemesis that affected no message, followed by a line of advice.
pub(super) fn without_effect(record: &Record) -> Vec<String> {
    if record.ending != Ending::Finished || record.journal.omitted() > 0 {
        return Vec::new();
    }
    let has_effect = |fault: &Fault| match nemesis(fault) {
        Nemesis::Kill | Nemesis::Pause => record.journal.messages.iter().any(|it| touches(record, fault, it)),
        _ => record.between_nodes().any(|(_, it)| touches(record, fault, it)),
    };
    let sentence = |kind: Nemesis| {
        let effect = match kind {
            Nemesis::Partition | Nemesis::OneWay => "cut",
            Nemesis::Kill | Nemesis::Loss => "lost",
            Nemesis::Pause | Nemesis::Reorder => "delayed",
            Nemesis::Duplicate => "copied",
        };
        format!(
            "No message was {effect} by `--nemesis {}`, so this run says little about that fault.",
            kind.name()
        )
    };
    let requested =
        Nemesis::ALL.into_iter().filter(|kind| record.test.nemeses.iter().any(|name| name == kind.name()));
    let idle =
        requested.filter(|&kind| !record.faults.iter().any(|it| nemesis(it) == kind && has_effect(it)));
    let mut lines: Vec<String> = idle.map(sentence).collect();
    let advice = match record.between_nodes().next() {
        Some(_) => "Faults are drawn at random: try --test-count 5, or a shorter --nemesis-interval.",
        None => "The nodes sent each other nothing, and faults of the network spare clients and services.",
    };
    if !lines.is_empty() {
        lines.push(advice.to_owned());
    }
    lines
}

pub(super) fn lost(record: &Record, message: &Message) -> String {
    let (src, dest) = (record.name(message.src), record.name(message.dest));
    format!(
        "{src} sent a message to {dest} at {}, but {}.",
        moment(message.sent),
        spread::loss(record, message)
    )
}

pub(super) fn behind(record: &Record, message: &Message) -> Option<String> {
    record.faults.iter().find(|fault| touches(record, fault, message)).map(|fault| meanwhile(record, fault))
}

pub(super) fn meanwhile(record: &Record, fault: &Fault) -> String {
    let until = fault.until.map_or("the end".to_owned(), moment);
    format!("Meanwhile, from {} to {until}: {}.", moment(fault.from), story::fault(record, &fault.kind))
}
