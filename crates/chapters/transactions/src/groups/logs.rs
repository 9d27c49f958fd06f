//! Reads the chosen entries of groups' logs, for replicas and for monitors.

use std::collections::BTreeMap;

use lightcone_building_blocks::replicated::{Command, Index, Record};
use lightcone_building_blocks::synod::Ballot;
use lightcone_consensus::multi;
use lightcone_sim::NodeId;

use super::{Groups, TakesOffice, first_ballot};

/// A place in a log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Reader {
    /// The last log index consumed by `next`.
    pub taken: Index,
    /// The ballot of the last `TakesOffice` entry consumed by `next`.
    pub office: Option<Ballot>,
}

impl Default for Reader {
    fn default() -> Reader {
        Reader { taken: Index(0), office: None }
    }
}

impl Reader {
    pub fn next(&mut self, disk: &multi::Stable) -> Option<(Index, Record)> {
        loop {
            let entry = disk.chosen.get(self.taken.next())?;
            self.taken = self.taken.next();
            let Command::Record(record) = &entry.command else { continue };
            match record.get::<TakesOffice>() {
                Some(TakesOffice(ballot)) => self.office = Some(*ballot),
                None => return Some((self.taken, record.clone())),
            }
        }
    }

    pub fn successor(&self, disk: &multi::Stable) -> Option<Ballot> {
        self.office.filter(|&ballot| first_ballot(disk) != Some(ballot))
    }
}

/// A monitor's own store for each group, built from the disks. The servers' stores would not do: a server can apply an
/// entry, answer a read and crash within one event.
#[derive(Clone, Debug, Default)]
pub(crate) struct Logs<S> {
    pub stores: BTreeMap<u16, S>,
    readers: BTreeMap<u16, Reader>,
    /// The last chosen index on each server's disk.
    lengths: BTreeMap<NodeId, Index>,
}

impl<S> Logs<S> {
    /// Returns the records that `server` is the first of its group to learn, each with its [`Reader::successor`].
    pub fn news(
        &mut self,
        groups: &Groups,
        server: NodeId,
        disk: &multi::Stable,
    ) -> Vec<(Record, Option<Ballot>)> {
        let (group, length) = (groups.of(server), disk.chosen.last_index());
        let has_shrunk = self.lengths.insert(server, length).is_some_and(|before| before > length);
        let reader = self.readers.entry(group).or_default();
        // A group that has lost the end of its log writes other entries there.
        if has_shrunk && groups.members(group).all(|node| self.lengths.get(&node) < Some(&reader.taken)) {
            *reader = Reader::default();
            self.stores.remove(&group);
        }
        std::iter::from_fn(|| Some((reader.next(disk)?.1, reader.successor(disk)))).collect()
    }
}
