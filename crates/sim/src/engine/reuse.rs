//! Resumes a run after an edit, reusing the prefix that the edit cannot have changed.
//!
//! An edit can take effect before the time of its entry, because a message's fate is decided when it is sent, and a
//! timer's due time when it is set. The loop resumes from the last snapshot before the first decision that the edit
//! affects.

use super::line::Extent;
use super::replay::checkpoint_interval;
use super::snapshot::Snapshot;
use super::{Engine, message_id};
use crate::causality::cone::changed_entries;
use crate::ids::EntryId;
use crate::order::{Key, MESSAGE, TIMER};
use crate::scenario::faults::RandomFaultKind;
use crate::scenario::plan::links_between;
use crate::scenario::{Entry, Target};
use crate::sorted::{Map, Set};
use crate::trace::{Fate, FateKind, Lane, MARK_EVERY, MessageRecord};
use crate::validate::BadScenario;
use crate::{Action, NodeId, Ns, Scenario};

impl Engine {
    /// Starts a run of an edited scenario from this run's last unaffected snapshot; `None` if there is none. The result
    /// is the same as running from the beginning.
    pub fn resumed(&self, scenario: &Scenario) -> Result<Option<Box<Engine>>, BadScenario> {
        #[cfg(feature = "planted")]
        if self.flaw.is_some() {
            return Ok(None);
        }
        let Some(changed) = changed_entries(&self.scenario, scenario) else { return Ok(None) };
        // A different end time changes the random faults, and a future fault can decide the fate of a message in
        // flight.
        if scenario.until != self.scenario.until && !scenario.faults.is_empty() {
            return Ok(None);
        }
        let count = self.usable(&changed);
        let Some(last) = count.checked_sub(1) else { return Ok(None) };
        let mut run = Engine::start(scenario.clone(), self.machine.factory)?;
        run.snapshots = self.snapshots.up_to(count);
        let snapshot = &self.snapshots.taken[last];
        run.go_on_from(self, snapshot);
        run.undo_what_came(snapshot);
        Ok(Some(run))
    }

    /// `resumed` with a planted bug, for tests. `None` if there is nothing to resume from.
    #[cfg(feature = "planted")]
    pub fn resumed_wrongly(&self, scenario: &Scenario, bug: crate::planted::ReuseBug) -> Option<Box<Engine>> {
        use crate::planted::ReuseBug;
        let changed = changed_entries(&self.scenario, scenario)?;
        let first = changed.iter().map(|entry| entry.at).min()?;
        let count = match bug {
            ReuseBug::TooLate => (self.usable(&changed) + 1).min(self.snapshots.taken.len()),
            ReuseBug::FromTheEntry => {
                self.snapshots.taken.partition_point(|snapshot| snapshot.key.at < first)
            }
            ReuseBug::FatesStay | ReuseBug::MonitorsAfresh => self.usable(&changed),
        };
        let snapshot = &self.snapshots.taken[count.checked_sub(1)?];
        let mut run = Engine::start(scenario.clone(), self.machine.factory).ok()?;
        run.snapshots = self.snapshots.up_to(count);
        run.go_on_from(self, snapshot);
        match bug {
            ReuseBug::FatesStay => return Some(run),
            ReuseBug::MonitorsAfresh => run.machine.memories.monitors = run.machine.protocol.monitors(),
            ReuseBug::TooLate | ReuseBug::FromTheEntry => {}
        }
        run.undo_what_came(snapshot);
        Some(run)
    }

    /// The number of snapshots that the changed entries do not affect.
    fn usable(&self, changed: &[&Entry]) -> usize {
        let first = changed.iter().map(|entry| self.first_effect(entry)).min().unwrap_or(Ns::NEVER);
        let moves_calls = |action: &Action| matches!(action, Action::HoldAll { .. } | Action::Load { .. });
        let holds = changed.iter().filter(|entry| moves_calls(&entry.action));
        let held = holds.map(|entry| entry.at).min();
        // A changed `HoldAll` or `Load` entry can change the times of workload calls. So a snapshot is unusable if it
        // has already scheduled a call for that entry's time or later.
        let is_free = |snapshot: &Snapshot| {
            let mut calls = snapshot.nodes.iter().filter_map(|live| live.asks_at);
            held.is_none_or(|held| calls.all(|at| at < held))
        };
        let before = self.snapshots.taken.partition_point(|snapshot| snapshot.key.at < first);
        self.snapshots.taken[..before]
            .iter()
            .rposition(|snapshot| is_free(snapshot))
            .map_or(0, |last| last + 1)
    }

    /// The time of the earliest decision that adding or removing this entry can change.
    fn first_effect(&self, entry: &Entry) -> Ns {
        let at = entry.at;
        match entry.action.target() {
            Target::Node(_) | Target::NodeUntil(..) | Target::Client(..) => at,
            Target::Machine(node) if !self.is_suspended(node) => at,
            // A timer's due time is computed when it is set, from the clock's future values.
            Target::Machine(node) | Target::Clock(node) => {
                at.min(self.first_timer(at, &|setter| setter == node))
            }
            Target::Activation(event) => self.trace.event(event).map_or(Ns::NEVER, |event| event.at()),
            Target::Links(from, to) => {
                at.min(self.first_flight(at, &|a, b| {
                    from.is_none_or(|from| from == a) && to.is_none_or(|to| to == b)
                }))
            }
            Target::Groups(groups, one_way) => {
                let links: Set<_> = links_between(&groups, one_way).collect();
                at.min(self.first_flight(at, &|from, to| links.contains(&(from, to))))
            }
            Target::Everything => {
                let waits = self.first_sent(&|_, message| message.fate.at.0 >= at);
                at.min(waits).min(self.first_timer(at, &|_| true))
            }
            Target::Message(message) | Target::Copy(message) => {
                self.trace.message(message.original()).map_or(Ns::NEVER, |message| message.sent.0)
            }
            Target::Timer(timer) => {
                let lane = self.trace.lane(timer.node);
                let timer =
                    lane.and_then(|lane| Some((lane, lane.timers.get(timer.seq.checked_sub(1)? as usize)?)));
                timer.map_or(Ns::NEVER, |(lane, timer)| set_at(lane, timer.event))
            }
            Target::Remark(_) => Ns::NEVER,
        }
    }

    /// Whether the node's machine may ever be suspended, in which case restarting or resuming it affects its clock.
    fn is_suspended(&self, whose: NodeId) -> bool {
        let mut script = self.scenario.script.iter();
        self.scenario.faults.iter().any(|fault| fault.what == RandomFaultKind::Suspend)
            || script.any(|entry| matches!(entry.action, Action::Pause { node, vm: true } if node == whose))
    }

    /// The earliest send time of the messages on matching links that were due at `at` or later.
    fn first_flight(&self, at: Ns, is_concerned: &dyn Fn(NodeId, NodeId) -> bool) -> Ns {
        self.first_sent(&|from, message| {
            message.fate.at.0 >= at && message.fate.at.0 != Ns::NEVER && is_concerned(from, message.to)
        })
    }

    fn first_sent(&self, is_concerned: &dyn Fn(NodeId, &MessageRecord) -> bool) -> Ns {
        let firsts = self.trace.lanes().filter_map(|(node, lane)| {
            let is_concerned = |message: &&MessageRecord| is_concerned(node, message);
            // A copy's fate is decided when its original is sent, so use the time of that send event.
            let copy = lane.copies.values().find(is_concerned);
            let first = lane.messages.iter().find(is_concerned);
            first.into_iter().chain(copy).map(|message| set_at(lane, message.event)).min()
        });
        firsts.min().unwrap_or(Ns::NEVER)
    }

    /// The earliest time at which a matching node set a timer due at `at` or later.
    fn first_timer(&self, at: Ns, is_concerned: &dyn Fn(NodeId) -> bool) -> Ns {
        let lanes = self.trace.lanes().filter(|&(node, _)| is_concerned(node));
        let firsts = lanes.filter_map(|(_, lane)| {
            let first = lane.timers.iter().find(|timer| timer.due.0 >= at || timer.natural.0 >= at)?;
            Some(set_at(lane, first.event))
        });
        firsts.min().unwrap_or(Ns::NEVER)
    }

    /// Restores this fresh engine to the state that `old` had at the snapshot.
    pub(super) fn go_on_from(&mut self, old: &Engine, snapshot: &Snapshot) {
        self.nodes = snapshot.nodes.clone();
        self.machine.memories = snapshot.memories.clone();
        self.under_way = snapshot.under_way.clone();
        let script: Vec<_> =
            self.coming().filter(|&key| self.is_of_script(key) && key > snapshot.key).collect();
        self.queue.clear();
        script.into_iter().chain(snapshot.queue.iter().copied()).for_each(|key| self.enqueue(key));
        self.queue.plan();
        self.marks = head(&old.marks, snapshot.count / MARK_EVERY);
        self.trace.marks = head(&old.trace.marks, snapshot.count / MARK_EVERY);
        self.trace.order = head(&old.trace.order, snapshot.count);
        self.trace.violations = head(&old.trace.violations, snapshot.violations);
        self.trace.observed = head(&old.trace.observed, snapshot.observed);
        self.trace.vectors = old.trace.vectors.head(snapshot.vectors);
        self.trace.revised = old.trace.revised.filter(|&key| old.trace.count_until(key) <= snapshot.count);
        self.trace.reached = snapshot.key.at;
        for (index, &count) in snapshot.counts.iter().enumerate() {
            self.take_over(old, index, count);
        }
        self.trace.acted.extend(snapshot.acted.iter().copied());
        self.remember_notes();
    }

    /// Copies a node's first `count` events from `old`, with their messages, timers and calls.
    fn take_over(&mut self, old: &Engine, index: usize, count: u32) {
        let lane = &old.trace.lanes[index];
        let last = count.checked_sub(1).map(|position| lane.events[position as usize]);
        let (sent, timers, activations) = last
            .map_or((0, 0, 0), |last| (last.sent as usize, last.timers as usize, last.activation as usize));
        let called = lane.ops.partition_point(|op| op.invoked <= count);
        let checkpoints = (count / checkpoint_interval(old.trace.nodes.at(index))) as usize;
        let extent = Extent { messages: sent, timers, calls: called };
        self.machine.lines[index].take_over(&old.machine.lines[index], extent);
        self.checkpoints[index] = head(&old.checkpoints[index], checkpoints);
        let mut ops = head(&lane.ops, called);
        for (position, op) in ops.iter_mut().enumerate() {
            if op.returned.is_some_and(|event| event > count) {
                op.returned = None;
                self.machine.lines[index].calls[position].ret = None;
            }
        }
        let copies: Map<_, _> =
            lane.copies.range(..=(sent as u32, u32::MAX)).map(|(&id, &copy)| (id, copy)).collect();
        let line = &mut self.trace.lanes[index];
        line.events = head(&lane.events, count as usize);
        line.messages = head(&lane.messages, sent);
        line.timers = head(&lane.timers, timers);
        line.statuses = head(&lane.statuses, lane.statuses.partition_point(|&(from, _)| from <= count));
        line.corrections =
            head(&lane.corrections, lane.corrections.partition_point(|&(from, _)| from <= count));
        line.headlines = head(&lane.headlines, lane.headlines.partition_point(|it| it.event <= count));
        line.vectors = head(&lane.vectors, activations);
        line.writes = head(&lane.writes, lane.writes.partition_point(|write| write.event <= count));
        for write in line.writes.iter_mut().filter(|write| write.over > count) {
            (write.over, write.is_done) = (0, false);
        }
        (line.copies, line.ops) = (copies, ops);
    }

    /// Marks the messages and timers that were pending at the snapshot as pending again. Their records were copied from
    /// the old run, so they include later updates.
    fn undo_what_came(&mut self, snapshot: &Snapshot) {
        for (index, live) in snapshot.nodes.iter().enumerate() {
            for &seq in &live.timers {
                let timer = &mut self.trace.lanes[index].timers[seq as usize - 1];
                (timer.over, timer.fired) = (0, false);
            }
        }
        let waiting = snapshot.nodes.iter().flat_map(|live| live.backlog.iter());
        for &key in snapshot.queue.iter().chain(waiting) {
            let at = key.instant();
            match key.kind() {
                MESSAGE => {
                    if let Some(message) = self.message_mut(message_id(key)) {
                        message.fate = Fate { kind: FateKind::InFlight, at, lost: at, event: 0 };
                        let arrived = Key::message((message.arrived, 0), message.to, message_id(key));
                        if arrived > snapshot.key {
                            message.arrived = Ns::NEVER;
                        }
                    }
                }
                TIMER => {
                    let index = self.trace.nodes.index(NodeId::from_raw(key.raw_node()));
                    let lane = index.map(|index| &mut self.trace.lanes[index]);
                    lane.into_iter().for_each(|lane| lane.timers[key.id()[0] as usize - 1].due = at);
                }
                _ => {}
            }
        }
    }

    /// Adds to `trace.acted` the script's notes that are attached to events copied from the old run.
    fn remember_notes(&mut self) {
        let found = self.plan.notes.iter().filter(|&(&event, _)| self.trace.event(event).is_some());
        let found: Vec<EntryId> = found.flat_map(|(_, notes)| notes.iter().copied()).collect();
        self.trace.acted.extend(found);
    }
}

fn set_at(lane: &Lane, event: u32) -> Ns {
    lane.events.get(event as usize - 1).map_or(Ns::ZERO, |event| event.at())
}

/// Copies the first `count` items, reserving slightly more capacity than `all` needs.
pub(crate) fn head<T: Clone>(all: &[T], count: usize) -> Vec<T> {
    let mut head = Vec::with_capacity(all.len() + all.len() / 8);
    head.extend_from_slice(&all[..count]);
    head
}
