//! The event table: a one-sentence row for each event of a run, and row filters.

use lightcone_sim::ids::{EventId, MsgId, NodeId, TimerId};
use lightcone_sim::order::Key;
use lightcone_sim::recorded::reports_error;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;
use lightcone_sim::trace::{Cause, EventKind, FateKind, Trace};

use crate::content::names::name_of;

/// The event categories to filter by, as (name, event kinds).
pub const SORTS: [(&str, &[EventKind]); 7] = [
    ("message", &[EventKind::Message]),
    ("timer", &[EventKind::Timer]),
    ("call", &[EventKind::Op]),
    ("start", &[EventKind::Boot, EventKind::Recover]),
    ("fault", NODE_FAULTS.0.split_at(NODE_FAULTS.1).0),
    ("link", &[EventKind::Cut, EventKind::Heal]),
    ("local", &[EventKind::Local, EventKind::Written]),
];

/// The kinds of events that are faults of a node, and their number. The rest of the array is padding.
const NODE_FAULTS: ([EventKind; EventKind::ALL.len()], usize) = {
    let mut faults = [EventKind::Crash; EventKind::ALL.len()];
    let (mut index, mut count) = (0, 0);
    while index < EventKind::ALL.len() {
        if EventKind::ALL[index].is_node_fault() {
            faults[count] = EventKind::ALL[index];
            count += 1;
        }
        index += 1;
    }
    (faults, count)
};

/// An event filter. The default matches every event.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Filter {
    /// A case-insensitive substring of the event's sentence.
    pub text: String,
    pub node: Option<NodeId>,
    /// The category, as an index into `SORTS`.
    pub sort: Option<usize>,
}

impl Filter {
    /// Whether an event matches the filter's node and category. Ignores `text`.
    pub fn takes(&self, trace: &Trace, id: EventId) -> bool {
        let kinds = self.sort.and_then(|sort| SORTS.get(sort)).map(|(_, kinds)| kinds);
        self.node.is_none_or(|node| node == id.node)
            && kinds.is_none_or(|kinds| trace.event(id).is_some_and(|event| kinds.contains(&event.kind)))
    }
}

/// Whether an event of a log is an error. A tracing span is judged by its status, and any other event by its text.
pub fn is_error(session: &dyn Session, id: EventId) -> bool {
    let span = session.span(id).unwrap_or_default();
    span.failed
        || span.lasted.is_none()
            && !session.trace().is_sketch()
            && session.words(id).is_some_and(reports_error)
}

pub fn sort_of(kind: EventKind) -> &'static str {
    SORTS.iter().find(|(_, kinds)| kinds.contains(&kind)).map_or("", |(name, _)| name)
}

/// The events up to `until` that match `filter`, in order. Message fates are as of `known_until`.
pub fn events(session: &dyn Session, filter: &Filter, until: Key, known_until: Key) -> Vec<EventId> {
    let trace = session.trace();
    let text = filter.text.trim().to_ascii_lowercase();
    let is_match = |id: &EventId| {
        filter.takes(trace, *id)
            && (text.is_empty() || sentence(session, *id, known_until).to_ascii_lowercase().contains(&text))
    };
    trace.order()[..trace.count_until(until)].iter().copied().filter(is_match).collect()
}

/// A short title for an event, such as `D got vote? 2 from A`. Like the title of its explanation, but with display
/// names, and cheaper for messages, timers and calls.
pub fn title(session: &dyn Session, id: EventId) -> String {
    let trace = session.trace();
    let Some(event) = trace.event(id) else { return String::new() };
    let name = |node| name_of(session.scenario(), node);
    let own = name(id.node);
    if let Some(words) = session.words(id) {
        return [&own, ": ", words].concat();
    }
    match event.cause {
        Cause::Message(message) => {
            let label = session.message(message).map(|content| content.label).unwrap_or_default();
            [&own, " got ", &label, " from ", &name(message.node)].concat()
        }
        Cause::Timer(seq) => {
            let what = session.timer(TimerId { node: id.node, seq }).unwrap_or_default();
            [&own, ": ", &what].concat()
        }
        Cause::Op(place) => {
            let op = trace.lane(id.node).and_then(|lane| lane.ops.get(place as usize));
            let request = op.and_then(|op| session.op(op.id)).map(|(request, _)| request).unwrap_or_default();
            [&own, " calls ", &request].concat()
        }
        Cause::Start | Cause::Entry(_) | Cause::Chance | Cause::Local | Cause::Write(_) => {
            let title = session.explain(id).unwrap_or_default().title;
            let rest = title.strip_prefix(&id.node.to_string()).unwrap_or(&title);
            [&own, rest].concat()
        }
    }
}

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
        let to = [&name_of(session.scenario(), record.to), fate].concat();
        match sent.iter_mut().find(|(label, _)| *label == view.label) {
            Some((_, all)) => all.push_str(&[", ", &to].concat()),
            None => sent.push((view.label, to)),
        }
    }
    let mut text = title(session, id);
    if let Some(span) = wait_before(trace, id) {
        text.push_str(&format!(", which waited {span}"));
    }
    for (place, (label, to)) in sent.iter().enumerate() {
        text.push_str(&[if place == 0 { "; sends " } else { "; " }, label, " to ", to].concat());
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
