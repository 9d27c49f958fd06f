//! Answers "As A sees it": says when one node, the *viewer*, last had news of each other node.
//!
//! The answer uses only the viewer's causal past, so it reveals nothing about the others that the viewer cannot know.

use super::{Answer, LaneAnswer, Tone};
use crate::ids::{EventId, TimerId};
use crate::order::Key;
use crate::scenario::Timing;
use crate::trace::{Cause, Trace};
use crate::words::{list, moment, name};
use crate::{NodeId, Session};

/// The most nodes that a sentence lists by name. Beyond that, it gives only their number.
const MAX_NAMED: usize = 4;

pub(super) fn answer(session: &dyn Session, viewer: NodeId, now: Key) -> Option<Answer> {
    let trace = session.trace();
    let events = &trace.lane(viewer)?.events[..trace.node_count_until(viewer, now) as usize];
    let index =
        events.iter().rposition(|event| event.kind.is_activation()).map_or(0, |position| position as u32 + 1);
    let step = EventId { node: viewer, index };

    let mut lanes = Vec::new();
    let mut silent = Vec::new();
    for (node, index) in trace.nodes().iter().zip(trace.past(step)) {
        let latest = EventId { node, index };
        let is_silent = node != viewer && is_unconfirmed(trace, step, latest);
        silent.extend(is_silent.then_some(node));

        let text = match trace.event(step) {
            Some(event) if node == viewer => format!("last step at {}", moment(trace, event.at())),
            None if node == viewer => "no step yet".to_owned(),
            _ => last_news(session, viewer, latest).unwrap_or_else(|| "no news".to_owned()),
        };
        lanes.push(LaneAnswer { node, tone: if is_silent { Tone::Open } else { Tone::Plain }, text });
    }

    let name = name(session.scenario(), viewer);
    let sentence = match trace.event(step) {
        None => format!("{name} has taken no step yet, so it can know nothing of the others."),
        Some(_) if trace.status(viewer, now).is_none() => {
            format!("{name} is down. This is all that it could know when it crashed.")
        }
        Some(_) => {
            let trigger = trigger(session, step).unwrap_or_default();
            if session.scenario().network.timing == Timing::Asynchronous {
                format!(
                    "This is all that {name} can know{trigger}. {}",
                    uncertainty_sentence(session, &silent)
                )
            } else {
                format!(
                    "This is all that messages can have told {name}{trigger}. Delays are bounded, so an overdue \
                     message tells it of a fault too."
                )
            }
        }
    };
    let events = trace.event(step).map(|_| step).into_iter().collect();
    Some(Answer { title: format!("As {name} sees it"), sentence, lanes, events, ..Answer::default() })
}

/// Whether the viewer cannot tell that its last message to another node has arrived.
///
/// `step` is the viewer's latest step, and `latest` is the other node's latest event in the causal past of `step`. The
/// message is confirmed if that node received it, or a duplicate, at or before `latest`. False if the viewer has sent
/// that node nothing.
fn is_unconfirmed(trace: &Trace, step: EventId, latest: EventId) -> bool {
    let Some((lane, step)) = trace.lane(step.node).zip(trace.event(step)) else { return false };
    let Some(index) = lane.messages[..step.sent as usize].iter().rposition(|it| it.to == latest.node) else {
        return false;
    };

    let seq = index as u32 + 1;
    let copies = lane.copies.range((seq, 0)..=(seq, u32::MAX)).map(|(_, copy)| copy);
    !copies.chain([&lane.messages[index]]).any(|it| (1..=latest.index).contains(&it.fate.event))
}

/// Says when the event `latest` of another node entered the viewer's causal past, and which node relayed the news if it
/// came indirectly: `last news at …, via B`.
fn last_news(session: &dyn Session, viewer: NodeId, latest: EventId) -> Option<String> {
    let trace = session.trace();
    let arrival = EventId { node: viewer, index: trace.first_after(latest, viewer)? };
    let mut senders = trace.received_at(arrival).filter_map(|id| trace.sender(id));
    let relay = senders.find(|&sender| trace.happens_before(latest, sender));

    let via = relay.map(|relay| format!(", via {}", name(session.scenario(), relay.node)));
    Some(format!("last news at {}{}", moment(trace, trace.event(arrival)?.at()), via.unwrap_or_default()))
}

fn trigger(session: &dyn Session, step: EventId) -> Option<String> {
    match session.trace().event(step)?.cause {
        Cause::Message(id) => {
            let label = Some(session.message(id)?.label).filter(|label| !label.is_empty())?;
            Some(format!(
                " after “{}” from {}",
                label.replace(['“', '”'], ""),
                name(session.scenario(), id.node)
            ))
        }
        Cause::Timer(seq) => Some(format!(
            " after its timer “{}”",
            session.simulation().timer(TimerId { node: step.node, seq })?
        )),
        _ => None,
    }
}

fn uncertainty_sentence(session: &dyn Session, silent: &[NodeId]) -> String {
    let unknown = match silent.len() {
        0 => "what has happened in the fog".to_owned(),
        1..=MAX_NAMED => format!("whether {} got its last message", list(silent, session.scenario())),
        count => format!("whether {count} nodes got its last message"),
    };
    format!("It cannot tell {unknown}: a crash, a loss and a delay look the same.")
}
