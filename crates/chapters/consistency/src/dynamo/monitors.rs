//! Invariants other than *no stale read* ([`NoStaleRead`](lightcone_kit::register::NoStaleRead)).

use ecow::EcoString;
use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::Map;

use super::{Disk, Dynamo, Stamp, State};

/// *Nothing acknowledged is lost*: every version that a client has seen, or a newer one, is on some disk. Losing disks
/// can violate this, most easily soon after a write with a low `w` (the durability window of §6).
#[derive(Clone, Debug, Default)]
pub struct NothingLost {
    /// For each key, the newest version that a client has seen: stamp, value and event.
    heard: Map<EcoString, (Stamp, EcoString, EventId)>,
    disks: Map<NodeId, Disk>,
}

impl Disk {
    fn has(&self, key: &EcoString, stamp: Stamp) -> bool {
        let hints = self.hints.iter().filter(|((_, kept), _)| kept == key).map(|(_, written)| written);
        hints.chain(self.store.get(key)).any(|written| written.stamp >= stamp)
    }
}

impl Monitor<Dynamo> for NothingLost {
    fn name(&self) -> &'static str {
        "nothing acknowledged is lost"
    }

    fn observe(&mut self, seen: Seen<'_, Dynamo>, report: &mut Report<'_>) {
        if let Some(State::Client(client)) = seen.state {
            for (key, told) in &client.told {
                let Some((stamp, value)) = &told.value else { continue };
                if self.heard.get(key).is_none_or(|(heard, ..)| heard < stamp) {
                    self.heard.insert(key.clone(), (*stamp, value.clone(), seen.event));
                }
            }
            return;
        }
        let node = seen.event.node;
        if node.is_client() || self.disks.get(&node).is_some_and(|disk| disk == seen.stable) {
            return;
        }
        let before = self.disks.insert(node, seen.stable.clone()).unwrap_or_default();
        for (key, (stamp, value, event)) in &self.heard {
            if before.has(key, *stamp) && !self.disks.values().any(|disk| disk.has(key, *stamp)) {
                let text = format!("{key}={value} was on a last disk, of {node}, and is not there any more.");
                report.violated(text, [*event]);
            }
        }
    }
}
