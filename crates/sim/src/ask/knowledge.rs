//! Reduces a run to what one node, the *viewer*, can know: the causal past of its latest event.
//!
//! The result is itself a `Session`, so the usual code can draw it. Because the other events are absent, not merely
//! hidden, the diagram cannot reveal them by accident. If B crashes after its last message to A, then A's `Knowledge`
//! contains no crash.

use std::any::Any;
use std::cell::RefCell;
use std::fmt;
use std::rc::Rc;

use crate::ids::{EventId, MsgId, OpId, OpSource, TimerId};
use crate::order::Key;
use crate::protocol::call::TypedCall;
use crate::protocol::fact::Phrase;
use crate::protocol::pictures::{Legend, Picture};
use crate::protocol::{Awaited, LogView, MsgView};
use crate::rules::Mark;
use crate::session::{EventExplanation, NodeView, Pending, PendingItem, Progress, Simulation};
use crate::sorted::Map;
use crate::trace::Trace;
use crate::{Action, NodeId, Ns, Scenario, Session};

/// The run from which a [`Knowledge`] reads states and payloads.
#[non_exhaustive]
pub enum WholeRun<'a> {
    Borrowed(&'a dyn Session),
    Shared(Rc<dyn Session>),
    /// A run that its owner may continue to simulate while the `Knowledge` exists.
    Growing(Rc<RefCell<Box<dyn Session>>>),
}

impl WholeRun<'_> {
    fn read<T>(&self, read: impl FnOnce(&dyn Session) -> T) -> T {
        match self {
            WholeRun::Borrowed(run) => read(*run),
            WholeRun::Shared(run) => read(&**run),
            WholeRun::Growing(run) => read(&**run.borrow()),
        }
    }
}

impl fmt::Debug for WholeRun<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("WholeRun")
    }
}

/// The causal past of a node's latest event, as a session.
///
/// A message whose delivery is not in that past appears to be in flight forever, because the node cannot tell a loss
/// from a delay. Events are renumbered, so their ids [differ from those in the whole run](Trace::id_in_run).
#[derive(Debug)]
pub struct Knowledge<'a> {
    run: WholeRun<'a>,
    trace: Trace,
    scenario: Scenario,
    pseudocode: Option<String>,
    /// The text and caption of each event, if the run is an imported log or a sketch. They are copied because
    /// `Session::words` returns a reference, which could not outlive a borrow of `WholeRun::Growing`.
    texts: Map<EventId, (String, Option<String>)>,
}

impl<'a> Knowledge<'a> {
    /// Builds what `viewer` can know at `now`. The result stays valid until the viewer's next event. `None` if the run
    /// has no such node.
    pub fn new(run: WholeRun<'a>, viewer: NodeId, now: Key) -> Option<Knowledge<'a>> {
        let trace = run.read(|run| run.trace().lane(viewer).map(|_| run.trace().seen_by(viewer, now)))?;
        let scenario = run.read(|run| scenario_within(run.scenario(), &trace));
        let pseudocode = run.read(|run| run.simulation().pseudocode().map(str::to_owned));

        let text = |&id: &EventId| {
            let origin = trace.id_in_run(id)?;
            run.read(|run| {
                Some((id, (run.words(origin)?.to_owned(), run.caption(origin).map(str::to_owned))))
            })
        };
        let texts = trace.order().iter().filter_map(text).collect();
        Some(Knowledge { run, trace, scenario, pseudocode, texts })
    }

    /// The latest moment, up to `now`, at which the viewer can know the state of `node`.
    fn last_known(&self, node: NodeId, now: Key) -> Option<Key> {
        // If a node crashes in the middle of a step, the whole run shows it as down from that step on. The messages
        // that it had already sent do not reveal the crash, so use its state before that step.
        let has_same_status =
            |&at: &Key| self.trace.status(node, at) == self.run.read(|run| run.trace().status(node, at));
        let last = self.trace.lane(node)?.events.iter().map(|event| event.key).rfind(has_same_status)?;
        Some(last.min(now))
    }

    /// Whether the call's return is in the viewer's causal past. `None` if even its beginning is not.
    fn is_answered(&self, id: OpId) -> Option<bool> {
        Some(self.trace.lane(id.client)?.ops.iter().rfind(|call| call.id == id)?.returned.is_some())
    }
}

/// Removes from the scenario the faults and script entries that the viewer cannot know of. An entry stays only if it
/// caused an event of `trace`.
fn scenario_within(whole: &Scenario, trace: &Trace) -> Scenario {
    let mut scenario = Scenario { faults: Vec::new(), ..whole.clone() };
    scenario.script.retain(|entry| {
        trace.has_acted(entry.id) || trace.ops().any(|call| call.id.source == OpSource::Entry(entry.id))
    });

    for entry in &mut scenario.script {
        if let Action::CrashInside { event, .. } = &mut entry.action {
            *event = trace.id_in_sight(*event).unwrap_or(*event);
        }
    }
    scenario
}

impl Session for Knowledge<'_> {
    fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    fn trace(&self) -> &Trace {
        &self.trace
    }

    fn run_until(&mut self, _: Ns, _: u64) -> Progress {
        Progress::Done
    }

    fn as_any(&self) -> &dyn Any {
        &()
    }

    fn simulation(&self) -> &dyn Simulation {
        self
    }

    fn node(&self, node: NodeId, now: Key) -> Option<NodeView> {
        self.run.read(|run| run.node(node, self.last_known(node, now)?))
    }

    fn log(&self, node: NodeId, now: Key, before: u64, count: u64) -> Option<LogView> {
        self.run.read(|run| run.log(node, self.last_known(node, now)?, before, count))
    }

    /// Returns only the viewer's own timers: it cannot know the others' timers, or which messages are in flight.
    fn pending(&self, now: Key) -> Vec<Pending> {
        let is_own = |id: TimerId| Some(id.node) == self.trace.viewer() && self.trace.timer(id).is_some();
        let mut pending = self.run.read(|run| run.pending(now));
        pending.retain(|it| matches!(it.what, PendingItem::Timer(id) if is_own(id)));
        pending
    }

    fn explain(&self, event: EventId) -> Option<EventExplanation> {
        let mut explanation = self.run.read(|run| run.explain(self.trace.id_in_run(event)?))?;
        explanation.cut_short &= self.trace.event(EventId { index: event.index + 1, ..event }).is_some();
        Some(explanation)
    }

    fn words(&self, event: EventId) -> Option<&str> {
        Some(&self.texts.get(&event)?.0)
    }

    fn caption(&self, event: EventId) -> Option<&str> {
        self.texts.get(&event)?.1.as_deref()
    }

    fn message(&self, id: MsgId) -> Option<MsgView> {
        self.trace.message(id).and_then(|_| self.run.read(|run| run.message(id)))
    }

    fn op(&self, id: OpId) -> Option<(String, Option<String>)> {
        let is_answered = self.is_answered(id)?;
        let (request, answer) = self.run.read(|run| run.op(id))?;
        Some((request, answer.filter(|_| is_answered)))
    }

    fn call_words(&self, id: OpId) -> Option<(String, Option<String>)> {
        let is_answered = self.is_answered(id)?;
        let (request, answer) = self.run.read(|run| run.call_words(id))?;
        Some((request, answer.filter(|_| is_answered)))
    }

    fn written_label(&self, id: MsgId) -> Option<String> {
        self.run.read(|run| run.written_label(id))
    }

    fn typed_call(&self, id: OpId) -> Option<TypedCall> {
        let is_answered = self.is_answered(id)?;
        let TypedCall { request, answer } = self.run.read(|run| run.typed_call(id))?;
        Some(TypedCall { request, answer: answer.filter(|_| is_answered) })
    }

    fn hash_of(&self, event: EventId) -> [u8; 32] {
        self.trace.id_in_run(event).map(|id| self.run.read(|run| run.hash_of(id))).unwrap_or_default()
    }

    fn hashes(&self, moments: &[Key]) -> Vec<[u8; 32]> {
        self.run.read(|run| run.hashes(moments))
    }
}

impl Simulation for Knowledge<'_> {
    fn pictures(&self, node: NodeId, now: Key) -> Vec<Picture> {
        self.last_known(node, now)
            .map(|then| self.run.read(|run| run.simulation().pictures(node, then)))
            .unwrap_or_default()
    }

    fn legend(&self) -> Legend {
        self.run.read(|run| run.simulation().legend())
    }

    fn call_of(&self, id: MsgId) -> Option<OpId> {
        self.run.read(|run| run.simulation().call_of(id))
    }

    fn missing_rule(&self, variant: &str) -> Option<&'static str> {
        self.run.read(|run| run.simulation().missing_rule(variant))
    }

    fn pseudocode(&self) -> Option<&str> {
        self.pseudocode.as_deref()
    }

    fn marks(&self, event: EventId) -> Vec<Mark> {
        self.trace
            .id_in_run(event)
            .map(|id| self.run.read(|run| run.simulation().marks(id)))
            .unwrap_or_default()
    }

    fn phrases(&self, event: EventId) -> Vec<Phrase> {
        self.trace
            .id_in_run(event)
            .map(|id| self.run.read(|run| run.simulation().phrases(id)))
            .unwrap_or_default()
    }

    fn reads_clock(&self, event: EventId) -> bool {
        self.trace.id_in_run(event).is_some_and(|id| self.run.read(|run| run.simulation().reads_clock(id)))
    }

    fn facts(&self, id: MsgId) -> Vec<(&'static str, i64)> {
        self.run.read(|run| run.simulation().facts(id))
    }

    fn is_forged(&self, id: MsgId) -> bool {
        self.run.read(|run| run.simulation().is_forged(id))
    }

    fn timer(&self, id: TimerId) -> Option<String> {
        self.run.read(|run| run.simulation().timer(id))
    }

    fn awaited(&self, id: TimerId) -> Option<Awaited> {
        self.run.read(|run| run.simulation().awaited(id))
    }

    fn words_if_call(&self, text: String) -> String {
        self.run.read(|run| run.simulation().words_if_call(text))
    }

    fn epoch_noun(&self) -> &'static str {
        self.run.read(|run| run.simulation().epoch_noun())
    }

    fn epoch_name(&self, epoch: u64) -> String {
        self.run.read(|run| run.simulation().epoch_name(epoch))
    }
}
