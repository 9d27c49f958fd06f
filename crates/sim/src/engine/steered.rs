//! A run whose script is written while it runs, by a caller that chooses each step.
//!
//! All messages and timers are held from the start, so a later entry cannot change a fate that is already decided.
//! Running the finished scenario from its beginning gives the same events.

use super::Engine;
use crate::ids::{EntryId, EventId, MsgId, OpSource, TimerId};
use crate::order::Key;
use crate::scenario::{Entry, Network, copy_number};
use crate::trace::{Fate, FateKind, MessageRecord, Trace};
use crate::validate::BadScenario;
use crate::{Action, NodeId, Ns, Scenario, Session};

/// A run in which nothing happens until the caller asks for it. Each step must be later than the one before.
pub struct Steered(Box<Engine>);

impl Steered {
    /// Boots the nodes of `scenario`, with the protocol of `like`. Ignores the scenario's script, random faults and
    /// workload, and all of its network but the latency.
    pub fn start(like: &dyn Session, mut scenario: Scenario) -> Result<Steered, BadScenario> {
        let blueprint = like
            .simulation()
            .blueprint()
            .ok_or_else(|| BadScenario("a recorded run cannot be steered".to_owned()))?;

        scenario.faults.clear();
        scenario.workload.ops.clear();
        scenario.network = Network { latency: scenario.network.latency, ..Network::default() };
        scenario.script =
            vec![Entry { id: EntryId(1), at: Ns::ZERO, rank: 0, action: Action::HoldAll { on: true } }];

        let mut engine = Engine::start(scenario, blueprint.0)?;
        engine.compute(Ns::ZERO, u64::MAX);
        Ok(Steered(engine))
    }

    pub fn trace(&self) -> &Trace {
        &self.0.trace
    }

    /// The run so far. Its scenario holds the steps as script entries, and ends at the last one.
    pub fn session(&self) -> &dyn Session {
        &*self.0
    }

    /// A node's timers that are set, each with the time at which it runs out.
    pub fn timers(&self, node: NodeId) -> impl Iterator<Item = (Ns, TimerId)> + '_ {
        let set = self.trace().nodes.index(node).into_iter().flat_map(|index| &self.0.nodes[index].timers);
        set.filter_map(move |&seq| {
            let id = TimerId { node, seq };
            Some((self.trace().timer(id)?.natural.0, id))
        })
    }

    /// Delivers a message, or a copy of it if it has arrived before.
    pub fn deliver(&mut self, at: Ns, mut message: MsgId) {
        let Some(&record) = self.trace().message(message) else { return };
        let Some(sender) = self.trace().nodes.index(message.node) else { return };
        if !record.is_held() {
            // Only a message in flight can be copied, so date the `Duplicate` entry 1 ns after the original was sent.
            let sent = record.sent.0 + Ns(1);
            message.copy = copy_number(self.write(sent, Action::Duplicate { message }));
            let copy = MessageRecord { sent: (sent, 0), ..record };
            self.0.trace.lanes[sender].copies.insert((message.seq, message.copy), copy);
        }

        self.write(at, Action::Deliver { message });
        if let Some(record) = self.0.message_mut(message) {
            record.fate = Fate { kind: FateKind::InFlight, at: (at, 0), lost: (at, 0), event: 0 };
        }
        self.step(Key::message((at, 0), record.to, message));
    }

    pub fn fire(&mut self, at: Ns, timer: TimerId) {
        self.write(at, Action::Fire { timer });
        self.step(Key::timer((at, 0), timer.node, timer.seq));
    }

    pub fn call(&mut self, at: Ns, client: NodeId, op: String, node: Option<NodeId>) {
        let entry = self.plan(at, Action::Op { client, op, node });
        self.step(Key::op((at, 0), client, OpSource::Entry(entry)));
    }

    pub fn crash(&mut self, at: Ns, node: NodeId) {
        let entry = self.plan(at, Action::Crash { node });
        self.step(Key::environment((at, 0), node, entry));
    }

    /// Makes a node crash during its next step, once that step has had `after` effects. `at` is the time of that step.
    pub fn crash_inside(&mut self, at: Ns, node: NodeId, after: u32) {
        let index = self.trace().lane(node).map_or(0, |lane| lane.events.len() as u32) + 1;
        self.plan(at, Action::CrashInside { event: EventId { node, index }, after });
    }

    pub fn recover(&mut self, at: Ns, node: NodeId) {
        let entry = self.plan(at, Action::Recover { node });
        self.step(Key::environment((at, 0), node, entry));
    }

    fn write(&mut self, at: Ns, action: Action) -> EntryId {
        let script = &mut self.0.scenario.script;
        let id = EntryId(script.len() as u32 + 1);
        script.push(Entry { id, at, rank: 0, action });
        id
    }

    /// Adds an entry to the script and also to the engine's `Plan`, where the event loop looks it up.
    fn plan(&mut self, at: Ns, action: Action) -> EntryId {
        let id = self.write(at, action);
        let Engine { scenario, plan, .. } = &mut *self.0;
        if let Some(entry) = scenario.script.last() {
            entry.action.look(|kind| kind.plan(plan, entry));
        }
        id
    }

    fn step(&mut self, key: Key) {
        self.0.scenario.until = key.at;
        self.0.enqueue(key);
        self.0.compute(key.at, u64::MAX);
    }
}
