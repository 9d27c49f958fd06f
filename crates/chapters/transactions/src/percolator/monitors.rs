//! The invariants of a run. Unlike a state, a monitor remembers finished reads and removed locks.

use std::collections::BTreeMap;

use lightcone_building_blocks::tree::{TreeMap, TreeSet};
use lightcone_building_blocks::txn::items::{Key, Value};
use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};

use super::explored::{ATOMICITY, SNAPSHOT};
use super::{Cell, Fate, Lock, Percolator, State, Timestamp};
use crate::snapshots::Snapshots;

pub(super) fn all() -> Vec<Box<dyn Monitor<Percolator>>> {
    vec![Box::<Atomicity>::default(), Box::<Snapshot>::default()]
}

/// A transaction's start timestamp, client and primary key. The timestamp alone repeats if the oracle forgets.
type Txn = (Timestamp, NodeId, Key);

fn owner(lock: &Lock) -> Txn {
    (lock.start, lock.client, lock.primary.clone())
}

/// What the tablets' disks have shown of each transaction.
#[derive(Clone, Debug, Default)]
struct Tablets {
    /// Each item's cell, and the event that last changed it.
    cells: BTreeMap<Key, (Cell, EventId)>,
    /// The items that each transaction has locked, with its values.
    writes: TreeMap<Txn, BTreeMap<Key, Option<Value>>>,
}

impl Tablets {
    /// Returns the transactions that have lost a lock or a commit record at this event.
    fn observe(&mut self, seen: &Seen<'_, Percolator>) -> Vec<Txn> {
        let (node, cells) = (seen.event.node, &seen.stable.cells);
        let mut changed = Vec::new();
        if node.is_client() {
            return changed;
        }
        let is_lost = |key: &Key| seen.protocol.tablet(key) == node && cells.get(key).is_none();
        if self.cells.keys().any(is_lost) {
            self.cells.retain(|key, _| !is_lost(key));
            changed.extend(self.writes.keys().cloned());
        }
        for (key, cell) in cells.iter() {
            // Each write that matters here takes or releases the lock.
            let before = self.cells.get(key).and_then(|(cell, _)| cell.lock.as_ref());
            if before == cell.lock.as_ref() {
                continue;
            }
            changed.extend(before.map(owner));
            if let Some(lock) = &cell.lock {
                let mut writes = self.writes.get(&owner(lock)).cloned().unwrap_or_default();
                writes.insert(key.clone(), cell.data.get(&lock.start).cloned());
                self.writes.insert(owner(lock), writes);
            }
            self.cells.insert(key.clone(), (cell.clone(), seen.event));
        }
        changed
    }

    /// Returns a transaction's commit timestamp, if any of its items has a commit record.
    fn commit(&self, txn: &Txn) -> Option<(Timestamp, EventId)> {
        self.writes.get(txn)?.keys().find_map(|key| {
            let (cell, event) = self.cells.get(key)?;
            let Fate::Committed(at) = cell.fate(txn.0)? else { return None };
            Some((at, *event))
        })
    }

    /// Whether an item has a transaction's lock or its commit record.
    fn has(&self, key: &Key, start: Timestamp) -> bool {
        self.cells.get(key).is_some_and(|(cell, _)| {
            cell.is_locked_by(start) || matches!(cell.fate(start), Some(Fate::Committed(_)))
        })
    }
}

/// Once one item has a transaction's commit record, each of its other items has one too, or still has its lock.
#[derive(Clone, Debug, Default)]
struct Atomicity {
    tablets: Tablets,
    reported: TreeSet<Txn>,
}

impl Monitor<Percolator> for Atomicity {
    fn name(&self) -> &'static str {
        ATOMICITY
    }

    fn observe(&mut self, seen: Seen<'_, Percolator>, report: &mut Report<'_>) {
        for txn in self.tablets.observe(&seen) {
            let Some((_, commit)) = self.tablets.commit(&txn) else { continue };
            let (start, client, _) = txn;
            let mut keys = self.tablets.writes.get(&txn).into_iter().flat_map(BTreeMap::keys);
            if let Some(key) = keys.find(|key| !self.tablets.has(key, start))
                && self.reported.insert(txn.clone())
            {
                let text =
                    format!("The transaction of {client} is committed, but its write of {key} is lost.");
                let removal = self.tablets.cells.get(key).map(|(_, event)| *event);
                report.violated(text, removal.into_iter().chain([commit]));
            }
        }
    }
}

/// All writes of a transaction belong to the snapshots from its commit point on, even those that are still locked.
#[derive(Clone, Debug, Default)]
struct Snapshot {
    tablets: Tablets,
    committed: TreeSet<Txn>,
    snapshots: Snapshots<Timestamp>,
}

impl Monitor<Percolator> for Snapshot {
    fn name(&self) -> &'static str {
        SNAPSHOT
    }

    fn observe(&mut self, seen: Seen<'_, Percolator>, report: &mut Report<'_>) {
        if let Some(State::Client(client)) = seen.state {
            return self.snapshots.on_reads(&client.last_reads, &[], seen.event, report);
        }
        for txn in self.tablets.observe(&seen) {
            if let Some((at, event)) = self.tablets.commit(&txn)
                && self.committed.insert(txn.clone())
            {
                let writes = self.tablets.writes.get(&txn).into_iter().flatten();
                self.snapshots.on_commit(at, writes, event, report);
            }
        }
    }
}
