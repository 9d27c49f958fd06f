//! Searches for a version order without a forbidden cycle.
//!
//! Reads of registers reveal little of that order, and the problem is NP-complete in general (Papadimitriou 1979;
//! Biswas and Enea 2019, section 4). The search repeats three steps:
//!
//! 1. If one order of two writes would close a cycle, fix the other (as in Cobra and PolySI: Tan et al. 2020, Huang et
//!    al. 2023).
//! 2. Try the natural commit order from `schedule`, and stop if it has no forbidden cycle.
//! 3. Otherwise, pick a pair of writes on the cycle and try both of its orders.

use super::cycles::WORK;
use super::derive::Reachability;
use super::facts::Version;
use super::graph::{Arc, Certainty, Paths, Reason};
use super::orders::{Level, Orders, Pair, Time};
use super::words;
use crate::verdict::Relation;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum SearchResult {
    /// A valid commit order of the transactions.
    Order(Vec<u32>),
    /// No valid order exists. If several orders were tried, this cycle is an example from one of them.
    Cycle(Vec<Arc>),
    /// The budget ran out. Holds the message.
    Unknown(String),
}

/// A backtracking point: the order tried for a pair, and the list lengths to restore.
struct Decision {
    pair: usize,
    /// The index (0 or 1) of the writer that was put first.
    first: usize,
    is_second: bool,
    arcs: usize,
    missed: usize,
    settled: usize,
}

pub(super) enum Clash {
    Cycle(Vec<Arc>),
    OutOfBudget(String),
}

impl Orders<'_> {
    /// Returns the natural commit order if it is valid, without searching further.
    pub fn try_natural_order(mut self) -> Option<Vec<u32>> {
        self.guess().ok()
    }

    pub fn search(mut self, time: Time) -> SearchResult {
        match self.find(time) {
            SearchResult::Cycle(cycle) => SearchResult::Cycle(self.missing(cycle)),
            found => found,
        }
    }

    /// Restates a cycle from the point of view of a reading transaction, if the cycle has no anti-dependency and relies
    /// on a write order inferred from that transaction's read. The new cycle shows the transaction missing a write that
    /// is visible to it, which matches both the anomaly's name and the client's observation.
    fn missing(&self, cycle: Vec<Arc>) -> Vec<Arc> {
        let is_missed = |arc: &Arc| matches!(arc.why, Reason::Key { relation: Relation::ReadWrite, .. });
        let mut concluded = cycle.iter().filter_map(|arc| match arc.why {
            Reason::Key { key, certainty: Certainty::Read(reader), .. } => {
                Some((key, self.transaction(arc.from), reader))
            }
            _ => None,
        });
        let Some((key, writer, reader)) = concluded.next().filter(|_| !cycle.iter().any(is_missed)) else {
            return cycle;
        };
        // If the cycle has further inferred arcs, the order of the two writes is only an assumption.
        let certainty = if concluded.next().is_some() { Certainty::Tried } else { Certainty::Seen };
        let mut observed = self.graph.clone();
        observed.arcs.retain(|arc| match arc.why {
            Reason::Key { certainty, .. } => certainty == Certainty::Seen && !is_missed(arc),
            _ => true,
        });
        let leaving = observed.leaving();
        let (start, commit) = (self.start(reader), self.commit(writer));
        let Some((_, way)) = Paths::new(&observed, &leaving, WORK).shortest(commit, start, u32::MAX) else {
            return cycle;
        };
        let why = Reason::Key { relation: Relation::ReadWrite, key, certainty };
        [Arc { from: start, to: commit, why }].into_iter().chain(way).collect()
    }

    fn find(&mut self, time: Time) -> SearchResult {
        if matches!(self.level, Level::Monotonic | Level::Atomic | Level::Causal) {
            return self.order_by_visibility(time);
        }
        let example = match self.guess() {
            Ok(order) => return SearchResult::Order(order),
            Err(cycle) => cycle,
        };
        if self.needs_pairs() && !self.pair() {
            // There are too many pairs to search, but the observed dependencies may already form a cycle.
            if let Err(Clash::Cycle(cycle)) = self.derive() {
                return SearchResult::Cycle(cycle);
            }
            let bytes = words::number(self.budget.bytes);
            return SearchResult::Unknown(format!(
                "its writes can come in so many orders that {bytes} bytes do not hold them"
            ));
        }
        let mut tries: Vec<Decision> = Vec::new();
        loop {
            if let Err(Clash::OutOfBudget(why)) =
                self.spend(u64::from(self.graph.nodes) + self.graph.arcs.len() as u64)
            {
                return SearchResult::Unknown(why);
            }
            let clash = match self.derive() {
                Err(Clash::OutOfBudget(why)) => return SearchResult::Unknown(why),
                Err(Clash::Cycle(cycle)) => cycle,
                Ok(()) => match self.guess() {
                    Ok(order) => return SearchResult::Order(order),
                    Err(cycle) => match self.open(&cycle) {
                        None => cycle,
                        Some((pair, first)) => {
                            // The guessed order led to a cycle, so try the opposite first.
                            self.attempt(&mut tries, pair, 1 - first, false);
                            continue;
                        }
                    },
                },
            };
            if tries.is_empty() {
                return SearchResult::Cycle(clash);
            }
            if !self.back(&mut tries) {
                return SearchResult::Cycle(example);
            }
        }
    }

    /// Tentatively orders all versions by the natural commit order. Returns that order, or a cycle that it causes.
    fn guess(&mut self) -> Result<Vec<u32>, Vec<Arc>> {
        let leaving = self.graph.leaving();
        let sorted = self.graph.sorted(&leaving, &self.ranks).map_err(|core| self.cycle(&leaving, &core))?;
        if !self.needs_pairs() {
            return Ok(self.commits(&sorted));
        }
        let (arcs, missed) = (self.graph.arcs.len(), self.missed.len());
        self.arrange(&self.schedule(&leaving));
        let leaving = self.graph.leaving();
        let found = match self.graph.sorted(&leaving, &self.ranks) {
            Err(core) => Err(self.cycle(&leaving, &core)),
            Ok(sorted) => match self.closed(&leaving, &sorted) {
                Some(cycle) => Err(cycle),
                None => Ok(self.commits(&sorted)),
            },
        };
        self.graph.arcs.truncate(arcs);
        self.missed.truncate(missed);
        found
    }

    pub(super) fn commits(&self, sorted: &[u32]) -> Vec<u32> {
        let real = sorted.iter().filter(|&&node| node < self.graph.real);
        let commits = real.filter(|&&node| self.commit(self.transaction(node)) == node);
        let transactions = commits.map(|&node| self.transaction(node));
        transactions.filter(|&transaction| self.facts.committed[transaction as usize]).collect()
    }

    /// Orders the unordered versions of each key by their writers' commits in `sorted`.
    fn arrange(&mut self, sorted: &[u32]) {
        let facts = self.facts;
        let mut places = vec![0; self.graph.nodes as usize];
        for (index, &node) in (0_u32..).zip(sorted) {
            places[node as usize] = index;
        }
        for (key, versions) in (0..).zip(&facts.versions) {
            let mut order = versions.loose.clone();
            order.sort_unstable_by_key(|&writer| places[self.commit(writer) as usize]);
            for pair in order.windows(2) {
                self.precede(key, pair[0], pair[1], Certainty::Tried, None);
            }
        }
    }

    /// Orders the version of `first`, and all its readers, before the version of `second`. Skips arcs that `known`
    /// already implies.
    pub(super) fn precede(
        &mut self,
        key: u32,
        first: u32,
        second: u32,
        certainty: Certainty,
        known: Option<&Reachability>,
    ) {
        let (start, commit) = (self.start(second), self.commit(second));
        let to = if self.level == Level::Prefix { commit } else { start };
        if known.is_none_or(|known| !known.leads(self.commit(first), to)) {
            self.depend(Relation::WriteWrite, key, first, second, certainty);
        }
        for reader in self.facts.versions[key as usize].readers(first) {
            if known.is_none_or(|known| !known.leads(self.start(reader), commit)) {
                self.depend(Relation::ReadWrite, key, reader, second, certainty);
            }
        }
    }

    /// Returns an unsettled pair that a cycle depends on, and the index of the writer that the cycle puts first.
    fn open(&self, cycle: &[Arc]) -> Option<(usize, usize)> {
        let find = |key: u32, first: u32, second: u32| {
            let writers = [first.min(second), first.max(second)];
            let index =
                self.pairs.binary_search_by_key(&(key, writers), |pair| (pair.key, pair.writers)).ok()?;
            (!self.pairs[index].is_settled).then_some((index, usize::from(first > second)))
        };
        cycle.iter().find_map(|arc| {
            let Reason::Key { relation, key, certainty: Certainty::Tried } = arc.why else { return None };
            let (from, to) = (self.transaction(arc.from), self.transaction(arc.to));
            if relation == Relation::WriteWrite {
                return find(key, from, to);
            }
            let reads = self.facts.versions[key as usize].reads.iter().filter(|read| read.reader == from);
            reads
                .filter_map(|read| if let Version::Of(writer) = read.version { Some(writer) } else { None })
                .find_map(|writer| find(key, writer, to))
        })
    }

    pub(super) fn settle(
        &mut self,
        pair: usize,
        first: usize,
        certainty: Certainty,
        known: Option<&Reachability>,
    ) {
        let Pair { key, writers, .. } = self.pairs[pair];
        self.pairs[pair].is_settled = true;
        self.settled.push(pair);
        self.precede(key, writers[first], writers[1 - first], certainty, known);
    }

    fn attempt(&mut self, tries: &mut Vec<Decision>, pair: usize, first: usize, is_second: bool) {
        let (arcs, missed, settled) = (self.graph.arcs.len(), self.missed.len(), self.settled.len());
        tries.push(Decision { pair, first, is_second, arcs, missed, settled });
        self.settle(pair, first, Certainty::Tried, None);
    }

    /// Backtracks to the latest pair with an untried order, and tries that order. Returns false if there is none.
    fn back(&mut self, tries: &mut Vec<Decision>) -> bool {
        while let Some(last) = tries.pop() {
            self.graph.arcs.truncate(last.arcs);
            self.missed.truncate(last.missed);
            for pair in self.settled.drain(last.settled..) {
                self.pairs[pair].is_settled = false;
            }
            if !last.is_second {
                self.attempt(tries, last.pair, 1 - last.first, true);
                return true;
            }
        }
        false
    }

    /// Returns each transaction's position in an order that approximately fits the history's reads.
    pub fn best_fit(mut self) -> Vec<u32> {
        self.is_lenient = self.pair();
        let observed = self.graph.arcs.len();
        // Ignore errors: the orders derived up to that point still help.
        drop(self.derive());
        let mut leaving = self.graph.leaving();
        if self.graph.sorted(&leaving, &self.ranks).is_err() {
            self.graph.arcs.truncate(observed);
            leaving = self.graph.leaving();
        }
        let mut places = vec![0; self.facts.steps.len()];
        for (index, node) in (0..).zip(self.schedule(&leaving)) {
            if node < self.graph.real {
                places[self.transaction(node) as usize] = index;
            }
        }
        places
    }

    pub(super) fn spend(&mut self, steps: u64) -> Result<(), Clash> {
        self.steps += steps;
        if self.steps <= self.budget.steps {
            return Ok(());
        }
        Err(Clash::OutOfBudget(format!(
            "it takes more than {} steps to find out",
            words::number(self.budget.steps)
        )))
    }
}
