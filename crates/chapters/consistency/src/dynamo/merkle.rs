//! Merkle trees, which let two servers find their differences without sending all data (§4.7).
//!
//! Each key range has its own tree. A leaf hashes its keys and versions, and an inner node hashes its children. Two
//! servers compare the roots of the ranges that they share, and descend only where the hashes differ.
//!
//! A server rebuilds its trees for each comparison. Dynamo maintains them incrementally, which saves work but sends the
//! same messages.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::digest::Digest;
use lightcone_sim::NodeId;
use lightcone_sim::sorted::Map;

use super::coordinator::ring;
use super::{Stamp, Written};

const CHILDREN: u64 = 8;
/// The number of levels below the root, giving 64 leaves.
const DEPTH: u8 = 2;

/// Identifies a node in a key range's Merkle tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Place {
    /// The first server of the range's preference list.
    pub range: NodeId,
    /// The root has depth 0.
    pub depth: u8,
    /// The index among the nodes at this depth.
    pub number: u64,
}

impl Place {
    pub(crate) fn of(key: &str, servers: usize) -> Place {
        let range = ring(key, servers).next().unwrap_or(NodeId::server(0));
        Place { range, depth: DEPTH, number: Digest::default().text(key).0 % CHILDREN.pow(DEPTH.into()) }
    }

    pub(crate) fn is_leaf(self) -> bool {
        self.depth == DEPTH
    }

    fn parent(self) -> Place {
        Place { depth: self.depth - 1, number: self.number / CHILDREN, ..self }
    }

    fn children(self) -> impl Iterator<Item = Place> {
        let first = self.number * CHILDREN;
        (first..first + CHILDREN).map(move |number| Place { depth: self.depth + 1, number, ..self })
    }
}

#[derive(Debug)]
pub struct Trees(Map<Place, Digest>);

impl Trees {
    pub(crate) fn of(store: &Map<EcoString, Written>, servers: usize) -> Trees {
        let mut hashes: Map<Place, Digest> = Map::new();
        for (key, Written { stamp: Stamp(time, _), value }) in store {
            let hash = hashes.or_default(Place::of(key, servers));
            *hash = hash.text(key).word(*time as u64).text(value);
        }
        for depth in (1..=DEPTH).rev() {
            let level = hashes
                .iter()
                .filter(|(place, _)| place.depth == depth)
                .map(|(p, hash)| (*p, *hash))
                .collect_vec();
            for (place, child) in level {
                let hash = hashes.or_default(place.parent());
                *hash = hash.word(place.number).word(child.0);
            }
        }
        Trees(hashes)
    }

    /// Returns a node's hash, or 0 for an empty subtree.
    pub fn hash(&self, place: Place) -> Digest {
        self.0.get(&place).copied().unwrap_or_default()
    }

    /// The roots of the ranges that both of these servers keep.
    pub(crate) fn roots(&self, one: NodeId, other: NodeId, n: u16, servers: usize) -> Vec<(Place, Digest)> {
        let count = servers as u16;
        let keeps = |range: u16, node: NodeId| (node.number() + count - range) % count < n;
        let common = (0..count).filter(|&range| keeps(range, one) && keeps(range, other));
        let root = |range| Place { range: NodeId::server(range), depth: 0, number: 0 };
        common.map(root).map(|place| (place, self.hash(place))).collect_vec()
    }

    /// Compares another server's hashes with ours. Returns a pair: our hashes for the children of each inner node that
    /// differs, and the leaves that differ.
    pub(crate) fn differences(&self, theirs: &[(Place, Digest)]) -> (Vec<(Place, Digest)>, Vec<Place>) {
        let differ =
            theirs.iter().filter(|(place, hash)| self.hash(*place) != *hash).map(|(place, _)| *place);
        let (leaves, others): (Vec<Place>, Vec<Place>) = differ.partition(|place| place.is_leaf());
        let below = others.into_iter().flat_map(Place::children).map(|place| (place, self.hash(place)));
        (below.collect_vec(), leaves)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lightcone_sim::ids::{OpId, OpSource};

    const SERVERS: usize = 5;

    fn store(count: u32, changed: Option<u32>) -> Map<EcoString, Written> {
        let key = |number: u32| {
            let id = OpId { client: NodeId::client(0), source: OpSource::Workload(number) };
            let time = if changed == Some(number) { 2 } else { 1 };
            (format!("key{number}").into(), Written { stamp: Stamp(time, id), value: "1".into() })
        };
        (0..count).map(key).collect()
    }

    /// Runs the comparison protocol. Returns the differing leaves and the number of hashes compared.
    fn compare(one: &Trees, other: &Trees) -> (Vec<Place>, usize) {
        let (mut leaves, mut compared) = (Vec::new(), 0);
        let mut hashes: Vec<_> = (0..SERVERS as u16)
            .flat_map(|range| {
                let node = NodeId::server(range);
                one.roots(node, node, 1, SERVERS)
            })
            .collect();
        for side in [other, one, other] {
            compared += hashes.len();
            let (below, found) = side.differences(&hashes);
            hashes = below;
            leaves.extend(found);
        }
        assert!(hashes.is_empty());
        (leaves, compared)
    }

    #[test]
    fn only_the_leaf_of_a_changed_key_differs() {
        let before = Trees::of(&store(1_000, None), SERVERS);
        assert_eq!(compare(&before, &before), (vec![], 5), "equal roots are enough");
        for changed in [0, 17, 999] {
            let after = Trees::of(&store(1_000, Some(changed)), SERVERS);
            let leaf = Place::of(&format!("key{changed}"), SERVERS);
            assert_eq!(compare(&before, &after), (vec![leaf], 5 + 8 + 8));
        }
        let missing = Trees::of(&store(999, None), SERVERS);
        assert_eq!(compare(&before, &missing).0, [Place::of("key999", SERVERS)]);
    }

    #[test]
    fn two_servers_compare_the_ranges_that_both_keep() {
        let trees = Trees::of(&Map::new(), SERVERS);
        let ranges = |one, other| {
            let roots = trees.roots(NodeId::server(one), NodeId::server(other), 3, SERVERS);
            roots.into_iter().map(|(place, _)| place.range.number()).collect::<Vec<_>>()
        };
        assert_eq!(ranges(0, 1), [0, 4]);
        assert_eq!(ranges(0, 2), [0]);
        assert_eq!(ranges(0, 3), [3]);
        assert_eq!(ranges(2, 2), [0, 1, 2]);
    }
}
