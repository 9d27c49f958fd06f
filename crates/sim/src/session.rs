//! The object-safe interface to a run, used by the page, the command line and the diagram.

use std::any::Any;

use crate::call::TypedCall;
use crate::fact::Phrase;
use crate::ids::{EventId, MsgId, NodeId, OpId, TimerId};
use crate::illustration::{Illustration, Kind};
use crate::measured::Blueprint;
use crate::numbers::{Gauge, Served};
use crate::order::Key;
use crate::pictures::{Legend, Picture};
use crate::promise::Promises;
use crate::protocol::{Awaited, LogView, MsgView, Status, View, undeclared};
use crate::rules::Mark;
use crate::runaway::Runaway;
use crate::scenario::Scenario;
use crate::time::{LocalNs, Ns};
use crate::trace::{Instant, Trace};


/// One run of one scenario, whatever its protocol.
pub trait Session {
    fn scenario(&self) -> &Scenario;

    /// The trace computed so far.
    fn trace(&self) -> &Trace;

    /// Advances the run to `until`, or by about `max_events` events if that comes first. Earlier events do not change.
    fn run_until(&mut self, until: Ns, max_events: u64) -> Progress;

    /// The extra work of steps that took long to compute, in units of one ordinary event: see
    /// [`Measures::effort`](crate::protocol::Measures::effort).
    fn effort(&self) -> u64 {
        0
    }

    /// The reason why the last call of `run_until` stopped a program early, before `until` and `max_events`. Calling
    /// `run_until` again continues the run.
    fn runaway(&self) -> Option<Runaway> {
        None
    }

    /// For downcasting to the concrete run type.
    fn as_any(&self) -> &dyn Any;

    /// A node's state at a moment.
    fn node(&self, node: NodeId, now: Key) -> Option<NodeView>;

    /// Returns up to `count` entries of a server's log as of `now`, skipping the first `before`; `None` if the server
    /// keeps no log.
    fn log(&self, node: NodeId, now: Key, before: u64, count: u64) -> Option<LogView>;

    /// The protocol's pictures of a node's state at a moment.
    fn pictures(&self, _node: NodeId, _now: Key) -> Vec<Picture> {
        Vec::new()
    }

    fn illustration_kind(&self) -> Option<Kind> {
        None
    }

    /// The protocol's picture of the whole system at a moment.
    fn illustrate(&self, _now: Key) -> Option<Illustration> {
        None
    }

    fn legend(&self) -> Legend {
        Legend::EMPTY
    }

    /// The numbers that a node publishes at a moment.
    fn gauges(&self, _node: NodeId, _now: Key) -> Vec<Gauge> {
        Vec::new()
    }

    /// The requests that a node finished in an event, with their timings.
    fn served(&self, _event: EventId) -> Vec<Served> {
        Vec::new()
    }

    /// The client's call that a message is part of, if the protocol says so.
    fn call_of(&self, _id: MsgId) -> Option<OpId> {
        None
    }

    /// The protocol factory for a [measured run](crate::measured::Measured); `None` in a recording.
    fn blueprint(&self) -> Option<Blueprint> {
        None
    }

    /// The messages in flight and the timers set at a moment, soonest first.
    fn pending(&self, now: Key) -> Vec<Pending>;

    /// Describes an event, its effects and the reasons for them.
    fn explain(&self, event: EventId) -> Option<EventExplanation>;

    /// See [`Info::missing_rule`](crate::protocol::Info::missing_rule).
    fn missing_rule(&self, _variant: &str) -> Option<&'static str> {
        None
    }

    /// The protocol's [pseudocode](crate::rules), if it has any.
    fn pseudocode(&self) -> Option<&str> {
        None
    }

    /// The lines of pseudocode that an event ran, in order. If a slow disk splits a step into several events, these are
    /// all lines from the start of the step up to this event.
    fn marks(&self, _event: EventId) -> Vec<Mark> {
        Vec::new()
    }

    /// The words of an event's [headlines](crate::protocol::headline), in their order and with the built-in node names.
    fn phrases(&self, _event: EventId) -> Vec<Phrase> {
        Vec::new()
    }

    /// Each of [`Session::phrases`] as one text, with the scenario's names.
    fn headlines(&self, event: EventId) -> Vec<String> {
        self.phrases(event).iter().map(|phrase| self.scenario().named_of_all(phrase.text())).collect()
    }

    /// Whether an event's handler read the node's wall clock.
    fn reads_clock(&self, _event: EventId) -> bool {
        false
    }

    /// A logged event's text; `None` in a simulated run.
    fn words(&self, _event: EventId) -> Option<&str> {
        None
    }

    /// The text drawn beside an event. In a sketch, only labelled events have one.
    fn caption(&self, event: EventId) -> Option<&str> {
        self.words(event)
    }

    /// The cuts that a sketch draws across its lanes.
    fn cut_lines(&self) -> &[CutLine] {
        &[]
    }

    /// False for a sketch whose text gives only the order of its events.
    fn has_own_times(&self) -> bool {
        true
    }

    /// The frames, spans and clocks of a sketch. Of two frames with equal times, the first is the outer one.
    fn annotations(&self) -> &[Annotation] {
        &[]
    }

    fn lasted(&self, _event: EventId) -> Option<Ns> {
        None
    }

    fn span(&self, _event: EventId) -> Option<SpanView<'_>> {
        None
    }

    /// The child spans of an event, in order.
    fn parts(&self, _event: EventId) -> Vec<EventId> {
        Vec::new()
    }

    fn message(&self, id: MsgId) -> Option<MsgView>;

    /// A message's label with its calls in the protocol's syntax, as JSON and saved labs have it.
    fn written_label(&self, id: MsgId) -> Option<String> {
        Some(self.message(id)?.label)
    }

    /// If the whole of `text` is one of the run's calls in the protocol's syntax, returns that call's
    /// [words](Session::call_words). Returns any other text as it is.
    fn words_if_call(&self, text: String) -> String {
        text
    }

    /// Whether a sketch draws this message with dashes.
    fn is_dashed(&self, _id: MsgId) -> bool {
        false
    }

    /// The numeric fields of a message that can be forged, by name.
    fn facts(&self, id: MsgId) -> Vec<(&'static str, i64)>;

    /// Whether this variant of a message has a forged or corrupted payload.
    fn is_forged(&self, id: MsgId) -> bool;

    fn timer(&self, id: TimerId) -> Option<String>;

    /// A timer's name in the parameter [`stretch`](crate::stretch); `None` in a recording.
    fn timer_name(&self, _id: TimerId) -> Option<String> {
        None
    }

    /// See [`Words::awaited`](crate::protocol::Words::awaited).
    fn awaited(&self, id: TimerId) -> Option<Awaited> {
        undeclared::awaited(&self.timer(id)?)
    }

    /// The text of an operation, and of its result if it has returned.
    fn op(&self, id: OpId) -> Option<(String, Option<String>)>;

    /// A call and its result as a reader gets them: `write x=1` for `put x 1`, or the call's
    /// [name](crate::scenario::CALL_NAMES).
    fn call_words(&self, id: OpId) -> Option<(String, Option<String>)> {
        self.op(id)
    }

    /// A call's request, status and value. Verdicts and measurements read these, and not the texts of [`Session::op`].
    fn typed_call(&self, id: OpId) -> Option<TypedCall> {
        let (request, answer) = self.op(id)?;
        Some(TypedCall::of_words(&request, answer.as_deref(), &|_| false))
    }

    /// An epoch as the protocol's paper writes it.
    fn epoch_name(&self, epoch: u64) -> String;

    /// See [`Info::epoch`](crate::protocol::Info::epoch).
    fn epoch_noun(&self) -> &'static str {
        ""
    }

    /// Formats a role with its epoch, if any: `leader, term 2`.
    fn role_words(&self, status: Status) -> String {
        let epoch = status.epoch.map(|epoch| self.epoch_name(epoch)).filter(|name| !name.is_empty());
        match (epoch.map(|epoch| self.scenario().named_of_all(epoch)), self.epoch_noun()) {
            (None, _) => status.role.to_owned(),
            (Some(epoch), "") if epoch.parse::<u64>().is_ok() => format!("{}, epoch {epoch}", status.role),
            (Some(epoch), "") => format!("{} {epoch}", status.role),
            (Some(epoch), noun) => format!("{}, {noun} {epoch}", status.role),
        }
    }

    /// Names of the invariants that are watched.
    fn monitors(&self) -> Vec<&'static str>;

    /// Like [`Session::monitors`], with the invariants that have nothing to check with the scenario's parameters.
    fn declared_monitors(&self) -> Vec<&'static str> {
        self.monitors()
    }

    /// The protocol's promises for the scenario's parameters; `None` in a recording.
    fn promises(&self) -> Option<Promises> {
        None
    }

    /// SHA-256 of one event, with its clocks, messages and timers, but not the messages' fates.
    fn hash_of(&self, event: EventId) -> [u8; 32];

    /// Returns the SHA-256 of the trace up to each of `moments`, which must be sorted. Native and wasm builds give the
    /// same hashes.
    fn hashes(&self, moments: &[Key]) -> Vec<[u8; 32]>;

    /// SHA-256 over the trace up to a moment.
    fn hash(&self, until: Key) -> [u8; 32] {
        self.hashes(&[until]).first().copied().unwrap_or_default()
    }
}

/// A line across all lanes that divides the events into past and future.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CutLine {
    /// The time at which the line crosses each lane, in node order. Never the time of an event on that lane.
    pub times: Vec<Ns>,
    /// May be empty.
    pub label: String,
    /// If the cut is inconsistent, a sentence about a message received before the cut but sent after it.
    pub flaw: Option<String>,
}

/// An element of a sketch that is drawn, but is not an event and ticks no logical clock.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Annotation {
    /// A box around all events of a time span, such as one branch of a sequence diagram's `alt` block.
    Frame { kind: String, from: Ns, to: Ns, label: String },
    /// A stretch of one lane, such as a transaction.
    Span { node: NodeId, from: Ns, to: Ns, label: String },
    /// A node's own clock. `start` is its reading at time 0, and `rate` is how far it advances in one unit of the
    /// sketch's time. Both are stored in tenths: 15 means 1.5.
    Clock { node: NodeId, start: u32, rate: u32 },
}

/// The metadata of a logged event, such as a tracing span has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct SpanView<'a> {
    pub lasted: Option<Ns>,
    pub parent: Option<EventId>,
    pub failed: bool,
    /// One `key=value` per line.
    pub attributes: &'a str,
}

/// Whether a run has been computed as far as was asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    Done,
    /// The event limit was reached first.
    More,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Condition {
    Up,
    Paused,
    Down,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeView {
    pub condition: Condition,
    /// `None` while the node is down.
    pub status: Option<Status>,
    /// `None` while the node is down.
    pub view: Option<View>,
    /// The node's wall clock reading.
    pub local: LocalNs,
    /// The clock's drift relative to true time, in parts per million.
    pub drift_ppm: i64,
}

/// A message in flight or a timer that is set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pending {
    pub what: PendingItem,
    /// The time of arrival or firing; `None` if it is held indefinitely.
    pub due: Option<Instant>,
    /// Whether the message will be dropped or cut off.
    pub doomed: bool,
    /// The message's label or the timer's description.
    pub label: String,
    /// The message's epoch, which sets its colour.
    pub epoch: Option<u64>,
    /// Whether this is a routine message, such as a heartbeat, which views may fold away.
    pub routine: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PendingItem {
    Message { id: MsgId, to: NodeId },
    Timer(TimerId),
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EventExplanation {
    /// A few words: `got vote? 2 from D`.
    pub title: String,
    /// A sentence about the event's input; may be empty.
    pub sentence: String,
    /// The handler's sentences: first its decisions, then its bookkeeping.
    pub notes: Vec<String>,
    /// The effects in order, numbered as `crash-inside` entries count them.
    pub effects: Vec<String>,
    /// Whether the node crashed inside this activation.
    pub cut_short: bool,
}
