//! Chapter 1: nodes, networks and their faults. Each module is a small protocol that shows one idea, such as message
//! loss, synchronous rounds or Byzantine nodes. Read `counter.rs` first: it is the simplest stateful server.
//!
//! This crate is internal to Lightcone: its names can change in any release.

pub mod counter;
pub mod floodmin;
pub mod metrics;
pub mod oral;
pub mod ping;
pub mod processes;
pub mod stream;
pub mod transfer;
pub mod two_generals;

lightcone_building_blocks::chapter! {
    run_generals + connections: two_generals::TwoGenerals => explored,
    run_ping + connections: ping::Ping,
    run_floodmin: floodmin::FloodMin,
    run_oral: oral::Oral,
    run_transfer: transfer::Transfer,
    run_counter: counter::Counter,
    run_stream: stream::Stream,
    run_metrics: metrics::Metrics,
    run_processes: processes::Processes,
}
