//! Interning and memoization tables.

use std::hash::{BuildHasher, Hash};

use foldhash::quality::FixedState;
use hashbrown::HashTable;

/// A fixed hash seed, so that fingerprints are reproducible.
const FINGERPRINT_SEED: u64 = 0x9e37_79b9_7f4a_7c15;

pub(crate) fn print_of(item: &impl Hash) -> u64 {
    FixedState::with_seed(FINGERPRINT_SEED).hash_one(item)
}

/// Mixes 64 bits bijectively (the splitmix64 finalizer).
pub(crate) const fn scattered(word: u64) -> u64 {
    let word = (word ^ (word >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let word = (word ^ (word >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    word ^ (word >> 31)
}

/// Assigns consecutive numbers to items, indexed by fingerprint. The items themselves are stored elsewhere.
#[derive(Debug, Default)]
pub(crate) struct Numbering {
    prints: Vec<u64>,
    table: HashTable<u32>,
}

impl Numbering {
    pub fn find(&self, print: u64, is_it: &dyn Fn(u32) -> bool) -> Option<u32> {
        let is_it = |&number: &u32| self.prints[number as usize] == print && is_it(number);
        self.table.find(print, is_it).copied()
    }

    pub fn add(&mut self, print: u64) -> u32 {
        let number = self.prints.len() as u32;
        self.prints.push(print);
        let prints = &self.prints;
        self.table.insert_unique(print, number, |&number| prints[number as usize]);
        number
    }

    pub fn len(&self) -> usize {
        self.prints.len()
    }

    pub fn print(&self, number: u32) -> u64 {
        self.prints[number as usize]
    }

    pub fn bytes(&self) -> u64 {
        (self.prints.capacity() * 8 + self.table.capacity() * 5) as u64
    }
}

/// Interns `item` in `items`. Returns its number, and whether it is new.
pub(crate) fn number_of<T: Eq>(
    numbering: &mut Numbering,
    items: &mut Vec<T>,
    item: T,
    print: u64,
) -> (u32, bool) {
    if let Some(number) = numbering.find(print, &|number| items[number as usize] == item) {
        return (number, false);
    }
    items.push(item);
    (numbering.add(print), true)
}

/// Stores each distinct item once, numbered in insertion order.
#[derive(Debug)]
pub(crate) struct Interner<T> {
    items: Vec<T>,
    numbering: Numbering,
}

impl<T> Default for Interner<T> {
    fn default() -> Interner<T> {
        Interner { items: Vec::new(), numbering: Numbering::default() }
    }
}

impl<T: Hash + Eq> Interner<T> {
    /// Interns an item. Returns its number, and whether it is new.
    pub fn number(&mut self, item: T) -> (u32, bool) {
        let print = print_of(&item);
        number_of(&mut self.numbering, &mut self.items, item, print)
    }

    pub fn get(&self, number: u32) -> &T {
        &self.items[number as usize]
    }

    pub fn print(&self, number: u32) -> u64 {
        self.numbering.print(number)
    }

    /// Returns the approximate memory use, excluding the items' own heap data.
    pub fn bytes(&self) -> u64 {
        (self.items.capacity() * size_of::<T>()) as u64 + self.numbering.bytes()
    }
}

/// Hashes a key of two packed numbers. This runs on every lookup, and cheap Fibonacci hashing is good enough.
const fn hash_of(key: u64) -> u64 {
    let hash = key.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    hash ^ (hash >> 32)
}

/// A cache from `u64` keys to `u32` results.
#[derive(Debug, Default)]
pub(crate) struct Memo {
    table: HashTable<(u64, u32)>,
}

impl Memo {
    #[inline]
    pub fn get(&self, key: u64) -> Option<u32> {
        self.table.find(hash_of(key), |&(other, _)| other == key).map(|&(_, value)| value)
    }

    pub fn put(&mut self, key: u64, value: u32) {
        self.table.insert_unique(hash_of(key), (key, value), |&(key, _)| hash_of(key));
    }

    pub fn bytes(&self) -> u64 {
        (self.table.capacity() * 17) as u64
    }
}

/// A list of lists, stored contiguously.
#[derive(Debug)]
pub(crate) struct Lists {
    words: Vec<u32>,
    ends: Vec<u32>,
}

impl Default for Lists {
    fn default() -> Lists {
        Lists { words: Vec::new(), ends: vec![0] }
    }
}

impl Lists {
    pub fn push(&mut self, words: impl IntoIterator<Item = u32>) {
        self.words.extend(words);
        self.ends.push(self.words.len() as u32);
    }

    pub fn get(&self, number: u32) -> &[u32] {
        let number = number as usize;
        &self.words[self.ends[number] as usize..self.ends[number + 1] as usize]
    }

    pub fn bytes(&self) -> u64 {
        (self.words.capacity() * 4 + self.ends.capacity() * 4) as u64
    }
}
