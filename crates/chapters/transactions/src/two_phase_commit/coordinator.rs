//! The coordinator: collects votes, decides, and resends the decision until all participants acknowledge it (§7.4).

use lightcone_building_blocks::commit::{Decision, Vote};
use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::given::EARLIER_CALL;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, NodeId};

use super::facts::{CoordinatorFact as Fact, Grounds};
use super::messages::{Msg, Record, Timer, Txn};
use super::{TwoPhaseCommit, Variant, log};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Coordinator {
    /// Transactions that are undecided or not yet fully acknowledged.
    pub open: Map<Txn, TxnPhase>,
    pub decided: TreeMap<Txn, Decision>,
    /// The transaction started for each call, to deduplicate retries.
    pub by_op: TreeMap<OpId, Txn>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum TxnPhase {
    Working {
        op: OpId,
        missing: Set<NodeId>,
    },
    Voting {
        op: OpId,
        missing: Set<NodeId>,
    },
    Telling {
        decision: Decision,
        /// The participants that have not acknowledged the decision.
        missing: Set<NodeId>,
    },
}

impl TxnPhase {
    fn op(&self) -> Option<OpId> {
        match self {
            TxnPhase::Working { op, .. } | TxnPhase::Voting { op, .. } => Some(*op),
            TxnPhase::Telling { .. } => None,
        }
    }
}

fn send_all(to: impl IntoIterator<Item = NodeId>, msg: &Msg, ctx: &mut Ctx<'_, TwoPhaseCommit>) {
    for node in to {
        ctx.send(node, msg.clone());
    }
}

impl TwoPhaseCommit {
    pub(super) fn coordinator_hears(
        &self,
        coordinator: &mut Coordinator,
        from: NodeId,
        msg: &Msg,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        match *msg {
            Msg::Run { op, ref no } => self.on_run(coordinator, op, no, ctx),
            Msg::Done { txn } => self.on_done(coordinator, from, txn, ctx),
            Msg::Vote { txn, vote } => self.on_vote(coordinator, from, txn, vote, ctx),
            Msg::Ack { txn } => self.on_ack(coordinator, from, txn, ctx),
            Msg::DecisionRequest { txn } => coordinator.on_decision_request(from, txn, ctx),
            Msg::Work { .. } | Msg::VoteRequest { .. } | Msg::Decision { .. } | Msg::Outcome { .. } => {}
        }
    }

    /// Numbers a new transaction and hands out its work. A retried call gets the existing outcome, if there is one.
    fn on_run(
        &self,
        coordinator: &mut Coordinator,
        op: OpId,
        no: &[NodeId],
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        if let Some(&txn) = coordinator.by_op.get(&op) {
            match coordinator.decided.get(&txn) {
                Some(&decision) => {
                    ctx.report(Fact::RepeatsOutcome { txn, decision });
                    ctx.send(op.client, Msg::Outcome { op, txn, decision });
                }
                None => ctx.report(Fact::IsRunningCall { txn }),
            }
            return;
        }

        let txn = Txn(ctx.stable().last_txn.0.saturating_add(1));
        ctx.report(if self.params.phases { Fact::BeginsWithVotes { txn } } else { Fact::HandsOutWork });
        ctx.persist(|disk| disk.last_txn = txn);
        coordinator.by_op.insert(op, txn);

        let missing = self.participants();
        let phase = if self.params.phases {
            log(Record::Start { txn, op }, ctx);
            TxnPhase::Voting { op, missing }
        } else {
            TxnPhase::Working { op, missing }
        };
        coordinator.open.insert(txn, phase);
        if no.contains(&ctx.me()) {
            return self.decide(coordinator, txn, Decision::Abort, Grounds::VotedNo(ctx.me()), ctx);
        }

        for node in self.participants() {
            ctx.send(node, Msg::Work { txn, breaks_a_rule: no.contains(&node) });
        }
        ctx.set_timer_after(Timer::Votes(txn), self.params.vote_timeout);
    }

    fn on_done(
        &self,
        coordinator: &mut Coordinator,
        from: NodeId,
        txn: Txn,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        let Some(TxnPhase::Working { op, missing }) = coordinator.open.get_mut(&txn) else {
            return ctx.report(Fact::IgnoresDone);
        };
        missing.remove(&from);
        if !missing.is_empty() {
            return ctx.report(Fact::LacksWork { missing: missing.len() });
        }
        let op = *op;
        self.request_votes(coordinator, op, txn, ctx);
    }

    /// Phase one: logs start-2pc, then requests the votes.
    fn request_votes(
        &self,
        coordinator: &mut Coordinator,
        op: OpId,
        txn: Txn,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        ctx.report(Fact::RequestsVotes { txn });
        log(Record::Start { txn, op }, ctx);
        coordinator.open.insert(txn, TxnPhase::Voting { op, missing: self.participants() });
        send_all(self.participants(), &Msg::VoteRequest { txn }, ctx);
        ctx.set_timer_after(Timer::Votes(txn), self.params.vote_timeout);
    }

    fn on_vote(
        &self,
        coordinator: &mut Coordinator,
        from: NodeId,
        txn: Txn,
        vote: Vote,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        let Some(TxnPhase::Voting { missing, .. }) = coordinator.open.get_mut(&txn) else {
            return ctx.report(Fact::IgnoresVote { from, txn, vote });
        };
        if vote == Vote::No {
            return self.decide(coordinator, txn, Decision::Abort, Grounds::VotedNo(from), ctx);
        }

        missing.remove(&from);
        if missing.is_empty() {
            self.decide(coordinator, txn, Decision::Commit, Grounds::AllVotedYes, ctx);
        } else {
            ctx.report(Fact::LacksVotes { txn, missing });
        }
    }

    /// Aborts a transaction whose `Done` replies or votes have not all arrived in time. This is safe, since no
    /// participant can have committed.
    pub(super) fn on_votes_timeout(
        &self,
        coordinator: &mut Coordinator,
        txn: Txn,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        let Some(TxnPhase::Working { missing, .. } | TxnPhase::Voting { missing, .. }) =
            coordinator.open.get(&txn)
        else {
            return;
        };
        let missing = missing.clone();
        self.decide(coordinator, txn, Decision::Abort, Grounds::NoAnswerFrom(&missing), ctx);
    }

    /// Phase two: logs the decision, then announces it.
    fn decide(
        &self,
        coordinator: &mut Coordinator,
        txn: Txn,
        decision: Decision,
        grounds: Grounds<'_>,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        ctx.report(Fact::Decides { protocol: self, txn, grounds });

        // Log the decision first. Otherwise a crash could lose a decision that participants have already carried out.
        if self.params.variant != Variant::DecisionNotForced {
            // If the transaction aborts before voting starts, no log record holds its call ID. Persist the ID here, or
            // a duplicate of the call could run again after a crash and commit.
            let unlogged = match coordinator.open.get(&txn) {
                Some(&TxnPhase::Working { op, .. }) => Some(op),
                _ => None,
            };
            ctx.persist(|disk| {
                disk.dt_log.push_back(Record::Decided { txn, decision });
                if let Some(op) = unlogged {
                    disk.aborted_early.insert(op, txn);
                }
            });
        }

        coordinator.decided.insert(txn, decision);
        let before =
            coordinator.open.insert(txn, TxnPhase::Telling { decision, missing: self.participants() });
        send_all(self.participants(), &Msg::Decision { txn, decision }, ctx);
        if let Some(op) = before.and_then(|open| open.op()).filter(|&op| op != EARLIER_CALL) {
            ctx.send(op.client, Msg::Outcome { op, txn, decision });
        }
        ctx.cancel(Timer::Votes(txn));
        ctx.set_timer_after(Timer::Acks(txn), self.params.ack_timeout);
    }

    fn on_ack(
        &self,
        coordinator: &mut Coordinator,
        from: NodeId,
        txn: Txn,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        let Some(TxnPhase::Telling { decision, missing }) = coordinator.open.get_mut(&txn) else {
            return ctx.report(Fact::IgnoresAck);
        };
        let decision = *decision;
        missing.remove(&from);
        if !missing.is_empty() {
            return ctx.report(Fact::LacksAcks { missing: missing.len() });
        }

        ctx.report(Fact::Ends { txn, decision, variant: self.params.variant });
        coordinator.open.remove(&txn);
        if self.params.variant == Variant::DecisionNotForced {
            log(Record::Decided { txn, decision }, ctx);
        }
        log(Record::End { txn }, ctx);
        ctx.cancel(Timer::Acks(txn));
    }

    pub(super) fn on_acks_timeout(
        &self,
        coordinator: &mut Coordinator,
        txn: Txn,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        let Some(TxnPhase::Telling { decision, missing }) = coordinator.open.get(&txn) else { return };
        ctx.report(Fact::Resends);
        send_all(missing.iter().copied(), &Msg::Decision { txn, decision: *decision }, ctx);
        ctx.set_timer_after(Timer::Acks(txn), self.params.ack_timeout);
    }

    /// Rebuilds the state from the log at boot. Aborts undecided transactions, and resends decisions that have no end
    /// record.
    pub(super) fn recover_coordinator(&self, ctx: &mut Ctx<'_, TwoPhaseCommit>) -> Coordinator {
        let mut coordinator =
            Coordinator { by_op: ctx.stable().aborted_early.clone(), ..Coordinator::default() };
        for &record in &ctx.stable().dt_log.clone() {
            match record {
                Record::Start { txn, op } => {
                    coordinator.by_op.insert(op, txn);
                    coordinator.open.insert(txn, TxnPhase::Voting { op, missing: self.participants() });
                }
                Record::Decided { txn, decision } => {
                    coordinator.decided.insert(txn, decision);
                    coordinator
                        .open
                        .insert(txn, TxnPhase::Telling { decision, missing: self.participants() });
                }
                Record::End { txn } => {
                    coordinator.open.remove(&txn);
                }
                Record::Yes { .. } => {}
            }
        }
        if ctx.is_first_step() {
            self.resume_coordinator(&coordinator, ctx);
            return coordinator;
        }
        let open = coordinator.open.clone();
        for (&txn, open) in open.iter() {
            if let TxnPhase::Telling { decision, .. } = open {
                ctx.report(Fact::FindsDecision { txn, decision: *decision });
                self.on_acks_timeout(&mut coordinator, txn, ctx);
            } else {
                self.decide(&mut coordinator, txn, Decision::Abort, Grounds::NoDecisionInLog, ctx);
            }
        }
        coordinator
    }
}

impl Coordinator {
    /// Answers an uncertain participant. An unknown transaction was never committed, so the answer is abort.
    fn on_decision_request(&self, from: NodeId, txn: Txn, ctx: &mut Ctx<'_, TwoPhaseCommit>) {
        if let Some(&decision) = self.decided.get(&txn) {
            ctx.report(Fact::TellsDecision);
            return ctx.send(from, Msg::Decision { txn, decision });
        }
        if self.open.contains_key(&txn) {
            return ctx.report(Fact::IsUndecided { from, txn });
        }
        ctx.report(Fact::PresumesAbort { txn });
        ctx.send(from, Msg::Decision { txn, decision: Decision::Abort });
    }
}
