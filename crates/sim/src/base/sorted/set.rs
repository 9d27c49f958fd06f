//! A set that is a sorted vector.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::fmt;
use std::slice::Iter;

use super::order::{Sortable, sort_unique};
use super::{append, copy};

#[derive(PartialEq, Eq, Hash)]
pub struct Set<T> {
    items: Vec<T>,
}

impl<T> Set<T> {
    pub const fn new() -> Set<T> {
        Set { items: Vec::new() }
    }

    pub fn len(&self) -> usize {
        self.items.len()
    }

    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    pub fn iter(&self) -> Iter<'_, T> {
        self.items.iter()
    }
}

impl<T: Ord> Set<T> {
    fn index_of<Q: Ord + ?Sized>(&self, item: &Q) -> Result<usize, usize>
    where
        T: Borrow<Q>,
    {
        let (mut from, mut to) = (0, self.items.len());
        let mut middle = to.saturating_sub(1);
        while from < to {
            match self.items[middle].borrow().cmp(item) {
                Ordering::Less => from = middle + 1,
                Ordering::Equal => return Ok(middle),
                Ordering::Greater => to = middle,
            }
            middle = (from + to) / 2;
        }
        Err(from)
    }

    /// Sorts the items after appending. Of equal items, keeps the last.
    fn restore_order(&mut self) {
        let count = self.items.len();
        let unique = sort_unique(self, count);
        self.items.truncate(unique);
    }

    pub fn contains<Q: Ord + ?Sized>(&self, item: &Q) -> bool
    where
        T: Borrow<Q>,
    {
        self.index_of(item).is_ok()
    }

    /// Returns whether the item is new.
    pub fn insert(&mut self, item: T) -> bool {
        let index = self.index_of(&item);
        if let Err(index) = index {
            self.items.insert(index, item);
        }
        index.is_err()
    }

    pub fn remove<Q: Ord + ?Sized>(&mut self, item: &Q) -> bool
    where
        T: Borrow<Q>,
    {
        let index = self.index_of(item);
        if let Ok(index) = index {
            self.items.remove(index);
        }
        index.is_ok()
    }

    pub fn is_subset(&self, other: &Set<T>) -> bool {
        self.items.iter().all(|item| other.contains(item))
    }
}

impl<T: Clone> Clone for Set<T> {
    fn clone(&self) -> Set<T> {
        Set { items: copy(&self.items) }
    }
}

impl<T> Default for Set<T> {
    fn default() -> Set<T> {
        Set::new()
    }
}

impl<T: fmt::Debug> fmt::Debug for Set<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.iter()).finish()
    }
}

impl<T> IntoIterator for Set<T> {
    type Item = T;
    type IntoIter = std::vec::IntoIter<T>;

    fn into_iter(self) -> Self::IntoIter {
        self.items.into_iter()
    }
}

impl<'a, T> IntoIterator for &'a Set<T> {
    type Item = &'a T;
    type IntoIter = Iter<'a, T>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<T: Ord> Extend<T> for Set<T> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, items: I) {
        for item in items {
            self.insert(item);
        }
    }
}

impl<T: Ord> FromIterator<T> for Set<T> {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Set<T> {
        let mut set = Set::new();
        for item in items {
            append(&mut set.items, item);
        }
        set.restore_order();
        set
    }
}

impl<T: Ord> Sortable for Set<T> {
    fn less(&self, one: usize, other: usize) -> bool {
        self.items[one] < self.items[other]
    }

    fn swap(&mut self, one: usize, other: usize) {
        self.items.swap(one, other);
    }
}

impl<T: Ord, const N: usize> From<[T; N]> for Set<T> {
    fn from(items: [T; N]) -> Set<T> {
        let mut set = Set { items: Vec::from(items) };
        set.restore_order();
        set
    }
}
