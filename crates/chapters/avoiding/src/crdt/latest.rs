//! A map in which the latest change of a key wins.
//!
//! A removed key leaves a **tombstone**: the time of its removal. Without it, a replica that has not heard of the removal would
//! bring the key back.

use ecow::EcoString;
use lightcone_sim::causality::stamp::version::Dot;
use lightcone_sim::sorted::{Map, Set};

/// The latest change of a key. The derived ordering decides which of two changes wins.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Cell {
    pub time: u64,
    pub dot: Dot,
    /// `None` is a tombstone.
    pub value: Option<EcoString>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LatestMap {
    cells: Map<EcoString, Cell>,
}

impl LatestMap {
    pub(crate) fn set(&mut self, key: &EcoString, cell: &Cell) {
        if self.cells.get(key).is_none_or(|known| cell > known) {
            self.cells.insert(key.clone(), cell.clone());
        }
    }

    pub(crate) fn merge(&mut self, other: &LatestMap) {
        for (key, cell) in other.cells.iter() {
            self.set(key, cell);
        }
    }

    /// Returns the delta: the cells written by updates that are not in `known`.
    pub(crate) fn since(&self, known: &Set<Dot>) -> LatestMap {
        let fresh = self.cells.iter().filter(|(_, cell)| !known.contains(&cell.dot));
        LatestMap { cells: fresh.map(|(key, cell)| (key.clone(), cell.clone())).collect() }
    }

    /// Drops tombstones older than `before`, and returns their keys.
    pub fn forget(&mut self, before: u64) -> Vec<EcoString> {
        let mut forgotten = Vec::new();
        self.cells.retain(|key, cell| {
            let is_old = cell.value.is_none() && cell.time < before;
            if is_old {
                forgotten.push(key.clone());
            }
            !is_old
        });
        forgotten
    }

    pub fn time(&self) -> u64 {
        self.cells.values().map(|cell| cell.time).max().unwrap_or(0)
    }

    pub fn values(&self) -> impl Iterator<Item = (&EcoString, &EcoString)> {
        self.cells.iter().filter_map(|(key, cell)| Some((key, cell.value.as_ref()?)))
    }

    pub(super) fn cells(&self) -> impl Iterator<Item = (&EcoString, &Cell)> {
        self.cells.iter()
    }

    /// The number of keys, including tombstones.
    pub fn size(&self) -> usize {
        self.cells.len()
    }

    pub(crate) fn tombstones(&self) -> usize {
        self.cells.values().filter(|cell| cell.value.is_none()).count()
    }
}
