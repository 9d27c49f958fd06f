//! The facts of recovery (§4.3) and of restart counts.

use lightcone_building_blocks::replicated::Log;
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Count, Fact, Phrase, Teller};
use lightcone_sim::sorted::Set;

use super::quorum;
use crate::vr::describe::operations;
use crate::vr::{Body, Recovering, Vr};

pub(in crate::vr) enum RecoveryFact<'a> {
    Boots,
    Restarts,
    StopsAsking,
    AsksAgain,
    ForgetsVotes,
    IgnoresOutdated { from: NodeId },
    TakesNoPart { from: NodeId, body: &'a Body },
    CannotTellCount { from: NodeId },
    TellsCount { from: NodeId, restarts: u32 },
    IgnoresOldCount,
    KnowsCount,
    LacksCounts { counted: &'a Set<NodeId> },
    RaisesCount { answers: usize, restarts: u32 },
    CannotRespond { from: NodeId },
    Responds { from: NodeId, view: u64, is_primary: bool },
    IsNotRecovering,
    IgnoresOldNonce,
    LacksResponses { is_old: bool, recovering: &'a Recovering },
    LacksLog { is_old: bool, answers: usize, primary: NodeId, latest: u64 },
    Recovers { is_old: bool, answers: usize, primary: NodeId, latest: u64, log: &'a Log },
}

impl Fact<Vr> for RecoveryFact<'_> {
    fn tell(self, to: &mut Teller<'_, Vr>) {
        let me = to.me();
        let needed = quorum(to);
        let no_part = || "recovering replicas take no part".to_owned();

        match self {
            Self::Boots => _ = to.line("boot"),
            Self::Restarts => {
                to.line("restart").decision(|| {
                    format!(
                        "{me} has lost its log and its view, and must recover them from the others (VR Revisited, §4.3)."
                    )
                });

                // The replica asks each peer, and sets a timer.
                let effects = to.servers().count() as u32;
                to.after_effects(effects).outcome(Rank::Turn, ("restart", me), || {
                    Phrase::new(me, "restarts", "empty")
                        .because("its log was in memory")
                        .or_they("their logs were in memory")
                });
            }
            Self::StopsAsking => {
                to.decision(|| format!("{me} does not ask again: it has left its recovery."))
            }
            Self::AsksAgain => {
                to.line("ask-again").decision(|| {
                    format!(
                        "{me} asks again: it needs answers from {needed} replicas, the primary among them."
                    )
                });
                to.outcome(Rank::Step, ("recovering", me), || still_recovering(me));
            }
            Self::ForgetsVotes => _ = to.line("forget"),
            Self::IgnoresOutdated { from } => {
                to.line("outdated")
                    .decision(|| format!("{me} ignores it: {from} has lost its memory since it sent this."));
                to.outcome(Rank::Step, ("outdated", from), || {
                    Phrase::new(me, "ignores", "a message").because(format!("{from} has restarted since"))
                });
            }
            Self::TakesNoPart { from, body } => {
                to.line("no-part").decision(|| {
                    format!("{me} ignores it: a recovering replica takes no part (VR Revisited, §4.3).")
                });
                match *body {
                    Body::Prepare { view, op, .. } => to.refusal(("op", view, op), no_part),
                    Body::StartViewChange { view } => to.refusal(("view", view), no_part),
                    Body::Recovery { .. } => to.refusal(("recovery", from), no_part),
                    _ => {}
                }
            }
            Self::CannotTellCount { from } => {
                to.decision(|| format!("{me} cannot answer: it is recovering, too."));
                to.refusal(("recovery", from), no_part);
            }
            Self::TellsCount { from, restarts } => to
                .line("tell-restarts")
                .decision(|| format!("{me} answers that {from}'s restart count is {restarts}.")),
            Self::IgnoresOldCount => to.decision(|| format!("{me} ignores it: that recovery is over.")),
            Self::KnowsCount => to.decision(|| format!("{me} knows its restart count already.")),
            Self::LacksCounts { counted } => {
                let answers = counted.len();
                to.condition("enough-counts", false, || format!("{answers} ≥ {needed}"));
                to.bookkeeping(|| {
                    format!("{me} has {answers} of the {needed} restart counts that it needs.")
                });
                count_answers(to, counted.iter().copied());
            }
            Self::RaisesCount { answers, restarts } => {
                to.condition("enough-counts", true, || format!("{answers} ≥ {needed}"));
                to.line("send-recovery").decision(|| {
                    format!(
                        "{me} raises its restart count to {restarts}, and asks the others for the view \
                         and the log."
                    )
                });
                count_answers(to, []);
            }
            Self::CannotRespond { from } => {
                to.decision(|| format!("{me} does not answer: its own status is not normal."));
                to.refusal(("recovery", from), || "only normal replicas answer".to_owned());
            }
            Self::Responds { from, view, is_primary } => to.line("respond").decision(|| match is_primary {
                true => format!("{me} is the primary of view {view}, so it sends {from} its log."),
                false => format!("{me} tells {from} the view, {view}. Only the primary sends its log."),
            }),
            Self::IsNotRecovering => to.decision(|| format!("{me} ignores it: it is not recovering.")),
            Self::IgnoresOldNonce => {
                nonce_condition(to, true);
                to.decision(|| {
                    format!(
                        "{me} ignores it: the nonce is from before {me}'s last crash (VR Revisited, §4.3)."
                    )
                });
            }
            Self::LacksResponses { is_old, recovering } => {
                let answers = recovering.responses.len();
                response_conditions(to, is_old, answers);
                to.bookkeeping(|| format!("{me} has {answers} of the {needed} responses that it needs."));
                count_answers(to, recovering.responses.keys().copied());
            }
            Self::LacksLog { is_old, answers, primary, latest } => {
                response_conditions(to, is_old, answers);
                to.decision(|| {
                    format!("{me} still needs the log of {primary}, the primary of view {latest}.")
                });
                to.waits(("recovery", me), || still_recovering(me));
            }
            Self::Recovers { is_old, answers, primary, latest, log } => {
                response_conditions(to, is_old, answers);
                to.line("recovered").decision(|| {
                    let length = operations(log.last_index());
                    format!(
                        "{me} is in view {latest} with {primary}'s log of {length}, and takes part \
                         again (VR Revisited, §4.3)."
                    )
                });
                to.after_effects(2).outcome(Rank::Turn, ("recovery", me), || {
                    let source = if is_old { ", on an old answer" } else { "" };
                    Phrase::new(me, "has", "recovered")
                        .continued(format!("with {primary}'s log of view {latest}{source}"))
                });
            }
        }
    }
}

fn nonce_condition(to: &mut Teller<'_, Vr>, is_old: bool) {
    to.condition("old-nonce", is_old, || "“another nonce”".to_owned());
}

fn response_conditions(to: &mut Teller<'_, Vr>, is_old: bool, answers: usize) {
    let needed = quorum(to);
    nonce_condition(to, is_old);
    to.condition("enough-responses", answers >= needed, || format!("{answers} ≥ {needed}"));
}

fn count_answers(to: &mut Teller<'_, Vr>, counted: impl IntoIterator<Item = NodeId>) {
    let me = to.me();
    let needed = quorum(to);
    let peers = to.servers().filter(|&node| node != me);
    to.count(("recovery", me), || Count::new(peers, counted, needed), || still_recovering(me));
}

fn still_recovering(me: NodeId) -> Phrase {
    Phrase::new(me, "is", "still recovering").because("it lacks answers").or_they("they lack answers")
}
