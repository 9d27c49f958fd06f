//! The facts of snapshots, and of the extensions from Ongaro's dissertation. The card leaves their rules out.

use lightcone_building_blocks::replicated::{Config, Index, Term};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Fact, Phrase};
use lightcone_sim::sorted::Set;

use super::{Teller, count, share, steps_down};
use crate::raft::messages::RequestVote;
use crate::raft::{Raft, Variant};

pub(crate) enum ExtensionFact<'a> {
    LacksQuorum { answered: &'a Set<NodeId>, config: &'a Config },
    IgnoresCandidate { rpc: &'a RequestVote, is_leader: bool },

    AsksForPreVotes,
    CountsPreVotes { config: &'a Config, votes: &'a Set<NodeId>, has_won: bool },
    AnswersPreVote { rpc: &'a RequestVote, has_vote: bool, up_to_date: bool, variant: Variant },

    ReadsByLease { index: Index },
    BeginsRead { read_index: Index },
    AnswersReads { applied: Index, is_trusting: bool, variant: Variant },
    ConfirmsOldHeartbeat { sent_in: Term },

    PostponesChange { delay: Delay },
    ChangesMembers { config: &'a Config },
    IsRemoved,

    TakesSnapshot { index: Index, variant: Variant },
    SendsSnapshot { peer: NodeId, next: Index },
    InstallsSnapshot { from: NodeId, index: Index },

    HandsOver { target: NodeId, variant: Variant },
    TurnsClientAway,
    AbortsTransfer { target: NodeId },
    TakesOver { from: NodeId },
}

/// The reason why a membership change must wait.
#[derive(Clone, Copy)]
pub(crate) enum Delay {
    AlreadyUnderWay,
    LastChangeUncommitted,
    NoCommitInTerm,
}

impl Fact<Raft> for ExtensionFact<'_> {
    fn tell(self, to: &mut Teller<'_>) {
        let me = to.me();
        let term = to.disk().current_term;
        match self {
            Self::LacksQuorum { answered, config } => {
                to.decision(|| {
                    let share = share(config, |voter| *voter == me || answered.contains(voter));
                    format!("{me} steps down: since its last check it counts only {share} servers (dissertation, §6.2).")
                });
                steps_down(to, || "no majority answers".to_owned());
            }
            Self::IgnoresCandidate { rpc: &RequestVote { candidate_id: from, term, .. }, is_leader } => {
                to.decision(|| match is_leader {
                    true => format!("{me} leads, and does not listen to {from} (dissertation, §4.2.3)."),
                    false => format!("{me} has heard a leader recently, and ignores {from} (dissertation, §4.2.3)."),
                });
                to.refusal(("election", from, term), || "a leader seems to be at work".to_owned());
            }

            Self::AsksForPreVotes => to.decision(|| {
                format!("{me}'s election timer fires: it first asks who would vote for it in term {} (dissertation, §9.6).", term.next())
            }),
            Self::CountsPreVotes { has_won: true, .. } => to.stops_waiting(("election", me, term.next())),
            Self::CountsPreVotes { config, votes, .. } => {
                let would_vote = |voter: &NodeId| votes.contains(voter);
                to.count(("election", me, term.next()), || count(config, would_vote), || {
                    Phrase::new(me, "begins", "no term").because(format!("it has {} pre-votes", share(config, would_vote)))
                });
            }
            Self::AnswersPreVote { rpc, has_vote, up_to_date, variant } => {
                let RequestVote { term, candidate_id: candidate, .. } = rpc;
                to.decision(|| match (has_vote, up_to_date) {
                    (true, true) if variant == Variant::PreVoteBeginsTerm => {
                        format!("{me} would vote for {candidate} in term {term}, which it has entered already.")
                    }
                    (true, true) => {
                        format!("{me} would vote for {candidate} in term {term}. This binds it to nothing (dissertation, §9.6).")
                    }
                    (false, _) => {
                        format!("{me} would not vote for {candidate}: it has no vote to give in term {term}.")
                    }
                    (true, false) => {
                        format!("{me} would not vote for {candidate}: its own log is more up to date (Raft paper, §5.4.1).")
                    }
                });
                if !(has_vote && up_to_date) {
                    to.refusal(("election", *candidate, *term), || match has_vote {
                        true => format!("{candidate}'s log is behind"),
                        false => format!("term {term} has begun"),
                    });
                }
            }

            Self::ReadsByLease { index } => to.line("request").decision(|| {
                format!(
                    "{me}'s lease holds by its own clock: it answers by itself, from its log up to {index} \
                     (dissertation, §6.4.1)."
                )
            }),
            Self::BeginsRead { read_index } => to.line("request").decision(|| {
                format!(
                    "{me} notes that the log is committed up to {read_index}, and asks the others whether it still \
                     leads (dissertation, §6.4)."
                )
            }),
            Self::AnswersReads { applied, is_trusting, variant } => to.decision(|| {
                let answers = format!("answers from its log up to {applied}");
                match variant {
                    _ if is_trusting => format!("{me} assumes that it still leads, and {answers}."),
                    Variant::CountOldHeartbeats => format!("{me} counts answers to heartbeats of any term: it {answers}."),
                    _ => format!("Most servers confirm that {me} led when the read came: it {answers} (dissertation, §6.4)."),
                }
            }),
            Self::ConfirmsOldHeartbeat { sent_in } => {
                to.decision(|| format!("{me} confirms a heartbeat of term {sent_in}, although it is in term {term}."));
                to.outcome(Rank::Turn, ("old heartbeat", sent_in), || {
                    Phrase::new(me, "confirms", "a heartbeat").continued(format!("of the old term {sent_in}"))
                });
            }

            Self::PostponesChange { delay } => postpones_change(to, delay),
            Self::ChangesMembers { config } => to.decision(|| {
                let agree = if config.is_joint() { ": majorities of both have to agree (dissertation, §4.3)" } else { "" };
                format!("From this entry on, the servers are {config}{agree}.")
            }),
            Self::IsRemoved => {
                to.decision(|| format!("{me} is removed, and that is committed: it leads no more (dissertation, §4.2.2)."));
                steps_down(to, || "it is no longer a voter".to_owned());
            }

            Self::TakesSnapshot { index, variant } => {
                let omits_sessions = variant == Variant::SnapshotWithoutSessions;
                to.decision(|| {
                    let omitted = if omits_sessions { " without the sessions" } else { "" };
                    format!("{me} saves its state up to entry {index}{omitted}, and discards its log up to there (Raft paper, §7).")
                });
                if omits_sessions {
                    to.after_effects(1).outcome(Rank::Step, ("own snapshot", index), || {
                        Phrase::new(me, "takes", "a snapshot").continued("without the sessions")
                    });
                }
            }
            Self::SendsSnapshot { peer, next } => to.decision(|| {
                format!(
                    "{peer} needs entries that {me} has discarded: its log begins at {next}. It sends its \
                     snapshot (Raft paper, §7)."
                )
            }),
            Self::InstallsSnapshot { from, index } => {
                to.decision(|| format!("{me} takes over the state up to entry {index} from {from}'s snapshot (Raft paper, §7)."));
                to.outcome(Rank::Step, ("snapshot", index), || {
                    Phrase::new(me, "installs", "a snapshot").because(format!("from {from}, up to entry {index}"))
                });
            }

            Self::HandsOver { target, variant: Variant::ServeWhileTransferring } => {
                to.decision(|| format!("{me} hands over to {target}, but still takes requests."));
                to.outcome(Rank::Turn, ("transfer", term), || {
                    Phrase::new(me, "hands", format!("over to {target}")).continued("but keeps serving").singular()
                });
            }
            Self::HandsOver { target, .. } => {
                to.decision(|| format!("{me} hands over to {target}, and takes no more requests (dissertation, §3.10)."));
            }
            Self::TurnsClientAway => _ = to.line("request"),
            Self::AbortsTransfer { target } => {
                to.decision(|| format!("{me} has not heard that {target} has taken over, so it leads on (dissertation, §3.10)."));
            }
            Self::TakesOver { from } => to.decision(|| format!("{from} asks {me} to take over (dissertation, §3.10).")),
        }
    }
}

fn postpones_change(to: &mut Teller<'_>, delay: Delay) {
    let me = to.me();
    let term = to.disk().current_term;

    to.decision(|| {
        let why = match delay {
            Delay::AlreadyUnderWay => "this very change is under way",
            Delay::LastChangeUncommitted => "the last change is not committed (dissertation, §4.1)",
            Delay::NoCommitInTerm => "it has committed no entry of its own term",
        };
        format!("{me} changes no members yet: {why}.")
    });

    let why = match delay {
        Delay::AlreadyUnderWay => return,
        Delay::LastChangeUncommitted => "the last is not committed",
        Delay::NoCommitInTerm => "no commit in its term yet",
    };
    to.outcome(Rank::Step, ("postponed change", term), || {
        Phrase::new(me, "postpones", "a change").because(why).singular()
    });
}
