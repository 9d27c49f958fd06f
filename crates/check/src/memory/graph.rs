//! A precedence graph whose edges record their reasons. Its edges are also called *steps*. A node's *past* is the set
//! of operations that precede it.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::meter::{Exhausted, Meter};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reason {
    /// One client issued both operations, in this order.
    Session,
    /// The second operation read the value that the first wrote.
    Read,
    /// A client saw the first write in `read`, and then issued the second write.
    WroteAfter { read: u32 },
    /// The second write is newer, because `read` returned it after its client had already seen the first. The graph's
    /// first `known` steps prove that the client had seen the first write.
    Seen { read: u32, known: u32 },
    /// The first operation read the initial value, so it precedes the second, a write.
    Unwritten,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct OrderEdge {
    pub from: u32,
    pub to: u32,
    pub why: Reason,
}

/// For each node, a bit set of the operations that precede it.
pub(super) struct Pasts {
    words: usize,
    rows: Vec<u64>,
    /// The original rows of the nodes that tentative steps have changed, for rollback.
    saved: BTreeMap<u32, Vec<u64>>,
    /// Nodes whose changes have yet to be propagated to their successors.
    news: BTreeSet<u32>,
}

impl Pasts {
    pub fn row(&self, node: u32) -> &[u64] {
        &self.rows[node as usize * self.words..][..self.words]
    }

    pub fn has(&self, node: u32, operation: u32) -> bool {
        self.row(node)[operation as usize / 64] >> (operation % 64) & 1 == 1
    }

    /// Adds operations to a node's past, and returns whether any was new. If `is_tried`, saves the old row for
    /// rollback.
    fn add(&mut self, node: u32, operations: &[u64], is_tried: bool) -> bool {
        let row = &mut self.rows[node as usize * self.words..][..self.words];
        if row.iter().zip(operations).all(|(had, new)| new & !had == 0) {
            return false;
        }
        if is_tried {
            self.saved.entry(node).or_insert_with(|| row.to_vec());
        }
        row.iter_mut().zip(operations).for_each(|(had, new)| *had |= new);
        true
    }
}

/// A graph with one node per operation. Optionally, a second node per operation stands for its client's view at that
/// point.
#[derive(Clone)]
pub(super) struct Graph {
    operations: usize,
    pub steps: Vec<OrderEdge>,
    /// Linked adjacency lists: `last` holds each node's latest outgoing step, and `earlier` links each step to the
    /// previous one from the same node.
    last: Vec<u32>,
    earlier: Vec<u32>,
}

const NONE: u32 = u32::MAX;

impl Graph {
    pub fn new(operations: usize, nodes: usize) -> Graph {
        Graph { operations, steps: Vec::new(), last: vec![NONE; nodes], earlier: Vec::new() }
    }

    pub fn add(&mut self, from: u32, to: u32, why: Reason) {
        self.earlier.push(self.last[from as usize]);
        self.last[from as usize] = self.steps.len() as u32;
        self.steps.push(OrderEdge { from, to, why });
    }

    /// Returns the node for the client's view at the time of an operation.
    pub fn sight(&self, operation: u32) -> u32 {
        operation + (self.last.len() - self.operations) as u32
    }

    pub fn operation(&self, node: u32) -> u32 {
        node % self.operations as u32
    }

    fn leaving(&self, node: u32) -> impl Iterator<Item = u32> {
        let known = |step: u32| (step != NONE).then_some(step);
        std::iter::successors(known(self.last[node as usize]), move |&step| {
            known(self.earlier[step as usize])
        })
    }

    /// Sorts the nodes topologically, and appends those that are on or after a cycle. Also returns the length of the
    /// sorted prefix.
    fn sorted(&self) -> (Vec<u32>, usize) {
        let mut entering = vec![0_u32; self.last.len()];
        for step in &self.steps {
            entering[step.to as usize] += 1;
        }
        let mut sorted: Vec<u32> =
            (0..).take(entering.len()).filter(|&node| entering[node as usize] == 0).collect();
        let mut at = 0;
        while let Some(&node) = sorted.get(at) {
            at += 1;
            for step in self.leaving(node) {
                let to = self.steps[step as usize].to;
                entering[to as usize] -= 1;
                if entering[to as usize] == 0 {
                    sorted.push(to);
                }
            }
        }
        sorted.extend((0..).take(entering.len()).filter(|&node| entering[node as usize] > 0));
        (sorted, at)
    }

    /// Computes the transitive predecessors of each node. A node on a cycle precedes itself.
    pub fn pasts(&self, meter: &mut Meter) -> Result<Pasts, Exhausted> {
        let words = self.operations.div_ceil(64);
        meter.hold(self.last.len() * words * 8)?;
        // Charge before allocating: WebAssembly clears new memory at once, and never gives it back.
        meter.spend((self.steps.len() + self.last.len()) * (words + 8))?;

        let rows = vec![0; self.last.len() * words];
        let mut pasts = Pasts { words, rows, saved: BTreeMap::new(), news: BTreeSet::new() };
        let (sorted, fine) = self.sorted();
        for &node in &sorted[..fine] {
            self.propagate(node, &mut pasts, false, |_| {});
        }
        let mut is_new = fine < sorted.len();
        while is_new {
            is_new = false;
            meter.spend((sorted.len() - fine) * (words + 8))?;
            for &node in &sorted[fine..] {
                self.propagate(node, &mut pasts, false, |_| is_new = true);
            }
        }
        Ok(pasts)
    }

    /// Adds a node and its past to the pasts of its successors. Calls `on_change` for each successor that changed.
    fn propagate(&self, node: u32, pasts: &mut Pasts, is_tried: bool, mut on_change: impl FnMut(u32)) {
        let mut row = pasts.row(node).to_vec();
        if (node as usize) < self.operations {
            row[node as usize / 64] |= 1 << (node % 64);
        }
        for step in self.leaving(node) {
            let to = self.steps[step as usize].to;
            if pasts.add(to, &row, is_tried) {
                on_change(to);
            }
        }
    }

    /// Adds a tentative step. `settle` propagates its consequences, and `forget` removes it.
    pub fn suppose(&mut self, step: OrderEdge, pasts: &mut Pasts) {
        self.add(step.from, step.to, step.why);
        pasts.news.insert(step.from);
    }

    /// Propagates the effects of tentative edges from the nodes with an index up to `last`. Later nodes are deferred,
    /// to batch their updates. Returns whether the past of any operation with an index up to `looked` changed.
    pub fn settle(
        &self,
        last: u32,
        looked: Option<u32>,
        pasts: &mut Pasts,
        meter: &mut Meter,
    ) -> Result<bool, Exhausted> {
        let mut is_new = false;
        while let Some(node) = pasts.news.pop_first() {
            if node > last {
                pasts.news.insert(node);
                break;
            }
            meter.spend(pasts.words + 8)?;
            let mut changed = Vec::new();
            self.propagate(node, pasts, true, |to| changed.push(to));
            is_new |= changed.iter().any(|&to| Some(to) <= looked);
            pasts.news.extend(changed);
        }
        Ok(is_new)
    }

    /// Undoes `suppose` and `settle`: removes all edges after the first `known`, and restores each node's set of
    /// predecessors.
    pub fn forget(&mut self, known: usize, pasts: &mut Pasts) {
        while self.steps.len() > known
            && let (Some(step), Some(earlier)) = (self.steps.pop(), self.earlier.pop())
        {
            self.last[step.from as usize] = earlier;
        }
        pasts.news.clear();
        for (node, row) in std::mem::take(&mut pasts.saved) {
            pasts.rows[node as usize * pasts.words..][..pasts.words].copy_from_slice(&row);
        }
    }

    /// Returns a cycle, if any. It is the shortest one if at most 64 nodes are on or after a cycle.
    pub fn cycle(&self, meter: &mut Meter) -> Result<Option<Vec<OrderEdge>>, Exhausted> {
        meter.spend(self.steps.len() + self.last.len())?;
        let (sorted, fine) = self.sorted();
        let left = &sorted[fine..];
        let Some(&(mut node)) = left.first() else { return Ok(None) };
        let mut before = vec![NONE; self.last.len()];
        for &from in left {
            for step in self.leaving(from) {
                before[self.steps[step as usize].to as usize] = from;
            }
        }
        // Each node in `left` has a predecessor in `left`, so following predecessors leads to a cycle.
        for _ in left {
            node = before[node as usize];
        }
        let others = if left.len() <= 64 { left } else { &[] };
        let mut shortest: Option<Vec<OrderEdge>> = None;
        for &node in others.iter().chain([&node]) {
            let cycle = self.path(node, node, self.steps.len() as u32, meter)?;
            let is_shorter =
                |cycle: &Vec<OrderEdge>| shortest.as_ref().is_none_or(|known| cycle.len() < known.len());
            if let Some(cycle) = cycle.filter(is_shorter) {
                shortest = Some(cycle);
            }
        }
        Ok(shortest)
    }

    /// Returns a shortest non-empty path that uses only the graph's first `known` steps.
    pub fn path(
        &self,
        from: u32,
        to: u32,
        known: u32,
        meter: &mut Meter,
    ) -> Result<Option<Vec<OrderEdge>>, Exhausted> {
        meter.spend(self.last.len())?;
        let mut by = vec![NONE; self.last.len()];
        let mut next = VecDeque::from([from]);
        while let Some(node) = next.pop_front() {
            for step in self.leaving(node).filter(|&step| step < known) {
                meter.spend(4)?;
                let successor = self.steps[step as usize].to;
                if by[successor as usize] == NONE {
                    by[successor as usize] = step;
                    next.push_back(successor);
                }
            }
            if by[to as usize] != NONE {
                break;
            }
        }
        let mut path = Vec::new();
        let mut node = to;
        while path.is_empty() || node != from {
            let Some(step) = self.steps.get(by[node as usize] as usize) else { return Ok(None) };
            path.push(*step);
            node = step.from;
        }
        path.reverse();
        Ok(Some(path))
    }

    /// Returns a set of operations that suffices to derive `steps`.
    pub fn reasons(&self, steps: &[OrderEdge], meter: &mut Meter) -> Result<BTreeSet<u32>, Exhausted> {
        let mut operations = BTreeSet::new();
        let mut explained = BTreeSet::new();
        let mut left = steps.to_vec();
        while let Some(OrderEdge { from, to, why }) = left.pop() {
            // Session order is transitive, so a session's intermediate operations are not needed.
            if why != Reason::Session {
                operations.extend([self.operation(from), self.operation(to)]);
            }
            match why {
                Reason::WroteAfter { read } => {
                    operations.insert(read);
                }
                Reason::Seen { read, known } if explained.insert((from, read)) => {
                    operations.insert(read);
                    left.extend(self.path(from, self.sight(read), known, meter)?.into_iter().flatten());
                }
                _ => {}
            }
        }
        Ok(operations)
    }
}
