//! A range's replicated state: its items with all their versions, intents, and the records of transactions.

use itertools::Itertools;
use lightcone_building_blocks::hybrid::Hybrid;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::txn::items::{Items, Key};
use lightcone_building_blocks::txn::outcome::Txn;
use lightcone_sim::sorted::Map;

use super::lease::Interval;
use super::messages::{Entry, Fate, Intent};
use crate::versions::Versions;

/// A replica's data. All of it comes from the log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Store {
    pub versions: Versions<Hybrid>,
    pub intents: Map<Key, Intent>,
    /// The outcomes of the transactions anchored in this range.
    pub records: TreeMap<Txn, Fate>,
    /// The transactions whose intents have been resolved here. Their late writes are rejected.
    pub resolved: TreeMap<Txn, Fate>,
    /// The most recent entry of `resolved`, for the invariants.
    pub last: Option<(Txn, Fate)>,
    pub(super) lease: Interval,
}

impl Store {
    /// Applies the next log entry. Duplicates have no effect.
    pub fn take(&mut self, entry: &Entry) {
        match entry {
            Entry::Write(intents) => {
                for (key, intent) in intents.iter() {
                    let is_over = self.resolved.contains_key(&intent.txn);
                    // Reject intents from before the current lease: Paxos can choose an old leader's proposal after a
                    // later leader has served reads (§4.3).
                    let is_in_lease = intent.at > self.lease.start;
                    let is_free = self.intents.get(key).is_none_or(|other| other.txn == intent.txn);
                    if !is_over && is_in_lease && is_free {
                        self.intents.insert(key.clone(), intent.clone());
                    }
                }
            }
            Entry::Record(txn, fate) => {
                if !self.records.contains_key(txn) {
                    self.records.insert(*txn, fate.clone());
                    self.resolve(*txn, fate);
                }
            }
            Entry::Resolve(txn, fate) => self.resolve(*txn, fate),
            Entry::Lease(lease) if lease.ballot >= self.lease.ballot => self.lease = *lease,
            Entry::Lease(_) => {}
        }
    }

    fn resolve(&mut self, txn: Txn, fate: &Fate) {
        if self.resolved.contains_key(&txn) {
            return;
        }
        self.resolved.insert(txn, fate.clone());
        self.last = Some((txn, fate.clone()));
        let mine = self
            .intents
            .iter()
            .filter(|(_, intent)| intent.txn == txn)
            .map(|(key, _)| key.clone())
            .collect_vec();
        for key in mine {
            if let Some(Intent { value: Some(value), .. }) = self.intents.remove(&key)
                && let Fate::Committed(at) = fate
            {
                self.versions.insert(key, *at, value);
            }
        }
    }

    pub(crate) fn intent(&self, items: &Items, until: Hybrid, txn: Txn) -> Option<&Intent> {
        let mut intents = self.intents.iter().filter(|(key, _)| items.has(key)).map(|(_, intent)| intent);
        intents.find(|intent| intent.txn != txn && intent.at <= until)
    }
}
