//! The participant: does its work, votes, and carries out what is decided (§7.4).

use lightcone_kit::commit::{Decision, Vote};
use lightcone_kit::tree::TreeMap;
use lightcone_sim::ids::NodeId;
use lightcone_sim::protocol::Ctx;
use lightcone_sim::sorted::Map;
use lightcone_sim::time::LocalNs;

use super::messages::{Msg, Record, Timer, Txn};
use super::{COORDINATOR, TwoPhaseCommit, Variant, log};

/// A participant's memory. A transaction is in at most one of these.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Participant {
    /// Work that was done and can still be undone; whether it breaks a rule.
    pub working: Map<Txn, bool>,
    /// Voted yes, and knows no decision.
    pub uncertain: Map<Txn, Uncertain>,
    /// What was decided.
    pub decided: TreeMap<Txn, Decision>,
}

/// The uncertainty window: neither to commit nor to abort is safe, and locks are held.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Uncertain {
    /// Since when, by its own clock.
    pub since: LocalNs,
    /// How often it has asked in vain: once it has to, it is blocked.
    pub asked: u32,
}

impl Participant {
    /// Whether it still could abort by itself, for it has not voted yes.
    fn has_not_voted(&self, txn: Txn) -> bool {
        !self.uncertain.contains_key(&txn) && !self.decided.contains_key(&txn)
    }

    /// Writes what was decided, and is done with the transaction.
    fn decide(&mut self, txn: Txn, decision: Decision, ctx: &mut Ctx<'_, TwoPhaseCommit>) {
        log(Record::Decided { txn, decision }, ctx);
        self.decided.insert(txn, decision);
        if self.working.remove(&txn).is_some() {
            ctx.cancel(Timer::VoteRequest(txn));
        }
        if self.uncertain.remove(&txn).is_some() {
            ctx.cancel(Timer::Decision(txn));
        }
    }
}

impl TwoPhaseCommit {
    /// What a participant does on each message.
    pub(super) fn participant_hears(
        &self,
        participant: &mut Participant,
        from: NodeId,
        msg: &Msg,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        match *msg {
            Msg::Work { txn, breaks_a_rule } => self.on_work(participant, txn, breaks_a_rule, ctx),
            Msg::VoteRequest { txn } => self.on_vote_request(participant, txn, ctx),
            Msg::Decision { txn, decision } => on_decision(participant, txn, decision, ctx),
            Msg::DecisionRequest { txn } => on_decision_request(participant, from, txn, ctx),
            Msg::Run { .. } | Msg::Done { .. } | Msg::Vote { .. } | Msg::Ack { .. } | Msg::Outcome { .. } => {
            }
        }
    }

    /// The transaction's part here. Nothing of it is on disk: a crash undoes it.
    fn on_work(
        &self,
        participant: &mut Participant,
        txn: Txn,
        breaks_a_rule: bool,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        if !participant.has_not_voted(txn) {
            return; // It comes late, or for the second time.
        }
        participant.working.insert(txn, breaks_a_rule);
        ctx.send(COORDINATOR, Msg::Done { txn });
        ctx.set_timer_after(Timer::VoteRequest(txn), self.params.vote_request_timeout);
    }

    /// Can this participant commit?
    fn on_vote_request(&self, participant: &mut Participant, txn: Txn, ctx: &mut Ctx<'_, TwoPhaseCommit>) {
        if let Some(&decision) = participant.decided.get(&txn) {
            let vote = if decision == Decision::Commit { Vote::Yes } else { Vote::No };
            let me = ctx.me();
            ctx.note(|| format!("{me} already knows the decision to {decision} {txn}, and votes {vote}."));
            return ctx.send(COORDINATOR, Msg::Vote { txn, vote });
        }
        if participant.uncertain.contains_key(&txn) {
            return ctx.send(COORDINATOR, Msg::Vote { txn, vote: Vote::Yes });
        }
        let by_chance = ctx.happens(self.params.no_vote_ppm);
        let objection = match participant.working.get(&txn) {
            None => Some("its work is lost"),
            Some(true) => Some("its work breaks a rule"),
            Some(false) if by_chance => Some("it cannot promise to commit"),
            Some(false) => None,
        };
        match objection {
            Some(why) => vote_no(participant, txn, why, ctx),
            None => self.vote_yes(participant, txn, ctx),
        }
    }

    /// YES: from here on this participant is uncertain. It can give its word only for what is on its disk.
    fn vote_yes(&self, participant: &mut Participant, txn: Txn, ctx: &mut Ctx<'_, TwoPhaseCommit>) {
        let me = ctx.me();
        ctx.note(|| {
            format!("{me} votes yes on {txn}. It is uncertain: it may neither commit nor abort on its own.")
        });
        // Broken: a crash makes the participant forget its word and its work.
        if self.params.variant != Variant::VoteNotPersisted {
            log(Record::Yes { txn }, ctx);
        }
        participant.working.remove(&txn);
        participant.uncertain.insert(txn, Uncertain { since: ctx.now(), asked: 0 });
        ctx.send(COORDINATOR, Msg::Vote { txn, vote: Vote::Yes });
        ctx.cancel(Timer::VoteRequest(txn));
        self.wait_for_decision(txn, ctx);
    }

    fn wait_for_decision(&self, txn: Txn, ctx: &mut Ctx<'_, TwoPhaseCommit>) {
        ctx.set_timer_after(Timer::Decision(txn), self.params.decision_timeout);
    }

    /// Nobody asked for a vote in time. Not having voted, it is free to abort.
    pub(super) fn on_vote_request_timeout(
        &self,
        participant: &mut Participant,
        txn: Txn,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        if participant.working.contains_key(&txn) {
            let me = ctx.me();
            ctx.note(|| {
                format!("{me} gets no vote request for {txn}. It has not voted yes, so it is free to abort.")
            });
            participant.decide(txn, Decision::Abort, ctx);
        }
    }

    /// No decision in time: this participant is blocked. All it can do is to ask.
    pub(super) fn on_decision_timeout(
        &self,
        participant: &mut Participant,
        txn: Txn,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        let Some(uncertain) = participant.uncertain.get_mut(&txn) else { return };
        // Broken: everybody else may have committed.
        if self.params.variant == Variant::DecideAlone {
            let me = ctx.me();
            ctx.note(|| format!("{me} times out waiting for the decision, and aborts {txn} on its own."));
            return participant.decide(txn, Decision::Abort, ctx);
        }
        uncertain.asked = uncertain.asked.saturating_add(1);
        let me = ctx.me();
        ctx.note(|| {
            format!(
                "{me} is blocked: it voted yes on {txn} and knows no decision. It keeps its locks and asks."
            )
        });
        self.ask(txn, ctx);
    }

    /// The termination protocol: ask the coordinator; the cooperative one: and all the others.
    fn ask(&self, txn: Txn, ctx: &mut Ctx<'_, TwoPhaseCommit>) {
        let cooperative = self.params.cooperative;
        for node in ctx.peers().filter(|&node| node == COORDINATOR || cooperative) {
            ctx.send(node, Msg::DecisionRequest { txn });
        }
        self.wait_for_decision(txn, ctx);
    }

    /// Reads the log after a crash, or an empty one at the beginning.
    pub(super) fn recover_participant(&self, ctx: &mut Ctx<'_, TwoPhaseCommit>) -> Participant {
        let mut participant = Participant::default();
        for &record in &ctx.stable().dt_log.clone() {
            match record {
                Record::Yes { txn } => {
                    participant.uncertain.insert(txn, Uncertain { since: ctx.now(), asked: 1 });
                }
                Record::Decided { txn, decision } => {
                    participant.uncertain.remove(&txn);
                    participant.decided.insert(txn, decision);
                }
                Record::Start { .. } | Record::End { .. } => {}
            }
        }
        for &txn in participant.uncertain.keys() {
            let me = ctx.me();
            ctx.note(|| format!("{me} finds yes {txn} in its log, but no decision. It must ask."));
            self.ask(txn, ctx);
        }
        participant
    }
}

/// NO: that settles it, so this participant aborts without waiting for anyone.
fn vote_no(participant: &mut Participant, txn: Txn, why: &str, ctx: &mut Ctx<'_, TwoPhaseCommit>) {
    let me = ctx.me();
    ctx.note(|| format!("{me} votes no on {txn}: {why}. It aborts at once."));
    participant.decide(txn, Decision::Abort, ctx);
    ctx.send(COORDINATOR, Msg::Vote { txn, vote: Vote::No });
}

/// The decision, from the coordinator or from another participant. The coordinator hears in any case that it came.
fn on_decision(
    participant: &mut Participant,
    txn: Txn,
    decision: Decision,
    ctx: &mut Ctx<'_, TwoPhaseCommit>,
) {
    if participant.uncertain.contains_key(&txn) {
        participant.decide(txn, decision, ctx);
    } else if participant.has_not_voted(txn) {
        if decision == Decision::Commit {
            // Never said yes, and yet it is to commit: its disk has lost the vote, and the work with it.
            let me = ctx.me();
            ctx.note(|| format!("{me} is told to commit {txn}, but has lost its vote and its work."));
        }
        participant.decide(txn, Decision::Abort, ctx);
    }
    ctx.send(COORDINATOR, Msg::Ack { txn });
}

/// Another participant is blocked and asks. Who knows, tells; who has not voted, aborts for all.
fn on_decision_request(
    participant: &mut Participant,
    from: NodeId,
    txn: Txn,
    ctx: &mut Ctx<'_, TwoPhaseCommit>,
) {
    if participant.uncertain.contains_key(&txn) {
        let me = ctx.me();
        return ctx.note(|| format!("{me} is as uncertain about {txn} as {from}, and cannot help."));
    }
    if participant.has_not_voted(txn) {
        let me = ctx.me();
        ctx.note(|| format!("{me} has not voted yes on {txn}, so nobody has committed it. {me} aborts, which frees {from}."));
        participant.decide(txn, Decision::Abort, ctx);
    }
    if let Some(&decision) = participant.decided.get(&txn) {
        ctx.send(from, Msg::Decision { txn, decision });
    }
}
