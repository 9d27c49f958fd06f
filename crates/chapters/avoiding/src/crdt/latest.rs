//! A map in which the latest change of a key wins.
//!
//! A removed key leaves a **tombstone**: the time of its removal. Without it, a replica that has not heard of the removal would
//! bring the key back.

use ecow::EcoString;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::stamp::version::Dot;

/// The latest change of a key. Of two, the greater one wins.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Cell {
    /// When the key was changed.
    pub time: u64,
    /// The update that changed it.
    pub dot: Dot,
    /// Its value; `None`: its tombstone.
    pub value: Option<EcoString>,
}

/// The map.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LatestMap {
    cells: Map<EcoString, Cell>,
}

impl LatestMap {
    /// Takes a change, unless a later one is known.
    pub fn set(&mut self, key: &EcoString, cell: &Cell) {
        if self.cells.get(key).is_none_or(|known| cell > known) {
            self.cells.insert(key.clone(), cell.clone());
        }
    }

    /// Takes all later changes of another replica.
    pub fn merge(&mut self, other: &LatestMap) {
        for (key, cell) in other.cells.iter() {
            self.set(key, cell);
        }
    }

    /// The part that updates other than these have changed.
    pub fn since(&self, known: &Set<Dot>) -> LatestMap {
        let fresh = self.cells.iter().filter(|(_, cell)| !known.contains(&cell.dot));
        LatestMap { cells: fresh.map(|(key, cell)| (key.clone(), cell.clone())).collect() }
    }

    /// Throws away the tombstones of keys that were removed before this time, and returns these keys.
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

    /// The time of the latest change.
    pub fn time(&self) -> u64 {
        self.cells.values().map(|cell| cell.time).max().unwrap_or(0)
    }

    /// Each key that is there, with its value.
    pub fn values(&self) -> impl Iterator<Item = (&EcoString, &EcoString)> {
        self.cells.iter().filter_map(|(key, cell)| Some((key, cell.value.as_ref()?)))
    }

    /// Each key with its latest change, tombstones included.
    pub(super) fn cells(&self) -> impl Iterator<Item = (&EcoString, &Cell)> {
        self.cells.iter()
    }

    /// How many keys it keeps, tombstones included.
    pub fn size(&self) -> usize {
        self.cells.len()
    }

    /// How many tombstones it keeps.
    pub fn tombstones(&self) -> usize {
        self.cells.values().filter(|cell| cell.value.is_none()).count()
    }
}
