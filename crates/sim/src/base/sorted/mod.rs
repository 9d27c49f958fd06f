//! Sorting, and maps and sets that are sorted vectors.
//!
//! Inserting at the end of a map is cheap, but inserting in the middle shifts all later entries. So a large map whose
//! keys come out of order is better collected and sorted once.
//!
//! The alternative, wrappers over `BTreeMap` and `BTreeSet`, makes the build take about 1.4 times as long and produce
//! 1.12 times as much code. Runs execute the same number of instructions, within 2 %. This was measured on the engine,
//! the explorer, the building blocks, Raft and Multi-Paxos at `opt-level` 2.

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

/// Like `Vec::push`, but reuses `Vec::insert`, which is already instantiated for every map and set.
fn append<T>(items: &mut Vec<T>, item: T) {
    items.insert(items.len(), item);
}

/// Equivalent to `to_vec`. For items that need dropping, a plain loop compiles to a third of the code.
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
