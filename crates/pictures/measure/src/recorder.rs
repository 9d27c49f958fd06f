//! Computes one run without a trace, and answers several queries about it.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use lightcone_sim::ids::OpId;
use lightcone_sim::measured::{Call, Measured, Observer};
use lightcone_sim::protocol::numbers::{CallResult, Gauge, Served};
use lightcone_sim::session::Progress;
use lightcone_sim::{NodeId, Nodes, Ns};

use crate::gauges::Gauges;
use crate::histogram::{Example, Histogram};
use crate::meters::Meters;
use crate::query::{By, Quantity, Query, listed};
use crate::tally::{Request, Tally};
use crate::windows::Windows;

/// The event limits of a run: (without a trace, with a trace).
const MAX_EVENTS: (u64, u64) = (200_000_000, 2_000_000);
/// The number of recent calls whose class is remembered, since a server may finish a request long after its client gave
/// up.
const MAX_REMEMBERED_CALLS: usize = 100_000;

#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub struct Sample {
    pub window: (Ns, Ns),
    /// `None` if no calls matched. Infinity stands for `Ns::NEVER`.
    pub value: Option<f64>,
    pub example: Option<Example>,
    /// The number of unfinished calls that could still change the value.
    pub undecided: u64,
    /// The calls that began in the window, the undecided ones included.
    pub begun: u64,
}

/// A quantity of one group, window by window.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Series {
    /// The name of the group, such as a class or node. Empty if the query has no `by`.
    pub group: String,
    pub unit: &'static str,
    /// The windows that have ended.
    pub samples: Vec<Sample>,
    /// All durations, if the query is about durations in a single window.
    pub durations: Histogram,
}

#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Readings {
    /// For each query, a series for each group.
    pub series: Vec<Vec<Series>>,
    /// The names of the gauges that nodes published, if any gauge was read.
    pub gauges: BTreeSet<&'static str>,
    pub classes: Vec<String>,
    pub events: u64,
}

impl Readings {
    /// Suggests why a query found no data.
    pub fn why_empty(&self, query: &Query) -> String {
        match (&query.keys.name, &query.keys.is) {
            (Some(name), _) if self.gauges.is_empty() => {
                format!("no node publishes `{name}` or any other gauge")
            }
            (Some(name), _) => {
                format!("these nodes have no gauge `{name}`. The run has {}", listed(&self.gauges))
            }
            (_, Some(class)) if !self.classes.contains(class) => {
                format!("no call is of the class `{class}`. There are {}", listed(&self.classes))
            }
            _ if query.is_at_servers() => "no server reports such a request".to_owned(),
            _ => "there are no such calls".to_owned(),
        }
    }
}

pub struct Recorder {
    run: Measured,
    counters: Counters,
    gauges: Vec<Gauges>,
    /// For each query in order, where its answer comes from.
    sources: Vec<Source>,
    names: BTreeSet<&'static str>,
    /// The time at which measuring stops.
    end: Ns,
}

enum Source {
    /// An index into `Recorder::gauges`.
    Gauges(usize),
    /// An index into `Counters::tallies`, and the quantity to read from that tally.
    Tally(usize, Quantity),
}

struct Counters {
    tallies: Vec<Tally>,
    /// The classes of recent calls, and their order for eviction. `None` unless a query needs classes at servers.
    classes: Option<(BTreeMap<OpId, usize>, VecDeque<OpId>)>,
    nodes: Nodes,
    /// Each node's meters, by node index. `None` if no query reads that node's gauges.
    meters: Vec<Option<Meters>>,
}

impl Recorder {
    /// Begins to measure a run in which nothing has happened yet.
    pub fn new(run: Measured, queries: impl IntoIterator<Item = (Query, Windows)>) -> Recorder {
        let mut tallies: Vec<Tally> = Vec::new();
        let mut gauges = Vec::new();
        let mut sources = Vec::new();
        for (query, windows) in queries {
            if query.quantity == Quantity::Gauge {
                sources.push(Source::Gauges(gauges.len()));
                gauges.push(Gauges::new(query, windows, run.scenario()));
            } else if let Some(index) = tallies.iter().position(|tally| tally.serves(&query, windows)) {
                sources.push(Source::Tally(index, query.quantity));
            } else {
                sources.push(Source::Tally(tallies.len(), query.quantity));
                tallies.push(Tally::new(query, windows, &run));
            }
        }

        let needs_classes = |Tally { query, .. }: &Tally| {
            query.is_at_servers() && (query.keys.is.is_some() || query.keys.by == Some(By::Class))
        };
        let classes = tallies.iter().any(needs_classes).then(Default::default);
        let end = run.scenario().until;
        let nodes = run.scenario().node_set();
        let meters = nodes
            .iter()
            .map(|node| gauges.iter().any(|it| it.includes(node)).then(Meters::default))
            .collect();
        Recorder {
            run,
            counters: Counters { tallies, classes, nodes, meters },
            gauges,
            sources,
            names: BTreeSet::new(),
            end,
        }
    }

    /// Measures queries over the whole run, or over the spans that they name.
    pub fn whole(run: Measured, queries: &[Query]) -> Result<Readings, String> {
        let windowed = |query: &Query| (query.clone(), Windows::whole(&query.keys, run.scenario()));
        let queries: Vec<_> = queries.iter().map(windowed).collect();
        Recorder::new(run, queries).finish()
    }

    /// Computes at most `max_events` more events. Returns whether the run has ended.
    pub fn advance(&mut self, max_events: u64) -> Result<bool, String> {
        let most = if self.run.is_traced() { MAX_EVENTS.1 } else { MAX_EVENTS.0 };
        let enough = self.run.events().saturating_add(max_events).min(most);
        loop {
            let due = self.gauges.iter().filter_map(Gauges::due).min().filter(|&due| due <= self.end);
            let left = enough.saturating_sub(self.run.events());
            let progress = self.run.run_until(due.unwrap_or(self.end), left, &mut self.counters);
            if let Some(runaway) = self.run.runaway() {
                return Err(runaway.to_string());
            }

            match progress {
                Progress::More if enough == most => {
                    return Err(format!(
                        "the run has more than {most} events. Shorten it, or lower its load"
                    ));
                }
                Progress::More => return Ok(false),
                Progress::Done if due.is_none() => return Ok(true),
                Progress::Done => self.read_gauges(due.unwrap_or(self.end)),
            }
        }
    }

    fn read_gauges(&mut self, now: Ns) {
        for (node, meters) in self.counters.nodes.iter().zip(&mut self.counters.meters) {
            self.names.extend(self.run.gauges(node).iter().map(|gauge| gauge.name));
            let metered = meters.as_mut().map_or(Vec::new(), |meters| meters.take(now));
            self.gauges.iter_mut().for_each(|gauges| gauges.add(node, &metered));
        }
        self.gauges.iter_mut().for_each(|gauges| gauges.pass(now));
    }

    pub(crate) fn finish(mut self) -> Result<Readings, String> {
        self.advance(u64::MAX)?;
        Ok(self.readings())
    }

    /// Whether `advance` has failed because a program produced messages or timers without bound.
    pub fn has_run_away(&self) -> bool {
        self.run.runaway().is_some()
    }

    pub fn events(&self) -> u64 {
        self.run.events()
    }

    /// Returns the fraction of simulated time that has passed, from 0 to 1.
    pub fn progress(&self) -> f64 {
        self.run.reached().as_secs_f64() / self.end.max(Ns(1)).as_secs_f64()
    }

    /// Returns the results so far. Unfinished calls and requests count with their current age as their duration.
    pub fn readings(&self) -> Readings {
        let (scenario, classes, now) = (self.run.scenario(), self.run.classes(), self.run.reached());
        let of_calls = |index: usize, quantity| {
            let mut tally = self.counters.tallies[index].clone();
            tally.query.quantity = quantity;
            if tally.query.is_at_servers() {
                for node in self.counters.nodes.iter() {
                    for span in self.run.unfinished(node) {
                        tally.add(&Request { outcome: None, ..self.counters.at_server(node, now, span) });
                    }
                }
            } else {
                self.run.open().for_each(|call| tally.add(&at_client(call, now, None)));
            }
            tally.series(now, scenario, classes)
        };
        let answer = |source: &Source| match *source {
            Source::Gauges(index) => self.gauges[index].series(scenario),
            Source::Tally(index, quantity) => of_calls(index, quantity),
        };
        let series = self.sources.iter().map(answer).collect();
        Readings { series, gauges: self.names.clone(), classes: classes.to_vec(), events: self.run.events() }
    }
}

fn at_client(call: Call, now: Ns, outcome: Option<CallResult>) -> Request {
    let example = Example { call: Some(call.id), from: call.at, to: now };
    Request { example, server: None, class: Some(call.class), waited: Ns::ZERO, worked: Ns::ZERO, outcome }
}

impl Counters {
    fn at_server(&self, node: NodeId, now: Ns, span: Served) -> Request {
        let Served { call, took, waited, worked, outcome } = span;
        let class = self.classes.as_ref().and_then(|(classes, _)| classes.get(&call?).copied());
        let example = Example { call, from: now.since(took), to: now };
        Request { example, server: Some(node), class, waited, worked, outcome: Some(outcome) }
    }

    fn add(&mut self, request: &Request) {
        self.tallies.iter_mut().for_each(|tally| tally.add(request));
    }
}

impl Observer for Counters {
    fn begun(&mut self, call: Call) {
        let Some((classes, order)) = &mut self.classes else { return };
        classes.insert(call.id, call.class);
        order.push_back(call.id);
        if order.len() > MAX_REMEMBERED_CALLS {
            order.pop_front().map(|oldest| classes.remove(&oldest));
        }
    }

    fn ended(&mut self, call: Call, now: Ns, outcome: CallResult) {
        self.add(&at_client(call, now, Some(outcome)));
    }

    fn served(&mut self, node: NodeId, now: Ns, served: Served) {
        self.add(&self.at_server(node, now, served));
    }

    fn stepped(&mut self, node: NodeId, now: Ns, gauges: &dyn Fn() -> Vec<Gauge>) {
        if let Some(meters) = self.nodes.index(node).and_then(|index| self.meters[index].as_mut()) {
            meters.set(now, gauges());
        }
    }

    fn crashed(&mut self, node: NodeId, now: Ns, lost: &[Served]) {
        self.stepped(node, now, &Vec::new);
        for &span in lost {
            self.served(
                node,
                now,
                Served { outcome: CallResult { error: Some("down"), ..span.outcome }, ..span },
            );
        }
    }
}
