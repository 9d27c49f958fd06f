//! What the handlers report, and for each fact its lines of `rules.txt`, its sentence and its heading.

use lightcone_building_blocks::commit::{Decision, Vote};
use lightcone_building_blocks::words;
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{self, Count, Fact, Phrase};
use lightcone_sim::sorted::Set;

use super::messages::Txn;
use super::{TwoPhaseCommit, Variant};
use crate::phases;

type Teller<'a> = fact::Teller<'a, TwoPhaseCommit>;

pub(super) enum CoordinatorFact<'a> {
    StartsAsGiven { txn: Txn, decision: Option<Decision> },
    IsRunningCall { txn: Txn },
    RepeatsOutcome { txn: Txn, decision: Decision },
    HandsOutWork,
    BeginsWithVotes { txn: Txn },
    IgnoresDone,
    LacksWork { missing: usize },
    RequestsVotes { txn: Txn },
    IgnoresVote { from: NodeId, txn: Txn, vote: Vote },
    LacksVotes { txn: Txn, missing: &'a Set<NodeId> },
    Decides { protocol: &'a TwoPhaseCommit, txn: Txn, grounds: Grounds<'a> },
    IgnoresAck,
    LacksAcks { missing: usize },
    Ends { txn: Txn, decision: Decision, variant: Variant },
    Resends,
    FindsDecision { txn: Txn, decision: Decision },
    TellsDecision,
    IsUndecided { from: NodeId, txn: Txn },
    PresumesAbort { txn: Txn },
}

/// The reason for the coordinator's decision.
#[derive(Clone, Copy)]
pub(super) enum Grounds<'a> {
    AllVotedYes,
    VotedNo(NodeId),
    NoAnswerFrom(&'a Set<NodeId>),
    NoDecisionInLog,
}

impl Fact<TwoPhaseCommit> for CoordinatorFact<'_> {
    fn tell(self, to: &mut Teller<'_>) {
        let me = to.me();
        match self {
            Self::StartsAsGiven { txn, decision } => to.decision(|| match decision {
                Some(decision) => {
                    format!("{me} starts with {decision} {txn} in its log, and waits for acknowledgements.")
                }
                None => format!("{me} starts with start-2pc {txn} in its log, and waits for the votes."),
            }),
            Self::IsRunningCall { txn } => {
                to.decision(|| format!("{me} is already running this call, as {txn}."))
            }
            Self::RepeatsOutcome { txn, decision } => to.decision(|| {
                format!("{me} has run this call before, as {txn}: it repeats its decision to {decision}.")
            }),
            Self::HandsOutWork => _ = to.line("run").after_effects(1).line("hand-out"),
            Self::BeginsWithVotes { txn } => {
                to.line("run").after_effects(1).line("start").after_effects(1).line("request");
                to.decision(|| {
                    format!("{me} begins phase 1 of {txn}: it logs start-2pc and asks for votes.")
                });
            }
            Self::IgnoresDone => _ = to.line("on-done"),
            Self::LacksWork { missing } => all_answered(to.line("on-done"), "all-done", missing),
            Self::RequestsVotes { txn } => {
                all_answered(to.line("on-done"), "all-done", 0);
                to.line("start").after_effects(1).line("request");
                to.decision(|| format!("All work on {txn} is done. {me} logs start-2pc and asks for votes."));
            }
            Self::IgnoresVote { from, txn, vote } => to.line("late-vote").decision(|| {
                format!("{from}'s {vote} comes too late: {me} no longer counts votes on {txn}.")
            }),
            Self::LacksVotes { txn, missing } => {
                let all = participants(to).count();
                let voters = participants(to);
                let count = || Count::all_but(voters, missing.iter().copied());
                all_answered(to, "all-yes", missing.len());
                to.count(("decision", txn), count, || {
                    Phrase::new(me, "has", format!("not decided {txn}"))
                        .because(format!("it has {} of {all} votes", all - missing.len()))
                });
            }
            Self::Decides { protocol, txn, grounds } => decides(to, protocol, txn, grounds),
            Self::IgnoresAck => _ = to.line("on-ack"),
            Self::LacksAcks { missing } => all_answered(to.line("on-ack"), "all-acks", missing),
            Self::Ends { txn, decision, variant } => {
                all_answered(to.line("on-ack"), "all-acks", 0);
                if variant == Variant::DecisionNotForced {
                    to.line("late-write").after_effects(1);
                }
                to.line("end");
                to.decision(|| {
                    format!("All have acknowledged the decision to {decision} {txn}. {me} logs its end.")
                });
            }
            Self::Resends => _ = to.line("resend"),
            Self::FindsDecision { txn, decision } => {
                to.line("retell").decision(|| {
                    format!(
                        "{me} finds {decision} {txn} in its log, but no end. It sends the decision again."
                    )
                });
                to.after_effects(1).outcome(Rank::Turn, ("recovery", txn), || {
                    Phrase::new(me, "resends", format!("{decision} {txn}")).continued("from its log")
                });
            }
            Self::TellsDecision => _ = to.line("tell"),
            Self::IsUndecided { from, txn } => {
                to.line("undecided")
                    .decision(|| format!("{me} has not decided {txn} yet, so {from} must wait."));
            }
            Self::PresumesAbort { txn } => {
                to.line("presume");
                to.decision(|| format!("{me} has no record of {txn}, so it presumes abort."));
                to.after_effects(1).outcome(Rank::Turn, ("recovery", txn), || {
                    Phrase::new(me, "presumes", "abort").because(format!("it has no record of {txn}"))
                });
            }
        }
    }
}

fn participants(to: &Teller<'_>) -> impl Iterator<Item = NodeId> + use<> {
    to.servers().skip(1)
}

/// Shows the condition that all participants have answered.
fn all_answered(to: &mut Teller<'_>, label: &str, missing: usize) {
    let all = participants(to).count();
    to.condition(label, missing == 0, || format!("{} = {all}", all - missing));
}

fn decides(to: &mut Teller<'_>, protocol: &TwoPhaseCommit, txn: Txn, grounds: Grounds<'_>) {
    let me = to.me();
    match grounds {
        Grounds::AllVotedYes => {
            all_answered(to, "all-yes", 0);
            to.line("commit").decision(|| format!("All voted yes. {me} decides to commit {txn}."));
        }
        Grounds::VotedNo(voter) => {
            to.line("veto").decision(|| format!("{voter} voted no, so {me} aborts {txn}."))
        }
        Grounds::NoAnswerFrom(missing) => to.line("give-up").decision(|| {
            let missing = words::servers(missing);
            format!("{me} times out waiting for {missing}, and aborts {txn}.")
        }),
        Grounds::NoDecisionInLog => {
            to.line("reabort");
            to.decision(|| format!("{me} finds start-2pc {txn} in its log, but no decision. So it aborts."));
        }
    }

    if protocol.params.variant == Variant::DecisionNotForced {
        // Without a record, the decision outlasts a crash only in its first message.
        to.line("announce").after_effects(1);
        to.decision(|| format!("{me} announces the decision without writing it to disk."));
    } else {
        to.line("force").after_effects(1).line("announce");
    }

    let rank = if matches!(grounds, Grounds::AllVotedYes) { Rank::Step } else { Rank::Turn };
    let object = || phases::txn_in(txn, protocol.params.phases.then_some(2));
    let aborts = || Phrase::new(me, "aborts", object());
    to.outcome(rank, ("decision", txn), || match grounds {
        Grounds::AllVotedYes => Phrase::new(me, "commits", object()).because("all voted yes"),
        Grounds::VotedNo(voter) => aborts().because(format!("{voter} voted no")),
        Grounds::NoAnswerFrom(missing) => {
            aborts().because(format!("no answer from {}", words::servers(missing)))
        }
        Grounds::NoDecisionInLog => aborts().because("its log has no decision"),
    });
}

pub(super) enum ParticipantFact {
    StartsUncertain { txn: Txn },
    Works,
    VotesAsDecided { txn: Txn, decision: Decision, vote: Vote },
    RepeatsYes,
    VotesYes { txn: Txn, variant: Variant, shows_phases: bool },
    VotesNo { txn: Txn, objection: Objection },
    AbortsUnasked { txn: Txn },
    AbortsUncertain { txn: Txn },
    IsBlocked { txn: Txn },
    FindsOnlyYes { txn: Txn },
    RestartsFree,
    Obeys { from: NodeId, txn: Txn, decision: Decision, was_blocked: bool },
    AbortsWithoutVote { txn: Txn, told: Decision },
    Acknowledges,
    CannotHelp { from: NodeId, txn: Txn },
    AbortsWhenAsked { from: NodeId, txn: Txn },
    SharesDecision,
}

#[derive(Clone, Copy)]
pub(super) enum Objection {
    WorkIsLost,
    BreaksARule,
    Chance,
}

impl Fact<TwoPhaseCommit> for ParticipantFact {
    fn tell(self, to: &mut Teller<'_>) {
        let me = to.me();
        match self {
            Self::StartsUncertain { txn } => to.decision(|| {
                format!("{me} starts with yes {txn} in its log. It is uncertain until it hears the decision.")
            }),
            Self::Works => _ = to.line("work"),
            Self::VotesAsDecided { txn, decision, vote } => to.line("same-vote").decision(|| {
                format!("{me} already knows the decision to {decision} {txn}, and votes {vote}.")
            }),
            Self::RepeatsYes => _ = to.line("same-vote"),
            Self::VotesYes { txn, variant, shows_phases } => votes_yes(to, txn, variant, shows_phases),
            Self::VotesNo { txn, objection } => {
                let why = match objection {
                    Objection::WorkIsLost => "its work is lost",
                    Objection::BreaksARule => "its work breaks a rule",
                    Objection::Chance => "it cannot promise to commit",
                };
                to.condition("can-commit", false, || format!("“{me} can commit {txn}”")).line("no");
                to.decision(|| format!("{me} votes no on {txn}: {why}. It aborts at once."));
            }
            Self::AbortsUnasked { txn } => {
                to.line("unasked").decision(|| {
                    format!(
                        "{me} gets no vote request for {txn}. It has not voted yes, so it is free to abort."
                    )
                });
                aborts_alone(to, txn, ["no vote request came"; 2]);
            }
            Self::AbortsUncertain { txn } => {
                to.line("alone");
                to.decision(|| {
                    format!("{me} times out waiting for the decision, and aborts {txn} on its own.")
                });
                aborts_alone(to, txn, ["although it voted yes", "although they voted yes"]);
            }
            Self::IsBlocked { txn } => {
                to.line("blocked").decision(|| {
                    format!("{me} is blocked: it voted yes on {txn} and knows no decision. It keeps its locks and asks.")
                });
                is_blocked(to, txn, ["it knows no decision", "they know no decision"]);
            }
            Self::FindsOnlyYes { txn } => {
                to.line("reask")
                    .decision(|| format!("{me} finds yes {txn} in its log, but no decision. It must ask."));
                is_blocked(to, txn, ["its log has only a yes", "their logs have only a yes"]);
            }
            Self::RestartsFree => to.decision(|| {
                format!("{me} finds no open yes vote in its log, so it asks nobody, and gives up any unfinished work.")
            }),
            Self::Obeys { from, txn, decision, was_blocked } => {
                to.line("obey").decision(|| {
                    format!("{me} learns the decision from {from}: it {decision}s {txn}, and releases its locks.")
                });
                if was_blocked {
                to.after_effects(1).outcome(Rank::Turn, ("unblocked", txn), || {
                    Phrase::new(me, &format!("{decision}s"), txn).continued(format!("on word from {from}"))
                });
                }
            }
            Self::AbortsWithoutVote { told: Decision::Abort, .. } => _ = to.line("unvoted"),
            Self::AbortsWithoutVote { txn, told: Decision::Commit } => {
                to.line("unvoted");
                to.decision(|| format!("{me} is told to commit {txn}, but has lost its vote and its work."));
                aborts_alone(to, txn, ["it has lost its vote", "they have lost their votes"]);
            }
            Self::Acknowledges => _ = to.line("ack"),
            Self::CannotHelp { from, txn } => {
                to.line("helpless")
                    .decision(|| format!("{me} is as uncertain about {txn} as {from}, and cannot help."));
            }
            Self::AbortsWhenAsked { from, txn } => {
                to.line("free");
                to.decision(|| {
                    format!("{me} has no record of a yes vote on {txn}. It aborts, which frees {from}.")
                });
                aborts_alone(to, txn, ["its log has no yes", "their logs have no yes"]);
            }
            Self::SharesDecision => _ = to.line("share"),
        }
    }
}

fn votes_yes(to: &mut Teller<'_>, txn: Txn, variant: Variant, shows_phases: bool) {
    let me = to.me();
    to.condition("can-commit", true, || format!("“{me} can commit {txn}”")).decision(|| {
        let then = match variant {
            Variant::DecideAlone => "It is uncertain, but will abort on its own after a timeout",
            Variant::VoteNotPersisted => "Any restart will lose this vote",
            _ => "It is uncertain: it may neither commit nor abort on its own",
        };
        format!("{me} votes yes on {txn}. {then}.")
    });

    if variant != Variant::VoteNotPersisted {
        to.line("log-yes").after_effects(1);
    }
    to.line("yes").after_effects(1).outcome(Rank::Step, ("yes", txn), || {
        Phrase::new(me, "votes", phases::vote("yes", txn, shows_phases))
            .continued("and keeps its locks")
            .or_they("and keep their locks")
    });
}

fn aborts_alone(to: &mut Teller<'_>, txn: Txn, [reason, plural]: [&str; 2]) {
    let me = to.me();
    to.after_effects(1).outcome(Rank::Turn, ("alone", txn), || {
        Phrase::new(me, "aborts", format!("{txn} alone")).because(reason).or_they(plural)
    });
}

fn is_blocked(to: &mut Teller<'_>, txn: Txn, [reason, plural]: [&str; 2]) {
    let me = to.me();
    to.after_effects(1).outcome(Rank::Turn, ("blocked", txn), || {
        Phrase::new(me, "is", format!("blocked on {txn}")).because(reason).or_they(plural)
    });
}
