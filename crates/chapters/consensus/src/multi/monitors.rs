//! Invariants.

use lightcone_building_blocks::replicated::Index;
use lightcone_building_blocks::synod::Ballot;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::NodeId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::{Map, Set};

use super::Multi;
use super::messages::Proposal;

/// An acceptor accepts nothing below the ballot that it has promised (§2.2).
#[derive(Clone, Debug, Default)]
pub(super) struct PromisesKept {
    accepted: Map<NodeId, TreeMap<Index, Proposal>>,
    /// The highest ballot that each acceptor has promised, even on a disk that it has lost.
    promised: Map<NodeId, Option<Ballot>>,
    told: Set<NodeId>,
}

impl Monitor<Multi> for PromisesKept {
    fn name(&self) -> &'static str {
        "promises kept"
    }

    fn observe(&mut self, seen: Seen<'_, Multi>, report: &mut Report<'_>) {
        let (node, disk) = (seen.event.node, seen.stable);
        let before = self.accepted.insert(node, disk.accepted.clone()).unwrap_or_default();
        let highest = self.promised.or_default(node);
        *highest = disk.promised.max(*highest);
        let Some(promised) = *highest else { return };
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
