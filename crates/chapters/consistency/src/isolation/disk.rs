//! Durable state: committed versions, and how clients' last transactions ended.

use lightcone_kit::txn::items::{Key, Value};
use lightcone_kit::txn::outcome::TxnOutcome;
use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::Map;

/// A node's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// A client: how many transactions it has begun.
    pub started: u32,
    /// The store: how often it has started.
    pub life: u32,
    /// The store: how many transactions have committed a write. It is the time by which versions are told apart.
    pub commits: u32,
    /// The store: what was committed of each item, oldest first. Older versions are kept as long as a snapshot needs them.
    pub items: Map<Key, Vec<Version>>,
    /// The store: each client's last transaction that is over, and how it ended.
    pub ended: Map<NodeId, (u32, TxnOutcome)>,
}

/// What an item was from one commit to the next that wrote it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Version {
    /// Which commit wrote it.
    pub commit: u32,
    /// Whose.
    pub by: NodeId,
    /// What it wrote.
    pub value: Value,
}

impl Disk {
    /// An item as it was after so many commits.
    pub fn as_of(&self, key: &Key, commits: u32) -> Option<&Version> {
        self.items.get(key)?.iter().rfind(|version| version.commit <= commits)
    }

    /// All that is committed, as it is now.
    pub fn now(&self) -> impl Iterator<Item = (&Key, &Value)> {
        self.items.iter().filter_map(|(key, versions)| Some((key, &versions.last()?.value)))
    }

    /// A transaction's writes become versions. Nobody needs what was overwritten before the commit `oldest`.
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
