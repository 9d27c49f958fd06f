//! Finds causes that the diagram's message arrows do not show: the fault behind a timeout, and the earlier event that
//! set a field of a node's state.
//!
//! A timeout is caused by a message that did not come. To explain one, this module works out which peers the timer was
//! waiting for, and then looks for the fault that kept each of them silent: a crash, a pause, a cut link, or a lost or
//! delayed message. The result reads `A heard nothing from B: B had crashed`.

use crate::ids::{EventId, MsgId, TimerId};
use crate::order::Key;
use crate::protocol::Awaited;
use crate::story::exchange::Leg;
use crate::trace::{Cause, EventKind, FateKind, Trace};
use crate::{Action, NodeId, Session, words};

/// The number of a node's latest events that [`last_change`] searches. Reading the state at each one needs a replay.
const SEARCHED_EVENTS: usize = 200;

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Reason {
    /// The event to point the user to. If the cause is a lost or delayed message, this is the event that sent it.
    pub event: EventId,
    /// A clause that can follow "because".
    pub text: String,
}

/// Finds the event that gave `field`, in the node's displayed state, the value that it has just before `event`. For
/// example, if A refuses C a vote, this finds the earlier event at which A voted for B.
///
/// The name `log` stands for the end of the node's log. `None` if the field did not change in the searched events.
pub fn last_change(session: &dyn Session, event: EventId, field: &str) -> Option<Reason> {
    let node = event.node;
    // Skip the events at which the node is down and so has no state to show. A value that survives on disk is then
    // traced back past the crash, to the event that really set it.
    let mut values = (1..event.index).rev().take(SEARCHED_EVENTS).filter_map(|index| {
        let id = EventId { node, index };
        let view = session.node(node, session.trace().event(id)?.key)?.view?;
        let value = view.fields.into_iter().find(|it| it.name == field).map(|it| it.value);
        let log_end = (view.log_before + view.log.len() as u64, view.log.last().map(|entry| entry.epoch));
        Some((id, if field == "log" && value.is_none() { (None, Some(log_end)) } else { (value, None) }))
    });
    let (mut since, value) = values.next()?;
    for (id, earlier) in values {
        if earlier != value {
            let change = session.scenario().named_of_all(match value {
                (_, Some(_)) => format!("{node} got its last entry"),
                (value, None) => format!("{node} set {field} to {}", value?),
            });
            return Some(Reason {
                event: since,
                text: format!("{change} at “{}”", session.explain(since)?.title),
            });
        }
        since = id;
    }
    None
}

/// Explains a timeout: names the faults that kept the awaited messages from arriving before the timer of `event` fired.
/// `None` if `event` is not a timeout, or no fault explains it.
pub fn timeout(session: &dyn Session, event: EventId) -> Option<Reason> {
    reason(session, event.node, &silences(session, event)?)
}

/// A peer that a node did not hear from before its [`timeout`], and the fault that explains why.
pub(crate) struct Silence {
    pub peer: NodeId,
    pub event: EventId,
    pub fault: String,
    /// The message that was lost or delayed.
    pub message: Option<MsgId>,
}

pub(crate) fn reason(session: &dyn Session, node: NodeId, silences: &[Silence]) -> Option<Reason> {
    let Silence { peer, event, fault, .. } = silences.first()?;
    let [node, peer] = [node, *peer].map(|it| words::name(session.scenario(), it));
    let others = match silences.len() - 1 {
        0 => String::new(),
        1 => {
            format!(". Nor from {}: {}", words::name(session.scenario(), silences[1].peer), silences[1].fault)
        }
        count => format!(". Faults kept it from hearing {count} others too"),
    };
    Some(Reason { event: *event, text: format!("{node} heard nothing from {peer}: {fault}{others}") })
}

/// The silent peers behind the timeout at `event`, as far as faults explain their silence. `None` if `event` is not the
/// firing of a timer that waited in vain for messages. A timer that the script fires has no other cause.
pub(crate) fn silences(session: &dyn Session, event: EventId) -> Option<Vec<Silence>> {
    let trace = session.trace();
    let Cause::Timer(seq) = trace.event(event)?.cause else { return None };
    let timer = TimerId { node: event.node, seq };
    let is_moved = trace.timer(timer).is_some_and(|it| it.due.0 != it.natural.0);
    if is_moved && session.scenario().script.iter().any(|entry| entry.action == Action::Fire { timer }) {
        return None;
    }

    let set = trace.cause(event)?;
    let wait = Wait { session, trace, set, from: trace.event(set)?.key, to: trace.event(event)?.key };

    let peers = awaited_peers(session, timer, wait.to)?;
    let mut silences: Vec<Silence> = peers.iter().filter_map(|&peer| wait.silence(peer)).collect();

    // Some peer was silent although no fault affected it, so the faulty peers might have had nothing to send either.
    // Blame only those that did send a message. For example, if A's first election timer fires while B is idle and C is
    // down, C's crash is not the reason: there was no leader to hear from.
    if silences.len() < peers.len() {
        silences.retain(|it| it.message.is_some_and(|id| id.node == it.peer));
    }
    Some(silences)
}

/// The servers that `timer` is waiting for, and from which its node has received nothing between setting the timer and
/// `now`. `None` if the timer does not wait for messages, or if any server would do and one has been heard.
pub(crate) fn awaited_peers(session: &dyn Session, timer: TimerId, now: Key) -> Option<Vec<NodeId>> {
    let trace = session.trace();
    let node = timer.node;
    let set = EventId { node, index: trace.timer(timer)?.event };
    let awaits_message = session.simulation().awaited(timer)? == Awaited::Message;
    let is_silent = |&peer: &NodeId| {
        let mut later = set.index + 1..=trace.node_count_until(node, now);
        !later.any(|index| trace.received_at(EventId { node, index }).any(|id| id.node == peer))
    };
    let others = (0..trace.nodes().servers).map(NodeId::server).filter(|&peer| peer != node);

    // A timer set by a boot that sends nothing, such as Raft's first election timer, waits for no particular peer. A
    // message from any other server would do.
    if awaits_message
        && trace.event(set)?.kind == EventKind::Boot
        && messages_sent_by(trace, set).next().is_none()
    {
        return Some(others.collect::<Vec<_>>()).filter(|all| all.iter().all(is_silent));
    }

    // Otherwise the timer waits for the servers to which its node sent messages when it set the timer. With
    // `Awaited::Message`, it also waits for the sender of the message that was being handled then, as a follower waits
    // for its leader's next heartbeat.
    let is_peer = |&peer: &NodeId| {
        awaits_message && trace.received_at(set).any(|id| id.node == peer)
            || messages_sent_by(trace, set).any(|id| trace.message(id).is_some_and(|it| it.to == peer))
    };
    Some(others.filter(is_peer).filter(is_silent).collect())
}

fn messages_sent_by(trace: &Trace, event: EventId) -> impl Iterator<Item = MsgId> {
    trace.sends(event).map(move |seq| MsgId::new(event.node, seq))
}

/// The interval from the setting of a timer to its firing.
struct Wait<'a> {
    session: &'a dyn Session,
    trace: &'a Trace,
    set: EventId,
    from: Key,
    to: Key,
}

impl Wait<'_> {
    /// Finds the fault that kept `peer` silent during the wait.
    ///
    /// A crash or pause of the peer takes precedence over the fate of a single message, with two exceptions: the
    /// message was due to arrive before the peer stopped, or it was lost on a cut link. In both cases it would have
    /// been missing even if the peer had kept running.
    fn silence(&self, peer: NodeId) -> Option<Silence> {
        let missing = self.missing_message(peer);
        let due = missing.as_ref().and_then(|(_, id)| Some(self.trace.message((*id)?)?.natural));
        let is_in_time =
            |id| self.trace.event(id).zip(due).is_none_or(|(stop, due)| stop.key.instant() <= due);

        let lost = missing.as_ref().and_then(|(_, id)| self.trace.message((*id)?));
        let is_cut = lost.is_some_and(|it| it.fate_at(self.to.instant()) == FateKind::Cut);
        let stop = self.stop(peer).filter(|&(id, _)| is_in_time(id) && !is_cut);
        let ((event, fault), message) = stop.map(|stop| (stop, None)).or(missing)?;
        Some(Silence { peer, event, fault: self.session.scenario().named_of_all(fault), message })
    }

    /// A node's events up to the timeout, latest first.
    fn events(&self, node: NodeId) -> impl Iterator<Item = (EventId, EventKind, Key)> {
        (1..=self.trace.node_count_until(node, self.to)).rev().filter_map(move |index| {
            let id = EventId { node, index };
            self.trace.event(id).map(|record| (id, record.kind, record.key))
        })
    }

    /// The crash or pause that stopped `peer` for at least a part of the wait.
    fn stop(&self, peer: NodeId) -> Option<(EventId, String)> {
        let runs = |kind: EventKind| kind.is_activation() || kind == EventKind::Resume;
        let mut events = self.events(peer).take_while(|&(_, kind, key)| key > self.from || !runs(kind));
        events.find_map(|(id, kind, _)| match kind {
            EventKind::Crash | EventKind::Amnesia => Some((id, format!("{peer} had crashed"))),
            EventKind::Pause => Some((id, format!("{peer} was paused"))),
            _ => None,
        })
    }

    /// Finds a message whose loss or delay explains why `peer` was silent, and returns the fault with the message's id.
    ///
    /// First tries the messages that `peer` sent to the waiting node during the wait, such as a lost reply or
    /// heartbeat. Then tries the requests that the node sent to `peer` when it set the timer: a peer that never got the
    /// request had nothing to reply to.
    fn missing_message(&self, peer: NodeId) -> Option<((EventId, String), Option<MsgId>)> {
        let answers = self.events(peer).take_while(|&(_, _, key)| key > self.from);
        let answers =
            answers.flat_map(|(id, ..)| messages_sent_by(self.trace, id)).map(|id| (id, self.set.node));
        let requests = messages_sent_by(self.trace, self.set).map(|id| (id, peer));
        answers.chain(requests).find_map(|(id, to)| Some((self.fault_of(id, to)?, Some(id))))
    }

    /// The fault that kept message `id` from being handled before the timeout, as an event and a clause. `None` if the
    /// message is not addressed to `to`, or no fault affected it.
    fn fault_of(&self, id: MsgId, to: NodeId) -> Option<(EventId, String)> {
        let id = Leg::of(self.trace, id, self.to).filter(|leg| leg.to == to)?.id;
        let message = self.trace.message(id)?;
        let from = id.node;
        let fate = match message.fate_at(self.to.instant()) {
            FateKind::Cut => {
                let is_link = |sender, receiver| (sender, receiver) == (from, to);
                let cuts = self.trace.cuts().iter().filter(|cut| is_link(cut.sender, cut.receiver));
                let began = cuts.map(|cut| cut.from).filter(|&began| began <= message.fate.lost).max();
                let cut = self
                    .events(to)
                    .find(|&(_, kind, key)| kind == EventKind::Cut && Some(key.instant()) == began);
                let event = cut.map(|(id, ..)| id).or(self.trace.sender(id))?;
                return Some((event, format!("the link from {from} to {to} was cut")));
            }
            FateKind::Dropped => "lost",
            FateKind::InFlight | FateKind::Delivered
                if message.arrived <= self.to.at && message.fate.at >= self.to.instant() =>
            {
                return self.stop(to).or(Some((self.trace.sender(id)?, format!("{to} was busy"))));
            }
            FateKind::InFlight if message.natural < self.to.instant() || message.is_held() => "delayed",
            _ => return None,
        };
        Some((self.trace.sender(id)?, format!("{from}'s “{}” was {fate}", self.session.message(id)?.label)))
    }
}
