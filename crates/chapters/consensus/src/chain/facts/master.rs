//! The master's facts.

use lightcone_building_blocks::register::Op;
use lightcone_sim::protocol::fact::{Fact, Phrase, Teller};
use lightcone_sim::protocol::{Rank, call_words};
use lightcone_sim::{NodeId, Ns};

use crate::chain::{Chain, describe};

pub(crate) enum MasterFact<'a> {
    Confirms { node: NodeId },
    Forwards { op: &'a Op, server: NodeId },
    Suspects { node: NodeId, silence: Ns },
    FindsDiskLost { node: NodeId },
    RecordsCopy { node: NodeId },
    Keeps { node: NodeId },
    Removes { others: usize },
    Adds,
    Announces { changed: NodeId },
    GoesOnWithout { node: NodeId },
}

impl Fact<Chain> for MasterFact<'_> {
    fn tell(self, to: &mut Teller<'_, Chain>) {
        let me = to.me();
        let config = &to.disk().config;
        let chain = || describe::chain(config);

        match self {
            Self::Confirms { node } => {
                to.line("confirm").decision(|| format!("{me} tells {node} that the chain is {}.", chain()));
            }
            Self::Forwards { op, server } => to.decision(|| {
                format!(
                    "{me} is the master and stores no data, so it forwards {} to {server}.",
                    call_words::<Chain>(&op)
                )
            }),
            Self::Suspects { node, silence } => to.line("silent").decision(|| {
                format!("{me}'s timer of {silence} for {node} fires, so it presumes that {node} has failed.")
            }),
            Self::FindsDiskLost { node } => {
                to.line("lost-disk");
                to.decision(|| format!("{node} has lost its disk, and with it its history."));
            }
            Self::RecordsCopy { node } => {
                to.line("complete");
                to.decision(|| format!("The master records that {node} has copied the history."));
            }
            Self::Keeps { node } => {
                to.condition("may-remove", false, || "0 > 0".to_owned());
                to.decision(|| format!("{me} knows of no other server that has all data: {node} stays."));
                to.outcome(Rank::Turn, ("last", node), || {
                    Phrase::new(me, "keeps", node).because("it knows no other full copy").singular()
                });
            }
            Self::Removes { others } => {
                to.condition("may-remove", true, || format!("{others} > 0"));
                to.line("remove").after_effects(1).line("decide");
            }
            Self::Adds => _ = to.line("add").after_effects(1).line("decide"),
            Self::Announces { changed } => {
                let epoch = config.epoch;
                let verb = if config.since(changed).is_some() { "adds" } else { "removes" };
                to.line("announce");
                to.decision(|| format!("{me} {verb} {changed}: in epoch {epoch}, the chain is {}.", chain()));
                to.outcome(Rank::Turn, ("chain", epoch), || {
                    Phrase::new(me, verb, changed).because(format!("the chain is {}", chain()))
                });
            }
            // The failed server misses the announcement, and the master does not wait for it.
            Self::GoesOnWithout { node } => to.stops_waiting(("announcement", node)),
        }
    }
}
