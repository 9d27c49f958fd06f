//! Follows a program's run along its messages and variables, as a dynamic slice does.

use std::cell::OnceCell;
use std::cmp::Reverse;
use std::iter::successors;

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::{Field, program};
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::trace::{EventKind, FateKind, OpRecord};
use lightcone_sim::{NodeId, Ns, Session};

/// The maximum length of the chain of triggering steps that `way_to` returns for one event.
const MAX_HOPS: usize = 8;

/// The number of a run's last events in which changes are searched. Each costs a replay.
const SEARCHED_EVENTS: usize = 3_000;

/// If the source lines that a step ran mention more changed variables than this, only the last change of each variable
/// is used to explain the step.
const FEW_VARIABLES: usize = 2;

/// A run up to the moment `end`.
pub(super) struct Slicer<'a> {
    pub session: &'a dyn Session,
    pub end: Key,
    /// Each change of a server's variable, in the run's order.
    changes: OnceCell<Vec<(EventId, &'static str)>>,
}

pub(super) fn beginning(call: &OpRecord) -> EventId {
    EventId { node: call.id.client, index: call.invoked }
}

impl<'a> Slicer<'a> {
    pub fn new(session: &'a dyn Session, end: Key) -> Slicer<'a> {
        Slicer { session, end, changes: OnceCell::new() }
    }

    pub fn events(&self) -> impl ExactSizeIterator<Item = EventId> {
        let trace = self.session.trace();
        trace.order()[..trace.count_until(self.end)].iter().copied()
    }

    /// `None` unless the event has happened.
    fn key_of(&self, event: EventId) -> Option<Key> {
        Some(self.session.trace().event(event)?.key).filter(|&key| key <= self.end)
    }

    pub fn time_of(&self, event: EventId) -> Ns {
        self.key_of(event).map_or(Ns::NEVER, |key| key.at)
    }

    /// The calls that have begun, latest first.
    pub fn calls(&self) -> Vec<OpRecord> {
        let mut calls: Vec<OpRecord> = self.session.trace().ops().copied().collect();
        calls.retain(|call| self.key_of(beginning(call)).is_some());
        calls.sort_by_key(|call| Reverse(self.key_of(beginning(call))));
        calls
    }

    pub fn end_of(&self, call: &OpRecord) -> Option<EventId> {
        Some(EventId { node: call.id.client, index: call.returned? })
            .filter(|&end| self.key_of(end).is_some())
    }

    /// The step that caused `step`. For a timer, only if it was set while handling a client's message, since other
    /// timers tick for ever.
    fn trigger(&self, step: EventId) -> Option<EventId> {
        let trace = self.session.trace();
        let cause = trace.cause(step)?;
        let handles_call = trace.received_at(cause).any(|message| message.node.is_client());
        (trace.event(step)?.kind != EventKind::Timer || handles_call).then_some(cause)
    }

    /// `event`, and the steps before it, back to a client's request or a timer.
    pub fn way_to(&self, event: EventId) -> Vec<EventId> {
        let before = |&step: &EventId| self.trigger(step).filter(|_| step == event || !step.node.is_client());
        successors(Some(event), before).take(MAX_HOPS).collect()
    }

    /// A call's events at its client, and the servers' steps that its requests set off, in the run's order.
    pub fn steps_of(&self, call: &OpRecord) -> Vec<EventId> {
        let trace = self.session.trace();
        let client = call.id.client;

        // A client sends a queued call's request at the end of the call before it.
        let earlier = trace.ops().filter(|it| it.id.client == client && it.invoked < call.invoked);
        let start = earlier.filter_map(|it| it.returned).fold(call.invoked, u32::max);
        let while_open = start..call.returned.unwrap_or(u32::MAX);

        let mut steps = Set::new();
        for step in self.events() {
            let belongs = if step.node.is_client() {
                step.node == client && while_open.contains(&step.index) && !trace.sends(step).is_empty()
            } else {
                self.trigger(step).is_some_and(|trigger| steps.contains(&trigger))
            };
            steps.extend(belongs.then_some(step));
        }

        steps.extend(self.end_of(call).into_iter().chain([beginning(call)]));
        self.events().filter(|step| steps.contains(step)).collect()
    }

    /// The earlier steps of the same server that changed a variable mentioned in the source lines that `step` ran.
    /// Latest first.
    pub fn changes_before(&self, step: EventId) -> Vec<EventId> {
        let source: Vec<&str> =
            program::source(self.session.scenario()).unwrap_or_default().lines().collect();
        let marks = self.session.simulation().marks(step);
        let lines =
            marks.iter().filter_map(|mark| source.get(mark.label.parse::<usize>().ok()?.checked_sub(1)?));
        let is_gap = |letter: char| !letter.is_alphanumeric() && !matches!(letter, '_' | '$');
        let names: Set<&str> = lines.flat_map(|line| line.split(is_gap)).collect();

        let changes = self.changes.get_or_init(|| self.find_changes()).iter().rev();
        let earlier = changes.filter(|(change, _)| change.node == step.node && change.index < step.index);
        let mut named: Vec<_> = earlier.filter(|(_, name)| names.contains(name)).copied().collect();

        let mut variables: Set<&str> = named.iter().map(|&(_, name)| name).collect();
        if variables.len() > FEW_VARIABLES {
            named.retain(|(_, name)| variables.remove(name));
        }
        named.into_iter().map(|(change, _)| change).collect()
    }

    /// Finds the messages from other servers to the server of `step` that were lost before `step`. For each sender,
    /// returns the step that sent its last such message. Routine messages, such as heartbeats, are ignored.
    pub fn losses_before(&self, step: EventId) -> Vec<EventId> {
        let trace = self.session.trace();
        let now = self.key_of(step).unwrap_or(self.end).instant();
        let lost = trace.messages().filter(|&(id, message)| {
            message.to == step.node
                && !id.node.is_client()
                && !matches!(message.fate_at(now), FateKind::InFlight | FateKind::Delivered)
                && self.session.message(id).is_some_and(|it| !it.routine)
        });

        let mut last = Map::new();
        for sending in lost.filter_map(|(id, _)| trace.sender(id)) {
            last.insert(sending.node, sending);
        }
        last.values().copied().collect()
    }

    fn find_changes(&self) -> Vec<(EventId, &'static str)> {
        let mut latest: Map<NodeId, Vec<Field>> = Map::new();
        let mut changes = Vec::new();

        let searched = self.events().skip(self.events().len().saturating_sub(SEARCHED_EVENTS));
        for step in searched.filter(|step| !step.node.is_client()) {
            let Some(view) = self.key_of(step).and_then(|key| self.session.node(step.node, key)?.view) else {
                continue;
            };
            if let Some(before) = latest.get(&step.node) {
                changes
                    .extend(view.fields.iter().filter(|it| !before.contains(it)).map(|it| (step, it.name)));
            }
            latest.insert(step.node, view.fields);
        }
        changes
    }
}
