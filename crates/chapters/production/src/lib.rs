//! Chapter 8: services under load. One configurable protocol simulates tiers of servers with queues, timeouts, retries,
//! load balancing and rollouts. Read `services/mod.rs` first, and `services/description.rs` for the settings.

pub mod services;

lightcone_building_blocks::chapter! {
    run_services: services::Services,
}

pub const CHAPTER: &str = "Production";
