//! Invariant monitors: agreement and validity (§2.1).

use itertools::Itertools;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::protocol::fact::Phrase;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{NodeId, Ns};

use super::messages::{Op, Proposal, Value};
use super::{Paxos, Stable, State};

/// *Only a single value is chosen*: at most one value is ever accepted by a majority in one ballot, or learned.
///
/// An acceptance still counts if the acceptor later accepts another proposal or loses its disk.
#[derive(Clone, Debug, Default)]
pub struct Agreement {
    /// The latest proposal on each acceptor's disk.
    last: Map<NodeId, Proposal>,
    /// The acceptors that have ever accepted each proposal, with the event in which they did.
    accepted: Map<Proposal, Map<NodeId, EventId>>,
    /// The value that each server had learned when last observed.
    learned: Map<NodeId, Value>,
    first: Option<Decision>,
    broken: bool,
}

/// A value that a majority accepted, or that a server learned.
#[derive(Clone, Debug)]
struct Decision {
    value: Value,
    how: String,
    evidence: Vec<EventId>,
}

impl Agreement {
    /// Returns a decision if this event accepts a proposal and that proposal has a majority.
    fn newly_chosen(&mut self, seen: &Seen<'_, Paxos>) -> Option<Decision> {
        let node = seen.event.node;
        let proposal = seen.stable.accepted.as_ref();
        if self.last.get(&node) == proposal {
            return None;
        }
        let Some(proposal) = proposal else {
            self.last.remove(&node);
            return None;
        };
        self.last.insert(node, proposal.clone());
        let who = self.accepted.or_default(proposal.clone());
        who.get_or_insert(node, seen.event);
        if who.len() < seen.protocol.majority() {
            return None;
        }
        Some(Decision {
            value: proposal.value.clone(),
            how: format!(
                "{} was chosen in ballot {} by {}",
                proposal.value,
                proposal.ballot,
                who.keys().join(", ")
            ),
            evidence: who.values().copied().collect_vec(),
        })
    }

    fn newly_learned(&mut self, seen: &Seen<'_, Paxos>) -> Option<Decision> {
        let node = seen.event.node;
        let learned = learned(seen);
        if self.learned.get(&node) == learned {
            return None;
        }
        let Some(value) = learned else {
            self.learned.remove(&node);
            return None;
        };
        self.learned.insert(node, value.clone());
        Some(Decision {
            value: value.clone(),
            how: format!("{node} learned that {value} was chosen"),
            evidence: vec![seen.event],
        })
    }

    fn decide(&mut self, decision: Decision, report: &mut Report<'_>) {
        let Some(first) = &self.first else {
            self.first = Some(decision);
            return;
        };
        if first.value == decision.value || self.broken {
            return;
        }
        self.broken = true;
        let text = format!("Two values were chosen: {}, but {}.", first.how, decision.how);
        report.violated(text, first.evidence.iter().chain(&decision.evidence).copied());
    }
}

fn learned<'a>(seen: &Seen<'a, Paxos>) -> Option<&'a Value> {
    match seen.state {
        Some(State::Server(server)) => server.learner.learned.as_ref(),
        Some(State::Client(_)) | None => None,
    }
}

impl Monitor<Paxos> for Agreement {
    fn name(&self) -> &'static str {
        "agreement"
    }

    fn observe(&mut self, seen: Seen<'_, Paxos>, report: &mut Report<'_>) {
        if let Some(decision) = self.newly_chosen(&seen) {
            // A given state is no outcome of the run.
            let is_news =
                self.first.as_ref().is_none_or(|first| first.value != decision.value && !self.broken);
            if is_news && learned(&seen) != Some(&decision.value) && seen.at > Ns::ZERO {
                let heading =
                    Phrase::new(&decision.value, "is", "chosen").clause("and no server knows it yet");
                report.outcome(("chosen", &decision.value), heading, decision.evidence.clone());
            }
            self.decide(decision, report);
        }
        if let Some(decision) = self.newly_learned(&seen) {
            self.decide(decision, report);
        }
    }
}

/// *Only a value that has been proposed may be chosen*: every accepted or learned value came from a client.
#[derive(Clone, Debug, Default)]
pub struct Validity {
    proposed: Set<Value>,
    broken: bool,
}

impl Monitor<Paxos> for Validity {
    fn name(&self) -> &'static str {
        "validity"
    }

    fn observe(&mut self, seen: Seen<'_, Paxos>, report: &mut Report<'_>) {
        let node = seen.event.node;
        if let Some(Op::Propose(value)) = seen.asked {
            self.proposed.insert(value.clone());
        }
        let Stable { accepted, .. } = seen.stable;
        let accepted = accepted.as_ref().map(|proposal| (&proposal.value, "accepted"));
        let learned = learned(&seen).map(|value| (value, "learned"));
        for (value, how) in accepted.into_iter().chain(learned) {
            let is_given = || seen.protocol.given_proposals().any(|given| given.value == *value);
            if !self.broken && !self.proposed.contains(value) && !is_given() {
                self.broken = true;
                report.violated(format!("{node} {how} {value}, which no client ever proposed."), []);
            }
        }
    }
}
