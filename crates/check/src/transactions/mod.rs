//! Checks transactions over lists and registers against isolation levels.
//!
//! Each level forbids a set of phenomena (Adya, *Weak Consistency*, 1999, chapter 4). Some show in the reads alone:
//! aborted reads (G1a), intermediate reads (G1b) and lost updates. The others are cycles of write-write, write-read and
//! read-write dependencies, which depend on the version order. Reads of a list reveal that order (Kingsbury and Alvaro,
//! *Elle*, 2020). For registers and unread appends it is unknown, and a level holds if it holds under some version
//! order.
//!
//! | level | forbidden cycles | also forbidden |
//! |---|---|---|
//! | read uncommitted | of writes: G0 | reads of values never written |
//! | read committed | of writes and reads: G1c | G1a, G1b |
//! | cursor stability | G1c | lost updates |
//! | consistent view (PL-2+) | with one anti-dependency: G-single | |
//! | snapshot isolation | without two anti-dependencies in a row | `internal`: own writes not seen |
//! | repeatable read | all but those through a phantom: G2-item | |
//! | serializable | all: G2 | |
//!
//! A query reads every item that matches its predicate, also those that do not exist yet. Repeatable read (PL-2.99)
//! and the levels below it allow phantoms, so for them a query reads only the items that it found.
//!
//! Monotonic atomic view, read atomic, causal and prefix follow the axioms of Biswas and Enea (*On the Complexity of Checking Transactional
//! Consistency*, 2019, section 2.3). Strong-session levels add session order to the dependencies; strong and strict
//! levels add real-time order.
//!
//! | module | purpose |
//! |---|---|
//! | `transcript` | parses the steps of each transaction |
//! | `facts` | infers reads-from, the known version order and read anomalies |
//! | `graph` | topological sort, reachability and shortest paths |
//! | `orders` | builds the dependency graph for one level |
//! | `search` | searches for a version order without a forbidden cycle |
//! | `derive` | derives forced version orders |
//! | `cycles` | finds short cycles for the evidence |
//! | `schedule` | guesses the order that the search tries first |
//! | `visible` | checks the levels that need no search |
//! | `words` | describes the results in sentences |

mod cycles;
mod derive;
mod facts;
mod graph;
mod orders;
mod schedule;
mod search;
mod transcript;
mod visible;
mod words;

use std::collections::BTreeMap;

use self::facts::Facts;
use self::graph::{Arc, Certainty, Reason};
use self::orders::{Level, Orders, Time, is_split};
use self::search::SearchResult;
use self::transcript::Transcript;
use crate::history::History;
use crate::judge::{BadHistory, Budget, Question, Report};
use crate::map;
use crate::model::{Data, Model};
use crate::verdict::{Edge, Evidence, Point, Relation, Verdict};

/// The anomalies that every level forbids, because no version order explains them.
const UNCOMMITTED: &[&str] = &["garbage-read", "duplicate-elements"];
/// The further read anomalies that read committed and all stronger levels forbid. They include `incompatible-order`: if
/// two reads return diverging lists, at most one of the lists can be committed data. Adya's levels ignore real time,
/// so an `unwritten-read`, whose value only a later and failed transaction wrote, counts like G1a.
const COMMITTED: &[&str] = &["G1a", "unwritten-read", "G1b", "future-read", "incompatible-order"];

/// The read anomalies that a level forbids, most severe first.
type Forbidden = &'static [&'static [&'static str]];

const WRITTEN: Forbidden = &[UNCOMMITTED];
const CLEAN: Forbidden = &[UNCOMMITTED, COMMITTED];
const CURSOR: Forbidden = &[UNCOMMITTED, COMMITTED, &["lost-update"]];
const ATOMIC: Forbidden = &[UNCOMMITTED, COMMITTED, &["internal"]];
const SNAPSHOT: Forbidden = &[UNCOMMITTED, COMMITTED, &["internal", "lost-update"]];

/// Returns the read anomalies that a model forbids, and the level and time order that define its forbidden cycles.
fn rule(model: Model) -> (Forbidden, Level, Time) {
    use Model as M;
    match model {
        M::ReadUncommitted => (WRITTEN, Level::Writes, Time::None),
        M::ReadCommitted => (CLEAN, Level::Committed, Time::None),
        M::MonotonicAtomicView => (CLEAN, Level::Monotonic, Time::None),
        M::CursorStability => (CURSOR, Level::Committed, Time::None),
        M::ConsistentView => (CURSOR, Level::View, Time::None),
        M::SnapshotIsolation => (SNAPSHOT, Level::Snapshot, Time::None),
        M::StrongSessionReadCommitted => (CLEAN, Level::Committed, Time::Session),
        M::StrongSessionSnapshotIsolation => (SNAPSHOT, Level::Snapshot, Time::Session),
        M::StrongSessionSerializable => (SNAPSHOT, Level::Serial, Time::Session),
        M::StrongSnapshotIsolation => (SNAPSHOT, Level::Snapshot, Time::Real),
        M::StrictSerializable => (SNAPSHOT, Level::Serial, Time::Real),
        M::ReadAtomic => (ATOMIC, Level::Atomic, Time::None),
        M::TxnCausal => (ATOMIC, Level::Causal, Time::None),
        M::Prefix => (ATOMIC, Level::Prefix, Time::None),
        M::SessionReadAtomic => (ATOMIC, Level::Atomic, Time::Session),
        M::TransactionalCausal => (ATOMIC, Level::Causal, Time::Session),
        M::SessionPrefix => (ATOMIC, Level::Prefix, Time::Session),
        // Repeatable read and serializable. The remaining models are not defined for transactions.
        _ => (SNAPSHOT, Level::Serial, Time::None),
    }
}

pub fn judge(history: &History, question: &Question) -> Result<Report, BadHistory> {
    let Question { data, models, budget, .. } = question;
    let transcript = Transcript::new(history, question)?;
    if !transcript.has_unborn_reads() {
        return Ok(judge_facts(&Facts::new(history, *data, transcript)?, models, *budget));
    }

    let (weak, strong): (Vec<Model>, Vec<Model>) =
        models.iter().partition(|&&model| map::implies(Model::RepeatableRead, model));
    let of_items =
        judge_facts(&Facts::new(history, *data, transcript.without_unborn_reads())?, &weak, *budget);
    let mut report = judge_facts(&Facts::new(history, *data, transcript)?, &strong, *budget);

    report.verdicts.extend(of_items.verdicts);
    report.verdicts.sort_by_key(|(judged, _)| models.iter().position(|model| model == judged));
    for anomaly in of_items.anomalies {
        if !report.anomalies.contains(&anomaly) {
            report.anomalies.push(anomaly);
        }
    }
    Ok(report)
}

fn judge_facts(facts: &Facts<'_>, models: &[Model], budget: Budget) -> Report {
    let mut checker = Checker { facts, budget, answers: BTreeMap::new(), strict: None, hint: None };
    let mut queries: Vec<(Level, Time)> =
        models.iter().map(|&model| rule(model)).map(|(_, level, time)| (level, time)).collect();
    queries.sort_unstable();
    queries.dedup();
    checker.try_natural_order(&queries);
    for &(level, time) in &queries {
        checker.find(level, time);
    }
    let verdicts = models.iter().map(|&model| (model, checker.verdict(model))).collect();
    Report { verdicts, anomalies: checker.anomalies() }
}

#[derive(Clone)]
enum Answer {
    /// A version order without a forbidden cycle exists. At `Level::Serial`, holds the serial order of the
    /// transactions.
    Holds(Vec<u32>),
    Cycle(Evidence),
    Unknown(String),
}

/// Checks isolation levels, and caches the answer for each level and time order.
struct Checker<'f> {
    facts: &'f Facts<'f>,
    budget: Budget,
    answers: BTreeMap<(Level, Time), Answer>,
    /// The result of an early search for strict serializability, kept until `find` needs it.
    strict: Option<SearchResult>,
    /// Each transaction's position in an order that roughly fits the history. Later searches use it as their first
    /// guess.
    hint: Option<Vec<u32>>,
}

/// Returns whether the first level forbids every cycle that the second forbids.
fn implies((level, time): (Level, Time), (weaker, less): (Level, Time)) -> bool {
    level >= weaker && time >= less && !(level == Level::Prefix && weaker == Level::View)
}

impl Checker<'_> {
    /// Fast path: if the natural commit order is serializable, all weaker levels hold without a search.
    fn try_natural_order(&mut self, queries: &[(Level, Time)]) {
        if queries.is_empty() {
            return;
        }
        for time in [Time::Real, Time::Session, Time::None] {
            if queries.iter().any(|&other| implies((Level::Serial, time), other)) {
                let orders = Orders::new(self.facts, (Level::Serial, time), None, self.budget);
                if let Some(order) = orders.and_then(Orders::try_natural_order) {
                    self.answers.insert((Level::Serial, time), Answer::Holds(order));
                    return;
                }
            }
        }
        // Real time constrains the version order most, so the strict search finds an order fastest.
        let strict = (Level::Serial, Time::Real);
        if queries.contains(&strict) && self.facts.data == Data::RwRegister {
            match self.search(strict.0, strict.1) {
                SearchResult::Order(order) => drop(self.answers.insert(strict, Answer::Holds(order))),
                found => {
                    self.strict = Some(found);
                    let orders =
                        Orders::new(self.facts, strict, None, self.budget).filter(|_| queries.len() > 1);
                    self.hint = orders.map(Orders::best_fit);
                }
            }
        }
    }

    /// Decides one level and caches the answer. Searches only if no cached answer implies it.
    fn find(&mut self, level: Level, time: Time) {
        let this = (level, time);
        let checker = self.answers.iter().find(|&(&other, answer)| match answer {
            Answer::Holds(_) => implies(other, this),
            Answer::Cycle(_) => implies(this, other),
            Answer::Unknown(_) => false,
        });
        let answer = match checker {
            Some((_, answer)) => answer.clone(),
            None => {
                let strict = self.strict.take_if(|_| this == (Level::Serial, Time::Real));
                match strict.unwrap_or_else(|| self.search(level, time)) {
                    SearchResult::Order(order) => Answer::Holds(order),
                    SearchResult::Cycle(cycle) => Answer::Cycle(self.evidence(level, time, &cycle)),
                    SearchResult::Unknown(why) => Answer::Unknown(why),
                }
            }
        };
        self.answers.insert(this, answer);
    }

    fn search(&self, level: Level, time: Time) -> SearchResult {
        match Orders::new(self.facts, (level, time), self.hint.as_deref(), self.budget) {
            None => SearchResult::Unknown("its dependencies take more memory than is allowed".to_owned()),
            Some(orders) => orders.search(time),
        }
    }

    fn verdict(&self, model: Model) -> Verdict {
        let (forbidden, level, time) = rule(model);
        if let Some(evidence) =
            forbidden.iter().copied().flatten().find_map(|anomaly| self.facts.phenomena.get(anomaly))
        {
            return Verdict::Violated(evidence.clone());
        }
        match self.answers.get(&(level, time)) {
            Some(Answer::Holds(order)) if level == Level::Serial => Verdict::Holds(self.points(order)),
            Some(Answer::Holds(_)) => Verdict::Holds(Vec::new()),
            Some(Answer::Cycle(evidence)) => Verdict::Violated(evidence.clone()),
            Some(Answer::Unknown(why)) => Verdict::Unknown(why.clone()),
            None => Verdict::Unknown("nobody asked".to_owned()),
        }
    }

    /// Returns the earliest possible serialization point for each transaction in `order`.
    fn points(&self, order: &[u32]) -> Vec<Point> {
        let mut after = 0;
        let point = |&operation: &u32| {
            after = self.facts.history.operations[operation as usize].began.max(after);
            Point { after, operation }
        };
        order.iter().map(point).collect()
    }

    fn evidence(&self, level: Level, time: Time, arcs: &[Arc]) -> Evidence {
        let mut cycle = edges(self.facts, level, arcs);
        let first = cycle.iter().zip(0..).min_by_key(|(edge, _)| edge.from).map_or(0, |(_, index)| index);
        cycle.rotate_left(first);
        let is_assumed = |arc: &Arc| matches!(arc.why, Reason::Key { certainty: Certainty::Tried, .. });
        let text = words::cycle(self.facts, &cycle, arcs.iter().any(is_assumed));
        let mut operations: Vec<u32> = cycle.iter().map(|edge| edge.from).collect();
        operations.sort_unstable();
        operations.dedup();
        Evidence { anomaly: Some(self.class(time, &cycle)), text, operations, cycle }
    }

    /// Returns the anomaly name for a cycle, such as `G-single`. Among the levels that forbid the cycle and are not
    /// known to hold, the weakest determines the name.
    fn class(&self, time: Time, cycle: &[Edge]) -> &'static str {
        let is = |edge: &Edge, relation| edge.relation == relation;
        let missed = cycle.iter().filter(|edge| is(edge, Relation::ReadWrite)).count();
        let in_a_row = cycle.iter().zip(cycle.iter().cycle().skip(1));
        let in_a_row =
            in_a_row.filter(|(one, next)| is(one, Relation::ReadWrite) && is(next, Relation::ReadWrite));
        let read = cycle.iter().any(|edge| is(edge, Relation::WriteRead));
        let mut class = match (missed, in_a_row.count()) {
            (0, _) if !read => 0,
            (0, _) => 1,
            (1, _) => 2,
            (_, 0) => 3,
            _ => 4,
        };
        let holds = |class: usize, time: usize| {
            let this = (LEVELS[class], TIMES[time]);
            self.answers
                .iter()
                .any(|(&other, answer)| matches!(answer, Answer::Holds(_)) && implies(other, this))
        };
        let found = TIMES.iter().position(|&other| other == time).unwrap_or(0);
        let has = |relation| cycle.iter().any(|edge| is(edge, relation));
        let mut time = if has(Relation::RealTime) { 2 } else { usize::from(has(Relation::Session)) };
        while class < 4 && holds(class, found) {
            class += 1;
        }
        while time < found && holds(class, time) {
            time += 1;
        }
        let has_phantom = cycle.iter().any(|edge| self.facts.is_phantom(edge));
        CLASSES[time][class + usize::from(class == 4 && has_phantom)]
    }

    /// Returns all read anomalies, the most severe class of cycle for each time order, and any phantom, write skew
    /// or long fork.
    fn anomalies(&self) -> Vec<&'static str> {
        let mut anomalies: Vec<&'static str> = self.facts.phenomena.keys().copied().collect();
        let cycles = || {
            self.answers.values().filter_map(|answer| match answer {
                Answer::Cycle(evidence) => Some(evidence),
                _ => None,
            })
        };
        for classes in CLASSES {
            let mut met =
                classes.iter().filter(|&&class| cycles().any(|evidence| evidence.anomaly == Some(class)));
            anomalies.extend(met.next());
        }
        let is = |anomaly, shape: fn(&[Edge]) -> bool| {
            cycles().any(|evidence| evidence.anomaly == Some(anomaly) && shape(&evidence.cycle))
        };
        let has_phantom =
            cycles().flat_map(|evidence| &evidence.cycle).any(|edge| self.facts.is_phantom(edge));
        anomalies.extend((has_phantom && !anomalies.contains(&"phantom")).then_some("phantom"));
        anomalies.extend(is("G2-item", words::is_write_skew).then_some("write-skew"));
        anomalies.extend(is("G-nonadjacent", words::is_long_fork).then_some("long-fork"));
        anomalies
    }
}

/// The classes of cycles, most severe first. The rows are for no time order, session order and real-time order.
const CLASSES: [[&str; 6]; 3] = [
    ["G0", "G1c", "G-single", "G-nonadjacent", "G2-item", "G2"],
    [
        "G0-process",
        "G1c-process",
        "G-single-process",
        "G-nonadjacent-process",
        "G2-item-process",
        "G2-process",
    ],
    [
        "G0-realtime",
        "G1c-realtime",
        "G-single-realtime",
        "G-nonadjacent-realtime",
        "G2-item-realtime",
        "G2-realtime",
    ],
];

/// The weakest level that forbids each column of `CLASSES`. The last also forbids G2.
const LEVELS: [Level; 5] = [Level::Writes, Level::Committed, Level::View, Level::Snapshot, Level::Serial];
const TIMES: [Time; 3] = [Time::None, Time::Session, Time::Real];

/// Converts a cycle to edges between transactions, skipping the auxiliary time nodes.
fn edges(facts: &Facts<'_>, level: Level, cycle: &[Arc]) -> Vec<Edge> {
    let nodes = if is_split(level) { 2 } else { 1 };
    let real = facts.steps.len() as u32 * nodes;
    let first = cycle.iter().position(|arc| arc.from < real).unwrap_or(0);
    let mut edges = Vec::new();
    let mut from = 0;
    for arc in cycle[first..].iter().chain(&cycle[..first]) {
        if arc.from < real {
            from = arc.from / nodes;
        }
        let to = arc.to / nodes;
        match arc.why {
            Reason::Key { relation, key, certainty } => {
                edges.push(words::edge(facts, relation, key, from, to, certainty))
            }
            Reason::Time(relation) if arc.to < real => edges.push(words::in_time(facts, relation, from, to)),
            _ => {}
        }
    }
    edges
}
