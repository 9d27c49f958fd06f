//! Searches for a version order without a forbidden cycle.
//!
//! What reads show of that order is given; for registers that is little, and the question is NP-complete in general
//! (Papadimitriou 1979; Biswas and Enea 2019, section 4). So: if one of two orders of two writes would close a circle, the other
//! one is derived (as Cobra and PolySI do; Tan et al. 2020, Huang et al. 2023); if the order of commits that looks most
//! natural then fits, all is well; if not, a pair on the circle that it leaves is tried both ways.

use super::cycles::WORK;
use super::derive::Reachability;
use super::facts::Version;
use super::graph::{Arc, Certainty, Paths, Reason};
use super::orders::{Level, Orders, Pair, Time};
use super::words;
use crate::verdict::Relation;

/// The result of a search for an order.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum SearchResult {
    /// There is one: the transactions in the order of their commits.
    Order(Vec<u32>),
    /// There is none. A circle that arises, and whether it does so only in one of several orders that were tried.
    Circle(Vec<Arc>),
    /// Nobody knows: why.
    Unknown(String),
}

/// One of two orders that was tried.
struct Decision {
    pair: usize,
    /// Which of the two writers came first.
    first: usize,
    is_second: bool,
    arcs: usize,
    missed: usize,
    settled: usize,
}

/// Why no order is looked for any further from here.
pub(super) enum Clash {
    Circle(Vec<Arc>),
    OutOfBudget(String),
}

impl Orders<'_> {
    /// Only tries the order that looks most natural.
    pub fn try_natural_order(mut self) -> Option<Vec<u32>> {
        self.guess().ok()
    }

    /// Looks for an order until it is found, shown to be impossible, or the budget is spent.
    pub fn search(mut self, time: Time) -> SearchResult {
        match self.find(time) {
            SearchResult::Circle(circle) => SearchResult::Circle(self.missing(circle)),
            found => found,
        }
    }

    /// A circle of writes of which one is known to come first only since a reader saw it and read the other: as the circle of that
    /// reader, who missed a write that it had seen. That is what the circle is called by, and what somebody saw.
    fn missing(&self, circle: Vec<Arc>) -> Vec<Arc> {
        let is_missed = |arc: &Arc| matches!(arc.why, Reason::Key { relation: Relation::ReadWrite, .. });
        let mut concluded = circle.iter().filter_map(|arc| match arc.why {
            Reason::Key { key, certainty: Certainty::Read(reader), .. } => {
                Some((key, self.transaction(arc.from), reader))
            }
            _ => None,
        });
        let Some((key, writer, reader)) = concluded.next().filter(|_| !circle.iter().any(is_missed)) else {
            return circle;
        };
        // Where more than that is concluded, nobody saw which of the two writes came first.
        let certainty = if concluded.next().is_some() { Certainty::Tried } else { Certainty::Seen };
        let mut observed = self.graph.clone();
        observed.arcs.retain(|arc| match arc.why {
            Reason::Key { certainty, .. } => certainty == Certainty::Seen && !is_missed(arc),
            _ => true,
        });
        let leaving = observed.leaving();
        let (start, commit) = (self.start(reader), self.commit(writer));
        let Some((_, way)) = Paths::new(&observed, &leaving, WORK).shortest(commit, start, u32::MAX) else {
            return circle;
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
            Err(circle) => circle,
        };
        if self.needs_pairs() && !self.pair() {
            // What was seen may contradict itself all the same.
            if let Err(Clash::Circle(circle)) = self.derive() {
                return SearchResult::Circle(circle);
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
                Err(Clash::Circle(circle)) => circle,
                Ok(()) => match self.guess() {
                    Ok(order) => return SearchResult::Order(order),
                    Err(circle) => match self.open(&circle) {
                        None => circle,
                        Some((pair, first)) => {
                            // As the guess had it, a circle arose: the other way round first.
                            self.attempt(&mut tries, pair, 1 - first, false);
                            continue;
                        }
                    },
                },
            };
            if tries.is_empty() {
                return SearchResult::Circle(clash);
            }
            if !self.back(&mut tries) {
                return SearchResult::Circle(example);
            }
        }
    }

    /// Orders all versions as transactions can commit, and says which circle is left.
    fn guess(&mut self) -> Result<Vec<u32>, Vec<Arc>> {
        let leaving = self.graph.leaving();
        let sorted = self.graph.sorted(&leaving, &self.ranks).map_err(|core| self.circle(&leaving, &core))?;
        if !self.needs_pairs() {
            return Ok(self.commits(&sorted));
        }
        let (arcs, missed) = (self.graph.arcs.len(), self.missed.len());
        self.arrange(&self.schedule(&leaving));
        let leaving = self.graph.leaving();
        let found = match self.graph.sorted(&leaving, &self.ranks) {
            Err(core) => Err(self.circle(&leaving, &core)),
            Ok(sorted) => match self.closed(&leaving, &sorted) {
                Some(circle) => Err(circle),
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

    /// Puts the versions whose order nobody saw in that of the commits.
    fn arrange(&mut self, sorted: &[u32]) {
        let facts = self.facts;
        let mut places = vec![0; self.graph.nodes as usize];
        for (place, &node) in (0_u32..).zip(sorted) {
            places[node as usize] = place;
        }
        for (key, versions) in (0..).zip(&facts.versions) {
            let mut order = versions.loose.clone();
            order.sort_unstable_by_key(|&writer| places[self.commit(writer) as usize]);
            for pair in order.windows(2) {
                self.precede(key, pair[0], pair[1], Certainty::Tried, None);
            }
        }
    }

    /// One writer's version comes before another's: so do those who read it, and missed the other.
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

    /// An open pair of writers whose order a circle depends on, and which of them it has first.
    fn open(&self, circle: &[Arc]) -> Option<(usize, usize)> {
        let find = |key: u32, first: u32, second: u32| {
            let writers = [first.min(second), first.max(second)];
            let place =
                self.pairs.binary_search_by_key(&(key, writers), |pair| (pair.key, pair.writers)).ok()?;
            (!self.pairs[place].is_settled).then_some((place, usize::from(first > second)))
        };
        circle.iter().find_map(|arc| {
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

    /// Takes back what led to a circle, and tries what is left; false if nothing is.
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

    /// An order of all transactions that fits what was seen as well as can be: their places in it.
    pub fn best_fit(mut self) -> Vec<u32> {
        self.is_lenient = self.pair();
        let observed = self.graph.arcs.len();
        // Where that ends does not matter: what has been derived until then helps.
        drop(self.derive());
        let mut leaving = self.graph.leaving();
        if self.graph.sorted(&leaving, &self.ranks).is_err() {
            self.graph.arcs.truncate(observed);
            leaving = self.graph.leaving();
        }
        let mut places = vec![0; self.facts.steps.len()];
        for (place, node) in (0..).zip(self.schedule(&leaving)) {
            if node < self.graph.real {
                places[self.transaction(node) as usize] = place;
            }
        }
        places
    }

    /// Counts steps.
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
