//! Consensus properties: learners agree, learn only proposed values, and can still learn a value.

use itertools::Itertools;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{NodeId, Protocol};

use super::{Op, State, Value, Vote};

/// No two learners learn different values.
pub(super) const AGREEMENT: &str = "agreement";
/// Only proposed values are learned.
pub(super) const NONTRIVIALITY: &str = "nontriviality";
/// At least one value has a quorum of votes or can still get one.
pub(super) const DECIDABLE: &str = "still decidable";

pub(super) fn all() -> Vec<Box<dyn Monitor<Vote>>> {
    // Keep only the generated agreement monitor. The other two properties have hand-written monitors, which remember
    // proposals and votes even after a node has lost them.
    let mut monitors = lightcone_sim::exploration::explored::monitors::<Vote>();
    monitors.retain(|monitor| monitor.name() == AGREEMENT);
    monitors.push(Box::<Nontriviality>::default());
    monitors.push(Box::<Decidable>::default());
    monitors
}

/// Describes the split if no value can reach a quorum any more. `votes` yields each acceptor's votes; an acceptor that
/// has not voted may still vote for any value.
pub(super) fn split<'a>(protocol: &Vote, votes: impl Iterator<Item = &'a [Value]>) -> Option<String> {
    if !protocol.checks(DECIDABLE) {
        return None;
    }
    let (mut counts, mut open) = ([0_usize; Value::ALL.len()], usize::from(protocol.nodes.servers));
    for votes in votes {
        if !votes.is_empty() && protocol.params.liars == 0 {
            open -= 1;
        }
        for &value in votes {
            counts[value as usize] += 1;
        }
    }
    if counts.iter().any(|count| count + open >= protocol.quorum()) {
        return None;
    }
    let words = Value::ALL.into_iter().filter(|value| counts[*value as usize] > 0);
    let words = words.map(|value| format!("{} for {value}", counts[value as usize])).join(", ");
    let quorum = protocol.quorum();
    Some(format!("No value can get {quorum} votes any more: there are {words}, and {open} to come."))
}

fn learned(state: Option<&State>) -> Option<Value> {
    match state {
        Some(State::Client(client)) => client.learned,
        _ => None,
    }
}

#[derive(Clone, Debug, Default)]
struct Nontriviality {
    proposed: Set<Value>,
    is_broken: bool,
}

impl Monitor<Vote> for Nontriviality {
    fn name(&self) -> &'static str {
        NONTRIVIALITY
    }

    fn observe(&mut self, seen: Seen<'_, Vote>, report: &mut Report<'_>) {
        if let Some(Op::Propose(value)) = seen.asked {
            self.proposed.insert(*value);
        }
        let invented = learned(seen.state).filter(|value| !self.proposed.contains(value));
        if let Some(value) = invented.filter(|_| !self.is_broken) {
            self.is_broken = true;
            report.violated(format!("{} has learned {value}, which nobody proposed.", seen.event.node), []);
        }
    }
}

#[derive(Clone, Debug, Default)]
struct Decidable {
    votes: Map<NodeId, (Vec<Value>, EventId)>,
    is_broken: bool,
}

impl Monitor<Vote> for Decidable {
    fn name(&self) -> &'static str {
        DECIDABLE
    }

    fn observe(&mut self, seen: Seen<'_, Vote>, report: &mut Report<'_>) {
        let (node, votes) = (seen.event.node, &seen.stable.votes);
        let is_known = self.votes.get(&node).is_some_and(|(known, _)| known == votes);
        if votes.is_empty() || is_known || self.is_broken {
            return;
        }
        self.votes.insert(node, (votes.clone(), seen.event));
        if let Some(text) = split(seen.protocol, self.votes.iter().map(|(_, (votes, _))| votes.as_slice())) {
            self.is_broken = true;
            report.violated(text, self.votes.iter().map(|(_, (_, event))| *event));
        }
    }
}
