//! Stable sorting through a vector of indices, so that the algorithm is compiled once for all types.

use std::cmp::Ordering;

/// Stable sort.
pub fn sort<T: Ord>(items: &mut [T]) {
    sort_by(items, |one, other| one < other);
}

/// Stable sort by a key.
pub fn sort_by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    sort_by(items, |one, other| key(one) < key(other));
}

/// Stable sort by a less-than predicate.
pub fn sort_by<T>(items: &mut [T], less: impl Fn(&T, &T) -> bool) {
    if items.len() < 2 {
        return;
    }
    let places = sorted_indices(items.len(), &|one, other| less(&items[one], &items[other]));
    apply_permutation(places, &mut |one, other| items.swap(one, other));
}

/// Returns the indices `0..count` in sorted order. Not generic, so the standard sort is compiled once.
fn sorted_indices(count: usize, less: &dyn Fn(usize, usize) -> bool) -> Vec<usize> {
    let mut places: Vec<usize> = (0..count).collect();
    places
        .sort_by(|&one, &other| if less(one, other) { Ordering::Less } else { less(other, one).cmp(&false) });
    places
}

pub(super) trait Sortable {
    fn less(&self, one: usize, other: usize) -> bool;
    fn swap(&mut self, one: usize, other: usize);
}

/// Sorts the items, moves duplicates to the end, and returns the number of unique items. Of equal items, the last is
/// kept.
pub(super) fn sort_unique(items: &mut dyn Sortable, count: usize) -> usize {
    let mut places = sorted_indices(count, &|one, other| items.less(one, other));
    let mut unique = 0;
    for next in 0..count {
        if next + 1 == count || items.less(places[next], places[next + 1]) {
            places.swap(unique, next);
            unique += 1;
        }
    }
    apply_permutation(places, &mut |one, other| items.swap(one, other));
    unique
}

/// Applies a permutation: the item at `places[i]` moves to index `i`.
fn apply_permutation(mut places: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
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
