//! Searches for a version order without a forbidden cycle.
//!
//! What reads show of that order is given; for registers that is little, and the question is NP-complete in general
//! (Papadimitriou 1979; Biswas and Enea 2019, section 4). So: if one of two orders of two writes would close a circle, the other
//! one is derived (as Cobra and PolySI do; Tan et al. 2020, Huang et al. 2023); if the order of commits that looks most
//! natural then fits, all is well; if not, a pair on the circle that it leaves is tried both ways.

use super::circles::WORK;
use super::derive::Known;
use super::facts::{Facts, Version, Versions};
use super::graph::{Arc, Graph, Paths, Sure, Why};
use super::schedule::Deeds;
use super::words;
use crate::judge::Budget;
use crate::verdict::Relation;

/// Which circles of dependencies are forbidden (Adya 1999, chapter 4; Cerone and Gotsman 2018), each more than those before it
/// but for [`Level::View`] and [`Level::Prefix`]. Those of versions nobody needs to try orders for are in [`super::visible`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Level {
    /// Of writes alone: G0.
    Writes,
    /// Of writes and reads: G1c.
    Committed,
    /// Monotonic atomic view: the read committed of Biswas and Enea.
    Monotonic,
    /// Read atomic.
    Atomic,
    /// Causal.
    Causal,
    /// With one anti-dependency at most: G-single.
    View,
    /// Those that are none if each transaction reads what a beginning of the order of commits left.
    Prefix,
    /// Without two anti-dependencies in a row: G-nonadjacent.
    Snapshot,
    /// All: G2-item.
    Serial,
}

/// Which order in time counts as a dependency, each more than those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Time {
    /// None.
    None,
    /// The order of each client's own transactions.
    Session,
    /// Real-time order: one transaction ended before the other began.
    Real,
}

/// What came of looking for an order.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Found {
    /// There is one: the transactions in the order of their commits.
    Order(Vec<u32>),
    /// There is none. A circle that arises, and whether it does so only in one of several orders that were tried.
    Circle(Vec<Arc>),
    /// Nobody knows: why.
    Unknown(String),
}

/// Two writers of a key of whom nobody saw who came first.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pair {
    pub key: u32,
    pub writers: [u32; 2],
    pub is_settled: bool,
}

/// One of two orders that was tried.
struct Try {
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
    Spent(String),
}

/// What is known of the order of transactions, at one level.
pub(super) struct Orders<'f> {
    pub(super) facts: &'f Facts<'f>,
    pub(super) level: Level,
    pub(super) graph: Graph,
    /// Anti-dependencies that [`Level::View`] forbids to close a circle; at the other levels they are in the graph.
    pub(super) missed: Vec<Arc>,
    pub(super) pairs: Vec<Pair>,
    /// Those that are settled, in the order in which that happened.
    pub(super) settled: Vec<usize>,
    /// By node, in which order it comes if nothing else tells.
    pub(super) ranks: Vec<(bool, u32)>,
    pub(super) deeds: Deeds,
    /// Whether contradictions are passed over.
    pub(super) is_lenient: bool,
    pub(super) budget: Budget,
    steps: u64,
}

impl<'f> Orders<'f> {
    /// Takes what was seen; `None` if that is more than the budget's bytes hold. The hint is a place for each transaction in an order
    /// that may well be right.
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
            deeds: Deeds::default(),
            is_lenient: false,
            budget,
            steps: 0,
        };
        if orders.size() > budget.bytes {
            return None;
        }
        orders.nodes(hint);
        orders.add_observed();
        orders.time(time);
        if orders.needs_pairs() {
            orders.deeds = Deeds::new(facts);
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

    /// The node at which it commits.
    pub(super) fn commit(&self, transaction: u32) -> u32 {
        if self.is_split() { 2 * transaction + 1 } else { transaction }
    }

    /// Which transaction a node belongs to.
    pub fn transaction(&self, node: u32) -> u32 {
        if self.is_split() { node / 2 } else { node }
    }

    /// About how many bytes the graph will take.
    fn size(&self) -> u64 {
        let arcs = self.facts.versions.iter().map(|versions| {
            let last = Version::After(versions.order.len() as u32);
            let readers = versions.reads.iter().filter(|read| read.version == last).count() as u64;
            let (order, loose) = (versions.order.len() as u64, versions.loose.len() as u64);
            order + versions.reads.len() as u64 + (readers + 1) * loose
        });
        arcs.sum::<u64>() * size_of::<Arc>() as u64
    }

    /// Whether the order of versions that nobody saw makes a difference.
    fn needs_pairs(&self) -> bool {
        self.level >= Level::View
    }

    fn nodes(&mut self, hint: Option<&[u32]>) {
        let operations = &self.facts.history.operations;
        for (transaction, operation) in (0..).zip(operations) {
            let end = operation.ended.unwrap_or(operation.began);
            let end = hint.map_or(end, |hint| hint[transaction as usize]);
            if self.is_split() {
                // A snapshot is taken late and a commit follows at once, if nothing else tells.
                self.ranks.push((true, end));
                self.graph.add(2 * transaction, 2 * transaction + 1, Why::Same);
            }
            self.ranks.push((!self.is_split(), end));
        }
        self.graph.real = self.ranks.len() as u32;
        self.graph.nodes = self.graph.real;
    }

    /// The dependencies that were seen.
    fn add_observed(&mut self) {
        let facts = self.facts;
        for (key, versions) in (0..).zip(&facts.versions) {
            for pair in versions.order.windows(2) {
                self.depend(Relation::WriteWrite, key, pair[0], pair[1], Sure::Seen);
            }
            for &loose in versions.order.last().iter().flat_map(|_| &versions.loose) {
                let last = versions.order[versions.order.len() - 1];
                self.depend(Relation::WriteWrite, key, last, loose, Sure::Seen);
            }
            for read in &versions.reads {
                if let Some(writer) = versions.writer(read.version) {
                    self.depend(Relation::WriteRead, key, writer, read.reader, Sure::Seen);
                }
                let Version::After(count) = read.version else { continue };
                match versions.order.get(count as usize) {
                    Some(&next) => self.depend(Relation::ReadWrite, key, read.reader, next, Sure::Seen),
                    None => {
                        for &next in &versions.loose {
                            self.depend(Relation::ReadWrite, key, read.reader, next, Sure::Seen);
                        }
                    }
                }
            }
        }
    }

    /// Takes up all pairs of writers whose order nobody saw; false if there are too many.
    fn pair(&mut self) -> bool {
        let count = |versions: &Versions| (versions.loose.len() as u64).pow(2) / 2;
        let count: u64 = self.facts.versions.iter().map(count).sum();
        if count.saturating_mul(size_of::<Pair>() as u64) > self.budget.bytes {
            return false;
        }
        for (key, versions) in (0..).zip(&self.facts.versions) {
            for (place, &one) in versions.loose.iter().enumerate() {
                let others = versions.loose[place + 1..].iter();
                self.pairs.extend(others.map(|&other| Pair {
                    key,
                    writers: [one, other],
                    is_settled: false,
                }));
            }
        }
        true
    }

    /// One transaction depends on another by what both did to a key.
    pub(super) fn depend(&mut self, relation: Relation, key: u32, from: u32, to: u32, sure: Sure) {
        if from == to {
            return;
        }
        let why = Why::Key { relation, key, sure };
        match (relation, self.level) {
            (Relation::WriteWrite, Level::Prefix) => self.graph.add(self.commit(from), self.commit(to), why),
            (Relation::WriteRead, Level::Writes) => {}
            (Relation::ReadWrite, level) if level <= Level::Causal => {}
            (Relation::ReadWrite, Level::View) => self.missed.push(Arc { from, to, why }),
            (Relation::ReadWrite, _) => self.graph.add(self.start(from), self.commit(to), why),
            _ => self.graph.add(self.commit(from), self.start(to), why),
        }
    }

    /// Adds the order in time: each end leads to a moment, each moment to the next, and the last one before a beginning to that.
    fn time(&mut self, time: Time) {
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
                moment.into_iter().for_each(|moment| self.graph.add(moment, start, Why::Time(relation)));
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
                    .for_each(|moment| self.graph.add(moment, next, Why::Time(relation)));
                is_fresh = true;
            }
            let commit = self.commit(transaction);
            moment.into_iter().for_each(|moment| self.graph.add(commit, moment, Why::Time(relation)));
        }
    }

    /// Only tries the order that looks most natural.
    pub fn glance(mut self) -> Option<Vec<u32>> {
        self.guess().ok()
    }

    /// Looks for an order until it is found, shown to be impossible, or the budget is spent.
    pub fn search(mut self, time: Time) -> Found {
        match self.find(time) {
            Found::Circle(circle) => Found::Circle(self.missing(circle)),
            found => found,
        }
    }

    /// A circle of writes of which one is known to come first only since a reader saw it and read the other: as the circle of that
    /// reader, who missed a write that it had seen. That is what the circle is called by, and what somebody saw.
    fn missing(&self, circle: Vec<Arc>) -> Vec<Arc> {
        let is_missed = |arc: &Arc| matches!(arc.why, Why::Key { relation: Relation::ReadWrite, .. });
        let mut concluded = circle.iter().filter_map(|arc| match arc.why {
            Why::Key { key, sure: Sure::Read(reader), .. } => Some((key, self.transaction(arc.from), reader)),
            _ => None,
        });
        let Some((key, writer, reader)) = concluded.next().filter(|_| !circle.iter().any(is_missed)) else {
            return circle;
        };
        // Where more than that is concluded, nobody saw which of the two writes came first.
        let sure = if concluded.next().is_some() { Sure::Tried } else { Sure::Seen };
        let mut seen = self.graph.clone();
        seen.arcs.retain(|arc| match arc.why {
            Why::Key { sure, .. } => sure == Sure::Seen && !is_missed(arc),
            _ => true,
        });
        let leaving = seen.leaving();
        let (start, commit) = (self.start(reader), self.commit(writer));
        let Some((_, way)) = Paths::new(&seen, &leaving, WORK).shortest(commit, start, u32::MAX) else {
            return circle;
        };
        let why = Why::Key { relation: Relation::ReadWrite, key, sure };
        [Arc { from: start, to: commit, why }].into_iter().chain(way).collect()
    }

    fn find(&mut self, time: Time) -> Found {
        if matches!(self.level, Level::Monotonic | Level::Atomic | Level::Causal) {
            return self.see(time);
        }
        let example = match self.guess() {
            Ok(order) => return Found::Order(order),
            Err(circle) => circle,
        };
        if self.needs_pairs() && !self.pair() {
            // What was seen may contradict itself all the same.
            if let Err(Clash::Circle(circle)) = self.derive() {
                return Found::Circle(circle);
            }
            let bytes = words::number(self.budget.bytes);
            return Found::Unknown(format!(
                "its writes can come in so many orders that {bytes} bytes do not hold them"
            ));
        }
        let mut tries: Vec<Try> = Vec::new();
        loop {
            if let Err(Clash::Spent(why)) =
                self.spend(u64::from(self.graph.nodes) + self.graph.arcs.len() as u64)
            {
                return Found::Unknown(why);
            }
            let clash = match self.derive() {
                Err(Clash::Spent(why)) => return Found::Unknown(why),
                Err(Clash::Circle(circle)) => circle,
                Ok(()) => match self.guess() {
                    Ok(order) => return Found::Order(order),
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
                return Found::Circle(clash);
            }
            if !self.back(&mut tries) {
                return Found::Circle(example);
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
                self.precede(key, pair[0], pair[1], Sure::Tried, None);
            }
        }
    }

    /// One writer's version comes before another's: so do those who read it, and missed the other.
    pub(super) fn precede(&mut self, key: u32, first: u32, second: u32, sure: Sure, known: Option<&Known>) {
        let (start, commit) = (self.start(second), self.commit(second));
        let to = if self.level == Level::Prefix { commit } else { start };
        if known.is_none_or(|known| !known.leads(self.commit(first), to)) {
            self.depend(Relation::WriteWrite, key, first, second, sure);
        }
        for reader in self.facts.versions[key as usize].readers(first) {
            if known.is_none_or(|known| !known.leads(self.start(reader), commit)) {
                self.depend(Relation::ReadWrite, key, reader, second, sure);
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
            let Why::Key { relation, key, sure: Sure::Tried } = arc.why else { return None };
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

    pub(super) fn settle(&mut self, pair: usize, first: usize, sure: Sure, known: Option<&Known>) {
        let Pair { key, writers, .. } = self.pairs[pair];
        self.pairs[pair].is_settled = true;
        self.settled.push(pair);
        self.precede(key, writers[first], writers[1 - first], sure, known);
    }

    fn attempt(&mut self, tries: &mut Vec<Try>, pair: usize, first: usize, is_second: bool) {
        let (arcs, missed, settled) = (self.graph.arcs.len(), self.missed.len(), self.settled.len());
        tries.push(Try { pair, first, is_second, arcs, missed, settled });
        self.settle(pair, first, Sure::Tried, None);
    }

    /// Takes back what led to a circle, and tries what is left; false if nothing is.
    fn back(&mut self, tries: &mut Vec<Try>) -> bool {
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
    pub fn lean(mut self) -> Vec<u32> {
        self.is_lenient = self.pair();
        let seen = self.graph.arcs.len();
        // Where that ends does not matter: what has been derived until then helps.
        drop(self.derive());
        let mut leaving = self.graph.leaving();
        if self.graph.sorted(&leaving, &self.ranks).is_err() {
            self.graph.arcs.truncate(seen);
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
        Err(Clash::Spent(format!(
            "it takes more than {} steps to find out",
            words::number(self.budget.steps)
        )))
    }
}

/// Whether a transaction takes its snapshot at one moment and commits at another.
pub(super) fn is_split(level: Level) -> bool {
    matches!(level, Level::Prefix | Level::Snapshot)
}
