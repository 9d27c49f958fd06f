//! What is still to happen in a run, least first.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// A priority queue in two parts. A long script would make the heap deep, and every message would pay for that. So what is known
/// at the start is sorted once, and only what the run adds goes through the heap.
pub(super) struct Queue<T> {
    /// The least is last.
    planned: Vec<Reverse<T>>,
    added: BinaryHeap<Reverse<T>>,
    /// How many items the heap had after [`Queue::retain`].
    retained: usize,
}

impl<T: Copy + Ord> Queue<T> {
    pub fn new() -> Queue<T> {
        Queue { planned: Vec::new(), added: BinaryHeap::new(), retained: 0 }
    }

    pub fn push(&mut self, item: T) {
        self.added.push(Reverse(item));
    }

    /// Moves all that was pushed out of the heap.
    pub fn plan(&mut self) {
        self.added.extend(self.planned.drain(..));
        self.planned = std::mem::take(&mut self.added).into_sorted_vec();
    }

    /// Takes the least item, if it is due.
    pub fn pop_if(&mut self, is_due: impl FnOnce(T) -> bool) -> Option<T> {
        let (planned, added) = (self.planned.last(), self.added.peek());
        // Reversed, the greater one comes first, and `None` is less than both.
        let is_planned = planned > added;
        let &Reverse(least) = if is_planned { planned } else { added }?;
        if !is_due(least) {
            return None;
        }
        let popped = if is_planned { self.planned.pop() } else { self.added.pop() };
        popped.map(|Reverse(item)| item)
    }

    /// Whether the heap has grown enough to pay for another [`Queue::retain`].
    pub fn has_grown(&self) -> bool {
        self.added.len() > 2 * self.retained + 16
    }

    /// Drops the items of the heap that this does not keep.
    pub fn retain(&mut self, keeps: impl Fn(T) -> bool) {
        self.added.retain(|&Reverse(item)| keeps(item));
        self.retained = self.added.len();
    }

    /// All items, in no order.
    pub fn iter(&self) -> impl Iterator<Item = T> + '_ {
        self.planned.iter().chain(&self.added).map(|&Reverse(item)| item)
    }

    pub fn clear(&mut self) {
        self.planned.clear();
        self.added.clear();
    }
}
