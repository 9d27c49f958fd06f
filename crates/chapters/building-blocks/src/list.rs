//! A list that is cheap to clone: nodes are checkpointed every few steps, and their logs and queues may be long.
//!
//! Items are pushed at the back and popped at the front. They are stored in a [`Stack`], so clones share them. Popped
//! items are freed only when the list becomes empty.
//!
//! The list is a thin layer over the stack, and the two were measured together: with `imbl::Vector` or `rpds::Vector`
//! beneath both, a Raft run takes 1.14 or 1.19 times the instructions.

use std::fmt;
use std::hash::{Hash, Hasher};

use crate::stack::Stack;

/// A persistent queue: clones share their common items.
pub struct List<T> {
    items: Stack<T>,
    /// The number of items popped from the front, which `items` still holds.
    taken: usize,
}

impl<T> List<T> {
    pub fn new() -> List<T> {
        List { items: Stack::default(), taken: 0 }
    }

    pub fn len(&self) -> usize {
        self.items.height() - self.taken
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the item at an index, in time logarithmic in its distance from the back.
    pub fn get(&self, index: usize) -> Option<&T> {
        self.items.get(self.taken.checked_add(index)?)
    }

    pub fn last(&self) -> Option<&T> {
        if self.is_empty() { None } else { self.items.last() }
    }

    pub fn iter(&self) -> Iter<'_, T> {
        Iter { list: self, from: 0, to: self.len() }
    }

    pub fn beginning(&self, count: usize) -> List<T> {
        let mut items = self.items.clone();
        items.truncate(self.taken.saturating_add(count));
        List { items, taken: self.taken }
    }

    pub fn push_back(&mut self, item: T) {
        self.items.push(item);
    }
}

impl<T: Clone> List<T> {
    pub fn pop_front(&mut self) -> Option<T> {
        let item = self.get(0)?.clone();
        self.taken += 1;
        if self.is_empty() {
            *self = List::new();
        }
        Some(item)
    }
}

pub struct Iter<'a, T> {
    list: &'a List<T>,
    from: usize,
    to: usize,
}

impl<'a, T> Iterator for Iter<'a, T> {
    type Item = &'a T;

    fn next(&mut self) -> Option<&'a T> {
        self.nth(0)
    }

    fn nth(&mut self, count: usize) -> Option<&'a T> {
        let index = self.from.saturating_add(count);
        self.from = self.to.min(index.saturating_add(1));
        if index < self.to { self.list.get(index) } else { None }
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.to - self.from, Some(self.to - self.from))
    }
}

impl<T> DoubleEndedIterator for Iter<'_, T> {
    fn next_back(&mut self) -> Option<Self::Item> {
        if self.from == self.to {
            return None;
        }
        self.to -= 1;
        self.list.get(self.to)
    }
}

impl<T> ExactSizeIterator for Iter<'_, T> {}

impl<'a, T> IntoIterator for &'a List<T> {
    type Item = &'a T;
    type IntoIter = Iter<'a, T>;

    fn into_iter(self) -> Iter<'a, T> {
        self.iter()
    }
}

impl<T> FromIterator<T> for List<T> {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> List<T> {
        let mut list = List::new();
        for item in items {
            list.push_back(item);
        }
        list
    }
}

impl<T> Clone for List<T> {
    fn clone(&self) -> List<T> {
        List { items: self.items.clone(), taken: self.taken }
    }
}

impl<T> Default for List<T> {
    fn default() -> List<T> {
        List::new()
    }
}

impl<T: PartialEq> PartialEq for List<T> {
    fn eq(&self, other: &List<T>) -> bool {
        self.len() == other.len() && self.items.ends_like(&other.items, self.len())
    }
}

impl<T: Eq> Eq for List<T> {}

impl<T: Hash> Hash for List<T> {
    fn hash<H: Hasher>(&self, to: &mut H) {
        for item in self {
            item.hash(to);
        }
    }
}

impl<T: fmt::Debug> fmt::Debug for List<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut list = f.debug_list();
        for item in self {
            list.entry(item);
        }
        list.finish()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::VecDeque;

    use super::*;

    #[test]
    fn it_does_what_the_library_s_queue_does_and_copies_stay_as_they_were() {
        let (mut list, mut expected) = (List::new(), VecDeque::new());
        let mut copies = Vec::new();
        let mut state = 7_u32;
        for turn in 0..2_000_u32 {
            state = state.wrapping_mul(1_103_515_245).wrapping_add(12_345);
            // Alternate between filling and draining the list.
            if (state >> 16) % 100 < if turn / 100 % 2 == 0 { 70 } else { 20 } {
                list.push_back(turn);
                expected.push_back(turn);
            } else {
                assert_eq!(list.pop_front(), expected.pop_front());
            }
            assert_eq!((list.len(), list.is_empty()), (expected.len(), expected.is_empty()));
            assert_eq!(
                (list.get(0), list.get(3), list.last()),
                (expected.front(), expected.get(3), expected.back())
            );
            if turn % 24 == 0 {
                copies.push((list.clone(), expected.clone()));
            }
        }
        for (copy, expected) in copies {
            assert_eq!(format!("{copy:?}"), format!("{expected:?}"));
            assert!(copy.iter().eq(&expected) && copy.iter().rev().eq(expected.iter().rev()));
            assert!(copy.iter().skip(5).eq(expected.iter().skip(5)));
            assert!(copy.beginning(5).iter().eq(expected.iter().take(5)));
        }
    }

    #[test]
    fn lists_are_equal_that_hold_the_same() {
        let (mut one, other): (List<u8>, List<u8>) = (List::from_iter([1, 2, 3]), List::from_iter([2, 3]));
        assert_ne!(one, other);
        one.pop_front();
        assert_eq!(one, other);
        assert_ne!(one, List::from_iter([2, 4]));
    }
}
