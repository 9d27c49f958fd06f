//! Shared end-to-end test helpers: random scenarios, random faults, random edits, whole runs, and the light-cone law.

pub mod law;
pub mod models;
pub mod random;
pub mod run;
