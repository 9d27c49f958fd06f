//! An ordered hash set of fingerprints, in which most lookups take one memory access.

/// Fingerprints in ascending order. Each has a home slot proportional to its value, and is stored there or as soon
/// after as possible.
///
/// A lookup can therefore stop at the first greater fingerprint, and the table can grow in place. (Linear probing sort:
/// Gonnet and Munro, *The Analysis of Linear Probing Sort by the Use of a New Mathematical Transform*, 1984.)
#[derive(Debug)]
pub(super) struct FingerprintSet {
    /// 0 marks an empty slot.
    slots: Vec<u64>,
    /// The number of home slots, which excludes the overflow area.
    places: usize,
    /// The number of non-zero fingerprints.
    count: usize,
    has_zero: bool,
}

/// The initial number of home slots.
const INITIAL_HOME_SLOTS: usize = 64;

/// The number of overflow slots after the last home slot.
const OVERFLOW_SLOTS: usize = 64;

impl Default for FingerprintSet {
    fn default() -> FingerprintSet {
        FingerprintSet {
            slots: vec![0; INITIAL_HOME_SLOTS + OVERFLOW_SLOTS],
            places: INITIAL_HOME_SLOTS,
            count: 0,
            has_zero: false,
        }
    }
}

impl FingerprintSet {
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

    /// Reads a fingerprint's home slot, for prefetching.
    pub fn nearby(&self, print: u64) -> u64 {
        self.slots[self.home(print)]
    }

    pub fn has(&self, print: u64) -> bool {
        if print == 0 { self.has_zero } else { self.slots.get(self.index_of(print)) == Some(&print) }
    }

    /// Returns whether the fingerprint is new.
    pub fn insert(&mut self, print: u64) -> bool {
        if print == 0 {
            return !std::mem::replace(&mut self.has_zero, true);
        }
        let index = self.index_of(print);
        if self.slots.get(index) == Some(&print) {
            return false;
        }
        self.put(index, print);
        self.count += 1;
        // The maximum load factor is 5/6.
        if self.count > self.places / 6 * 5 {
            self.grow();
        }
        true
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

    pub fn bytes(&self) -> u64 {
        (self.slots.capacity() * 8) as u64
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
