//! Guesses a *natural* commit order, in which a value is, where possible, overwritten only after all its readers have
//! read it.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::facts::{Facts, Version};
use super::graph::OutArcs;
use super::orders::Orders;

/// Each transaction's accesses to versions whose order is unknown.
#[derive(Default)]
pub(super) struct Accesses {
    /// The keys that each transaction writes.
    writes: Vec<Vec<u32>>,
    /// The (key, writer) of each version that each transaction reads.
    reads: Vec<Vec<(u32, u32)>>,
}

impl Accesses {
    pub fn new(facts: &Facts<'_>) -> Accesses {
        let mut accesses = Accesses {
            writes: vec![Vec::new(); facts.steps.len()],
            reads: vec![Vec::new(); facts.steps.len()],
        };
        for (key, versions) in (0..).zip(&facts.versions) {
            versions.loose.iter().for_each(|&writer| accesses.writes[writer as usize].push(key));
            for read in &versions.reads {
                if let Version::Of(writer) = read.version {
                    accesses.reads[read.reader as usize].push((key, writer));
                }
            }
        }
        accesses.reads.iter_mut().for_each(|reads| reads.dedup());
        accesses
    }
}

/// The latest version of a key during scheduling.
#[derive(Clone, Default)]
struct Current {
    writer: Option<u32>,
    /// The number of transactions that have yet to read this version.
    readers: usize,
    /// The nodes that are waiting to overwrite this version.
    waiting: Vec<u32>,
}

impl Orders<'_> {
    /// Sorts the nodes of an acyclic graph, delaying each write until the current version has been read. If all nodes
    /// are blocked, overwrites anyway; that later shows up as a cycle.
    pub(super) fn schedule(&self, leaving: &OutArcs) -> Vec<u32> {
        let graph = &self.graph;
        let mut missing = vec![0_u32; graph.nodes as usize];
        graph.arcs.iter().for_each(|arc| missing[arc.to as usize] += 1);
        let ready = (0..graph.nodes).filter(|&node| missing[node as usize] == 0);
        let mut ready: BinaryHeap<_> = ready.map(|node| Reverse((self.ranks[node as usize], node))).collect();
        let mut keys = vec![Current::default(); self.facts.keys.len()];
        let mut sorted = Vec::with_capacity(missing.len());
        let mut waiting = BinaryHeap::new();
        let mut is_done = vec![false; missing.len()];
        loop {
            let (node, is_late) = match ready.pop() {
                Some(Reverse((_, node))) => (node, false),
                None => match waiting.pop() {
                    Some(Reverse((_, node))) => (node, true),
                    None => return sorted,
                },
            };
            if is_done[node as usize] {
                continue;
            }
            if !is_late && let Some(key) = self.overwrites(node, &keys) {
                keys[key as usize].waiting.push(node);
                waiting.push(Reverse((self.ranks[node as usize], node)));
                continue;
            }
            is_done[node as usize] = true;
            sorted.push(node);
            self.act(node, &mut keys, &is_done, |node| {
                ready.push(Reverse((self.ranks[node as usize], node)))
            });
            for &arc in leaving.of(node) {
                let to = graph.arcs[arc as usize].to;
                missing[to as usize] -= 1;
                if missing[to as usize] == 0 {
                    ready.push(Reverse((self.ranks[to as usize], to)));
                }
            }
        }
    }

    /// Returns a key that `node` would overwrite while another transaction has yet to read it.
    fn overwrites(&self, node: u32, keys: &[Current]) -> Option<u32> {
        let transaction = self.committing(node)?;
        let mut writes = self.accesses.writes[transaction as usize].iter().copied();
        writes.find(|&key| {
            let current = &keys[key as usize];
            let reads = current.writer.map(|writer| (key, writer));
            // If snapshot and commit share one node, `readers` still includes this transaction's own read, which must
            // not block its write.
            let itself = !self.is_split()
                && reads.is_some_and(|read| self.accesses.reads[transaction as usize].contains(&read));
            current.readers > usize::from(itself)
        })
    }

    fn committing(&self, node: u32) -> Option<u32> {
        let transaction = self.transaction(node);
        (node < self.graph.real && self.commit(transaction) == node).then_some(transaction)
    }

    /// Applies a node's reads and writes, and wakes the waiting writers.
    fn act(&self, node: u32, keys: &mut [Current], is_done: &[bool], mut wake: impl FnMut(u32)) {
        if node >= self.graph.real {
            return;
        }
        let transaction = self.transaction(node);
        if self.start(transaction) == node {
            for &(key, writer) in &self.accesses.reads[transaction as usize] {
                let current = &mut keys[key as usize];
                if current.writer == Some(writer) && writer != transaction {
                    current.readers -= 1;
                    if current.readers <= 1 {
                        current.waiting.drain(..).for_each(&mut wake);
                    }
                }
            }
        }
        if self.commit(transaction) == node {
            for &key in &self.accesses.writes[transaction as usize] {
                let mut readers: Vec<u32> = self.facts.versions[key as usize].readers(transaction).collect();
                readers.dedup();
                readers.retain(|&reader| reader != transaction && !is_done[self.start(reader) as usize]);
                let current = &mut keys[key as usize];
                (current.writer, current.readers) = (Some(transaction), readers.len());
                current.waiting.drain(..).for_each(&mut wake);
            }
        }
    }
}
