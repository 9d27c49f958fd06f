//! The most natural order of commits: that of a store that never overwrites a value that others still have to read.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::facts::{Facts, Version};
use super::graph::OutArcs;
use super::orders::Orders;

/// What transactions do to versions whose order nobody saw.
#[derive(Default)]
pub(super) struct Accesses {
    /// By transaction, the keys that it writes.
    writes: Vec<Vec<u32>>,
    /// By transaction, what it reads: key and writer.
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

/// A version that is the last one for now.
#[derive(Clone, Default)]
struct Current {
    writer: Option<u32>,
    /// How many have still to read it.
    readers: usize,
    /// Nodes that would overwrite it.
    waiting: Vec<u32>,
}

impl Orders<'_> {
    /// Sorts all nodes. Where somebody must overwrite too early, so it is: a circle will tell. There is none in the graph yet.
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

    /// A key that a node would overwrite although another has still to read it.
    fn overwrites(&self, node: u32, keys: &[Current]) -> Option<u32> {
        let transaction = self.committing(node)?;
        let mut writes = self.accesses.writes[transaction as usize].iter().copied();
        writes.find(|&key| {
            let current = &keys[key as usize];
            let reads = current.writer.map(|writer| (key, writer));
            // In a graph whose transactions are one node each, this one has not read yet either.
            let itself = !self.is_split()
                && reads.is_some_and(|read| self.accesses.reads[transaction as usize].contains(&read));
            current.readers > usize::from(itself)
        })
    }

    fn committing(&self, node: u32) -> Option<u32> {
        let transaction = self.transaction(node);
        (node < self.graph.real && self.commit(transaction) == node).then_some(transaction)
    }

    /// Reads and writes versions, and wakes up who waited.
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
