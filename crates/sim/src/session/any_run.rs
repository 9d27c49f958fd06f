//! The object-safe interface to a run, used by the page, the command line and the diagram.

use std::any::Any;

use super::{EventExplanation, NodeView, Pending, Progress, Simulation, SketchMarks, Spans};
use crate::ids::{EventId, MsgId, OpId};
use crate::order::Key;
use crate::protocol::call::TypedCall;
use crate::protocol::{LogView, MsgView, Status};
use crate::trace::Trace;
use crate::{NodeId, Ns, Scenario};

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
        self.simulation()
            .phrases(event)
            .iter()
            .map(|phrase| self.scenario().named_of_all(phrase.text()))
            .collect()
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

    /// The `kind` of [`Session::message`]. This is quicker for a scan of all messages, and caches nothing.
    fn message_kind(&self, id: MsgId) -> Option<&'static str> {
        Some(self.message(id)?.kind)
    }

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
        let epoch =
            status.epoch.map(|epoch| self.simulation().epoch_name(epoch)).filter(|name| !name.is_empty());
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
