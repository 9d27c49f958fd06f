//! A map that is a sorted vector.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::fmt;
use std::ops::{Bound, RangeBounds};

use super::iter::{Keys, Pairs, Values};
use super::order::{Sortable, sort_unique};
use super::{append, copy};

#[derive(PartialEq, Eq, Hash)]
pub struct Map<K, V> {
    items: Vec<(K, V)>,
}

impl<K, V> Map<K, V> {
    pub const fn new() -> Map<K, V> {
        Map { items: Vec::new() }
    }

    pub fn len(&self) -> usize {
        self.items.len()
    }

    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    pub fn iter(&self) -> Pairs<'_, K, V> {
        Pairs(&self.items)
    }

    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + Clone {
        Keys(&self.items)
    }

    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + Clone {
        Values(&self.items)
    }

    pub fn iter_mut(&mut self) -> impl Iterator<Item = (&K, &mut V)> {
        self.items.iter_mut().map(|item| (&item.0, &mut item.1))
    }

    pub fn retain(&mut self, mut stays: impl FnMut(&K, &mut V) -> bool) {
        self.items.retain_mut(|item| stays(&item.0, &mut item.1));
    }

    pub fn clear(&mut self) {
        self.items.clear();
    }
}

impl<K: Ord, V> Map<K, V> {
    /// Returns the key's index, or its insertion point as `Err`. Hand-written because it is instantiated for each map
    /// type, and compiles to a third of the size of the standard binary search.
    fn index_of<Q: Ord + ?Sized>(&self, key: &Q) -> Result<usize, usize>
    where
        K: Borrow<Q>,
    {
        let (mut from, mut to) = (0, self.items.len());
        // Probe the last entry first: most keys are inserted at the end.
        let mut middle = to.saturating_sub(1);
        while from < to {
            match self.items[middle].0.borrow().cmp(key) {
                Ordering::Less => from = middle + 1,
                Ordering::Equal => return Ok(middle),
                Ordering::Greater => to = middle,
            }
            middle = (from + to) / 2;
        }
        Err(from)
    }

    /// Sorts the entries after appending. For duplicate keys, keeps the last.
    fn restore_order(&mut self) {
        let count = self.items.len();
        let unique = sort_unique(self, count);
        self.items.truncate(unique);
    }

    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        match self.index_of(key) {
            Ok(index) => Some(&self.items[index].1),
            Err(_) => None,
        }
    }

    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        match self.index_of(key) {
            Ok(index) => Some(&mut self.items[index].1),
            Err(_) => None,
        }
    }

    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.index_of(key).is_ok()
    }

    pub fn get_or_insert(&mut self, key: K, value: V) -> &mut V {
        let index = match self.index_of(&key) {
            Ok(index) => index,
            Err(index) => {
                self.items.insert(index, (key, value));
                index
            }
        };
        &mut self.items[index].1
    }

    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.index_of(&key) {
            Ok(index) => Some(std::mem::replace(&mut self.items[index].1, value)),
            Err(index) => {
                self.items.insert(index, (key, value));
                None
            }
        }
    }

    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        match self.index_of(key) {
            Ok(index) => Some(self.items.remove(index).1),
            Err(_) => None,
        }
    }

    pub fn range(&self, range: impl RangeBounds<K>) -> Pairs<'_, K, V> {
        // Returns the key's index or insertion point, and 1 if the key is present.
        let bound = |key: &K| self.index_of(key).map_or_else(|index| (index, 0), |index| (index, 1));
        let from = match range.start_bound() {
            Bound::Included(first) => bound(first).0,
            Bound::Excluded(before) => bound(before).0 + bound(before).1,
            Bound::Unbounded => 0,
        };
        let to = match range.end_bound() {
            Bound::Included(last) => bound(last).0 + bound(last).1,
            Bound::Excluded(behind) => bound(behind).0,
            Bound::Unbounded => self.items.len(),
        };
        Pairs(&self.items[from..to.max(from)])
    }
}

impl<K: Ord, V: Default> Map<K, V> {
    pub fn or_default(&mut self, key: K) -> &mut V {
        self.get_or_insert(key, V::default())
    }
}

impl<K: Clone, V: Clone> Clone for Map<K, V> {
    fn clone(&self) -> Map<K, V> {
        Map { items: copy(&self.items) }
    }
}

impl<K, V> Default for Map<K, V> {
    fn default() -> Map<K, V> {
        Map::new()
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for Map<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

impl<K, V> IntoIterator for Map<K, V> {
    type Item = (K, V);
    type IntoIter = std::vec::IntoIter<(K, V)>;

    fn into_iter(self) -> Self::IntoIter {
        self.items.into_iter()
    }
}

impl<'a, K, V> IntoIterator for &'a Map<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Pairs<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<K: Ord, V> Extend<(K, V)> for Map<K, V> {
    /// Appends all items, then sorts once. For duplicate keys, the last wins.
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, items: I) {
        for item in items {
            append(&mut self.items, item);
        }
        self.restore_order();
    }
}

impl<K: Ord, V> Sortable for Map<K, V> {
    fn less(&self, one: usize, other: usize) -> bool {
        self.items[one].0 < self.items[other].0
    }

    fn swap(&mut self, one: usize, other: usize) {
        self.items.swap(one, other);
    }
}

impl<K: Ord, V> FromIterator<(K, V)> for Map<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(items: I) -> Map<K, V> {
        let mut map = Map::new();
        for item in items {
            append(&mut map.items, item);
        }
        map.restore_order();
        map
    }
}

impl<K: Ord, V, const N: usize> From<[(K, V); N]> for Map<K, V> {
    fn from(items: [(K, V); N]) -> Map<K, V> {
        let mut map = Map { items: Vec::from(items) };
        map.restore_order();
        map
    }
}
