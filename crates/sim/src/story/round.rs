//! Reconstructs a *round*: one attempt by a node to collect a quorum, such as a Raft candidate asking for votes.
//!
//! A protocol reports only its count: who may vote, who has been counted, and how many are needed. To explain why the
//! count is short, this file searches the trace for the request to each voter and for that voter's reply. No protocol
//! says which messages those are, so the search compares the messages' kinds, epochs, labels and causes.

use std::cmp::Reverse;

use super::Story;
use super::cut::{headlines_at, headlines_until, input};
use super::exchange::{Exchange, Leg, receiver, sent_in, sent_since, step_start};
use crate::ids::{EventId, MsgId, OpId};
use crate::order::Key;
use crate::protocol::fact::{Count, Phrase};
use crate::protocol::headline::Role;
use crate::protocol::{Headline, MsgView};
use crate::trace::Trace;
use crate::{NodeId, Session, sorted};

/// A search looks at no more than this many of a node's messages or headlines.
const MAX_LOOKBACK: usize = 1_000;
/// At most this many earlier counts of a round are read, because each costs a replay.
const MAX_EARLIER_COUNTS: usize = 16;
/// A search for retries reads this many of the first messages to a peer, and this many of the latest. Other short
/// searches in this file use the same limit.
const SHORT_SEARCH_LIMIT: usize = 32;

/// One attempt by a node to collect a quorum, as it stands at `now`.
pub(crate) struct Round<'a> {
    session: &'a dyn Session,
    story: &'a Story,
    now: Key,
    pub topic: u64,
    /// The step that declared `count`.
    pub event: EventId,
    pub count: Count,
    /// The step that declared the round's first count.
    first: EventId,
    /// The replies that have raised the count, latest first.
    replies: Vec<MsgId>,
}

impl Headline {
    /// Whether the headline is a count or a wait, that is, a step toward an outcome.
    pub(crate) fn is_progress(&self) -> bool {
        self.rank.is_none() && self.role == Role::Plain
    }
}

/// A node's latest headlines up to `now`, latest first.
pub(crate) fn latest_headlines(
    trace: &Trace,
    node: NodeId,
    now: Key,
) -> impl Iterator<Item = (EventId, &Headline)> {
    let all =
        trace.lane(node).map_or(&[][..], |lane| headlines_until(lane, trace.node_count_until(node, now)));
    all.iter().rev().take(MAX_LOOKBACK).map(move |it| (EventId { node, index: it.event }, it))
}

/// The phrase of the last count or wait that `event` declares for `topic`.
pub(crate) fn progress(session: &dyn Session, event: EventId, topic: u64) -> Option<Phrase> {
    let index =
        headlines_at(session.trace(), event).iter().rposition(|it| it.topic == topic && it.is_progress())?;
    session.simulation().phrases(event).into_iter().nth(index)
}

/// The reason that a node gives for refusing at `event`, such as `A's log is behind`.
pub(crate) fn objection(session: &dyn Session, event: EventId) -> Option<String> {
    let index = headlines_at(session.trace(), event).iter().position(|it| it.role == Role::Refusal)?;
    Some(session.simulation().phrases(event).into_iter().nth(index)?.detail)
}

impl<'a> Round<'a> {
    /// The round that leads up to the count which `event` declares for `topic`. `None` if it declares no such count.
    pub fn of(
        session: &'a dyn Session,
        story: &'a Story,
        event: EventId,
        topic: u64,
        now: Key,
    ) -> Option<Round<'a>> {
        let trace = session.trace();
        let count = progress(session, event, topic)?.count?;
        let mut counted = count.counted.clone();
        let mut round = Round { session, story, now, topic, event, count, first: event, replies: Vec::new() };

        // Walk back through the node's earlier counts to find where the round began. The topic alone does not tell,
        // because one topic may cover several phases or ballots. Within a round the set of counted voters only grows,
        // so a count that is not a subset of the next one belongs to an earlier round.
        let of_topic = latest_headlines(trace, event.node, trace.event(event)?.key)
            .filter(|(id, it)| it.topic == topic && *id != event);
        let mut earlier = of_topic
            .take(MAX_EARLIER_COUNTS)
            .map_while(|(id, _)| Some((id, progress(session, id, topic)?.count?)));
        while counted.iter().any(|&voter| voter != event.node)
            || input(trace, round.first).is_some_and(|id| id.node == event.node)
        {
            let reply = input(trace, round.first).filter(|id| counted.contains(&id.node));
            let before = earlier.next().filter(|(_, it)| it.counted.is_subset(&counted));
            round.replies.extend(reply);

            let Some((step, before)) = before else { break };
            let epoch = |id| session.message(id)?.epoch;
            if before.counted == counted && input(trace, step).map(epoch) != reply.map(epoch) {
                break;
            }
            round.first = step;
            counted = before.counted;
        }
        Some(round)
    }

    /// The counting node's exchange with each voter. For a voter that is not counted and was asked several times, this
    /// is the refusal if there is one, or else the attempt that best explains the missing vote.
    pub fn own_exchanges(&self) -> Vec<Exchange> {
        let trace = self.session.trace();
        let opener = self.opener();
        let of_voter = |&peer: &NodeId| {
            let exchange = if self.count.counted.contains(&peer) {
                let reply = self.replies.iter().rfind(|id| id.node == peer);
                reply.and_then(|&id| Exchange::ending_with(trace, id, self.now))
            } else {
                self.refusal(opener, peer).or_else(|| self.uncounted(opener, peer))
            };
            exchange.unwrap_or(Exchange::empty(peer))
        };
        self.count.voters.iter().map(of_voter).collect()
    }

    /// Like [`Round::own_exchanges`], but also covers a node that counts votes which it never asked for. A Paxos
    /// learner, for example, counts the acceptors' replies to the proposer's requests, so those requests are followed.
    pub fn exchanges(&self) -> Vec<Exchange> {
        let relayed = self.relayed().unwrap_or_default();
        let mut exchanges = self.own_exchanges();
        for own in
            exchanges.iter_mut().filter(|it| !self.count.counted.contains(&it.peer) && it.refusal.is_none())
        {
            let is_better =
                |it: &&Exchange| it.peer == own.peer && (own.reply.is_none() || it.reply.is_some());
            *own = relayed.iter().find(is_better).map_or(*own, |&it| Exchange { refusal: None, ..it });
        }
        exchanges
    }

    /// The exchanges that begin with another node's broadcast and end at the counting node: proposer to acceptor to
    /// learner. The broadcast is the one that led to the round's first count. `None` if the counting node asks the
    /// voters itself.
    fn relayed(&self) -> Option<Vec<Exchange>> {
        let trace = self.session.trace();
        let node = self.event.node;
        let kind = |id| self.session.message(id).map(|it| (it.kind, it.epoch));
        let trigger = input(trace, self.first)?;
        let request =
            if self.replies.contains(&trigger) { input(trace, trace.sender(trigger)?)? } else { trigger };
        let asker = trace.sender(request).filter(|it| it.node != node)?;

        let broadcast = sent_in(trace, asker, self.now).filter(|&id| kind(id) == kind(request));
        let exchanges: Vec<Exchange> = broadcast
            .filter_map(|id| Exchange::follow(trace, id, node, self.now))
            .filter(|it| it.peer != node)
            .collect();

        // Did the node ask for these votes, or does it only listen, like a Paxos learner? Look at the first message
        // that its first counting step sent to a voter. It only listens if there is none, or if the voters or the
        // broadcaster send that kind too.
        let own = sent_in(trace, self.first, self.now)
            .find(|&id| receiver(trace, id).is_some_and(|to| self.count.voters.contains(&to)));
        let replies =
            exchanges.iter().filter_map(|it| Some(it.reply?.id)).chain(self.replies.iter().copied());
        let is_learner = own
            .is_none_or(|own| replies.chain(sent_in(trace, asker, self.now)).any(|id| kind(id) == kind(own)));
        is_learner.then_some(exchanges)
    }

    /// The step that sent the round's requests. This is usually the step of the first count, but some protocols declare
    /// no count until the first reply arrives. Then it is the step that sent the request for that reply.
    fn opener(&self) -> EventId {
        let trace = self.session.trace();
        let first_reply = input(trace, self.first).filter(|id| self.replies.contains(id));
        let request = first_reply.and_then(|id| Exchange::ending_with(trace, id, self.now)?.request);
        step_start(trace, request.and_then(|it| trace.sender(it.id)).unwrap_or(self.first))
    }

    fn refusal(&self, opener: EventId, peer: NodeId) -> Option<Exchange> {
        let trace = self.session.trace();
        let (step, _) = latest_headlines(trace, peer, self.now)
            .find(|(_, it)| it.role == Role::Refusal && it.topic == self.topic)?;
        if !self.story.are_of_one_wave(step, self.event) && !trace.happens_before(opener, step) {
            return None;
        }

        let exchange =
            input(trace, step).and_then(|id| Exchange::follow(trace, id, self.event.node, self.now));
        Some(Exchange { refusal: Some(step), ..exchange.unwrap_or(Exchange::empty(peer)) })
    }

    /// The exchange that shows why `peer`, which has not refused, is missing from the count.
    fn uncounted(&self, opener: EventId, peer: NodeId) -> Option<Exchange> {
        let trace = self.session.trace();
        let node = self.event.node;
        let mut requests = self.requests(opener, peer);
        if requests.is_empty() {
            requests.extend(self.of_wave(node, peer).next().or_else(|| self.earlier_request(peer)));
        }

        // An attempt whose reply arrived but was not counted does not explain what the node still waits for. So prefer
        // the unanswered attempts, and among them the one that got furthest.
        let attempts = requests.iter().filter_map(|&id| Exchange::follow(trace, id, node, self.now));
        let furthest = attempts.min_by_key(|it| (it.is_answered(), Reverse(it.reach(trace, self.now))));
        let furthest = furthest.map(|it| Exchange { refusal: None, ..it });

        // In an all-to-all phase, such as PBFT's prepare, the peer's vote is not a reply to a request from this node.
        // So also look for an undelivered message from the peer that resembles the counted votes or this node's own.
        let Some(model) = self.replies.first().or(requests.first()).and_then(|&id| self.session.message(id))
        else {
            return furthest;
        };
        let is_like_model = |id: MsgId| self.session.message(id).is_some_and(|it| is_of_kind(&it, &model));
        let is_mutual = requests.first().is_some_and(|&id| is_like_model(id));
        if !is_mutual && furthest.is_some_and(|it| it.reply.is_some()) {
            return furthest;
        }
        let word = self.of_wave(peer, node).take(SHORT_SEARCH_LIMIT).find(|&id| is_like_model(id));
        match word.and_then(|id| Leg::of(trace, id, self.now)).filter(|leg| leg.handler.is_none()) {
            reply @ Some(_) => Some(Exchange { reply, ..Exchange::empty(peer) }),
            None => furthest,
        }
    }

    /// A request to `peer` that the node sent before this round, in an earlier phase of the same topic. One request may
    /// serve two rounds, when the peer answers it first with a vote and later with its log.
    fn earlier_request(&self, peer: NodeId) -> Option<MsgId> {
        let trace = self.session.trace();
        let counts = latest_headlines(trace, self.event.node, trace.event(self.event)?.key)
            .filter(|(_, it)| it.topic == self.topic);
        let of_counts = counts.take(MAX_EARLIER_COUNTS).flat_map(|(step, _)| sent_in(trace, step, self.now));

        // In an all-to-all phase, the node's own vote takes the place of a request, and may precede its first count.
        let reply = self.replies.first().and_then(|&id| self.session.message(id));
        let latest =
            sent_since(trace, EventId { index: 1, ..self.event }, self.now).rev().take(SHORT_SEARCH_LIMIT);
        let like_reply = latest.filter(|&id| {
            reply.as_ref().zip(self.session.message(id)).is_some_and(|(reply, own)| own.label == reply.label)
        });
        of_counts.chain(like_reply).find(|&id| receiver(trace, id) == Some(peer))
    }

    /// The request that the step `opener` sent to `peer`, and its retries, in order.
    fn requests(&self, opener: EventId, peer: NodeId) -> Vec<MsgId> {
        let trace = self.session.trace();
        let is_to_peer = |&id: &MsgId| receiver(trace, id) == Some(peer);
        let is_to_voter = |&id: &MsgId| receiver(trace, id).is_some_and(|to| self.count.voters.contains(&to));

        // Choose one message as the model of a request, since a step may send several to each voter. On a tie,
        // `max_by_key` takes the last. A node that counts itself sends its request first and its own vote second, so
        // reverse the order for such a node.
        let mut sent: Vec<MsgId> = sent_in(trace, opener, self.now).filter(is_to_voter).collect();
        if self.count.counted.contains(&opener.node) {
            sent.reverse();
        }
        if sent.iter().any(is_to_peer) {
            sent.retain(is_to_peer);
        }
        let kind = |id| self.session.message_kind(id);
        let answered = self.replies.first().and_then(|&id| kind(input(trace, trace.sender(id)?)?));
        let model = sent.into_iter().max_by_key(|&id| kind(id) == answered);
        let Some(model) = model.and_then(|id| self.session.message(id)) else { return Vec::new() };

        let mut later = sent_since(trace, opener, self.now);
        let mut candidates: Vec<MsgId> =
            later.by_ref().take(MAX_LOOKBACK).filter(is_to_peer).take(SHORT_SEARCH_LIMIT).collect();
        candidates.extend(later.rev().take(MAX_LOOKBACK).filter(is_to_peer).take(SHORT_SEARCH_LIMIT));
        sorted::sort(&mut candidates);

        candidates.retain(|&id| {
            let Some((view, sender)) = self.session.message(id).zip(trace.sender(id)) else { return false };
            let call = self.call_behind(sender);
            let is_for_other_call = call.is_some() && call != self.call_behind(opener);

            // A retry usually has the same label as the request. But a leader's retry may carry more log entries, which
            // changes the label, so a message with an epoch, or from the same wave, need not match it.
            let is_same = view.label == model.label
                || view.epoch.is_some()
                || self.story.are_of_one_wave(sender, opener);
            let is_periodic = view.epoch.is_some() && self.story.call_at(sender).is_none();
            is_of_kind(&view, &model) && is_same && (is_periodic || !is_for_other_call)
        });
        candidates
    }

    /// The client call behind an event: the call of its wave, or else the first call found by following its causes
    /// back, also through timers. That links a server's retry timer to the call during which it was first set.
    fn call_behind(&self, event: EventId) -> Option<OpId> {
        let chain = std::iter::successors(Some(event), |&id| self.session.trace().cause(id));
        chain.take(SHORT_SEARCH_LIMIT).find_map(|id| self.story.call_at(id)).map(|call| call.id)
    }

    /// The messages from `from` to `to` that belong to the same wave as the count, latest first.
    fn of_wave(&self, from: NodeId, to: NodeId) -> impl Iterator<Item = MsgId> {
        let trace = self.session.trace();
        sent_since(trace, EventId { node: from, index: 1 }, self.now).rev().take(MAX_LOOKBACK).filter(
            move |&id| {
                receiver(trace, id) == Some(to)
                    && trace.sender(id).is_some_and(|it| self.story.are_of_one_wave(it, self.event))
            },
        )
    }
}

pub(crate) fn is_of_kind(message: &MsgView, model: &MsgView) -> bool {
    message.kind == model.kind && message.epoch == model.epoch && message.routine == model.routine
}
