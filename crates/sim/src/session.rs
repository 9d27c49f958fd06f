//! The object-safe facade between the generic core and whoever looks: page, command line, diagram.

use std::any::Any;

use crate::ids::{EventId, MsgId, NodeId, OpId, TimerId};
use crate::measured::Blueprint;
use crate::numbers::{Gauge, Served};
use crate::order::Key;
use crate::pictures::Picture;
use crate::promise::Promises;
use crate::protocol::{LogView, MsgView, Status, View};
use crate::scenario::Scenario;
use crate::time::{LocalNs, Ns};
use crate::trace::{Instant, Trace};

#[doc(hidden)]
pub use crate::compat::session::*;

/// One run of one scenario, whatever its protocol.
pub trait Session {
    /// The scenario.
    fn scenario(&self) -> &Scenario;

    /// What happened, up to where it has been computed.
    fn trace(&self) -> &Trace;

    /// Computes further, at most so many events. Nothing already computed changes.
    fn run_until(&mut self, until: Ns, max_events: u64) -> Progress;

    /// Itself, for those who know its protocol.
    fn as_any(&self) -> &dyn Any;

    /// A node's state at a moment.
    fn node(&self, node: NodeId, now: Key) -> Option<NodeView>;

    /// At most `count` entries of a server's log after the first `before`, at a moment; `None`: it keeps no log.
    fn log(&self, node: NodeId, now: Key, before: u64, count: u64) -> Option<LogView>;

    /// The pictures that the protocol describes of a node's state at a moment.
    fn pictures(&self, _node: NodeId, _now: Key) -> Vec<Picture> {
        Vec::new()
    }

    /// The numbers that a node publishes at a moment.
    fn gauges(&self, _node: NodeId, _now: Key) -> Vec<Gauge> {
        Vec::new()
    }

    /// The requests that a node finished in an event, with their waiting and working.
    fn served(&self, _event: EventId) -> Vec<Served> {
        Vec::new()
    }

    /// The client's call that a message is part of, if the protocol says so.
    fn call_of(&self, _id: MsgId) -> Option<OpId> {
        None
    }

    /// What a [measured run](crate::measured::Measured) is made from; `None` in a recording.
    fn blueprint(&self) -> Option<Blueprint> {
        None
    }

    /// What may happen next: messages under way and timers set, soonest first.
    fn pending(&self, now: Key) -> Vec<Pending>;

    /// What an event did and why.
    fn explain(&self, event: EventId) -> Option<EventExplanation>;

    /// What a log says of an event; `None` in a run of ours, which tells of an event by its cause.
    fn words(&self, _event: EventId) -> Option<&str> {
        None
    }

    /// The words that stand beside an event in a picture. A sketch has them only where its author wrote a label.
    fn caption(&self, event: EventId) -> Option<&str> {
        self.words(event)
    }

    /// The cuts that a sketch draws across its lanes.
    fn cut_lines(&self) -> &[CutLine] {
        &[]
    }

    /// How long an event lasted, where a log tells: the spans of a trace are events, at their start.
    fn lasted(&self, _event: EventId) -> Option<Ns> {
        None
    }

    /// What else a log tells of an event, if it tells more than its words.
    fn span(&self, _event: EventId) -> Option<SpanView<'_>> {
        None
    }

    /// The events that are parts of one, in order: the spans of a trace that it waited for.
    fn parts(&self, _event: EventId) -> Vec<EventId> {
        Vec::new()
    }

    /// What a message says.
    fn message(&self, id: MsgId) -> Option<MsgView>;

    /// The numbers in a message that one could lie about, by name; none: nothing can be rewritten in it.
    fn facts(&self, id: MsgId) -> Vec<(&'static str, i64)>;

    /// Whether this is a form of a message that says something else than its sender said.
    fn is_forged(&self, id: MsgId) -> bool;

    /// What a timer is for.
    fn timer(&self, id: TimerId) -> Option<String>;

    /// What an operation asks, and what it was told if it has returned.
    fn op(&self, id: OpId) -> Option<(String, Option<String>)>;

    /// An epoch as the protocol's paper writes it.
    fn epoch_name(&self, epoch: u64) -> String;

    /// A role, and its epoch if it has one that the paper has a name for: `leader 2`.
    fn role_words(&self, status: Status) -> String {
        let epoch = status.epoch.map(|epoch| self.epoch_name(epoch)).filter(|name| !name.is_empty());
        epoch.map_or_else(|| status.role.to_owned(), |epoch| [status.role, " ", &epoch].concat())
    }

    /// Names of the invariants that are watched.
    fn monitors(&self) -> Vec<&'static str>;

    /// What the protocol promises with the scenario's parameters; `None` in a recording.
    fn promises(&self) -> Option<Promises> {
        None
    }

    /// SHA-256 over one event: what it was, when, its clocks, and what it sent and set; no message's fate.
    fn hash_of(&self, event: EventId) -> [u8; 32];

    /// SHA-256 over the trace up to each of these moments, which must come in order: equal natively and in wasm.
    fn hashes(&self, moments: &[Key]) -> Vec<[u8; 32]>;

    /// SHA-256 over the trace up to a moment.
    fn hash(&self, until: Key) -> [u8; 32] {
        self.hashes(&[until]).first().copied().unwrap_or_default()
    }
}

/// A line across all lanes that parts the events into past and future.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CutLine {
    /// Where it crosses each lane, in the order of the nodes. No event stands there.
    pub times: Vec<Ns>,
    /// What its author calls it; may be empty.
    pub label: String,
    /// Why it is inconsistent, if it is: a sentence about a message that it has as received but not as sent.
    pub flaw: Option<String>,
}

/// What a log tells of an event beside its words: a span of a trace has all of it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct SpanView<'a> {
    /// How long it took.
    pub lasted: Option<Ns>,
    /// The event of which it is a part.
    pub parent: Option<EventId>,
    /// Whether it failed.
    pub failed: bool,
    /// What else is known, a line of `key=value` each.
    pub attributes: &'a str,
}

/// Whether a run has been computed as far as was asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// Yes.
    Done,
    /// No: so many events were computed, and more remain.
    More,
}

/// Whether a node runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Condition {
    /// It runs.
    Up,
    /// It stands still.
    Paused,
    /// It is down.
    Down,
}

/// A node at a moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeView {
    /// Whether it runs.
    pub condition: Condition,
    /// Its role and epoch, while it is not down.
    pub status: Option<Status>,
    /// Its state; while it is down, what its disk holds is all there is, and this is `None`.
    pub view: Option<View>,
    /// What its wall clock shows.
    pub local: LocalNs,
    /// How fast its clock runs, in parts per million beyond true.
    pub drift_ppm: i64,
}

/// Something that may happen next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pending {
    /// What.
    pub what: PendingItem,
    /// When, if nobody touches anything; `None`: it waits for the person.
    pub due: Option<Instant>,
    /// Whether it will be lost on the way: dropped by chance or cut.
    pub doomed: bool,
    /// What it says or is for.
    pub label: String,
    /// The epoch it speaks for.
    pub epoch: Option<u64>,
    /// Routine noise that folds.
    pub routine: bool,
}

/// A message or a timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PendingItem {
    /// A message under way.
    Message {
        /// Which.
        id: MsgId,
        /// To whom.
        to: NodeId,
    },
    /// A timer that is set.
    Timer(TimerId),
}

/// An event told to a reader.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EventExplanation {
    /// A few words: `got vote? 2 from D`.
    pub title: String,
    /// What came in, as a sentence; empty if the title says all.
    pub sentence: String,
    /// Why the node did what it did, in its own notes.
    pub notes: Vec<String>,
    /// What it did, in order; the k-th is the k-th effect that a crash can fall behind.
    pub effects: Vec<String>,
    /// Whether the node crashed before all effects had happened.
    pub cut_short: bool,
}
