//! The facts of requests and pre-prepares, which give each request its number (§4.2).

use std::sync::Arc;

use lightcone_building_blocks::replicated::{Index, Request};
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Phrase, Teller};

use super::{ReplicaFact, window};
use crate::named;
use crate::pbft::replica::Objection;
use crate::pbft::{Pbft, Proposal, Replica};

pub(in crate::pbft) enum OrderFact<'a> {
    RepliesAgain { request: &'a Arc<Request> },
    KeepsRequest { view: u64 },
    TakesRequest { request: &'a Arc<Request> },
    Forwards { primary: NodeId },
    AwaitsPrimary { view: u64, primary: NodeId },
    LacksRoom { n: Index },
    Numbers { n: Index, proposal: &'a Proposal },
    Rejects { from: NodeId, n: Index, proposal: &'a Proposal, objection: Objection },
    Accepts { from: NodeId, n: Index, proposal: &'a Proposal },
}

impl ReplicaFact for OrderFact<'_> {
    fn tell(self, pbft: &Pbft, _: &Replica, to: &mut Teller<'_, Pbft>) {
        let me = to.me();
        let disk = to.disk();

        match self {
            Self::RepliesAgain { request } => to.line("reply-again").decision(|| {
                format!(
                    "{me} has already executed this request of {}, or a later one, and only replies.",
                    request.client
                )
            }),
            Self::KeepsRequest { view } => {
                to.line("wait").decision(|| format!("{me} keeps the request until view {view} begins."))
            }
            Self::TakesRequest { request } => {
                to.line("wait");
                if disk.is_numbered(request) {
                    to.decision(|| {
                        format!("{me} has already given this request a number, and waits for its commit.")
                    });
                }
            }
            Self::Forwards { primary } => to.line("wait").line("forward").decision(|| {
                format!(
                    "{me} passes the request on to the primary, {primary}, and waits for it to be \
                     executed."
                )
            }),
            Self::AwaitsPrimary { view, primary } => to.line("wait").decision(|| {
                format!(
                    "{me} is not the primary of view {view}, and waits for {primary} to order the \
                     request."
                )
            }),
            Self::LacksRoom { n } => {
                to.line("next-number").condition("room", false, || format!("{n} in {}", window(disk)));
                to.decision(|| {
                    format!(
                        "{me} has used all numbers up to the high water mark: further requests wait \
                         for a checkpoint."
                    )
                });
            }
            Self::Numbers { n, proposal } => {
                to.line("next-number").condition("room", true, || format!("{n} in {}", window(disk)));
                to.line("number").decision(|| {
                    format!(
                        "{me}, the primary, gives {} number {n}, and sends a pre-prepare.",
                        named::command(&proposal.command)
                    )
                });
                to.after_effects(1).line("send-pre-prepare");
            }
            Self::Rejects { from, n, proposal, objection } => {
                conditions(to, pbft, from, n, proposal, Some(objection));
                rejects(to, pbft, from, n, proposal, objection);
            }
            Self::Accepts { from, n, proposal } => {
                conditions(to, pbft, from, n, proposal, None);
                to.line("accept").decision(|| {
                    let command = named::command(&proposal.command);
                    format!(
                        "{me} accepts {command} as number {n}. {from} could be lying, so {me} tells \
                         all in a prepare."
                    )
                });
                to.after_effects(1).line("send-prepare");
                if n > disk.executed.last_index() {
                    to.outcome(Rank::Step, ("pre-prepared", proposal.view, n), || {
                        Phrase::new(me, "accepts", named::command(&proposal.command))
                            .continued(format!("as number {n}"))
                    });
                }
            }
        }
    }
}

/// Lights the checks of a pre-prepare, up to the one that fails.
fn conditions(
    to: &mut Teller<'_, Pbft>,
    pbft: &Pbft,
    from: NodeId,
    n: Index,
    proposal: &Proposal,
    objection: Option<Objection>,
) {
    let disk = to.disk();
    let active = (!disk.is_changing).then_some(disk.view);
    let checks = [
        ("other-view", Objection::OtherView),
        ("not-primary", Objection::NotFromPrimary),
        ("outside", Objection::OutsideWindow),
        ("bad-digest", Objection::WrongDigest),
        ("taken", Objection::NumberTaken),
    ];

    for (label, check) in checks {
        let fails = objection == Some(check);
        to.condition(label, fails, || match check {
            Objection::OtherView => format!("{} ≠ {}", proposal.view, active.text_or("none")),
            Objection::NotFromPrimary => format!("{from} ≠ {}", pbft.primary(proposal.view)),
            Objection::OutsideWindow => format!("{n} outside {}", window(disk)),
            Objection::WrongDigest => format!("d ≠ digest({})", named::command(&proposal.command)),
            Objection::NumberTaken => format!("“{n} has a request”"),
        });
        if fails {
            break;
        }
    }
}

fn rejects(
    to: &mut Teller<'_, Pbft>,
    pbft: &Pbft,
    from: NodeId,
    n: Index,
    proposal: &Proposal,
    objection: Objection,
) {
    let me = to.me();
    let disk = to.disk();
    let view = proposal.view;
    let command = || named::command(&proposal.command);
    let topic = ("prepared", view, n);

    match objection {
        Objection::OtherView => {
            let own = disk.view;
            let state = if disk.is_changing { "waits for" } else { "is in" };
            to.decision(|| format!("{me} ignores the pre-prepare of view {view}: it {state} view {own}."));
            to.refusal(topic, || format!("view {view} was not active there"));
        }
        Objection::NotFromPrimary => {
            let primary = pbft.primary(view);
            to.decision(|| format!("{me} ignores the pre-prepare: the primary is {primary}, not {from}."));
        }
        Objection::OutsideWindow => {
            to.decision(|| {
                format!("{me} ignores the pre-prepare: number {n} is outside its window, {}.", window(disk))
            });
            to.refusal(topic, || format!("number {n} is outside the window"));
        }
        Objection::WrongDigest => {
            to.decision(|| {
                format!("{me} rejects the pre-prepare: {from}'s digest does not fit {}.", command())
            });
            to.refusal(topic, || "the digest is wrong".to_owned());
            to.outcome(Rank::Turn, ("rejected", view, n), || {
                Phrase::new(me, "rejects", command()).because("its digest is wrong")
            });
        }
        Objection::NumberTaken if disk.accepted.get(&n).is_some_and(|it| it.digest == proposal.digest) => {
            to.decision(|| format!("{me} has already accepted {} as number {n}.", command()));
        }
        Objection::NumberTaken => {
            let reason = || format!("number {n} is taken");
            to.decision(|| {
                format!("{me} rejects {}: {from} has already given number {n} to another request.", command())
            });
            to.refusal(topic, reason);
            to.outcome(Rank::Turn, ("rejected", view, n), || {
                Phrase::new(me, "rejects", command()).because(reason())
            });
        }
    }
}
