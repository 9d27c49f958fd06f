//! Version vectors (Parker et al., *Detection of Mutual Inconsistency in Distributed Systems*, 1983): the number of
//! known events of each actor. The type also serves as a vector clock.

use std::fmt;

use super::Relation;
use crate::NodeId;
use crate::sorted::Map;

/// Identifies an event by its actor and that actor's counter, which starts at 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Dot<K = NodeId> {
    pub by: K,
    pub count: u64,
}

impl<K: fmt::Display> fmt::Display for Dot<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.by, self.count)
    }
}

/// The number of known events of each actor, without gaps. A missing actor has the count 0.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct VersionVector<K = NodeId> {
    counts: Map<K, u64>, // Has no zero entries, so that equal vectors compare equal.
}

impl<K> VersionVector<K> {
    pub const fn new() -> VersionVector<K> {
        VersionVector { counts: Map::new() }
    }

    pub fn len(&self) -> usize {
        self.counts.len()
    }

    pub fn is_empty(&self) -> bool {
        self.counts.is_empty()
    }
}

impl<K: Ord + Copy> VersionVector<K> {
    pub fn count(&self, by: K) -> u64 {
        self.counts.get(&by).copied().unwrap_or(0)
    }

    pub fn iter(&self) -> impl Iterator<Item = (K, u64)> {
        self.counts.iter().map(|(&by, &count)| (by, count))
    }

    pub fn increment(&mut self, by: K) -> Dot<K> {
        let count = self.counts.or_default(by);
        *count += 1;
        Dot { by, count: *count }
    }

    /// Adds the event `dot` and all earlier events of its actor.
    pub fn learn(&mut self, dot: Dot<K>) {
        if dot.count > self.count(dot.by) {
            self.counts.insert(dot.by, dot.count);
        }
    }

    pub fn merge(&mut self, other: &VersionVector<K>) {
        for (by, count) in other.iter() {
            self.learn(Dot { by, count });
        }
    }

    pub fn forget(&mut self, by: K) {
        self.counts.remove(&by);
    }

    pub fn knows(&self, dot: Dot<K>) -> bool {
        dot.count <= self.count(dot.by)
    }

    pub fn leq(&self, other: &VersionVector<K>) -> bool {
        self.iter().all(|(by, count)| other.knows(Dot { by, count }))
    }

    pub fn compare(&self, other: &VersionVector<K>) -> Relation {
        Relation::of(self.leq(other), other.leq(self))
    }
}

impl<K> Default for VersionVector<K> {
    fn default() -> VersionVector<K> {
        VersionVector::new()
    }
}

impl<K: Ord + Copy> FromIterator<Dot<K>> for VersionVector<K> {
    fn from_iter<I: IntoIterator<Item = Dot<K>>>(dots: I) -> VersionVector<K> {
        let mut vector = VersionVector::new();
        dots.into_iter().filter(|dot| dot.count > 0).for_each(|dot| vector.learn(dot));
        vector
    }
}

/// As the papers write it: `{A:2, c1:1}`.
impl<K: Ord + Copy + fmt::Display> fmt::Display for VersionVector<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("{")?;
        for (index, (by, count)) in self.iter().enumerate() {
            write!(f, "{}{}", if index == 0 { "" } else { ", " }, Dot { by, count })?;
        }
        f.write_str("}")
    }
}
