//! The visited set, with parent links for reconstructing paths.

use super::fingerprints::FingerprintSet;
use super::packed;

/// The parent of an initial state.
pub(super) const NONE: u32 = u32::MAX;

/// The number of states between two entries of `Visited::index`.
const INDEX_EVERY: usize = 256;

/// The fingerprint and parent link of every visited state. States are numbered in visiting order.
#[derive(Debug, Default)]
pub(super) struct Visited {
    fingerprints: FingerprintSet,
    len: usize,
    /// Two varints per state: its parent, as a delta from the previous state's parent, and the choice that led to it.
    /// Each usually takes one byte.
    ways: Vec<u8>,
    last_parent: u32,
    /// For every `INDEX_EVERY`-th state: its offset in `ways`, and the previous state's parent.
    index: Vec<(usize, u32)>,
}

impl Visited {
    pub fn has(&self, print: u64) -> bool {
        self.fingerprints.has(print)
    }

    /// Inserts a fingerprint and returns whether it was new. If so, the caller must also call `add`.
    #[inline]
    pub fn is_new(&mut self, print: u64) -> bool {
        self.fingerprints.insert(print)
    }

    /// Records a new state's parent and choice, and returns the state's number.
    pub fn add(&mut self, parent: u32, choice: u16) -> u32 {
        if self.len.is_multiple_of(INDEX_EVERY) {
            self.index.push((self.ways.len(), self.last_parent));
        }
        // Zigzag-encode the delta, so that small negative values stay small.
        let distance = parent.wrapping_sub(std::mem::replace(&mut self.last_parent, parent)) as i32;
        packed::write(&mut self.ways, (distance << 1 ^ distance >> 31) as u32);
        packed::write(&mut self.ways, u32::from(choice));
        self.len += 1;
        self.len as u32 - 1
    }

    pub fn len(&self) -> usize {
        self.len
    }

    /// Prefetches the slots of fingerprints that are about to be looked up.
    pub fn expect(&self, fingerprints: impl Iterator<Item = u64>) {
        std::hint::black_box(fingerprints.fold(0, |all, print| all ^ self.fingerprints.nearby(print)));
    }

    pub fn bytes(&self) -> u64 {
        self.fingerprints.bytes() + (self.ways.capacity() + size_of_val(&self.index[..])) as u64
    }

    fn way_to(&self, state: u32) -> (u32, u16) {
        let (from, mut parent) = self.index[state as usize / INDEX_EVERY];
        let (mut bytes, mut choice) = (&self.ways[from..], 0);
        for _ in 0..=state as usize % INDEX_EVERY {
            let distance = packed::read(&mut bytes).unwrap_or_default();
            parent = parent.wrapping_add(distance >> 1 ^ (distance & 1).wrapping_neg());
            choice = packed::read(&mut bytes).unwrap_or_default();
        }
        (parent, choice as u16)
    }

    /// Returns the path to a state: the index of the initial state, and the choices from there.
    pub fn path_to(&self, mut state: u32) -> (usize, Vec<u16>) {
        let mut path = Vec::new();
        loop {
            let (parent, choice) = self.way_to(state);
            if parent == NONE {
                path.reverse();
                return (usize::from(choice), path);
            }
            path.push(choice);
            state = parent;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::intern::scattered;

    #[test]
    fn every_state_has_its_way_back() {
        let (mut visited, mut paths) = (Visited::default(), vec![Vec::new()]);
        visited.add(NONE, 7);
        for number in 1..2_000 {
            let (parent, choice) = (scattered(number) % number, scattered(!number) as u16 >> (number % 16));
            assert_eq!(visited.add(parent as u32, choice), number as u32);
            paths.push([&paths[parent as usize][..], &[choice]].concat());
        }
        for (path, state) in paths.into_iter().zip(0..) {
            assert_eq!(visited.path_to(state), (7, path));
        }
    }
}
