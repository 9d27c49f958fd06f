//! The participant: does its work, votes, and carries out what is decided (§7.4).

use lightcone_building_blocks::commit::{Decision, Vote};
use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, LocalNs, NodeId};

use super::facts::{Objection, ParticipantFact as Fact};
use super::messages::{Msg, Record, Timer, Txn};
use super::{COORDINATOR, TwoPhaseCommit, Variant, log};

/// Each transaction is in at most one of the three maps.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Participant {
    /// Transactions whose work is done but not voted on. True means that the vote will be no.
    pub working: Map<Txn, bool>,
    /// Transactions with a yes vote but no known decision.
    pub uncertain: Map<Txn, Uncertain>,
    pub decided: TreeMap<Txn, Decision>,
}

/// A transaction in its uncertainty window: the participant can neither commit nor abort, and holds its locks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Uncertain {
    /// The local time of the yes vote, or of the last restart.
    pub since: LocalNs,
    /// The number of times that the participant has asked for the decision. Above 0, it counts as blocked.
    pub asked: u32,
}

impl Participant {
    /// Whether this participant has neither voted nor decided, and so may still abort on its own.
    fn has_not_voted(&self, txn: Txn) -> bool {
        !self.uncertain.contains_key(&txn) && !self.decided.contains_key(&txn)
    }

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
    pub(super) fn participant_hears(
        &self,
        participant: &mut Participant,
        from: NodeId,
        msg: &Msg,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        match *msg {
            Msg::Work { txn, breaks_a_rule } if self.params.phases => {
                if participant.has_not_voted(txn) {
                    participant.working.insert(txn, breaks_a_rule);
                }
                self.on_vote_request(participant, txn, ctx);
            }
            Msg::Work { txn, breaks_a_rule } => self.on_work(participant, txn, breaks_a_rule, ctx),
            Msg::VoteRequest { txn } => self.on_vote_request(participant, txn, ctx),
            Msg::Decision { txn, decision } => on_decision(participant, from, txn, decision, ctx),
            Msg::DecisionRequest { txn } => on_decision_request(participant, from, txn, ctx),
            Msg::Run { .. } | Msg::Done { .. } | Msg::Vote { .. } | Msg::Ack { .. } | Msg::Outcome { .. } => {
            }
        }
    }

    /// Does this participant's share of the work. Nothing is persisted, so a crash undoes it.
    fn on_work(
        &self,
        participant: &mut Participant,
        txn: Txn,
        breaks_a_rule: bool,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        if !participant.has_not_voted(txn) {
            return; // A late or duplicate message.
        }
        ctx.report(Fact::Works);
        participant.working.insert(txn, breaks_a_rule);
        ctx.send(COORDINATOR, Msg::Done { txn });
        ctx.set_timer_after(Timer::VoteRequest(txn), self.params.vote_request_timeout);
    }

    fn on_vote_request(&self, participant: &mut Participant, txn: Txn, ctx: &mut Ctx<'_, TwoPhaseCommit>) {
        if let Some(&decision) = participant.decided.get(&txn) {
            let vote = if decision == Decision::Commit { Vote::Yes } else { Vote::No };
            ctx.report(Fact::VotesAsDecided { txn, decision, vote });
            return ctx.send(COORDINATOR, Msg::Vote { txn, vote });
        }
        if participant.uncertain.contains_key(&txn) {
            ctx.report(Fact::RepeatsYes);
            return ctx.send(COORDINATOR, Msg::Vote { txn, vote: Vote::Yes });
        }
        let by_chance = ctx.happens(self.params.no_vote_ppm);
        let objection = match participant.working.get(&txn) {
            None => Some(Objection::WorkIsLost),
            Some(true) => Some(Objection::BreaksARule),
            Some(false) if by_chance => Some(Objection::Chance),
            Some(false) => None,
        };
        match objection {
            Some(objection) => vote_no(participant, txn, objection, ctx),
            None => self.vote_yes(participant, txn, ctx),
        }
    }

    fn vote_yes(&self, participant: &mut Participant, txn: Txn, ctx: &mut Ctx<'_, TwoPhaseCommit>) {
        ctx.report(Fact::VotesYes { txn, variant: self.params.variant, shows_phases: self.params.phases });
        // Log the vote first. Otherwise a crash would lose both the vote and the work.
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

    /// No vote request arrived in time. The participant has not voted, so it may abort.
    pub(super) fn on_vote_request_timeout(
        &self,
        participant: &mut Participant,
        txn: Txn,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        if participant.working.contains_key(&txn) {
            ctx.report(Fact::AbortsUnasked { txn });
            participant.decide(txn, Decision::Abort, ctx);
        }
    }

    /// No decision arrived in time. The participant is blocked, and can only ask for it.
    pub(super) fn on_decision_timeout(
        &self,
        participant: &mut Participant,
        txn: Txn,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        let Some(uncertain) = participant.uncertain.get_mut(&txn) else { return };
        // This variant is unsafe: the others may have committed.
        if self.params.variant == Variant::DecideAlone {
            ctx.report(Fact::AbortsUncertain { txn });
            return participant.decide(txn, Decision::Abort, ctx);
        }
        uncertain.asked = uncertain.asked.saturating_add(1);
        ctx.report(Fact::IsBlocked { txn });
        self.ask(txn, ctx);
    }

    /// The termination protocol: asks the coordinator for the decision and, with `cooperative`, the other participants
    /// too.
    fn ask(&self, txn: Txn, ctx: &mut Ctx<'_, TwoPhaseCommit>) {
        let cooperative = self.params.cooperative;
        for node in ctx.peers().filter(|&node| node == COORDINATOR || cooperative) {
            ctx.send(node, Msg::DecisionRequest { txn });
        }
        self.wait_for_decision(txn, ctx);
    }

    /// Rebuilds the state from the log at boot, and asks for the decision on each uncertain transaction.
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
        if ctx.is_first_step() {
            self.resume_participant(&mut participant, ctx);
            return participant;
        }

        if participant.uncertain.is_empty() {
            ctx.report(Fact::RestartsFree);
        }
        for &txn in participant.uncertain.keys() {
            ctx.report(Fact::FindsOnlyYes { txn });
            self.ask(txn, ctx);
        }
        participant
    }
}

/// Votes no and aborts at once, since a single no rules out a commit.
fn vote_no(participant: &mut Participant, txn: Txn, objection: Objection, ctx: &mut Ctx<'_, TwoPhaseCommit>) {
    ctx.report(Fact::VotesNo { txn, objection });
    participant.decide(txn, Decision::Abort, ctx);
    ctx.send(COORDINATOR, Msg::Vote { txn, vote: Vote::No });
}

/// Applies a decision from the coordinator or another participant. The acknowledgement always goes to the coordinator.
fn on_decision(
    participant: &mut Participant,
    from: NodeId,
    txn: Txn,
    decision: Decision,
    ctx: &mut Ctx<'_, TwoPhaseCommit>,
) {
    if let Some(&Uncertain { asked, .. }) = participant.uncertain.get(&txn) {
        ctx.report(Fact::Obeys { from, txn, decision, was_blocked: asked > 0 });
        participant.decide(txn, decision, ctx);
    } else if participant.has_not_voted(txn) {
        // A commit implies an earlier yes vote. If one arrives here, the vote and the work are lost.
        ctx.report(Fact::AbortsWithoutVote { txn, told: decision });
        participant.decide(txn, Decision::Abort, ctx);
    }
    ctx.report(Fact::Acknowledges);
    ctx.send(COORDINATOR, Msg::Ack { txn });
}

/// Cooperative termination: sends the decision to a blocked peer, if it is known. A participant that has not voted
/// aborts, and sends that decision.
fn on_decision_request(
    participant: &mut Participant,
    from: NodeId,
    txn: Txn,
    ctx: &mut Ctx<'_, TwoPhaseCommit>,
) {
    if participant.uncertain.contains_key(&txn) {
        return ctx.report(Fact::CannotHelp { from, txn });
    }
    if participant.has_not_voted(txn) {
        ctx.report(Fact::AbortsWhenAsked { from, txn });
        participant.decide(txn, Decision::Abort, ctx);
    }
    if let Some(&decision) = participant.decided.get(&txn) {
        ctx.report(Fact::SharesDecision);
        ctx.send(from, Msg::Decision { txn, decision });
    }
}
