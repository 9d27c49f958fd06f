//! Four rules that assign keys to stores, as pure functions.

use std::cmp::Reverse;

use itertools::Itertools;
use lightcone_building_blocks::digest::Digest;
use lightcone_sim::NodeId;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Placement {
    /// The key's hash, modulo the number of stores.
    Modulo,
    /// Consistent hashing: the store with the next point on a ring of hashes (Karger et al., 1997).
    #[default]
    Ring,
    /// The store with the highest hash of key and store (Thaler and Ravishankar, 1998).
    Rendezvous,
    /// Each store has a range of keys. A store that joins takes half of the largest range.
    Ranges,
}

fn hash(of: &str, one: u64, other: u64) -> u64 {
    Digest::default().text(of).word(one).word(other).0
}

pub(super) fn key_hash(key: u32) -> u64 {
    hash("key", key.into(), 0)
}

/// The stores' points on the ring, sorted by hash.
pub(super) fn ring(points: u32, members: &[NodeId]) -> Vec<(u64, NodeId)> {
    let point = |(&store, point): (&NodeId, u32)| (hash("point", store.number().into(), point.into()), store);
    members.iter().cartesian_product(0..points).map(point).sorted().collect()
}

impl Placement {
    /// Returns the owners of the keys `1..=keys`. `members` must not be empty. `before` holds the previous owners, if
    /// any.
    pub fn owners(self, keys: u32, points: u32, members: &[NodeId], before: &[NodeId]) -> Vec<NodeId> {
        let hashes = (1..=keys).map(key_hash);
        match self {
            Placement::Modulo => hashes.map(|key| members[(key % members.len() as u64) as usize]).collect(),
            Placement::Ring => {
                let ring = ring(points, members);
                hashes.map(|key| ring[ring.partition_point(|(at, _)| *at < key) % ring.len()].1).collect()
            }
            Placement::Rendezvous => {
                let best = |key| members.iter().max_by_key(|store| hash("pair", key, store.number().into()));
                hashes.filter_map(best).copied().collect()
            }
            Placement::Ranges if before.is_empty() => {
                (0..keys as usize).map(|index| members[index * members.len() / keys as usize]).collect()
            }
            Placement::Ranges => split_and_merge(members, before.to_vec()),
        }
    }
}

/// Gives the range of a store that has left to its neighbour, and half of the largest range to a store that has none.
fn split_and_merge(members: &[NodeId], mut owners: Vec<NodeId>) -> Vec<NodeId> {
    let mut neighbour = owners.iter().copied().find(|owner| members.contains(owner)).unwrap_or(members[0]);
    for owner in &mut owners {
        if members.contains(owner) {
            neighbour = *owner;
        }
        *owner = neighbour;
    }
    for &member in members {
        let ranges = owners.chunk_by_mut(|one, next| one == next).collect_vec();
        if ranges.iter().all(|range| range[0] != member)
            && let Some(largest) = ranges.into_iter().min_by_key(|range| Reverse(range.len()))
        {
            let half = largest.len().div_ceil(2);
            largest[half..].fill(member);
        }
    }
    owners
}
