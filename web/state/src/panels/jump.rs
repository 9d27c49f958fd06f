//! Finds the event to jump to, or says why there is none.

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::trace::landmarks::Landmark;
use lightcone_sim::{NodeId, Session};

use crate::doc::OpenDocument;
use crate::words;

/// The maximum number of a node's events searched for a value, to avoid freezing the page.
const MAX_SEARCHED_EVENTS: usize = 20_000;

/// Finds the first landmark of this kind after the playhead.
pub fn landmark(doc: &OpenDocument, kind: Landmark) -> Result<(EventId, Key), String> {
    if doc.presenting.quiz {
        return Err("The rest of the run stays hidden in a quiz.".to_owned());
    }
    let found = doc.run.session().trace().next_landmark(doc.now, kind);
    found.ok_or_else(|| format!("There is no {} ahead in this run.", landmark_name(kind)))
}

fn landmark_name(what: Landmark) -> &'static str {
    match what {
        Landmark::Leader => "new leader",
        Landmark::Violation => "violation",
        Landmark::At(_) => "event of this node",
        Landmark::Fault => "fault in the script",
        Landmark::Answer => "answer to a client",
        Landmark::Loss => "lost message",
    }
}

/// The fields of a node's state and their values, with its role in front.
pub fn fields(session: &dyn Session, node: NodeId, now: Key) -> Vec<(&'static str, String)> {
    let Some(state) = session.node(node, now) else { return Vec::new() };
    let role =
        state.status.map(|status| ("role", status.role.to_owned())).filter(|(_, role)| !role.is_empty());
    let view = state.view.into_iter().flat_map(|view| view.fields);
    role.into_iter().chain(view.map(|field| (field.name, field.value))).collect()
}

/// Finds a node's first event after `now` that leaves `field` equal to `value`.
pub fn until(
    session: &dyn Session,
    now: Key,
    (node, field, value): (NodeId, &str, &str),
) -> Result<(EventId, Key), String> {
    let trace = session.trace();
    let from = trace.node_count_until(node, now);
    let events = trace.lane(node).map_or(&[][..], |lane| &lane.events[from as usize..]);
    for (index, event) in (from + 1..).zip(events).take(MAX_SEARCHED_EVENTS) {
        if fields(session, node, event.key).iter().any(|(name, text)| *name == field && text == value) {
            return Ok((EventId { node, index }, event.key));
        }
    }
    let far = if events.len() > MAX_SEARCHED_EVENTS {
        format!("in its next {MAX_SEARCHED_EVENTS} events")
    } else {
        "in this run".to_owned()
    };
    let node = words::name(session.scenario(), node);
    Err(format!("{field} of {node} does not become “{}” {far}.", value.chars().take(40).collect::<String>()))
}
