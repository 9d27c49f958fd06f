//! What the handlers report, and for each fact its lines of `rules.txt`, its sentence and its heading.

use lightcone_building_blocks::synod::Ballot;
use lightcone_building_blocks::words::{self, TextOr};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Count, Fact, Phrase, Teller};
use lightcone_sim::sorted::{Map, Set};

use super::messages::{Proposal, Value};
use super::proposer::highest_reported;
use super::{Paxos, Variant};

type Promises = Map<NodeId, Option<Proposal>>;

pub(super) enum ProposerFact<'a> {
    KnowsChosen {
        paxos: &'a Paxos,
        chosen: &'a Value,
    },
    IsNoProposer {
        from: NodeId,
    },
    IsBusy {
        from: NodeId,
        wish: &'a Value,
    },
    TakesRequest,
    BeginsBallot {
        paxos: &'a Paxos,
        ballot: Ballot,
        is_given: bool,
    },
    IgnoresPromise,
    LacksPromises {
        paxos: &'a Paxos,
        ballot: Ballot,
        promises: &'a Promises,
    },
    Proposes {
        paxos: &'a Paxos,
        proposal: &'a Proposal,
        promises: &'a Promises,
        wish: &'a Value,
    },
    IgnoresNack,
    GivesUp {
        ballot: Ballot,
        promised: Ballot,
        from: NodeId,
    },
    /// `unanswered` is `None` after a back-off.
    Retries {
        unanswered: Option<Ballot>,
        next: Ballot,
    },
    Settles,
}

impl Fact<Paxos> for ProposerFact<'_> {
    fn tell(self, to: &mut Teller<'_, Paxos>) {
        let me = to.me();
        match self {
            Self::KnowsChosen { paxos, chosen } => to.line("request").line("known").decision(|| {
                if paxos.is_choice_final() {
                    format!("{chosen} is chosen already, and nothing else ever will be.")
                } else {
                    format!("{me} has learned {chosen} already.")
                }
            }),
            Self::IsNoProposer { from } => {
                to.line("request")
                    .decision(|| format!("{me} is not a proposer: {from} must ask another server."));
            }
            Self::IsBusy { from, wish } => {
                to.line("request");
                to.decision(|| {
                    format!("{me} is already proposing {wish}. It will tell {from} what is chosen.")
                });
            }
            Self::TakesRequest => _ = to.line("request").line("wish"),
            Self::BeginsBallot { paxos, ballot, is_given } => {
                let why = if is_given { "as given" } else { "higher than any that it knows of" };
                to.decision(|| {
                    format!("{me} begins ballot {ballot}, {why}, and asks the acceptors for promises.")
                });
                to.line("ballot").after_effects(2).line("prepare");
                if !paxos.is_acceptor(me) {
                    count_promises(to, paxos, ballot, &Map::new());
                }
            }
            Self::IgnoresPromise => _ = to.line("on-promise").line("late-promise"),
            Self::LacksPromises { paxos, ballot, promises } => {
                let have = promises.len();
                let all = paxos.acceptors.len();
                let quorum = paxos.quorum();
                to.line("on-promise").line("count-promise");
                to.condition("promises", false, || format!("{have} ≥ {quorum}"));
                to.bookkeeping(|| {
                    format!("{me} has promises from {have} of {all} acceptors, and needs {quorum}.")
                });
                count_promises(to, paxos, ballot, promises);
            }
            Self::Proposes { paxos, proposal, promises, wish } => {
                proposes(to, paxos, proposal, promises, wish)
            }
            Self::IgnoresNack => _ = to.line("on-nack"),
            Self::GivesUp { ballot, promised, from } => {
                to.line("on-nack").line("back-off").decision(|| {
                    format!(
                        "{me} gives up ballot {ballot}, because {promised} is higher. It waits for a random time \
                         before it tries again."
                    )
                });
                to.after_effects(1).outcome(Rank::Step, ("rejection", ballot), || {
                    if from == me {
                        Phrase::new(me, "gives", format!("up, as {promised} is higher"))
                    } else {
                        Phrase::new(me, "gives", format!("up {ballot}"))
                            .because(format!("{promised} is higher"))
                    }
                });
                to.setback(("lost", ballot), || {
                    Phrase::new(me, "has", format!("given up {ballot}, as {from} has promised {promised}"))
                });
            }
            Self::Retries { unanswered: None, .. } => _ = to.line("retry"),
            Self::Retries { unanswered: Some(ballot), next } => {
                to.line("retry");
                to.decision(|| {
                    format!("{me} tries a higher ballot: too few answers to {ballot} have come in time.")
                });
                to.after_effects(1).outcome(Rank::Step, ("timeout", me), || {
                    Phrase::new(me, "tries", format!("ballot {next}"))
                        .because(format!("{ballot} has timed out"))
                        .singular()
                });
            }
            Self::Settles => _ = to.line("settle"),
        }
    }
}

fn count_promises(to: &mut Teller<'_, Paxos>, paxos: &Paxos, ballot: Ballot, promises: &Promises) {
    let me = to.me();
    let count = || Count::new(Paxos::range(&paxos.acceptors), promises.keys().copied(), paxos.quorum());
    to.count(("ballot", ballot), count, || {
        Phrase::new(ballot, "is", "not prepared").because(format!(
            "{me} has {} of {} promises",
            promises.len(),
            paxos.acceptors.len()
        ))
    });
}

/// Tells of the end of phase 1, and of any surprise in the choice of the value.
fn proposes(
    to: &mut Teller<'_, Paxos>,
    paxos: &Paxos,
    proposal: &Proposal,
    promises: &Promises,
    wish: &Value,
) {
    let me = to.me();
    let Proposal { ballot, value } = proposal;
    let highest = highest_reported(promises);
    to.line("on-promise").line("count-promise");
    to.condition("promises", true, || format!("{} ≥ {}", promises.len(), paxos.quorum()));
    to.condition("reported", highest.is_some(), || format!("{} > 0", promises.values().flatten().count()));

    match (paxos.params.variant, highest) {
        (Variant::IgnoreAccepted, Some(Proposal { value, .. })) => to.line("own").decision(|| {
            format!("{me} ignores that {value} was accepted, and proposes its own value, {wish}.")
        }),
        (Variant::InventValue, None) => to.line("own").decision(|| {
            format!("{me} has the promises of a majority, and proposes a value that no client asked for.")
        }),
        (_, Some(Proposal { ballot, .. })) => to.line("adopt").decision(|| {
            let own = if value == wish { "which is its own value too".to_owned() } else { format!("not its own {wish}") };
            format!("{me} must propose {value}, {own}: the highest proposal reported is {value} in ballot {ballot}.")
        }),
        (_, None) => to.line("own").decision(|| {
            let quorum = quorum_in_words(paxos);
            format!("{me} has the promises of {quorum}, none of which has accepted anything. So it proposes {wish}.")
        }),
    }

    to.after_effects(1).line("propose").outcome(Rank::Turn, ("ballot", ballot), || {
        Phrase::new(me, "prepares", ballot).because(words::doing(promises.keys(), "promise"))
    });
    let (verb, value) = match highest {
        Some(reported) if reported.value != *value => ("ignores", &reported.value),
        _ if value == wish => return,
        Some(_) => ("adopts", value),
        None => ("invents", value),
    };
    to.outcome(Rank::Turn, ("ballot", ballot), || Phrase::new(me, verb, value));
}

pub(super) fn quorum_in_words(paxos: &Paxos) -> String {
    if paxos.quorum() == paxos.majority() {
        "a majority".to_owned()
    } else {
        format!("a quorum of only {} in {}", paxos.quorum(), paxos.acceptors.len())
    }
}

/// `promised` is the acceptor's promise before the step.
pub(super) enum AcceptorFact<'a> {
    Remembers { promised: Ballot },
    RejectsPrepare { ballot: Ballot, promised: Ballot },
    Promises { ballot: Ballot, promised: Option<Ballot>, variant: Variant },
    RejectsProposal { proposal: &'a Proposal, promised: Ballot },
    Accepts { paxos: &'a Paxos, proposal: &'a Proposal, promised: Option<Ballot> },
}

impl Fact<Paxos> for AcceptorFact<'_> {
    fn tell(self, to: &mut Teller<'_, Paxos>) {
        let me = to.me();
        let accepted = to.disk().accepted.as_ref();
        let bound = |phrase: Phrase, promised: Ballot| {
            phrase
                .because(format!("it has promised {promised}"))
                .or_they(format!("they have promised {promised}"))
        };

        match self {
            Self::Remembers { promised } => to.decision(|| match accepted {
                Some(Proposal { ballot, value }) => {
                    format!("{me} reads from its disk that it has promised {promised}, and accepted {value} in {ballot}.")
                }
                None => format!("{me} reads from its disk that it has promised {promised}."),
            }),
            Self::RejectsPrepare { ballot, promised } => {
                to.condition("may-promise", false, || format!("{ballot} ≥ {promised}")).line("nack-prepare");
                to.decision(|| format!("{me} rejects prepare {ballot}: it has promised ballot {promised}."));
                to.refusal(("ballot", ballot), || format!("{promised} is higher"));
                to.outcome(Rank::Step, ("rejection", ballot), || {
                    bound(Phrase::new(me, "rejects", ballot), promised)
                });
            }
            Self::Promises { ballot, promised, variant } => {
                let is_kept = variant != Variant::PromiseNotPersisted;
                to.condition("may-promise", true, || format!("{ballot} ≥ {}", promised.text_or("none")));
                to.line("promise").after_effects((is_kept && promised != Some(ballot)).into());
                to.line("send-promise").decision(|| {
                    let promises = format!("{me} promises to accept nothing below ballot {ballot}");
                    match accepted {
                        None => format!("{promises}. It has accepted nothing so far."),
                        Some(Proposal { ballot, value }) => {
                            format!(
                                "{promises}, and reports that it has accepted {value} in ballot {ballot}."
                            )
                        }
                    }
                });
                if !is_kept {
                    to.decision(|| "Any restart will lose this promise.".to_owned());
                }
            }
            Self::RejectsProposal { proposal: Proposal { ballot, value }, promised } => {
                to.condition("may-accept", false, || format!("{ballot} ≥ {promised}")).line("nack-accept");
                to.decision(|| {
                    format!("{me} rejects {value} in ballot {ballot}: it has promised ballot {promised}.")
                });
                to.refusal(("chosen", value), || format!("{promised} is higher"));

                // A server that rejects its own proposal gives up in the same step, and that is its heading.
                if ballot.proposer != me {
                    to.outcome(Rank::Turn, ("rejection", ballot), || {
                        bound(Phrase::new(me, "rejects", value), promised)
                    });
                }
            }
            Self::Accepts { paxos, proposal: proposal @ Proposal { ballot, value }, promised } => {
                let is_kept = paxos.params.variant != Variant::PromiseNotPersisted;
                to.condition("may-accept", true, || format!("{ballot} ≥ {}", promised.text_or("none")));
                to.line("raise").after_effects((is_kept && promised != Some(*ballot)).into());
                to.line("accept").after_effects((accepted != Some(proposal)).into());
                to.line("send-accepted").decision(|| {
                    let recalls = if is_kept { "has promised no ballot" } else { "remembers no promise" };
                    let receivers = if paxos.learners.is_empty() { "proposer" } else { "learners" };
                    format!(
                        "{me} {recalls} above {ballot}, so it accepts {value}, writes that to disk, and tells the \
                         {receivers}."
                    )
                });
            }
        }
    }
}

pub(super) enum LearnerFact<'a> {
    Restarts,
    Asks,
    AsksForBallot { proposer: NodeId, value: &'a Value },
    TellsLearned,
    TellsAccepted,
    HasNothingToTell,
    IgnoresAccepted,
    LacksAccepts { paxos: &'a Paxos, proposal: &'a Proposal, who: &'a Set<NodeId> },
    Learns { paxos: &'a Paxos, proposal: &'a Proposal, who: &'a Set<NodeId> },
    IsTold { from: NodeId, value: &'a Value, is_news: bool },
}

impl Fact<Paxos> for LearnerFact<'_> {
    fn tell(self, to: &mut Teller<'_, Paxos>) {
        let me = to.me();
        match self {
            Self::Restarts => to.decision(|| {
                format!("{me} has restarted. It asks the acceptors whether a value was chosen meanwhile.")
            }),
            Self::Asks => _ = to.line("ask"),
            Self::AsksForBallot { proposer, value } => to.line("repropose").decision(|| {
                format!(
                    "{me} has heard of no majority. It asks {proposer} to propose {value} again, to learn what is \
                     chosen."
                )
            }),
            Self::TellsLearned => _ = to.line("on-ask").line("tell-learned"),
            Self::TellsAccepted => _ = to.line("on-ask").line("tell-accepted"),
            Self::HasNothingToTell => {
                to.line("on-ask").decision(|| format!("{me} has accepted nothing, and does not answer."));
            }
            Self::IgnoresAccepted => _ = to.line("on-accepted").line("late-accepted"),
            Self::LacksAccepts { paxos, proposal: Proposal { ballot, value }, who } => {
                let share = || format!("{} of {}", who.len(), paxos.acceptors.len());
                let quorum = paxos.quorum();
                to.line("on-accepted").line("count-accept");
                to.condition("accepts", false, || format!("{} ≥ {quorum}", who.len())).bookkeeping(|| {
                    format!(
                        "{me} knows that {} acceptors accepted {value} in {ballot}. It takes {quorum} to choose.",
                        share()
                    )
                });

                let count = || Count::new(Paxos::range(&paxos.acceptors), who.iter().copied(), quorum);
                to.count(("chosen", value), count, || {
                    Phrase::new(me, "has", format!("not learned {value}")).because(format!("it counts {}", share()))
                });
            }
            Self::Learns { paxos, proposal: Proposal { ballot, value }, who } => {
                let have = who.len();
                let is_final = paxos.is_choice_final();
                to.line("on-accepted").line("count-accept");
                to.condition("accepts", true, || format!("{have} ≥ {}", paxos.quorum())).line("learn");
                to.decision(|| {
                    let all = paxos.acceptors.len();
                    let outcome = if is_final { "it is chosen" } else { "it counts as chosen" };
                    format!("{me} knows that {have} of {all} acceptors accepted {value} in {ballot}: {outcome}.")
                });
                to.settling(value).outcome(Rank::Turn, ("chosen", value), || {
                    let why = words::doing(who, "accept");
                    let learns = Phrase::new(me, "learns", value).because(&why);
                    if !is_final {
                        return learns;
                    }
                    Phrase::new(value, "is", "chosen").because(why).once_settled(learns)
                });
            }
            Self::IsTold { is_news: false, .. } => _ = to.line("on-chosen"),
            Self::IsTold { from, value, .. } => to.line("on-chosen").outcome(Rank::Step, ("chosen", value), || {
                Phrase::new(me, "learns", value).continued(format!("from {from}"))
            }),
        }
    }
}
