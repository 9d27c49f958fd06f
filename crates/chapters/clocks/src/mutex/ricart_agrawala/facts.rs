//! The facts of Ricart and Agrawala's algorithm, each with its lines of the card, its sentence and its heading.

use lightcone_building_blocks::words::{TextOr, servers};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Count, Fact, Phrase, Teller};

use crate::mutex::Mutex;
use crate::mutex::messages::Request;

/// A fact whose name begins with `Has` follows its effects.
pub(super) enum ProcessFact<'a> {
    Requests { mine: Request },
    Defers { mine: Request, theirs: Request, is_inside: bool },
    Replies { mine: Option<Request>, theirs: Request },
    HasReplied { mine: Option<Request>, theirs: Request },
    LacksReplies { mine: Request, missing: &'a [NodeId] },
    HasEntered { mine: Request },
    Leaves { deferred: &'a [NodeId] },
    HasLeft { mine: Request, deferred: &'a [NodeId] },
}

impl Fact<Mutex> for ProcessFact<'_> {
    fn tell(self, to: &mut Teller<'_, Mutex>) {
        let me = to.me();
        match self {
            Self::Requests { mine } => to
                .line("request")
                .decision(|| format!("{me} sends its request {mine} to every other process.")),
            Self::Defers { mine, theirs, is_inside } => defers(to, mine, theirs, is_inside),
            Self::Replies { mine, theirs } => {
                to.condition("is-earlier", false, || format!("{} < {theirs}", mine.text_or("none")));
                to.line("reply").decision(|| match mine {
                    Some(mine) => format!("{me} replies at once: {theirs} is before its own request {mine}."),
                    None => format!("{me} replies at once: it neither holds nor wants the lock."),
                });
            }
            Self::HasReplied { mine: None, .. } => {}
            Self::HasReplied { mine: Some(mine), theirs } => {
                to.outcome(Rank::Step, ("reply", theirs), || {
                    Phrase::new(me, "replies", format!("to {}", theirs.process))
                        .because(format!("{theirs} is before {mine}"))
                        .explained(format!(
                            "{me} replies at once: {theirs} is before its own request {mine}."
                        ))
                })
            }
            Self::LacksReplies { mine, missing } => {
                to.line("wait").decision(|| format!("{me} still needs a reply from {}.", servers(missing)));

                let peers = to.servers().filter(|&peer| peer != me);
                let count = || Count::all_but(peers, missing.iter().copied());
                to.count(("enter", mine), count, || {
                    Phrase::new(me, "cannot", "enter").because(format!("no reply from {}", servers(missing)))
                });
            }
            Self::HasEntered { mine } => {
                to.line("enter")
                    .decision(|| format!("{me} enters: every other process has replied to {mine}."));
                to.outcome(Rank::Step, ("enter", mine), || {
                    Phrase::new(me, "enters", "").because("all others have replied").singular()
                });
            }
            Self::Leaves { deferred } => to.line("leave").decision(|| match deferred {
                [] => format!("{me} leaves. It has deferred no reply, so it tells no other process."),
                _ => {
                    format!("{me} leaves, and sends the reply that it has deferred to {}.", servers(deferred))
                }
            }),
            Self::HasLeft { mine, deferred } => to.outcome(Rank::Step, ("release", mine), || {
                let reason = match deferred {
                    [] => "it owes no reply".to_owned(),
                    _ => format!("it replies to {}", servers(deferred)),
                };
                Phrase::new(me, "releases", "the lock").because(reason).singular()
            }),
        }
    }
}

fn defers(to: &mut Teller<'_, Mutex>, mine: Request, theirs: Request, is_inside: bool) {
    let me = to.me();
    let requester = theirs.process;

    if is_inside {
        to.line("defer-inside");
        to.decision(|| format!("{me} is inside, so it defers its reply to {requester} until it leaves."));
    } else {
        to.condition("is-earlier", true, || format!("{mine} < {theirs}"));
        to.line("defer").decision(|| {
            format!("{me} defers its reply to {requester}: its own request {mine} is before {theirs}.")
        });
    }

    to.refusal(("enter", theirs), || format!("{me} defers its reply"));
    to.outcome(Rank::Turn, ("defer", theirs), || {
        let reason = if is_inside { format!("{me} is inside") } else { format!("{mine} is before {theirs}") };
        Phrase::new(me, "defers", format!("{requester}'s request")).because(reason).singular()
    });
}
