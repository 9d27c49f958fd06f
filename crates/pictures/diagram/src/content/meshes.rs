//! Finds all-to-all phases, so that consecutive ones can be drawn in different colours.

use lightcone_sim::ids::MsgId;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::trace::EventKind;
use lightcone_sim::{NodeId, Session};

/// The number of initial events to scan for phases.
const FIRST_EVENTS: usize = 600;

/// The message kinds whose arrow shafts are drawn in the text colour. All-to-all kinds alternate, so PBFT's prepares
/// are included and its commits are not. Empty if the run has only one all-to-all kind.
///
/// A kind is all-to-all if three or more nodes broadcast the same label in response to a message.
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
    kinds.as_chunks().0.iter().map(|&[first, _]| first).collect()
}
