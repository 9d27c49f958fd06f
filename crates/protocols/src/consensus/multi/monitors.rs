//! Invariants.

use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::protocol::Protocol;
use lightcone_sim::sorted::{Map, Set};

use super::Multi;
use super::describe::text;
use super::messages::Proposal;
use crate::raft::{Digest, Index, Log};
use crate::stack::Stack;
use crate::tree::TreeMap;

/// What a node has learned, slot by slot, if it learns anything.
pub(crate) type Learned<P> =
    for<'a> fn(Option<&'a <P as Protocol>::State>, &'a <P as Protocol>::Stable) -> Option<&'a Log>;

/// *Only a single value is chosen* (§2.1), in each slot: all learners of a slot learn the same value.
#[derive(Clone, Debug)]
pub(crate) struct OneCommandASlot<P: Protocol> {
    /// Where a node keeps what it has learned.
    log: Learned<P>,
    /// What was learned first, slot 1 first.
    first: Stack<(Digest, String, NodeId, EventId)>,
    /// How far each server had come.
    known: Map<NodeId, Index>,
    told: Set<NodeId>,
}

impl<P: Protocol> OneCommandASlot<P> {
    pub fn new(log: Learned<P>) -> OneCommandASlot<P> {
        OneCommandASlot { log, first: Stack::default(), known: Map::new(), told: Set::default() }
    }
}

impl<P: Protocol + Clone> Monitor<P> for OneCommandASlot<P> {
    fn name(&self) -> &'static str {
        "one command a slot"
    }

    fn observe(&mut self, seen: Seen<'_, P>, report: &mut Report<'_>) {
        let Some(log) = (self.log)(seen.state, seen.stable) else { return };
        let node = seen.event.node;
        let last = log.last_index();
        // A server that has lost its disk begins again.
        let known = self.known.insert(node, last).unwrap_or_default().min(last);
        for index in known.0 + 1..=last.0 {
            let (Some(entry), Some(digest)) = (log.get(Index(index)), log.digest_at(Index(index))) else {
                return;
            };
            let command = text(&entry.command);
            let Some((first, other, who, event)) = self.first.get(index as usize - 1) else {
                self.first.push((digest, command, node, seen.event));
                continue;
            };
            // Digests cover all slots before, too: the first that differs is told.
            if *first != digest && self.told.insert(node) {
                report.violated(
                    format!("{node} learns that {command} was chosen in slot {index}, where {who} has learned {other}."),
                    [*event],
                );
            }
        }
    }
}

/// An acceptor accepts nothing below the ballot that it has promised (§2.2).
#[derive(Clone, Debug, Default)]
pub(super) struct PromisesKept {
    accepted: Map<NodeId, TreeMap<Index, Proposal>>,
    told: Set<NodeId>,
}

impl Monitor<Multi> for PromisesKept {
    fn name(&self) -> &'static str {
        "promises kept"
    }

    fn observe(&mut self, seen: Seen<'_, Multi>, report: &mut Report<'_>) {
        let (node, disk) = (seen.event.node, seen.stable);
        let before = self.accepted.insert(node, disk.accepted.clone()).unwrap_or_default();
        let Some(promised) = disk.promised else { return };
        let broken = disk.accepted.iter().find(|&(slot, proposal)| {
            proposal.ballot < promised
                && before.get(slot).is_none_or(|before| before.ballot != proposal.ballot)
        });
        if let Some((slot, proposal)) = broken
            && self.told.insert(node)
        {
            report.violated(
                format!(
                    "{node} has promised ballot {promised}, and accepts slot {slot} of ballot {}.",
                    proposal.ballot
                ),
                [],
            );
        }
    }
}
