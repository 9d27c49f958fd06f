//! Monitors for the guarantees that clients expect of a primary.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::Map;

use super::log::{Log, Version};
use super::{Backup, State};

/// *No acknowledged write is lost*: see [`AcknowledgedWrites`].
#[derive(Clone, Debug, Default)]
pub struct NoLostWrite {
    writes: AcknowledgedWrites,
    /// The last write checked, by client and key.
    last: Map<NodeId, Map<EcoString, Version>>,
}

impl Monitor<Backup> for NoLostWrite {
    fn name(&self) -> &'static str {
        "no acknowledged write is lost"
    }

    fn observe(&mut self, seen: Seen<'_, Backup>, report: &mut Report<'_>) {
        let node = seen.event.node;
        if let Some(State::Client(client)) = seen.state {
            for (key, told) in &client.told {
                let Some((version, value)) = told.written() else { continue };
                if self.last.or_default(node).insert(key.clone(), *version) != Some(*version) {
                    self.writes.on_acknowledged(*version, format!("{key}={value}"), seen.event, report);
                }
            }
        } else if !node.is_client() {
            self.writes.on_log(node, &seen.stable.log, report);
        }
    }
}

/// Checks that some disk has each acknowledged write. Each new primary must have it too, even if the acknowledgement
/// came after the takeover.
#[derive(Clone, Debug, Default)]
pub struct AcknowledgedWrites {
    /// The acknowledged writes not yet reported lost, each with its text and the event in which the client got the
    /// reply.
    acknowledged: TreeMap<Version, (String, EventId)>,
    /// The latest primary's log at its takeover.
    latest: Log,
    logs: Map<NodeId, Log>,
}

impl AcknowledgedWrites {
    /// Call this when a client gets the acknowledgement of the write `what`.
    pub fn on_acknowledged(
        &mut self,
        version: Version,
        what: String,
        event: EventId,
        report: &mut Report<'_>,
    ) {
        let objection = if version.0 < self.latest.epoch && !self.latest.has(version) {
            "its primary has been replaced"
        } else if !self.is_stored(version) {
            "no disk has it any more"
        } else {
            self.acknowledged.insert(version, (what, event));
            return;
        };
        report.violated(format!("{} is told that {what} is written, but {objection}.", event.node), []);
    }

    /// Call this after each event of a server.
    pub fn on_log(&mut self, node: NodeId, log: &Log, report: &mut Report<'_>) {
        let before = self.logs.insert(node, log.clone()).unwrap_or_default();
        if log.epoch > self.latest.epoch {
            self.latest.clone_from(log);
            if let Some((lost, evidence)) = self.take_lost(|_, version| log.has(version)) {
                report
                    .violated(format!("{node} takes over without {lost}, which was acknowledged."), evidence);
            }
        }

        let has_dropped = before.entries.last().is_some_and(|last| !log.has((last.epoch, before.len())));
        if has_dropped && let Some((lost, evidence)) = self.take_lost(Self::is_stored) {
            report
                .violated(format!("{node} loses the last copy of {lost}, which was acknowledged."), evidence);
        }
    }

    fn is_stored(&self, version: Version) -> bool {
        self.logs.values().any(|log| log.has(version))
    }

    /// Removes the writes that are not kept, if any. Returns their texts and their acknowledgements.
    fn take_lost(&mut self, is_kept: impl Fn(&Self, Version) -> bool) -> Option<(String, Vec<EventId>)> {
        let lost = self.acknowledged.keys().copied().filter(|version| !is_kept(self, *version)).collect_vec();
        let (texts, events): (Vec<_>, Vec<_>) =
            lost.iter().filter_map(|version| self.acknowledged.remove(version)).unzip();
        (!texts.is_empty()).then(|| (texts.join(", "), events))
    }
}
