use std::collections::BTreeMap;

use lightcone_sim::protocol::numbers::{Gauge, Reading};
use lightcone_sim::{NodeId, Ns, Scenario};

use crate::histogram::Histogram;
use crate::meters::Sums;
use crate::query::{Across, Query};
use crate::recorder::{Sample, Series};
use crate::tally::{Group, Members};
use crate::windows::Windows;

pub(crate) struct Gauges {
    query: Query,
    windows: Windows,
    members: Members,
    unit: &'static str,
    /// The number of window boundaries passed, including the start of the first window.
    edges: usize,
    /// Each node's sums in each window.
    nodes: BTreeMap<NodeId, Vec<Sums>>,
}

impl Gauges {
    pub fn new(query: Query, windows: Windows, scenario: &Scenario) -> Gauges {
        let keys = &query.keys;
        let members =
            Members::new(scenario, keys.by, keys.tier.as_ref(), keys.node.as_ref().or(keys.client.as_ref()));
        Gauges { query, windows, members, unit: "", edges: 0, nodes: BTreeMap::new() }
    }

    pub fn includes(&self, node: NodeId) -> bool {
        self.members.group(node).is_some()
    }

    /// The index of the current window. `None` before the first window, and the number of windows after the last.
    fn window(&self) -> Option<usize> {
        self.edges.checked_sub(1)
    }

    /// Returns the time of the next window boundary.
    pub fn due(&self) -> Option<Ns> {
        let Some(window) = self.window() else { return Some(self.windows.span().0) };
        (window < self.windows.len()).then(|| self.windows.get(window).1)
    }

    /// Adds a node's sums for a span that lies within the current window.
    pub fn add(&mut self, node: NodeId, metered: &[(Gauge, Sums)]) {
        let count = self.windows.len();
        let Some(window) = self.window().filter(|&window| window < count && self.includes(node)) else {
            return;
        };
        for (gauge, more) in
            metered.iter().filter(|(gauge, _)| Some(gauge.name) == self.query.keys.name.as_deref())
        {
            self.unit = match gauge.reading {
                Reading::Level(_) => "",
                Reading::Total(_) => "/s",
                Reading::Share(..) => "%",
            };
            let sums = &mut self.nodes.entry(node).or_insert_with(|| vec![(0.0, 0.0); count])[window];
            *sums = (sums.0 + more.0, sums.1 + more.1);
        }
    }

    /// Advances to the next window if `now` is a boundary.
    pub fn pass(&mut self, now: Ns) {
        self.edges += usize::from(self.due() == Some(now));
    }

    pub fn series(&self, scenario: &Scenario) -> Vec<Series> {
        let mut groups: BTreeMap<Group, Vec<&[Sums]>> = BTreeMap::new();
        for (node, sums) in &self.nodes {
            groups.entry(self.members.group(*node).unwrap_or(Group::Unknown)).or_default().push(sums);
        }
        let series = groups.into_iter().map(|(group, nodes)| {
            let sample = |index: usize| {
                let value = self.value(&nodes.iter().map(|sums| sums[index]).collect::<Vec<_>>(), index);
                Sample { window: self.windows.get(index), value, example: None, undecided: 0, begun: 0 }
            };
            let samples = (0..self.window().unwrap_or(0)).map(sample).collect();
            Series {
                group: group.name(scenario, &[]),
                unit: self.unit,
                samples,
                durations: Histogram::default(),
            }
        });
        series.collect()
    }

    /// Combines the nodes' gauges in window `index`. The level of a node that is down counts as 0.
    fn value(&self, nodes: &[Sums], index: usize) -> Option<f64> {
        let (from, to) = self.windows.get(index);
        let value = |(part, whole): Sums| match self.unit {
            "%" => (whole > 0.0).then(|| 100.0 * part / whole),
            "/s" => Some(part / (to - from).as_secs_f64()),
            _ => Some(part / (to - from).0 as f64),
        };
        let each = || nodes.iter().copied().filter_map(value);
        match self.query.keys.across.unwrap_or(Across::Sum) {
            Across::Sum => value(nodes.iter().fold((0.0, 0.0), |all, one| (all.0 + one.0, all.1 + one.1))),
            Across::Mean => each().reduce(|sum, one| sum + one).map(|sum| sum / each().count() as f64),
            Across::Max => each().reduce(f64::max),
        }
    }
}
