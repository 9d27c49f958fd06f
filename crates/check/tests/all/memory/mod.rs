//! Tests the `memory` checkers against external verdicts and brute-force definitions.

mod definitions;
mod files;
mod map;
mod random;
mod stories;
