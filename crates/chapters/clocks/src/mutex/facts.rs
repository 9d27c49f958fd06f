//! The facts that the handlers report, each with its lines of the card, its sentence and its heading.

use itertools::Itertools;
use lightcone_building_blocks::words::{TextOr, servers};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Count, Fact, Phrase, Teller};

use super::Mutex;
use super::messages::Request;
use super::process::Process;

/// `first` is the head of the queue. `HasRequested` and `HasReleased` follow their broadcasts, because only the channels
/// know the number of a broadcast's effects.
pub(super) enum ProcessFact<'a> {
    QueuesCall { from: NodeId, mine: Request },
    AdvancesClock,
    Requests { mine: Request },
    HasRequested { mine: Request },
    Acknowledges { request: Request, time: u64 },
    NeedsNoAcknowledgement { of: Request, clock: u64 },
    Releases { mine: Request },
    HasReleased { mine: Request },
    Dequeues { from: NodeId, requests: &'a [Request] },
    WaitsItsTurn { mine: Request, first: Request },
    LacksLaterTimes { process: &'a Process, mine: Request, first: Request, missing: &'a [NodeId] },
    Enters { process: &'a Process, mine: Request, first: Request, missing: &'a [NodeId], needs_all: bool },
}

impl Fact<Mutex> for ProcessFact<'_> {
    fn tell(self, to: &mut Teller<'_, Mutex>) {
        let me = to.me();
        match self {
            Self::QueuesCall { from, mine } => {
                to.line("queue-call");
                to.decision(|| format!("{from} must wait: {me}'s request {mine} is not released yet."));
            }
            Self::AdvancesClock => _ = to.line("hear"),
            Self::Requests { mine } => to.line("request").decision(|| {
                format!("Rule 1: {me} queues its request {mine}, and sends it to every other process.")
            }),
            Self::HasRequested { mine } => to.outcome(Rank::Step, ("request", mine), || {
                Phrase::new(me, "requests", "the lock").continued(format!("with timestamp {mine}"))
            }),
            Self::Acknowledges { request, time } => to.line("acknowledge").decision(|| {
                format!("Rule 2: {me} queues {request}, and acknowledges it with the time {time}.")
            }),
            Self::NeedsNoAcknowledgement { of, clock } => to.decision(|| {
                format!("{me} only advances its clock, to {clock}: {of} has been granted already.")
            }),
            Self::Releases { mine } => to.line("release").decision(|| {
                format!(
                    "Rule 3: {me} removes {mine} from its queue, and sends a release to every other process."
                )
            }),
            Self::HasReleased { mine } => to.outcome(Rank::Step, ("release", mine), || {
                Phrase::new(me, "releases", "the lock").because(format!("it dequeues {mine}")).singular()
            }),
            Self::Dequeues { from, requests } => to.line("dequeue").decision(|| match requests {
                [] => format!("Rule 4: {me} has no request of {from} in its queue, and removes nothing."),
                _ => format!("Rule 4: {me} removes {} from its queue.", requests.iter().join(" and ")),
            }),
            Self::WaitsItsTurn { mine, first } => {
                to.condition("behind", true, || format!("{first} < {mine}"));
                to.line("wait-turn").decision(|| {
                    format!("Rule 5: {me} waits, because {first} is before its request {mine} in the queue.")
                });
                to.outcome(Rank::Step, ("wait", mine, first), || {
                    Phrase::new(me, "waits", format!("for {}", first.process))
                        .because(format!("{first} is before {mine}"))
                });
                to.waits(("enter", mine), || {
                    Phrase::new(me, "cannot", "enter").because(format!("{first} is still queued"))
                });
            }
            Self::LacksLaterTimes { process, mine, first, missing } => {
                to.condition("behind", false, || format!("{first} < {mine}"));
                compare_times(to, process, mine, true);
                to.line("wait-ack").decision(|| {
                    format!(
                        "Rule 5: {mine} is first in {me}'s queue, but {me} still needs a later message \
                         from {}.",
                        names(missing)
                    )
                });

                let peers = to.servers().filter(|&peer| peer != me);
                let count = || Count::all_but(peers, missing.iter().copied());
                to.count(("enter", mine), count, || {
                    Phrase::new(me, "cannot", "enter")
                        .because(format!("no later time from {}", servers(missing)))
                });
            }
            Self::Enters { process, mine, first, missing, needs_all } => {
                to.condition("behind", false, || format!("{first} < {mine}"));
                if needs_all {
                    compare_times(to, process, mine, false);
                }
                to.line("enter").decision(|| match missing {
                    [] => format!(
                        "Rule 5: {me} enters. {mine} is first in its queue, and it has a later message \
                         from every process."
                    ),
                    _ => format!(
                        "{me} enters without waiting for {}: {mine} is first in its queue.",
                        names(missing)
                    ),
                });

                to.after_effects(1).outcome(Rank::Step, ("enter", mine), || {
                    let enters = Phrase::new(me, "enters", "");
                    match missing {
                        [] => enters.because(format!("{mine} is first in its queue")).singular(),
                        _ => enters.because(format!("without waiting for {}", servers(missing))),
                    }
                });
            }
        }
    }
}

/// Tells the second condition of rule 5, for the peer whose latest message is the oldest.
fn compare_times(to: &mut Teller<'_, Mutex>, process: &Process, mine: Request, is_older: bool) {
    let peers = to.servers().filter(|&peer| peer != mine.process);
    to.condition("unheard", is_older, || {
        format!("{} < {mine}", peers.map(|peer| process.latest(peer)).min().text_or("none"))
    });
}

pub(super) fn names(nodes: &[NodeId]) -> String {
    nodes.iter().join(", ")
}

/// The facts of starts, channels and clients.
pub(super) enum NodeFact {
    Starts,
    StaysOut,
    DoesNothing,
    ReceivesInOrder,
    Asks { server: NodeId },
    Learns { from: NodeId, request: Request },
}

impl Fact<Mutex> for NodeFact {
    fn tell(self, to: &mut Teller<'_, Mutex>) {
        let me = to.me();
        match self {
            Self::Starts => _ = to.line("first-start"),
            Self::StaysOut => {
                let lost =
                    if me.is_client() { "its channels" } else { "its clock, its queue and its channels" };
                to.line("stay-out");
                to.decision(|| format!("{me} has lost {lost} in the crash, and takes no further part."));
                to.outcome(Rank::Turn, "restart", || {
                    Phrase::new(me, "stays", "out")
                        .because("it has lost its channels")
                        .or_they("they have lost their channels")
                });
            }
            Self::DoesNothing => {
                to.decision(|| format!("{me} does nothing: it has taken no part since its crash."));
            }
            Self::ReceivesInOrder => _ = to.line("fifo"),
            Self::Asks { server } => {
                to.decision(|| format!("{me} asks {server} to enter the critical section."));
            }
            Self::Learns { from, request } => to.decision(|| {
                format!("{me} learns that {from} has entered and left, with request {request}.")
            }),
        }
    }
}
