#![allow(clippy::unwrap_used)]

mod calvin;
mod cerberus;
mod cockroach;
mod global_group;
mod percolator;
mod pictures;
mod saga;
mod shards;
mod single_writer;
mod spanner;
mod three_phase_commit;
mod two_phase_commit;
