//! Replica invariants, independent of what clients observe.

use ecow::EcoString;
use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::Map;

use super::{Applied, Causal, Write, WriteId};

/// *Causes first*: a replica shows no write before those that it depends on.
#[derive(Clone, Debug, Default)]
pub struct CausesFirst {
    /// The write of each key that was last checked at each replica.
    shown: Map<NodeId, Map<EcoString, WriteId>>,
    /// The event that created each write.
    made: Map<WriteId, EventId>,
}

impl Monitor<Causal> for CausesFirst {
    fn name(&self) -> &'static str {
        "causes first"
    }

    fn observe(&mut self, seen: Seen<'_, Causal>, report: &mut Report<'_>) {
        let node = seen.event.node;
        if node.is_client() {
            return;
        }
        let shown = self.shown.or_default(node);
        for (key, write) in &seen.stable.store {
            if shown.get(key) == Some(&write.id) {
                continue;
            }
            shown.insert(key.clone(), write.id);
            if write.id.by == node {
                self.made.insert(write.id, seen.event);
            }
            if let Some((cause, missing)) = seen.stable.applied.lacks(&write.after) {
                let text = format!(
                    "{node} shows {write} before the write of {missing} that it depends on ({cause})."
                );
                let evidence = [cause, &write.id].map(|id| self.made.get(id).copied());
                report.violated(text, evidence.into_iter().flatten());
            }
        }
    }
}

/// *Strong convergence*: replicas that have applied the same writes have the same values (Shapiro, Preguiça, Baquero
/// and Zawirski, *Conflict-free Replicated Data Types*, 2011).
#[derive(Clone, Debug, Default)]
pub struct StrongConvergence {
    replicas: Map<NodeId, ReplicaView>,
}

#[derive(Clone, Debug)]
struct ReplicaView {
    applied: Applied,
    store: Map<EcoString, Write>,
    since: EventId,
}

impl Monitor<Causal> for StrongConvergence {
    fn name(&self) -> &'static str {
        "strong convergence"
    }

    fn observe(&mut self, seen: Seen<'_, Causal>, report: &mut Report<'_>) {
        let (node, disk) = (seen.event.node, seen.stable);
        if node.is_client() || self.replicas.get(&node).is_some_and(|shown| shown.applied == disk.applied) {
            return;
        }
        let alike =
            self.replicas.iter().filter(|(other, shown)| **other != node && shown.applied == disk.applied);
        let differs = alike.into_iter().find_map(|(other, shown)| {
            let pairs = disk.store.iter().filter_map(|(key, write)| Some((write, shown.store.get(key)?)));
            let (mine, theirs) = pairs.into_iter().find(|(mine, theirs)| mine.id != theirs.id)?;
            Some((other, mine, theirs, shown.since))
        });
        if let Some((other, mine, theirs, since)) = differs {
            let text = format!(
                "{node} and {other} have applied the same writes, and {node} shows {mine}, {other} {theirs}."
            );
            report.violated(text, [since]);
        }
        let shown =
            ReplicaView { applied: disk.applied.clone(), store: disk.store.clone(), since: seen.event };
        self.replicas.insert(node, shown);
    }
}
