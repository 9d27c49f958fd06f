//! The search's visited set.

use hashbrown::HashTable;

use super::table::hash_of;

/// Marks the end of a linked list in `Visited::spent`.
const END_OF_LIST: u32 = u32::MAX;

/// The search configurations (`places`) visited so far, each with the counts of optional calls that were applied to
/// reach it. An optional call is one that may or may not have taken effect.
///
/// Applying fewer optional calls only leaves more choices for later. So a visit is redundant if an earlier one reached
/// the same configuration with a subset of its optional calls.
pub(super) struct Visited {
    /// The lengths of one `place` slice and one `spent` slice.
    width: (usize, usize),
    places: Vec<u32>,
    table: HashTable<u32>,
    /// For each configuration, its latest entry in `spent`.
    last: Vec<u32>,
    /// Flattened linked lists. Each entry is the index of the previous entry, followed by the counts of spent calls.
    spent: Vec<u32>,
}

impl Visited {
    pub fn new(index: usize, spent: usize) -> Visited {
        let (places, last, list) = (Vec::new(), Vec::new(), Vec::new());
        Visited { width: (index, spent), places, table: HashTable::new(), last, spent: list }
    }

    /// Records a visit. Returns whether it is worth exploring, and the number of entries scanned.
    pub fn visit(&mut self, index: &[u32], spent: &[u32]) -> (bool, u64) {
        let (wide, list) = self.width;
        let at = |places: &[u32], number: u32| {
            let start = number as usize * wide;
            places[start..start + wide] == *index
        };
        let hash = hash_of(index);
        let number = match self.table.find(hash, |&number| at(&self.places, number)) {
            Some(&number) => number,
            None => {
                let number = self.last.len() as u32;
                self.places.extend_from_slice(index);
                self.last.push(END_OF_LIST);
                let places = &self.places;
                self.table.insert_unique(hash, number, |&number| {
                    let start = number as usize * wide;
                    hash_of(&places[start..start + wide])
                });
                number
            }
        };
        let mut looked = 0;
        let mut entry = self.last[number as usize];
        while entry != END_OF_LIST {
            let start = entry as usize * (list + 1);
            let known = &self.spent[start + 1..=start + list];
            if known.iter().zip(spent).all(|(known, now)| known <= now) {
                return (false, looked);
            }
            entry = self.spent[start];
            looked += 1;
        }
        let entry = (self.spent.len() / (list + 1)) as u32;
        self.spent.push(self.last[number as usize]);
        self.spent.extend_from_slice(spent);
        self.last[number as usize] = entry;
        (true, looked)
    }

    pub fn bytes(&self) -> u64 {
        (4 * (self.places.capacity() + self.last.capacity() + self.spent.capacity())
            + 5 * self.table.capacity()) as u64
    }
}
