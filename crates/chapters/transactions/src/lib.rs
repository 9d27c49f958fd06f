//! Chapter 5: distributed transactions. This crate has the commit protocols (2PC, 3PC), sagas, and models of databases
//! such as Percolator, Spanner, CockroachDB and Calvin. `groups`, `program`, `runner` and `versions` hold code that the
//! databases share. Start with `two_phase_commit/mod.rs`.
//!
//! This crate is internal to Lightcone: its names can change in any release.

pub mod calvin;
pub mod cerberus;
pub mod cockroach;
pub mod global_group;
pub mod groups;
pub mod percolator;
pub mod program;
mod runner;
pub mod saga;
pub mod shards;
pub mod single_writer;
pub mod spanner;
pub mod three_phase_commit;
pub mod two_phase_commit;
pub mod versions;

mod phases;
mod pictures;
mod snapshots;

lightcone_building_blocks::chapter! {
    run_2pc + connections: two_phase_commit::TwoPhaseCommit => explored,
    run_3pc: three_phase_commit::ThreePhaseCommit => explored,
    run_single_writer: single_writer::SingleWriter => explored,
    run_percolator: percolator::Percolator => explored,
    run_saga: saga::Saga => explored,
    run_shards: shards::Shards => explored,
    run_global_group: global_group::GlobalGroup,
    run_spanner: spanner::Spanner => explored,
    run_cockroach: cockroach::Cockroach => explored,
    run_calvin: calvin::Calvin => explored,
    run_cerberus: cerberus::Cerberus => explored,
}
