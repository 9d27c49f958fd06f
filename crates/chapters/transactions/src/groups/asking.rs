//! Sends requests to groups. Only a group's leader answers, so it must be found first.

use itertools::Itertools;
use lightcone_consensus::multi;
use lightcone_kit::client::Rotation;
use lightcone_kit::txn::outcome::Txn;
use lightcone_sim::ids::NodeId;
use lightcone_sim::protocol::{Ctx, MsgView, Protocol};
use lightcone_sim::sorted::Map;

use super::Groups;

#[doc(hidden)]
pub use crate::compat::groups_asking::*;

/// Which question an answer is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Call {
    /// Who asks.
    pub client: NodeId,
    /// Which of its transactions it is about, from 1.
    pub txn: u32,
    /// Which round of questions.
    pub round: u32,
    /// Which question of this round.
    pub part: u16,
}

impl Call {
    /// About a transaction as a whole: what groups say to one another.
    pub fn about(txn: Txn) -> Call {
        Call { client: txn.client, txn: txn.number, round: 0, part: 0 }
    }

    /// The transaction.
    pub fn txn(&self) -> Txn {
        Txn { client: self.client, number: self.txn }
    }
}

/// A leader is also silent while it waits for a lock or for another group. So the [`Rotation`] ignores so many time-outs.
const ORDINARY_TIMEOUTS: u8 = 4;

/// Who leads each group, as far as is known.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Leaders {
    by_group: Map<u16, NodeId>,
    /// The ordinary time-outs since each group's last answer, and the retries after those.
    rotations: Map<u16, (u8, Rotation)>,
}

impl Leaders {
    /// Whom to ask.
    pub fn of(&self, group: u16, groups: &Groups) -> NodeId {
        self.by_group.get(&group).copied().unwrap_or_else(|| groups.first_leader(group))
    }

    /// This server leads its group, or knows that this one does.
    pub fn learn(&mut self, leader: NodeId, groups: &Groups) {
        self.by_group.insert(groups.of(leader), leader);
        self.rotations.remove(&groups.of(leader));
    }

    /// No answer came: the next server of the group may know more.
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
    /// Begins the next round, with these questions by group. Answers to earlier ones come too late.
    pub fn begin(&mut self, questions: impl IntoIterator<Item = (u16, Q)>) {
        self.number += 1;
        self.waiting = (0..).zip(questions).collect();
    }

    /// What has no answer yet: to which group, and what.
    pub fn open(&self, client: NodeId, txn: u32) -> Vec<(Call, u16, Q)> {
        let call = |part| Call { client, txn, round: self.number, part };
        self.waiting.iter().map(|(&part, (group, what))| (call(part), *group, what.clone())).collect_vec()
    }

    /// Which group was asked this, if the question is of this round and still open.
    pub fn group(&self, call: &Call) -> Option<u16> {
        let (group, _) = self.waiting.get(&call.part).filter(|_| call.round == self.number)?;
        Some(*group)
    }

    /// An answer has come. Tells what was asked, if it was of this round and still open.
    pub fn close(&mut self, call: &Call) -> Option<Q> {
        self.group(call)?;
        self.waiting.remove(&call.part).map(|(_, what)| what)
    }

    /// Whether all is answered.
    pub fn is_over(&self) -> bool {
        self.waiting.is_empty()
    }
}

/// What nodes say where clients, or other groups, ask groups.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum GroupMsg<Q, A> {
    /// Within a group, for its log.
    Log(multi::Msg),
    /// To a group's leader.
    Ask(Call, Q),
    /// From the leader.
    Answer(Call, A),
    /// From somebody else: this one leads, if I know.
    NotLeader(Call, Option<NodeId>),
}

impl<Q, A> From<multi::Msg> for GroupMsg<Q, A> {
    fn from(msg: multi::Msg) -> GroupMsg<Q, A> {
        GroupMsg::Log(msg)
    }
}

/// Questions under way, and who has to answer them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PendingRequests<Q> {
    /// The questions.
    pub round: Round<Q>,
    /// Who leads each group.
    pub leaders: Leaders,
}

impl<Q> Default for PendingRequests<Q> {
    fn default() -> PendingRequests<Q> {
        PendingRequests { round: Round::default(), leaders: Leaders::default() }
    }
}

impl<Q: Clone> PendingRequests<Q> {
    /// Sends all that has no answer.
    pub fn send<P, A>(&self, txn: u32, groups: &Groups, ctx: &mut Ctx<'_, P>)
    where
        P: Protocol<Msg = GroupMsg<Q, A>>,
    {
        for (call, group, what) in self.round.open(ctx.me(), txn) {
            ctx.send(self.leaders.of(group, groups), GroupMsg::Ask(call, what));
        }
    }

    /// No answer came for long: other servers may know more.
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

    /// A server does not lead. Asks the one that does, if that is known.
    pub fn redirect<P, A>(
        &mut self,
        call: &Call,
        leader: Option<NodeId>,
        groups: &Groups,
        ctx: &mut Ctx<'_, P>,
    ) where
        P: Protocol<Msg = GroupMsg<Q, A>>,
    {
        let Some((group, what)) = self.round.waiting.get(&call.part) else { return };
        let leader = leader.filter(|leader| !leader.is_client() && groups.of(*leader) == *group);
        if call.round != self.round.number || leader == Some(self.leaders.of(*group, groups)) {
            return;
        }
        match leader {
            Some(leader) => {
                ctx.send(leader, GroupMsg::Ask(*call, what.clone()));
                // A hint is no answer, so the rotation goes on.
                self.leaders.by_group.insert(*group, leader);
            }
            None => self.leaders.doubt(*group, groups),
        }
    }
}

/// What a message says to a reader: its kind, a label, a sentence.
pub type MessageText = (&'static str, String, String);

impl<Q, A> GroupMsg<Q, A> {
    /// A message for a reader. What belongs to a transaction has the colour of its client.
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
                (call, ("redirect", format!("ask {leader}"), format!("{leader} leads, not I.")))
            }
            GroupMsg::NotLeader(call, None) => {
                (call, ("redirect", "no leader".to_owned(), "I know of no leader.".to_owned()))
            }
        };
        MsgView { kind, label, sentence, epoch: Some(colour(call.client)), routine: false }
    }
}

/// A client has one transaction at a time: it has the colour of its client.
pub fn colour(client: NodeId) -> u64 {
    u64::from(client.number()) + 1
}
