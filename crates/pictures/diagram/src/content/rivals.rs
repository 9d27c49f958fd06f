//! Tells the candidates of one epoch apart.
//!
//! The first candidate keeps the epoch's hue. Each later one is a **rival**, with a hue of its own while it is a
//! candidate. That hue depends only on earlier events, so neither a step nor an edit changes it.

use lightcone_sim::Session;
use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::protocol::{Status, Weight};
use lightcone_sim::story::Episode;
use lightcone_sim::trace::{Cause, Trace};

use crate::base::palette::hue;
use crate::content::cast::{key_of, sent};

/// The offsets from an epoch's hue index to those of its rivals. They avoid the hues of the previous and the next
/// epoch.
const RIVAL_HUE_OFFSETS: [u64; 5] = [2, 3, 5, 6, 4];

/// The maximum number of events for which a voter keeps its candidate's hue. This bounds the search in
/// `end_of_support`, which runs for each mark.
const MAX_SUPPORT: u32 = 32;

/// The epoch in which a node is a candidate. Tests the role, not whether the lane is dashed: prepared participants and
/// replicas in a view change have dashed lanes too, but do not compete.
fn stands_for(status: Status) -> Option<u64> {
    status.epoch.filter(|_| status.role == Status::CANDIDATE)
}

/// The first event and the epoch of a node's candidacy, if the node is a candidate after `event`.
fn candidacy(trace: &Trace, event: EventId) -> Option<(EventId, u64)> {
    let statuses = &trace.lane(event.node)?.statuses;
    let &(index, status) = statuses[..statuses.partition_point(|it| it.0 <= event.index)].last()?;
    Some((EventId { index, ..event }, stands_for(status?)?))
}

/// Whether an episode ends with rivals, and with no leader of their epoch.
pub(crate) fn is_split_vote(trace: &Trace, episode: Episode<'_>) -> bool {
    let status = |node| trace.status(node, episode.end());
    let Some(epoch) = status(episode.event().node).and_then(|it| it.epoch) else { return false };
    let of_epoch = || trace.nodes().iter().filter_map(status).filter(|it| it.epoch == Some(epoch));
    of_epoch().filter_map(stands_for).count() > 1 && of_epoch().all(|it| it.weight != Weight::Thick)
}

/// The hue of a node that is a rival after `event`, or has voted for one and has not heard of a leader since.
pub(crate) fn rival_hue(session: &dyn Session, event: EventId) -> Option<u8> {
    let trace = session.trace();
    if candidacy(trace, event).is_some() {
        return candidate_hue(trace, event);
    }

    let statuses = &trace.lane(event.node)?.statuses;
    let &(index, status) = statuses[..statuses.partition_point(|it| it.0 <= event.index)].last()?;
    let vote = EventId { index, ..event };
    let asking = trace.sender(trace.received_at(vote).next()?)?;
    candidacy(trace, asking).filter(|it| status.is_some_and(|own| own.epoch == Some(it.1)))?;
    let hue = candidate_hue(trace, asking)?;

    let answer = session.message(sent(trace, vote).next()?)?;
    let is_over = end_of_support(trace, vote).is_some_and(|end| end.index <= event.index);
    (!is_over && !session.simulation().legend().is_refusal(&answer.label)).then_some(hue)
}

/// The first event after a vote at which its node hears a leader of that epoch, or changes its status.
pub(crate) fn end_of_support(trace: &Trace, vote: EventId) -> Option<EventId> {
    let status = |id: EventId| trace.status(id.node, key_of(trace, id));
    let own = status(vote)?;
    let is_from_leader = |id| {
        trace
            .sender(id)
            .and_then(status)
            .is_some_and(|it| it.weight == Weight::Thick && it.epoch == own.epoch)
    };
    let mut later =
        (vote.index + 1..=trace.lane(vote.node)?.events.len() as u32).map(|index| EventId { index, ..vote });
    later.find(|&id| {
        id.index == vote.index + MAX_SUPPORT
            || status(id) != Some(own)
            || trace.received_at(id).any(is_from_leader)
    })
}

fn candidate_hue(trace: &Trace, event: EventId) -> Option<u8> {
    let (first, epoch) = candidacy(trace, event)?;
    let since = trace.event(first)?.key;

    let earlier = trace.lanes().filter(|&(node, lane)| {
        let past = &lane.statuses
            [..lane.statuses.partition_point(|it| key_of(trace, EventId { node, index: it.0 }) <= since)];
        let mut recent = past.iter().rev().filter_map(|it| it.1).take_while(|it| it.epoch >= Some(epoch));
        node != event.node && recent.any(|status| stands_for(status) == Some(epoch))
    });
    let index = earlier.count().checked_sub(1)?;
    Some(hue(epoch.wrapping_add(RIVAL_HUE_OFFSETS[index % RIVAL_HUE_OFFSETS.len()])))
}

/// The hue of a message of `epoch` that is a rival's request, or the answer to one.
pub(crate) fn campaign_hue(trace: &Trace, id: MsgId, epoch: u64) -> Option<u8> {
    let sending = trace.sender(id)?;
    let asking = match trace.event(sending)?.cause {
        // The sending event may itself begin the candidacy. After a pre-vote a message causes that event, but what it
        // sends is a request, not an answer.
        _ if candidacy(trace, sending) == Some((sending, epoch)) => sending,
        Cause::Message(request) if request.node == trace.message(id)?.to => trace.sender(request)?,
        _ => sending,
    };
    candidacy(trace, asking).filter(|it| it.1 == epoch)?;
    candidate_hue(trace, asking)
}
