//! The learner: finds out which value was chosen (§2.3).
//!
//! A value is chosen once a majority has accepted it in one ballot. Learners detect this by counting `Accepted`
//! messages. These can be lost, so a learner also polls the acceptors. The replies may show no majority even if a value
//! is chosen, because acceptors can be down and remember only their last proposal. The learner then has *a proposer
//! issue a proposal*, as in the paper. The new ballot chooses the same value again and notifies all learners.

use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::sorted::Set;
use lightcone_sim::{Ctx, NodeId, Ns};

use super::facts::LearnerFact as Fact;
use super::messages::{Msg, Proposal, Timer, Value};
use super::{Paxos, Server, Stable};

/// A learner needs no durable state, since it can ask the acceptors again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Learner {
    /// The acceptors known to have accepted each proposal. Cleared once the value is learned.
    pub heard: TreeMap<Proposal, Set<NodeId>>,
    pub learned: Option<Value>,
    /// Whether this learner has already polled the acceptors.
    pub asked: bool,
}

impl Paxos {
    pub(super) fn boot_learner(&self, server: &mut Server, ctx: &mut Ctx<'_, Paxos>) {
        if ctx.is_first_step() || *ctx.stable() == Stable::default() {
            return self.ask_later(ctx);
        }
        ctx.report(Fact::Restarts);
        self.ask(server, ctx);
    }

    fn ask_later(&self, ctx: &mut Ctx<'_, Paxos>) {
        let least = self.params.ask_every;
        ctx.set_timer(Timer::Ask, least, least + Ns(least.0 / 2));
    }

    /// Polls the acceptors. If an earlier poll found proposals but no majority, asks a proposer to start a ballot
    /// instead.
    pub(super) fn ask(&self, server: &mut Server, ctx: &mut Ctx<'_, Paxos>) {
        if server.learner.learned.is_some() {
            return;
        }
        self.ask_later(ctx);
        let highest = server.learner.heard.get_max().map(|(proposal, _)| proposal.value.clone());
        if let (true, Some(value)) = (server.learner.asked, highest) {
            let proposer = NodeId::server(ctx.pick(self.proposers.len() as u64) as u16);
            ctx.report(Fact::AsksForBallot { proposer, value: &value });
            return self.send(server, proposer, Msg::Request { value }, ctx);
        }
        ctx.report(Fact::Asks);
        server.learner.asked = true;
        self.broadcast(server, &self.acceptors.clone(), &Msg::Ask, ctx);
    }

    pub(super) fn on_ask(&self, server: &mut Server, from: NodeId, ctx: &mut Ctx<'_, Paxos>) {
        if let Some(value) = server.learner.learned.clone() {
            ctx.report(Fact::TellsLearned);
            return self.send(server, from, Msg::Chosen { value }, ctx);
        }
        let accepted = ctx.stable().accepted.clone().filter(|_| server.acceptor.is_some());
        match accepted {
            Some(proposal) => {
                ctx.report(Fact::TellsAccepted);
                self.send(server, from, Msg::Accepted { proposal }, ctx);
            }
            None => ctx.report(Fact::HasNothingToTell),
        }
    }

    pub(super) fn on_accepted(
        &self,
        server: &mut Server,
        from: NodeId,
        proposal: &Proposal,
        ctx: &mut Ctx<'_, Paxos>,
    ) {
        if server.learner.learned.is_some() || !self.is_acceptor(from) {
            return ctx.report(Fact::IgnoresAccepted);
        }

        let mut who = server.learner.heard.get(proposal).cloned().unwrap_or_default();
        who.insert(from);
        if who.len() >= self.quorum() {
            ctx.report(Fact::Learns { paxos: self, proposal, who: &who });
            self.learn(server, &proposal.value, ctx);
        } else {
            ctx.report(Fact::LacksAccepts { paxos: self, proposal, who: &who });
            server.learner.heard.insert(proposal.clone(), who);
        }
    }

    pub(super) fn on_chosen(
        &self,
        server: &mut Server,
        from: NodeId,
        value: &Value,
        ctx: &mut Ctx<'_, Paxos>,
    ) {
        ctx.report(Fact::IsTold { from, value, is_news: server.learner.learned.is_none() });
        self.learn(server, value, ctx);
    }

    fn learn(&self, server: &mut Server, value: &Value, ctx: &mut Ctx<'_, Paxos>) {
        let learner = &mut server.learner;
        if learner.learned.is_some() {
            return;
        }
        learner.learned = Some(value.clone());
        learner.heard = TreeMap::new();
        if Self::plays(&self.learners, ctx.me()) {
            ctx.cancel(Timer::Ask);
        }
        self.settle(server, value, ctx);
    }
}
