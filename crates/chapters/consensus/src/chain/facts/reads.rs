//! A server's facts about reads.

use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Fact, Phrase, Teller};
use lightcone_sim::{NodeId, Ns};

use crate::chain::{Chain, Update};

/// The way in which a server has found the version that it returns.
#[derive(Clone, Copy)]
pub(crate) enum Source {
    Tail,
    OwnCopy,
    NamedByTail,
}

pub(crate) enum ReadFact<'a> {
    ChecksLease { lease: Ns, age: Option<Ns>, is_leased: bool },
    Forwards { key: &'a str, tail: NodeId },
    Drops { key: &'a str },
    AsksTail { id: OpId, key: &'a str, number: u64 },
    IgnoresOutsider { from: NodeId },
    NamesVersion { key: &'a str, number: u64 },
    LacksVersion { number: u64 },
    Answers { id: OpId, update: Option<&'a Update>, source: Source },
    Refuses { id: OpId, had_lease: bool },
}

impl Fact<Chain> for ReadFact<'_> {
    fn tell(self, to: &mut Teller<'_, Chain>) {
        let me = to.me();
        let disk = to.disk();
        match self {
            Self::ChecksLease { lease, age, is_leased } => {
                to.condition("is-complete", disk.is_complete, || "“copied”".to_owned());
                if disk.is_complete {
                    to.condition("is-leased", is_leased, || match age {
                        _ if lease == Ns::ZERO => "“leases are off”".to_owned(),
                        Some(age) => format!("{age} ≤ {lease}"),
                        None => "“confirmed”".to_owned(),
                    });
                }
            }
            Self::Forwards { key, tail } => {
                to.line("to-tail");
                to.decision(|| format!("{me} forwards the read of {key} to the tail, {tail}."));
            }
            Self::Drops { key } => to.decision(|| {
                format!("{me} drops the read of {key}: as far as it knows, it is not the tail.")
            }),
            Self::AsksTail { id, key, number } => {
                to.condition("is-dirty", true, || format!("{number} > {}", disk.acked));
                to.line("ask-tail").decision(|| {
                    format!(
                        "{me}'s last version of {key} is dirty: it asks the tail which version is committed."
                    )
                });
                to.after_effects(1).outcome(Rank::Step, ("dirty", id), || {
                    Phrase::new(me, "asks", "the tail")
                        .because(format!("its version of {key} is dirty"))
                        .singular()
                });
            }
            Self::IgnoresOutsider { from } => {
                to.line("outsider");
                to.decision(|| {
                    format!("{from} does not belong to the chain any more: {me} does not answer.")
                });
            }
            Self::NamesVersion { key, number } => to.line("name-version").decision(|| match number {
                0 => format!("As the tail, {me} has committed no version of {key}."),
                _ => format!("As the tail, {me} names its latest version of {key}: update {number}."),
            }),
            Self::LacksVersion { number } => {
                to.decision(|| format!("{me} does not have update {number}, and cannot answer."));
            }
            Self::Answers { id, update, source } => answers(to, id, update, source),
            Self::Refuses { id, had_lease } => {
                let reason = match had_lease {
                    _ if !disk.is_complete => "it has not caught up",
                    _ if disk.config.tail() != Some(me) => "it is not the tail",
                    true => "its lease has ended",
                    false => "it has no lease yet",
                };
                to.line("refuse");
                to.decision(|| {
                    format!("{me} refuses the read, because its answer could be stale: {reason}.")
                });
                to.after_effects(1).outcome(Rank::Turn, ("read", id), || {
                    Phrase::new(me, "refuses", "the read").because(reason).singular()
                });
            }
        }
    }
}

fn answers(to: &mut Teller<'_, Chain>, id: OpId, update: Option<&Update>, source: Source) {
    let (line, why) = match source {
        Source::Tail => ("read-tail", "it acts as the tail"),
        Source::NamedByTail => ("read-version", "the tail named this version"),
        Source::OwnCopy => {
            let number = update.map_or(0, |update| update.number);
            let acked = to.disk().acked;
            to.condition("is-dirty", number > acked, || format!("{number} > {acked}"));
            ("read-here", if number > acked { "its version is still dirty" } else { "its version is clean" })
        }
    };

    let me = to.me();
    let found = || update.map_or_else(|| "nil".to_owned(), Update::short);
    to.line(line).decision(|| format!("{me} answers {} with {}: {why}.", id.client, found()));
    to.after_effects(1);
    to.outcome(Rank::Step, ("read", id), || Phrase::new(me, "returns", found()).because(why).singular());
}
