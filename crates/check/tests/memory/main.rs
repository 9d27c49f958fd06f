//! Tests the `memory` checkers against external verdicts and brute-force definitions.

#![allow(clippy::unwrap_used)]

mod definitions;
mod files;
mod map;
mod random;
mod stories;
