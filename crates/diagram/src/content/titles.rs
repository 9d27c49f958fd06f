//! One sentence for an event or a message, for tooltips and screen readers.

use lightcone_sim::ids::{EventId, MsgId, TimerId};
use lightcone_sim::order::Key;
use lightcone_sim::session::Session;
use lightcone_sim::trace::{Cause, EventKind, EventRecord, FateKind, Trace};

use crate::content::names::name_of;

/// Whether the last crash up to event `index` wiped the disk.
pub(crate) fn lost_its_disk(trace: &Trace, lane: usize, index: u32) -> bool {
    let Some((_, line)) = trace.lanes().nth(lane) else { return false };
    let before = &line.events[..(index as usize).min(line.events.len())];
    let crash = before.iter().rev().find(|event| matches!(event.kind, EventKind::Crash | EventKind::Amnesia));
    crash.is_some_and(|event| event.kind == EventKind::Amnesia)
}

pub(crate) fn title(session: &dyn Session, trace: &Trace, id: EventId, event: &EventRecord) -> String {
    let node = id.node;
    if let Some(words) = session.words(id) {
        let host = name_of(session.scenario(), node);
        return format!("{host}:{}: {words}, at {}", id.index, trace.when(event.key.at));
    }
    let what = match (event.kind, event.cause) {
        (EventKind::Message, Cause::Message(message)) => {
            let content = session.message(message);
            format!(
                "{node} got {} from {}",
                content.map(|content| content.label).unwrap_or_default(),
                message.node
            )
        }
        (EventKind::Timer, Cause::Timer(seq)) => {
            let timer = session.timer(TimerId { node, seq });
            format!("{node}: {}", timer.unwrap_or_default())
        }
        (EventKind::Op, Cause::Op(place)) => {
            let op = trace.lane(node).and_then(|lane| lane.ops.get(place as usize));
            format!("{node} calls {}", op.and_then(|op| session.op(op.id)).map(|op| op.0).unwrap_or_default())
        }
        (EventKind::Crash, _) => format!("{node} crashes; its disk stays"),
        (EventKind::Cut, _) => format!("{node} no longer hears some nodes"),
        (EventKind::Heal, _) => format!("{node} hears some nodes again"),
        (EventKind::Byzantine, _) => format!("{node} turns byzantine: it may send false messages"),
        (kind, _) => match kind.in_words() {
            Some((what, _)) => format!("{node}{what}"),
            None => format!("{node}: {}", kind.name()),
        },
    };
    let by_chance = if event.cause == Cause::Chance { " (by chance)" } else { "" };
    format!("{id}: {what}{by_chance}, at {}", trace.when(event.key.at))
}

pub(crate) fn describe_event(session: &dyn Session, id: EventId) -> Option<String> {
    let trace = session.trace();
    let event = trace.event(id)?;
    let name = |node| name_of(session.scenario(), node);
    let title = title(session, trace, id, event);
    // Move the id to the end, since it is the least informative part.
    let title = title.split_once(": ").map_or(title.as_str(), |(_, rest)| rest);
    let sends: Vec<String> = trace
        .sends(id)
        .filter_map(|seq| {
            let message = MsgId::new(id.node, seq);
            let to = trace.message(message)?.to;
            Some(format!("{} to {}", session.message(message)?.label, name(to)))
        })
        .collect();
    let role = trace.status(id.node, event.key).map(|status| session.role_words(status));
    let role = role.map_or(String::new(), |role| format!(", {role}"));
    let sends = match sends.as_slice() {
        [] => String::new(),
        some => format!(". Sends {}", some.join(", ")),
    };
    Some(format!("{title}{role}{sends}. Event {id}"))
}

pub(crate) fn describe_message(session: &dyn Session, id: MsgId, until: Key) -> Option<String> {
    let record = session.trace().message(id)?;
    let name = |node| name_of(session.scenario(), node);
    let what = session.message(id).map(|content| content.label).unwrap_or_default();
    let fate = match record.fate_at(until.instant()) {
        _ if record.is_held() => "held back".to_owned(),
        FateKind::InFlight => "under way".to_owned(),
        FateKind::Delivered => format!("arrives at {}", record.fate.at.0),
        FateKind::Dropped => "lost".to_owned(),
        FateKind::Cut => "cut off".to_owned(),
        FateKind::ToCrashed => format!("arrives at {}, where nobody is up", record.fate.at.0),
    };
    let (from, to) = (name(id.node), name(record.to));
    Some(format!("{what}, from {from} to {to}, sent at {}, {fate}. Message {id}", record.sent.0))
}
