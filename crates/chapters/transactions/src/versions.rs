//! Multi-version storage, keyed by item and commit timestamp.

use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::txn::items::{Items, Key, Seen, Value};
use lightcone_sim::exploration::explored::World;
use lightcone_sim::{NodeId, Protocol};

use crate::groups::{Disk, Groups};

/// All versions of all items. `T` is a timestamp.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Versions<T>(TreeMap<Key, TreeMap<T, Value>>);

impl<T> Default for Versions<T> {
    fn default() -> Versions<T> {
        Versions(TreeMap::new())
    }
}

impl<T: Copy + Ord> Versions<T> {
    pub fn insert(&mut self, key: Key, at: T, value: Value) {
        let mut versions = self.0.get(&key).cloned().unwrap_or_default();
        versions.insert(at, value);
        self.0.insert(key, versions);
    }

    pub fn iter(&self) -> impl Iterator<Item = (&Key, T, &Value)> {
        self.0.iter().flat_map(|(key, versions)| versions.iter().map(move |(at, value)| (key, *at, value)))
    }

    pub(crate) fn newest(&self) -> impl Iterator<Item = (&Key, T, &Value)> {
        self.0.iter().filter_map(|(key, versions)| versions.get_max().map(|(at, value)| (key, *at, value)))
    }

    fn of<'a>(&'a self, items: &'a Items) -> Box<dyn Iterator<Item = (&'a Key, &'a TreeMap<T, Value>)> + 'a> {
        match items {
            Items::One(key) => Box::new(self.0.get(key).map(|versions| (key, versions)).into_iter()),
            Items::All(_) => Box::new(self.0.iter().filter(|(key, _)| items.has(key))),
        }
    }

    /// Returns each item's latest value at or before `at`.
    pub(crate) fn as_of(&self, items: &Items, at: T) -> Seen {
        let found = self.of(items).filter_map(|(key, versions)| {
            let (_, value) = last_until(versions, at)?;
            Some((key.clone(), value.clone()))
        });
        found.collect()
    }

    /// Returns the timestamp of the newest version of `items` with `after < timestamp <= until`.
    pub(crate) fn newest_between(&self, items: &Items, after: T, until: T) -> Option<T> {
        let newest = self.of(items).filter_map(|(_, versions)| Some(*last_until(versions, until)?.0));
        newest.filter(|at| *at > after).max()
    }
}

fn last_until<T: Copy + Ord>(versions: &TreeMap<T, Value>, at: T) -> Option<(&T, &Value)> {
    let (newest, value) = versions.get_max()?;
    if *newest <= at {
        Some((newest, value))
    } else {
        versions.iter().take_while(|(version, _)| **version <= at).last()
    }
}

/// Whether no server of its group has learned more log entries than `me`. Invariants may treat only such a server's
/// versions as complete.
pub(super) fn has_whole_log<P: Protocol<Stable = Disk>>(
    world: &World<'_, P>,
    groups: &Groups,
    me: NodeId,
) -> bool {
    let group = world.nodes.iter().filter(|(node, _)| !node.is_client() && groups.of(*node) == groups.of(me));
    // Break ties in favour of `me`.
    let longest = group.max_by_key(|(node, local)| (local.stable.log.chosen.last_index(), *node == me));
    longest.is_some_and(|(node, _)| *node == me)
}
