//! Tells the candidates of one epoch apart.
//!
//! The first candidate keeps the epoch's hue. Each later one is a **rival**, with a hue of its own while it stands. That
//! hue depends only on earlier events, so neither a step nor an edit changes it.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::protocol::Status;
use lightcone_sim::trace::{Cause, Trace};

use crate::base::palette::hue;

/// The rivals' distances from their epoch's hue. They avoid the hues of the previous and the next epoch.
const OFFSETS: [u64; 5] = [2, 3, 5, 6, 4];

/// A dashed lane alone is no candidacy: prepared participants and replicas in a view change work together.
fn stands_for(status: Status) -> Option<u64> {
    status.epoch.filter(|_| status.role == "candidate")
}

/// The first event and the epoch of a node's candidacy, if the node is a candidate after `event`.
fn candidacy(trace: &Trace, event: EventId) -> Option<(EventId, u64)> {
    let statuses = &trace.lane(event.node)?.statuses;
    let &(index, status) = statuses[..statuses.partition_point(|it| it.0 <= event.index)].last()?;
    Some((EventId { index, ..event }, stands_for(status?)?))
}

/// The hue of a node that is a rival after `event`.
pub(crate) fn rival_hue(trace: &Trace, event: EventId) -> Option<u8> {
    let (first, epoch) = candidacy(trace, event)?;
    let since = trace.event(first)?.key;

    let earlier = trace.lanes().filter(|&(node, lane)| {
        let count = trace.node_count_until(node, since);
        let past = &lane.statuses[..lane.statuses.partition_point(|it| it.0 <= count)];
        let mut recent = past.iter().rev().filter_map(|it| it.1).take_while(|it| it.epoch >= Some(epoch));
        node != event.node && recent.any(|status| stands_for(status) == Some(epoch))
    });
    let place = earlier.count().checked_sub(1)?;
    Some(hue(epoch.wrapping_add(OFFSETS[place % OFFSETS.len()])))
}

/// The hue of a message of `epoch` that is a rival's request, or the answer to one.
pub(crate) fn campaign_hue(trace: &Trace, id: MsgId, epoch: u64) -> Option<u8> {
    let sending = trace.sender(id)?;
    let asking = match trace.event(sending)?.cause {
        // After a pre-vote, a message begins the candidacy.
        _ if candidacy(trace, sending) == Some((sending, epoch)) => sending,
        Cause::Message(request) if request.node == trace.message(id)?.to => trace.sender(request)?,
        _ => sending,
    };
    candidacy(trace, asking).filter(|it| it.1 == epoch)?;
    rival_hue(trace, asking)
}
