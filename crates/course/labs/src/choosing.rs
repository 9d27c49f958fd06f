//! Decides which of a reader's script entries in the mode *Choose the next message* count as changes. A *step* here is
//! an entry that the mode writes.
//!
//! The mode writes a script entry whenever the reader switches it on or off, delivers a message or fires a timer.
//! Entries that keep the run's original order of events do not count as changes. If the lab itself holds all messages,
//! there is no such order, and every entry is a change.

use std::collections::BTreeSet;

use lightcone_sim::order::Key;
use lightcone_sim::scenario::Entry;
use lightcone_sim::session::PendingItem;
use lightcone_sim::trace::{FateKind, Instant};
use lightcone_sim::{Action, Ns, Scenario};

use crate::judge::Judge;

const ON: Action = Action::HoldAll { on: true };
const OFF: Action = Action::HoldAll { on: false };

/// If the reader has left *Choose the next message* on, returns their scenario with the mode switched off after their
/// last entry. `given` is the lab's own script.
pub fn continued(made: &Scenario, given: &[Entry]) -> Option<Scenario> {
    let switches = made.script.iter().filter(|entry| is_switch(entry));
    let last_switch = switches.max_by_key(|entry| (instant(entry), entry.id))?;
    if last_switch.action != ON || given.contains(last_switch) {
        return None;
    }

    let (at, rank) = made.script.iter().filter(|entry| !given.contains(entry)).map(instant).max()?;
    let mut scenario = made.clone();
    scenario.script.push(Entry { id: made.next_entry(), at, rank: rank.saturating_add(1), action: OFF });
    Some(scenario)
}

fn instant(entry: &Entry) -> Instant {
    (entry.at, entry.rank)
}

fn is_switch(entry: &Entry) -> bool {
    matches!(entry.action, Action::HoldAll { .. })
}

impl Judge<'_> {
    /// The periods of *Choose the next message* that the reader both began and ended.
    fn choosing_periods(&self) -> impl Iterator<Item = (Instant, Instant)> {
        let is_own = |at: Instant| self.added().any(|entry| is_switch(entry) && instant(entry) == at);
        self.session
            .trace()
            .held_spans()
            .iter()
            .copied()
            .filter(move |&(from, to)| is_own(from) && is_own(to))
    }

    /// Whether a reader's entry switches the mode, or takes a step in it.
    pub(crate) fn is_step(&self, entry: &Entry) -> bool {
        matches!(entry.action, Action::HoldAll { .. } | Action::Deliver { .. } | Action::Fire { .. })
            && self.choosing_periods().any(|(from, to)| (from..=to).contains(&instant(entry)))
    }

    /// Counts the changes of order that the reader's steps make.
    pub(crate) fn reorderings(&self) -> usize {
        let mut early = 0;
        let mut late = BTreeSet::new();
        for entry in self.added().filter(|entry| self.is_step(entry)) {
            let overtaken = self.overtaken(entry);
            early += usize::from(!overtaken.is_empty());
            late.extend(overtaken);
        }

        // Take the smaller count, so that delaying one message past three others is one change, and so is moving one
        // message ahead of three.
        early.min(late.len())
    }

    /// The messages and timers that `step` overtakes: they were due before the one that it delivers or fires, and still
    /// wait afterwards.
    fn overtaken(&self, step: &Entry) -> Vec<PendingItem> {
        let trace = self.session.trace();
        let mut waiting = self.waiting(instant(step));
        let turn = match step.action {
            Action::Deliver { message } => trace.message(message).map(|record| {
                // No node can observe the order of arrivals at different nodes.
                waiting
                    .retain(|(item, _)| matches!(item, PendingItem::Message { to, .. } if *to == record.to));
                record.natural.0
            }),
            Action::Fire { timer } => trace.timer(timer).map(|record| record.natural.0),
            Action::HoldAll { on: false } => {
                // Timers that ran out while the reader let time pass fire before the waiting messages arrive.
                let idle_from = self.added().map(instant).filter(|&at| at < instant(step)).max();
                let ran_out = |due: &Ns| idle_from.is_some_and(|(from, _)| from < *due && *due < step.at);
                let timers = waiting.iter().filter(|(item, _)| matches!(item, PendingItem::Timer(_)));
                let last = timers.map(|&(_, due)| due).filter(ran_out).max();
                waiting.retain(|(item, _)| matches!(item, PendingItem::Message { .. }));
                last
            }
            _ => None,
        };
        waiting.into_iter().filter(|&(_, due)| Some(due) < turn).map(|(item, _)| item).collect()
    }

    /// The messages and timers that wait at `now` only because the mode is on, each with the time at which it was due.
    fn waiting(&self, now: Instant) -> Vec<(PendingItem, Ns)> {
        let trace = self.session.trace();
        let is_scripted =
            |action: Action| self.session.scenario().script.iter().any(|it| it.action == action);
        let due = |item| match item {
            PendingItem::Message { id, .. } => {
                let record = trace.message(id)?;
                let arrives = matches!(record.fate.kind, FateKind::Delivered | FateKind::InFlight);
                (arrives && !is_scripted(Action::Hold { message: id })).then_some(record.natural.0)
            }
            PendingItem::Timer(timer) => {
                (!is_scripted(Action::Suppress { timer })).then_some(trace.timer(timer)?.natural.0)
            }
        };

        let pending = self.session.pending(Key::end_of(now.0.since(Ns(1))));
        let later = pending.into_iter().filter(|pending| pending.due.is_none_or(|due| due > now));
        later.filter_map(|pending| Some((pending.what, due(pending.what)?))).collect()
    }
}
