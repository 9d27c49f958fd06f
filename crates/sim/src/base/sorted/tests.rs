use std::collections::{BTreeMap, BTreeSet};
use std::hash::Hasher;

use super::*;
use crate::hash::PortableHasher;

fn random_numbers(seed: u64, count: usize, below: u64) -> Vec<u64> {
    let mut state = seed;
    let mut next = || {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (state >> 33) % below
    };
    (0..count).map(|_| next()).collect()
}

#[test]
fn it_sorts_as_the_standard_library_does() {
    for seed in 0..300 {
        let count = (seed % 60) as usize;
        let mut items: Vec<(u64, usize)> =
            random_numbers(seed, count, 1 + seed % 20).into_iter().zip(0..count).collect();
        let mut expected = items.clone();
        expected.sort_by_key(|item| item.0);
        sort_by_key(&mut items, |item| item.0);
        assert_eq!(items, expected, "stable, of seed {seed}");
        items.reverse();
        sort(&mut items);
        assert_eq!(items, expected);
    }
}

fn hash(value: &impl std::hash::Hash) -> u64 {
    let mut hasher = PortableHasher::default();
    value.hash(&mut hasher);
    hasher.finish()
}

#[test]
fn map_and_set_are_what_trees_are() {
    for seed in 0..100 {
        let (mut map, mut set) = (Map::new(), Set::new());
        let (mut tree_map, mut tree_set) = (BTreeMap::new(), BTreeSet::new());
        for (turn, key) in random_numbers(seed, 60, 25).into_iter().enumerate() {
            if turn % 4 == 3 {
                assert_eq!(map.remove(&key), tree_map.remove(&key));
                assert_eq!(set.remove(&key), tree_set.remove(&key));
            } else {
                assert_eq!(map.insert(key, turn), tree_map.insert(key, turn));
                assert_eq!(set.insert(key), tree_set.insert(key));
            }
            assert_eq!(map.get(&key), tree_map.get(&key));
            assert!(map.range(5..=key.max(5)).eq(tree_map.range(5..=key.max(5))));
            assert!(map.range(key..).eq(tree_map.range(key..)));
        }
        assert!(map.iter().eq(&tree_map) && set.iter().eq(&tree_set));
        assert_eq!((hash(&map), hash(&set)), (hash(&tree_map), hash(&tree_set)));
        assert_eq!(format!("{map:?} {set:?}"), format!("{tree_map:?} {tree_set:?}"));
    }
}

#[test]
fn of_two_with_the_same_key_the_later_counts() {
    let map: Map<u8, &str> = [(2, "a"), (1, "b"), (2, "c"), (1, "d"), (2, "e")].into_iter().collect();
    assert!(map.iter().eq([(&1, &"d"), (&2, &"e")]));
    assert!(Set::from([3, 1, 3]).iter().eq(&[1, 3]));
}

#[test]
fn a_map_iterates_as_a_tree_does() {
    let tree: BTreeMap<u64, String> =
        random_numbers(1, 20, 25).into_iter().map(|key| (key, key.to_string())).collect();
    let map: Map<u64, String> = tree.clone().into_iter().collect();
    assert!(map.clone().iter().rev().eq(tree.iter().rev()));
    assert!(map.keys().eq(tree.keys()) && map.values().eq(tree.values()));
    for least in 0..27 {
        let (mut ours, mut theirs) = (map.keys(), tree.keys());
        assert_eq!(ours.find(|key| **key >= least), theirs.find(|key| **key >= least));
        assert_eq!(ours.any(|key| key % 3 == 0), theirs.any(|key| key % 3 == 0));
        assert_eq!(ours.all(|key| key % 4 != 0), theirs.all(|key| key % 4 != 0));
        assert_eq!(ours.find_map(|key| key.checked_sub(15)), theirs.find_map(|key| key.checked_sub(15)));
        assert_eq!(ours.size_hint(), theirs.size_hint());
    }
}
