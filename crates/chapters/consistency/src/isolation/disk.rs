//! Durable state: committed versions, and how clients' last transactions ended.

use lightcone_building_blocks::txn::items::{Key, Value};
use lightcone_building_blocks::txn::outcome::TxnOutcome;
use lightcone_sim::NodeId;
use lightcone_sim::sorted::Map;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// Clients only: the number of transactions started.
    pub started: u32,
    /// Store only: the boot count.
    pub life: u32,
    /// Store only: the number of commits that wrote something. Serves as the timestamp of versions.
    pub commits: u32,
    /// Store only: each key's committed versions, oldest first. Old versions are kept while a snapshot needs them.
    pub items: Map<Key, Vec<Version>>,
    /// Store only: the number and outcome of each client's last finished transaction.
    pub ended: Map<NodeId, (u32, TxnOutcome)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Version {
    /// The number of the commit that wrote the value.
    pub commit: u32,
    pub by: NodeId,
    pub value: Value,
}

impl Disk {
    /// Returns the version of `key` that was current after commit number `commits`.
    pub(crate) fn as_of(&self, key: &Key, commits: u32) -> Option<&Version> {
        self.items.get(key)?.iter().rfind(|version| version.commit <= commits)
    }

    /// Returns the latest committed value of each key.
    pub(crate) fn now(&self) -> impl Iterator<Item = (&Key, &Value)> {
        self.items.iter().filter_map(|(key, versions)| Some((key, &versions.last()?.value)))
    }

    /// Stores `writes` as versions, and drops the versions that no snapshot from commit `oldest` onwards can read.
    pub(super) fn commit(&mut self, by: NodeId, writes: Vec<(Key, Value)>, oldest: u32) {
        self.commits += u32::from(!writes.is_empty());
        let commit = self.commits;
        for (key, value) in writes {
            self.items.or_default(key).push(Version { commit, by, value });
        }
        for (_, versions) in self.items.iter_mut() {
            let needed = versions.iter().rposition(|version| version.commit <= oldest).unwrap_or(0);
            versions.drain(..needed);
        }
    }
}
