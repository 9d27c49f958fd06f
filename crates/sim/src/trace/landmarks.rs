//! Finds events to jump to, such as the next leader change or violation, and the highlights of a run
//! ([`Trace::notable`]).

use crate::ids::{EventId, NodeId};
use crate::order::Key;
use crate::protocol::{Status, Weight};
use crate::sorted::Set;
use crate::trace::{Cause, EventKind, FateKind, Lane, OpRecord, Trace};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Landmark {
    /// A node becomes leader (its lane turns thick), or leads a new epoch.
    Leader,
    Violation,
    At(NodeId),
    /// An environment event, such as a crash, a cut or a clock change.
    Fault,
    /// A client's operation returns.
    Answer,
    /// The sending of a message that is dropped, cut off or delivered to a crashed node.
    Loss,
}

impl Trace {
    /// The first landmark of this kind after `now`, with its key.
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

    pub fn next_event(&self, now: Key, holds: impl Fn(&Trace, EventId) -> bool) -> Option<(EventId, Key)> {
        let found = self.order()[self.count_until(now)..].iter().copied().find(|&id| holds(self, id))?;
        self.event(found).map(|event| (found, event.key))
    }

    /// The highlights of the run, in order, as stops of [`Trace::step`]: faults and their ends, violations, clock
    /// corrections, answers to clients and the events that decided them, requests to a stale leader, and changes of
    /// role or epoch according to [`status`](crate::protocol::Protocol::status).
    /// Routine events such as heartbeats are left out.
    ///
    /// These highlights are for runs that have no [story](crate::story). Saved links into lectures refer to them by
    /// number, so the selection must not change.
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
            events.extend(self.futile_requests(lane));
        }
        events.extend(self.turns());
        let mut stops: Vec<Key> = events.into_iter().filter_map(|id| self.stop_of(id)).collect();
        stops.sort();
        stops.dedup();
        stops
    }

    /// The event that sent an operation's answer, if the server had to wait first, for example for a quorum or a lock.
    fn decision(&self, op: &OpRecord) -> Option<EventId> {
        let answer = self.event(EventId { node: op.id.client, index: op.returned? })?;
        let Cause::Message(answer) = answer.cause else { return None };
        let decision = self.sender(answer)?;
        match self.event(decision)?.cause {
            Cause::Message(request) if request.node == op.id.client => None,
            _ => Some(decision),
        }
    }

    /// The events at which a call of this client first reaches a leader in whose epoch it is never answered. Such a
    /// leader is stale, cut off from its quorum, or about to fail.
    fn futile_requests(&self, client: &Lane) -> Vec<EventId> {
        let status_at = |id: EventId| self.status(id.node, self.event(id)?.key);
        let answering_epoch = |op: &OpRecord| {
            let returned = self.event(EventId { node: op.id.client, index: op.returned? })?;
            let Cause::Message(answer) = returned.cause else { return None };
            status_at(self.sender(answer)?)?.epoch
        };
        let mut asked = Set::default();
        let arrivals = client.messages.iter().filter_map(|request| {
            let op = client.ops[..client.ops.partition_point(|op| op.invoked <= request.event)].last()?;
            let arrival = EventId { node: request.to, index: request.fate.event };
            let epoch = status_at(arrival).filter(|status| status.weight == Weight::Thick)?.epoch?;
            (answering_epoch(op) != Some(epoch) && asked.insert((op.invoked, request.to))).then_some(arrival)
        });
        arrivals.collect()
    }

    /// The events at which a node changes role, or a leader or candidate changes epoch. Keeps only the first change to
    /// each (role, epoch), and those caused by a timer.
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

fn is_turn(before: Status, status: Status) -> bool {
    before.role != status.role || (status.weight != Weight::Thin && before.epoch != status.epoch)
}
