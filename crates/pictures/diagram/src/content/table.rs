//! The event table: a one-sentence row for each event of a run, and row filters.

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::recorded::reports_error;
use lightcone_sim::trace::{EventKind, Trace};
use lightcone_sim::{NodeId, Session, words};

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
    let span = session.spans().span(id).unwrap_or_default();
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
            && (text.is_empty()
                || words::sentence(session, *id, known_until).to_ascii_lowercase().contains(&text))
    };
    trace.order()[..trace.count_until(until)].iter().copied().filter(is_match).collect()
}
