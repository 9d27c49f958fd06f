//! A server's durable log: all writes, in the order in which primaries took them.

use std::fmt;

use ecow::EcoString;
use itertools::Itertools;
use lightcone_kit::list::List;
use lightcone_kit::register::{Answer, Ret};
use lightcone_kit::tree::TreeSet;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::{LogItem, LogView, SharedUpTo};

/// Which write a value comes from: the epoch of the primary that took it, and its place in the log, from 1.
pub type Version = (u32, u64);

/// A server's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// Its copy.
    pub log: Log,
    /// Every write that it was asked for, done or refused, so that a message that comes twice counts once.
    pub asked: TreeSet<OpId>,
}

/// All writes of a server, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Log {
    /// The epoch of the primary that it last heard from, or is.
    pub epoch: u32,
    /// The writes.
    pub entries: List<Entry>,
}

/// A write.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Entry {
    /// The epoch of the primary that took it.
    pub epoch: u32,
    /// What was written.
    pub key: EcoString,
    /// Its value from then on.
    pub value: EcoString,
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.key, self.value)
    }
}

impl Log {
    /// How many writes it has.
    pub fn len(&self) -> u64 {
        self.entries.len() as u64
    }

    /// Whether it has none.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// How far it has come. Of two logs the one that is further is kept.
    pub fn reach(&self) -> Version {
        (self.epoch, self.len())
    }

    /// Whether it has this write: an epoch has one primary, and that puts one write in each place.
    pub fn has(&self, (epoch, place): Version) -> bool {
        let entry = place.checked_sub(1).and_then(|place| self.entries.get(place as usize));
        entry.is_some_and(|entry| entry.epoch == epoch)
    }

    /// The answer to who reads a key.
    pub fn read(&self, id: OpId, key: &EcoString) -> Answer<Version> {
        let last = self.entries.iter().rposition(|entry| entry.key == *key);
        let found = last.and_then(|place| Some((place as u64 + 1, self.entries.get(place)?)));
        let version = found.map(|(place, entry)| (entry.epoch, place));
        Answer { id, ret: Ret::Value(found.map(|(_, entry)| entry.value.clone())), version }
    }

    /// A stretch of it for a reader, if so much is committed.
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
