//! The replica's facts: storage, hinted handoff and anti-entropy.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::readings::ms;
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Fact, Phrase, Teller};
use lightcone_sim::sorted::Map;

use crate::dynamo::{Dynamo, Stamp, Written};

/// `own` is the stamp of the copy that the replica had. `HasMerged` names the first of `count` newer versions.
pub(in crate::dynamo) enum ReplicaFact<'a> {
    TellsValue { key: &'a str, newest: Option<&'a Written> },
    KeepsOwn { key: &'a str, written: &'a Written, own: Option<Stamp> },
    Stores { key: &'a str, written: &'a Written, own: Option<Stamp> },
    StoresHint { home: NodeId, key: &'a str, written: &'a Written, own: Option<Stamp> },
    Acknowledges,
    IsRepaired { key: &'a str, written: &'a Written },

    StandsIn { home: NodeId, key: &'a str, written: &'a Written },
    HandsOver { home: NodeId, key: &'a str, written: &'a Written },
    HasNoHints,
    TakesHandoff,
    HasTakenHandoff { from: NodeId, key: &'a str, written: &'a Written, is_new: bool },
    LacksHint { key: &'a str },
    DeletesHint { from: NodeId, key: &'a str },

    PicksPeer { peer: NodeId },
    Agrees { from: NodeId },
    SendsNextLevel,
    SendsLeaves,
    SendsNewer { from: NodeId, ours: &'a Map<EcoString, Written> },
    HasMerged { from: NodeId, key: &'a str, written: &'a Written, count: usize },
}

impl Fact<Dynamo> for ReplicaFact<'_> {
    fn tell(self, to: &mut Teller<'_, Dynamo>) {
        let me = to.me();
        match self {
            Self::TellsValue { key, newest } => to.line("read").decision(|| match newest {
                Some(Written { stamp, value }) => {
                    format!("{me} answers {key}={value}, with the timestamp {}.", ms(stamp.0))
                }
                None => format!("{me} answers that it has no value of {key}."),
            }),
            Self::KeepsOwn { key, written: Written { stamp, value }, own } => {
                compare_stamps(to, *stamp, own, false);
                to.decision(|| {
                    if own == Some(*stamp) {
                        format!("{me} already has {key}={value}.")
                    } else {
                        format!("{me} discards {key}={value}: its own copy has a later timestamp.")
                    }
                });
                if own > Some(*stamp) {
                    to.outcome(Rank::Step, ("discard", stamp), || {
                        Phrase::new(me, "discards", format!("{key}={value}"))
                            .because("its copy is stamped later")
                            .or_they("their copies are stamped later")
                    });
                }
            }
            Self::Stores { key, written: Written { stamp, value }, own } => {
                compare_stamps(to, *stamp, own, true);
                to.line("store").decision(|| {
                    format!("{me} writes {key}={value} to disk: it has nothing later than {}.", ms(stamp.0))
                });
            }
            Self::StoresHint { home, key, written: Written { stamp, value }, own } => {
                compare_stamps(to, *stamp, own, true);
                to.line("hint").decision(|| {
                    format!("{me} keeps {key}={value} as a hint for {home}, until it can hand it over.")
                });
            }
            Self::Acknowledges => _ = to.line("stored"),
            Self::IsRepaired { key, written: Written { stamp, value } } => {
                to.outcome(Rank::Turn, ("repair", me, stamp), || {
                    Phrase::titled(format!("read repair at {me}")).because(format!("it stores {key}={value}"))
                });
            }

            Self::StandsIn { home, key, written: Written { stamp, value } } => {
                to.outcome(Rank::Turn, ("hint", home, stamp), || {
                    Phrase::new(me, "stands", format!("in for {home}"))
                        .because(format!("it keeps {key}={value} with a hint"))
                        .or_they(format!("they keep {key}={value} with a hint"))
                });
            }
            Self::HandsOver { home, key, written } => to.line("hand-over").decision(|| {
                format!("{me} tries to hand {key}={} over to its owner, {home}.", written.value)
            }),
            Self::HasNoHints => to.decision(|| format!("{me} has no hint left to hand over.")),
            Self::TakesHandoff => _ = to.line("take"),
            Self::HasTakenHandoff { from, key, written: Written { stamp, value }, is_new } => {
                to.outcome(Rank::Turn, ("handoff", me, stamp), || {
                    Phrase::titled(format!("hinted handoff to {me}")).because(match is_new {
                        true => format!("{key}={value} from {from}"),
                        false => format!("it does not need {key}={value}"),
                    })
                });
            }
            Self::LacksHint { key } => {
                to.decision(|| format!("{me} has no hint for this version of {key}, and deletes nothing."));
            }
            Self::DeletesHint { from, key } => {
                to.line("delete-hint");
                to.decision(|| format!("{from} has its copy of {key}, so {me} deletes the hint."));
            }

            Self::PicksPeer { peer } => {
                to.decision(|| format!("{me} picks {peer} at random for a round of anti-entropy."));
            }
            Self::Agrees { from } => to.decision(|| {
                format!("These hashes are equal: {me} and {from} agree on the keys below them.")
            }),
            Self::SendsNextLevel => {
                to.decision(|| {
                    format!("The hashes differ, so {me} sends the next level of its Merkle tree.")
                });
            }
            Self::SendsLeaves => to.decision(|| {
                format!("Leaves of the Merkle trees differ, so {me} sends the keys that it has in them.")
            }),
            Self::SendsNewer { from, ours } => to.decision(|| {
                format!("{from} is behind on {}, so {me} sends its versions.", ours.keys().join(", "))
            }),
            Self::HasMerged { from, key, written: Written { stamp, value }, count } => {
                to.outcome(Rank::Step, ("anti-entropy", me, stamp), || {
                    Phrase::titled(format!("anti-entropy at {me}")).because(match count {
                        1 => format!("{key}={value} from {from}"),
                        _ => format!("{count} keys from {from}"),
                    })
                });
            }
        }
    }
}

fn compare_stamps(to: &mut Teller<'_, Dynamo>, Stamp(time, _): Stamp, own: Option<Stamp>, is_newer: bool) {
    let own = own.map(|own| own.0);
    if own == Some(time) {
        to.line("compare")
            .condition("newer", is_newer, || format!("{0} > {0}, by the calls' ids,", ms(time)));
    } else {
        to.condition("newer", is_newer, || match own {
            Some(own) => format!("{} > {}", ms(time), ms(own)),
            None => "“I have no copy yet”".to_owned(),
        });
    }
}
