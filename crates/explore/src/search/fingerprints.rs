//! An ordered hash set of fingerprints, in which most lookups take one memory access.

/// The number of tables. Each grows on its own, so that growing takes only a moment, and can reuse memory that the search
/// has freed.
const TABLES: usize = 64;

/// The initial number of home slots of the smallest table.
const INITIAL_HOME_SLOTS: usize = 64;

/// The number of overflow slots after the last home slot.
const OVERFLOW_SLOTS: usize = 16;

/// A fingerprint's lowest bits choose its table.
#[derive(Debug)]
pub(super) struct FingerprintSet {
    tables: [Table; TABLES],
    has_zero: bool,
}

impl Default for FingerprintSet {
    fn default() -> FingerprintSet {
        // Tables of different sizes grow at different times, so the memory of all grows evenly.
        let table = |index: usize| Table::new(INITIAL_HOME_SLOTS + index * INITIAL_HOME_SLOTS / 2 / TABLES);
        FingerprintSet { tables: std::array::from_fn(table), has_zero: false }
    }
}

impl FingerprintSet {
    /// Reads a fingerprint's home slot, for prefetching.
    pub fn nearby(&self, print: u64) -> u64 {
        let table = &self.tables[print as usize % TABLES];
        table.slots[table.home(print)]
    }

    pub fn has(&self, print: u64) -> bool {
        let table = &self.tables[print as usize % TABLES];
        if print == 0 { self.has_zero } else { table.slots.get(table.index_of(print)) == Some(&print) }
    }

    /// Returns whether the fingerprint is new.
    #[inline]
    pub fn insert(&mut self, print: u64) -> bool {
        if print == 0 {
            return !std::mem::replace(&mut self.has_zero, true);
        }

        let table = &mut self.tables[print as usize % TABLES];
        let index = table.index_of(print);
        let is_new = table.slots.get(index) != Some(&print);
        if is_new {
            table.add(index, print);
        }
        is_new
    }

    pub fn bytes(&self) -> u64 {
        self.tables.iter().map(|table| (table.slots.capacity() * 8) as u64).sum()
    }
}

/// Fingerprints other than 0, in ascending order. Each has a home slot proportional to its value, and is stored there or as soon
/// after as possible.
///
/// A lookup can therefore stop at the first greater fingerprint, and the table can grow in place. (Linear probing sort:
/// Gonnet and Munro, *The Analysis of Linear Probing Sort by the Use of a New Mathematical Transform*, 1984.)
#[derive(Debug)]
struct Table {
    /// 0 marks an empty slot.
    slots: Vec<u64>,
    /// The number of home slots, which excludes the overflow area.
    places: usize,
    count: usize,
}

impl Table {
    fn new(places: usize) -> Table {
        Table { slots: vec![0; places + OVERFLOW_SLOTS], places, count: 0 }
    }

    /// Returns a fingerprint's home slot. Uses only the top 32 bits, which are fast to multiply in WebAssembly.
    fn home(&self, print: u64) -> usize {
        (((print >> 32) * self.places.min(u32::MAX as usize) as u64) >> 32) as usize
    }

    /// Returns the slot that holds a fingerprint, or at which to insert it.
    fn index_of(&self, print: u64) -> usize {
        let mut index = self.home(print);
        while self.slots.get(index).is_some_and(|&other| other != 0 && other < print) {
            index += 1;
        }
        index
    }

    fn add(&mut self, index: usize, print: u64) {
        self.put(index, print);
        self.count += 1;
        // The maximum load factor is 5/6.
        if self.count > self.places / 6 * 5 {
            self.grow();
        }
    }

    /// Inserts a fingerprint at `index`, shifting the following ones up to the next empty slot.
    fn put(&mut self, index: usize, print: u64) {
        let mut moved = print;
        for slot in &mut self.slots[index..] {
            std::mem::swap(slot, &mut moved);
            if moved == 0 {
                return;
            }
        }
        self.slots.push(moved);
    }

    /// Grows the table by half, in place: moves all entries to the end, and then each back to its new slot.
    fn grow(&mut self) {
        let before = self.slots.len();
        self.places += self.places / 2;
        let added = self.places / 3 + OVERFLOW_SLOTS;
        self.slots.reserve_exact(added);
        self.slots.resize(before + added, 0);
        // No fingerprint moves further than the table has grown, so none is overwritten before it is read.
        self.slots.copy_within(..before, added);
        self.slots[..added].fill(0);
        let mut free = 0;
        for from in added..self.slots.len() {
            let print = std::mem::take(&mut self.slots[from]);
            if print != 0 {
                let index = free.max(self.home(print));
                self.slots[index] = print;
                free = index + 1;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::FingerprintSet;
    use crate::intern::scattered;

    #[test]
    fn they_are_a_set() {
        let (mut prints, mut set) = (FingerprintSet::default(), BTreeSet::new());
        for number in 0..20_000_u64 {
            // Covers duplicates, clusters at both ends, 0 and `u64::MAX`.
            let print = match number % 5 {
                0 => number / 7,
                1 => u64::MAX - number / 9,
                _ => scattered(number / 2),
            };
            assert_eq!(prints.has(print), set.contains(&print), "{print}");
            assert_eq!(prints.insert(print), set.insert(print), "{print}");
        }
        assert!(set.iter().all(|&print| prints.has(print)));
        assert!(!prints.has(scattered(1 << 40)));
    }
}
