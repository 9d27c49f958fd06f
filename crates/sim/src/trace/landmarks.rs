//! Finds events to jump to, such as the next leader change or violation.

use crate::NodeId;
use crate::ids::EventId;
use crate::order::Key;
use crate::protocol::{Status, Weight};
use crate::trace::{EventKind, FateKind, Trace};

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
                    pairs.filter_map(move |(position, &(index, status))| {
                        let before = position.checked_sub(1).and_then(|before| lane.statuses[before].1);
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

    pub(crate) fn next_event(
        &self,
        now: Key,
        holds: impl Fn(&Trace, EventId) -> bool,
    ) -> Option<(EventId, Key)> {
        let found = self.order()[self.count_until(now)..].iter().copied().find(|&id| holds(self, id))?;
        self.event(found).map(|event| (found, event.key))
    }
}
