//! Snapshot invariants, checked against the recorded state alone.

use itertools::Itertools;
use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::Map;

use super::messages::{Flow, Part, Snapshot};
use super::{Bank, State};

/// Collects the accounts' parts of each snapshot for the monitors.
#[derive(Clone, Debug, Default)]
struct Album {
    /// For each snapshot and account: the event that recorded the state, and the part once it is complete.
    parts: Map<Snapshot, Map<NodeId, (EventId, Option<Part>)>>,
    /// Each initiator's last complete snapshot. Kept so that no snapshot is checked twice.
    judged: Map<NodeId, Snapshot>,
}

struct CompleteSnapshot {
    snapshot: Snapshot,
    parts: Map<NodeId, (EventId, Part)>,
}

impl Album {
    /// Collects an account's recordings. Returns the snapshot that this event completes, if any.
    fn look(&mut self, seen: &Seen<'_, Bank>) -> Option<CompleteSnapshot> {
        let Some(State::Account(account)) = seen.state else { return None };
        let node = seen.event.node;
        let mut whole = None;
        for recording in account.recordings.values() {
            let snapshot = recording.snapshot;
            if self.judged.get(&snapshot.initiator) == Some(&snapshot) {
                continue;
            }
            let parts = self.parts.or_default(snapshot);
            let (_, part) = parts.get_or_insert(node, (seen.event, None));
            if part.is_some() || !recording.open.is_empty() {
                continue;
            }
            *part = Some(recording.part.clone());
            if parts.len() == usize::from(seen.protocol.servers)
                && parts.values().all(|(_, part)| part.is_some())
            {
                let parts =
                    parts.iter().filter_map(|(&node, (event, part))| Some((node, (*event, part.clone()?))));
                whole = Some(CompleteSnapshot { snapshot, parts: parts.collect() });
                self.judged.insert(snapshot.initiator, snapshot);
                self.parts.remove(&snapshot);
            }
        }
        whole
    }
}

impl CompleteSnapshot {
    fn events(&self) -> Vec<EventId> {
        self.parts.values().map(|&(event, _)| event).collect_vec()
    }

    fn on_the_way(&self, payer: NodeId, receiver: NodeId) -> u64 {
        let part = self.parts.get(&receiver).map(|(_, part)| part);
        part.and_then(|part| part.channels.get(&payer)).into_iter().flatten().sum()
    }

    /// Returns `(payer, receiver, recorded as sent, recorded as received)` for every channel.
    fn channels(&self) -> impl Iterator<Item = (NodeId, NodeId, Flow, Flow)> {
        self.parts.iter().flat_map(move |(&payer, (_, from))| {
            self.parts.iter().map(move |(&receiver, (_, to))| {
                let paid = from.books.paid.get(&receiver).copied().unwrap_or_default();
                (payer, receiver, paid, to.books.got.get(&payer).copied().unwrap_or_default())
            })
        })
    }
}

/// Checks that a snapshot's balances and channels add up to the money issued.
#[derive(Clone, Debug, Default)]
pub struct Conserved(Album);

impl Monitor<Bank> for Conserved {
    fn name(&self) -> &'static str {
        "the snapshot adds up"
    }

    fn observe(&mut self, seen: Seen<'_, Bank>, report: &mut Report<'_>) {
        let Some(whole) = self.0.look(&seen) else { return };
        let parts = whole.parts.values().map(|(_, part)| part);
        let counted: u64 = parts.map(|part| part.books.balance + part.on_the_way()).sum();
        let issued = seen.protocol.issued();
        if counted == issued {
            return;
        }
        let gap = whole.channels().find_map(|(payer, receiver, paid, got)| {
            let counted = got.amount + whole.on_the_way(payer, receiver);
            match paid.amount.abs_diff(counted) {
                0 => None,
                gap if counted < paid.amount => {
                    Some(format!(": {gap} that {payer} paid {receiver} are not counted"))
                }
                gap => Some(format!(": {gap} that {payer} paid {receiver} are counted twice")),
            }
        });
        let gap = gap.unwrap_or_default();
        report.violated(
            format!("Snapshot {} counts {counted} of {issued}{gap}.", whole.snapshot),
            whole.events(),
        );
    }
}

pub(super) const CONSISTENT: &str = "the cut is consistent";

/// The cut is consistent: nothing is recorded as received that is not recorded as sent.
#[derive(Clone, Debug, Default)]
pub struct Consistent(Album);

impl Monitor<Bank> for Consistent {
    fn name(&self) -> &'static str {
        CONSISTENT
    }

    fn observe(&mut self, seen: Seen<'_, Bank>, report: &mut Report<'_>) {
        let Some(whole) = self.0.look(&seen) else { return };
        let found = whole.channels().find(|(_, _, paid, got)| got.payments > paid.payments);
        if let Some((payer, receiver, paid, got)) = found {
            let text = format!(
                "In snapshot {}, {receiver} has got {} from {payer} that {payer} has not yet paid.",
                whole.snapshot,
                got.amount.saturating_sub(paid.amount)
            );
            report.violated(text, whole.events());
        }
    }
}
