//! Compares two runs: their common events, and where they diverge.

use crate::ids::{EventId, MsgId};
use crate::order::Key;
use crate::sorted::Map;
use crate::trace::{Cause, EventRecord, Trace};
use crate::{NodeId, Ns, Session};

/// The events that two runs have in common.
///
/// Each node has a common prefix: after its first difference, all its events count as different. Only the time that
/// both runs have reached is compared.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Common {
    /// The length of each node's common prefix.
    counts: Map<NodeId, u32>,
    parting: Divergence,
}

/// The point at which two runs diverge, and the size of the difference.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Divergence {
    /// The earliest event that only one run has; `None` if the runs are equal.
    pub at: Option<Key>,
    pub only_first: usize,
    pub only_second: usize,
}

impl Common {
    /// Compares two runs. An event is common if its records are equal, all earlier events of its node are common, and
    /// its input is the same: an equal operation, or an equal message from a common event.
    pub fn of(first: &dyn Session, second: &dyn Session) -> Common {
        let (one, other) = (first.trace(), second.trace());
        let mut common = Common::default();
        // Causes come before effects in the total order, so one pass is enough.
        for &id in one.order() {
            let known = common.count(id.node);
            let same = known + 1 == id.index
                && one.event(id) == other.event(id)
                && first.words(id) == second.words(id)
                && one.event(id).is_some_and(|event| common.has_cause((first, second), id, event));
            if same {
                common.counts.insert(id.node, id.index);
            }
        }
        common.parting = common.parting_of(one, other);
        common
    }

    fn has_cause(
        &self,
        (first, second): (&dyn Session, &dyn Session),
        id: EventId,
        event: &EventRecord,
    ) -> bool {
        match event.cause {
            Cause::Message(message) => {
                self.has_sent(first.trace(), message) && first.message(message) == second.message(message)
            }
            Cause::Op(index) => {
                let request_of = |session: &dyn Session| {
                    let op = session.trace().lane(id.node)?.ops.get(index as usize)?.id;
                    Some(session.op(op)?.0)
                };
                request_of(first) == request_of(second)
            }
            Cause::Start
            | Cause::Timer(_)
            | Cause::Entry(_)
            | Cause::Chance
            | Cause::Local
            | Cause::Write(_) => true,
        }
    }

    fn has_sent(&self, trace: &Trace, message: MsgId) -> bool {
        let event = trace.message(message.original()).map_or(0, |record| record.event);
        self.has(EventId { node: message.node, index: event })
    }

    fn parting_of(&self, one: &Trace, other: &Trace) -> Divergence {
        let reached = one.reached().min(other.reached());
        let mut parting = Divergence::default();
        let more = other.nodes().iter().filter(|&node| one.lane(node).is_none());
        for node in one.nodes().iter().chain(more) {
            let common = self.count(node) as usize;
            let rest = [one, other]
                .map(|trace| events_until(trace, node, reached).get(common..).unwrap_or_default());
            parting.only_first += rest[0].len();
            parting.only_second += rest[1].len();
            let next = rest.into_iter().filter_map(|events| events.first()).map(|event| event.key);
            parting.at = parting.at.into_iter().chain(next).min();
        }
        parting
    }

    pub fn count(&self, node: NodeId) -> u32 {
        self.counts.get(&node).copied().unwrap_or(0)
    }

    pub fn has(&self, id: EventId) -> bool {
        id.index > 0 && id.index <= self.count(id.node)
    }

    /// Whether both runs have this message, with the same fate.
    pub fn has_message(&self, first: &Trace, second: &Trace, id: MsgId) -> bool {
        let record = first.message(id);
        record.is_some_and(|record| {
            let landed = EventId { node: record.to, index: record.fate.event };
            self.has_sent(first, id)
                && second.message(id) == Some(record)
                && (record.fate.event == 0 || self.has(landed))
        })
    }

    pub fn parting(&self) -> Divergence {
        self.parting
    }

    /// Counts the events up to `now` that are in only one of the runs, as (only in `one`, only in `other`).
    pub fn only_until(&self, one: &Trace, other: &Trace, now: Key) -> (usize, usize) {
        let now = now.min(Key::end_of(one.reached().min(other.reached())));
        let only = |trace: &Trace| {
            let own = |node| trace.node_count_until(node, now).saturating_sub(self.count(node)) as usize;
            trace.nodes().iter().map(own).sum()
        };
        (only(one), only(other))
    }
}

impl Divergence {
    pub fn of(first: &dyn Session, second: &dyn Session) -> Divergence {
        Common::of(first, second).parting
    }
}

fn events_until(trace: &Trace, node: NodeId, reached: Ns) -> &[EventRecord] {
    let events = trace.lane(node).map_or(&[][..], |lane| &lane.events);
    &events[..events.partition_point(|event| event.at() <= reached)]
}
