//! A server's durable log: all writes, in the order in which primaries took them.

use std::fmt;

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::list::List;
use lightcone_building_blocks::register::{Answer, Ret};
use lightcone_building_blocks::tree::TreeSet;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::{LogItem, LogView, SharedUpTo};

/// Identifies a write by its epoch and its log index, from 1.
pub type Version = (u32, u64);

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    pub log: Log,
    /// The IDs of all writes executed, forwarded or refused here, to detect duplicates.
    pub asked: TreeSet<OpId>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Log {
    /// The latest epoch that this server knows.
    pub epoch: u32,
    pub entries: List<Entry>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Entry {
    /// The epoch of the primary that accepted the write.
    pub epoch: u32,
    pub key: EcoString,
    pub value: EcoString,
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.key, self.value)
    }
}

impl Log {
    pub fn len(&self) -> u64 {
        self.entries.len() as u64
    }

    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Returns `(epoch, length)`. Of two logs, the one with the greater pair is more up to date.
    pub fn reach(&self) -> Version {
        (self.epoch, self.len())
    }

    /// Whether the log contains this write. Epoch and index identify it, because each epoch has one primary.
    pub fn has(&self, (epoch, index): Version) -> bool {
        let entry = index.checked_sub(1).and_then(|index| self.entries.get(index as usize));
        entry.is_some_and(|entry| entry.epoch == epoch)
    }

    /// The number of entries at the start that both logs have.
    pub(super) fn shared_with(&self, other: &Log) -> usize {
        self.entries.iter().zip(other.entries.iter()).take_while(|(one, other)| one == other).count()
    }

    /// Names the entries after the first `before`: `x=1`, `x=1 and y=2`, or `3 writes`.
    pub(super) fn writes_after(&self, before: usize) -> String {
        match self.entries.len().saturating_sub(before) {
            1 | 2 => self.entries.iter().skip(before).join(" and "),
            count => format!("{count} writes"),
        }
    }

    pub fn read(&self, id: OpId, key: &EcoString) -> Answer<Version> {
        let last = self.entries.iter().rposition(|entry| entry.key == *key);
        let found = last.and_then(|index| Some((index as u64 + 1, self.entries.get(index)?)));
        let version = found.map(|(index, entry)| (entry.epoch, index));
        Answer { id, ret: Ret::Value(found.map(|(_, entry)| entry.value.clone())), version }
    }

    /// Returns up to `count` entries for display, skipping the first `before`. Entries up to index `committed` are
    /// marked committed.
    pub fn view(&self, committed: u64, before: u64, count: u64) -> LogView {
        let item = |(entry, index): (&Entry, u64)| LogItem {
            index,
            epoch: Some(u64::from(entry.epoch)),
            text: entry.to_string(),
            committed: index <= committed,
        };
        let items = self.entries.iter().zip(1..).skip(before as usize).take(count as usize);
        let shared = Some(SharedUpTo { committed, applied: self.len() });
        LogView { items: items.map(item).collect_vec(), length: self.len(), shared }
    }
}
