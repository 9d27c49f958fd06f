//! Groups messages that can share a label: a broadcast, its replies, or an all-to-all phase.

use lightcone_sim::ids::MsgId;
use lightcone_sim::sorted::{self, Map, Set};
use lightcone_sim::{NodeId, Ns, Session};

/// Messages with the same kind and label, sent at about the same time on different links.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Phase {
    pub kind: &'static str,
    pub label: String,
    /// Sorted by send time.
    pub messages: Vec<MsgId>,
}

impl Phase {
    /// Whether several nodes broadcast in this phase.
    pub fn is_mesh(&self) -> bool {
        let senders: Set<NodeId> = self.messages.iter().map(|id| id.node).collect();
        senders.len() > 1 && self.messages.len() >= 3 * senders.len()
    }
}

/// The latest phase with a given label, which further messages may join.
#[derive(Default)]
struct OpenPhase {
    index: usize,
    links: Set<(NodeId, NodeId)>,
    until: Ns,
}

/// Groups messages into phases, sorted by start time.
pub(crate) fn phases(session: &dyn Session, messages: impl Iterator<Item = MsgId>) -> Vec<Phase> {
    let mut records: Vec<_> = messages.filter_map(|id| Some((id, session.trace().message(id)?))).collect();
    sorted::sort_by_key(&mut records, |(id, record)| (record.sent, *id));
    let mut phases: Vec<Phase> = Vec::new();
    let mut open: Map<(&'static str, String), OpenPhase> = Map::new();
    for (id, record) in records {
        let Some(content) = session.message(id) else { continue };
        let last = open.or_default((content.kind, content.label.clone()));
        let link = (id.node, record.to);
        let is_again = last.links.contains(&link) && !id.is_copy();
        if last.links.is_empty() || is_again || record.sent.0 > last.until {
            *last = OpenPhase { index: phases.len(), ..OpenPhase::default() };
            phases.push(Phase { kind: content.kind, label: content.label, messages: Vec::new() });
        }
        // Replies to one broadcast can be sent up to a few message delays apart.
        let flight = if record.natural.0 == Ns::NEVER { 0 } else { record.natural.0.since(record.sent.0).0 };
        last.until = last.until.max(record.sent.0 + Ns(flight.saturating_mul(4)));
        last.links.insert(link);
        phases[last.index].messages.push(id);
    }
    phases
}
