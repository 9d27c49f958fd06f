//! A group's replicated state: all versions of its items, prepared transactions, and outcomes.

use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::txn::items::Items;
use lightcone_building_blocks::txn::outcome::Txn;
use lightcone_sim::sorted::Map;

use super::messages::{Entry, Fate, Prepared, Timestamp};
use crate::versions::Versions;

/// A replica's data. All of it comes from the log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Store {
    pub versions: Versions<Timestamp>,
    pub prepared: Map<Txn, Prepared>,
    pub ended: TreeMap<Txn, Fate>,
    /// The safe time: only transactions that are already prepared can still commit at or below it.
    pub safe: Timestamp,
    /// The highest commit timestamp.
    pub newest: Timestamp,
    /// The last transaction that has ended here.
    pub last: Option<(Txn, Fate)>,
}

impl Default for Store {
    fn default() -> Store {
        Store {
            versions: Versions::default(),
            prepared: Map::new(),
            ended: TreeMap::default(),
            safe: Timestamp::MIN,
            newest: Timestamp::MIN,
            last: None,
        }
    }
}

impl Store {
    /// Applies the next log entry. Duplicates have no effect.
    pub fn take(&mut self, entry: &Entry) {
        match entry {
            Entry::Safe(at) => self.safe = self.safe.max(*at),
            Entry::Prepare(txn, prepared) => {
                if self.ended.get(txn).is_none() && !self.prepared.contains_key(txn) {
                    self.safe = self.safe.max(prepared.at);
                    self.prepared.insert(*txn, prepared.clone());
                }
            }
            Entry::End(txn, fate, writes) => {
                if self.ended.get(txn).is_some() {
                    return;
                }
                self.ended.insert(*txn, fate.clone());
                self.last = Some((*txn, fate.clone()));
                let prepared = self.prepared.remove(txn);
                let Fate::Committed(at) = fate else { return };
                self.newest = self.newest.max(*at);
                if prepared.is_none() {
                    self.safe = self.safe.max(*at);
                }
                let prepared = prepared.map(|prepared| prepared.writes).unwrap_or_default();
                for (key, value) in prepared.iter().chain(writes.iter()) {
                    if let Some(value) = value {
                        self.versions.insert(key.clone(), *at, value.clone());
                    }
                }
            }
        }
    }

    /// Whether a prepared transaction may still write one of `items` at or before `at`.
    pub(crate) fn may_change(&self, items: &Items, at: Timestamp) -> bool {
        let writes = |prepared: &Prepared| prepared.writes.keys().any(|key| items.has(key));
        self.prepared.values().any(|prepared| prepared.at <= at && writes(prepared))
    }
}
