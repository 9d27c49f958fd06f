//! The chain of causes that led to an event.

use lightcone_sim::ids::EventId;
use lightcone_sim::trace::Cause;
use lightcone_sim::{Scenario, Session, why};
use yew::prelude::*;

use crate::state::actions::Actions;
use crate::state::pick::Pick;
use crate::state::words;

/// The maximum number of causes listed.
const MAX_LISTED_CAUSES: usize = 12;

/// Returns an event's cause. For a span in an imported trace, that is its parent span: the preceding event on the same
/// host may belong to another request.
pub fn cause(session: &dyn Session, id: EventId) -> Option<EventId> {
    match session.spans().span(id) {
        Some(span) if span.lasted.is_some() || span.parent.is_some() => span.parent,
        _ => session.trace().cause(id),
    }
}

/// An event's causes with their descriptions, latest first, and whether the chain ends at a fault. It does when it
/// reaches a timeout that fired because a fault kept a message from arriving.
fn causes(session: &dyn Session, mut id: EventId) -> (Vec<(EventId, String)>, bool) {
    let mut causes = Vec::new();
    while causes.len() <= MAX_LISTED_CAUSES {
        if let Some(fault) = why::timeout(session, id) {
            causes.push((fault.event, fault.text));
            return (causes, true);
        }
        let Some(earlier) = cause(session, id) else { break };
        causes.push((earlier, words::event(session, earlier)));
        id = earlier;
    }
    (causes, false)
}

pub fn chain(actions: &Actions, session: &dyn Session, scenario: &Scenario, id: EventId) -> Html {
    let trace = session.trace();
    let (causes, is_fault) = causes(session, id);
    let first = causes.last().map_or(id, |&(id, _)| id);
    let row = |(id, text): &(EventId, String)| {
        let id = *id;
        let at = trace.event(id).map(|event| words::moment(trace, event.at())).unwrap_or_default();
        html! {
            <li key={id.to_string()}><button type="button" class="effect-row" onclick={actions.picking(Some(Pick::Event(id)))}><span>{ format!("because {text}") }</span><span class="fate">{ at }</span></button></li>
        }
    };
    let root = if causes.len() > MAX_LISTED_CAUSES {
        "… and so on.".to_owned()
    } else {
        explain_root_cause(session, scenario, first, is_fault)
    };
    html! {
        <details class="chain" key={id.to_string()}>
            <summary>{ "Why did this happen?" }</summary>
            <ol>{ for causes.iter().take(MAX_LISTED_CAUSES).map(row) }<li class="chain-root">{ root }</li></ol>
        </details>
    }
}

/// Explains the root of a chain: a fault, or an event that no other event caused.
fn explain_root_cause(session: &dyn Session, scenario: &Scenario, id: EventId, is_fault: bool) -> String {
    if session.spans().lasted(id).is_some() {
        return "That is where the request begins.".to_owned();
    }
    match session.trace().event(id).map(|event| event.cause) {
        Some(Cause::Entry(entry)) => {
            let entry = scenario.script.iter().find(|other| other.id == entry);
            let words = entry.map(|entry| words::action(&entry.action, scenario, session));
            format!("That is in the script: {}.", words.unwrap_or_default())
        }
        Some(Cause::Chance) => "That is one of the run's random faults.".to_owned(),
        Some(_) if is_fault => "Without that message, the timer ran out.".to_owned(),
        Some(Cause::Op(_)) => format!("Someone asked {} for it.", words::name(scenario, id.node)),
        Some(Cause::Local) => "The log shows no earlier cause.".to_owned(),
        _ => "That is how the run begins.".to_owned(),
    }
}
