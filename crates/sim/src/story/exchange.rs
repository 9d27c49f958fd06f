//! Follows a request and the reply that it causes, as far as they have travelled at a given moment.
//!
//! The pair is an *exchange*, and each of the two messages is a *leg*. The *forms* of a message are the original and
//! any duplicates or forgeries of it.

use super::cut::{headlines_at, input};
use crate::NodeId;
use crate::ids::{EventId, MsgId};
use crate::order::Key;
use crate::protocol::headline::Role;
use crate::trace::{Cause, FateKind, Trace};

/// A node may reply in a later step than the one that handled the request. The search for the reply looks at this many
/// of the node's next messages.
const LATER_MESSAGES: usize = 64;
/// The longest chain of causes that a search follows.
const MAX_CAUSE_HOPS: usize = 24;

/// A message and its fate as known at a given moment.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Leg {
    pub id: MsgId,
    pub to: NodeId,
    pub fate: FateKind,
    /// The step that handled the message, if it has arrived. If a slow disk splits that step into several events, the
    /// latest of them so far.
    pub handler: Option<EventId>,
}

/// A request to one peer and that peer's reply. In an all-to-all phase, such as PBFT's prepare, the peer sends its vote
/// unasked, so there may be a reply without a request.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Exchange {
    pub peer: NodeId,
    pub request: Option<Leg>,
    pub reply: Option<Leg>,
    /// The step in which the peer has declared its refusal.
    pub refusal: Option<EventId>,
}

impl Leg {
    /// The form of the message that arrived first, or else one that is in flight, or else a lost one. So a message does
    /// not count as lost if a duplicate or a forgery of it gets through.
    pub fn of(trace: &Trace, id: MsgId, now: Key) -> Option<Leg> {
        Leg::forms(trace, id, now).min_by_key(|leg| leg.lateness())
    }

    /// A message, and its duplicates and forgeries so far.
    pub fn forms(trace: &Trace, id: MsgId, now: Key) -> impl Iterator<Item = Leg> {
        let copies = trace.lane(id.node).map(|lane| lane.copies.range((id.seq, 0)..=(id.seq, u32::MAX)));
        let sent = copies.into_iter().flatten().filter(move |(_, it)| it.sent <= now.instant());
        let ids = sent.map(move |(&(_, copy), _)| MsgId { copy, ..id });
        std::iter::once(id).chain(ids).filter_map(move |id| Leg::exactly(trace, id, now))
    }

    /// A sort key for a message's forms: delivered ones in order of arrival, then those in flight, then lost ones.
    fn lateness(self) -> (bool, u32) {
        (self.is_lost(), self.handler.map_or(u32::MAX, |step| step.index))
    }

    pub fn exactly(trace: &Trace, id: MsgId, now: Key) -> Option<Leg> {
        let message = trace.message(id)?;
        let known = trace.node_count_until(message.to, now);
        let handler = (1..=known)
            .contains(&message.fate.event)
            .then_some(EventId { node: message.to, index: message.fate.event });

        // Several messages may arrive at one instant, and `now` may lie between them. So a message counts as delivered
        // only once its handler has run.
        let fate = match message.fate_at(now.instant()) {
            _ if handler.is_some() => FateKind::Delivered,
            FateKind::Delivered => FateKind::InFlight,
            fate => fate,
        };
        Some(Leg { id, to: message.to, fate, handler: handler.map(|step| step_end(trace, step, now)) })
    }

    pub fn is_lost(self) -> bool {
        !matches!(self.fate, FateKind::Delivered | FateKind::InFlight)
    }

    /// Scores how far the message got; higher is further. A message in flight over a cut link or toward a crashed node
    /// scores lowest, so that a doomed retry does not hide the earlier attempt that was lost there.
    fn reach(self, trace: &Trace, now: Key) -> u8 {
        match self.fate {
            FateKind::InFlight
                if is_cut(trace, self.id.node, self.to, now) || trace.status(self.to, now).is_none() =>
            {
                0
            }
            FateKind::Dropped | FateKind::Cut => 1,
            FateKind::ToCrashed => 2,
            FateKind::InFlight => 3,
            FateKind::Delivered => 4,
        }
    }
}

impl Exchange {
    pub fn empty(peer: NodeId) -> Exchange {
        Exchange { peer, request: None, reply: None, refusal: None }
    }

    /// Follows a request to its receiver, and the resulting reply to `collector`, the node that counts the replies.
    /// Each duplicate of the request may cause its own reply, so this returns the exchange that got furthest.
    pub fn follow(trace: &Trace, request: MsgId, collector: NodeId, now: Key) -> Option<Exchange> {
        let all = Exchange::forms(trace, request, collector, now);
        all.min_by_key(|it| (it.reply.is_none(), it.last_leg().map(Leg::lateness)))
    }

    /// The exchanges of a request and of each of its duplicates.
    pub fn forms(
        trace: &Trace,
        request: MsgId,
        collector: NodeId,
        now: Key,
    ) -> impl Iterator<Item = Exchange> {
        Leg::forms(trace, request, now).map(move |leg| Exchange::of(trace, leg, collector, now))
    }

    fn of(trace: &Trace, request: Leg, collector: NodeId, now: Key) -> Exchange {
        let reply = request.handler.and_then(|step| {
            let start = step_start(trace, step);
            let mut later = sent_since(trace, start, now).take(LATER_MESSAGES);
            later.find(|&id| {
                receiver(trace, id) == Some(collector)
                    && trace.sender(id).is_some_and(|sender| {
                        causes(trace, sender)
                            .take_while(|it| it.node != collector || it.node == start.node)
                            .any(|it| it == start)
                    })
            })
        });

        let refusal = request
            .handler
            .filter(|&step| headlines_at(trace, step).iter().any(|it| it.role == Role::Refusal));
        Exchange {
            peer: request.to,
            request: Some(request),
            reply: reply.and_then(|id| Leg::of(trace, id, now)),
            refusal,
        }
    }

    /// The exchange that ends with this reply.
    pub fn ending_with(trace: &Trace, reply: MsgId, now: Key) -> Option<Exchange> {
        let reply = Leg::of(trace, reply, now)?;
        let request = input(trace, trace.sender(reply.id)?).filter(|id| id.node == reply.to);
        Some(Exchange {
            request: request.and_then(|id| Leg::exactly(trace, id, now)),
            reply: Some(reply),
            ..Exchange::empty(reply.id.node)
        })
    }

    pub fn last_leg(&self) -> Option<Leg> {
        self.reply.or(self.request)
    }

    pub fn is_answered(&self) -> bool {
        self.reply.is_some_and(|reply| reply.handler.is_some())
    }

    /// A sort key for how far the exchange got; greater is further. Any exchange with a reply beats one without.
    pub fn reach(&self, trace: &Trace, now: Key) -> (bool, Option<u8>) {
        (self.reply.is_some(), self.last_leg().map(|leg| leg.reach(trace, now)))
    }
}

pub(crate) fn receiver(trace: &Trace, id: MsgId) -> Option<NodeId> {
    Some(trace.message(id)?.to)
}

pub(crate) fn is_cut(trace: &Trace, from: NodeId, to: NodeId, now: Key) -> bool {
    trace
        .cuts()
        .iter()
        .any(|cut| cut.sender == from && cut.receiver == to && (cut.from..cut.to).contains(&now.instant()))
}

/// An event and the chain of its causes, back to a timer, a call or a boot.
pub(crate) fn causes(trace: &Trace, event: EventId) -> impl Iterator<Item = EventId> {
    let cause = |&id: &EventId| match trace.event(id)?.cause {
        Cause::Message(_) | Cause::Write(_) => trace.cause(id),
        _ => None,
    };
    std::iter::successors(Some(event), cause).take(MAX_CAUSE_HOPS)
}

/// The first event of the step that contains `event`. On a slow disk a step spans several events: one where it begins,
/// and one more each time a write completes.
pub(crate) fn step_start(trace: &Trace, event: EventId) -> EventId {
    let is_start = |&id: &EventId| trace.event(id).is_some_and(|it| !matches!(it.cause, Cause::Write(_)));
    causes(trace, event).find(is_start).unwrap_or(event)
}

pub(crate) fn step_end(trace: &Trace, event: EventId, now: Key) -> EventId {
    let next = |id: &EventId| {
        let writes = &trace.lane(id.node)?.writes;
        let write = writes[writes.binary_search_by_key(&id.index, |write| write.event).ok()?];
        let written = EventId { index: write.over, ..event };
        (write.is_done && trace.event(written)?.key <= now).then_some(written)
    };
    std::iter::successors(Some(event), next).last().unwrap_or(event)
}

/// The messages that a node has sent from `first` on.
pub(crate) fn sent_since(
    trace: &Trace,
    first: EventId,
    now: Key,
) -> impl DoubleEndedIterator<Item = MsgId> + Clone {
    let last = EventId { index: trace.node_count_until(first.node, now), ..first };
    (trace.sends(first).start..trace.sends(last).end).map(move |seq| MsgId::new(first.node, seq))
}

/// The messages of the whole step to which `event` belongs.
pub(crate) fn sent_in(trace: &Trace, event: EventId, now: Key) -> impl Iterator<Item = MsgId> {
    let all = trace.sends(step_start(trace, event)).start..trace.sends(step_end(trace, event, now)).end;
    all.map(move |seq| MsgId::new(event.node, seq))
}
