//! Places in a run that one wants to go to: the next change of leader, the next violation, the next event of a node; and
//! the events that tell the run's story ([`Trace::notable`]).

use crate::ids::{EventId, NodeId};
use crate::order::Key;
use crate::protocol::{Status, Weight};
use crate::sorted::Set;
use crate::trace::{Cause, EventKind, FateKind, OpRecord, Trace};

/// What is looked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Landmark {
    /// A node begins to lead, as its lane shows it, or to lead another epoch.
    Leader,
    /// A monitor's first word about something.
    Violation,
    /// Something happens at this node.
    At(NodeId),
    /// A script entry acts on a node, a link or a clock.
    Fault,
    /// A client is told what became of its operation.
    Answer,
    /// A message is lost: by chance, by a cut, or since nobody was there. The event is the one that sent it.
    Loss,
}

impl Trace {
    /// The next event after a moment that is such a place, with its key; for a loss, the sending of what is lost.
    pub fn next_landmark(&self, now: Key, what: Landmark) -> Option<(EventId, Key)> {
        let after = |id: EventId| self.event(id).map(|event| (id, event.key)).filter(|&(_, key)| key > now);
        match what {
            Landmark::Violation => {
                self.violations().iter().filter_map(|broken| after(broken.event)).min_by_key(|found| found.1)
            }
            Landmark::Leader => {
                let lanes = self.nodes().iter().filter_map(|node| Some((node, self.lane(node)?)));
                let risen = lanes.flat_map(|(node, lane)| {
                    let pairs = lane.statuses.iter().enumerate();
                    pairs.filter_map(move |(place, &(index, status))| {
                        let before = place.checked_sub(1).and_then(|before| lane.statuses[before].1);
                        let leads = |status: Option<Status>| {
                            status.filter(|status| status.weight == Weight::Thick).map(|status| status.epoch)
                        };
                        (leads(status).is_some() && leads(status) != leads(before))
                            .then_some(EventId { node, index })
                    })
                });
                risen.filter_map(after).min_by_key(|found| found.1)
            }
            Landmark::At(node) => after(EventId { node, index: self.node_count_until(node, now) + 1 }),
            Landmark::Fault => self.next_event(now, |trace, id| {
                trace
                    .event(id)
                    .is_some_and(|event| !event.kind.is_activation() && event.kind != EventKind::Boot)
            }),
            Landmark::Answer => self
                .ops()
                .filter_map(|op| after(EventId { node: op.id.client, index: op.returned? }))
                .min_by_key(|found| found.1),
            Landmark::Loss => self.next_event(now, |trace, id| {
                let lost = |fate| matches!(fate, FateKind::Dropped | FateKind::Cut | FateKind::ToCrashed);
                let lane = trace.lane(id.node);
                trace.sends(id).any(|seq| {
                    lane.and_then(|lane| lane.messages.get(seq as usize - 1))
                        .is_some_and(|message| lost(message.fate.kind))
                })
            }),
        }
    }

    /// The next event after a moment of which something holds.
    pub fn next_event(&self, now: Key, holds: impl Fn(&Trace, EventId) -> bool) -> Option<(EventId, Key)> {
        let found = self.order()[self.count_until(now)..].iter().copied().find(|&id| holds(self, id))?;
        self.event(found).map(|event| (found, event.key))
    }

    /// The moments that tell the story of the run, in order; each is a stop of [`Trace::step`]. They are faults and their
    /// ends, broken invariants, clocks that a node sets for itself, answers to clients and what decided them, and changes of a node's role or epoch. It is
    /// the protocol's [`status`](crate::protocol::Protocol::status) that says when a role changes, so heartbeats, votes
    /// on their way and followers that follow are not among them.
    pub fn notable(&self) -> Vec<Key> {
        let mut events: Vec<EventId> = self.violations().iter().map(|broken| broken.event).collect();
        for (node, lane) in self.lanes() {
            let faults = (1..).zip(&lane.events).filter(|(_, event)| !event.kind.is_activation());
            events.extend(faults.map(|(index, _)| EventId { node, index }));
            let set = lane.corrections.iter().map(|&(index, _)| index);
            events.extend(set.map(|index| EventId { node, index }));
            for op in &lane.ops {
                events.extend(op.returned.map(|index| EventId { node, index }));
                events.extend(self.decision(op));
            }
        }
        events.extend(self.turns());
        let mut stops: Vec<Key> = events.into_iter().filter_map(|id| self.stop_of(id)).collect();
        stops.sort();
        stops.dedup();
        stops
    }

    /// The event that let a client's answer go, if that had to wait for others than the client: a majority, or a lock.
    fn decision(&self, op: &OpRecord) -> Option<EventId> {
        let answer = self.event(EventId { node: op.id.client, index: op.returned? })?;
        let Cause::Message(answer) = answer.cause else { return None };
        let decision = self.sender(answer)?;
        match self.event(decision)?.cause {
            Cause::Message(request) if request.node == op.id.client => None,
            _ => Some(decision),
        }
    }

    /// Events at which a node takes another role, or leads or asks to lead another epoch. What its own timer begins always
    /// counts; of several nodes that are told the same, the first one.
    fn turns(&self) -> Vec<EventId> {
        let mut turns: Vec<(Key, EventId, Status)> = Vec::new();
        for (node, lane) in self.lanes() {
            for pair in lane.statuses.windows(2) {
                let [(_, before), (index, Some(status))] = *pair else { continue };
                let id = EventId { node, index };
                let Some(event) = self.event(id).filter(|event| event.kind != EventKind::Boot) else {
                    continue;
                };
                if before.is_some_and(|before| is_turn(before, status)) {
                    turns.push((event.key, id, status));
                }
            }
        }
        turns.sort_by_key(|turn| turn.0);
        let mut known = Set::default();
        turns.retain(|&(_, id, status)| {
            let is_first = known.insert((status.role, status.epoch));
            is_first || self.event(id).is_some_and(|event| event.kind == EventKind::Timer)
        });
        turns.into_iter().map(|(_, id, _)| id).collect()
    }
}

/// Whether a node does something else than before, or the same for another epoch.
fn is_turn(before: Status, status: Status) -> bool {
    before.role != status.role || (status.weight != Weight::Thin && before.epoch != status.epoch)
}
