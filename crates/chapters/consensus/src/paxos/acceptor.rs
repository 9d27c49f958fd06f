//! The acceptor (§2.2).
//!
//! An acceptor stores its highest promise and its highest accepted proposal. It may answer any `prepare` that is not
//! below its promise. It may accept a proposal numbered n *if and only if it has not responded to a prepare request
//! having a number greater than n* (P1a). Both must be on disk before it replies, because the proposer relies on the
//! reply even if the acceptor crashes (§2.5).
//!
//! Here an accepted proposal also counts as a promise, so that the last accepted proposal is always the highest.

use lightcone_building_blocks::synod::Ballot;
use lightcone_sim::{Ctx, NodeId};

use super::facts::AcceptorFact as Fact;
use super::messages::{Msg, Proposal};
use super::{Paxos, Server, Stable, Variant};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Acceptor {
    /// The highest ballot promised. Equals the copy on disk, except in the variant `PromiseNotPersisted`.
    pub promised: Option<Ballot>,
}

impl Acceptor {
    pub(super) fn boot(stable: &Stable) -> Acceptor {
        Acceptor { promised: stable.promised }
    }
}

impl Paxos {
    /// Phase 1b: promises `ballot` unless a higher one was promised, and reports the last accepted proposal.
    pub(super) fn on_prepare(
        &self,
        server: &mut Server,
        from: NodeId,
        ballot: Ballot,
        ctx: &mut Ctx<'_, Paxos>,
    ) {
        let Some(acceptor) = &mut server.acceptor else { return };
        if let Some(promised) = acceptor.promised.filter(|&promised| promised > ballot) {
            ctx.report(Fact::RejectsPrepare { ballot, promised });
            return self.send(server, from, Msg::Nack { ballot, promised }, ctx);
        }

        ctx.report(Fact::Promises { ballot, promised: acceptor.promised, variant: self.params.variant });
        self.promise(acceptor, ballot, ctx);
        let accepted = ctx.stable().accepted.clone();
        self.send(server, from, Msg::Promise { ballot, accepted }, ctx);
    }

    fn promise(&self, acceptor: &mut Acceptor, ballot: Ballot, ctx: &mut Ctx<'_, Paxos>) {
        if acceptor.promised == Some(ballot) {
            return; // A duplicate: this ballot is already promised.
        }
        acceptor.promised = Some(ballot);
        // The broken variant keeps the promise only in memory, so a crash loses it.
        if self.params.variant != Variant::PromiseNotPersisted {
            ctx.persist(|disk| disk.promised = Some(ballot));
        }
    }

    /// Phase 2b: accepts the proposal unless a higher ballot was promised, and notifies the learners.
    pub(super) fn on_accept(
        &self,
        server: &mut Server,
        from: NodeId,
        proposal: &Proposal,
        ctx: &mut Ctx<'_, Paxos>,
    ) {
        let Some(acceptor) = &mut server.acceptor else { return };
        let ballot = proposal.ballot;
        if let Some(promised) = acceptor.promised.filter(|&promised| promised > ballot) {
            ctx.report(Fact::RejectsProposal { proposal, promised });
            return self.send(server, from, Msg::Nack { ballot, promised }, ctx);
        }

        ctx.report(Fact::Accepts { paxos: self, proposal, promised: acceptor.promised });
        self.promise(acceptor, ballot, ctx);
        if ctx.stable().accepted.as_ref() != Some(proposal) {
            ctx.persist(|disk| disk.accepted = Some(proposal.clone()));
        }
        self.notify_learners(server, proposal, ctx);
    }

    /// Sends `Accepted` to every learner (§2.3), and to the ballot's proposer, which also needs the outcome.
    fn notify_learners(&self, server: &mut Server, proposal: &Proposal, ctx: &mut Ctx<'_, Paxos>) {
        let accepted = Msg::Accepted { proposal: proposal.clone() };
        let proposer = proposal.ballot.proposer;
        if !Self::plays(&self.learners, proposer) {
            self.send(server, proposer, accepted.clone(), ctx);
        }
        self.broadcast(server, &self.learners.clone(), &accepted, ctx);
    }
}
