//! Coverage of a run: the *situations* (combinations of role, epoch and message) that it reaches, and the moments at
//! which a fault might matter. An *epoch* is a protocol's term, ballot or view. A *deposed* leader still acts as leader
//! although another server leads in a newer epoch.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::{LogItem, Status, Weight};
use lightcone_sim::trace::{Cause, EventKind, Trace};
use lightcone_sim::{NodeId, Ns, Session};

/// Logs are compared up to this entry.
const LONGEST_LOG: u64 = 150;

/// The message count above which `Situation::Reelected` sets `are_many`.
const MANY_MESSAGES_THRESHOLD: u32 = 24;

/// The window within which a message counts as recent.
const A_MOMENT: Ns = Ns::ms(100);

/// A situation, without the names and numbers that differ from run to run. Epochs count only as older, equal or newer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Situation {
    Receipt {
        /// The sender's epoch at send time, compared with the receiver's.
        epoch: Option<Ordering>,
        /// Whether the receiver has changed its role or epoch since the message was sent.
        is_outdated: bool,
        /// Whether the sender was leader at send time, and is leader again in a later epoch.
        is_from_last_reign: bool,
        is_answered: bool,
        kind: &'static str,
        /// The receiver's role before and after.
        roles: [&'static str; 2],
    },
    /// A new leader's log, compared with another server's.
    Logs {
        /// Whether the logs differ at an index that both have.
        have_diverged: bool,
        /// The other log's last epoch compared with the leader's. Likewise for `length`.
        last_epoch: Ordering,
        length: Ordering,
    },
    /// A server leads for a second time, so that its old messages of this kind could be taken for current ones.
    Reelected {
        kind: &'static str,
        /// Whether the server sent many such messages in the past, so that their sequence numbers are ahead of those in
        /// its new epoch.
        are_many: bool,
    },
    /// A server becomes leader while the old leader has recently heard from a peer. Holds a message kind that the old
    /// leader has sent.
    Overtaken(&'static str),
    /// A restarted server leaves its initial role on receiving a message of this kind.
    Rejoined(&'static str),
    /// A new and a deposed leader coexist, in a protocol that declares `rare_ops`, such as changes of membership. Holds
    /// the number of servers.
    TwoLeaders(u16),
    /// A server begins to lead, or a client is answered, while a server of an older epoch still leads.
    Rivals {
        /// Whether another server is still in the deposed leader's epoch.
        has_followers: bool,
        /// Whether the deposed leader heard from another server only a moment ago, so that a lease could still hold.
        is_recent: bool,
        /// A kind of message that the deposed leader sent before it led, and that could still be on its way.
        old_message: Option<&'static str>,
        is_answer: bool,
    },
}

pub(crate) type Moment = (Ns, EventId);

/// The events of a run, grouped by why a fault might be aimed at them. Each list is in order of time.
#[derive(Default)]
pub(crate) struct Moments {
    pub all: Vec<Moment>,
    pub leads: Vec<Moment>,
    /// A server changed its role or epoch.
    pub changes: Vec<Moment>,
    /// A node restarted or resumed, or a link healed.
    pub returns: Vec<Moment>,
    /// A server began to lead or a client was answered, while a deposed leader did not know of its successor.
    pub rivals: Vec<Moment>,
    /// A server left the role in which it had restarted.
    pub rejoins: Vec<Moment>,
    /// Message arrivals, grouped by kind so that rare kinds are drawn as often as common ones.
    pub receipts: BTreeMap<&'static str, Vec<Moment>>,
    /// The situations reached after this run diverged from the run that it extends, each with the first moment at which
    /// it occurred.
    pub situations: BTreeMap<Situation, Moment>,
}

impl Moments {
    /// Collects all moments of a run, and the situations at or after `from`.
    pub fn of(session: &dyn Session, from: Ns) -> Moments {
        let trace = session.trace();
        let (mut moments, mut sent_by_kind) = (Moments::default(), SentByKind::new());
        let has_rare_ops =
            session.simulation().promises().is_some_and(|promises| !promises.rare_ops.is_empty());
        for &id in trace.order() {
            let Some(event) = trace.event(id) else { continue };
            let (moment, is_own) = ((event.at(), id), event.at() >= from);
            let mut situations = Vec::new();
            moments.all.push(moment);
            if matches!(event.kind, EventKind::Recover | EventKind::Resume | EventKind::Heal) {
                moments.returns.push(moment);
            }
            let change = last_change(trace, id)
                .filter(|&(index, _)| index == id.index && index > 1 && !id.node.is_client());
            let is_elected = change.is_some_and(|(_, status)| leads(status));
            moments.changes.extend(change.map(|_| moment));
            if is_elected {
                let has_led = moments.leads.iter().any(|(_, earlier)| earlier.node == id.node);
                let kinds = kinds_sent(&sent_by_kind, id.node).filter(|_| is_own && has_led);
                situations.extend(kinds.map(|(kind, sent)| Situation::Reelected {
                    kind,
                    are_many: sent.count > MANY_MESSAGES_THRESHOLD,
                }));
                let overtaken = deposed_leader(trace, event.key)
                    .filter(|&old| is_own && is_in_touch(trace, old, event.key));
                situations.extend(
                    overtaken
                        .into_iter()
                        .flat_map(|old| kinds_sent(&sent_by_kind, old))
                        .map(|(kind, _)| Situation::Overtaken(kind)),
                );
                moments.leads.push(moment);
                situations.extend(
                    is_own.then(|| leader_log_situations(session, id.node, event.key)).into_iter().flatten(),
                );
            }
            let is_answer = || {
                trace
                    .lane(id.node)
                    .is_some_and(|lane| lane.ops.iter().rev().any(|op| op.returned == Some(id.index)))
            };
            if is_own
                && (is_elected || is_answer())
                && let Some(leader) = deposed_leader(trace, event.key)
            {
                moments.rivals.push(moment);
                situations.extend(rivals(trace, leader, (event.key, !is_elected), &sent_by_kind));
                if is_elected && has_rare_ops {
                    situations.push(Situation::TwoLeaders(trace.nodes().servers));
                }
            }
            if let Cause::Message(message) = event.cause
                && let Some(kind) = session.message_kind(message)
            {
                moments.receipts.entry(kind).or_default().push(moment);
                let first = || Sent { first: trace.sender(message).map_or(0, |event| event.index), count: 0 };
                sent_by_kind.entry((message.node, kind)).or_insert_with(first).count += 1;
                situations.extend(is_own.then(|| receipt(trace, id, message, kind)).flatten());
                if is_own && change.is_some() && has_rejoined(trace, id) {
                    moments.rejoins.push(moment);
                    situations.push(Situation::Rejoined(kind));
                }
            }
            for situation in situations {
                moments.situations.entry(situation).or_insert(moment);
            }
        }
        moments
    }

    /// Whether a client is answered at or after `from` while a deposed leader still acts as leader.
    pub fn has_rival_answer(&self, from: Ns) -> bool {
        self.rivals.iter().any(|&(at, event)| at >= from && event.node.is_client())
    }

    pub fn count_until(&self, until: Ns) -> usize {
        self.all.partition_point(|&(at, _)| at <= until)
    }
}

pub(crate) fn leads(status: Option<Status>) -> bool {
    status.is_some_and(|status| status.weight == Weight::Thick)
}

pub(crate) fn servers(trace: &Trace) -> impl Iterator<Item = NodeId> + use<> {
    (0..trace.nodes().servers).map(NodeId::server)
}

pub(crate) fn idle_clients(trace: &Trace, at: Ns) -> Vec<NodeId> {
    let is_idle = |&client: &NodeId| {
        let now = trace.node_count_until(client, Key::end_of(at));
        trace.lane(client).is_some_and(|lane| {
            lane.ops.iter().all(|op| op.invoked > now || op.returned.is_some_and(|end| end <= now))
        })
    };
    (0..trace.nodes().clients).map(NodeId::client).filter(is_idle).collect()
}

/// Whether the node's latest status change is its first since restarting, and changed its role.
fn has_rejoined(trace: &Trace, event: EventId) -> bool {
    let statuses = trace.lane(event.node).map_or(&[][..], |lane| &lane.statuses);
    let so_far = &statuses[..statuses.partition_point(|&(from, _)| from <= event.index)];
    matches!(so_far, [.., (_, Some(_)), (_, None), (_, Some(first)), (_, Some(now))] if first.role != now.role)
}

/// Returns a server that still acts as leader at `now`, although another server leads in a newer epoch.
pub(crate) fn deposed_leader(trace: &Trace, now: Key) -> Option<NodeId> {
    let statuses = servers(trace).map(|node| (trace.status(node, now), node));
    let leaders: Vec<_> = statuses
        .filter(|&(status, _)| leads(status))
        .filter_map(|(status, node)| Some((status?.epoch?, node)))
        .collect();
    let (oldest, newest) = (leaders.iter().min()?, leaders.iter().max()?);
    (oldest.0 < newest.0).then_some(oldest.1)
}

/// The node's last change of role or epoch up to this event: the event's index, and the new status.
pub(crate) fn last_change(trace: &Trace, event: EventId) -> Option<(u32, Option<Status>)> {
    let statuses = &trace.lane(event.node)?.statuses;
    statuses[..statuses.partition_point(|&(from, _)| from <= event.index)].last().copied()
}

fn epoch(status: Option<Status>) -> Option<u64> {
    status?.epoch
}

fn receipt(trace: &Trace, event: EventId, message: MsgId, kind: &'static str) -> Option<Situation> {
    let sending = trace.sender(message)?;
    let sender = last_change(trace, sending).and_then(|(_, status)| status);
    let (since, before) = last_change(trace, EventId { index: event.index - 1, ..event })?;
    let is_to_server = leads(sender) && !event.node.is_client();
    let sender_now = is_to_server.then(|| trace.status(message.node, trace.event(event)?.key)).flatten();
    Some(Situation::Receipt {
        is_from_last_reign: leads(sender_now) && epoch(sender_now) > epoch(sender),
        epoch: epoch(sender).zip(epoch(before)).map(|(sender, receiver)| sender.cmp(&receiver)),
        is_outdated: trace.event(EventId { index: since, ..event })?.at() > trace.event(sending)?.at(),
        is_answered: !trace.sends(event).is_empty(),
        kind,
        roles: [before, last_change(trace, event)?.1]
            .map(|status| status.map_or("down", |status| status.role)),
    })
}

fn leader_log_situations(session: &dyn Session, leader: NodeId, now: Key) -> Vec<Situation> {
    let log =
        |node| session.log(node, now, 0, LONGEST_LOG).filter(|log| log.shared.is_some()).map(|log| log.items);
    let Some(mut own) = log(leader) else { return Vec::new() };
    // Ignore entries of the new epoch: they played no part in the election.
    let present = epoch(session.trace().status(leader, now));
    own.retain(|item| item.epoch != present);
    let last = |log: &[LogItem]| log.last().map_or((0, None), |item| (item.index, item.epoch));
    let compare = |other: Vec<LogItem>| {
        let differs =
            |item: &LogItem| own.iter().any(|own| own.index == item.index && own.epoch != item.epoch);
        Situation::Logs {
            have_diverged: other.iter().rev().take(8).any(differs),
            last_epoch: last(&other).1.cmp(&last(&own).1),
            length: last(&other).0.cmp(&last(&own).0),
        }
    };
    servers(session.trace()).filter(|&node| node != leader).filter_map(log).map(compare).collect()
}

#[derive(Clone, Copy)]
struct Sent {
    /// The index of the event that sent the first message of this kind.
    first: u32,
    count: u32,
}

type SentByKind = BTreeMap<(NodeId, &'static str), Sent>;

fn rivals(
    trace: &Trace,
    deposed: NodeId,
    (now, is_answer): (Key, bool),
    sent_by_kind: &SentByKind,
) -> Vec<Situation> {
    let old = epoch(trace.status(deposed, now));
    let has_followers = servers(trace).any(|node| node != deposed && epoch(trace.status(node, now)) == old);
    let last = EventId { node: deposed, index: trace.node_count_until(deposed, now) };
    let elected = last_change(trace, last).map_or(0, |(index, _)| index);
    let old_messages = sent_by_kind
        .iter()
        .filter(|&(&(node, _), sent)| node == deposed && sent.first < elected && is_answer);
    let is_recent = is_in_touch(trace, deposed, now);
    let kinds = old_messages.map(|(&(_, kind), _)| Some(kind)).chain([None]);
    kinds
        .map(|old_message| Situation::Rivals {
            has_followers,
            is_recent: is_recent && old_message.is_none(),
            old_message,
            is_answer,
        })
        .collect()
}

fn kinds_sent(sent_by_kind: &SentByKind, node: NodeId) -> impl Iterator<Item = (&'static str, Sent)> + '_ {
    sent_by_kind
        .iter()
        .filter(move |&(&(sender, _), _)| sender == node)
        .map(|(&(_, kind), &sent)| (kind, sent))
}

fn is_in_touch(trace: &Trace, node: NodeId, now: Key) -> bool {
    let events =
        trace.lane(node).map_or(&[][..], |lane| &lane.events[..trace.node_count_until(node, now) as usize]);
    let mut recent = events.iter().rev().take_while(|event| event.at() + A_MOMENT > now.at);
    recent.any(|event| matches!(event.cause, Cause::Message(message) if !message.node.is_client()))
}
