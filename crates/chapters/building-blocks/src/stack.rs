//! A persistent random-access stack, which stores the replicated log.
//!
//! Myers, "An Applicative Random-Access Stack" (Information Processing Letters 17, 1983): each item points to the one
//! below and to one further down, chosen so that any index is reached in logarithmic time. A push allocates one small
//! item and copies nothing. A clone increments a reference count.
//!
//! Measured against library types at `opt-level` 2: a Raft run of 50,000 events takes 1.14 times the instructions with
//! `imbl::Vector`, and 1.19 times with `rpds::Vector`. A Multi-Paxos run takes 1.03 and 1.05 times.

use std::fmt;
use std::sync::Arc;

/// A persistent stack: clones share their common items.
pub struct Stack<T>(Option<Arc<Item<T>>>);

struct Item<T> {
    value: T,
    /// The number of items up to and including this one.
    height: usize,
    below: Option<Arc<Item<T>>>,
    /// A skip pointer to an item further down; `None` points below the bottom item.
    jump: Option<Arc<Item<T>>>,
}

fn height<T>(item: &Option<Arc<Item<T>>>) -> usize {
    match item {
        Some(item) => item.height,
        None => 0,
    }
}

fn share<T>(item: &Option<Arc<Item<T>>>) -> Option<Arc<Item<T>>> {
    item.clone()
}

impl<T> Stack<T> {
    pub fn height(&self) -> usize {
        height(&self.0)
    }

    pub fn last(&self) -> Option<&T> {
        Some(&self.0.as_ref()?.value)
    }

    /// Returns the item at an index counted from the bottom, in time logarithmic in its depth.
    pub fn get(&self, index: usize) -> Option<&T> {
        let mut item = self.0.as_ref()?;
        if item.height <= index {
            return None;
        }
        while item.height != index + 1 {
            item = item.above(index)?;
        }
        Some(&item.value)
    }

    /// Returns the items in `from..to`. Costs one [`Stack::get`] plus one step per item.
    pub fn span(&self, from: usize, to: usize) -> Vec<&T> {
        self.map_span(from, to, |value| value)
    }

    pub(crate) fn map_span<'a, U>(&'a self, from: usize, to: usize, map: impl Fn(&'a T) -> U) -> Vec<U> {
        let count = to.min(self.height()).saturating_sub(from);
        if count == 0 {
            return Vec::new();
        }
        let mut item = self.0.as_ref();
        while let Some(above) = item.filter(|item| item.height > from + count) {
            item = above.above(from + count - 1);
        }
        let mut items = Vec::with_capacity(count);
        while let Some(next) = item.filter(|_| items.len() < count) {
            items.push(map(&next.value));
            item = next.below.as_ref();
        }
        items.reverse();
        items
    }

    pub fn push(&mut self, value: T) {
        let (height, jump) = (self.height() + 1, share(self.next_jump()));
        self.0 = Some(Arc::new(Item { value, height, below: self.0.take(), jump }));
    }

    /// The skip pointer for the next item pushed. Two consecutive jumps of equal length merge into one.
    fn next_jump(&self) -> &Option<Arc<Item<T>>> {
        let Some(top) = &self.0 else { return &self.0 };
        let Some(middle) = &top.jump else { return &self.0 };
        if top.height - middle.height == middle.height - height(&middle.jump) {
            &middle.jump
        } else {
            &self.0
        }
    }

    pub(crate) fn truncate(&mut self, len: usize) {
        while let Some(item) = self.0.as_ref().filter(|item| item.height > len) {
            let next = item.above(len.saturating_sub(1)).filter(|_| len > 0).cloned();
            *self = Stack(next);
        }
    }
}

impl<T: PartialEq> Stack<T> {
    /// Whether the top `count` items of both stacks are equal.
    pub(crate) fn ends_like(&self, other: &Stack<T>, count: usize) -> bool {
        let (mut one, mut two) = (&self.0, &other.0);
        for _ in 0..count {
            let (Some(mine), Some(theirs)) = (one, two) else { return false };
            if Arc::ptr_eq(mine, theirs) {
                return true;
            }
            if mine.value != theirs.value {
                return false;
            }
            (one, two) = (&mine.below, &theirs.below);
        }
        true
    }
}

impl<T> Item<T> {
    /// Takes one step down towards index `index`: by the skip pointer, unless that overshoots.
    fn above(&self, index: usize) -> Option<&Arc<Item<T>>> {
        match &self.jump {
            Some(jump) if jump.height > index => Some(jump),
            _ => self.below.as_ref(),
        }
    }
}

impl<T> Drop for Stack<T> {
    /// Drops items in a loop, because the default drop would recurse once per item.
    fn drop(&mut self) {
        let mut top = self.0.take();
        while let Some(item) = top.and_then(Arc::into_inner) {
            top = item.below;
        }
    }
}

impl<T> Clone for Stack<T> {
    fn clone(&self) -> Stack<T> {
        Stack(share(&self.0))
    }
}

impl<T> Default for Stack<T> {
    fn default() -> Stack<T> {
        Stack(None)
    }
}

impl<T: PartialEq> PartialEq for Stack<T> {
    fn eq(&self, other: &Stack<T>) -> bool {
        self.height() == other.height() && self.ends_like(other, self.height())
    }
}

impl<T: Eq> Eq for Stack<T> {}

impl<T: fmt::Debug> fmt::Debug for Stack<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries((0..self.height()).filter_map(|index| self.get(index))).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stack(items: impl IntoIterator<Item = u32>) -> Stack<u32> {
        let mut stack = Stack::default();
        items.into_iter().for_each(|item| stack.push(item));
        stack
    }

    #[test]
    fn every_index_is_found_and_none_beyond() {
        let stack = stack(0..1_000);
        assert_eq!((stack.height(), stack.last()), (1_000, Some(&999)));
        (0..1_000).for_each(|index| assert_eq!(stack.get(index), Some(&(index as u32))));
        assert_eq!(stack.get(1_000), None);
        assert_eq!(stack.get(usize::MAX), None);
        assert_eq!(Stack::<u32>::default().get(0), None);
    }

    #[test]
    fn a_span_is_what_its_places_hold() {
        let stack = stack(0..60);
        for from in 0..70 {
            for to in 0..70 {
                let places: Vec<&u32> = (from..to).filter_map(|index| stack.get(index)).collect();
                assert_eq!(stack.span(from, to), places);
            }
        }
        assert!(stack.span(0, usize::MAX).len() == 60 && stack.span(usize::MAX, 7).is_empty());
    }

    #[test]
    fn every_index_is_found_in_logarithmic_time() {
        let stack = stack(0..100_000);
        for index in (0..100_000).step_by(997) {
            let mut item = stack.0.as_ref().unwrap();
            let mut steps = 0;
            while item.height != index + 1 {
                (item, steps) = (item.above(index).unwrap(), steps + 1);
            }
            assert!(steps <= 3 * 17, "{steps} steps to place {index}");
        }
    }

    #[test]
    fn a_copy_keeps_what_the_other_loses_and_gains() {
        for len in 0..40 {
            let old = stack(0..40);
            let mut new = old.clone();
            new.truncate(len);
            assert_eq!(new, stack(0..len as u32));
            new.push(7);
            assert_eq!((new.height(), new.last()), (len + 1, Some(&7)));
            assert_eq!(old, stack(0..40));
            assert_ne!(new, old);
        }
    }

    #[test]
    fn a_high_stack_is_dropped_and_cut_without_deep_calls() {
        let mut high = stack(0..1_000_000);
        let copy = high.clone();
        high.truncate(1);
        assert_eq!(high, stack([0]));
        drop(copy);
        let mut alone = stack(0..1_000_000);
        alone.truncate(0);
        assert_eq!(alone.height(), 0);
    }

    #[test]
    fn stacks_print_from_the_bottom() {
        assert_eq!(format!("{:?}", stack(1..4)), "[1, 2, 3]");
    }
}
