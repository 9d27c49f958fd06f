//! The search's visited set.

use hashbrown::HashTable;

use super::table::hash_of;

/// The end of a list.
const END: u32 = u32::MAX;

/// Places: what has been done and what the objects hold, and which optional calls were spent on getting there.
///
/// Who has spent less can do whatever else who has spent more can: so of places that differ in that alone, only those count of
/// which none is contained in another.
pub(super) struct Visited {
    /// Numbers in a place, and in what was spent.
    width: (usize, usize),
    places: Vec<u32>,
    table: HashTable<u32>,
    /// By place, the last entry in `spent`.
    last: Vec<u32>,
    /// The entry before, and what was spent.
    spent: Vec<u32>,
}

impl Visited {
    pub fn new(place: usize, spent: usize) -> Visited {
        let (places, last, list) = (Vec::new(), Vec::new(), Vec::new());
        Visited { width: (place, spent), places, table: HashTable::new(), last, spent: list }
    }

    /// Notes a place. Tells whether it leads anywhere new, and how many entries that took to find out.
    pub fn visit(&mut self, place: &[u32], spent: &[u32]) -> (bool, u64) {
        let (wide, list) = self.width;
        let at = |places: &[u32], number: u32| {
            let start = number as usize * wide;
            places[start..start + wide] == *place
        };
        let hash = hash_of(place);
        let number = match self.table.find(hash, |&number| at(&self.places, number)) {
            Some(&number) => number,
            None => {
                let number = self.last.len() as u32;
                self.places.extend_from_slice(place);
                self.last.push(END);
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
        while entry != END {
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

    /// Bytes held, about.
    pub fn bytes(&self) -> u64 {
        (4 * (self.places.capacity() + self.last.capacity() + self.spent.capacity())
            + 5 * self.table.capacity()) as u64
    }
}
