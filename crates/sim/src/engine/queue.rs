//! The event queue, least key first.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// A priority queue in two parts. Items known at the start are sorted once, and only later ones go through the heap.
/// Otherwise a long script would deepen the heap and slow down every message.
pub(super) struct Queue<T> {
    /// The items known at the start, sorted so that the earliest is last.
    planned: Vec<Reverse<T>>,
    added: BinaryHeap<Reverse<T>>,
    /// The heap's size after the last [`Queue::retain`].
    retained: usize,
}

impl<T: Copy + Ord> Queue<T> {
    pub fn new() -> Queue<T> {
        Queue { planned: Vec::new(), added: BinaryHeap::new(), retained: 0 }
    }

    pub fn push(&mut self, item: T) {
        self.added.push(Reverse(item));
    }

    /// Moves all items from the heap into the sorted vector.
    pub fn plan(&mut self) {
        self.added.extend(self.planned.drain(..));
        self.planned = std::mem::take(&mut self.added).into_sorted_vec();
    }

    pub fn least(&self) -> Option<T> {
        self.planned.last().max(self.added.peek()).map(|&Reverse(item)| item)
    }

    pub fn pop_if(&mut self, is_due: impl FnOnce(T) -> bool) -> Option<T> {
        let (planned, added) = (self.planned.last(), self.added.peek());
        // With `Reverse`, the earlier item compares greater, and `None` is less than any item.
        let is_planned = planned > added;
        let &Reverse(least) = if is_planned { planned } else { added }?;
        if !is_due(least) {
            return None;
        }
        let popped = if is_planned { self.planned.pop() } else { self.added.pop() };
        popped.map(|Reverse(item)| item)
    }

    /// Whether the heap has more than doubled since the last [`Queue::retain`], so that another one is worth its cost.
    pub fn has_grown(&self) -> bool {
        self.added.len() > 2 * self.retained + 16
    }

    /// Filters the items in the heap. Those in the sorted vector `planned` are not affected.
    pub fn retain(&mut self, keeps: impl Fn(T) -> bool) {
        self.added.retain(|&Reverse(item)| keeps(item));
        self.retained = self.added.len();
    }

    pub fn iter(&self) -> impl Iterator<Item = T> + '_ {
        self.planned.iter().chain(&self.added).map(|&Reverse(item)| item)
    }

    pub fn clear(&mut self) {
        self.planned.clear();
        self.added.clear();
    }
}
