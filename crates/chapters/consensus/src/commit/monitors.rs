//! Invariant monitors (§2), based on the managers' disk writes.

use lightcone_building_blocks::commit::{Decision, Vote};
use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::{Map, Set};

use super::Commit;
use super::messages::Txn;

/// Checks that all managers reach the same outcome for a transaction.
#[derive(Clone, Debug, Default)]
pub(super) struct Atomicity {
    last: Map<NodeId, TreeMap<Txn, Decision>>,
    first: Map<Txn, (Decision, NodeId, EventId)>,
    is_broken: bool,
}

impl Monitor<Commit> for Atomicity {
    fn name(&self) -> &'static str {
        "atomicity"
    }

    fn observe(&mut self, seen: Seen<'_, Commit>, report: &mut Report<'_>) {
        let (node, decisions) = (seen.event.node, &seen.stable.decisions);
        let last = self.last.or_default(node);
        for (&txn, &decision) in decisions.news(last) {
            let (first, who, event) = *self.first.get_or_insert(txn, (decision, node, seen.event));
            if first != decision && !self.is_broken {
                self.is_broken = true;
                report.violated(
                    format!("{node} decided to {decision} {txn}, and {who} to {first} it."),
                    [event],
                );
            }
        }
        *last = decisions.clone();
    }
}

/// Checks that a transaction commits only if every manager voted yes.
#[derive(Clone, Debug, Default)]
pub(super) struct Unanimity {
    votes: Map<NodeId, TreeMap<Txn, Vote>>,
    decisions: Map<NodeId, TreeMap<Txn, Decision>>,
    prepared: Map<Txn, Set<NodeId>>,
    is_broken: bool,
}

impl Monitor<Commit> for Unanimity {
    fn name(&self) -> &'static str {
        "unanimity"
    }

    fn observe(&mut self, seen: Seen<'_, Commit>, report: &mut Report<'_>) {
        let node = seen.event.node;
        let votes = self.votes.or_default(node);
        for (&txn, _) in seen.stable.votes.news(votes).into_iter().filter(|(_, vote)| **vote == Vote::Yes) {
            self.prepared.or_default(txn).insert(node);
        }
        *votes = seen.stable.votes.clone();
        let decisions = self.decisions.or_default(node);
        let news = seen.stable.decisions.news(decisions);
        for (txn, _) in news.into_iter().filter(|(_, decision)| **decision == Decision::Commit) {
            let prepared = self.prepared.get(txn);
            let is_missing = |manager: &NodeId| prepared.is_none_or(|prepared| !prepared.contains(manager));
            if let Some(missing) = Commit::all(&seen.protocol.managers).find(is_missing)
                && !self.is_broken
            {
                self.is_broken = true;
                report.violated(format!("{node} committed {txn}, though {missing} was not prepared."), []);
            }
        }
        *decisions = seen.stable.decisions.clone();
    }
}
