//! Chapter 6: scale and common systems. Small models of systems that engineers run every day: a look-aside cache, a
//! message queue, Kafka, a lock service, failover, a search index, stream windows, and a processor's caches and store
//! buffers. Each protocol has its own module. Start with `cache/mod.rs`.
//!
//! This crate is internal to Lightcone: its names can change in any release.

pub mod cache;
mod captions;
pub mod failover;
pub mod index;
pub mod kafka;
pub mod locks;
pub mod mesi;
pub mod queue;
pub mod tally;
pub mod tso;
pub mod windows;

lightcone_building_blocks::chapter! {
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

pub const CHAPTER: &str = "Scale and common systems";
