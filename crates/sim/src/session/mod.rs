//! The object-safe interface to a run, used by the page, the command line and the diagram.

mod simulation;
mod sketch;
mod spans;

use std::any::Any;

pub use self::simulation::Simulation;
pub use self::sketch::{Annotation, CutLine, SketchMarks};
pub use self::spans::{SpanView, Spans};
use crate::call::TypedCall;
use crate::ids::{EventId, MsgId, NodeId, OpId, TimerId};
use crate::order::Key;
use crate::protocol::{LogView, MsgView, Status, View};
use crate::scenario::Scenario;
use crate::time::{LocalNs, Ns};
use crate::trace::{Instant, Trace};


/// One run of one scenario: a simulation, a sketch or a log. A part that the run lacks answers every question with an
/// empty value.
pub trait Session {
    fn scenario(&self) -> &Scenario;

    /// The trace computed so far.
    fn trace(&self) -> &Trace;

    /// Advances the run to `until`, or by about `max_events` events if that comes first. Earlier events do not change.
    fn run_until(&mut self, until: Ns, max_events: u64) -> Progress;

    /// For downcasting to the concrete run type.
    fn as_any(&self) -> &dyn Any;

    /// The part of a run that only a simulated protocol has.
    fn simulation(&self) -> &dyn Simulation {
        &Absent
    }

    /// The part of a run that only a sketch has.
    fn sketch(&self) -> &dyn SketchMarks {
        &Absent
    }

    /// The part of a run that only a log of tracing spans has.
    fn spans(&self) -> &dyn Spans {
        &Absent
    }

    /// A node's state at a moment.
    fn node(&self, node: NodeId, now: Key) -> Option<NodeView>;

    /// Returns up to `count` entries of a server's log as of `now`, skipping the first `before`; `None` if the server
    /// keeps no log.
    fn log(&self, node: NodeId, now: Key, before: u64, count: u64) -> Option<LogView>;

    /// The messages in flight and the timers set at a moment, soonest first.
    fn pending(&self, now: Key) -> Vec<Pending>;

    /// Describes an event, its effects and the reasons for them.
    fn explain(&self, event: EventId) -> Option<EventExplanation>;

    /// Each of [`Simulation::phrases`] as one text, with the scenario's names.
    fn headlines(&self, event: EventId) -> Vec<String> {
        self.simulation().phrases(event).iter().map(|phrase| self.scenario().named_of_all(phrase.text())).collect()
    }

    /// A logged event's text; `None` in a simulated run.
    fn words(&self, _event: EventId) -> Option<&str> {
        None
    }

    /// The text drawn beside an event. In a sketch, only labelled events have one.
    fn caption(&self, event: EventId) -> Option<&str> {
        self.words(event)
    }

    fn message(&self, id: MsgId) -> Option<MsgView>;

    /// A message's label with its calls in the protocol's syntax, as JSON and saved labs have it.
    fn written_label(&self, id: MsgId) -> Option<String> {
        Some(self.message(id)?.label)
    }

    /// The text of an operation, and of its result if it has returned.
    fn op(&self, id: OpId) -> Option<(String, Option<String>)>;

    /// A call and its result as a reader gets them: `write x=1` for `put x 1`, or the call's
    /// [name](Scenario::call_names).
    fn call_words(&self, id: OpId) -> Option<(String, Option<String>)> {
        self.op(id)
    }

    /// A call's request, status and value. Verdicts and measurements read these, and not the texts of [`Session::op`].
    fn typed_call(&self, id: OpId) -> Option<TypedCall> {
        let (request, answer) = self.op(id)?;
        Some(TypedCall::of_words(&request, answer.as_deref(), &|_| false))
    }

    /// Formats a role with its epoch, if any: `leader, term 2`.
    fn role_words(&self, status: Status) -> String {
        let epoch = status.epoch.map(|epoch| self.simulation().epoch_name(epoch)).filter(|name| !name.is_empty());
        match (epoch.map(|epoch| self.scenario().named_of_all(epoch)), self.simulation().epoch_noun()) {
            (None, _) => status.role.to_owned(),
            (Some(epoch), "") if epoch.parse::<u64>().is_ok() => format!("{}, epoch {epoch}", status.role),
            (Some(epoch), "") => format!("{} {epoch}", status.role),
            (Some(epoch), noun) => format!("{}, {noun} {epoch}", status.role),
        }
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

/// Stands in for each part that a run lacks.
struct Absent;

impl Simulation for Absent {}
impl SketchMarks for Absent {}
impl Spans for Absent {}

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
