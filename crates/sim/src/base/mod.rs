//! Basic types: times, identifiers, deterministic randomness, hashes and sorted collections.

pub mod chance;
pub mod decimal;
pub mod hash;
pub mod ids;
pub mod pauses;
pub mod sorted;
pub(crate) mod time;
