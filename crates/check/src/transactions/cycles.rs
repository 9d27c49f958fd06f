//! Finds short, readable cycles.

use super::graph::{Arc, Graph, OutArcs, Paths, Reach};
use super::orders::Orders;

/// The number of readers per batch when computing reachability.
pub(super) const READERS_PER_BATCH: usize = 4096;
/// The maximum number of arcs traversed in search of a short cycle.
pub(super) const WORK: u64 = 3_000_000;

impl Orders<'_> {
    /// Returns a cycle closed by one of the anti-dependencies in `missed`, which are kept outside the graph.
    pub(super) fn closed(&self, leaving: &OutArcs, sorted: &[u32]) -> Option<Vec<Arc>> {
        let mut readers: Vec<u32> = self.missed.iter().map(|arc| arc.from).collect();
        readers.sort_unstable();
        readers.dedup();
        let mut closing: Vec<Arc> = Vec::new();
        for readers in readers.chunks(READERS_PER_BATCH) {
            let reach = Reach::new(&self.graph, leaving, sorted, readers);
            closing.extend(self.missed.iter().filter(|arc| {
                readers.binary_search(&arc.from).is_ok_and(|index| reach.leads(arc.to, index))
            }));
        }
        closing.sort_by_key(|arc| self.back_in_time(arc));
        let certainty = *closing.first()?;
        let mut paths = Paths::new(&self.graph, leaving, WORK);
        let mut best: Option<(u32, Vec<Arc>)> = None;
        for arc in closing {
            let limit = best.as_ref().map_or(u32::MAX, |(length, _)| *length);
            if let Some((length, way)) = paths.shortest(arc.to, arc.from, limit) {
                best = Some((length, [arc].into_iter().chain(way).collect()));
            }
            if best.is_some() && (limit == 1 || paths.is_exhausted()) {
                break;
            }
        }
        // A cycle is known to exist, so fall back to an unbounded search.
        let found = best.map(|(_, cycle)| cycle);
        found.or_else(|| {
            let way =
                Paths::new(&self.graph, leaving, u64::MAX).shortest(certainty.to, certainty.from, u32::MAX);
            way.map(|(_, way)| [certainty].into_iter().chain(way).collect())
        })
    }

    /// A sort key that is lowest for the arcs that point furthest back in time. These are often part of a short cycle.
    pub(super) fn back_in_time(&self, arc: &Arc) -> i64 {
        if arc.to >= self.graph.real || arc.from >= self.graph.real {
            return i64::MAX;
        }
        let operation = |node| &self.facts.history.operations[self.transaction(node) as usize];
        let ended = operation(arc.to).ended.map_or(i64::MAX / 2, i64::from);
        ended - i64::from(operation(arc.from).began)
    }

    /// Returns the shortest cycle among the `core` nodes that a bounded search finds.
    pub(super) fn cycle(&self, leaving: &OutArcs, core: &[u32]) -> Vec<Arc> {
        let mut best = any_cycle(&self.graph, leaving, core);
        let mut starts: Vec<(i64, u32)> = Vec::new();
        for &node in core.iter().filter(|&&node| node < self.graph.real) {
            if self.commit(self.transaction(node)) == node {
                let arcs =
                    [node, self.start(self.transaction(node))].into_iter().flat_map(|node| leaving.of(node));
                let back = arcs.map(|&arc| self.back_in_time(&self.graph.arcs[arc as usize])).min();
                starts.push((back.unwrap_or(i64::MAX), node));
            }
        }
        starts.sort_unstable();
        let mut paths = Paths::new(&self.graph, leaving, WORK);
        let mut limit = u32::MAX;
        for (_, start) in starts {
            if let Some((length, way)) = paths.shortest(start, start, limit) {
                (limit, best) = (length, way);
            }
            if limit == 2 || paths.is_exhausted() {
                break;
            }
        }
        best
    }
}

/// Follows arcs within `core` until a node repeats. Every node in `core` has a successor in it.
fn any_cycle(graph: &Graph, leaving: &OutArcs, core: &[u32]) -> Vec<Arc> {
    let mut way: Vec<Arc> = Vec::new();
    let mut met = vec![usize::MAX; graph.nodes as usize];
    let Some(&(mut node)) = core.first() else { return way };
    loop {
        if met[node as usize] != usize::MAX {
            return way.split_off(met[node as usize]);
        }
        met[node as usize] = way.len();
        let next = leaving.of(node).iter().map(|&arc| graph.arcs[arc as usize]);
        let Some(next) = next.into_iter().find(|arc| core.binary_search(&arc.to).is_ok()) else { return way };
        way.push(next);
        node = next.to;
    }
}
