//! Diagnoses an unfinished search by finding the parts of the state that keep growing.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use lightcone_sim::NodeId;

use super::exploration::Exploration;
use crate::space::StateSpace;

#[derive(Clone, Debug, PartialEq)]
pub enum Growth {
    Messages {
        /// The mean number of messages per state at half the current depth.
        before: f64,
        /// The mean number of messages per state at the current depth.
        now: f64,
        /// The most frequent message, with its sender and receiver.
        most: String,
    },
    Field {
        /// The field's name, as the inspector shows it.
        name: &'static str,
        nodes: Vec<NodeId>,
        /// The number of distinct values at the node where the field grows most.
        values: usize,
        /// The number of `values` that occur only in the more recently discovered half of that node's states.
        late: usize,
    },
}

impl fmt::Display for Growth {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Growth::Messages { before, now, most } => write!(
                f,
                "messages under way: {before:.1} per state at half the depth, {now:.1} now, most often {most}"
            ),
            Growth::Field { name, nodes, values, late } => {
                let nodes: Vec<String> = nodes.iter().map(NodeId::to_string).collect();
                let nodes = nodes.join(", ");
                write!(f, "`{name}` of {nodes}: {values} values so far, {late} of them found recently")
            }
        }
    }
}

const MAX_SAMPLED_STATES: usize = 20_000;
const MAX_GROWING_FIELDS: usize = 3;

impl Exploration {
    pub fn growing(&self, space: &StateSpace) -> Vec<Growth> {
        let mut growing: Vec<Growth> = self.messages(space).into_iter().collect();
        let mut fields = fields(space);
        fields.sort_by_key(|(late, _)| std::cmp::Reverse(*late));
        growing.extend(fields.into_iter().map(|(_, field)| field).take(MAX_GROWING_FIELDS));
        growing
    }

    fn messages(&self, space: &StateSpace) -> Option<Growth> {
        let fixed = space.fixed() as f64;
        let (half, last) = (*self.lengths.get(self.lengths.len() / 2)?, *self.lengths.last()?);
        let (before, now) = (half - fixed, last - fixed);
        if now < before + 0.5 {
            return None;
        }
        let mut counts: BTreeMap<u32, usize> = BTreeMap::new();
        let waiting = (self.done..self.now.len()).map(|index| (&self.now, index));
        let waiting = waiting.chain((0..self.next.len()).map(|index| (&self.next, index)));
        let mut state = Vec::new();
        for (level, index) in
            waiting.step_by((self.now.len() - self.done + self.next.len()) / MAX_SAMPLED_STATES + 1)
        {
            level.read(index, &mut state);
            for &message in &state[space.fixed()..] {
                *counts.entry(message).or_default() += 1;
            }
        }
        let (&most, _) = counts.iter().max_by_key(|(_, count)| **count)?;
        let (from, to, label) = space.model.envelope_words(most);
        Some(Growth::Messages { before, now, most: format!("{from} → {to}: {label}") })
    }
}

/// Returns the fields that take new values in the more recently discovered half of a node's states, each with the
/// number of such values.
fn fields(space: &StateSpace) -> Vec<(usize, Growth)> {
    let states = space.tables.locals.len();
    let mut of_nodes: BTreeMap<usize, Vec<Vec<(&'static str, String)>>> = BTreeMap::new();
    for number in (0..states).step_by(states / MAX_SAMPLED_STATES + 1) {
        let (index, fields) = space.model.fields(number as u32);
        of_nodes.entry(index).or_default().push(fields);
    }
    let mut growing: BTreeMap<&'static str, (Vec<NodeId>, (usize, usize))> = BTreeMap::new();
    for (index, states) in &of_nodes {
        let values = |states: &[Vec<(&'static str, String)>]| {
            let mut values: BTreeMap<&'static str, BTreeSet<String>> = BTreeMap::new();
            for (name, value) in states.iter().flatten().filter(|(_, value)| !is_list_of_nodes(value)) {
                values.entry(name).or_default().insert(value.clone());
            }
            values
        };
        let (early, all) = (values(&states[..states.len() / 2]), values(states));
        for (name, all) in all {
            let late = all.len() - early.get(name).map_or(0, BTreeSet::len);
            // Ignore a field that has few values, or that took nearly all of them early.
            if all.len() >= 4 && late * 4 >= all.len() {
                let (nodes, most) = growing.entry(name).or_default();
                nodes.push(space.tables.nodes.at(*index));
                *most = (*most).max((late, all.len()));
            }
        }
    }
    let fields = growing
        .into_iter()
        .map(|(name, (nodes, (late, values)))| (late, Growth::Field { name, nodes, values, late }));
    fields.collect()
}

/// Detects lists of node ids, which cannot grow forever because the set of nodes is fixed.
fn is_list_of_nodes(value: &str) -> bool {
    value.split(", ").all(|name| name.parse::<NodeId>().is_ok())
}
