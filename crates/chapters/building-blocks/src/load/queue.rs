//! A request queue that serves in FIFO, LIFO or deadline order.

use lightcone_sim::Ns;
use serde::Deserialize;

use super::chunked::Chunked;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Order {
    Fifo,
    Lifo,
    /// Earliest deadline first.
    Deadline,
}

/// A queue of waiting requests. The head is the oldest request or, with [`Order::Deadline`], the one with the earliest
/// deadline.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Queue<T> {
    order: Order,
    items: Chunked<(Ns, u64), T>,
    arrivals: u64,
}

impl<T: Clone> Queue<T> {
    pub fn new(order: Order) -> Queue<T> {
        Queue { order, items: Chunked::default(), arrivals: 0 }
    }

    pub fn len(&self) -> usize {
        self.items.len()
    }

    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.items.iter().map(|item| &item.1)
    }

    pub fn push(&mut self, item: T, deadline: Ns) {
        self.arrivals += 1;
        let urgency = if self.order == Order::Deadline { deadline } else { Ns::ZERO };
        self.items.insert((urgency, self.arrivals), item);
    }

    pub fn pop(&mut self) -> Option<T> {
        if self.order == Order::Lifo { self.items.pop_last().map(|item| item.1) } else { self.shed() }
    }

    pub fn shed(&mut self) -> Option<T> {
        self.items.pop_first().map(|item| item.1)
    }
}
