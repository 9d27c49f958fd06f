//! States that were visited.

use super::fingerprints::FingerprintSet;
use super::packed;

/// No parent: an initial state.
pub(super) const NONE: u32 = u32::MAX;

/// The way to a state is read from the last of every so many states before it.
const INDEX_EVERY: usize = 256;

/// Every state that was met: its fingerprint, and the way to it. States are numbered in the order in which they came.
#[derive(Debug, Default)]
pub(super) struct Visited {
    fingerprints: FingerprintSet,
    len: usize,
    /// Two packed numbers for each state: how far its parent is from that of the state before, and which of the parent's choices
    /// led to it. Each is mostly one byte.
    ways: Vec<u8>,
    last_parent: u32,
    /// For every [`INDEX_EVERY`] states: where their ways begin, and the parent of the state before.
    index: Vec<(usize, u32)>,
}

impl Visited {
    /// Whether a state has been visited.
    pub fn has(&self, print: u64) -> bool {
        self.fingerprints.has(print)
    }

    /// Whether a state is new, which it then no longer is. A new one is to be [added](Visited::add).
    pub fn is_new(&mut self, print: u64) -> bool {
        self.fingerprints.insert(print)
    }

    /// Gives the next number to a state that a choice of its parent leads to.
    pub fn add(&mut self, parent: u32, choice: u16) -> u32 {
        if self.len.is_multiple_of(INDEX_EVERY) {
            self.index.push((self.ways.len(), self.last_parent));
        }
        // The sign becomes the lowest bit, so that short ways back are small numbers, too.
        let distance = parent.wrapping_sub(std::mem::replace(&mut self.last_parent, parent)) as i32;
        packed::write(&mut self.ways, (distance << 1 ^ distance >> 31) as u32);
        packed::write(&mut self.ways, u32::from(choice));
        self.len += 1;
        self.len as u32 - 1
    }

    /// How many states have a number.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Has memory fetch at once what will be asked for next, one after the other.
    pub fn expect(&self, fingerprints: impl Iterator<Item = u64>) {
        std::hint::black_box(fingerprints.fold(0, |all, print| all ^ self.fingerprints.nearby(print)));
    }

    pub fn bytes(&self) -> u64 {
        self.fingerprints.bytes() + (self.ways.capacity() + size_of_val(&self.index[..])) as u64
    }

    /// The parent of a state, and the choice that led from there.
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

    /// The way to a state: the initial state at which it begins, and the choices from there.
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
