//! Counts the requests of one query, by group and window.

use std::collections::BTreeMap;

use lightcone_sim::measured::Measured;
use lightcone_sim::protocol::numbers::CallResult;
use lightcone_sim::{NodeId, Nodes, Ns, Scenario};

use crate::histogram::{Example, Histogram, ms};
use crate::query::{By, Part, Quantity, Query, is_called, name_of, tier_of, tiers};
use crate::recorder::{Sample, Series};
use crate::windows::Windows;

const OK: &str = "ok";
/// A chart leaves a window empty if more than one in `MIN_CALLS_PER_UNDECIDED` of its calls is undecided. Otherwise only the fast
/// calls would count, and an overload would seem to ease at the end of each run.
const MIN_CALLS_PER_UNDECIDED: u64 = 20;

/// A call at a client, or a request at a server.
#[derive(Clone, Copy)]
pub(crate) struct Request {
    pub example: Example,
    /// `None` for a call measured at its client.
    pub server: Option<NodeId>,
    pub class: Option<usize>,
    pub waited: Ns,
    pub worked: Ns,
    /// `None` if the request has not ended.
    pub outcome: Option<CallResult>,
}

/// The key that assigns a request or gauge to a line of a chart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Group {
    All,
    Class(usize),
    Node(NodeId),
    Tier(usize),
    Version(u32),
    Outcome(&'static str),
    /// The attribute to group by is missing, such as the version of a call that got no answer.
    Unknown,
}

/// The nodes that a query selects, and the group of each.
#[derive(Clone)]
pub(crate) struct Members {
    nodes: Nodes,
    /// Indexed by node; `None` if the node is not selected.
    groups: Vec<Option<Group>>,
}

impl Members {
    pub fn new(scenario: &Scenario, by: Option<By>, tier: Option<&String>, name: Option<&String>) -> Members {
        let (nodes, tiers) = (scenario.node_set(), tiers(scenario));
        let group = |node: NodeId| {
            let own = tier_of(scenario, node);
            let counts = tier.is_none_or(|tier| *tier == own)
                && name.is_none_or(|name| is_called(scenario, node, name));
            counts.then(|| match by {
                Some(By::Node | By::Client) => Group::Node(node),
                Some(By::Tier) => {
                    tiers.iter().position(|tier| *tier == own).map_or(Group::Unknown, Group::Tier)
                }
                _ => Group::All,
            })
        };
        Members { nodes, groups: nodes.iter().map(group).collect() }
    }

    pub fn group(&self, node: NodeId) -> Option<Group> {
        self.groups[self.nodes.index(node)?]
    }
}

impl Group {
    pub fn name(self, scenario: &Scenario, classes: &[String]) -> String {
        match self {
            Group::All => String::new(),
            Group::Class(class) => classes[class].clone(),
            Group::Node(node) => name_of(scenario, node),
            Group::Tier(tier) => tiers(scenario).swap_remove(tier),
            Group::Version(version) => format!("v{version}"),
            Group::Outcome(outcome) => outcome.to_owned(),
            Group::Unknown => "unknown".to_owned(),
        }
    }
}

#[derive(Clone, Default)]
struct Cell {
    count: u64,
    sum: f64,
    example: Option<Example>,
    durations: Histogram,
}

#[derive(Clone)]
pub(crate) struct Tally {
    pub query: Query,
    windows: Windows,
    is_at_servers: bool,
    servers: Members,
    clients: Members,
    /// For each class of calls (the operation's first word, such as `get`), whether the query counts its calls.
    classes: Vec<bool>,
    /// The longest duration of a request that has ended.
    slowest: Ns,
    /// For each [origin](Tally::origin) and window: the requests that began, and the undecided ones among them.
    begun: BTreeMap<Group, Vec<(u64, u64)>>,
    groups: BTreeMap<Group, Vec<Cell>>,
}

impl Tally {
    pub fn new(query: Query, windows: Windows, run: &Measured) -> Tally {
        let (keys, scenario) = (&query.keys, run.scenario());
        // Count operator calls only if the query selects their class or groups by class.
        let counts = |class: &String| match &keys.is {
            Some(is) => is == class,
            None => keys.by == Some(By::Class) || !run.operator_ops().contains(&class.as_str()),
        };
        // Create the group up front, so that a run without calls shows a rate of 0.
        let groups = keys.by.is_none().then(|| (Group::All, vec![Cell::default(); windows.len()]));
        Tally {
            is_at_servers: query.is_at_servers(),
            servers: Members::new(scenario, keys.by, keys.tier.as_ref(), keys.node.as_ref()),
            clients: Members::new(scenario, keys.by, None, keys.client.as_ref()),
            slowest: Ns::ZERO,
            begun: BTreeMap::new(),
            groups: groups.into_iter().collect(),
            classes: run.classes().iter().map(counts).collect(),
            windows,
            query,
        }
    }

    /// Whether these counts also answer `query`. One histogram serves the mean and all percentiles, for example.
    pub fn serves(&self, query: &Query, windows: Windows) -> bool {
        let counted = |quantity| match quantity {
            Quantity::Percentile(_) | Quantity::Latency => Quantity::Mean,
            Quantity::Load => Quantity::Count,
            other => other,
        };
        counted(self.query.quantity) == counted(query.quantity)
            && self.query.keys == query.keys
            && self.windows == windows
    }

    #[inline]
    pub fn add(&mut self, request: &Request) {
        if request.server.is_some() == self.is_at_servers {
            self.count(request);
        }
    }

    fn count(&mut self, request: &Request) {
        let Some(origin) = self.origin(request) else { return };
        let Example { from, to, .. } = request.example;
        let (took, quantity) = (to.since(from), self.query.quantity);
        let is_late = self.query.keys.within.is_some_and(|within| took > within);
        let outcome = match request.outcome {
            Some(outcome) => Some(outcome.error.unwrap_or(if is_late { "late" } else { OK })),
            None => (took > self.query.keys.within.unwrap_or(self.slowest)).then_some("unanswered"),
        };
        if request.outcome.is_some() {
            self.slowest = self.slowest.max(took);
        }
        let is_wanted = match self.query.keys.outcome.as_deref() {
            None => true,
            Some("error") => outcome.is_some_and(|outcome| outcome != OK),
            wanted => wanted == outcome,
        };
        let is_undecided =
            request.outcome.is_none() && !is_late && self.is_undecided(request, outcome.is_some(), is_wanted);
        if let Some(window) = self.windows.at(from) {
            let begun =
                &mut self.begun.entry(origin).or_insert_with(|| vec![(0, 0); self.windows.len()])[window];
            *begun = (begun.0 + 1, begun.1 + u64::from(is_undecided));
        }
        let is_share = matches!(quantity, Quantity::Success | Quantity::Errors);
        let Some(group) = self.group(request, origin, outcome).filter(|_| is_wanted || is_share) else {
            return;
        };
        let is_ok = outcome == Some(OK);
        let (at, amount) = match (quantity, request.outcome) {
            (Quantity::UnderWay, _) => return self.spread(group, request.example),
            (Quantity::Throughput | Quantity::Goodput | Quantity::Attempts, None) => return,
            _ if is_share && outcome.is_none() => return,
            (_, None) if self.query.keys.of == Some(Part::Worked) => return,
            (Quantity::Undecided, _) => (from, u32::from(is_undecided)),
            (Quantity::Throughput, _) => (to, 1),
            (Quantity::Goodput, _) => (to, u32::from(is_ok)),
            (Quantity::Success, _) => (from, u32::from(is_ok)),
            (Quantity::Errors, _) => (from, u32::from(is_wanted && !is_ok)),
            (Quantity::Attempts, Some(outcome)) => (from, outcome.attempts),
            _ => (from, 1),
        };
        let duration = match self.query.keys.of {
            _ if is_late => Ns::NEVER,
            Some(Part::Worked) => request.worked,
            of if of.is_some() || quantity == Quantity::Waited => request.waited,
            _ => took,
        };
        let Some(window) = self.windows.at(at) else { return };
        let cell = &mut self.cells(group)[window];
        if quantity.is_duration() {
            return cell.durations.add(duration, request.example);
        }
        // Choose the cell's example request: the first one that was retried or, if none was, the first that adds to the
        // sum.
        let is_first_retry = amount > 1 && cell.sum == cell.count as f64;
        if amount > 0 && cell.example.is_none() || is_first_retry {
            cell.example = Some(request.example);
        }
        cell.count += 1;
        cell.sum += f64::from(amount);
    }

    /// Whether an unfinished request could still change this query's value when it ends. An overdue request counts as
    /// `unanswered`.
    fn is_undecided(&self, request: &Request, is_overdue: bool, is_wanted: bool) -> bool {
        let Query { quantity, keys } = &self.query;
        match (quantity, keys.of) {
            (Quantity::Throughput | Quantity::Goodput, _) => false,
            (Quantity::Load | Quantity::Count | Quantity::UnderWay, _) => {
                !is_overdue && self.query.sorts_by_answer()
            }
            (Quantity::Waited, None) | (_, Some(Part::Waited)) if is_wanted => {
                request.waited >= request.example.to - request.example.from
            }
            // An open request's age is only a lower bound on its duration.
            _ => !is_overdue || quantity.is_duration() && is_wanted,
        }
    }

    /// Returns the request's group as far as it is known before the answer, or `None` if the query excludes the
    /// request.
    fn origin(&self, request: &Request) -> Option<Group> {
        let keys = &self.query.keys;
        if !request.class.map_or(keys.is.is_none(), |class| self.classes[class]) {
            return None;
        }
        let server = request.server.map_or(Some(Group::All), |node| self.servers.group(node))?;
        let client = request.example.call.and_then(|call| self.clients.group(call.client));
        (keys.client.is_none() || client.is_some()).then_some(match keys.by {
            Some(By::Client) => client.unwrap_or(Group::Unknown),
            Some(By::Class) => request.class.map_or(Group::Unknown, Group::Class),
            _ => server,
        })
    }

    fn group(&self, request: &Request, origin: Group, outcome: Option<&'static str>) -> Option<Group> {
        let (keys, version) = (&self.query.keys, request.outcome.and_then(|outcome| outcome.version));
        let group = match keys.by {
            Some(By::Version) => version.map(Group::Version),
            Some(By::Outcome) => outcome.map(Group::Outcome),
            _ => Some(origin),
        };
        // When grouping by version or outcome, a call that has no outcome yet belongs to no group.
        group
            .or(outcome.map(|_| Group::Unknown))
            .filter(|_| keys.version.is_none() || keys.version == version)
    }

    fn cells(&mut self, group: Group) -> &mut Vec<Cell> {
        self.groups.entry(group).or_insert_with(|| vec![Cell::default(); self.windows.len()])
    }

    /// Adds to each window the seconds that a request spent in it. Each window keeps its longest request as the
    /// example.
    fn spread(&mut self, group: Group, example: Example) {
        let windows = self.windows;
        let Some(first) = windows.at(example.from.max(windows.span().0)) else { return };
        for (index, cell) in self.cells(group).iter_mut().enumerate().skip(first) {
            let (from, to) = windows.get(index);
            if from >= example.to {
                break;
            }
            cell.sum += to.min(example.to).since(from.max(example.from)).as_secs_f64();
            if cell.example.is_none_or(|known| known.to - known.from < example.to - example.from) {
                cell.example = Some(example);
            }
        }
    }

    pub fn series(&self, now: Ns, scenario: &Scenario, classes: &[String]) -> Vec<Series> {
        let is_by_kind = self.query.quantity == Quantity::Errors && self.query.keys.by == Some(By::Outcome);
        let groups = self.groups.iter().filter(|(group, _)| !is_by_kind || **group != Group::Outcome(OK));
        let series = groups.map(|(group, cells)| {
            let sample = |index: usize| {
                let all = || self.groups.values().map(|cells| cells[index].count).sum();
                let among = if is_by_kind { all() } else { cells[index].count };
                let origin = self.begun.get(group).or(self.begun.get(&Group::All));
                let (begun, undecided) = origin.map_or((0, 0), |windows| windows[index]);
                let sample = Sample { begun, undecided, ..self.sample(&cells[index], index, among) };
                if self.misleads(&sample, now) {
                    Sample { value: None, example: None, ..sample }
                } else {
                    sample
                }
            };
            Series {
                group: group.name(scenario, classes),
                unit: self.query.quantity.unit(),
                samples: (0..self.windows.ended(now)).map(sample).collect(),
                durations: if let [only] = &cells[..] {
                    only.durations.clone()
                } else {
                    Histogram::default()
                },
            }
        });
        series.collect()
    }

    /// Whether a point in a chart over time is unreliable: too many of its calls are undecided, or its percentile falls
    /// on an unfinished call, whose duration is only a lower bound.
    fn misleads(&self, sample: &Sample, now: Ns) -> bool {
        let is_age = matches!(self.query.quantity, Quantity::Percentile(_))
            && sample.example.is_some_and(|call| call.to == now);
        self.windows.len() > 1
            && self.query.quantity != Quantity::Undecided
            && (sample.undecided * MIN_CALLS_PER_UNDECIDED > sample.begun || sample.undecided > 0 && is_age)
    }

    /// `among` is the denominator for shares and per-call means.
    fn sample(&self, cell: &Cell, index: usize, among: u64) -> Sample {
        let window = self.windows.get(index);
        let timed = |found: Option<(Ns, Example)>| (found.map(|it| ms(it.0)), found.map(|it| it.1));
        let each = (among > 0).then(|| cell.sum / among as f64);
        let (value, example) = match self.query.quantity {
            Quantity::Percentile(percent) => timed(cell.durations.percentile(percent)),
            quantity if quantity.is_duration() => timed(cell.durations.mean()),
            Quantity::Success | Quantity::Errors | Quantity::Undecided => {
                (each.map(|share| 100.0 * share), cell.example)
            }
            Quantity::Attempts => (each, cell.example),
            Quantity::Count => (Some(cell.sum), cell.example),
            _ => (Some(cell.sum / self.windows.seconds(index)).filter(|rate| rate.is_finite()), cell.example),
        };
        Sample { window, value, example, begun: 0, undecided: 0 }
    }
}
