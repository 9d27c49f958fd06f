//! Finds the reason that a stall's heading gives, such as `B is down`. The reason must be true at the moment of the
//! stall, so it says `B was down` if B has recovered since it missed the message.

use super::cut::{headlines_until, input};
use super::exchange::{Leg, is_cut, receiver, sent_in, sent_since};
use super::headings::nodes;
use super::round::{latest_headlines, progress};
use super::{Outcome, Part, Story, Tally};
use crate::ids::MsgId;
use crate::order::Key;
use crate::sorted::Set;
use crate::trace::{FateKind, Trace};
use crate::{NodeId, Session};

/// Limits the search for a quorum's size in `is_tolerated`. After the lost message's sender and one running server that
/// the same step sent to, it tries the run's first `QUORUM_SEARCH_LIMIT` nodes. At each node it reads the latest `QUORUM_SEARCH_LIMIT` counts
/// and waits.
const QUORUM_SEARCH_LIMIT: usize = 8;

impl Tally {
    /// Explains why the quorum was not reached: too few voters are up, too many refuse, or the requests to all other
    /// voters were lost in the same way. `None` if none of these holds; the heading then keeps the protocol's own
    /// reason, such as `it counts 2 of 5`.
    pub(crate) fn reason(&self, session: &dyn Session, now: Key) -> Option<String> {
        let all = self.parts.len();
        let is_down = |node: NodeId| session.trace().status(node, now).is_none();
        let mut refusers = Set::new();
        let mut reasons = Set::new();
        let mut down = Set::new();
        let mut lost = Vec::new();
        for (node, part) in self.parts.iter().filter(|(_, part)| *part != Part::Counted) {
            match part {
                Part::Refused(reason) => {
                    refusers.insert(*node);
                    reasons.insert(reason.clone());
                    continue;
                }
                Part::RequestLost(request) => lost.push(*request),
                _ => {}
            }
            down.extend(is_down(*node).then_some(*node));
        }

        if !down.is_empty() && all - down.len() < self.needed {
            let up = self.parts.iter().filter(|&&(node, _)| !is_down(node)).count();
            return Some(match up {
                _ if up == 0 || self.needed >= all || self.has_shape => {
                    format!("{} {} down", nodes(&down), is_or_are(down.len()))
                }
                _ => format!("only {up} of {all} {} up; {} are needed", is_or_are(up), self.needed),
            });
        }
        if !refusers.is_empty() && all - down.len() - refusers.len() < self.needed {
            let refuse =
                format!("{} {}", nodes(&refusers), if refusers.len() == 1 { "refuses" } else { "refuse" });
            return Some(match reasons.iter().next().filter(|_| reasons.len() == 1) {
                Some(reason) => format!("{refuse}, as {reason}"),
                None => refuse,
            });
        }

        let others = self.parts.iter().filter(|&&(node, _)| node != self.node).count();
        let loss = Loss::of(session.trace(), *lost.first()?, now)?;
        let is_alike = |&id: &MsgId| Loss::of(session.trace(), id, now) == Some(loss);
        (lost.len() == others && lost.iter().all(is_alike)).then(|| loss.words(session, &lost))
    }
}

impl Story {
    /// The reason for a stall that has no count: the client asked a single server and that server is down, or else a
    /// message was lost.
    pub(super) fn cause(&self, session: &dyn Session, stall: &Outcome) -> Option<String> {
        let trace = session.trace();
        let first = self.waves[stall.wave?].first;
        let requests: Vec<_> =
            trace.sends(first).filter_map(|seq| trace.message(MsgId::new(first.node, seq))).collect();
        match requests[..] {
            [only] if first.node.is_client() && trace.status(only.to, stall.at).is_none() => {
                Some(format!("{} is down", only.to))
            }
            _ => stall.loss(session),
        }
    }
}

impl Outcome {
    /// Whether the content of a message never reached its receiver, so that its loss can be blamed for the stall. The
    /// message and its duplicates must be lost, and no retry may have arrived. If the message is a reply, the same
    /// replies to duplicates of its request must be lost too.
    fn lacks(&self, session: &dyn Session, id: MsgId) -> bool {
        let trace = session.trace();
        let is_lost = |id| Leg::of(trace, id, self.at).is_some_and(Leg::is_lost);
        let trigger = |id| input(trace, trace.sender(id)?).map(MsgId::original);
        let label = |id| Some(session.message(id)?.label);
        let is_twin = |&other: &MsgId| {
            other.node == id.node
                && receiver(trace, other) == receiver(trace, id)
                && trigger(other) == trigger(id)
                && label(other) == label(id)
        };
        let is_resent = || {
            let mut later = trace.sender(id).into_iter().flat_map(|step| sent_since(trace, step, self.at));
            later.any(|other| {
                Leg::of(trace, other, self.at)
                    .is_some_and(|leg| Some(leg.to) == receiver(trace, id) && leg.handler.is_some())
                    && label(other) == label(id)
            })
        };
        is_lost(id) && !is_resent() && self.messages.iter().copied().filter(is_twin).all(is_lost)
    }

    /// Whether the protocol tolerates the loss of this message: it is part of a broadcast, its receiver is a voter that
    /// is down, and enough voters are up for a quorum. With 2 of 3 Raft servers up, the third one's crash does not
    /// explain a stall. The quorum comes from a recent count. `None` if the receiver is up, the step sent to no server
    /// that is up, or no count is found.
    fn is_tolerated(&self, session: &dyn Session, id: MsgId) -> Option<bool> {
        let trace = session.trace();
        let is_up = |&node: &NodeId| trace.status(node, self.at).is_some();
        let down = receiver(trace, id).filter(|to| !is_up(to))?;

        let of_step = sent_in(trace, trace.sender(id)?, self.at).filter_map(|id| receiver(trace, id));
        let other = of_step.filter(|to| !to.is_client()).find(is_up)?;
        let count = [id.node, other]
            .into_iter()
            .chain(trace.nodes().iter().take(QUORUM_SEARCH_LIMIT))
            .find_map(|node| {
                let latest = latest_headlines(trace, node, self.at).filter(|(_, it)| it.is_progress());
                latest
                    .take(QUORUM_SEARCH_LIMIT)
                    .find_map(|(step, it)| progress(session, step, it.topic)?.count)
            })?;
        let up = count.voters.iter().copied().filter(is_up).count();
        Some(!count.has_shape && count.voters.contains(&down) && up >= count.needed)
    }

    /// Describes the lost messages that are to blame for the stall: `A's message to c1 is lost`.
    ///
    /// Lost messages to the waiting client come first. If there are none, any other lost message qualifies, unless a
    /// quorum tolerates its loss or its sender has declared an outcome since, which shows that the sender did not need
    /// it. The text covers the last such message, and those from the same sender that were lost in the same way.
    fn loss(&self, session: &dyn Session) -> Option<String> {
        let trace = session.trace();
        let messages = self.messages.iter().filter_map(|&id| Some((id, trace.message(id)?)));
        let lost = messages.filter(|&(id, _)| self.lacks(session, id));
        let has_outcome_after = |node: NodeId, event: u32| {
            let said =
                trace.lane(node).map(|lane| headlines_until(lane, trace.node_count_until(node, self.at)));
            said.into_iter().flatten().rev().take_while(|it| it.event > event).any(|it| it.rank.is_some())
        };

        let answers = lost.clone().filter(|(_, it)| self.call().is_some_and(|call| call.client == it.to));
        let mut blamed: Vec<MsgId> = answers.map(|(id, _)| id).collect();
        if blamed.is_empty() {
            let open = lost.filter(|(id, it)| !has_outcome_after(id.node, it.event)).map(|(id, _)| id);
            blamed.extend(open.filter(|&id| self.is_tolerated(session, id) != Some(true)));
        }

        let loss = Loss::of(trace, *blamed.last()?, self.at)?;
        blamed.retain(|&id| Loss::of(trace, id, self.at) == Some(loss));
        Some(loss.words(session, &blamed))
    }
}

/// The way in which a node's message was lost.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Loss {
    from: NodeId,
    fate: FateKind,
    /// Whether the link is still cut, or the receiver still down.
    lasts: bool,
}

impl Loss {
    fn of(trace: &Trace, id: MsgId, now: Key) -> Option<Loss> {
        let message = trace.message(id)?;
        let lasts = match message.fate.kind {
            FateKind::Cut => is_cut(trace, id.node, message.to, now),
            FateKind::ToCrashed => trace.status(message.to, now).is_none(),
            _ => false,
        };
        Some(Loss { from: id.node, fate: message.fate.kind, lasts })
    }

    fn words(self, session: &dyn Session, messages: &[MsgId]) -> String {
        let Loss { from, fate, lasts } = self;
        let receivers: Set<NodeId> =
            messages.iter().filter_map(|&id| Some(session.trace().message(id)?.to)).collect();
        let to = nodes(&receivers);
        match (fate, receivers.len()) {
            (FateKind::Cut, _) if lasts => format!("{from} cannot reach {to}"),
            (FateKind::Cut, _) => format!("{from} could not reach {to}"),
            (FateKind::ToCrashed, count) if lasts => format!("{to} {} down", is_or_are(count)),
            (FateKind::ToCrashed, 1) => format!("{to} was down, and missed {from}'s message"),
            (FateKind::ToCrashed, _) => format!("{to} were down, and missed {from}'s messages"),
            (_, 1) => format!("{from}'s message to {to} is lost"),
            _ => format!("{from}'s messages to {to} are lost"),
        }
    }
}

fn is_or_are(subjects: usize) -> &'static str {
    if subjects == 1 { "is" } else { "are" }
}
