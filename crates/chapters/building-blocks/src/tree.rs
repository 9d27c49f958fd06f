//! Persistent maps and sets. Cloning must be cheap: a node's state is checkpointed every few steps, and may hold its
//! whole history.
//!
//! They are treaps (Seidel and Aragon, *Randomized Search Trees*, Algorithmica 16, 1996): search trees by key and heaps
//! by random rank, which keeps them shallow. An update copies only the path to the changed entry.
//!
//! Measured on Raft and Multi-Paxos at `opt-level` 2, the libraries cost about the same: `imbl::OrdMap` takes 0.95 to
//! 0.97 times the instructions and 1.02 times the code, `rpds::RedBlackTreeMap` 1.01 to 1.06 and 1.01 times. But both
//! need `K: Ord` to iterate, which [`TreeMap::iter`] does not, and `rpds` has no diff for [`TreeMap::news`].

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::mem::{replace, swap};
use std::sync::Arc;

/// A persistent sorted map: clones share their unchanged nodes.
pub struct TreeMap<K, V> {
    root: Link<K, V>,
    len: usize,
    /// The number of insertions so far. Ranks are derived from it, so the tree's shape is deterministic.
    inserted: u32,
}

type Link<K, V> = Option<Arc<Node<K, V>>>;

struct Node<K, V> {
    item: (K, V),
    /// The heap priority: at least that of both children.
    rank: u32,
    below: [Link<K, V>; 2],
}

fn rank(inserted: u32) -> u32 {
    let mixed = (inserted ^ inserted >> 16).wrapping_mul(0x7feb_352d);
    let mixed = (mixed ^ mixed >> 15).wrapping_mul(0x846c_a68b);
    mixed ^ mixed >> 16
}

fn new_node<K, V>(item: (K, V), rank: u32, below: [Link<K, V>; 2]) -> Arc<Node<K, V>> {
    Arc::new(Node { item, rank, below })
}

/// Returns the node for mutation, cloning it first if it is shared.
fn make_mut<K: Clone, V: Clone>(node: &mut Arc<Node<K, V>>) -> &mut Node<K, V> {
    if Arc::strong_count(node) > 1 {
        let Node { item, rank, below: [less, more] } = &**node;
        *node = new_node(item.clone(), *rank, [less.clone(), more.clone()]);
    }
    Arc::get_mut(node).expect("nobody else has this node")
}

/// Rotates the child on `side` above the node at `link`.
fn rotate_child_up<K: Clone, V: Clone>(link: &mut Link<K, V>, side: usize) {
    let Some(upper) = link else { return };
    let gap = &mut make_mut(upper).below[side];
    let Some(mut other) = gap.take() else { return };
    swap(gap, &mut make_mut(&mut other).below[1 - side]);
    swap(upper, &mut other);
    make_mut(upper).below[1 - side] = Some(other);
}

fn insert<K: Ord + Clone, V: Clone>(link: &mut Link<K, V>, item: (K, V), rank: u32) -> Option<V> {
    let Some(node) = link else {
        *link = Some(new_node(item, rank, [None, None]));
        return None;
    };
    let node = make_mut(node);
    let side = match item.0.cmp(&node.item.0) {
        Ordering::Less => 0,
        Ordering::Equal => return Some(replace(&mut node.item.1, item.1)),
        Ordering::Greater => 1,
    };
    let before = insert(&mut node.below[side], item, rank);
    if matches!(&node.below[side], Some(below) if below.rank > node.rank) {
        rotate_child_up(link, side);
    }
    before
}

/// Removes a key, which must be present.
fn remove<K: Ord + Clone, V: Clone>(link: &mut Link<K, V>, key: &K) -> Option<V> {
    let node = make_mut(link.as_mut()?);
    let side = match key.cmp(&node.item.0) {
        Ordering::Less => 0,
        Ordering::Greater => 1,
        Ordering::Equal => {
            // Rotate the node down until it is a leaf.
            let side = match &node.below {
                [None, None] => {
                    let value = node.item.1.clone();
                    *link = None;
                    return Some(value);
                }
                [Some(less), Some(more)] => usize::from(more.rank > less.rank),
                [less, _] => usize::from(less.is_none()),
            };
            rotate_child_up(link, side);
            return remove(&mut make_mut(link.as_mut()?).below[1 - side], key);
        }
    };
    remove(&mut node.below[side], key)
}

impl<K, V> TreeMap<K, V> {
    pub const fn new() -> TreeMap<K, V> {
        TreeMap { root: None, len: 0, inserted: 0 }
    }

    pub fn len(&self) -> usize {
        self.len
    }

    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub fn iter(&self) -> Iter<'_, K, V> {
        let mut iter = Iter { next: Vec::new() };
        iter.descend(&self.root);
        iter
    }

    pub fn keys(&self) -> impl Iterator<Item = &K> {
        self.iter().map(|item| item.0)
    }

    pub fn values(&self) -> impl Iterator<Item = &V> {
        self.iter().map(|item| item.1)
    }

    pub fn get_max(&self) -> Option<&(K, V)> {
        let mut node = self.root.as_ref()?;
        while let Some(more) = &node.below[1] {
            node = more;
        }
        Some(&node.item)
    }
}

impl<K: Ord, V> TreeMap<K, V> {
    fn node(&self, key: &K) -> Option<&Arc<Node<K, V>>> {
        let mut link = &self.root;
        while let Some(node) = link {
            link = match key.cmp(&node.item.0) {
                Ordering::Less => &node.below[0],
                Ordering::Equal => return Some(node),
                Ordering::Greater => &node.below[1],
            };
        }
        None
    }

    pub fn get(&self, key: &K) -> Option<&V> {
        self.node(key).map(|node| &node.item.1)
    }

    pub fn iter_from(&self, first: &K) -> Iter<'_, K, V> {
        let (mut iter, mut link) = (Iter { next: Vec::new() }, &self.root);
        while let Some(node) = link {
            let is_before = node.item.0 < *first;
            if !is_before {
                iter.next.push(node);
            }
            link = &node.below[usize::from(is_before)];
        }
        iter
    }

    pub fn contains_key(&self, key: &K) -> bool {
        self.get(key).is_some()
    }
}

impl<K: Ord, V: PartialEq> TreeMap<K, V> {
    /// Returns the entries added or changed since the clone `before`, in key order. Skips shared subtrees, so small
    /// changes are cheap.
    pub fn news(&self, before: &TreeMap<K, V>) -> Vec<(&K, &V)> {
        let mut news = Vec::new();
        add_news(&self.root, before, &mut news);
        news
    }
}

fn add_news<'a, K: Ord, V: PartialEq>(
    link: &'a Link<K, V>,
    before: &TreeMap<K, V>,
    news: &mut Vec<(&'a K, &'a V)>,
) {
    let Some(node) = link else { return };
    let known = before.node(&node.item.0);
    // A shared node means that its whole subtree is unchanged.
    if known.is_some_and(|known| Arc::ptr_eq(known, node)) {
        return;
    }
    add_news(&node.below[0], before, news);
    if known.is_none_or(|known| known.item.1 != node.item.1) {
        news.push((&node.item.0, &node.item.1));
    }
    add_news(&node.below[1], before, news);
}

impl<K: Ord + Clone, V: Clone> TreeMap<K, V> {
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        self.inserted = self.inserted.wrapping_add(1);
        let before = insert(&mut self.root, (key, value), rank(self.inserted));
        self.len += usize::from(before.is_none());
        before
    }

    pub fn remove(&mut self, key: &K) -> Option<V> {
        // Avoid copying the search path for a missing key.
        if !self.contains_key(key) {
            return None;
        }
        self.len -= 1;
        remove(&mut self.root, key)
    }
}

pub struct Iter<'a, K, V> {
    /// The stack of nodes whose item and right subtree are still to be visited.
    next: Vec<&'a Node<K, V>>,
}

impl<'a, K, V> Iter<'a, K, V> {
    fn descend(&mut self, mut link: &'a Link<K, V>) {
        while let Some(node) = link {
            self.next.push(node);
            link = &node.below[0];
        }
    }
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<(&'a K, &'a V)> {
        let node = self.next.pop()?;
        self.descend(&node.below[1]);
        Some((&node.item.0, &node.item.1))
    }
}

impl<'a, K, V> IntoIterator for &'a TreeMap<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;

    fn into_iter(self) -> Iter<'a, K, V> {
        self.iter()
    }
}

impl<K: Ord + Clone, V: Clone> FromIterator<(K, V)> for TreeMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(items: I) -> TreeMap<K, V> {
        let mut map = TreeMap::new();
        for (key, value) in items {
            map.insert(key, value);
        }
        map
    }
}

impl<K, V> Clone for TreeMap<K, V> {
    fn clone(&self) -> TreeMap<K, V> {
        TreeMap { root: self.root.clone(), len: self.len, inserted: self.inserted }
    }
}

impl<K, V> Default for TreeMap<K, V> {
    fn default() -> TreeMap<K, V> {
        TreeMap::new()
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for TreeMap<K, V> {
    fn eq(&self, other: &TreeMap<K, V>) -> bool {
        if self.len != other.len {
            return false;
        }
        if let (Some(one), Some(two)) = (&self.root, &other.root)
            && Arc::ptr_eq(one, two)
        {
            return true;
        }
        let mut others = other.iter();
        for item in self {
            if others.next() != Some(item) {
                return false;
            }
        }
        true
    }
}

impl<K: Eq, V: Eq> Eq for TreeMap<K, V> {}

impl<K: Hash, V: Hash> Hash for TreeMap<K, V> {
    fn hash<H: Hasher>(&self, to: &mut H) {
        for (key, value) in self {
            key.hash(to);
            value.hash(to);
        }
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for TreeMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut map = f.debug_map();
        for (key, value) in self {
            map.entry(key, value);
        }
        map.finish()
    }
}

/// A persistent sorted set: clones share their unchanged nodes.
#[derive(PartialEq, Eq, Hash)]
pub struct TreeSet<T>(TreeMap<T, ()>);

impl<T> TreeSet<T> {
    pub const fn new() -> TreeSet<T> {
        TreeSet(TreeMap::new())
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.0.keys()
    }
}

impl<T: Ord + Clone> TreeSet<T> {
    pub fn contains(&self, item: &T) -> bool {
        self.0.contains_key(item)
    }

    /// Returns whether the item is new.
    pub fn insert(&mut self, item: T) -> bool {
        // Check first, to avoid copying the path to an existing item.
        !self.contains(&item) && self.0.insert(item, ()).is_none()
    }

    pub fn remove(&mut self, item: &T) -> bool {
        self.0.remove(item).is_some()
    }

    pub fn union(self, other: TreeSet<T>) -> TreeSet<T> {
        let (mut most, rest) = if self.len() < other.len() { (other, self) } else { (self, other) };
        for item in rest.iter() {
            most.insert(item.clone());
        }
        most
    }
}

impl<T> Clone for TreeSet<T> {
    fn clone(&self) -> TreeSet<T> {
        TreeSet(self.0.clone())
    }
}

impl<T> Default for TreeSet<T> {
    fn default() -> TreeSet<T> {
        TreeSet::new()
    }
}

impl<T: fmt::Debug> fmt::Debug for TreeSet<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.iter()).finish()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[test]
    fn it_does_what_the_library_s_map_does_and_copies_stay_as_they_were() {
        for keys in [30_u32, 1_000] {
            let (mut map, mut expected) = (TreeMap::new(), BTreeMap::new());
            let mut copies = Vec::new();
            let mut state = keys;
            for turn in 0..3_000_u32 {
                state = state.wrapping_mul(1_103_515_245).wrapping_add(12_345);
                let key = (state >> 16) % keys;
                if turn % 3 == 2 {
                    assert_eq!(map.remove(&key), expected.remove(&key));
                } else {
                    assert_eq!(map.insert(key, turn), expected.insert(key, turn));
                }
                assert_eq!((map.get(&key), map.len()), (expected.get(&key), expected.len()));
                if turn % 100 == 0 {
                    copies.push((map.clone(), expected.clone()));
                }
            }
            for (copy, expected) in copies {
                assert!(copy.iter().eq(&expected));
                assert_eq!(format!("{copy:?}"), format!("{expected:?}"));
                assert_eq!(copy.get_max().map(|item| item.0), expected.keys().next_back().copied());
                assert!(copy.iter_from(&(keys / 3)).eq(expected.range(keys / 3..)));
                let is_new = |item: &(&u32, &u32)| expected.get(item.0) != Some(item.1);
                assert!(map.news(&copy).into_iter().eq(map.iter().filter(is_new)));
                assert_eq!(
                    copy,
                    expected.into_iter().rev().collect(),
                    "whatever the order in which it was filled"
                );
            }
        }
    }

    fn height<K, V>(link: &Link<K, V>) -> u32 {
        link.as_ref().map_or(0, |node| 1 + node.below.iter().map(height).max().unwrap_or(0))
    }

    #[test]
    fn it_stays_low_when_keys_come_in_order() {
        let map: TreeMap<u32, ()> = (0..100_000).map(|key| (key, ())).collect();
        assert!(height(&map.root) < 60, "{}", height(&map.root));
    }

    #[test]
    fn a_union_has_what_either_has() {
        let of = |items: [u8; 3]| {
            let mut set = TreeSet::new();
            items.into_iter().for_each(|item| assert!(set.insert(item)));
            set
        };
        let union = of([1, 2, 3]).union(of([9, 3, 4]));
        assert!(union.iter().eq(&[1, 2, 3, 4, 9]) && union.contains(&9) && !union.contains(&5));
        assert_eq!(format!("{union:?}"), "{1, 2, 3, 4, 9}");
    }
}
