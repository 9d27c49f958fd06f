//! The dependency graph: cycles and reachability.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

use crate::verdict::Relation;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Arc {
    pub from: u32,
    pub to: u32,
    pub why: Reason,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Reason {
    /// A transaction begins before it commits.
    Same,
    /// Session order or real-time order.
    Time(Relation),
    /// A dependency between two accesses to a key.
    Key { relation: Relation, key: u32, certainty: Certainty },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Certainty {
    /// Observed in the history.
    Seen,
    /// The opposite order would close a cycle.
    Derived,
    /// Assumed: the search tried one of the two possible orders.
    Tried,
    /// Inferred from a read by this transaction: the earlier writer was visible to it, yet it read the later writer's
    /// version.
    Read(u32),
}

/// A dependency graph. Nodes below `real` belong to transactions; the rest are auxiliary nodes that encode time order.
#[derive(Clone, Debug, Default)]
pub(super) struct Graph {
    pub nodes: u32,
    pub real: u32,
    pub arcs: Vec<Arc>,
}

/// Adjacency lists: the arcs of a graph, grouped by source node.
pub(super) struct OutArcs {
    starts: Vec<u32>,
    arcs: Vec<u32>,
}

impl OutArcs {
    pub fn of(&self, node: u32) -> &[u32] {
        &self.arcs[self.starts[node as usize] as usize..self.starts[node as usize + 1] as usize]
    }
}

impl Graph {
    pub fn add(&mut self, from: u32, to: u32, why: Reason) {
        if from != to {
            self.arcs.push(Arc { from, to, why });
        }
    }

    pub fn leaving(&self) -> OutArcs {
        let mut starts = vec![0; self.nodes as usize + 2];
        for arc in &self.arcs {
            starts[arc.from as usize + 2] += 1;
        }
        for node in 2..starts.len() {
            starts[node] += starts[node - 1];
        }
        let mut arcs = vec![0; self.arcs.len()];
        for (index, arc) in (0..).zip(&self.arcs) {
            let next = &mut starts[arc.from as usize + 1];
            arcs[*next as usize] = index;
            *next += 1;
        }
        OutArcs { starts, arcs }
    }

    /// Sorts the nodes topologically, breaking ties by rank. On failure, returns the nodes that lie on a cycle or
    /// between two cycles.
    pub fn sorted<R: Ord + Copy>(&self, leaving: &OutArcs, ranks: &[R]) -> Result<Vec<u32>, Vec<u32>> {
        let mut missing = vec![0_u32; self.nodes as usize];
        for arc in &self.arcs {
            missing[arc.to as usize] += 1;
        }
        let ready = (0..self.nodes).filter(|&node| missing[node as usize] == 0);
        let mut ready: BinaryHeap<_> = ready.map(|node| Reverse((ranks[node as usize], node))).collect();
        let mut sorted = Vec::with_capacity(missing.len());
        while let Some(Reverse((_, node))) = ready.pop() {
            sorted.push(node);
            for &arc in leaving.of(node) {
                let to = self.arcs[arc as usize].to;
                missing[to as usize] -= 1;
                if missing[to as usize] == 0 {
                    ready.push(Reverse((ranks[to as usize], to)));
                }
            }
        }
        if sorted.len() == missing.len() { Ok(sorted) } else { Err(self.core(&missing)) }
    }

    /// Returns the unsorted nodes (`missing` > 0) from which a cycle is reachable.
    fn core(&self, missing: &[u32]) -> Vec<u32> {
        let is_left = |node: u32| missing[node as usize] > 0;
        let mut arriving = Graph { nodes: self.nodes, real: self.real, arcs: Vec::new() };
        let mut later = vec![0_u32; missing.len()];
        for arc in self.arcs.iter().filter(|arc| is_left(arc.from) && is_left(arc.to)) {
            later[arc.from as usize] += 1;
            arriving.arcs.push(Arc { from: arc.to, to: arc.from, why: arc.why });
        }
        let leaving = arriving.leaving();
        let mut last: Vec<u32> =
            (0..self.nodes).filter(|&node| is_left(node) && later[node as usize] == 0).collect();
        while let Some(node) = last.pop() {
            for &arc in leaving.of(node) {
                let from = arriving.arcs[arc as usize].to;
                later[from as usize] -= 1;
                if later[from as usize] == 0 {
                    last.push(from);
                }
            }
        }
        (0..self.nodes).filter(|&node| later[node as usize] > 0).collect()
    }
}

/// A reachability matrix, with one row per node and one bit per target.
pub(super) struct Reach {
    words: usize,
    bits: Vec<u64>,
}

impl Reach {
    /// `sorted` must be a topological order. Other methods identify a target by its index in `targets`.
    pub fn new(graph: &Graph, leaving: &OutArcs, sorted: &[u32], targets: &[u32]) -> Reach {
        let words = targets.len().div_ceil(64);
        let mut bits = vec![0; words * graph.nodes as usize];
        for (index, &target) in targets.iter().enumerate() {
            bits[target as usize * words + index / 64] |= 1_u64 << (index % 64);
        }
        let mut row = vec![0; words];
        for &node in sorted.iter().rev() {
            let own = node as usize * words..(node as usize + 1) * words;
            row.copy_from_slice(&bits[own.clone()]);
            for &arc in leaving.of(node) {
                let to = graph.arcs[arc as usize].to as usize;
                let to = &bits[to * words..(to + 1) * words];
                row.iter_mut().zip(to).for_each(|(word, other)| *word |= other);
            }
            bits[own].copy_from_slice(&row);
        }
        Reach { words, bits }
    }

    /// Updates the matrix for a new arc from the target with index `target` to `node`.
    pub fn join(&mut self, target: usize, node: u32) {
        let row = self.bits[node as usize * self.words..(node as usize + 1) * self.words].to_vec();
        for own in self.bits.chunks_exact_mut(self.words) {
            if own[target / 64] >> (target % 64) & 1 == 1 {
                own.iter_mut().zip(&row).for_each(|(word, other)| *word |= other);
            }
        }
    }

    /// Returns whether `node` reaches the target with index `target`. A node reaches itself.
    pub fn leads(&self, node: u32, target: usize) -> bool {
        self.bits[node as usize * self.words + target / 64] >> (target % 64) & 1 == 1
    }
}

/// Runs shortest-path searches that share one work limit.
pub(super) struct Paths<'g> {
    graph: &'g Graph,
    leaving: &'g OutArcs,
    /// For each node: the last search that reached it, its distance from the start, and the incoming arc.
    met: Vec<(u32, u32, u32)>,
    searches: u32,
    /// The number of arcs that may still be traversed.
    work: u64,
}

impl<'g> Paths<'g> {
    pub fn new(graph: &'g Graph, leaving: &'g OutArcs, work: u64) -> Paths<'g> {
        Paths { graph, leaving, met: vec![(0, 0, 0); graph.nodes as usize], searches: 0, work }
    }

    pub fn is_exhausted(&self) -> bool {
        self.work == 0
    }

    /// Returns the path with the fewest transactions and its length, if that is below `limit`. Finds a cycle if `from
    /// == to`.
    pub fn shortest(&mut self, from: u32, to: u32, limit: u32) -> Option<(u32, Vec<Arc>)> {
        self.searches += 1;
        let mut next = VecDeque::from([(from, 0)]);
        while let Some((node, far)) = next.pop_front() {
            let (search, length, _) = self.met[to as usize];
            if self.work == 0 || (search == self.searches && length <= far) {
                break;
            }
            if node != from && self.met[node as usize].1 < far {
                continue;
            }
            for &index in self.leaving.of(node) {
                self.work = self.work.saturating_sub(1);
                let arc = self.graph.arcs[index as usize];
                let step = u32::from(arc.why != Reason::Same && arc.to < self.graph.real);
                let (search, known, _) = self.met[arc.to as usize];
                if far + step >= limit || (search == self.searches && known <= far + step) {
                    continue;
                }
                self.met[arc.to as usize] = (self.searches, far + step, index);
                if arc.to == from || arc.to == to {
                    continue;
                }
                if step == 0 {
                    next.push_front((arc.to, far));
                } else {
                    next.push_back((arc.to, far + 1));
                }
            }
        }
        let (search, length, _) = self.met[to as usize];
        (search == self.searches).then(|| (length, self.path(from, to)))
    }

    fn path(&self, from: u32, to: u32) -> Vec<Arc> {
        let mut way = Vec::new();
        let mut node = to;
        loop {
            let arc = self.graph.arcs[self.met[node as usize].2 as usize];
            way.push(arc);
            node = arc.from;
            if node == from {
                way.reverse();
                return way;
            }
        }
    }
}
