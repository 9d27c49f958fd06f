//! The event loop's steps: dispatches a queued key to its node, and applies the node's effects.

use super::{Activation, Engine, message_id};
use crate::ids::{EntryId, EventId, MsgId, OpId, OpSource, TimerId};
use crate::network::rewrite::Rewriter;
use crate::network::{Decider, SendResult, Sending};
use crate::order::{ENVIRONMENT, Key, MESSAGE, OP, TIMER, WAKE};
use crate::protocol::headline::Declared;
use crate::protocol::{Effect, Headline};
use crate::trace::{
    Cause, EventKind, FateKind, Instant, MessageRecord, NEVER, OpRecord, TimerRecord, WriteRecord,
};
use crate::{NodeId, Ns};

impl Engine {
    pub(super) fn happen(&mut self, key: Key) {
        let Some(index) = self.trace.nodes.index(NodeId::from_raw(key.raw_node())) else { return };
        let node = self.trace.nodes.at(index);
        match key.kind() {
            ENVIRONMENT => self.environment(key, node, index),
            MESSAGE => self.arrive(key, node, index),
            TIMER => self.fire(key, node, index),
            OP => self.call(key, node, index),
            WAKE => self.wake(key, node, index),
            _ => self.activate(key, node, index, EventKind::Boot, Cause::Start),
        }
    }

    fn environment(&mut self, key: Key, node: NodeId, index: usize) {
        let entry = EntryId(key.id()[0]);
        let Some(&kind) = self.plan.environment.get(&(key.instant(), node, entry)) else { return };
        if !kind.applies(self.nodes[index].is_up, self.nodes[index].is_paused) {
            return;
        }
        if !entry.is_chance() {
            self.trace.acted.insert(entry);
        }
        match kind {
            EventKind::Crash | EventKind::Amnesia => self.stop(key, index, kind, entry),
            EventKind::Recover => {
                self.record(key, index, kind, Cause::of(entry));
                self.activate(key.followed(), node, index, EventKind::Boot, Cause::of(entry));
                self.ask_later_if_closed(node, key.at);
            }
            EventKind::Pause => {
                let live = &mut self.nodes[index];
                live.is_paused = true;
                live.busy = live.busy - key.at;
                self.record(key, index, kind, Cause::of(entry));
            }
            EventKind::Resume => self.resume(key, node, index, entry),
            EventKind::Slow | EventKind::Quick => {
                let step = self.plan.steps.get(&(key.instant(), node, entry));
                self.nodes[index].step = step.copied().unwrap_or_default();
                self.record(key, index, kind, Cause::of(entry));
            }
            _ => self.record(key, index, kind, Cause::of(entry)),
        }
    }

    /// Crashes a node: cancels its timers and open write, and drops its backlog.
    fn stop(&mut self, key: Key, index: usize, kind: EventKind, entry: EntryId) {
        let event = self.next_index(index);
        let live = &mut self.nodes[index];
        for seq in live.timers.drain(..) {
            self.trace.lanes[index].timers[seq as usize - 1].over = event;
        }
        if let Some(write) = self.trace.lanes[index].writes.last_mut().filter(|write| write.over == 0) {
            write.over = event;
        }
        (live.is_up, live.is_paused) = (false, false);
        let memory = &mut self.machine.memories.nodes[index];
        if kind == EventKind::Amnesia {
            memory.wipe(&*self.machine.protocol)
        } else {
            memory.crash()
        }
        live.busy = Ns::ZERO;
        let backlog = std::mem::take(&mut live.backlog);
        self.record(key, index, kind, Cause::of(entry));
        for waiting in backlog.into_iter().filter(|waiting| waiting.kind() == MESSAGE) {
            if let Some(message) = self.message_mut(message_id(waiting)) {
                message.fate.kind = FateKind::ToCrashed;
                message.fate.at = key.instant();
                message.fate.lost = message.fate.at;
            }
        }
    }

    /// Resumes a paused node. If the pause interrupted a step, the node finishes that step first. Otherwise its backlog
    /// is queued in order, a nanosecond apart.
    fn resume(&mut self, key: Key, node: NodeId, index: usize, entry: EntryId) {
        let writes = self.open_write(index).is_some();
        let live = &mut self.nodes[index];
        live.is_paused = false;
        let rest = std::mem::take(&mut live.busy);
        if rest > Ns::ZERO || writes {
            self.be_busy(key, node, index, rest.max(Ns(1)));
            return self.record(key, index, EventKind::Resume, Cause::of(entry));
        }
        let backlog = std::mem::take(&mut live.backlog);
        self.record(key, index, EventKind::Resume, Cause::of(entry));
        for (waiting, position) in backlog.into_iter().zip(1..) {
            let later = self.put_off(waiting, index, (key.at + Ns(position), 0));
            self.enqueue(later);
        }
    }

    /// Reschedules a backlog key to `later`, updating its message or timer record.
    fn put_off(&mut self, waiting: Key, index: usize, later: Instant) -> Key {
        match waiting.kind() {
            MESSAGE => {
                if let Some(message) = self.message_mut(message_id(waiting)) {
                    message.fate.at = later;
                    message.fate.lost = later;
                }
            }
            TIMER => self.trace.lanes[index].timers[waiting.id()[0] as usize - 1].due = later,
            _ => {}
        }
        waiting.moved(later)
    }

    fn be_busy(&mut self, key: Key, node: NodeId, index: usize, span: Ns) {
        let until = key.at + span;
        self.nodes[index].busy = until;
        self.enqueue(Key::wake(until, node));
    }

    /// Ends a node's busy period: continues the step after a disk write, or handles the first backlog item. Runs only
    /// one step, because two steps would get the same key and so have no order.
    fn wake(&mut self, key: Key, node: NodeId, index: usize) {
        let live = &mut self.nodes[index];
        if live.is_paused || live.busy != key.at {
            return;
        }
        live.busy = Ns::ZERO;
        if let Some(position) = self.open_write(index) {
            let event = self.next_index(index);
            let write = &mut self.trace.lanes[index].writes[position];
            (write.over, write.is_done) = (event, true);
            self.activate(key, node, index, EventKind::Written, Cause::Write(position as u32));
        } else if self.nodes[index].backlog.is_empty() {
            return;
        } else {
            let waiting = self.nodes[index].backlog.remove(0);
            let now = self.put_off(waiting, index, key.instant());
            self.happen(now);
        }
        // If the step took no time, the node is idle again: schedule another wake-up for the rest of the backlog.
        let live = &self.nodes[index];
        if live.busy == Ns::ZERO && !live.backlog.is_empty() {
            self.be_busy(key, node, index, Ns(1));
        }
    }

    /// Adds the key to the node's backlog if the node is paused or busy. Returns whether it did.
    fn must_wait(&mut self, key: Key, index: usize) -> bool {
        let live = &mut self.nodes[index];
        let must = live.is_paused || live.busy > Ns::ZERO;
        if must {
            live.backlog.push(key);
            let message = (key.kind() == MESSAGE).then(|| self.message_mut(message_id(key))).flatten();
            message.into_iter().for_each(|message| message.arrived = message.arrived.min(key.at));
        }
        must
    }

    pub(super) fn message_mut(&mut self, id: MsgId) -> Option<&mut MessageRecord> {
        let index = self.trace.nodes.index(id.node)?;
        let lane = &mut self.trace.lanes[index];
        if id.is_copy() {
            lane.copies.get_mut(&(id.seq, id.copy))
        } else {
            lane.messages.get_mut(id.seq as usize - 1)
        }
    }

    fn arrive(&mut self, key: Key, node: NodeId, index: usize) {
        let id = message_id(key);
        if self.must_wait(key, index) {
            return;
        }
        let is_up = self.nodes[index].is_up;
        let event = if is_up { self.next_index(index) } else { 0 };
        if let Some(message) = self.message_mut(id) {
            message.fate.kind = if is_up { FateKind::Delivered } else { FateKind::ToCrashed };
            message.fate.event = event;
        }
        if is_up {
            self.activate(key, node, index, EventKind::Message, Cause::Message(id));
        }
    }

    fn fire(&mut self, key: Key, node: NodeId, index: usize) {
        let seq = key.id()[0];
        let Some(position) = self.nodes[index].timers.iter().position(|&set| set == seq) else { return };
        if self.must_wait(key, index) {
            return;
        }
        self.nodes[index].timers.remove(position);
        let event = self.next_index(index);
        let timer = &mut self.trace.lanes[index].timers[seq as usize - 1];
        timer.over = event;
        timer.fired = true;
        self.activate(key, node, index, EventKind::Timer, Cause::Timer(seq));
    }

    fn call(&mut self, key: Key, client: NodeId, index: usize) {
        let source = key.op_source();
        if self.must_wait(key, index) {
            return;
        }
        let live = &mut self.nodes[index];
        let is_up = live.is_up;
        if let OpSource::Workload(_) = source {
            live.asks_at = None;
            if !self.scenario.workload.is_closed() {
                self.ask_later(client, key.at);
            }
        }
        if !is_up {
            return;
        }
        let id = OpId { client, source };
        let is_op = match source {
            OpSource::Entry(entry) => {
                self.trace.acted.insert(entry);
                let op = self.plan.ops.get(&entry);
                op.is_some_and(|op| self.machine.ask(index, id, &op.text, op.node))
            }
            OpSource::Workload(number) => {
                let op = self.scenario.workload.choose(self.chance, client, number);
                op.is_some_and(|op| self.machine.ask(index, id, &op, None))
            }
        };
        if !is_op {
            return;
        }
        let invoked = self.next_index(index);
        let ops = &mut self.trace.lanes[index].ops;
        let position = ops.len() as u32;
        ops.push(OpRecord { id, invoked, returned: None });
        self.activate(key, client, index, EventKind::Op, Cause::Op(position));
    }

    fn ask_later_if_closed(&mut self, client: NodeId, now: Ns) {
        if client.is_client() && self.scenario.workload.is_closed() {
            self.ask_later(client, now);
        }
    }

    fn ask_later(&mut self, client: NodeId, now: Ns) {
        let asked = self.trace.nodes.index(client).map_or(0, |index| self.nodes[index].asked);
        let workload = &self.scenario.workload;
        self.ask_at(
            client,
            workload.next_call(self.chance, &self.plan, client, asked.saturating_add(1), now),
        );
    }

    /// Schedules the client's next workload operation, unless one is pending or the workload has ended.
    pub(super) fn ask_at(&mut self, client: NodeId, at: Ns) {
        let Some(index) = self.trace.nodes.index(client) else { return };
        let live = &mut self.nodes[index];
        if live.asks_at.is_none() && self.scenario.workload.has_more(live.asked) {
            live.asked += 1;
            let number = live.asked;
            let natural = (at.max(self.trace.reached + Ns(1)), 0);
            let at = self.plan.waited_for(natural, natural);
            self.nodes[index].asks_at = Some(at.0);
            if at.0 != Ns::NEVER {
                self.enqueue(Key::op(at, client, OpSource::Workload(number)));
            }
        }
    }

    fn next_index(&self, index: usize) -> u32 {
        self.trace.lanes[index].events.len() as u32 + 1
    }

    fn activate(&mut self, key: Key, me: NodeId, index: usize, kind: EventKind, cause: Cause) {
        let event = self.next_index(index);
        self.nodes[index].activations += 1;
        let number = self.nodes[index].activations;
        let id = EventId { node: me, index: event };
        let activation = Activation { event: id, at: key.instant(), cause, number };
        let input = activation.prepare(&self.plan, &self.trace.lanes[index], &mut self.machine.ctx.setting);
        let writes = self.machine.activate(index, input);
        if self.machine.ctx.is_revised {
            self.trace.revised.get_or_insert(key);
        }
        // On a slow disk, each part of a step reruns the handler and repeats its headlines. Record them only in the
        // last part.
        for &Declared { headline, .. } in self.machine.ctx.headlines.iter().flatten().filter(|_| !writes) {
            self.trace.lanes[index].headlines.push(Headline { event, ..headline });
        }
        self.carry_out(key, me, index, event);
        let crash = self.plan.crash_inside(id);
        self.nodes[index].is_up = crash.is_none();
        if crash.is_some() {
            // Discard the state before monitors see it: it reflects effects that the crash prevented.
            self.machine.memories.nodes[index].crash();
        }
        self.record(key, index, kind, cause);
        if let Some((_, entry)) = crash {
            self.trace.acted.insert(entry);
            return self.stop(key.followed(), index, EventKind::Crash, entry);
        }
        if writes {
            return self.write(key, me, index, event, cause);
        }
        let step = self.scenario.network.timing.step_time(self.chance, me, number, self.nodes[index].step);
        if step > Ns::ZERO {
            self.be_busy(key, me, index, step);
        }
    }

    fn carry_out(&mut self, key: Key, me: NodeId, index: usize, event: u32) {
        for position in 0..self.machine.ctx.effects.len() {
            match self.machine.ctx.effects[position] {
                Effect::Send { to, .. } => self.send(key, me, index, event, to),
                Effect::SetTimer { timer, after } => {
                    let after = self.machine.stretched(&self.machine.ctx, timer, after);
                    self.unset(index, event, timer);
                    self.machine.lines[index].timers.push_copy(self.machine.ctx.timers.at(timer));
                    self.set_timer(key, me, index, event, after);
                }
                Effect::Cancel(timer) => self.unset(index, event, timer),
                Effect::Reply { op, ref ret } => {
                    if let Some(call) = self.machine.lines[index].answer(op, ret.clone()) {
                        self.reply(index, event, call, key.at);
                    }
                }
                Effect::Persist | Effect::Note(_) => {}
            }
        }
    }

    /// Starts a write to a slow disk. The node is busy until it completes.
    fn write(&mut self, key: Key, me: NodeId, index: usize, event: u32, cause: Cause) {
        let lane = &mut self.trace.lanes[index];
        let step =
            if let Cause::Write(position) = cause { lane.writes[position as usize].step } else { event };
        lane.writes.push(WriteRecord { step, event, over: 0, is_done: false });
        let number = lane.writes.iter().rev().take_while(|write| write.step == step).count() as u32;
        let draw = self.chance.write(me, lane.events[step as usize - 1].activation, number);
        let span = self.plan.disk(me, key.instant()).map_or(Ns(1), |latency| latency.sample(draw));
        self.be_busy(key, me, index, span);
    }

    /// The index of the disk write that the node is waiting for.
    fn open_write(&self, index: usize) -> Option<usize> {
        let writes = &self.trace.lanes[index].writes;
        writes.len().checked_sub(1).filter(|&last| writes[last].over == 0)
    }

    fn send(&mut self, key: Key, me: NodeId, index: usize, event: u32, to: NodeId) {
        let id = MsgId::new(me, self.trace.lanes[index].messages.len() as u32 + 1);
        let link = self.links.get(me, to);
        let left = match link.bandwidth {
            Some(_) => {
                let leaving = self.nodes[index].leaving.or_default(to);
                link.leave(leaving, key.at, self.machine.size(index, id.seq))
            }
            None => Some(key.at),
        };
        let receiver = self.trace.nodes.index(to);
        let link_count = receiver.map_or(0, |receiver| {
            let count = self.nodes[index].link_counts.or_default(receiver as u16);
            *count += 1;
            *count
        });
        let sending = Sending { id, to, link_count, sent: key.instant(), left, event };
        let mut decided = SendResult::default();
        let chance = self.chance_for_sending();
        let before = &self.trace.lanes[index].messages;
        let mut rewriter = Rewriter { machine: &mut self.machine, index, seq: id.seq, before, to };
        let (links, plan, servers) = (&self.links, &self.plan, self.trace.nodes.servers);
        let mut record =
            Decider { chance, links, plan, servers, rewrite: &mut rewriter }.decide(sending, &mut decided);
        if receiver.is_none() {
            record.fate.kind = FateKind::Dropped;
        }
        self.launch(id, to, &record);
        self.trace.lanes[index].messages.push(record);
        for (copy, record) in decided.copies {
            #[cfg(feature = "planted")]
            if self.flaw == Some(crate::planted::Flaw::CopiesConsumeIds) {
                let before = self.trace.lanes[index].messages.len() as u32;
                self.machine.lines[index].insert_copy(before as usize, self.machine.factory);
                let id = MsgId::new(me, before + 1);
                self.launch(id, to, &record);
                self.trace.lanes[index].messages.push(record);
                continue;
            }
            self.launch(MsgId { copy, ..id }, to, &record);
            self.trace.lanes[index].copies.insert((id.seq, copy), record);
        }
        self.trace.acted.extend(decided.acted);
    }

    fn launch(&mut self, id: MsgId, to: NodeId, record: &MessageRecord) {
        self.under_way.push(id);
        if record.fate.kind == FateKind::InFlight && record.fate.at != NEVER {
            self.enqueue(Key::message(record.fate.at, to, id));
        }
    }

    fn set_timer(&mut self, key: Key, me: NodeId, index: usize, event: u32, after: Ns) {
        let lane = &self.trace.lanes[index];
        let deadline = lane.clock.monotonic(key.at).saturating_add(after.0);
        let natural = (lane.clock.reaches(deadline).max(key.at + Ns(1)), 0);
        let seq = lane.timers.len() as u32 + 1;
        self.nodes[index].timers.push(seq);
        let acted = |entry| {
            self.trace.acted.insert(entry);
        };
        let due = self.plan.due(TimerId { node: me, seq }, key.instant(), natural, acted);
        if due != NEVER {
            self.enqueue(Key::timer(due, me, seq));
        }
        self.trace.lanes[index].timers.push(TimerRecord {
            event,
            deadline,
            due,
            natural,
            over: 0,
            fired: false,
        });
    }

    /// Cancels the active timer, if any, whose value equals `ctx.timers[index]`.
    fn unset(&mut self, index: usize, event: u32, position: usize) {
        let (timer, line) = (self.machine.ctx.timers.at(position), &self.machine.lines[index]);
        let set = &mut self.nodes[index].timers;
        if let Some(found) = set.iter().position(|&seq| line.timers.is_at(seq as usize - 1, timer)) {
            self.trace.lanes[index].timers[set.remove(found) as usize - 1].over = event;
        }
    }

    fn reply(&mut self, index: usize, event: u32, position: usize, now: Ns) {
        let op = &mut self.trace.lanes[index].ops[position];
        op.returned = Some(event);
        let id = op.id;
        if let OpSource::Workload(_) = id.source {
            self.ask_later_if_closed(id.client, now);
        }
    }
}
