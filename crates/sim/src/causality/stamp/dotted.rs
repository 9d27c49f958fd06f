//! Dotted version vectors (Preguiça, Baquero, Almeida, Fonte and Gonçalves, *Dotted Version Vectors: Logical Clocks for
//! Optimistic Replication*, 2010), and sets of them (Almeida, Gonçalves, Baquero and Fonte, *Scalable and Accurate
//! Causality Tracking for Eventually Consistent Stores*, DAIS 2014).
//!
//! A write has a **dot**, its event at the server that accepted it, and a **past**, the context that the client had
//! read. A plain version vector merges the two, and so wrongly covers that server's earlier writes by other clients.

use std::fmt;

use super::Relation;
use super::version::{Dot, VersionVector};
use crate::NodeId;
use crate::sorted::Map;

/// The dotted version vector of one write.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Dvv<K = NodeId> {
    dot: Dot<K>,
    past: VersionVector<K>,
}

impl<K: Ord + Copy> Dvv<K> {
    /// Versions a write at server `by` (`update` in the 2010 paper). `past` is the client's context, and `known` the
    /// server's.
    pub fn update(past: VersionVector<K>, known: &VersionVector<K>, by: K) -> Dvv<K> {
        let count = known.count(by).max(past.count(by)) + 1;
        Dvv { dot: Dot { by, count }, past }
    }

    pub fn dot(&self) -> Dot<K> {
        self.dot
    }

    /// The context that the client had read before the write.
    pub fn past(&self) -> &VersionVector<K> {
        &self.past
    }

    /// Whether this write equals `other` or is in its past.
    pub fn leq(&self, other: &Dvv<K>) -> bool {
        self.dot == other.dot || other.past.knows(self.dot)
    }

    pub fn compare(&self, other: &Dvv<K>) -> Relation {
        Relation::of(self.leq(other), other.leq(self))
    }

    /// The causal context of a client that reads all these writes.
    pub fn context<'a>(writes: impl IntoIterator<Item = &'a Dvv<K>>) -> VersionVector<K>
    where
        K: 'a,
    {
        writes.into_iter().fold(VersionVector::new(), |mut context, write| {
            context.merge(&write.past);
            context.learn(write.dot);
            context
        })
    }

    /// Merges the writes of two replicas, dropping those that have been overwritten.
    pub fn sync(one: &[Dvv<K>], other: &[Dvv<K>]) -> Vec<Dvv<K>> {
        let stays = |write: &Dvv<K>, others: &[Dvv<K>]| !others.iter().any(|other| write.lt(other));
        let ours = one.iter().filter(|write| stays(write, other));
        let theirs = other.iter().filter(|write| stays(write, one) && !one.contains(write));
        ours.chain(theirs).cloned().collect()
    }

    fn lt(&self, other: &Dvv<K>) -> bool {
        self.compare(other) == Relation::Before
    }
}

/// The notation of the 2010 paper: the dot, then the past.
impl<K: Ord + Copy + fmt::Display> fmt::Display for Dvv<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "({}){}", self.dot, self.past)
    }
}

/// A replica's concurrent values of one key, under one clock. Stores an event count and the surviving values for each
/// server, so a value's dot follows from its position.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct DvvSet<V, K = NodeId> {
    columns: Map<K, Column<V>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Column<V> {
    /// The number of the server's events that are known.
    count: u64,
    /// The values not yet overwritten, newest first.
    values: Vec<V>,
}

impl<V> DvvSet<V, NodeId> {
    pub const fn new() -> DvvSet<V, NodeId> {
        DvvSet { columns: Map::new() }
    }
}

impl<V: Clone, K: Ord + Copy> DvvSet<V, K> {
    /// The causal context that a read returns (`join` in the 2014 paper).
    pub fn context(&self) -> VersionVector<K> {
        self.columns.iter().map(|(&by, column)| Dot { by, count: column.count }).collect()
    }

    /// The values not yet overwritten, each with its dot.
    pub fn values(&self) -> impl Iterator<Item = (Dot<K>, &V)> {
        self.columns.iter().flat_map(|(&by, column)| {
            let counts = (1..=column.count).rev();
            counts.zip(&column.values).map(move |(count, value)| (Dot { by, count }, value))
        })
    }

    pub fn len(&self) -> usize {
        self.columns.values().map(|column| column.values.len()).sum()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Drops the values that the context covers (`discard` in the 2014 paper). The counts stay.
    pub fn discard(&mut self, context: &VersionVector<K>) {
        for (&by, column) in self.columns.iter_mut() {
            let newer = column.count.saturating_sub(context.count(by));
            column.values.truncate(usize::try_from(newer).unwrap_or(usize::MAX));
        }
    }

    /// Writes a value at server `by` for a client that had read `context`, and returns its dot (`update` in the 2014
    /// paper: `discard`, then `event`).
    pub fn update(&mut self, context: &VersionVector<K>, value: V, by: K) -> Dot<K> {
        self.discard(context);
        for (by, count) in context.iter() {
            let column = self.column(by);
            // Raising `count` would change the dots of this server's stored values, which are derived from it. But if
            // the context's count is higher, `discard` has already removed all of those values.
            column.count = column.count.max(count);
        }
        let column = self.column(by);
        column.count += 1;
        column.values.insert(0, value);
        Dot { by, count: column.count }
    }

    /// Merges another replica's set, dropping values that either side has overwritten (`sync` in the 2014 paper).
    pub fn sync(&mut self, other: &DvvSet<V, K>) {
        for (&by, theirs) in &other.columns {
            let ours = self.column(by);
            let (newer, older) = if ours.count >= theirs.count { (&*ours, theirs) } else { (theirs, &*ours) };
            // Keep the values that only the newer side has seen, and those that both sides still hold.
            let ahead = usize::try_from(newer.count - older.count).unwrap_or(usize::MAX);
            let kept = newer.values.len().min(ahead.saturating_add(older.values.len()));
            *ours = Column { count: newer.count, values: newer.values[..kept].to_vec() };
        }
    }

    fn column(&mut self, by: K) -> &mut Column<V> {
        self.columns.get_or_insert(by, Column { count: 0, values: Vec::new() })
    }
}

impl<V, K> Default for DvvSet<V, K> {
    fn default() -> DvvSet<V, K> {
        DvvSet { columns: Map::new() }
    }
}
