//! The proposer: issues numbered proposals (§2.2).
//!
//! Phase 1 finds a value that is safe to propose, and phase 2 proposes it. If a phase times out, or an acceptor reports
//! a higher ballot, the proposer abandons its ballot, which is always safe, and retries with a higher one. The delay is
//! random, because two proposers that retry immediately could preempt each other forever (§2.4).

use lightcone_building_blocks::synod::Ballot;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, NodeId, Ns};

use super::facts::ProposerFact as Fact;
use super::messages::{Msg, Proposal, Timer, Value};
use super::{Paxos, Server, Variant};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Proposer {
    /// The value of the first request. Proposed unless phase 1 reports an accepted value.
    pub wish: Option<Value>,
    /// The nodes to notify once a value is chosen.
    pub waiting: Set<NodeId>,
    pub phase: Phase,
    /// The highest round reported in a `Nack`.
    pub seen: u32,
    /// The number of rejected ballots. Determines the back-off.
    pub turned_down: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum Phase {
    /// No request has arrived, or the value is already chosen.
    #[default]
    Idle,
    /// Phase 1: collects promises.
    Prepare {
        ballot: Ballot,
        /// The acceptors that have promised, each with its highest accepted proposal.
        promises: Map<NodeId, Option<Proposal>>,
    },
    /// Phase 2: has proposed, and waits for a majority to accept.
    Accept {
        proposal: Proposal,
    },
    BackOff,
}

impl Phase {
    pub fn ballot(&self) -> Option<Ballot> {
        match self {
            Phase::Idle | Phase::BackOff => None,
            Phase::Prepare { ballot, .. } => Some(*ballot),
            Phase::Accept { proposal } => Some(proposal.ballot),
        }
    }
}

const BACK_OFF_STEPS_MAX: u32 = 8;

pub(super) fn highest_reported(promises: &Map<NodeId, Option<Proposal>>) -> Option<&Proposal> {
    promises.values().flatten().max_by_key(|proposal| proposal.ballot)
}

impl Paxos {
    pub(super) fn on_request(
        &self,
        server: &mut Server,
        from: NodeId,
        value: &Value,
        ctx: &mut Ctx<'_, Paxos>,
    ) {
        if let Some(chosen) = server.learner.learned.clone() {
            ctx.report(Fact::KnowsChosen { paxos: self, chosen: &chosen });
            return self.send(server, from, Msg::Chosen { value: chosen }, ctx);
        }
        let Some(proposer) = &mut server.proposer else { return ctx.report(Fact::IsNoProposer { from }) };
        if from != ctx.me() {
            proposer.waiting.insert(from);
        }
        if let Some(wish) = &proposer.wish {
            return ctx.report(Fact::IsBusy { from, wish });
        }

        ctx.report(Fact::TakesRequest);
        proposer.wish = Some(value.clone());
        self.prepare(server, ctx);
    }

    /// The round that a given state prescribes for this proposer's first ballot.
    fn given_round(&self, ctx: &Ctx<'_, Paxos>) -> Option<u32> {
        self.given_server(ctx.me())?.next_round.filter(|&next| next - 1 == ctx.stable().round)
    }

    /// A ballot above all that this server has used, promised or been told of.
    fn next_ballot(&self, server: &Server, ctx: &Ctx<'_, Paxos>) -> Ballot {
        let promised = server.acceptor.as_ref().and_then(|acceptor| acceptor.promised);
        let seen = server.proposer.as_ref().map_or(0, |proposer| proposer.seen);
        let highest = ctx.stable().round.max(seen).max(promised.map_or(0, |ballot| ballot.round));
        Ballot { round: self.given_round(ctx).unwrap_or(highest.saturating_add(1)), proposer: ctx.me() }
    }

    /// Phase 1a: picks a new ballot and sends `Prepare` to all acceptors.
    fn prepare(&self, server: &mut Server, ctx: &mut Ctx<'_, Paxos>) {
        let ballot = self.next_ballot(server, ctx);
        let Some(proposer) = &mut server.proposer else { return };

        ctx.report(Fact::BeginsBallot { paxos: self, ballot, is_given: self.given_round(ctx).is_some() });
        proposer.phase = Phase::Prepare { ballot, promises: Map::new() };
        ctx.persist(|disk| disk.round = ballot.round);
        self.give_the_phase_time(ctx);
        self.broadcast(server, &self.acceptors.clone(), &Msg::Prepare { ballot }, ctx);
    }

    fn give_the_phase_time(&self, ctx: &mut Ctx<'_, Paxos>) {
        let least = self.params.timeout;
        ctx.set_timer(Timer::Retry, least, least + Ns(least.0 / 2));
    }

    /// Phase 2a: proposes once a majority has promised.
    pub(super) fn on_promise(
        &self,
        server: &mut Server,
        from: NodeId,
        ballot: Ballot,
        accepted: &Option<Proposal>,
        ctx: &mut Ctx<'_, Paxos>,
    ) {
        let Some(Proposer { wish: Some(wish), phase, .. }) = &mut server.proposer else {
            return ctx.report(Fact::IgnoresPromise);
        };
        let promises = match phase {
            Phase::Prepare { ballot: mine, promises } if *mine == ballot && self.is_acceptor(from) => {
                promises
            }
            _ => return ctx.report(Fact::IgnoresPromise),
        };

        promises.insert(from, accepted.clone());
        if promises.len() < self.quorum() {
            return ctx.report(Fact::LacksPromises { paxos: self, ballot, promises });
        }

        let proposal = Proposal { ballot, value: self.value_to_propose(promises, wish) };
        ctx.report(Fact::Proposes { paxos: self, proposal: &proposal, promises, wish });
        *phase = Phase::Accept { proposal: proposal.clone() };
        self.give_the_phase_time(ctx);
        self.broadcast(server, &self.acceptors.clone(), &Msg::Accept { proposal }, ctx);
    }

    /// P2c: *the value of the highest-numbered proposal among the responses, or any value if there were none*.
    fn value_to_propose(&self, promises: &Map<NodeId, Option<Proposal>>, wish: &Value) -> Value {
        match (self.params.variant, highest_reported(promises)) {
            // Broken: the accepted value may already be chosen.
            (Variant::IgnoreAccepted, Some(_)) => wish.clone(),
            // Broken: no client proposed this value.
            (Variant::InventValue, None) => Value::new("zero"),
            (_, Some(highest)) => highest.value.clone(),
            (_, None) => wish.clone(),
        }
    }

    pub(super) fn on_nack(
        &self,
        server: &mut Server,
        from: NodeId,
        ballot: Ballot,
        promised: Ballot,
        ctx: &mut Ctx<'_, Paxos>,
    ) {
        let Some(proposer) = &mut server.proposer else { return };
        proposer.seen = proposer.seen.max(promised.round);
        if proposer.phase.ballot() != Some(ballot) {
            return ctx.report(Fact::IgnoresNack);
        }

        ctx.report(Fact::GivesUp { ballot, promised, from });
        proposer.phase = Phase::BackOff;
        proposer.turned_down = proposer.turned_down.saturating_add(1);
        let least = self.params.back_off;
        let most = Ns(least.0.saturating_mul(u64::from(proposer.turned_down.min(BACK_OFF_STEPS_MAX)) + 1));
        ctx.set_timer(Timer::Retry, least, most);
    }

    pub(super) fn on_retry(&self, server: &mut Server, ctx: &mut Ctx<'_, Paxos>) {
        let Some(Proposer { wish: Some(_), phase, .. }) = &server.proposer else { return };
        ctx.report(Fact::Retries { unanswered: phase.ballot(), next: self.next_ballot(server, ctx) });
        self.prepare(server, ctx);
    }

    pub(super) fn settle(&self, server: &mut Server, value: &Value, ctx: &mut Ctx<'_, Paxos>) {
        let Some(proposer) = &mut server.proposer else { return };
        if proposer.wish.take().is_some() {
            ctx.report(Fact::Settles);
            ctx.cancel(Timer::Retry);
        }
        proposer.phase = Phase::Idle;
        for to in std::mem::take(&mut proposer.waiting) {
            ctx.send(to, Msg::Chosen { value: value.clone() });
        }
    }
}
