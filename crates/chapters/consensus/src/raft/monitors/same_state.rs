//! Checks that a snapshot is equivalent to the log that it replaces (§7). Two servers that have applied the same log
//! must hold the same keys and values, whether or not they started from a snapshot.

use lightcone_building_blocks::digest::Digest;
use lightcone_building_blocks::replicated::{Index, Machine};
use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::{Map, Set};

use super::PerServer;
use crate::raft::Raft;

#[derive(Clone, Debug, Default)]
pub(super) struct SameState {
    /// The first state machine seen for each last applied index and log digest, with its server and event. Clones of a
    /// `Machine` are cheap, since they share structure.
    first: Map<(Index, Digest), (Machine, NodeId, EventId)>,
    last_applied: PerServer<Index>,
    told: Set<NodeId>,
}

impl Monitor<Raft> for SameState {
    fn name(&self) -> &'static str {
        "same state"
    }

    fn observe(&mut self, seen: Seen<'_, Raft>, report: &mut Report<'_>) {
        let node = seen.event.node;
        if node.is_client() {
            return;
        }
        let index = super::server(&seen).map_or(Index(0), |server| server.last_applied);
        let before = std::mem::replace(self.last_applied.of(node), index);
        let (Some(server), Some(digest)) = (super::server(&seen), seen.stable.log.digest_at(index)) else {
            return;
        };
        if before == index {
            return;
        }
        let now = (server.machine.clone(), node, seen.event);
        let (first, other, event) = self.first.get_or_insert((index, digest), now);
        if first.values().ne(server.machine.values()) && self.told.insert(node) {
            let values = format!(
                "{node} has {}, and {other} has {}",
                surplus(&server.machine, first),
                surplus(first, &server.machine)
            );
            report.violated(
                format!(
                    "{node} and {other} have executed the same log up to entry {index}, but hold different values: \
                     {values}."
                ),
                [*event],
            );
        }
    }
}

/// The first key and value of `machine` that `other` lacks.
fn surplus(machine: &Machine, other: &Machine) -> String {
    let pair = machine.values().find(|&pair| other.values().all(|it| it != pair));
    pair.map_or_else(|| "fewer keys".to_owned(), |(key, value)| format!("{key}={value}"))
}
