//! Chapter 8: services under load. One configurable protocol simulates tiers of servers with queues, timeouts, retries,
//! load balancing and rollouts. Read `services/mod.rs` first, and `services/description.rs` for the settings.
//!
//! This crate is internal to Lightcone: its names can change in any release.

pub mod services;

lightcone_building_blocks::chapter! {
    run_services: services::Services,
}

pub const CHAPTER: &str = "Production";
