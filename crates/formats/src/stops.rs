//! The stops of slides and lectures that show all messages, and not a story. Saved links such as `#lecture/mine/3.2`
//! count them, so this rule must never change.

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::{Status, Weight};
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::{Cause, EventKind, Lane, OpRecord, Trace};

/// Faults and their ends, violations, clock corrections, answers and the events that decided them, requests to a stale
/// leader, and changes of role, in order.
pub fn among_all_messages(trace: &Trace) -> Vec<Key> {
    let mut events: Vec<EventId> = trace.violations().iter().map(|broken| broken.event).collect();
    for (node, lane) in trace.lanes() {
        let faults = (1..).zip(&lane.events).filter(|(_, event)| !event.kind.is_activation());
        events.extend(faults.map(|(index, _)| EventId { node, index }));
        let set = lane.corrections.iter().map(|&(index, _)| index);
        events.extend(set.map(|index| EventId { node, index }));
        for op in &lane.ops {
            events.extend(op.returned.map(|index| EventId { node, index }));
            events.extend(decision(trace, op));
        }
        events.extend(futile_requests(trace, lane));
    }
    events.extend(turns(trace));

    let stop_of = |id| trace.step(trace.step_back(trace.event(id)?.key)?);
    let mut stops: Vec<Key> = events.into_iter().filter_map(stop_of).collect();
    stops.sort();
    stops.dedup();
    stops
}

/// The event that sent an operation's answer, if the server had to wait first, for example for a quorum or a lock.
fn decision(trace: &Trace, op: &OpRecord) -> Option<EventId> {
    let answer = trace.event(EventId { node: op.id.client, index: op.returned? })?;
    let Cause::Message(answer) = answer.cause else { return None };
    let decision = trace.sender(answer)?;
    match trace.event(decision)?.cause {
        Cause::Message(request) if request.node == op.id.client => None,
        _ => Some(decision),
    }
}

/// The events at which a call of this client first reaches a leader in whose epoch it is never answered. Such a
/// leader is stale, cut off from its quorum, or about to fail.
fn futile_requests(trace: &Trace, client: &Lane) -> Vec<EventId> {
    let status_at = |id: EventId| trace.status(id.node, trace.event(id)?.key);
    let answering_epoch = |op: &OpRecord| {
        let returned = trace.event(EventId { node: op.id.client, index: op.returned? })?;
        let Cause::Message(answer) = returned.cause else { return None };
        status_at(trace.sender(answer)?)?.epoch
    };
    let mut asked = Set::default();
    let arrivals = client.messages.iter().filter_map(|request| {
        let op = client.ops[..client.ops.partition_point(|op| op.invoked <= request.event)].last()?;
        let arrival = EventId { node: request.to, index: request.fate.event };
        let epoch = status_at(arrival).filter(|status| status.weight == Weight::Thick)?.epoch?;
        (answering_epoch(op) != Some(epoch) && asked.insert((op.invoked, request.to))).then_some(arrival)
    });
    arrivals.collect()
}

/// The events at which a node changes role, or a leader or candidate changes epoch. Keeps only the first change to
/// each (role, epoch), and those caused by a timer.
fn turns(trace: &Trace) -> Vec<EventId> {
    let mut turns: Vec<(Key, EventId, Status)> = Vec::new();
    for (node, lane) in trace.lanes() {
        for pair in lane.statuses.windows(2) {
            let [(_, before), (index, Some(status))] = *pair else { continue };
            let id = EventId { node, index };
            let Some(event) = trace.event(id).filter(|event| event.kind != EventKind::Boot) else {
                continue;
            };
            if before.is_some_and(|before| is_turn(before, status)) {
                turns.push((event.key, id, status));
            }
        }
    }
    turns.sort_by_key(|turn| turn.0);
    let mut known = Set::default();
    turns.retain(|&(_, id, status)| {
        let is_first = known.insert((status.role, status.epoch));
        is_first || trace.event(id).is_some_and(|event| event.kind == EventKind::Timer)
    });
    turns.into_iter().map(|(_, id, _)| id).collect()
}

fn is_turn(before: Status, status: Status) -> bool {
    before.role != status.role || (status.weight != Weight::Thin && before.epoch != status.epoch)
}
