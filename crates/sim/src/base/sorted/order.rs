//! Sorting. It works on the places of items, so it is compiled once for all types.

use std::cmp::Ordering;

/// Sorts in the natural order. What is equal keeps its order.
pub fn sort<T: Ord>(items: &mut [T]) {
    sort_by(items, |one, other| one < other);
}

/// Sorts by a key. What has the same key keeps its order.
pub fn sort_by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    sort_by(items, |one, other| key(one) < key(other));
}

/// Sorts by what is less. What is equal keeps its order.
pub fn sort_by<T>(items: &mut [T], less: impl Fn(&T, &T) -> bool) {
    if items.len() < 2 {
        return;
    }
    let places = order(items.len(), &|one, other| less(&items[one], &items[other]));
    settle(places, &mut |one, other| items.swap(one, other));
}

/// The places of so many things in their order. The library's sort is compiled here, once.
fn order(count: usize, less: &dyn Fn(usize, usize) -> bool) -> Vec<usize> {
    let mut places: Vec<usize> = (0..count).collect();
    places
        .sort_by(|&one, &other| if less(one, other) { Ordering::Less } else { less(other, one).cmp(&false) });
    places
}

/// The items of a map or a set, as [`sort_unique`] sees them.
pub(super) trait Sortable {
    fn less(&self, one: usize, other: usize) -> bool;
    fn swap(&mut self, one: usize, other: usize);
}

/// Sorts, with repeats at the end, and returns how many items come before those. Of equal items, the last is no repeat.
pub(super) fn sort_unique(items: &mut dyn Sortable, count: usize) -> usize {
    let mut places = order(count, &|one, other| items.less(one, other));
    let mut unique = 0;
    for next in 0..count {
        if next + 1 == count || items.less(places[next], places[next + 1]) {
            places.swap(unique, next);
            unique += 1;
        }
    }
    settle(places, &mut |one, other| items.swap(one, other));
    unique
}

/// Moves what stands at these places to the front, in their order.
fn settle(mut places: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
    for start in 0..places.len() {
        let mut here = start;
        loop {
            let from = std::mem::replace(&mut places[here], here);
            if from == start {
                break;
            }
            swap(here, from);
            here = from;
        }
    }
}
