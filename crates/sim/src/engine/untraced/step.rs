//! The steps of an untraced run. Each function mirrors the one of the same name in `engine::step`.

use std::sync::Arc;

use super::{Queued, Untraced};
use crate::engine::adapter::AnyEvent;
use crate::engine::memory::Handler;
use crate::engine::message_id;
use crate::ids::{EntryId, EventId, MsgId, OpId, OpSource, TimerId};
use crate::measured::{OpOrigin, Watch};
use crate::network::rewrite::{Lie, Rewrites};
use crate::network::{Decider, SendResult, Sending};
use crate::order::{ENVIRONMENT, Key, MESSAGE, OP, TIMER, WAKE};
use crate::protocol::Effect;
use crate::protocol::any::Text;
use crate::trace::{EventKind, FateKind, MessageRecord, NEVER};
use crate::{NodeId, Ns};

enum Input {
    Boot,
    Message { from: NodeId, slot: u32 },
    Timer { slot: u32 },
    Op { id: OpId, op: Arc<dyn Text>, at: Option<NodeId> },
}

/// Nothing is forged in an untraced run.
struct Honest;

impl Rewrites for Honest {
    fn rewrite(&mut self, _from: u32, _to: u32, _lie: Lie<'_>) -> bool {
        false
    }
}

impl Untraced {
    pub(super) fn happen(&mut self, queued: Queued, watch: &mut Watch<'_>) {
        let (key, node) = (queued.0, NodeId::from_raw(queued.0.raw_node()));
        let Some(index) = self.set.index(node) else { return };
        match key.kind() {
            ENVIRONMENT => self.environment(key, node, index, watch),
            MESSAGE => self.arrive(queued, node, index, watch),
            TIMER => self.fire(key, node, index, watch),
            OP => self.call(key, node, index, watch),
            WAKE => self.wake(key, node, index, watch),
            _ => self.activate(key, node, index, &Input::Boot, watch),
        }
    }

    fn count_event(&mut self, index: usize) {
        self.events += 1;
        self.nodes[index].events += 1;
    }

    fn environment(&mut self, key: Key, node: NodeId, index: usize, watch: &mut Watch<'_>) {
        let position = (key.instant(), node, EntryId(key.id()[0]));
        let Some(&kind) = self.plan.environment.get(&position) else { return };
        if !kind.applies(self.nodes[index].is_up, self.nodes[index].is_paused) {
            return;
        }
        self.count_event(index);
        let live = &mut self.nodes[index];
        match kind {
            EventKind::Crash | EventKind::Amnesia => self.stop(node, index, kind, watch),
            EventKind::Recover => {
                self.activate(key.followed(), node, index, &Input::Boot, watch);
                if node.is_client() && self.scenario.workload.is_closed() {
                    self.ask_later(node, index, key.at);
                }
            }
            EventKind::Pause => (live.is_paused, live.busy) = (true, live.busy - key.at),
            EventKind::Resume => self.resume(key, node, index),
            EventKind::Slow | EventKind::Quick => {
                live.step = self.plan.steps.get(&position).copied().unwrap_or_default();
            }
            _ => {}
        }
    }

    fn stop(&mut self, node: NodeId, index: usize, kind: EventKind, watch: &mut Watch<'_>) {
        watch.observer.crashed(node, self.reached, &self.unfinished(index));
        let live = &mut self.nodes[index];
        (live.is_up, live.is_paused, live.busy) = (false, false, Ns::ZERO);
        live.timers.drain(..).for_each(|(_, slot)| self.timers.release(slot));
        let messages = live.backlog.drain(..).filter(|(key, _)| key.kind() == MESSAGE);
        messages.for_each(|(_, slot)| self.messages.release(slot));
        let memory = &mut self.machine.memories.nodes[index];
        if kind == EventKind::Amnesia { memory.wipe(&*self.machine.protocol) } else { memory.crash() }
    }

    fn resume(&mut self, key: Key, node: NodeId, index: usize) {
        let live = &mut self.nodes[index];
        live.is_paused = false;
        let rest = std::mem::take(&mut live.busy);
        if rest > Ns::ZERO {
            return self.be_busy(key, node, index, rest);
        }
        for ((waiting, slot), position) in live.backlog.drain(..).zip(1..) {
            self.queue.push((waiting.moved((key.at + Ns(position), 0)), slot));
        }
    }

    fn be_busy(&mut self, key: Key, node: NodeId, index: usize, span: Ns) {
        self.nodes[index].busy = key.at + span;
        self.queue.push((Key::wake(key.at + span, node), 0));
    }

    fn wake(&mut self, key: Key, node: NodeId, index: usize, watch: &mut Watch<'_>) {
        let live = &mut self.nodes[index];
        if live.is_paused || live.busy != key.at {
            return;
        }
        live.busy = Ns::ZERO;
        let Some((waiting, slot)) = live.backlog.pop_front() else { return };
        self.happen((waiting.moved(key.instant()), slot), watch);
        let live = &self.nodes[index];
        if live.busy == Ns::ZERO && !live.backlog.is_empty() {
            self.be_busy(key, node, index, Ns(1));
        }
    }

    fn must_wait(&mut self, queued: Queued, index: usize) -> bool {
        let live = &mut self.nodes[index];
        let must = live.is_paused || live.busy > Ns::ZERO;
        if must {
            live.backlog.push_back(queued);
        }
        must
    }

    fn arrive(&mut self, (key, slot): Queued, node: NodeId, index: usize, watch: &mut Watch<'_>) {
        if self.must_wait((key, slot), index) {
            return;
        }
        self.messages.release(slot);
        if self.nodes[index].is_up {
            self.activate(key, node, index, &Input::Message { from: message_id(key).node, slot }, watch);
        }
    }

    fn fire(&mut self, key: Key, node: NodeId, index: usize, watch: &mut Watch<'_>) {
        let Some(position) = self.nodes[index].timer(key.id()[0]) else { return };
        if self.must_wait((key, 0), index) {
            return;
        }
        let (_, slot) = self.nodes[index].timers.remove(position);
        self.timers.release(slot);
        self.activate(key, node, index, &Input::Timer { slot }, watch);
    }

    fn call(&mut self, key: Key, client: NodeId, index: usize, watch: &mut Watch<'_>) {
        if self.must_wait((key, 0), index) {
            return;
        }
        let id = OpId { client, source: key.op_source() };
        if let OpSource::Workload(_) = id.source {
            self.nodes[index].is_asking = false;
            if !self.scenario.workload.is_closed() {
                self.ask_later(client, index, key.at);
            }
        }
        if self.nodes[index].is_up
            && let Some((op, at, written)) = self.operation(id)
        {
            watch.begin(id, key.at, written);
            self.activate(key, client, index, &Input::Op { id, op, at }, watch);
        }
    }

    /// Returns a call's operation, the server to ask first, and the operation's source.
    fn operation(&self, id: OpId) -> Option<(Arc<dyn Text>, Option<NodeId>, OpOrigin<'_>)> {
        let (parse, workload) = (self.machine.factory.parse_op, &self.scenario.workload);
        match id.source {
            OpSource::Entry(entry) => {
                let asked = self.plan.ops.get(&entry)?;
                Some((parse(&asked.text).ok()?, asked.node, OpOrigin::Script(&asked.text)))
            }
            OpSource::Workload(number) => {
                let index = workload.which(self.chance, id.client, number)?;
                let filled = || {
                    crate::scenario::workload::fill(&workload.ops[index].op, self.chance, id.client, number)
                };
                let op = self.constant_ops[index].clone().or_else(|| parse(&filled()).ok())?;
                Some((op, None, OpOrigin::Workload(index)))
            }
        }
    }

    fn ask_later(&mut self, client: NodeId, index: usize, now: Ns) {
        let number = self.nodes[index].asked.saturating_add(1);
        self.ask_at(client, self.scenario.workload.next_call(self.chance, &self.plan, client, number, now));
    }

    pub(super) fn ask_at(&mut self, client: NodeId, at: Ns) {
        let Some(index) = self.set.index(client) else { return };
        let live = &mut self.nodes[index];
        if !live.is_asking && self.scenario.workload.has_more(live.asked) {
            (live.asked, live.is_asking) = (live.asked + 1, true);
            let natural = (at.max(self.reached + Ns(1)), 0);
            let at = self.plan.waited_for(natural, natural);
            if at.0 != Ns::NEVER {
                self.queue.push((Key::op(at, client, OpSource::Workload(live.asked)), 0));
            }
        }
    }

    fn activate(&mut self, key: Key, me: NodeId, index: usize, input: &Input, watch: &mut Watch<'_>) {
        self.count_event(index);
        let live = &mut self.nodes[index];
        live.activations += 1;
        let crash = self.plan.crash_inside(EventId { node: me, index: live.events });
        live.is_up = true;
        let ctx = &mut self.machine.ctx;
        ctx.clear();
        (ctx.setting.me, ctx.setting.activation) = (me, live.activations);
        ctx.setting.crash_after = crash.map(|(after, _)| after);
        ctx.setting.clock = self.plan.clocks[index].read(key.at, key.rank);
        let event = match *input {
            Input::Boot => None,
            Input::Message { from, slot } => {
                Some(AnyEvent::Message { from, msg: self.messages.values.at(slot as usize) })
            }
            Input::Timer { slot } => Some(AnyEvent::Timer(self.timers.values.at(slot as usize))),
            Input::Op { id, ref op, at } => Some(AnyEvent::Op { id, op: &**op, at }),
        };
        self.machine.memories.nodes[index].step(&Handler { protocol: &*self.machine.protocol, event }, ctx);
        self.carry_out(key, me, index, watch);
        watch.observer.stepped(me, key.at, &|| self.machine.gauges(self.machine.memory(index)));
        if crash.is_some() {
            self.count_event(index);
            return self.stop(me, index, EventKind::Crash, watch);
        }
        let live = &self.nodes[index];
        let step = self.scenario.network.timing.step_time(self.chance, me, live.activations, live.step);
        if step > Ns::ZERO {
            self.be_busy(key, me, index, step);
        }
    }

    fn carry_out(&mut self, key: Key, me: NodeId, index: usize, watch: &mut Watch<'_>) {
        for position in 0..self.machine.ctx.effects.len() {
            match self.machine.ctx.effects[position] {
                Effect::Send { to, msg } => self.send(key, me, index, to, msg),
                Effect::SetTimer { timer, after } => {
                    let after = self.machine.stretched(&self.machine.ctx, timer, after);
                    self.unset(index, timer);
                    self.set_timer(key, me, index, timer, after);
                }
                Effect::Cancel(timer) => self.unset(index, timer),
                Effect::Reply { op, ref ret } => {
                    let outcome = |verb: &str| self.machine.outcome(verb, &**ret, &self.scenario);
                    let has_ended = op.client == me && watch.end(op, key.at, outcome);
                    let is_closed = self.scenario.workload.is_closed();
                    if has_ended && is_closed && matches!(op.source, OpSource::Workload(_)) {
                        self.ask_later(me, index, key.at);
                    }
                }
                Effect::Persist | Effect::Note(_) => {}
            }
        }
        for &served in self.machine.ctx.served.iter().flatten() {
            watch.observer.served(me, key.at, served);
        }
    }

    fn send(&mut self, key: Key, me: NodeId, index: usize, to: NodeId, position: usize) {
        let (live, msg) = (&mut self.nodes[index], self.machine.ctx.messages.at(position));
        live.messages_sent += 1;
        let id = MsgId::new(me, live.messages_sent);
        let link = self.links.get(me, to);
        let left = match link.bandwidth {
            Some(_) => link.leave(live.leaving.or_default(to), key.at, self.machine.protocol.size(msg)),
            None => Some(key.at),
        };
        let Some(receiver) = self.set.index(to) else { return };
        let count = live.link_counts.or_default(receiver as u16);
        *count += 1;
        let sending = Sending { id, to, link_count: *count, sent: key.instant(), left, event: live.events };
        let (chance, links, plan, servers) = (self.chance, &self.links, &self.plan, self.set.servers);
        let mut decided = SendResult::default();
        let record =
            Decider { chance, links, plan, servers, rewrite: &mut Honest }.decide(sending, &mut decided);
        let mut launch = |id: MsgId, record: &MessageRecord| {
            if record.fate.kind == FateKind::InFlight && record.fate.at != NEVER {
                self.queue.push((Key::message(record.fate.at, to, id), self.messages.keep(msg)));
            }
        };
        launch(id, &record);
        decided.copies.iter().for_each(|&(copy, ref record)| launch(MsgId { copy, ..id }, record));
    }

    fn set_timer(&mut self, key: Key, me: NodeId, index: usize, position: usize, after: Ns) {
        let (live, clock) = (&mut self.nodes[index], &self.plan.clocks[index]);
        let deadline = clock.monotonic(key.at).saturating_add(after.0);
        let natural = (clock.reaches(deadline).max(key.at + Ns(1)), 0);
        live.timers_set += 1;
        let seq = live.timers_set;
        live.timers.push((seq, self.timers.keep(self.machine.ctx.timers.at(position))));
        let due = self.plan.due(TimerId { node: me, seq }, key.instant(), natural, |_| {});
        if due != NEVER {
            self.queue.push((Key::timer(due, me, seq), 0));
        }
    }

    fn unset(&mut self, index: usize, position: usize) {
        let (timer, set) = (self.machine.ctx.timers.at(position), &mut self.nodes[index].timers);
        if let Some(found) = set.iter().position(|&(_, slot)| self.timers.values.is_at(slot as usize, timer))
        {
            self.timers.release(set.remove(found).1);
        }
    }
}
