//! Chapter 3: protocols that avoid consensus, such as broadcast, gossip, failure detection and CRDTs. Each protocol has
//! its own module. Read `gossip` first: it is the shortest.
//!
//! This crate is internal to Lightcone: its names can change in any release.

pub mod broadcast;
pub mod calm;
pub mod crdt;
pub mod epidemic;
pub mod gossip;
pub mod plumtree;
pub mod push_sum;
pub mod ramp;
pub mod received;
pub mod swim;

use lightcone_building_blocks::words::JoinOr;
use lightcone_sim::NodeId;

lightcone_building_blocks::chapter! {
    run_gossip: gossip::Gossip,
    run_broadcast: broadcast::Broadcast => explored,
    run_epidemic: epidemic::Epidemic => explored,
    run_plumtree: plumtree::Plumtree => explored,
    run_push_sum: push_sum::PushSum,
    run_swim: swim::Swim => explored,
    run_crdt: crdt::Crdt => explored,
    run_ramp: ramp::Ramp => explored,
    run_calm: calm::Calm => explored,
}

fn names<'a>(nodes: impl IntoIterator<Item = &'a NodeId>) -> String {
    nodes.into_iter().join_or(", ", "nobody")
}
