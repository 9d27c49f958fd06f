//! Chains of events: each is joined to the one before it by a message, or happened after it.

use lightcone_sim::ids::EventId;
use lightcone_sim::trace::Trace;

use crate::content::search::query::Link;

/// For each place of a chain, the events that stand there in some chain. `steps` tells which events can stand at each place of a chain, and `links` what joins those. Events
/// stand in the order of the trace.
pub(super) fn joined(
    trace: &Trace,
    events: &[EventId],
    mut steps: Vec<Vec<bool>>,
    links: &[Link],
) -> Vec<Vec<bool>> {
    // There: only what follows from the step before. And back: only what leads to the step after.
    for (place, link) in links.iter().enumerate() {
        let after = match link {
            Link::Message => joined_by_message(trace, events, &steps[place], &steps[place + 1]).1,
            Link::Before => after(trace, events, &steps[place], &steps[place + 1]),
        };
        steps[place + 1] = after;
    }
    for (place, link) in links.iter().enumerate().rev() {
        let before = match link {
            Link::Message => joined_by_message(trace, events, &steps[place], &steps[place + 1]).0,
            Link::Before => before(trace, events, &steps[place], &steps[place + 1]),
        };
        steps[place] = before;
    }
    steps
}

/// The senders among `from` and the receivers among `to` that a message joins.
fn joined_by_message(
    trace: &Trace,
    events: &[EventId],
    from: &[bool],
    to: &[bool],
) -> (Vec<bool>, Vec<bool>) {
    let (mut senders, mut receivers) = (vec![false; events.len()], vec![false; events.len()]);
    for (place, &event) in events.iter().enumerate().filter(|&(place, _)| to[place]) {
        for sender in trace.received_at(event).filter_map(|message| trace.sender(message)) {
            let key = trace.event(sender).map(|event| event.key);
            let sent = events.binary_search_by_key(&key, |&id| trace.event(id).map(|event| event.key));
            if let Some(sent) = sent.ok().filter(|&sent| from[sent]) {
                (senders[sent], receivers[place]) = (true, true);
            }
        }
    }
    (senders, receivers)
}

/// Those of `to` that happened after one of `from`.
fn after(trace: &Trace, events: &[EventId], from: &[bool], to: &[bool]) -> Vec<bool> {
    let nodes = trace.nodes();
    // The first on a lane is in the past of whatever has one of that lane in its past.
    let mut first = vec![u32::MAX; nodes.len()];
    for (id, _) in events.iter().zip(from).filter(|&(_, &is)| is) {
        let lane = nodes.index(id.node).unwrap_or(0);
        first[lane] = first[lane].min(id.index);
    }
    let is_after = |id: EventId| past(trace, id).iter().zip(&first).any(|(last, first)| first <= last);
    events.iter().zip(to).map(|(&id, &is)| is && is_after(id)).collect()
}

/// Those of `from` that happened before one of `to`.
fn before(trace: &Trace, events: &[EventId], from: &[bool], to: &[bool]) -> Vec<bool> {
    let nodes = trace.nodes();
    let mut last = vec![0; nodes.len()];
    for (&id, _) in events.iter().zip(to).filter(|&(_, &is)| is) {
        last.iter_mut().zip(past(trace, id)).for_each(|(last, own)| *last = own.max(*last));
    }
    let is_before = |id: EventId| nodes.index(id.node).is_some_and(|lane| id.index <= last[lane]);
    events.iter().zip(from).map(|(&id, &is)| is && is_before(id)).collect()
}

/// By lane the last event that happened before this one, by index; 0: none.
fn past(trace: &Trace, id: EventId) -> Vec<u32> {
    let mut past = trace.past(id);
    if let Some(own) = trace.nodes().index(id.node).and_then(|lane| past.get_mut(lane)) {
        *own = id.index - 1;
    }
    past
}
