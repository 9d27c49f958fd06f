//! Sends requests to groups. Only a group's leader answers, so it must be found first.

use itertools::Itertools;
use lightcone_building_blocks::client::Rotation;
use lightcone_building_blocks::replicated::command_words;
use lightcone_building_blocks::txn::outcome::Txn;
use lightcone_building_blocks::words::JoinOr;
use lightcone_consensus::multi;
use lightcone_sim::protocol::MsgView;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId, Protocol};

use super::{Groups, words};

/// Identifies a request, so that its answer can be matched to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Call {
    pub client: NodeId,
    /// The client's transaction number, from 1.
    pub txn: u32,
    pub round: u32,
    /// The request's index within its round.
    pub part: u16,
}

impl Call {
    /// Returns the id for messages about a transaction as a whole, such as those between groups.
    pub(crate) fn about(txn: Txn) -> Call {
        Call { client: txn.client, txn: txn.number, round: 0, part: 0 }
    }

    pub(crate) fn txn(&self) -> Txn {
        Txn { client: self.client, number: self.txn }
    }
}

/// The number of timeouts before `Rotation` takes over the choice of server. A few timeouts are normal, because even a
/// live leader is silent while it waits for a lock or another group.
const ORDINARY_TIMEOUTS: u8 = 4;

/// A cache of each group's presumed leader.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Leaders {
    by_group: Map<u16, NodeId>,
    /// For each group: the timeouts since its last answer, up to `ORDINARY_TIMEOUTS`, and the rotation used after that.
    rotations: Map<u16, (u8, Rotation)>,
}

impl Leaders {
    pub(crate) fn of(&self, group: u16, groups: &Groups) -> NodeId {
        self.by_group.get(&group).copied().unwrap_or_else(|| groups.first_leader(group))
    }

    pub(crate) fn learn(&mut self, leader: NodeId, groups: &Groups) {
        self.by_group.insert(groups.of(leader), leader);
        self.rotations.remove(&groups.of(leader));
    }

    /// Moves the presumed leader on to the group's next server.
    pub fn doubt(&mut self, group: u16, groups: &Groups) {
        let current = self.of(group, groups);
        let mut others = groups.members(group).skip_while(|&node| node != current).skip(1);
        let next = others.next().or_else(|| groups.members(group).next());
        self.by_group.insert(group, next.unwrap_or(current));
    }
}

/// A round of questions, each to one group. It is over when all are answered.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Round<Q> {
    number: u32,
    waiting: Map<u16, (u16, Q)>,
}

impl<Q> Default for Round<Q> {
    fn default() -> Round<Q> {
        Round { number: 0, waiting: Map::new() }
    }
}

impl<Q: Clone> Round<Q> {
    /// Starts a new round of (group, request) pairs. Answers to earlier rounds will be ignored.
    pub fn begin(&mut self, questions: impl IntoIterator<Item = (u16, Q)>) {
        self.number += 1;
        self.waiting = (0..).zip(questions).collect();
    }

    /// Returns the unanswered requests as (id, group, request).
    pub fn open(&self, client: NodeId, txn: u32) -> Vec<(Call, u16, Q)> {
        let call = |part| Call { client, txn, round: self.number, part };
        self.waiting.iter().map(|(&part, (group, what))| (call(part), *group, what.clone())).collect_vec()
    }

    /// Returns the group that a request went to, if the request is still pending in this round.
    pub(crate) fn group(&self, call: &Call) -> Option<u16> {
        let (group, _) = self.waiting.get(&call.part).filter(|_| call.round == self.number)?;
        Some(*group)
    }

    /// Marks a request as answered and returns it. Returns `None` for a stale or duplicate answer.
    pub fn close(&mut self, call: &Call) -> Option<Q> {
        self.group(call)?;
        self.waiting.remove(&call.part).map(|(_, what)| what)
    }

    pub fn is_over(&self) -> bool {
        self.waiting.is_empty()
    }
}

/// The message type of a protocol with groups. `Q` is its request type, and `A` its answer type.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum GroupMsg<Q, A> {
    Log(multi::Msg),
    /// A request to a group, normally sent to its leader.
    Ask(Call, Q),
    Answer(Call, A),
    /// A rejection by a non-leader, with the leader if known.
    NotLeader(Call, Option<NodeId>),
}

impl<Q, A> From<multi::Msg> for GroupMsg<Q, A> {
    fn from(msg: multi::Msg) -> GroupMsg<Q, A> {
        GroupMsg::Log(msg)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PendingRequests<Q> {
    pub round: Round<Q>,
    pub leaders: Leaders,
}

impl<Q> Default for PendingRequests<Q> {
    fn default() -> PendingRequests<Q> {
        PendingRequests { round: Round::default(), leaders: Leaders::default() }
    }
}

impl<Q: Clone> PendingRequests<Q> {
    pub fn send<P, A>(&self, txn: u32, groups: &Groups, ctx: &mut Ctx<'_, P>)
    where
        P: Protocol<Msg = GroupMsg<Q, A>>,
    {
        for (call, group, what) in self.round.open(ctx.me(), txn) {
            ctx.send(self.leaders.of(group, groups), GroupMsg::Ask(call, what));
        }
    }

    /// Names the servers that `send` sends to.
    pub(crate) fn receivers(&self, groups: &Groups) -> String {
        let waiting = self.round.waiting.values();
        waiting.map(|(group, _)| self.leaders.of(*group, groups)).join_or(" and ", "no server")
    }

    /// The note for a retry after `doubt`.
    pub(crate) fn retry_note(&self, me: NodeId, groups: &Groups) -> String {
        format!(
            "{me} has no answer in time. The leader may have changed, so it tries {}.",
            self.receivers(groups)
        )
    }

    /// After a timeout, picks the next server to try in each group that has not answered.
    pub fn doubt(&mut self, groups: &Groups) {
        let silent = self.round.waiting.values().map(|(group, _)| *group).collect_vec();
        for &group in &silent {
            self.leaders.doubt(group, groups);
        }
        for group in (0..groups.count()).filter(|group| silent.contains(group)) {
            let next = self.leaders.of(group, groups);
            let (timeouts, rotation) = self.leaders.rotations.or_default(group);
            if *timeouts < ORDINARY_TIMEOUTS {
                *timeouts += 1;
            } else {
                self.leaders.by_group.insert(group, rotation.choose(next, groups.members(group)));
            }
        }
    }

    /// Handles `NotLeader`: resends the request to the hinted leader. Without a hint, picks another server for the next
    /// retry.
    pub fn redirect<P, A>(
        &mut self,
        call: &Call,
        leader: Option<NodeId>,
        groups: &Groups,
        ctx: &mut Ctx<'_, P>,
    ) where
        P: Protocol<Msg = GroupMsg<Q, A>>,
    {
        let me = ctx.me();
        let pending = self.round.waiting.get(&call.part).filter(|_| call.round == self.round.number);
        let Some((group, what)) = pending else { return ctx.note(|| words::late_answer(me)) };

        let leader = leader.filter(|leader| !leader.is_client() && groups.of(*leader) == *group);
        if leader == Some(self.leaders.of(*group, groups)) {
            return ctx.note(|| format!("{me} has asked that server already, and keeps waiting."));
        }

        match leader {
            Some(leader) => {
                ctx.note(|| format!("{me} follows the hint, and sends its request to {leader}."));
                ctx.send(leader, GroupMsg::Ask(*call, what.clone()));
                // Do not call `learn`: a mere hint must not reset the rotation.
                self.leaders.by_group.insert(*group, leader);
            }
            None => {
                ctx.note(|| format!("{me} waits for its timeout before it tries another server."));
                self.leaders.doubt(*group, groups);
            }
        }
    }
}

/// A message's display text: (kind, label, sentence).
pub type MessageText = (&'static str, String, String);

impl<Q, A> GroupMsg<Q, A> {
    pub fn describe(
        &self,
        groups: &Groups,
        question: impl FnOnce(&Q) -> MessageText,
        answer: impl FnOnce(&A) -> MessageText,
    ) -> MsgView {
        let (call, (kind, label, sentence)) = match self {
            GroupMsg::Log(msg) => return groups.describe(msg),
            GroupMsg::Ask(call, what) => (call, question(what)),
            GroupMsg::Answer(call, what) => (call, answer(what)),
            GroupMsg::NotLeader(call, Some(leader)) => {
                (call, ("redirect", format!("ask {leader}"), format!("I am not the leader. Ask {leader}.")))
            }
            GroupMsg::NotLeader(call, None) => {
                (call, ("redirect", "no leader".to_owned(), "I know of no leader.".to_owned()))
            }
        };
        MsgView { kind, label, sentence, epoch: Some(colour(call.client)), routine: false }
    }

    /// An `Accept` has a client's call in its label.
    pub fn label_words(&self) -> Option<String> {
        let GroupMsg::Log(multi::Msg::Accept { slot, proposal, .. }) = self else { return None };
        Some(format!("{slot}: {}", command_words(&proposal.command)))
    }
}

/// Returns the colour of a client's transactions. One is enough, since a client runs one transaction at a time.
pub fn colour(client: NodeId) -> u64 {
    u64::from(client.number()) + 1
}
