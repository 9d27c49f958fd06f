//! Finds Adya's cycles in a graph of known dependencies between transactions.

use std::collections::{BTreeMap, VecDeque};

use lightcone_check::{History, OpStatus, Relation};

/// The maximum number of edges to follow per level. Like Maelstrom, we ignore a search that gives up.
const MAX_STEPS: u64 = 2_000_000;

/// A class of forbidden cycles. Each level includes the previous ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Level {
    /// Cycles of write-write dependencies (G0).
    Writes,
    /// Cycles without an anti-dependency (G1c).
    Committed,
    /// Cycles with at most one anti-dependency (G-single).
    Single,
    /// Cycles without two consecutive anti-dependencies (G-nonadjacent).
    Nonadjacent,
    /// All cycles (G2-item).
    Any,
}

/// Elle's names for each level's cycles: plain, with a session edge, and with a real-time edge.
const LEVELS: [(Level, [&str; 3]); 5] = [
    (Level::Writes, ["G0", "G0-process", "G0-realtime"]),
    (Level::Committed, ["G1c", "G1c-process", "G1c-realtime"]),
    (Level::Single, ["G-single", "G-single-process", "G-single-realtime"]),
    (Level::Nonadjacent, ["G-nonadjacent", "G-nonadjacent-process", "G-nonadjacent-realtime"]),
    (Level::Any, ["G2-item", "G2-item-process", "G2-item-realtime"]),
];

impl Level {
    /// Returns the value of `is_blocked` after following an edge, or `None` if this level cannot follow it.
    /// `is_blocked` means that the next edge must not be an anti-dependency.
    fn follow(self, is_blocked: bool, relation: Relation) -> Option<bool> {
        match (self, relation) {
            (Level::Writes, Relation::WriteRead) => None,
            (Level::Writes | Level::Committed, Relation::ReadWrite) => None,
            (Level::Single | Level::Nonadjacent, Relation::ReadWrite) => (!is_blocked).then_some(true),
            (Level::Single, _) => Some(is_blocked),
            _ => Some(false),
        }
    }
}

/// Transaction `from` must precede transaction `to`. Both are operation indices.
#[derive(Clone, Copy, Debug)]
pub(super) struct Dependency {
    pub from: usize,
    pub to: usize,
    pub relation: Relation,
    /// The key and value that `from` read or wrote. Unused for session and real-time edges.
    pub version: (i64, Option<i64>),
}

/// The outgoing edges of each transaction.
pub(super) struct Graph(Vec<Vec<Dependency>>);

impl Graph {
    pub fn new(transactions: usize) -> Graph {
        Graph(vec![Vec::new(); transactions])
    }

    pub fn add(&mut self, dependency: Dependency) {
        if dependency.from != dependency.to {
            self.0[dependency.from].push(dependency);
        }
    }

    /// Adds a session edge between consecutive committed transactions of each client.
    pub fn add_sessions(&mut self, history: &History) {
        let mut latest = BTreeMap::new();
        for (to, operation) in
            history.operations.iter().enumerate().filter(|(_, it)| it.outcome == OpStatus::Ok)
        {
            if let Some(from) = latest.insert(operation.process, to) {
                self.add(Dependency { from, to, relation: Relation::Session, version: (0, None) });
            }
        }
    }

    /// Adds real-time edges between committed transactions that do not overlap, omitting transitive edges.
    pub fn add_real_time(&mut self, history: &History) {
        let operations = &history.operations;
        // `open` holds the transactions that are still running. `frontier` holds the latest finished ones: those after
        // whose end no other finished transaction began.
        let (mut open, mut frontier) = (Vec::<usize>::new(), Vec::<usize>::new());
        for (to, operation) in operations.iter().enumerate().filter(|(_, it)| it.outcome == OpStatus::Ok) {
            frontier.extend(open.extract_if(.., |&mut other| operations[other].is_before(operation)));
            if let Some(&youngest) = frontier.iter().max() {
                frontier.retain(|&other| !operations[other].is_before(&operations[youngest]));
            }
            for &from in &frontier {
                self.add(Dependency { from, to, relation: Relation::RealTime, version: (0, None) });
            }
            open.push(to);
        }
    }

    /// Returns the name and edges of a short cycle at the lowest level that has one, searching up to `most`.
    pub fn cycle(&self, most: Level) -> Option<(&'static str, Vec<Dependency>)> {
        LEVELS.into_iter().filter(|&(level, _)| level <= most).find_map(|(level, names)| {
            let (components, mut steps) = (self.components(level), 0);
            let cycles =
                (0..self.0.len()).filter_map(|start| self.search(start, level, &components, &mut steps));
            let cycle = cycles.take(20).min_by_key(Vec::len)?;
            let has = |relation| cycle.iter().any(|step| step.relation == relation);
            Some((
                names[usize::from(has(Relation::Session)) + 2 * usize::from(has(Relation::RealTime))],
                cycle,
            ))
        })
    }

    /// The shortest cycle through a transaction, by breadth-first search within its component.
    fn search(
        &self,
        start: usize,
        level: Level,
        components: &[usize],
        steps: &mut u64,
    ) -> Option<Vec<Dependency>> {
        let mut reached: BTreeMap<(usize, bool), (Dependency, bool)> = BTreeMap::new();
        let mut queue = VecDeque::from([(start, false)]);
        while let Some((from, was_blocked)) = queue.pop_front().filter(|_| *steps < MAX_STEPS) {
            for &edge in self.0[from].iter().filter(|edge| components[edge.to] == components[start]) {
                *steps += 1;
                let Some(is_blocked) = level.follow(was_blocked, edge.relation) else { continue };
                if edge.to != start && !reached.contains_key(&(edge.to, is_blocked)) {
                    reached.insert((edge.to, is_blocked), (edge, was_blocked));
                    queue.push_back((edge.to, is_blocked));
                } else if edge.to == start && !(is_blocked && level == Level::Nonadjacent) {
                    let back =
                        |&(edge, state): &(Dependency, bool)| reached.get(&(edge.from, state)).copied();
                    let mut cycle: Vec<_> = std::iter::successors(Some((edge, was_blocked)), back)
                        .map(|(edge, _)| edge)
                        .collect();
                    cycle.reverse();
                    return Some(cycle);
                }
            }
        }
        None
    }

    /// For each transaction, a number for its strongly connected component among the edges of a level (Kosaraju's algorithm).
    fn components(&self, level: Level) -> Vec<usize> {
        let edges = |from: usize| {
            self.0[from].iter().filter(move |edge| level.follow(false, edge.relation).is_some())
        };
        let count = self.0.len();
        let (mut finished, mut is_visited, mut sources) =
            (Vec::new(), vec![false; count], vec![Vec::new(); count]);
        for root in 0..count {
            let is_new = !std::mem::replace(&mut is_visited[root], true);
            let mut stack = Vec::from_iter(is_new.then(|| (root, edges(root))));
            while let Some((from, rest)) = stack.last_mut() {
                let Some(edge) = rest.next() else {
                    finished.push(*from);
                    stack.pop();
                    continue;
                };
                sources[edge.to].push(edge.from);
                if !std::mem::replace(&mut is_visited[edge.to], true) {
                    stack.push((edge.to, edges(edge.to)));
                }
            }
        }
        let mut components = vec![usize::MAX; count];
        for root in finished.into_iter().rev() {
            let mut stack = vec![root];
            while let Some(next) = stack.pop() {
                if components[next] == usize::MAX {
                    components[next] = root;
                    stack.extend(&sources[next]);
                }
            }
        }
        components
    }
}
