//! The coordinator: collects votes, decides, and resends the decision until all participants acknowledge it (§7.4).

use itertools::Itertools;
use lightcone_kit::commit::{Decision, Vote};
use lightcone_kit::tree::TreeMap;
use lightcone_sim::given::EARLIER_CALL;
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::{Ctx, Rank};
use lightcone_sim::sorted::{Map, Set};

use super::messages::{Msg, Record, Timer, Txn};
use super::{COORDINATOR, TwoPhaseCommit, Variant, log};

#[doc(hidden)]
pub use crate::compat::two_phase_commit_coordinator::*;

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

/// Whether all participants have answered. `label` names the condition in the pseudocode.
fn have_all_answered(missing: &Set<NodeId>, label: &str, ctx: &mut Ctx<'_, TwoPhaseCommit>) -> bool {
    let all = ctx.server_count() - 1;
    ctx.check(label, missing.is_empty(), || format!("{} = {all}", all - missing.len()))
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
                Some(&decision) => ctx.send(op.client, Msg::Outcome { op, txn, decision }),
                None => ctx.note(|| format!("{COORDINATOR} is already running this call, as {txn}.")),
            }
            return;
        }
        let txn = Txn(ctx.stable().last_txn.0.saturating_add(1));
        ctx.rule("run");
        ctx.persist(|disk| disk.last_txn = txn);
        coordinator.by_op.insert(op, txn);
        coordinator.open.insert(txn, TxnPhase::Working { op, missing: self.participants() });
        ctx.rule("hand-out");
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
        ctx.rule("on-done");
        let Some(TxnPhase::Working { op, missing }) = coordinator.open.get_mut(&txn) else { return };
        missing.remove(&from);
        if have_all_answered(missing, "all-done", ctx) {
            let op = *op;
            self.request_votes(coordinator, op, txn, ctx);
        }
    }

    /// Phase one: logs start-2pc, then requests the votes.
    fn request_votes(
        &self,
        coordinator: &mut Coordinator,
        op: OpId,
        txn: Txn,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        ctx.note(|| format!("All work on {txn} is done. {COORDINATOR} logs start-2pc and asks for votes."));
        ctx.rule("start");
        log(Record::Start { txn, op }, ctx);
        coordinator.open.insert(txn, TxnPhase::Voting { op, missing: self.participants() });
        ctx.rule("request");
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
            ctx.rule("late-vote");
            return ctx.note(|| {
                format!("{from}'s {vote} comes too late: {COORDINATOR} no longer counts votes on {txn}.")
            });
        };
        match vote {
            Vote::No => {
                ctx.rule("veto");
                ctx.note(|| format!("{from} voted no, so {COORDINATOR} aborts {txn}."));
                self.decide(coordinator, txn, Decision::Abort, &|| format!("{from} voted no"), ctx);
            }
            Vote::Yes => {
                missing.remove(&from);
                if have_all_answered(missing, "all-yes", ctx) {
                    ctx.note(|| format!("All voted yes. {COORDINATOR} decides to commit {txn}."));
                    ctx.rule("commit");
                    self.decide(coordinator, txn, Decision::Commit, &|| "all voted yes".to_owned(), ctx);
                } else {
                    let all = ctx.server_count() - 1;
                    ctx.toward(("decision", txn, Decision::Commit), || {
                        format!(
                            "{txn} is not decided: {COORDINATOR} has {} of {all} votes",
                            all - missing.len()
                        )
                    });
                }
            }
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
        ctx.note(|| {
            format!(
                "{COORDINATOR} times out waiting for {}. Nobody can have committed {txn}, so it aborts.",
                missing.iter().join(", ")
            )
        });
        ctx.rule("give-up");
        let missing = missing.clone();
        let why = || match missing.len() {
            ..=3 => format!("no answer from {}", missing.iter().join(", ")),
            count => format!("no answer from {count} nodes"),
        };
        self.decide(coordinator, txn, Decision::Abort, &why, ctx);
    }

    /// Phase two: logs the decision, then announces it. `why` gives the reason for the story's heading.
    fn decide(
        &self,
        coordinator: &mut Coordinator,
        txn: Txn,
        decision: Decision,
        why: &dyn Fn() -> String,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        // Log the decision first. Otherwise a crash could lose a decision that participants have already carried out.
        if self.params.variant != Variant::DecisionNotForced {
            // If the transaction aborts before voting starts, no log record holds its call ID. Persist the ID here, or
            // a duplicate of the call could run again after a crash and commit.
            let unlogged = match coordinator.open.get(&txn) {
                Some(&TxnPhase::Working { op, .. }) => Some(op),
                _ => None,
            };
            ctx.rule("force");
            ctx.persist(|disk| {
                disk.dt_log.push_back(Record::Decided { txn, decision });
                if let Some(op) = unlogged {
                    disk.aborted_early.insert(op, txn);
                }
            });
        } else {
            ctx.note(|| format!("{COORDINATOR} announces the decision without writing it to disk."));
        }
        coordinator.decided.insert(txn, decision);
        let before =
            coordinator.open.insert(txn, TxnPhase::Telling { decision, missing: self.participants() });
        ctx.rule("announce");
        let announcement = Msg::Decision { txn, decision };
        let mut participants = self.participants().into_iter();
        if self.params.variant == Variant::DecisionNotForced {
            // Without a record, the decision outlasts a crash only in its first message.
            send_all(participants.next(), &announcement, ctx);
        }
        let rank = if decision == Decision::Commit { Rank::Step } else { Rank::Turn };
        ctx.headline(rank, ("decision", txn, decision), || {
            format!("{COORDINATOR} {decision}s {txn}: {}", why())
        });
        send_all(participants, &announcement, ctx);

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
        ctx.rule("on-ack");
        let Some(TxnPhase::Telling { decision, missing }) = coordinator.open.get_mut(&txn) else { return };
        let decision = *decision;
        missing.remove(&from);
        if !have_all_answered(missing, "all-acks", ctx) {
            return;
        }
        coordinator.open.remove(&txn);
        if self.params.variant == Variant::DecisionNotForced {
            ctx.rule("late-write");
            log(Record::Decided { txn, decision }, ctx);
        }
        ctx.note(|| {
            format!("All have acknowledged the decision to {decision} {txn}. {COORDINATOR} logs its end.")
        });
        ctx.rule("end");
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
        ctx.rule("resend");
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
                ctx.note(|| format!("{COORDINATOR} finds {decision} {txn} in its log, but no end. It sends the decision again."));
                ctx.rule("retell");
                self.on_acks_timeout(&mut coordinator, txn, ctx);
                ctx.headline(Rank::Turn, ("recovery", txn), || {
                    format!("{COORDINATOR} resends {decision} {txn}: from its log")
                });
            } else {
                ctx.note(|| {
                    format!("{COORDINATOR} finds start-2pc {txn} in its log, but no decision. So it aborts.")
                });
                ctx.rule("reabort");
                self.decide(
                    &mut coordinator,
                    txn,
                    Decision::Abort,
                    &|| "its log has no decision".to_owned(),
                    ctx,
                );
            }
        }
        coordinator
    }
}

impl Coordinator {
    /// Answers an uncertain participant. An unknown transaction was never committed, so the answer is abort.
    fn on_decision_request(&self, from: NodeId, txn: Txn, ctx: &mut Ctx<'_, TwoPhaseCommit>) {
        if let Some(&decision) = self.decided.get(&txn) {
            ctx.rule("tell");
            return ctx.send(from, Msg::Decision { txn, decision });
        }
        if self.open.contains_key(&txn) {
            ctx.rule("undecided");
            return ctx.note(|| format!("{COORDINATOR} has not decided {txn} yet, so {from} must wait."));
        }
        ctx.note(|| {
            format!("{COORDINATOR} has no record of {txn}, so it never committed it. It answers abort.")
        });
        ctx.rule("presume");
        ctx.send(from, Msg::Decision { txn, decision: Decision::Abort });
        ctx.headline(Rank::Turn, ("recovery", txn), || {
            format!("{COORDINATOR} presumes abort: it has no record of {txn}")
        });
    }
}
