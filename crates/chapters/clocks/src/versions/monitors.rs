//! Invariant monitors: no lost writes and no false conflicts.
//!
//! The ground truth is each write's causal history: the writes that its client had read, and their histories in turn. A
//! write should overwrite exactly those.

use ecow::EcoString;
use lightcone_building_blocks::tree::{TreeMap, TreeSet};
use lightcone_building_blocks::words::JoinOr;
use lightcone_sim::NodeId;
use lightcone_sim::ids::{EventId, OpId};
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::{Map, Set};

use super::messages::Written;
use super::{Disk, Versions};

/// A write's causal history, excluding the write itself.
type Past = TreeSet<OpId>;

/// The causal history of every write that has reached a server's disk.
#[derive(Clone, Debug, Default)]
struct Histories {
    writes: TreeMap<OpId, Fact>,
}

#[derive(Clone, Debug)]
struct Fact {
    value: EcoString,
    past: Past,
    first: EventId,
}

impl Histories {
    /// Records a write and its history. The writes in `saw` were read from a disk, so they are already recorded.
    fn learn(&mut self, written: &Written, event: EventId) {
        if self.writes.contains_key(&written.id) {
            return;
        }
        let mut past = Past::new();
        // Start with the newest, whose history often covers the others.
        for id in written.saw.iter().rev() {
            if past.insert(*id)
                && let Some(fact) = self.writes.get(id)
            {
                past = past.union(fact.past.clone());
            }
        }
        self.writes.insert(written.id, Fact { value: written.value.clone(), past, first: event });
    }

    fn is_past_of(&self, one: OpId, other: OpId) -> bool {
        self.writes.get(&other).is_some_and(|fact| fact.past.contains(&one))
    }

    fn value(&self, id: OpId) -> &str {
        self.writes.get(&id).map_or("?", |fact| &fact.value)
    }

    fn first(&self, id: OpId) -> Option<EventId> {
        self.writes.get(&id).map(|fact| fact.first)
    }
}

/// Tracks the writes that each server stores for each key, and their causal histories.
#[derive(Clone, Debug, Default)]
struct StoredVersions {
    histories: Histories,
    held: Map<NodeId, Map<EcoString, Set<OpId>>>,
}

struct Change<'a> {
    key: &'a EcoString,
    was: Set<OpId>,
    is: Set<OpId>,
}

impl StoredVersions {
    /// Records the server's disk, and returns the changes since the last call.
    fn observe<'a>(&mut self, node: NodeId, disk: &'a Disk, event: EventId) -> Vec<Change<'a>> {
        let held = self.held.or_default(node);
        let mut changes = Vec::new();
        for (key, object) in &disk.store {
            let values = object.values();
            let last = held.or_default(key.clone());
            if values.len() == last.len() && values.iter().all(|written| last.contains(&written.id)) {
                continue;
            }
            for written in values.iter() {
                self.histories.learn(written, event);
            }
            let is: Set<OpId> = values.iter().map(|written| written.id).collect();
            let was = std::mem::replace(last, is.clone());
            changes.push(Change { key, was, is });
        }
        changes
    }

    /// Resets a server after disk loss, so that its vanished writes do not count as overwritten.
    fn forget(&mut self, node: NodeId) {
        self.held.insert(node, Map::new());
    }
}

/// *No lost update*: a server drops a write only in favour of one that has it in its causal history.
#[derive(Clone, Debug, Default)]
pub struct NoLostUpdate {
    stored: StoredVersions,
    /// The last acknowledged write for each `(server, client)`.
    taken: Map<(NodeId, NodeId), OpId>,
    /// The lost writes already reported, by server.
    lost: Set<(NodeId, OpId)>,
}

impl NoLostUpdate {
    /// Returns the lost writes: those that this server stored or just acknowledged, but that are neither present nor
    /// causally overwritten. Each is paired with the set of writes that the server holds instead.
    fn lost(&mut self, seen: &Seen<'_, Versions>) -> Vec<(OpId, Set<OpId>)> {
        let (node, disk) = (seen.event.node, seen.stable);
        let mut lost = Vec::new();
        let changes = self.stored.observe(node, disk, seen.event);
        let histories = &mut self.stored.histories;
        let stands = |histories: &Histories, id, is: &Set<OpId>| {
            is.contains(&id) || is.iter().any(|other| histories.is_past_of(id, *other))
        };
        for Change { was, is, .. } in changes {
            let gone = was.iter().filter(|id| !stands(histories, **id, &is));
            lost.extend(gone.map(|id| (*id, is.clone())));
        }
        for (client, (_, written)) in &disk.taken {
            if self.taken.insert((node, *client), written.id) == Some(written.id) {
                continue;
            }
            histories.learn(written, seen.event);
            // `taken` does not record the key, so search all keys.
            let all = || disk.store.iter().map(|(key, object)| (key, object.values()));
            let ids = |values: Vec<&Written>| values.iter().map(|written| written.id).collect::<Set<OpId>>();
            if !all().any(|(_, values)| stands(histories, written.id, &ids(values))) {
                let is = all().flat_map(|(_, values)| values).map(|written| written.id).collect();
                lost.push((written.id, is));
            }
        }
        lost
    }
}

impl Monitor<Versions> for NoLostUpdate {
    fn name(&self) -> &'static str {
        "no lost update"
    }

    fn observe(&mut self, seen: Seen<'_, Versions>, report: &mut Report<'_>) {
        let node = seen.event.node;
        if node.is_client() {
            return;
        }
        if seen.stable.store.is_empty() {
            self.stored.forget(node);
        }
        let lost = self.lost(&seen);
        // Skip crashed nodes: a crash in the middle of a handler can leave the disk in an intermediate state.
        for (id, is) in lost.into_iter().filter(|_| seen.state.is_some()) {
            if !self.lost.insert((node, id)) {
                continue;
            }
            let histories = &self.stored.histories;
            let now = is.iter().map(|id| histories.value(*id)).join_or(", ", "nothing");
            let text = format!(
                "{node} has lost the value {}: it keeps {now}, written without reading that value.",
                histories.value(id)
            );
            report.violated(text, histories.first(id));
        }
    }
}

/// *No false conflict*: no sibling is in another sibling's causal history.
#[derive(Clone, Debug, Default)]
pub struct NoFalseConflict {
    stored: StoredVersions,
    /// The server and the newer write of each conflict already reported.
    found: Set<(NodeId, OpId)>,
}

impl Monitor<Versions> for NoFalseConflict {
    fn name(&self) -> &'static str {
        "no false conflict"
    }

    fn observe(&mut self, seen: Seen<'_, Versions>, report: &mut Report<'_>) {
        let node = seen.event.node;
        if node.is_client() {
            return;
        }
        for Change { key, was, is } in self.stored.observe(node, seen.stable, seen.event) {
            let histories = &self.stored.histories;
            // Pairs of old siblings were checked earlier.
            let new = is.iter().filter(|id| !was.contains(id));
            let pairs = new.flat_map(|one| is.iter().flat_map(|two| [(*one, *two), (*two, *one)]));
            let Some((old, newer)) = pairs.into_iter().find(|(one, two)| histories.is_past_of(*one, *two))
            else {
                continue;
            };
            if self.found.insert((node, newer)) {
                let text = format!(
                    "{node} shows a false conflict of {key}: it keeps {} beside {}, which was written to replace it.",
                    histories.value(old),
                    histories.value(newer)
                );
                report.violated(text, histories.first(old).into_iter().chain(histories.first(newer)));
            }
        }
    }
}
