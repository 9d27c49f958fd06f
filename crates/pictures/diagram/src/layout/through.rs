//! Places arrows between the nodes that communicate through a hidden one.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::trace::Instant;
use lightcone_sim::{NodeId, Session, sorted};

use crate::base::place::at;
use crate::base::scene::Target;
use crate::content::fold::Folds;
use crate::layout::event_layout::EventLayout;
use crate::layout::lanes::Lanes;
use crate::layout::shaft::Shaft;

/// An arrow between two events that are connected through hidden nodes.
#[derive(Clone, Debug)]
pub(crate) struct IndirectArrow {
    pub from: EventId,
    pub to: EventId,
    /// The last message of the chain.
    pub last: MsgId,
    pub shaft: Shaft,
    pub over: Instant,
}

/// The maximum number of source events tracked per event of a hidden node.
const MAX_TRACKED_SOURCES: usize = 4;

/// Finds communication through hidden nodes. A simulated event forwards the messages that it handles. In a log, an
/// event is assumed to forward the last messages that its host received.
pub(crate) fn throughs(
    session: &dyn Session,
    lanes: &Lanes,
    event_layout: &EventLayout,
    folds: &Folds,
) -> Vec<IndirectArrow> {
    let trace = session.trace();
    let nodes = trace.nodes();
    let is_hidden = |node: NodeId| lanes.across(node).is_none();
    let mut found = Vec::new();
    if !nodes.iter().any(is_hidden) {
        return found;
    }
    let inherits = !trace.features().has_causes;
    // By hidden node and event: the visible events whose information it may forward.
    let mut known: Vec<Vec<Vec<EventId>>> = vec![Vec::new(); nodes.len()];
    for &id in trace.order() {
        let Some(lane) = nodes.index(id.node) else { continue };
        let mut sources: Vec<EventId> = Vec::new();
        for message in trace.received_at(id) {
            let (Some(sender), Some(record)) = (nodes.index(message.node), trace.message(message)) else {
                continue;
            };
            let send = EventId { node: message.node, index: record.event };
            if !is_hidden(message.node) {
                sources.push(send);
                continue;
            }
            let passed =
                known[sender].get((send.index as usize).wrapping_sub(1)).cloned().unwrap_or_default();
            let is_folded =
                folds.summary(sender, message).is_some_and(|summary| summary.folded || summary.hidden);
            if !is_hidden(id.node) && !is_folded && !folds.is_aside(Target::Message(message)) {
                let others = passed.iter().filter(|source| source.node != id.node);
                found.extend(
                    others.filter_map(|&from| {
                        indirect_arrow(session, (lanes, event_layout), (from, id), message)
                    }),
                );
            }
            sources.extend(passed);
        }
        if is_hidden(id.node) {
            if sources.is_empty() && inherits {
                sources = known[lane].last().cloned().unwrap_or_default();
            }
            sources.dedup();
            sources.drain(..sources.len().saturating_sub(MAX_TRACKED_SOURCES));
            known[lane].push(sources);
        }
    }
    sorted::sort_by(&mut found, |one, other| one.shaft.from.along < other.shaft.from.along);
    found
}

fn indirect_arrow(
    session: &dyn Session,
    (lanes, event_layout): (&Lanes, &EventLayout),
    (from, to): (EventId, EventId),
    last: MsgId,
) -> Option<IndirectArrow> {
    let trace = session.trace();
    let place = |id: EventId| {
        Some(at(event_layout.event(trace.nodes().index(id.node)?, id.index)?, lanes.across(id.node)?))
    };
    let (one, other) = (place(from)?, place(to)?);
    // Within a group that shares a lane there is nothing to draw.
    let shaft = (one.across != other.across).then_some(Shaft { from: one, to: other })?;
    Some(IndirectArrow { from, to, last, shaft, over: trace.event(to)?.key.instant() })
}
