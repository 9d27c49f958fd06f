//! An event in one sentence.

use super::{Names, name, title};
use crate::ids::{EventId, MsgId, OpId};
use crate::order::Key;
use crate::scenario::Entry;
use crate::trace::{Cause, EventKind, EventRecord, FateKind, Trace};
use crate::{Action, Ns, Session};

/// Describes an event and its sends: `D: election timeout; sends vote? 2 to A, B (lost), C`.
pub fn sentence(session: &dyn Session, id: EventId, known_until: Key) -> String {
    let trace = session.trace();
    // A message sent to several nodes is listed once.
    let mut sent: Vec<(String, String)> = Vec::new();
    for seq in trace.sends(id) {
        let message = MsgId::new(id.node, seq);
        let (Some(record), Some(view)) = (trace.message(message), session.message(message)) else { continue };
        let fate = match record.fate_at(known_until.instant()) {
            FateKind::InFlight | FateKind::Delivered => "",
            FateKind::Dropped if trace.replaced_by(message).is_some() => " (altered)",
            FateKind::Dropped => " (lost)",
            FateKind::Cut => " (cut off)",
            FateKind::ToCrashed => " (is down)",
        };
        let to = [&name(session.scenario(), record.to), fate].concat();
        match sent.iter_mut().find(|(label, _)| *label == view.label) {
            Some((_, all)) => all.push_str(&[", ", &to].concat()),
            None => sent.push((view.label, to)),
        }
    }

    let mut text = title(session, id);
    if let Some(span) = wait_before(trace, id) {
        text.push_str(&format!(", which waited {span}"));
    }
    for (index, (label, to)) in sent.iter().enumerate() {
        text.push_str(&[if index == 0 { "; sends " } else { "; " }, label, " to ", to].concat());
    }
    if trace.begins_write(id) {
        text.push_str("; begins a write to disk");
    } else if trace.loses_write(id) {
        text.push_str("; the write under way is lost");
    }
    text
}

/// The time that the event's message waited at a paused or busy node, rounded down to ms. `None` if under 1 ms.
fn wait_before(trace: &Trace, id: EventId) -> Option<Ns> {
    let event = trace.event(id)?;
    let Cause::Message(message) = event.cause else { return None };
    let (arrived, _) = trace.message(message)?.waits_from()?;
    Some(Ns::ms(event.at().since(arrived).0 / 1_000_000)).filter(|&span| span > Ns::ZERO)
}

/// One line on an event: the script entry that caused it, its first note if that has at most `max_chars` characters, or
/// else its [`title`].
pub fn decision(session: &dyn Session, id: EventId, max_chars: usize) -> String {
    let Some(event) = session.trace().event(id) else { return String::new() };
    if is_blank(session, id) {
        return format!("{} takes a step", name(session.scenario(), id.node));
    }

    match scripted(session, event) {
        Some(Scripted::Begins(action)) => action.sentence(&Names(session)),
        Some(Scripted::PartitionEnds) => "The partition heals".to_owned(),
        Some(Scripted::CrashInside(_)) | None => {
            let note = session.explain(id).and_then(|explained| explained.notes.into_iter().next());
            note.filter(|note| note.chars().count() <= max_chars).unwrap_or_else(|| title(session, id))
        }
    }
}

/// The role that an event plays in the script entry that caused it, such as beginning its action or ending a partition.
pub(super) enum Scripted<'a> {
    Begins(&'a Action),
    PartitionEnds,
    /// The step that the crash interrupts.
    CrashInside(EventId),
}

pub(super) fn scripted<'a>(session: &'a dyn Session, event: &EventRecord) -> Option<Scripted<'a>> {
    let is_cause = |entry: &&Entry| event.cause == Cause::Entry(entry.id);
    let entry = session.scenario().script.iter().find(is_cause)?;
    match entry.action {
        Action::Partition { .. } if event.kind == EventKind::Heal => Some(Scripted::PartitionEnds),
        Action::CrashInside { event, .. } => Some(Scripted::CrashInside(event)),
        _ => (entry.at == event.at()).then_some(Scripted::Begins(&entry.action)),
    }
}

/// Whether this is a sketch's event with no label, message or call.
pub fn is_blank(session: &dyn Session, id: EventId) -> bool {
    let trace = session.trace();
    let mut calls = trace.lane(id.node).into_iter().flat_map(|lane| &lane.ops);
    trace.is_sketch()
        && trace.event(id).is_some_and(|event| event.kind == EventKind::Local)
        && session.caption(id).is_none()
        && trace.sends(id).is_empty()
        && !calls.any(|call| call.invoked == id.index || call.returned == Some(id.index))
}

/// One sentence for a call's start, and one for its answer if it has returned.
pub fn call(session: &dyn Session, id: OpId) -> Option<(String, Option<String>)> {
    let client = name(session.scenario(), id.client);
    let (request, answer) = session.call_words(id)?;
    let end = answer.map(|answer| format!("{client} gets “{answer}” for “{request}”"));
    Some((format!("{client} calls “{request}”"), end))
}
