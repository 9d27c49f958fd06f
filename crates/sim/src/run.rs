//! A typed wrapper around the type-erased engine, which returns states and messages in the protocol's own types.

use std::any::Any;
use std::marker::PhantomData;

use crate::engine::{Adapter, Engine, Factory, Playback};
use crate::ids::{EventId, MsgId, OpId, TimerId};
use crate::order::Key;
use crate::protocol::any::{cast, cast_some};
use crate::protocol::call::TypedCall;
use crate::protocol::{LogView, MsgView};
use crate::session::{EventExplanation, NodeView, Pending, Progress, Simulation};
use crate::trace::Trace;
use crate::validate::BadScenario;
use crate::{NodeId, Ns, Protocol, Scenario, Session};

/// One run of a scenario under a protocol.
pub struct Run<P: Protocol> {
    pub(crate) engine: Box<Engine>,
    protocol: PhantomData<fn() -> P>,
}

impl<P: Protocol> Run<P> {
    /// Validates the scenario and creates a run with no events yet.
    pub fn start(scenario: Scenario) -> Result<Run<P>, BadScenario> {
        Engine::start(scenario, Factory::of::<P>()).map(Run::of)
    }

    /// Validates the scenario, and runs it to its end. A violated invariant is no error: it is listed in
    /// [`Trace::violations`], and the run goes on.
    pub fn play(scenario: Scenario) -> Result<Run<P>, BadScenario> {
        let until = scenario.until;
        let mut run = Run::start(scenario)?;
        run.run_until(until, u64::MAX);
        Ok(run)
    }

    #[cfg(feature = "planted")]
    pub fn start_flawed(scenario: Scenario, flaw: crate::planted::Flaw) -> Result<Run<P>, BadScenario> {
        Engine::start_flawed(scenario, flaw, Factory::of::<P>()).map(Run::of)
    }

    pub(crate) fn of(engine: Box<Engine>) -> Run<P> {
        Run { engine, protocol: PhantomData }
    }

    /// Starts a run of an edited scenario, reusing this run's unaffected prefix; `None` if nothing can be reused. The
    /// result is the same as running from the beginning.
    pub fn resumed(&self, scenario: &Scenario) -> Result<Option<Run<P>>, BadScenario> {
        Ok(self.engine.resumed(scenario)?.map(Run::of))
    }

    /// `resumed` with a planted bug, for tests. `None` if there is nothing to resume from.
    #[cfg(feature = "planted")]
    pub fn resumed_wrongly(&self, scenario: &Scenario, bug: crate::planted::ReuseBug) -> Option<Run<P>> {
        self.engine.resumed_wrongly(scenario, bug).map(Run::of)
    }

    pub fn scenario(&self) -> &Scenario {
        &self.engine.scenario
    }

    pub fn trace(&self) -> &Trace {
        &self.engine.trace
    }

    pub fn protocol(&self) -> &P {
        &cast::<Adapter<P>>(&*self.engine.machine.protocol).0
    }

    /// A node's volatile state at `time`. `None` if the node is down, or the run has no such node. To read many
    /// moments, use a [`Cursor`].
    pub fn state_at(&self, node: NodeId, time: Ns) -> Option<P::State> {
        self.cursor_at(time).state(self, node)?.0.cloned()
    }

    /// A node's disk at `time`, also while the node is down. `None` if the run has no such node.
    pub fn disk_at(&self, node: NodeId, time: Ns) -> Option<P::Stable> {
        Some(self.cursor_at(time).state(self, node)?.1.clone())
    }

    fn cursor_at(&self, time: Ns) -> Cursor<P> {
        let mut cursor = Cursor::new(self);
        cursor.seek(self, Key::end_of(time));
        cursor
    }

    /// The payload of a message, copy or forgery.
    pub fn payload(&self, id: MsgId) -> Option<&P::Msg> {
        cast_some(self.engine.payload(id))
    }

    /// A client's operation, and its result if it has returned.
    pub fn asked(&self, id: OpId) -> Option<(&P::Op, Option<&P::Ret>)> {
        let (op, ret) = self.engine.op_and_result(id)?;
        Some((cast(op), cast_some(ret)))
    }

    pub fn timer_for(&self, id: TimerId) -> Option<&P::Timer> {
        cast_some(self.engine.timer_for(id))
    }

    /// Advances the run to `until`, or by about `max_events` events if that comes first.
    pub fn run_until(&mut self, until: Ns, max_events: u64) -> Progress {
        self.engine.compute(until, max_events)
    }
}

/// The states of all nodes at a movable playhead. A step forward replays one activation; a jump, up to a few dozen per
/// node.
pub struct Cursor<P: Protocol> {
    playback: Playback,
    protocol: PhantomData<fn() -> P>,
}

impl<P: Protocol> Cursor<P> {
    /// A cursor before the first event.
    pub fn new(run: &Run<P>) -> Cursor<P> {
        Cursor { playback: Playback::new(&run.engine), protocol: PhantomData }
    }

    /// Moves the playhead to just after the last event at or before `now`.
    pub fn seek(&mut self, run: &Run<P>, now: Key) {
        self.playback.seek(&run.engine, now);
    }

    /// A node's volatile state (`None`: down) and its disk.
    pub fn state(&self, run: &Run<P>, node: NodeId) -> Option<(Option<&P::State>, &P::Stable)> {
        let memory = &self.playback.node(&run.engine, node)?.memory;
        Some((cast_some(memory.state()), cast(memory.stable())))
    }

    pub fn is_paused(&self, run: &Run<P>, node: NodeId) -> bool {
        self.playback.node(&run.engine, node).is_some_and(|past| past.is_paused)
    }
}

impl<P: Protocol> Session for Run<P> {
    fn scenario(&self) -> &Scenario {
        self.engine.scenario()
    }

    fn trace(&self) -> &Trace {
        self.engine.trace()
    }

    fn run_until(&mut self, until: Ns, max_events: u64) -> Progress {
        self.engine.run_until(until, max_events)
    }

    fn as_any(&self) -> &dyn Any {
        self
    }

    fn simulation(&self) -> &dyn Simulation {
        &*self.engine
    }

    fn node(&self, node: NodeId, now: Key) -> Option<NodeView> {
        self.engine.node(node, now)
    }

    fn log(&self, node: NodeId, now: Key, before: u64, count: u64) -> Option<LogView> {
        self.engine.log(node, now, before, count)
    }

    fn pending(&self, now: Key) -> Vec<Pending> {
        self.engine.pending(now)
    }

    fn explain(&self, event: EventId) -> Option<EventExplanation> {
        self.engine.explain(event)
    }

    fn message(&self, id: MsgId) -> Option<MsgView> {
        self.engine.message(id)
    }

    fn op(&self, id: OpId) -> Option<(String, Option<String>)> {
        self.engine.op(id)
    }

    fn call_words(&self, id: OpId) -> Option<(String, Option<String>)> {
        self.engine.call_words(id)
    }

    fn message_kind(&self, id: MsgId) -> Option<&'static str> {
        self.engine.message_kind(id)
    }

    fn written_label(&self, id: MsgId) -> Option<String> {
        self.engine.written_label(id)
    }

    fn typed_call(&self, id: OpId) -> Option<TypedCall> {
        self.engine.typed_call(id)
    }

    fn hash_of(&self, event: EventId) -> [u8; 32] {
        self.engine.hash_of(event)
    }

    fn hashes(&self, moments: &[Key]) -> Vec<[u8; 32]> {
        self.engine.hashes(moments)
    }

    fn hash(&self, until: Key) -> [u8; 32] {
        self.engine.hash(until)
    }
}
