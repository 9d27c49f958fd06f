#![allow(clippy::unwrap_used)]

mod common;
mod enactors;
mod ids;
mod immutable;
mod migration;
mod promises;
mod reconcile;
mod recovery;
mod restore;
mod sharding;
