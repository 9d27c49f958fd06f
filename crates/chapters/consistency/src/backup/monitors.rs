//! Monitors for the guarantees that clients expect of a primary.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_kit::tree::TreeMap;
use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::Map;

use super::log::{Log, Version};
use super::{Backup, State};

/// *No acknowledged write is lost*: each new primary has every write that an earlier primary acknowledged, even if the
/// acknowledgement came after the takeover.
#[derive(Clone, Debug, Default)]
pub struct NoLostWrite {
    /// The acknowledged writes not yet reported lost, each with its text and the event in which the client got the
    /// reply.
    acknowledged: TreeMap<Version, (String, EventId)>,
    /// The last write checked, by client and key.
    last: Map<NodeId, Map<EcoString, Version>>,
    /// The latest primary's log at its takeover.
    latest: Log,
}

impl Monitor<Backup> for NoLostWrite {
    fn name(&self) -> &'static str {
        "no acknowledged write is lost"
    }

    fn observe(&mut self, seen: Seen<'_, Backup>, report: &mut Report<'_>) {
        let (node, log) = (seen.event.node, &seen.stable.log);
        if let Some(State::Client(client)) = seen.state {
            for (key, told) in &client.told {
                let Some((version, value)) = told.written() else { continue };
                if self.last.or_default(node).insert(key.clone(), *version) != Some(*version) {
                    self.on_acknowledged(*version, format!("{key}={value}"), seen.event, report);
                }
            }
        } else if !node.is_client() && log.epoch > self.latest.epoch {
            self.latest.clone_from(log);
            self.on_takeover(node, report);
        }
    }
}

impl NoLostWrite {
    fn on_acknowledged(&mut self, version: Version, what: String, event: EventId, report: &mut Report<'_>) {
        if version.0 < self.latest.epoch && !self.latest.has(version) {
            let node = event.node;
            let text = format!("{node} is told that {what} is written, but its primary has been replaced.");
            report.violated(text, []);
        } else {
            self.acknowledged.insert(version, (what, event));
        }
    }

    fn on_takeover(&mut self, node: NodeId, report: &mut Report<'_>) {
        let acknowledged = self.acknowledged.clone();
        let lost = acknowledged.iter().filter(|(version, _)| !self.latest.has(**version));
        let lost = lost.collect_vec();
        for (version, _) in &lost {
            self.acknowledged.remove(version);
        }
        if !lost.is_empty() {
            let texts = lost.iter().map(|(_, (what, _))| what.as_str()).join(", ");
            let text = format!("{node} takes over without {texts}, which was acknowledged.");
            report.violated(text, lost.iter().map(|(_, (_, event))| *event));
        }
    }
}
