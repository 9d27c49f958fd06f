//! Chapter 6: scale and common systems.

pub mod cache;
mod captions;
mod compat;
pub mod failover;
pub mod index;
pub mod kafka;
pub mod locks;
pub mod mesi;
pub mod queue;
pub mod tally;
pub mod tso;
pub mod windows;

lightcone_kit::chapter! {
    run_mesi: mesi::Mesi => explored,
    run_tso: tso::Tso => explored,
    run_locks: locks::Locks => explored,
    run_windows: windows::Windows => explored,
    run_failover: failover::Failover => explored,
    run_index: index::Index => explored,
    run_cache: cache::Cache => explored,
    run_queue: queue::Queue => explored,
    run_kafka: kafka::Kafka => explored,
}

/// The chapter under which its protocols are offered.
pub const CHAPTER: &str = "Scale and common systems";
