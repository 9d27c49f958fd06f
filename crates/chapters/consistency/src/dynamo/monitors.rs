//! Invariants other than *no stale read* ([`NoStaleRead`](lightcone_building_blocks::register::NoStaleRead)).

use ecow::EcoString;
use lightcone_building_blocks::register::{Client, Op};
use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::NodeId;
use lightcone_sim::ids::{EventId, OpId};
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::Map;

use super::{Disk, Dynamo, Stamp, State, Written};

/// *Nothing acknowledged is lost*: every version that a client has seen is on some disk, unless a later or concurrent
/// write has replaced it.
///
/// A wrong clock violates this by giving an earlier write the later timestamp. So does a lost disk, most easily soon
/// after a write with a low `w` (the durability window of §6).
#[derive(Clone, Debug, Default)]
pub struct NothingLost {
    order: RealOrder,
    /// For each key, the versions that clients have seen and that precede no other such version, with the event of the
    /// first answer.
    latest: Map<EcoString, Vec<(Written, EventId)>>,
    disks: Map<NodeId, Disk>,
}

/// The order of writes as clients see it, whatever their timestamps.
#[derive(Clone, Debug, Default)]
struct RealOrder {
    /// The writes that clients have seen in answers, numbered from 0.
    answered: TreeMap<OpId, usize>,
    /// The length of `answered` when each write was sent.
    sent: TreeMap<OpId, usize>,
}

impl RealOrder {
    /// Whether a client had seen `one` before `other` was sent.
    fn precedes(&self, Stamp(_, one): Stamp, Stamp(_, other): Stamp) -> bool {
        self.answered.get(&one).zip(self.sent.get(&other)).is_some_and(|(answered, sent)| answered < sent)
    }
}

impl Disk {
    fn versions<'a>(&'a self, key: &'a EcoString) -> impl Iterator<Item = &'a Written> {
        let hints = self.hints.iter().filter(move |((_, kept), _)| kept == key).map(|(_, written)| written);
        hints.chain(self.store.get(key))
    }
}

impl NothingLost {
    fn on_client(&mut self, client: &Client<Stamp>, event: EventId) {
        let order = &mut self.order;
        for (key, told) in &client.told {
            let Some((stamp, value)) = &told.value else { continue };
            if order.answered.contains_key(&stamp.1) {
                continue;
            }
            order.answered.insert(stamp.1, order.answered.len());
            let latest = self.latest.or_default(key.clone());
            latest.retain(|(older, _)| !order.precedes(older.stamp, *stamp));
            latest.push((Written { stamp: *stamp, value: value.clone() }, event));
        }

        if let Some(call) = client.calls.current()
            && matches!(call.op, Op::Put(..))
            && !order.sent.contains_key(&call.id)
        {
            order.sent.insert(call.id, order.answered.len());
        }
    }

    /// Reports and forgets the versions that are lost.
    fn check(&mut self, report: &mut Report<'_>) {
        let NothingLost { order, latest, disks } = self;
        for (key, versions) in latest.iter_mut() {
            versions.retain(|(Written { stamp, value }, answer)| {
                let stored = disks.values().flat_map(|disk| disk.versions(key));
                let mut winner = None;
                for other in stored.filter(|other| other.stamp >= *stamp) {
                    if !order.precedes(other.stamp, *stamp) {
                        return true;
                    }
                    winner = Some(&other.value);
                }

                let lost = format!("{key}={value} was acknowledged, but no disk has it");
                let text = match winner {
                    Some(earlier) => {
                        format!("{lost}: the earlier write {key}={earlier} has the later timestamp.")
                    }
                    None => format!("{lost} any more."),
                };
                report.violated(text, [*answer]);
                false
            });
        }
    }
}

impl Monitor<Dynamo> for NothingLost {
    fn name(&self) -> &'static str {
        "nothing acknowledged is lost"
    }

    fn observe(&mut self, seen: Seen<'_, Dynamo>, report: &mut Report<'_>) {
        let node = seen.event.node;
        if let Some(State::Client(client)) = seen.state {
            self.on_client(client, seen.event);
        } else if node.is_client() || self.disks.get(&node) == Some(seen.stable) {
            return;
        } else {
            self.disks.insert(node, seen.stable.clone());
        }
        self.check(report);
    }
}
