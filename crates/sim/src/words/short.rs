//! Describes an event in a few words: its node and its *trigger*, such as the message received or the timer that fired.

use super::name;
use crate::ids::{EventId, MsgId, TimerId};
use crate::protocol::program;
use crate::trace::{Cause, EventKind, EventRecord};
use crate::{Action, Ns, Session};

/// The context in which an event's trigger is shown, which decides its wording.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Style {
    Title,
    /// In running text, where a message's or timer's label needs quotation marks.
    Prose,
    /// In a tooltip. Every mark of a picture has one, so building the text must not replay the step.
    Tooltip,
}

/// Names an event by its trigger: `D got vote? 2 from A`. Empty if the run has no such event.
pub fn title(session: &dyn Session, id: EventId) -> String {
    session.trace().event(id).map_or_else(String::new, |event| trigger(session, id, event, Style::Title))
}

/// An event's id, trigger and exact time. Empty if the run has no such event.
pub fn tooltip(session: &dyn Session, id: EventId) -> String {
    let Some(event) = session.trace().event(id) else { return String::new() };
    let node =
        if session.words(id).is_some() { name(session.scenario(), id.node) } else { id.node.to_string() };
    format!("{node}:{}: {}", id.index, timed_trigger(session, id, event))
}

/// Returns a text such as `4.973 s early` if the script fires a program's timer before it is due. `None` for compiled
/// protocols, runs with a hold-all period and runs of moves: there, firing a timer early sets up a scene and is not a
/// fault.
pub fn earliness(session: &dyn Session, id: EventId) -> Option<String> {
    let trace = session.trace();
    let event = trace.event(id)?;
    let Cause::Timer(seq) = event.cause else { return None };
    program::source(session.scenario())
        .filter(|_| trace.held_spans().is_empty() && trace.features().reports_early_timers)?;

    let timer = TimerId { node: id.node, seq };
    let due = Some(trace.timer(timer)?.natural.0).filter(|&due| event.at() < due && due < Ns::NEVER)?;
    let is_forced = session.scenario().script.iter().any(|entry| entry.action == Action::Fire { timer });
    is_forced.then(|| format!("{} early", Ns::ms(due.since(event.at()).0.div_ceil(1_000_000))))
}

pub(super) fn timed_trigger(session: &dyn Session, id: EventId, event: &EventRecord) -> String {
    let at = session.trace().when(event.at());
    if let Some(words) = session.words(id) {
        return format!("{words}, at {at}");
    }

    let meaning = match event.kind {
        EventKind::Crash => "; its disk stays",
        EventKind::Byzantine => ": it may send false messages",
        _ => "",
    };
    let by_chance = if event.cause == Cause::Chance { " (by chance)" } else { "" };
    format!("{}{meaning}{by_chance}, at {at}", trigger(session, id, event, Style::Tooltip))
}

pub(super) fn trigger(session: &dyn Session, id: EventId, event: &EventRecord, style: Style) -> String {
    let scenario = session.scenario();
    let node = name(scenario, id.node);
    if let Some(words) = session.words(id) {
        return format!("{node}: {words}");
    }

    match (event.kind, event.cause) {
        (EventKind::Message, Cause::Message(message)) => {
            let label = label(session, message);
            let label = if style == Style::Prose { quoted(label) } else { label };
            format!("{node} got {label} from {}", name(scenario, message.node))
        }
        (EventKind::Timer, Cause::Timer(seq)) => {
            let timer = session.simulation().timer(TimerId { node: id.node, seq }).unwrap_or_default();
            if let Some(early) = earliness(session, id) {
                return format!("{node}'s timer {} fires {early}", quoted(timer));
            }
            match style {
                // Quote the timer's name. In running text, "A: no leader" would read as a fact, but it is only A's
                // suspicion.
                Style::Prose => format!("{node}'s timer {} fires", quoted(timer)),
                Style::Title | Style::Tooltip => format!("{node}: {timer}"),
            }
        }
        (EventKind::Op, Cause::Op(index)) => {
            let call = session.trace().lane(id.node).and_then(|lane| lane.ops.get(index as usize));
            let (request, _) = call.and_then(|call| session.call_words(call.id)).unwrap_or_default();
            format!("{node} calls {}", scenario.named_of_all(request))
        }
        (EventKind::Cut, _) => format!("{node} no longer hears {}", link_senders(session, id, event)),
        (EventKind::Heal, _) => format!("{node} hears {} again", link_senders(session, id, event)),
        (EventKind::Written, _)
            if style != Style::Tooltip
                && let Some(fields) = written_fields(session, id) =>
        {
            format!("{node}'s disk has written {fields}")
        }
        (kind, _) => match kind.in_words() {
            Some((deed, _)) => format!("{node}{deed}"),
            None => format!("{node}: {}", kind.name()),
        },
    }
}

pub(super) fn label(session: &dyn Session, id: MsgId) -> String {
    session.message(id).map_or_else(|| id.to_string(), |view| view.label)
}

pub(super) fn quoted(label: String) -> String {
    if label.starts_with('“') { label } else { format!("“{label}”") }
}

/// Lists the senders whose links to the event's node are cut or healed at the event.
fn link_senders(session: &dyn Session, id: EventId, event: &EventRecord) -> String {
    let cuts = session.trace().cuts.iter().filter(|cut| {
        let edge = if event.kind == EventKind::Cut { cut.from } else { cut.to };
        cut.receiver == id.node && edge == event.key.instant()
    });
    cuts.map(|cut| name(session.scenario(), cut.sender)).collect::<Vec<_>>().join(", ")
}

/// The fields on a node's disk that an event changes, if the protocol shows any of them.
fn written_fields(session: &dyn Session, id: EventId) -> Option<String> {
    let view = |index| session.node(id.node, session.trace().event(EventId { index, ..id })?.key)?.view;
    let (before, after) = (view(id.index - 1)?, view(id.index)?);

    let changed = after.fields.iter().filter(|field| field.durable && !before.fields.contains(field));
    let names: Vec<&str> = changed.map(|field| field.name).collect();
    (!names.is_empty()).then(|| names.join(", "))
}
