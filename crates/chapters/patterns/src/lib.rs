//! Chapter 7: design patterns, such as recovery, reconciliation, sharding, unique ids and migration. Each pattern is a
//! protocol in its own module. Read `calls.rs` first, for the client code that they share, and then `enactors.rs`, a
//! short example.
//!
//! This crate is internal to Lightcone: its names can change in any release.

pub mod calls;
pub mod enactors;
pub mod ids;
pub mod immutable;
pub mod migration;
mod parts;
pub mod reconcile;
pub mod recovery;
pub mod restore;
pub mod sharding;

lightcone_building_blocks::chapter! {
    run_recovery: recovery::Recovery => explored,
    run_reconcile: reconcile::Reconcile => explored,
    run_enactors: enactors::Enactors => explored,
    run_restore: restore::Restore => explored,
    run_sharding: sharding::Sharding => explored,
    run_ids: ids::Ids => explored,
    run_immutable: immutable::Immutable => explored,
    run_migration: migration::Migration => explored,
}

pub const CHAPTER: &str = "Patterns";
