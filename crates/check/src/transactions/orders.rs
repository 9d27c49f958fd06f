//! Builds the graph of dependencies between transactions at one isolation level. [`super::search`] completes it.

use super::facts::{Facts, Version, Versions};
use super::graph::{Arc, Certainty, Graph, Reason};
use super::schedule::Accesses;
use crate::judge::Budget;
use crate::verdict::Relation;

/// The class of dependency cycles to forbid (Adya 1999, chapter 4; Cerone and Gotsman 2018).
///
/// Each level is stronger than those before it, except that `Prefix` does not imply `View`. `Monotonic`, `Atomic` and
/// `Causal` need no search, and are checked in `visible`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Level {
    /// Forbids cycles of write dependencies (G0).
    Writes,
    /// Forbids cycles of write and read dependencies (G1c).
    Committed,
    /// Monotonic atomic view, which Biswas and Enea call read committed.
    Monotonic,
    Atomic,
    Causal,
    /// Forbids cycles with at most one anti-dependency (G-single).
    View,
    /// Each transaction must read from a prefix of the commit order.
    Prefix,
    /// Forbids every cycle unless it has two consecutive anti-dependencies (G-nonadjacent).
    Snapshot,
    /// Forbids all cycles (G2-item).
    Serial,
}

/// The time order that counts as a dependency, from weakest to strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Time {
    None,
    Session,
    /// Real-time order: one transaction ended before the other began.
    Real,
}

/// Two writers of a key whose order no read reveals.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pair {
    pub key: u32,
    pub writers: [u32; 2],
    pub is_settled: bool,
}

pub(super) struct Orders<'f> {
    pub(super) facts: &'f Facts<'f>,
    pub(super) level: Level,
    pub(super) graph: Graph,
    /// The anti-dependencies at `Level::View`, kept outside the graph because a forbidden cycle has at most one.
    pub(super) missed: Vec<Arc>,
    pub(super) pairs: Vec<Pair>,
    /// The indices into `pairs` of the pairs whose order is no longer open, in the order in which they were settled.
    pub(super) settled: Vec<usize>,
    /// Each node's tie-breaking key for the topological sort.
    pub(super) ranks: Vec<(bool, u32)>,
    pub(super) accesses: Accesses,
    /// Whether to ignore pairs of writers for which both orders close a cycle.
    pub(super) is_lenient: bool,
    pub(super) budget: Budget,
    pub(super) steps: u64,
}

impl<'f> Orders<'f> {
    /// Builds the graph of observed dependencies, or returns `None` if it exceeds the memory budget. `hint` gives each
    /// transaction's position in a likely order.
    pub fn new(
        facts: &'f Facts<'f>,
        (level, time): (Level, Time),
        hint: Option<&[u32]>,
        budget: Budget,
    ) -> Option<Orders<'f>> {
        let mut orders = Orders {
            facts,
            level,
            graph: Graph::default(),
            missed: Vec::new(),
            pairs: Vec::new(),
            settled: Vec::new(),
            ranks: Vec::new(),
            accesses: Accesses::default(),
            is_lenient: false,
            budget,
            steps: 0,
        };
        if orders.size() > budget.bytes {
            return None;
        }
        orders.nodes(hint);
        orders.add_observed();
        orders.add_time_order(time);
        if orders.needs_pairs() {
            orders.accesses = Accesses::new(facts);
        }
        Some(orders)
    }

    pub(super) fn is_split(&self) -> bool {
        is_split(self.level)
    }

    /// The node at which a transaction takes its snapshot.
    pub(super) fn start(&self, transaction: u32) -> u32 {
        if self.is_split() { 2 * transaction } else { transaction }
    }

    pub(super) fn commit(&self, transaction: u32) -> u32 {
        if self.is_split() { 2 * transaction + 1 } else { transaction }
    }

    pub fn transaction(&self, node: u32) -> u32 {
        if self.is_split() { node / 2 } else { node }
    }

    /// Estimates the size of the graph in bytes.
    fn size(&self) -> u64 {
        let arcs = self.facts.versions.iter().map(|versions| {
            let last = Version::After(versions.order.len() as u32);
            let readers = versions.reads.iter().filter(|read| read.version == last).count() as u64;
            let (order, loose) = (versions.order.len() as u64, versions.loose.len() as u64);
            order + versions.reads.len() as u64 + (readers + 1) * loose
        });
        arcs.sum::<u64>() * size_of::<Arc>() as u64
    }

    /// Returns whether this level depends on the unobserved part of the version order.
    pub(super) fn needs_pairs(&self) -> bool {
        self.level >= Level::View
    }

    fn nodes(&mut self, hint: Option<&[u32]>) {
        let operations = &self.facts.history.operations;
        for (transaction, operation) in (0..).zip(operations) {
            let end = operation.ended.unwrap_or(operation.began);
            let end = hint.map_or(end, |hint| hint[transaction as usize]);
            if self.is_split() {
                // By default, take the snapshot as late as possible and commit right after it.
                self.ranks.push((true, end));
                self.graph.add(2 * transaction, 2 * transaction + 1, Reason::Same);
            }
            self.ranks.push((!self.is_split(), end));
        }
        self.graph.real = self.ranks.len() as u32;
        self.graph.nodes = self.graph.real;
    }

    fn add_observed(&mut self) {
        let facts = self.facts;
        for (key, versions) in (0..).zip(&facts.versions) {
            for pair in versions.order.windows(2) {
                self.depend(Relation::WriteWrite, key, pair[0], pair[1], Certainty::Seen);
            }
            for &loose in versions.order.last().iter().flat_map(|_| &versions.loose) {
                let last = versions.order[versions.order.len() - 1];
                self.depend(Relation::WriteWrite, key, last, loose, Certainty::Seen);
            }
            for read in &versions.reads {
                if let Some(writer) = versions.writer(read.version) {
                    self.depend(Relation::WriteRead, key, writer, read.reader, Certainty::Seen);
                }
                let Version::After(count) = read.version else { continue };
                match versions.order.get(count as usize) {
                    Some(&next) => self.depend(Relation::ReadWrite, key, read.reader, next, Certainty::Seen),
                    None => {
                        for &next in &versions.loose {
                            self.depend(Relation::ReadWrite, key, read.reader, next, Certainty::Seen);
                        }
                    }
                }
            }
        }
    }

    /// Collects all pairs of writers whose order is unknown. Returns false if they exceed the memory budget.
    pub(super) fn pair(&mut self) -> bool {
        let count = |versions: &Versions| (versions.loose.len() as u64).pow(2) / 2;
        let count: u64 = self.facts.versions.iter().map(count).sum();
        if count.saturating_mul(size_of::<Pair>() as u64) > self.budget.bytes {
            return false;
        }
        for (key, versions) in (0..).zip(&self.facts.versions) {
            for (index, &one) in versions.loose.iter().enumerate() {
                let others = versions.loose[index + 1..].iter();
                self.pairs.extend(others.map(|&other| Pair {
                    key,
                    writers: [one, other],
                    is_settled: false,
                }));
            }
        }
        true
    }

    pub(super) fn depend(&mut self, relation: Relation, key: u32, from: u32, to: u32, certainty: Certainty) {
        if from == to {
            return;
        }
        let why = Reason::Key { relation, key, certainty };
        match (relation, self.level) {
            (Relation::WriteWrite, Level::Prefix) => self.graph.add(self.commit(from), self.commit(to), why),
            (Relation::WriteRead, Level::Writes) => {}
            (Relation::ReadWrite, level) if level <= Level::Causal => {}
            (Relation::ReadWrite, Level::View) => self.missed.push(Arc { from, to, why }),
            (Relation::ReadWrite, _) => self.graph.add(self.start(from), self.commit(to), why),
            _ => self.graph.add(self.commit(from), self.start(to), why),
        }
    }

    /// Adds session or real-time order, as a chain of auxiliary nodes that stand for points in time. Each transaction
    /// gets an arc from its end into the chain, and an arc to its start from the latest chain node before it.
    fn add_time_order(&mut self, time: Time) {
        let relation = if time == Time::Session { Relation::Session } else { Relation::RealTime };
        let operations = &self.facts.history.operations;
        let mut ends = Vec::new();
        for (transaction, operation) in (0..).zip(operations) {
            if self.facts.committed[transaction as usize] && time != Time::None {
                let client = if time == Time::Session { operation.process } else { 0 };
                ends.push((client, operation.began, false, transaction));
                ends.extend(operation.ended.map(|ended| (client, ended, true, transaction)));
            }
        }
        ends.sort_unstable();
        let mut moment = None;
        let mut is_fresh = false;
        let mut last = None;
        for (client, at, is_end, transaction) in ends {
            if last.replace(client) != Some(client) {
                moment = None;
                is_fresh = false;
            }
            if !is_end {
                let start = self.start(transaction);
                moment.into_iter().for_each(|moment| self.graph.add(moment, start, Reason::Time(relation)));
                is_fresh = false;
                continue;
            }
            if !is_fresh {
                let next = self.graph.nodes;
                self.graph.nodes += 1;
                self.ranks.push((false, at));
                moment
                    .replace(next)
                    .into_iter()
                    .for_each(|moment| self.graph.add(moment, next, Reason::Time(relation)));
                is_fresh = true;
            }
            let commit = self.commit(transaction);
            moment.into_iter().for_each(|moment| self.graph.add(commit, moment, Reason::Time(relation)));
        }
    }
}

/// Whether a transaction takes its snapshot at one moment and commits at another.
pub(super) fn is_split(level: Level) -> bool {
    matches!(level, Level::Prefix | Level::Snapshot)
}
