//! Sorting, and maps and sets that are sorted vectors.
//!
//! An insertion at the end of a map costs little; one in the middle moves all that is behind it, so a large map whose keys
//! come out of order is better collected and sorted once.
//!
//! Measured with wrappers over `BTreeMap` and `BTreeSet` instead, on the engine, the explorer, the kit, Raft and Multi-Paxos at
//! `opt-level` 2: the build takes about 1.4 times as long and gives 1.12 times the code. Runs take the same instructions, within 2 %.

mod iter;
mod map;
mod order;
mod serialize;
mod set;
#[cfg(test)]
mod tests;

pub use iter::Pairs;
pub use map::Map;
pub use order::{sort, sort_by, sort_by_key};
pub use set::Set;

/// `Vec::push`, written as the insertion that every map and set has compiled anyway.
fn append<T>(items: &mut Vec<T>, item: T) {
    items.insert(items.len(), item);
}

/// `to_vec`. For items that own something, a plain loop compiles to a third as much.
fn copy<T: Clone>(mut items: &[T]) -> Vec<T> {
    if const { !std::mem::needs_drop::<T>() } {
        return items.to_vec();
    }
    let mut copies = Vec::with_capacity(items.len());
    while let [item, rest @ ..] = items {
        append(&mut copies, item.clone());
        items = rest;
    }
    copies
}
