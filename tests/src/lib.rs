//! Shared helpers for the end-to-end tests: random scenarios, faults and edits, and a checker for the light-cone law.
//! Start with `random.rs`.

pub mod law;
pub mod models;
pub mod random;
pub mod run;
