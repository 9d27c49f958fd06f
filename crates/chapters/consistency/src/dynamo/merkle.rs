//! Merkle trees: two servers find the keys in which they differ, and send no others (§4.7).
//!
//! Each range of keys has a tree of its own. A leaf has the hash of its keys with their versions, and every other place the hash
//! of its children. Two servers compare the roots of the ranges that both keep. Below a place with equal hashes all is equal, so
//! they go down only where the hashes differ.
//!
//! A server builds its trees when it compares them. Dynamo keeps them up to date instead, which changes its work but no message.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_kit::digest::Digest;
use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::Map;

use super::coordinator::ring;
use super::{Stamp, Written};

/// How many children a place has that is no leaf.
const CHILDREN: u64 = 8;
/// How many levels there are below a root: 64 leaves.
const DEPTH: u8 = 2;

/// A place in the tree of a range.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Place {
    /// The first server of the range's preference list.
    pub range: NodeId,
    /// How far it is below the root.
    pub depth: u8,
    /// Which one of this depth it is.
    pub number: u64,
}

impl Place {
    /// The leaf of a key.
    pub fn of(key: &str, servers: usize) -> Place {
        let range = ring(key, servers).next().unwrap_or(NodeId::server(0));
        Place { range, depth: DEPTH, number: Digest::default().text(key).0 % CHILDREN.pow(DEPTH.into()) }
    }

    /// Whether keys stand here, and no children.
    pub fn is_leaf(self) -> bool {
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

/// The trees of a server.
#[derive(Debug)]
pub struct Trees(Map<Place, Digest>);

impl Trees {
    /// The trees of all keys in a store.
    pub fn of(store: &Map<EcoString, Written>, servers: usize) -> Trees {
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

    /// The hash of a place; 0 if there is nothing below it.
    pub fn hash(&self, place: Place) -> Digest {
        self.0.get(&place).copied().unwrap_or_default()
    }

    /// The roots of the ranges that both of these servers keep.
    pub fn roots(&self, one: NodeId, other: NodeId, n: u16, servers: usize) -> Vec<(Place, Digest)> {
        let count = servers as u16;
        let keeps = |range: u16, node: NodeId| (node.number() + count - range) % count < n;
        let common = (0..count).filter(|&range| keeps(range, one) && keeps(range, other));
        let root = |range| Place { range: NodeId::server(range), depth: 0, number: 0 };
        common.map(root).map(|place| (place, self.hash(place))).collect_vec()
    }

    /// Where these hashes of another server differ: the places one level further down, with the hashes here; and the leaves.
    pub fn differences(&self, theirs: &[(Place, Digest)]) -> (Vec<(Place, Digest)>, Vec<Place>) {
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

    /// The leaves in which two stores differ, found as two servers find them, and how many hashes they compared.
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
