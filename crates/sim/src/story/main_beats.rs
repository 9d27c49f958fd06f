//! The beats that saved positions count. Links into lectures and the steps of embedded stories name a moment by its
//! number in one of these two lists, so neither list may change.

use super::{Kind, Story};
use crate::ids::EventId;
use crate::order::Key;
use crate::protocol::{Rank, Status, Weight};
use crate::sorted::{self, Set};
use crate::trace::{Cause, EventKind, Lane, OpRecord, Trace};
use crate::{NodeId, Ns};

impl Story {
    /// The [beats](Story::beats) at faults and outcomes, in order: each fault, the end of each episode, and each
    /// outcome of rank `Turn` or higher inside an episode, unless a monitor observed it.
    pub fn main_beats(&self) -> Vec<Key> {
        let mut beats: Vec<Key> = self.faults.iter().map(|&(at, _)| at).collect();
        for (index, outcome) in self.outcomes.iter().enumerate() {
            let goes_on = self.outcomes.get(index + 1).is_some_and(|next| next.joins);
            if !goes_on || outcome.rank >= Rank::Turn && !matches!(outcome.kind, Kind::Observed { .. }) {
                beats.push(outcome.at);
            }
        }

        sorted::sort(&mut beats);
        beats.dedup();
        beats
    }
}

impl Trace {
    /// Whether the run surely has no [main beat](Story::main_beats) after the time `at`: nothing happens from then on that
    /// could be a fault or an outcome, and no call or candidate waits, which could stall. Unlike building a story, this
    /// does not read the earlier events.
    pub fn is_quiet_after(&self, at: Ns) -> bool {
        let count = |node| self.node_count_until(node, Key::end_of(at));
        let is_past = |event: EventId| event.index <= count(event.node);
        let is_quiet = |(node, lane): (NodeId, &Lane)| {
            let past = count(node);
            let is_candidate = |status: Status| status.weight == Weight::Dashed;
            lane.events[past as usize..].iter().all(|event| event.kind.is_activation())
                && lane.headlines.last().is_none_or(|headline| headline.event <= past)
                && lane
                    .statuses
                    .last()
                    .is_none_or(|&(from, it)| from <= past && !it.is_some_and(is_candidate))
                && lane.ops.iter().all(|call| call.returned.is_some_and(|index| index <= past))
        };
        self.lanes().all(is_quiet)
            && self.observed.last().is_none_or(|seen| is_past(seen.event))
            && self.violations().last().is_none_or(|broken| is_past(broken.event))
    }

    /// The beats of a run that is shown without a story, in order: faults and their ends, violations, clock
    /// corrections, answers to clients and the events that decided them, requests to a stale leader, and changes of
    /// role or epoch according to [`status`](crate::protocol::Pictures::status).
    pub fn plain_beats(&self) -> Vec<Key> {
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
        let mut beats: Vec<Key> = events.into_iter().filter_map(|id| self.end_of_step(id)).collect();
        sorted::sort(&mut beats);
        beats.dedup();
        beats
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
        sorted::sort_by_key(&mut turns, |turn| turn.0);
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
