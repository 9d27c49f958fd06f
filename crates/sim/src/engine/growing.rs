//! A run whose script grows while it is computed.
//!
//! The engine decides a message's fate when it is sent, and a timer's due time when it is set. So after a further entry,
//! the messages and timers that are still pending are decided again. An entry that could change anything else makes the
//! run start over. Either way, the events are those of a fresh run of the whole script.

use super::Engine;
use crate::ids::{MsgId, TimerId};
use crate::network::Decider;
use crate::network::rewrite::Rewriter;
use crate::order::{Key, MESSAGE, TIMER};
use crate::scenario::moves::PlayedMove;
use crate::scenario::plan::Plan;
use crate::scenario::{Entry, Features, Target};
use crate::session::PendingItem;
use crate::trace::{FateKind, MessageRecord, NEVER};
use crate::validate::BadScenario;
use crate::{Action, NodeId, Ns, ProtocolEntry, Scenario, Session, sorted};

/// The messages that have arrived are forgotten this often, so that a long wait does not slow down later moves.
const STEPS_BETWEEN_SWEEPS: usize = 256;

/// A run that its caller computes step by step, and to whose script it adds entries on the way.
pub struct Growing {
    engine: Box<Engine>,
    /// The last key that the engine has processed.
    last: Option<Key>,
    /// The messages that may not have arrived yet.
    flying: Vec<MsgId>,
}

impl Growing {
    pub fn start(entry: &ProtocolEntry, scenario: Scenario) -> Result<Growing, BadScenario> {
        let blueprint = (entry.start)(scenario.clone())?.simulation().blueprint();
        let factory = blueprint.ok_or_else(|| BadScenario("a recorded run cannot be changed".to_owned()))?.0;
        Ok(Growing { engine: Engine::start(scenario, factory)?, last: None, flying: Vec::new() })
    }

    /// A copy that goes on by itself. Copying a run is many times faster than computing it again.
    pub fn fork(&self) -> Result<Growing, BadScenario> {
        let mut engine = Engine::start(self.engine.scenario.clone(), self.engine.machine.factory)?;
        if let Some(last) = self.last {
            engine.go_on_from(&self.engine, &self.engine.snapshot(last));
        }
        Ok(Growing { engine, last: self.last, flying: self.flying.clone() })
    }

    /// The run so far.
    pub fn session(&self) -> &dyn Session {
        &*self.engine
    }

    /// The key that [`Growing::step`] would process.
    pub fn peek(&mut self) -> Option<Key> {
        self.engine.next_key()
    }

    /// The timer that the next step would fire.
    pub fn next_timer(&mut self) -> Option<TimerId> {
        let key = self.peek().filter(|key| key.kind() == TIMER)?;
        let node = NodeId::from_raw(key.raw_node());
        let live = &self.engine.nodes[self.engine.trace.nodes.index(node)?];
        (!live.is_paused && live.busy == Ns::ZERO).then_some(TimerId { node, seq: key.id()[0] })
    }

    /// Processes the next key. It has no event if, for example, a message arrives at a node that is down.
    pub fn step(&mut self) {
        let Some(key) = self.peek() else { return };
        if self.session().trace().order().len().is_multiple_of(STEPS_BETWEEN_SWEEPS) {
            self.forget_arrivals();
        }

        let engine = &mut *self.engine;
        engine.queue.pop_if(|_| true);

        let events = engine.trace.order.len();
        engine.guard.found = None;
        engine.process(key);
        self.last = Some(key);

        for &event in &engine.trace.order[events..] {
            let Some(lane) = engine.trace.lane(event.node) else { continue };
            for seq in engine.trace.sends(event) {
                let copies = lane.copies.range((seq, 0)..=(seq, u32::MAX)).map(|(&(_, copy), _)| copy);
                self.flying.push(MsgId::new(event.node, seq));
                self.flying.extend(copies.map(|copy| MsgId { node: event.node, seq, copy }));
            }
        }
    }

    /// The messages and timers that are due after `now`, each with its key, in order.
    pub fn due_after(&self, now: Key) -> Vec<(Key, PendingItem)> {
        let trace = &self.engine.trace;
        let messages = self.flying.iter().filter_map(|&id| {
            let message = trace.message(id).filter(|it| it.fate.kind != FateKind::Dropped)?;
            let item = PendingItem::Message { id, to: message.to };
            message.waits_from().is_none().then_some((Key::message(message.fate.at, message.to, id), item))
        });
        let timers = self.engine.set_timers().filter_map(|id| {
            Some((Key::timer(trace.timer(id)?.due, id.node, id.seq), PendingItem::Timer(id)))
        });

        let mut due: Vec<_> =
            messages.chain(timers).filter(|&(key, _)| key > now && key.at != Ns::NEVER).collect();
        sorted::sort(&mut due);
        due
    }

    /// The number of messages, timers and calls that wait at a paused or busy node.
    pub fn backlog(&self, node: NodeId) -> usize {
        self.engine.trace.nodes.index(node).map_or(0, |index| self.engine.nodes[index].backlog.len())
    }

    /// Declares that the run is complete up to `until`, and gives its trace the record of the moves, for a story.
    pub fn conclude(&mut self, until: Ns, moves: Vec<PlayedMove>) {
        self.engine.trace.reached = self.engine.trace.reached.max(until);
        self.engine.trace.moves = Some(moves);
        self.engine.trace.features = &Features::MOVES;
    }

    /// Adds an entry to the script, or replaces the one with the same id.
    pub fn put(&mut self, entry: Entry) -> Result<(), BadScenario> {
        entry.action.check("the move", entry.at)?;
        self.forget_arrivals();

        let script = &self.engine.scenario.script;
        let index = script.iter().rposition(|it| it.id == entry.id);
        let is_ahead = self.is_ahead(&entry) && index.is_none_or(|index| self.is_ahead(&script[index]));
        let script = &mut self.engine.scenario.script;
        match index {
            Some(index) => script[index] = entry,
            None => script.push(entry),
        }

        if is_ahead && self.decide_again().is_some() {
            return Ok(());
        }
        self.compute_again(self.engine.scenario.clone(), self.last)
    }

    fn forget_arrivals(&mut self) {
        let trace = &self.engine.trace;
        self.flying.retain(|&id| trace.message(id).is_some_and(|it| is_pending(id, it, self.last)));
    }

    /// Replaces the scenario, and computes its run up to `now`.
    pub fn start_over(&mut self, scenario: Scenario, now: Key) -> Result<(), BadScenario> {
        self.compute_again(scenario, Some(now))
    }

    fn compute_again(&mut self, scenario: Scenario, last: Option<Key>) -> Result<(), BadScenario> {
        self.last = None;
        self.engine = Engine::start(scenario, self.engine.machine.factory)?;
        self.flying.clear();
        while self.peek().is_some_and(|key| Some(key) <= last) {
            self.step();
        }
        Ok(())
    }

    /// Whether an entry can affect only what has not happened yet, and creates no message.
    fn is_ahead(&self, entry: &Entry) -> bool {
        let Some(last) = self.last.map(Key::instant) else { return false };
        let at = (entry.at, entry.rank);
        match entry.action.target() {
            _ if matches!(entry.action, Action::Rewrite { .. } | Action::Load { .. }) => false,
            Target::Copy(_) | Target::Activation(_) | Target::Remark(_) => false,
            Target::Message(id) => at >= last && self.flying.contains(&id),
            Target::Timer(id) => {
                let due = self.engine.trace.timer(id).map(|it| Key::timer(it.due, id.node, id.seq));
                at >= last && due > self.last
            }
            Target::Everything if self.engine.scenario.workload.count != Some(0) => false,
            _ => at > last,
        }
    }

    /// Compiles the script again, and applies it to all that is pending. `None` if only a fresh run can tell what becomes
    /// of a message. The engine is then unusable.
    fn decide_again(&mut self) -> Option<()> {
        let engine = &mut *self.engine;
        let kept = engine.coming().filter(|&key| !engine.is_of_script(key));
        let mut keys: Vec<Key> = kept.filter(|&key| engine.is_put_off(key)).collect();

        engine.plan = Plan::new(&engine.scenario);
        let Engine { plan, trace, .. } = engine;
        trace.cuts = plan.cuts.values().flatten().copied().collect();
        trace.held.clone_from(&plan.held);
        trace.acted.extend(plan.acted.iter().copied());
        trace.lanes.iter_mut().zip(&plan.clocks).for_each(|(lane, clock)| lane.clock = clock.clone());

        keys.extend(engine.script_keys().filter(|&key| Some(key) > self.last));
        for &id in &self.flying {
            let message = engine.send_again(id)?;
            let arrives = message.fate.kind == FateKind::InFlight && message.fate.at != NEVER;
            keys.extend(arrives.then(|| Key::message(message.fate.at, message.to, id)));
        }
        for id in engine.set_timers().collect::<Vec<_>>() {
            keys.extend(engine.set_again(id, self.last));
        }

        sorted::sort(&mut keys);
        keys.dedup();
        engine.queue.clear();
        keys.into_iter().for_each(|key| engine.enqueue(key));
        Some(())
    }
}

/// Whether the message has left its sender, and has not reached its receiver by `last`.
fn is_pending(id: MsgId, message: &MessageRecord, last: Option<Key>) -> bool {
    let is_ahead = Some(Key::message(message.fate.at, message.to, id)) > last;
    is_ahead && message.waits_from().is_none() && !message.never_left()
}

impl Engine {
    /// The least key in the queue, after dropping those of timers that are over.
    fn next_key(&mut self) -> Option<Key> {
        loop {
            let key = super::key_of(self.queue.least()?);
            let timer = TimerId { node: NodeId::from_raw(key.raw_node()), seq: key.id()[0] };
            if key.kind() != TIMER || self.trace.timer(timer).is_some_and(|it| it.over == 0) {
                return Some(key);
            }
            self.queue.pop_if(|_| true);
        }
    }

    fn set_timers(&self) -> impl Iterator<Item = TimerId> {
        let nodes = self.trace.nodes.iter().zip(&self.nodes);
        nodes.flat_map(|(node, live)| live.timers.iter().map(move |&seq| TimerId { node, seq }))
    }

    /// Whether a queued key does not follow from the script and the network alone, such as that of a message which has
    /// waited for a paused node.
    fn is_put_off(&self, key: Key) -> bool {
        match key.kind() {
            MESSAGE => self.trace.message(super::message_id(key)).is_some_and(|it| it.waits_from().is_some()),
            kind => kind != TIMER,
        }
    }

    /// Decides the fate of a message in flight again. `None` if that fate depends on chance or on a copy, or if the
    /// message was taken for lost.
    fn send_again(&mut self, id: MsgId) -> Option<MessageRecord> {
        let old = *self.trace.message(id).filter(|_| !id.is_copy())?;
        let index = self.trace.nodes.index(id.node)?;
        self.trace.nodes.index(old.to)?;

        let before = &self.trace.lanes[index].messages[..id.seq as usize - 1];
        let rewrite = &mut Rewriter { machine: &mut self.machine, index, seq: id.seq, before, to: old.to };
        let servers = self.trace.nodes.servers;
        let mut decider =
            Decider { chance: self.chance, links: &self.links, plan: &self.plan, servers, rewrite };
        let (new, acted) = decider.decide_again(id, &old)?;

        self.trace.acted.extend(acted);
        *self.message_mut(id)? = new;
        Some(new).filter(|new| old.fate.kind != FateKind::Cut || new.fate.kind == FateKind::Cut)
    }

    /// Computes a timer's due time again, and returns its key if it belongs in the queue. A timer that was due by `last`
    /// has waited for its node, and keeps the time that it has got since.
    fn set_again(&mut self, id: TimerId, last: Option<Key>) -> Option<Key> {
        let index = self.trace.nodes.index(id.node)?;
        let lane = &mut self.trace.lanes[index];
        let timer = &mut lane.timers[id.seq as usize - 1];
        let set = lane.events[timer.event as usize - 1].key;
        let key = |due| Some(Key::timer(due, id.node, id.seq)).filter(|&key| Some(key) > last);

        let natural = (lane.clock.reaches(timer.deadline).max(set.at + Ns(1)), 0);
        let due = self.plan.due(id, set.instant(), natural, |entry| _ = self.trace.acted.insert(entry));
        if key(due).is_some() {
            timer.natural = natural;
            timer.due = due;
        }
        key(timer.due).filter(|_| timer.due != NEVER)
    }
}
