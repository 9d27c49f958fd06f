//! Finds the phases in which every node tells every other, so that those which follow each other can be drawn apart.

use lightcone_sim::ids::{MsgId, NodeId};
use lightcone_sim::session::Session;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::trace::EventKind;

/// A protocol shows its phases within so many events.
const FIRST_EVENTS: usize = 600;

/// The kinds of messages whose shafts are drawn in ink: every other one of those that three nodes or more broadcast alike in
/// answer to a message, as PBFT's prepares before its commits. None if there is only one such kind.
pub(crate) fn inked_kinds(session: &dyn Session) -> Vec<&'static str> {
    let trace = session.trace();
    let mut senders: Map<(&'static str, String), Set<NodeId>> = Map::new();
    let mut kinds = Vec::new();
    for &id in trace.order().iter().take(FIRST_EVENTS) {
        let sends = trace.sends(id);
        if sends.len() < 3 || trace.event(id).is_none_or(|event| event.kind != EventKind::Message) {
            continue;
        }
        let [first, third] = [0, 2].map(|later| session.message(MsgId::new(id.node, sends.start + later)));
        let Some((first, third)) = first.zip(third) else { continue };
        if first.routine || first.label != third.label || kinds.contains(&first.kind) {
            continue;
        }
        let alike = senders.or_default((first.kind, first.label));
        alike.insert(id.node);
        kinds.extend((alike.len() >= 3).then_some(first.kind));
    }
    kinds.chunks_exact(2).map(|pair| pair[0]).collect()
}
