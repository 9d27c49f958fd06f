//! The selection: an event or a message to inspect.

use lightcone_sim::ids::{EntryId, EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::trace::{Cause, Trace};
use lightcone_sim::{NodeId, Session};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pick {
    Event(EventId),
    /// A message, or a copy of one.
    Message(MsgId),
}

impl Pick {
    /// Translates this selection to `trace`, which may be only the part of the run that one node can know. `None` if
    /// that part lacks the mark.
    pub fn in_sight(self, trace: &Trace) -> Option<Pick> {
        match self {
            Pick::Event(id) => trace.id_in_sight(id).map(Pick::Event),
            Pick::Message(id) => trace.message(id).map(|_| self),
        }
    }

    /// The inverse of [`Pick::in_sight`].
    pub fn in_run(self, trace: &Trace) -> Option<Pick> {
        if let Pick::Event(id) = self { trace.id_in_run(id).map(Pick::Event) } else { Some(self) }
    }

    /// The event's node, or the message's sender.
    pub fn node(self) -> NodeId {
        match self {
            Pick::Event(id) => id.node,
            Pick::Message(id) => id.node,
        }
    }

    /// Parses an event id such as `C:4`, or a message id such as `C#7`.
    pub(crate) fn parse(name: &str) -> Option<Pick> {
        let message = || name.parse().ok().map(Pick::Message);
        name.parse().ok().map(Pick::Event).or_else(message)
    }

    /// The view option that opens a document with this selection.
    pub fn option(self) -> (String, serde_json::Value) {
        let name = match self {
            Pick::Event(id) => id.to_string(),
            Pick::Message(id) => id.to_string(),
        };
        ("pick".to_owned(), name.into())
    }

    pub fn exists(self, trace: &Trace) -> bool {
        match self {
            Pick::Event(id) => trace.event(id).is_some(),
            Pick::Message(id) => trace.message(id).is_some(),
        }
    }

    /// Whether the id refers to the same event or message in both traces. An edit can reassign ids.
    pub fn is_same(self, before: &Trace, after: &Trace) -> bool {
        match self {
            Pick::Event(id) => {
                let of = |trace: &Trace| trace.event(id).map(|event| (event.at(), event.kind, event.cause));
                of(before) == of(after)
            }
            Pick::Message(id) => {
                let of = |trace: &Trace| trace.message(id).map(|message| (message.sent.0, message.to));
                of(before) == of(after)
            }
        }
    }

    /// Returns an event's first sent message, or the event that handled a message.
    pub fn effect(self, trace: &Trace) -> Option<Pick> {
        match self {
            Pick::Event(id) => trace.sends(id).next().map(|seq| Pick::Message(MsgId::new(id.node, seq))),
            Pick::Message(id) => {
                let record = trace.message(id).filter(|record| record.fate.event > 0)?;
                Some(Pick::Event(EventId { node: record.to, index: record.fate.event }))
            }
        }
    }

    /// For an event, returns the message that it handled or the event that set its timer. For a message, returns the
    /// sending event.
    pub fn cause(self, trace: &Trace) -> Option<Pick> {
        match self {
            Pick::Event(id) => match trace.event(id)?.cause {
                Cause::Message(message) => Some(Pick::Message(message)),
                _ => trace.cause(id).map(Pick::Event),
            },
            Pick::Message(_) => self.event(trace).map(Pick::Event),
        }
    }

    /// The script entry that caused the selected event, such as a crash.
    pub fn fault(self, session: &dyn Session) -> Option<EntryId> {
        let Pick::Event(id) = self else { return None };
        let cause = session.trace().event(id)?.cause;
        session.scenario().script.iter().map(|entry| entry.id).find(|&entry| cause == Cause::Entry(entry))
    }

    pub fn happened(self, trace: &Trace, now: Key) -> bool {
        match self {
            Pick::Event(id) => trace.event(id).is_some_and(|event| event.key <= now),
            Pick::Message(id) => trace.message(id).is_some_and(|message| message.sent <= now.instant()),
        }
    }

    /// Returns the event itself, or the event that sent the message.
    pub fn event(self, trace: &Trace) -> Option<EventId> {
        match self {
            Pick::Event(id) => Some(id),
            Pick::Message(id) => {
                trace.message(id).map(|message| EventId { node: id.node, index: message.event })
            }
        }
    }
}
