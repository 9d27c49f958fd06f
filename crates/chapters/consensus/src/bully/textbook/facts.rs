//! The facts of the textbook's election, each with its lines of the card, its sentence and its heading.

use lightcone_building_blocks::words::servers;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Fact, Phrase, Teller};
use lightcone_sim::{NodeId, Ns};

use crate::bully::Bully;

/// The reason why a node holds an election.
#[derive(Clone, Copy, Hash)]
pub(super) enum Cause {
    /// This coordinator has been silent.
    Silence(NodeId),
    /// An OK came, but no Coordinator.
    NoWinner,
    /// This lower node has sent Election.
    Election(NodeId),
    Recovery,
}

/// A fact with a heading follows the write or the timer that makes it true.
pub(super) enum ServerFact {
    Starts { highest: NodeId },
    HoldsElection { cause: Cause },
    Answers { from: NodeId, holds_election: bool },
    GivesUp { from: NodeId },
    IgnoresOk,
    Wins { at: Ns },
    Follows { winner: NodeId },
    SendsHeartbeat,
    KeepsFollowing { from: NodeId },
    IgnoresHeartbeat { from: NodeId },
}

impl Fact<Bully> for ServerFact {
    fn tell(self, to: &mut Teller<'_, Bully>) {
        let me = to.me();
        match self {
            Self::Starts { highest } => to
                .line("start")
                .decision(|| format!("The run begins with the highest node, {highest}, as the coordinator.")),
            Self::HoldsElection { cause } => holds_election(to, cause),
            Self::Answers { from, holds_election } => {
                to.line("answer");
                if holds_election {
                    to.decision(|| {
                        format!("{me} answers {from} with OK. It is already holding an election.")
                    });
                }
            }
            Self::GivesUp { from } => {
                to.line("give-up").decision(|| {
                    format!("{from} is up and has a higher rank, so {me} gives up and waits for the winner.")
                });
                to.outcome(Rank::Step, ("give up", me), || {
                    Phrase::new(me, "gives", "up").because(format!("{from} answers OK"))
                });
            }
            Self::IgnoresOk => to.decision(|| format!("{me} ignores it: it is not waiting for an OK.")),
            Self::Wins { at } => {
                let is_highest = to.servers().all(|node| node <= me);
                let reason = if is_highest { "no node is higher" } else { "no OK came in time" };
                to.line("win").decision(|| format!("{me} wins, and tells all lower nodes: {reason}."));

                // The time makes each victory a topic of its own, so that the story does not drop it as a repeat.
                to.outcome(Rank::Turn, ("coordinator", me, at), || {
                    Phrase::new(me, "becomes", "coordinator").because(reason).singular()
                });
            }
            Self::Follows { winner } => {
                to.line("follow")
                    .decision(|| format!("{winner} has announced its victory, so {me} follows it."));
                to.outcome(Rank::Step, ("follow", winner), || Phrase::new(me, "follows", winner));
            }
            Self::SendsHeartbeat => {
                to.line("heartbeat").decision(|| format!("{me} tells the lower nodes that it is still up."))
            }
            Self::KeepsFollowing { from } => to
                .line("keep-following")
                .decision(|| format!("{me} hears from {from}, and keeps following it.")),
            Self::IgnoresHeartbeat { from } => {
                to.decision(|| format!("{me} ignores the heartbeat: it does not follow {from}."))
            }
        }
    }
}

fn holds_election(to: &mut Teller<'_, Bully>, cause: Cause) {
    let me = to.me();
    let label = match cause {
        Cause::Silence(_) | Cause::NoWinner => "silence",
        Cause::Election(_) => "join",
        Cause::Recovery => "recover",
    };
    let higher = to.servers().filter(|&node| node > me);

    to.line(label).line("elect").decision(|| {
        let why = match cause {
            Cause::Silence(coordinator) => {
                format!("{me} times out waiting for its coordinator {coordinator}")
            }
            Cause::NoWinner => format!("{me} has had an OK, but times out waiting for the winner"),
            Cause::Election(from) => format!("{me} answers {from} with OK, and takes over"),
            Cause::Recovery => format!("{me} has recovered"),
        };
        match &higher.collect::<Vec<_>>()[..] {
            [] => format!("{why}. It holds an election, but has no higher node to ask."),
            higher => format!("{why}. It sends Election to {}.", servers(higher)),
        }
    });

    to.outcome(Rank::Turn, ("election", cause), || {
        let holds = Phrase::new(me, "holds", "an election");
        match cause {
            Cause::Silence(coordinator) => holds.because(format!("no word from {coordinator}")),
            Cause::NoWinner => holds.because("no winner was announced"),
            Cause::Election(from) => {
                holds.because(format!("it outranks {from}")).or_they(format!("they outrank {from}"))
            }
            Cause::Recovery => holds.because("it has recovered").or_they("they have recovered"),
        }
    });
}
