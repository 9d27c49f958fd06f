//! Assigns each process a lane with a short, unique name.

use std::collections::{BTreeMap, BTreeSet};

use lightcone_sim::validate::MAX_SERVERS;

use super::Span;
use crate::import::Lanes;
use crate::text::one_line;

/// The attributes that distinguish a service's processes, coarsest first, each with its prefix in lane names.
/// `hostname`, `ip` and `client-uuid` come from Jaeger clients, the rest from OpenTelemetry.
const PROCESS_ATTRIBUTES: [(&str, &str); 12] = [
    ("service.namespace", ""),
    ("service.instance.id", ""),
    ("k8s.namespace.name", ""),
    ("k8s.pod.name", ""),
    ("host.name", ""),
    ("hostname", ""),
    ("ip", ""),
    ("host.id", ""),
    ("container.id", ""),
    ("faas.instance", ""),
    ("process.pid", "pid "),
    ("client-uuid", ""),
];

/// The processes of a trace. Each is a list of parts: the service name, then the attributes that identify the instance.
#[derive(Default)]
pub(in crate::import) struct Processes {
    all: Vec<Vec<String>>,
    places: BTreeMap<Vec<String>, u32>,
    /// Whether spans may identify their process incompletely. A Zipkin span, for example, may omit the address.
    has_gaps: bool,
}

impl Processes {
    /// Creates a table that infers a missing part from the service's other spans, if those agree.
    pub fn with_gaps() -> Processes {
        Processes { has_gaps: true, ..Processes::default() }
    }

    /// Returns a process's index, adding it if needed. All processes must have the same number of parts.
    pub fn index_of(&mut self, parts: Vec<String>) -> u32 {
        *self.places.entry(parts).or_insert_with_key(|parts| {
            self.all.push(parts.clone());
            self.all.len() as u32 - 1
        })
    }

    pub fn of_resource(&mut self, service: &str, attribute: impl Fn(&str) -> Option<String>) -> u32 {
        let part =
            |(key, word): &(&str, &str)| attribute(key).map(|value| format!("{word}{}", one_line(&value)));
        let parts = PROCESS_ATTRIBUTES.iter().map(|key| part(key).unwrap_or_default());
        self.index_of(std::iter::once(service.to_owned()).chain(parts).collect())
    }

    pub(super) fn service(&self, process: u32) -> &str {
        &self.all[process as usize][0]
    }

    /// Replaces each span's process index with its lane. If there are too many lanes to show, merges processes by
    /// ignoring their most specific parts.
    pub(super) fn lanes(&self, spans: &mut [Span], notes: &mut Vec<String>) -> Lanes {
        // Order the lanes by first appearance.
        let mut seen = BTreeSet::new();
        let used: Vec<u32> =
            spans.iter().map(|span| span.lane).filter(|&process| seen.insert(process)).collect();
        let ranks: BTreeMap<u32, usize> = used.iter().copied().zip(0..).collect();
        let all_parts = self.all.first().map_or(1, Vec::len);
        let (mut parts, mut groups) = (all_parts, self.groups(&used, all_parts));
        let count = groups.len();
        while groups.len() > usize::from(MAX_SERVERS) && parts > 1 {
            parts -= 1;
            groups = self.groups(&used, parts);
        }
        if groups.len() < count {
            notes.push(format!(
                "{count} processes are too many to show: those of one host or service share a lane"
            ));
        }
        groups.sort_by_key(|(_, members)| members.first().map(|process| ranks[process]));
        let (mut lanes, mut places) = (Lanes::default(), vec![0; self.all.len()]);
        for (name, members) in groups {
            let is_taken = lanes.places.contains_key(&name);
            let lane =
                lanes.index_of(&if is_taken { format!("{name} ({})", lanes.names.len() + 1) } else { name });
            members.iter().for_each(|&process| places[process as usize] = lane);
        }
        spans.iter_mut().for_each(|span| span.lane = places[span.lane as usize]);
        lanes
    }

    /// Groups processes by their first `parts` parts. Each group is named after its service and the parts that
    /// distinguish it.
    fn groups(&self, used: &[u32], parts: usize) -> Vec<(String, Vec<u32>)> {
        let mut groups = vec![(String::new(), used.to_vec())];
        for part in 0..parts {
            let mut finer = Vec::new();
            for (name, members) in groups {
                let mut by_value: BTreeMap<&str, Vec<u32>> = BTreeMap::new();
                for &process in &members {
                    by_value.entry(&self.all[process as usize][part]).or_default().push(process);
                }
                let is_gap = self.has_gaps && by_value.len() == 2 && by_value.contains_key("");
                if part > 0 && (by_value.len() == 1 || is_gap) {
                    finer.push((name, members));
                    continue;
                }
                let named = |(value, members)| (format!("{name} {value}").trim().to_owned(), members);
                finer.extend(by_value.into_iter().map(named));
            }
            groups = finer;
        }
        groups
    }
}
