//! A sorted map for requests in progress, stored in chunks of consecutive entries. A small map is one ring buffer. A
//! map with thousands of entries is cheap to clone, because clones share chunks.
//!
//! Keys mostly arrive in rising order and leave from either end. [`TreeMap`](crate::tree::TreeMap) allocates at each
//! insertion; this map allocates once for a chunk.

use std::collections::VecDeque;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// A chunk with more items is split.
const MAX_CHUNK_ITEMS: usize = 48;

type Chunk<K, V> = VecDeque<(K, V)>;

/// A map in order of its keys. Copies share all but its last chunk.
#[derive(Clone)]
pub struct Chunked<K, V> {
    /// All chunks before `tail`, in key order. None of them is empty.
    shared: VecDeque<Arc<Chunk<K, V>>>,
    tail: Chunk<K, V>,
    len: usize,
}

impl<K, V> Default for Chunked<K, V> {
    fn default() -> Self {
        Chunked { shared: VecDeque::new(), tail: VecDeque::new(), len: 0 }
    }
}

impl<K, V> Chunked<K, V> {
    pub fn len(&self) -> usize {
        self.len
    }

    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &(K, V)> {
        self.shared.iter().flat_map(|chunk| chunk.iter()).chain(&self.tail)
    }

    pub fn first(&self) -> Option<&(K, V)> {
        self.shared.front().map_or(&self.tail, |chunk| chunk).front()
    }
}

impl<K: Ord + Copy, V: Clone> Chunked<K, V> {
    /// The index of the chunk in which a key belongs. `shared.len()` stands for the tail.
    fn index_of(&self, key: K) -> usize {
        if self.shared.is_empty() {
            return 0;
        }
        self.shared.partition_point(|chunk| chunk.back().is_some_and(|item| item.0 < key))
    }

    fn chunk_mut(&mut self, index: usize) -> &mut Chunk<K, V> {
        self.shared.get_mut(index).map_or(&mut self.tail, Arc::make_mut)
    }

    /// Returns the index of the key's chunk, and the key's index in that chunk.
    fn find(&self, key: K) -> Option<(usize, usize)> {
        let index = self.index_of(key);
        let chunk = self.shared.get(index).map_or(&self.tail, |chunk| chunk);
        if chunk.front()?.0 == key {
            return Some((index, 0));
        }
        Some((index, chunk.binary_search_by_key(&key, |item| item.0).ok()?))
    }

    pub fn get(&self, key: K) -> Option<&V> {
        let (position, index) = self.find(key)?;
        Some(&self.shared.get(position).map_or(&self.tail, |chunk| &**chunk)[index].1)
    }

    pub fn get_mut(&mut self, key: K) -> Option<&mut V> {
        let (position, index) = self.find(key)?;
        Some(&mut self.chunk_mut(position)[index].1)
    }

    /// Inserts a key, which must not be present yet.
    pub fn insert(&mut self, key: K, value: V) {
        self.len += 1;
        let index = self.index_of(key);
        let chunk = self.chunk_mut(index);
        if chunk.back().is_none_or(|last| last.0 < key) {
            chunk.push_back((key, value));
        } else {
            chunk.insert(chunk.partition_point(|item| item.0 < key), (key, value));
        }
        if chunk.len() > MAX_CHUNK_ITEMS {
            let lower = chunk.drain(..MAX_CHUNK_ITEMS * 2 / 3).collect();
            self.shared.insert(index, Arc::new(lower));
        }
    }

    fn take(&mut self, position: usize, index: usize) -> Option<(K, V)> {
        let chunk = self.chunk_mut(position);
        let item = if index == 0 { chunk.pop_front() } else { chunk.remove(index) }?;
        if chunk.is_empty() && position < self.shared.len() {
            self.shared.remove(position);
        }
        self.len -= 1;
        Some(item)
    }

    pub fn remove(&mut self, key: K) -> Option<V> {
        let (position, index) = self.find(key)?;
        self.take(position, index).map(|item| item.1)
    }

    pub fn pop_first(&mut self) -> Option<(K, V)> {
        self.take(0, 0)
    }

    pub(crate) fn pop_last(&mut self) -> Option<(K, V)> {
        let key = self.iter().next_back()?.0;
        Some((key, self.remove(key)?))
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for Chunked<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.iter().eq(other.iter())
    }
}

impl<K: Eq, V: Eq> Eq for Chunked<K, V> {}

impl<K: Hash, V: Hash> Hash for Chunked<K, V> {
    fn hash<H: Hasher>(&self, to: &mut H) {
        (self.len as u64).hash(to);
        self.iter().for_each(|item| item.hash(to));
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for Chunked<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter().map(|(key, value)| (key, value))).finish()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[test]
    fn it_behaves_like_a_btree_map_and_copies_stay_as_they_were() {
        let (mut map, mut expected, mut copies) = (Chunked::default(), BTreeMap::new(), Vec::new());
        let mut state = 1_u32;
        for turn in 0..8_000_u32 {
            state = state.wrapping_mul(1_103_515_245).wrapping_add(12_345);
            let key = (state >> 16) % 1_000;
            match turn % if turn < 5_000 { 10 } else { 3 } {
                0 => assert_eq!(map.pop_first(), expected.pop_first()),
                1 => assert_eq!(map.pop_last(), expected.pop_last()),
                _ if expected.contains_key(&key) => assert_eq!(map.remove(key), expected.remove(&key)),
                _ => {
                    map.insert(key, turn);
                    expected.insert(key, turn);
                }
            }
            assert_eq!((map.len(), map.get_mut(key)), (expected.len(), expected.get_mut(&key)));
            if turn % 500 == 0 {
                copies.push((map.clone(), expected.clone()));
            }
        }
        assert!(copies.iter().any(|(copy, _)| copy.shared.len() > 4));
        for (copy, expected) in copies {
            assert!(copy.iter().copied().eq(expected));
        }
    }
}
