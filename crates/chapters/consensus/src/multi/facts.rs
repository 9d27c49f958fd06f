//! What the handlers report, and for each fact its lines of `rules.txt`, its sentence and its heading.

use itertools::Itertools;
use lightcone_building_blocks::replicated::{Command, Index, Serial};
use lightcone_building_blocks::synod::Ballot;
use lightcone_building_blocks::words::{self, TextOr};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Count, Fact, Phrase, Teller};
use lightcone_sim::sorted::Map;

use super::{Multi, Pending, Promise, Proposal, Variant};
use crate::named;

type Promises = Map<NodeId, Promise>;

/// Phase 1, and the end of a ballot.
pub(super) enum BallotFact<'a> {
    KeepsLease,
    Prepares { ballot: Ballot, from: Index },
    IgnoresPromise,
    CountsPromise,
    LacksPromises { multi: &'a Multi, ballot: Ballot, promises: &'a Promises },
    HasPromises { promises: &'a Promises },
    Leads { multi: &'a Multi, ballot: Ballot, promises: &'a Promises, found: &'a Map<Index, &'a Proposal> },
    FinishesSlot { is_reported: bool },
    IgnoresNack { mine: Option<Ballot>, promised: Ballot },
    IsOutbid { mine: Ballot, promised: Ballot, from: NodeId },
    IsOverruled { ballot: Ballot, slot: Index },
    StepsDown { ballot: Ballot, leader: Option<NodeId> },
}

impl Fact<Multi> for BallotFact<'_> {
    fn tell(self, to: &mut Teller<'_, Multi>) {
        let me = to.me();
        match self {
            Self::KeepsLease => _ = to.line("leased"),
            Self::Prepares { ballot, from } => {
                to.line("ballot").decision(|| {
                    format!(
                        "{me} times out waiting for a leader: it prepares ballot {ballot}, for all slots from {from} on."
                    )
                });
                to.after_effects(2).line("prepare");
            }
            Self::IgnoresPromise => _ = to.line("on-promise"),
            Self::CountsPromise => _ = to.line("on-promise").line("count-promise"),
            Self::LacksPromises { multi, ballot, promises } => {
                let count = || {
                    Count::new(multi.members(), promises.keys().copied(), multi.prepare_quorum())
                        .with_shape(multi.params.grid > 0)
                };
                to.condition("promises", false, || quorum(promises.keys()));
                to.count(("ballot", ballot), count, || {
                    let reason = format!("{me} has {} of {} promises", promises.len(), multi.servers);
                    Phrase::new(ballot, "is", "not prepared").because(reason)
                });
            }
            Self::HasPromises { promises } => {
                to.condition("promises", true, || quorum(promises.keys())).line("lead");
            }
            Self::Leads { multi, ballot, promises, found } => leads(to, multi, ballot, promises, found),
            Self::FinishesSlot { is_reported } => _ = to.line(if is_reported { "adopt" } else { "fill" }),
            Self::IgnoresNack { mine: None, .. } => _ = to.line("on-nack"),
            Self::IgnoresNack { mine: Some(mine), promised } => {
                to.line("on-nack").condition("outbid", false, || format!("{promised} > {mine}"));
            }
            Self::IsOutbid { mine, promised, from } => {
                to.line("on-nack").condition("outbid", true, || format!("{promised} > {mine}"));
                to.line("give-up");
                to.decision(|| format!("{from} has promised {promised}: {me} gives up ballot {mine}."));
            }
            Self::IsOverruled { ballot, slot } => to.line("overruled").decision(|| {
                format!(
                    "Another command was chosen in slot {slot}, by a higher ballot: {me} gives up ballot \
                     {ballot}."
                )
            }),
            Self::StepsDown { ballot, leader } => to.outcome(Rank::Turn, ("step down", ballot), || {
                let steps_down = Phrase::new(me, "steps", "down");
                match leader {
                    Some(leader) => steps_down
                        .because(format!("it follows {leader}"))
                        .or_they(format!("they follow {leader}")),
                    None => steps_down.because(format!("{ballot} is overruled")),
                }
            }),
        }
    }
}

fn quorum<'a>(mut nodes: impl Iterator<Item = &'a NodeId>) -> String {
    format!("quorum({})", nodes.join(", "))
}

fn first_open(to: &Teller<'_, Multi>) -> Index {
    to.disk().chosen.last_index().next()
}

/// `found` has the highest reported proposal of each open slot.
fn leads(
    to: &mut Teller<'_, Multi>,
    multi: &Multi,
    ballot: Ballot,
    promises: &Promises,
    found: &Map<Index, &Proposal>,
) {
    let me = to.me();
    let open = first_open(to);
    let ignores_reports = multi.is(Variant::IgnoreAccepted);
    to.decision(|| {
        let leads = format!("{me} leads ballot {ballot} with a quorum of promises");
        match found.keys().last() {
            None => format!("{leads}. No promise reports a command in an open slot."),
            Some(_) if ignores_reports => {
                format!("{leads}, and ignores the accepted commands that were reported.")
            }
            Some(&last) if last == open => format!("{leads}. Slot {open} has an accepted command, so {me} proposes it again."),
            Some(last) => format!("{leads}. In slots {open} to {last}, it proposes the accepted commands again, and no-ops in any gaps."),
        }
    });

    to.after_effects(2);
    // A group of one server has had no election.
    if multi.servers > 1 {
        to.outcome(Rank::Turn, ("ballot", ballot), || {
            Phrase::new(me, "leads", format!("ballot {ballot}"))
                .because(words::doing(promises.keys(), "promise"))
        });
    }
    if let Some(reported) = found.values().find(|it| matches!(it.command, Command::Client(_))) {
        let verb = if ignores_reports { "ignores" } else { "adopts" };
        to.outcome(Rank::Turn, ("ballot", ballot), || {
            Phrase::new(me, verb, named::command(&reported.command))
        });
    }
}

/// Requests, and phase 2.
pub(super) enum LeaderFact<'a> {
    Redirects,
    AnswersAgain,
    Reads { has_lease: bool },
    HasProposedAlready,
    TakesRequest,
    Proposes { multi: &'a Multi, ballot: Ballot, slot: Index, pending: &'a Pending },
    IgnoresAccepted,
    CountsAccepted { multi: &'a Multi, ballot: Ballot, slot: Index, pending: &'a Pending, was_chosen: bool },
    Chooses { first: Index, last: Index },
    Resends,
    SendsHeartbeats,
}

impl Fact<Multi> for LeaderFact<'_> {
    fn tell(self, to: &mut Teller<'_, Multi>) {
        let me = to.me();
        let open = first_open(to);
        match self {
            Self::Redirects => to
                .line("request")
                .line("redirect")
                .decision(|| format!("{me} does not lead, so it does not take the request.")),
            Self::AnswersAgain => to.line("request").line("repeat").decision(|| {
                format!(
                    "{me} has executed this request or a later one: it answers from its record of the client."
                )
            }),
            Self::Reads { has_lease: true } => {
                to.line("request").line("read").line("own-lease").decision(|| {
                    format!("{me}'s lease holds by its own clock, so it answers the read without the log.")
                })
            }
            Self::Reads { has_lease: false } => {
                to.line("request").line("read");
                to.decision(|| "The leader answers without asking whether it still leads.".to_owned());
            }
            Self::HasProposedAlready => _ = to.line("request"),
            Self::TakesRequest => _ = to.line("request").line("next"),
            Self::Proposes { multi, ballot, slot, pending } => {
                to.line("own-accept").after_effects(1).line("propose");
                count_acceptors(to, multi, ballot, slot, pending);
            }
            Self::IgnoresAccepted => _ = to.line("on-accepted"),
            Self::CountsAccepted { multi, ballot, slot, pending, was_chosen } => {
                let is_chosen = multi.have_chosen(&pending.accepted);
                to.line("on-accepted").line("count-accept");
                to.condition("accepts", is_chosen, || quorum(pending.accepted.iter()));
                if is_chosen {
                    to.line("chosen");
                }

                if !was_chosen {
                    count_acceptors(to, multi, ballot, slot, pending);
                }
                if is_chosen && slot > open && !multi.is(Variant::SkipGaps) {
                    to.decision(|| {
                        format!(
                            "There is a quorum for slot {slot}: it is chosen. Its execution waits for slot \
                             {open}."
                        )
                    });
                }
            }
            Self::Chooses { first, last } => to.line("chosen").line("choose").decision(|| {
                if first == open {
                    format!(
                        "Every slot up to {last} has been accepted by a quorum: these commands are chosen."
                    )
                } else {
                    format!(
                        "Slot {first} has a quorum. Its command is executed out of order, in place of slot \
                         {open}."
                    )
                }
            }),
            Self::Resends => _ = to.line("resend"),
            Self::SendsHeartbeats => _ = to.line("heartbeat"),
        }
    }
}

/// Tells who has accepted a client's command, and that a no-op is chosen. The records of a higher-level protocol make no
/// episode.
fn count_acceptors(
    to: &mut Teller<'_, Multi>,
    multi: &Multi,
    ballot: Ballot,
    slot: Index,
    pending: &Pending,
) {
    let me = to.me();
    let topic = ("slot", ballot, slot);
    if pending.command == Command::NoOp && multi.have_chosen(&pending.accepted) {
        to.outcome(Rank::Step, topic, || {
            Phrase::new(me, "fills", format!("slot {slot} with a no-op"))
                .because("an earlier leader left a gap")
        });
    }

    let Pending { command: Command::Client(request), accepted, .. } = pending else { return };
    let command = || named::command(&pending.command);

    if !multi.have_chosen(accepted) {
        let count = || {
            Count::new(multi.members(), accepted.iter().copied(), multi.accept_quorum())
                .with_shape(multi.params.grid > 0)
        };
        return to.awaiting(request.id).count(topic, count, || {
            let counts = format!("counts {} of {}", accepted.len(), multi.servers);
            let alone = Phrase::new(me, "has", format!("not learned {}", command())).singular();
            Phrase::new(command(), "awaits", "a quorum")
                .because(format!("{me} {counts}"))
                .once_settled(alone.because(format!("it {counts}")))
        });
    }
    to.settling(request.id).outcome(Rank::Step, topic, || {
        // In a broken variant, another command may get a quorum for the same slot.
        let title = if multi.is(Variant::Correct) {
            Phrase::new(command(), "is", "chosen")
        } else {
            Phrase::new(me, "learns", format!("{} in slot {slot}", command()))
        };
        let why = words::doing(accepted, "accept");
        let decision = format!(
            "{me} learns {} for slot {slot}: {why} it in ballot {ballot}, which is a quorum.",
            command()
        );
        title.because(why).explained(decision)
    });
}

pub(super) enum AcceptorFact {
    AssumesLease,
    GrantsLease,
    KeepsLease { ballot: Ballot },
    Rejects { ballot: Ballot, slot: Option<Index>, promised: Ballot },
    Follows { ballot: Ballot },
    Promises { ballot: Ballot, reported: usize },
    Accepts { is_open: bool },
}

impl Fact<Multi> for AcceptorFact {
    fn tell(self, to: &mut Teller<'_, Multi>) {
        let me = to.me();
        match self {
            Self::AssumesLease => _ = to.line("assume"),
            Self::GrantsLease => _ = to.line("grant"),
            Self::KeepsLease { ballot } => {
                to.line("leased");
                to.decision(|| format!("{me} promises nothing: the leader's lease has not ended."));
                to.refusal(("ballot", ballot), || "a lease has not ended".to_owned());
            }
            Self::Rejects { ballot, slot, promised } => {
                to.condition("allowed", false, || format!("{ballot} ≥ {promised}")).line("nack");
                to.decision(|| format!("{me} has promised ballot {promised}: {ballot} comes too late."));

                let reason = || format!("{promised} is higher");
                match slot {
                    Some(slot) => to.refusal(("slot", ballot, slot), reason),
                    None => to.refusal(("ballot", ballot), reason),
                }
            }
            Self::Follows { ballot } => {
                let promised = to.disk().promised;
                let is_allowed = Some(ballot) >= promised;
                to.condition("allowed", is_allowed, || format!("{ballot} ≥ {}", promised.text_or("none")));
                to.line("follow");
                if !is_allowed {
                    to.decision(|| {
                        format!("{me} follows ballot {ballot}, although it has promised a higher one.")
                    });
                }
            }
            Self::Promises { ballot, reported } => to.line("promise").decision(|| {
                format!(
                    "{me} promises to accept nothing below ballot {ballot}, in any slot. It reports what it knows \
                     to be chosen, and open slots: {reported}."
                )
            }),
            Self::Accepts { is_open: true } => _ = to.line("accept").after_effects(1).line("accepted"),
            Self::Accepts { is_open: false } => _ = to.line("accepted"),
        }
    }
}

pub(super) enum LearnerFact<'a> {
    Boots,
    LearnsAccepted,
    Asks,
    IsAsked,
    CatchesUp,
    Records { new: &'a [Command], skips_gaps: bool },
    Answers,
}

impl Fact<Multi> for LearnerFact<'_> {
    fn tell(self, to: &mut Teller<'_, Multi>) {
        match self {
            Self::Boots => _ = to.line("boot"),
            Self::LearnsAccepted => _ = to.line("learn"),
            Self::Asks => _ = to.line("ask"),
            Self::IsAsked => _ = to.line("on-ask"),
            Self::CatchesUp => _ = to.line("catch-up"),
            Self::Records { new, skips_gaps } => records(to, new, skips_gaps),
            Self::Answers => _ = to.line("answer"),
        }
    }
}

/// Only a client's command that loses its slot makes an episode.
fn records(to: &mut Teller<'_, Multi>, new: &[Command], skips_gaps: bool) {
    let me = to.me();
    let overruled = (first_open(to).0..).map(Index).zip(new).find_map(|(slot, chosen)| {
        let accepted = &to.disk().accepted.get(&slot)?.command;
        (matches!(accepted, Command::Client(_)) && accepted != chosen).then_some((slot, accepted, chosen))
    });

    to.line("record").after_effects(1).line("apply");
    if let Some((slot, accepted, chosen)) = overruled {
        to.outcome(Rank::Turn, ("overruled", slot), || {
            // A leader that skips a gap still has the slot's own command pending, so it drops nothing.
            if skips_gaps {
                return Phrase::new(me, "executes", format!("{} as number {slot}", named::command(chosen)));
            }
            Phrase::new(me, "drops", named::command(accepted))
                .continued(format!("for {} in slot {slot}", named::command(chosen)))
        });
    }
}

pub(super) enum ClientFact {
    Renumbers { latest: Serial },
    Retries { next: NodeId },
}

impl Fact<Multi> for ClientFact {
    fn tell(self, to: &mut Teller<'_, Multi>) {
        to.decision(|| match self {
            Self::Renumbers { latest } => format!(
                "The client has forgotten its request number. It goes on after {latest}, the last one \
                 executed."
            ),
            Self::Retries { next } => {
                format!("The same request goes to {next}. Its number keeps it from being executed twice.")
            }
        });
    }
}
