//! The integration tests share one binary, which is linked once. `damaged.rs` stands apart, because it replaces the allocator.

#![allow(clippy::unwrap_used)]

mod assumptions;
mod availability;
mod linear;
mod maelstrom;
mod memory;
mod notations;
mod read;
mod runs;
mod transactions;
mod values;
