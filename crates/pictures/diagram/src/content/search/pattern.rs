//! Matches chains of events linked by messages (`->`) or by happened-before (`=>`).

use lightcone_sim::ids::EventId;
use lightcone_sim::trace::Trace;

use crate::content::search::query::Link;

/// Narrows the candidates of each step to the events that are part of a complete chain. `steps` holds one mask over
/// `events` per step, and `links` the relations between consecutive steps. `events` must be in trace order.
pub(super) fn joined(
    trace: &Trace,
    events: &[EventId],
    mut steps: Vec<Vec<bool>>,
    links: &[Link],
) -> Vec<Vec<bool>> {
    // The forward pass keeps events reachable from the previous step. The backward pass keeps those that reach the next
    // step.
    for (index, link) in links.iter().enumerate() {
        let after = match link {
            Link::Message => joined_by_message(trace, events, &steps[index], &steps[index + 1]).1,
            Link::Before => after(trace, events, &steps[index], &steps[index + 1]),
        };
        steps[index + 1] = after;
    }
    for (index, link) in links.iter().enumerate().rev() {
        let before = match link {
            Link::Message => joined_by_message(trace, events, &steps[index], &steps[index + 1]).0,
            Link::Before => before(trace, events, &steps[index], &steps[index + 1]),
        };
        steps[index] = before;
    }
    steps
}

/// Finds the messages from an event in the mask `from` to one in the mask `to`. Returns masks of their send and receive
/// events.
fn joined_by_message(
    trace: &Trace,
    events: &[EventId],
    from: &[bool],
    to: &[bool],
) -> (Vec<bool>, Vec<bool>) {
    let (mut senders, mut receivers) = (vec![false; events.len()], vec![false; events.len()]);
    for (index, &event) in events.iter().enumerate().filter(|&(index, _)| to[index]) {
        for sender in trace.received_at(event).filter_map(|message| trace.sender(message)) {
            let key = trace.event(sender).map(|event| event.key);
            let sent = events.binary_search_by_key(&key, |&id| trace.event(id).map(|event| event.key));
            if let Some(sent) = sent.ok().filter(|&sent| from[sent]) {
                (senders[sent], receivers[index]) = (true, true);
            }
        }
    }
    (senders, receivers)
}

/// The events in the mask `to` that happened after some event in `from`.
fn after(trace: &Trace, events: &[EventId], from: &[bool], to: &[bool]) -> Vec<bool> {
    let nodes = trace.nodes();
    // Only each lane's first candidate matters, since it precedes the lane's other candidates.
    let mut first = vec![u32::MAX; nodes.len()];
    for (id, _) in events.iter().zip(from).filter(|&(_, &is)| is) {
        let lane = nodes.index(id.node).unwrap_or(0);
        first[lane] = first[lane].min(id.index);
    }
    let is_after = |id: EventId| past(trace, id).iter().zip(&first).any(|(last, first)| first <= last);
    events.iter().zip(to).map(|(&id, &is)| is && is_after(id)).collect()
}

/// The events in the mask `from` that happened before some event in `to`.
fn before(trace: &Trace, events: &[EventId], from: &[bool], to: &[bool]) -> Vec<bool> {
    let nodes = trace.nodes();
    let mut last = vec![0; nodes.len()];
    for (&id, _) in events.iter().zip(to).filter(|&(_, &is)| is) {
        last.iter_mut().zip(past(trace, id)).for_each(|(last, own)| *last = own.max(*last));
    }
    let is_before = |id: EventId| nodes.index(id.node).is_some_and(|lane| id.index <= last[lane]);
    events.iter().zip(from).map(|(&id, &is)| is && is_before(id)).collect()
}

/// By lane, the index of the last event that happened before `id`, or 0 if there is none.
fn past(trace: &Trace, id: EventId) -> Vec<u32> {
    let mut past = trace.past(id);
    if let Some(own) = trace.nodes().index(id.node).and_then(|lane| past.get_mut(lane)) {
        *own = id.index - 1;
    }
    past
}
