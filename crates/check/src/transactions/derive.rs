//! Derives forced version orders: those whose reverse would close a cycle.

use super::graph::{Arc, Certainty, OutArcs, Paths, Reach, Reason};
use super::orders::{Level, Orders, Pair};
use super::search::Clash;
use super::words;
use crate::verdict::Relation;

/// The maximum number of new arcs for which reachability is updated incrementally.
const MAX_INCREMENTAL_ARCS: usize = 40;

pub(super) struct Reachability {
    reach: Reach,
    /// Each node's target index in `reach`, or `u32::MAX` if it is not a target.
    places: Vec<u32>,
}

impl Reachability {
    pub fn leads(&self, from: u32, to: u32) -> bool {
        self.reach.leads(from, self.places[to as usize] as usize)
    }
}

impl Orders<'_> {
    /// Orders every pair of writers whose opposite order would close a cycle, until nothing changes.
    pub(super) fn derive(&mut self) -> Result<(), Clash> {
        loop {
            let leaving = self.graph.leaving();
            let sorted = self.graph.sorted(&leaving, &self.ranks);
            let sorted = sorted.map_err(|core| Clash::Cycle(self.cycle(&leaving, &core)))?;
            if let Some(cycle) = self.closed(&leaving, &sorted) {
                return Err(Clash::Cycle(cycle));
            }
            let mut open: Vec<usize> =
                (0..self.pairs.len()).filter(|&pair| !self.pairs[pair].is_settled).collect();
            if open.is_empty() {
                return Ok(());
            }
            let mut known = self.know(&leaving, &sorted, &open)?;
            let mut is_new = false;
            loop {
                let (arcs, settled) = (self.graph.arcs.len(), self.settled.len());
                self.decide(&known, &open)?;
                if self.settled.len() == settled {
                    break;
                }
                is_new = true;
                if !self.learn(&mut known, arcs)? {
                    break;
                }
                open.retain(|&pair| !self.pairs[pair].is_settled);
            }
            if !is_new {
                return Ok(());
            }
        }
    }

    fn decide(&mut self, known: &Reachability, open: &[usize]) -> Result<(), Clash> {
        self.spend(open.len() as u64)?;
        for &pair in open {
            let Pair { key, writers: [one, other], .. } = self.pairs[pair];
            match (self.closing(known, key, one, other), self.closing(known, key, other, one)) {
                (None, None) => {}
                // Both orders close a cycle. Mark the pair as settled without ordering it.
                (Some(_), Some(_)) if self.is_lenient => {
                    self.pairs[pair].is_settled = true;
                    self.settled.push(pair);
                }
                (Some(arc), Some(opposite)) => {
                    return Err(Clash::Cycle(self.either(arc, opposite)));
                }
                (Some(arc), None) => self.settle(pair, 1, self.reason(arc), Some(known)),
                (None, Some(arc)) => self.settle(pair, 0, self.reason(arc), Some(known)),
            }
        }
        Ok(())
    }

    /// Updates `known` with the graph's arcs from index `arcs` on. Returns false if `known` must be recomputed from
    /// scratch instead.
    fn learn(&mut self, known: &mut Reachability, arcs: usize) -> Result<bool, Clash> {
        if self.graph.arcs.len() - arcs > MAX_INCREMENTAL_ARCS {
            return Ok(false);
        }
        for index in arcs..self.graph.arcs.len() {
            let Arc { from, to, .. } = self.graph.arcs[index];
            let target = known.places[from as usize];
            if target == u32::MAX || known.leads(to, from) {
                return Ok(false);
            }
            self.spend(u64::from(self.graph.nodes) / 4)?;
            known.reach.join(target as usize, to);
        }
        Ok(true)
    }

    /// Computes which nodes can reach the writers in the still unordered pairs `open`, and the readers of those
    /// writers' versions.
    fn know(&mut self, leaving: &OutArcs, sorted: &[u32], open: &[usize]) -> Result<Reachability, Clash> {
        let mut is_queried = vec![false; self.graph.nodes as usize];
        for &pair in open {
            let Pair { key, writers, .. } = self.pairs[pair];
            for writer in writers {
                is_queried[self.commit(writer) as usize] = true;
                is_queried[self.start(writer) as usize] = true;
                for reader in self.facts.versions[key as usize].readers(writer) {
                    is_queried[self.start(reader) as usize] = true;
                }
            }
        }
        let nodes: Vec<u32> = (0..self.graph.nodes).filter(|&node| is_queried[node as usize]).collect();
        let row = nodes.len().div_ceil(64) as u64;
        let bytes = row * 8 * u64::from(self.graph.nodes);
        self.spend(open.len() as u64 + (self.graph.arcs.len() as u64 * row).div_ceil(16))?;
        if bytes > self.budget.bytes {
            let text = format!("it takes more than {} bytes to find out", words::number(self.budget.bytes));
            return Err(Clash::OutOfBudget(text));
        }
        let mut places = vec![u32::MAX; self.graph.nodes as usize];
        for (index, &node) in (0..).zip(&nodes) {
            places[node as usize] = index;
        }
        Ok(Reachability { reach: Reach::new(&self.graph, leaving, sorted, &nodes), places })
    }

    /// Returns the dependency that would close a cycle if `first` wrote `key` before `second`.
    fn closing(&self, known: &Reachability, key: u32, first: u32, second: u32) -> Option<Arc> {
        let arc = |relation, from, to| Arc {
            from,
            to,
            why: Reason::Key { relation, key, certainty: Certainty::Tried },
        };
        let (start, commit) = (self.start(second), self.commit(second));
        let to = if self.level == Level::Prefix { commit } else { start };
        let from = self.commit(first);
        if known.leads(to, from) {
            return Some(arc(Relation::WriteWrite, from, to));
        }
        let mut readers = self.facts.versions[key as usize].readers(first).filter(|&reader| reader != second);
        let reader = readers.find(|&reader| known.leads(commit, self.start(reader)))?;
        Some(arc(Relation::ReadWrite, self.start(reader), commit))
    }

    fn reason(&self, closing: Arc) -> Certainty {
        match closing.why {
            Reason::Key { relation: Relation::ReadWrite, .. } => {
                Certainty::Read(self.transaction(closing.from))
            }
            _ => Certainty::Derived,
        }
    }

    /// Returns a cycle to report when both orders of two writers fail. `one` and `other` are the closing arcs of the
    /// two orders.
    fn either(&self, one: Arc, other: Arc) -> Vec<Arc> {
        // If one of the two orders contradicts a known write-write dependency, the other order is certain.
        let is_known = |arc: &Arc| matches!(arc.why, Reason::Key { relation: Relation::WriteWrite, .. });
        let certain = |mut arc: Arc| {
            if let Reason::Key { certainty, .. } = &mut arc.why {
                *certainty = Certainty::Seen;
            }
            vec![arc]
        };
        let arcs = match (is_known(&one), is_known(&other)) {
            (true, false) => certain(other),
            (false, true) => certain(one),
            _ => vec![one, other],
        };
        // Rebuild the adjacency lists: the cycle may use arcs that were just derived.
        let leaving = self.graph.leaving();
        let mut paths = Paths::new(&self.graph, &leaving, u64::MAX);
        let mut cycles: Vec<Vec<Arc>> = Vec::new();
        for arc in arcs {
            let way = paths.shortest(arc.to, arc.from, u32::MAX);
            cycles.extend(way.map(|(_, way)| [arc].into_iter().chain(way).collect()));
        }
        cycles.into_iter().min_by_key(Vec::len).unwrap_or_default()
    }
}
