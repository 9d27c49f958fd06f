//! Chapter 3: protocols that need no agreement.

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

use lightcone_sim::ids::NodeId;

use crate::words::JoinOr;

/// Nodes for a reader.
fn names<'a>(nodes: impl IntoIterator<Item = &'a NodeId>) -> String {
    nodes.into_iter().join_or(", ", "nobody")
}
