//! Runs programs that were written for Maelstrom, judges them, and explains their failures.
//!
//! A node is a process that reads and writes JSON lines. Programs run in real time, so a run is a [`record::Record`]:
//! the seed fixes the workload and the faults, not the outcome. Start with `command.rs`, which runs a test (`run`) and
//! then reports the verdict (`judge`, `report`).
//!
//! This crate is internal to Lightcone: its names can change in any release.

pub mod command;
pub mod judge;
pub mod options;
pub mod record;
pub mod report;
#[cfg(unix)]
pub mod run;

mod flags;
mod numbers;
mod saved;
mod store;
