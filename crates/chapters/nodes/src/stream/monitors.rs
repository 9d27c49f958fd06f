//! Account invariants.

use lightcone_kit::tree::{TreeMap, TreeSet};
use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::{Map, Set};

use super::{Applied, Deposits, Disk, State};

pub(super) fn all() -> Vec<Box<dyn Monitor<Deposits>>> {
    vec![Box::new(AppliedOnce::default()), Box::new(Order::default()), Box::new(NoLostDeposit::default())]
}

/// The number of applied deposits that a monitor has already seen, per server.
#[derive(Clone, Default)]
struct AppliedCursor(Map<NodeId, usize>);

impl AppliedCursor {
    /// Returns whether the server has lost its disk, and the deposits it has applied since the last call.
    fn at<'a>(
        &mut self,
        server: NodeId,
        disk: &'a Disk,
    ) -> (bool, impl Iterator<Item = &'a Applied> + use<'a>) {
        let (seen, count) = (self.0.get(&server).copied().unwrap_or(0), disk.applied.len());
        if seen != count {
            self.0.insert(server, count);
        }
        (count < seen, disk.applied.iter().skip(seen.min(count)))
    }
}

#[derive(Clone, Default)]
struct AppliedOnce {
    looked: AppliedCursor,
    applied: TreeMap<(NodeId, NodeId, u32), EventId>,
}

impl Monitor<Deposits> for AppliedOnce {
    fn name(&self) -> &'static str {
        "at most once"
    }

    fn observe(&mut self, seen: Seen<'_, Deposits>, report: &mut Report<'_>) {
        let server = seen.event.node;
        let (anew, applied) = self.looked.at(server, seen.stable);
        if anew {
            let others = self.applied.iter().filter(|((who, ..), _)| *who != server);
            self.applied = others.map(|(deposit, event)| (*deposit, *event)).collect();
        }
        for &Applied { from, number, amount } in applied {
            if let Some(first) = self.applied.insert((server, from, number), seen.event) {
                let text = format!(
                    "{server} applied deposit {number} of {from} twice: {amount} too much is in the account."
                );
                report.violated(text, [first]);
            }
        }
    }
}

/// Each client's deposits are applied in sequence order.
#[derive(Clone, Default)]
struct Order {
    looked: AppliedCursor,
    applied: Map<(NodeId, NodeId), (u32, EventId)>,
}

impl Monitor<Deposits> for Order {
    fn name(&self) -> &'static str {
        "order"
    }

    fn observe(&mut self, seen: Seen<'_, Deposits>, report: &mut Report<'_>) {
        let server = seen.event.node;
        let (anew, applied) = self.looked.at(server, seen.stable);
        if anew {
            self.applied = std::mem::take(&mut self.applied)
                .into_iter()
                .filter(|((who, _), _)| *who != server)
                .collect();
        }
        for &Applied { from, number, .. } in applied {
            let (last, event) = self.applied.get(&(server, from)).copied().unwrap_or((0, seen.event));
            if number < last {
                let text = format!("{server} applied deposit {number} of {from} after its deposit {last}.");
                report.violated(text, [event]);
            } else {
                self.applied.insert((server, from), (number, seen.event));
            }
        }
    }
}

/// Every deposit acknowledged to a client is in the account.
#[derive(Clone, Default)]
struct NoLostDeposit {
    /// The numbers of each client's unacknowledged deposits.
    unanswered: Map<NodeId, Set<u32>>,
    /// The event that received each acknowledgement, by client and deposit number.
    answered: TreeMap<(NodeId, u32), EventId>,
    applied: Map<NodeId, usize>,
    cursor: AppliedCursor,
    /// Server, client and number of every deposit that has been on a disk.
    stored: TreeSet<(NodeId, NodeId, u32)>,
    lost: TreeSet<(NodeId, u32)>,
}

impl Monitor<Deposits> for NoLostDeposit {
    fn name(&self) -> &'static str {
        "durability"
    }

    fn observe(&mut self, seen: Seen<'_, Deposits>, report: &mut Report<'_>) {
        let node = seen.event.node;
        let (_, applied) = self.cursor.at(node, seen.stable);
        for &Applied { from, number, .. } in applied {
            self.stored.insert((node, from, number));
        }
        match seen.state {
            None => drop(self.unanswered.remove(&node)),
            Some(State::Sender(unanswered)) => {
                let now: Set<u32> = unanswered.keys().copied().collect();
                let before = self.unanswered.insert(node, now).unwrap_or_default();
                for number in before.iter().filter(|number| !unanswered.contains_key(*number)) {
                    self.answered.insert((node, *number), seen.event);
                }
            }
            Some(State::Receiver) => {
                let count = seen.stable.applied.len();
                let before = self.applied.insert(node, count).unwrap_or(0);
                if count < before {
                    self.look_for(seen, report);
                }
            }
        }
    }
}

impl NoLostDeposit {
    fn look_for(&mut self, seen: Seen<'_, Deposits>, report: &mut Report<'_>) {
        let server = seen.event.node;
        for (&(client, number), &told) in &self.answered {
            let was_stored = self.stored.contains(&(server, client, number));
            if was_stored && !seen.stable.has(client, number) && self.lost.insert((client, number)) {
                let text = format!(
                    "{client} was told that its deposit {number} is in the account, and {server} has lost it."
                );
                report.violated(text, [told]);
            }
        }
    }
}
