//! A server's facts about its chain, and about updates.

use itertools::Itertools;
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Fact, Phrase, Teller};
use lightcone_sim::{NodeId, Ns};

use crate::chain::{Chain, Config, Update, describe};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Place {
    Outside,
    Alone,
    Head,
    Middle,
    Tail,
}

impl Place {
    pub(crate) fn of(node: NodeId, config: &Config) -> Place {
        match (config.index_of(node), config.successor(node)) {
            (None, _) => Place::Outside,
            (Some(0), None) => Place::Alone,
            (Some(0), Some(_)) => Place::Head,
            (Some(_), Some(_)) => Place::Middle,
            (Some(_), None) => Place::Tail,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Place::Outside => "out of the chain",
            Place::Alone => "head and tail",
            Place::Head => "the head",
            Place::Middle => "in the middle",
            Place::Tail => "the tail",
        }
    }
}

/// `renews` says whether the master's message answers a heartbeat.
pub(crate) enum MemberFact {
    Beats,
    KnowsChain { epoch: u64, renews: bool, lease: Ns },
    StaysOut { epoch: u64, renews: bool },
    Adopts { epoch: u64, renews: bool, joins: bool },
    TakesPlace { old: Place, joins: bool },
    HandsOn,
    HasNewSuccessor { successor: NodeId, skipped: u64 },
    IsTail,
}

impl Fact<Chain> for MemberFact {
    fn tell(self, to: &mut Teller<'_, Chain>) {
        let me = to.me();
        let disk = to.disk();
        let mine = disk.config.epoch;
        match self {
            Self::Beats => to.decision(|| format!("{me} tells the master that it is up.")),
            Self::KnowsChain { epoch, renews, lease } => {
                compares_epochs(to, epoch, renews);
                let renewal = if renews && lease > Ns::ZERO { ", and renews its lease" } else { "" };
                to.decision(|| format!("{me} is in epoch {mine} already{renewal}."));
            }
            Self::StaysOut { epoch, renews } => {
                compares_epochs(to, epoch, renews);
                to.line("stay-out").decision(|| {
                    format!("{me} has lost its disk since it joined this chain, and stays out of it.")
                });
            }
            Self::Adopts { epoch, renews, joins } => {
                compares_epochs(to, epoch, renews);
                to.line("adopt");
                if joins {
                    to.line("join");
                }
            }
            Self::TakesPlace { old, joins } => takes_place(to, old, joins),
            Self::HandsOn => _ = to.line("resend-sent"),
            Self::HasNewSuccessor { successor, skipped } => to.outcome(Rank::Turn, ("resend", mine), || {
                let sent = listed(&disk.history.after(disk.acked));
                if skipped > disk.acked {
                    Phrase::new(me, "does", "not resend").because(format!("{successor} may lack {sent}"))
                } else {
                    Phrase::new(me, "resends", sent)
                        .continued(format!("to its new successor, {successor}"))
                        .singular()
                }
            }),
            Self::IsTail => _ = to.line("new-tail"),
        }
    }
}

fn compares_epochs(to: &mut Teller<'_, Chain>, epoch: u64, renews: bool) {
    let mine = to.disk().config.epoch;
    if renews {
        to.line("renew");
    }
    to.condition("is-newer", epoch > mine, || format!("{epoch} > {mine}"));
}

fn takes_place(to: &mut Teller<'_, Chain>, old: Place, joins: bool) {
    let me = to.me();
    let disk = to.disk();
    let epoch = disk.config.epoch;
    let place = Place::of(me, &disk.config);
    to.decision(|| match (joins, disk.is_complete) {
        (true, true) => format!("{me} joins as the new tail, and answers reads before it has any history."),
        (true, false) => format!("{me} joins as the new tail, and first needs its predecessor's history."),
        (false, _) => format!("{me} enters epoch {epoch}, in which it is {}.", place.name()),
    });

    // The outcome shares the column of the master's decision, where it would hide a commit of the same step.
    let commits =
        matches!(place, Place::Tail | Place::Alone) && disk.is_complete && disk.acked < disk.history.last();
    if joins || place != old && !commits {
        to.outcome(Rank::Step, ("chain", epoch), || {
            let chain = describe::chain(&disk.config);
            Phrase::new(me, "is", place.name())
                .because(format!("its chain is {chain}"))
                .or_they(format!("their chain is {chain}"))
        });
    }
}

pub(crate) enum UpdateFact<'a> {
    IgnoresEpoch { from: NodeId, epoch: u64 },
    ForwardsToHead { key: &'a str, value: &'a str, head: NodeId },
    IgnoresDuplicate,
    Drops { key: &'a str, value: &'a str },
    Numbers { key: &'a str, value: &'a str, number: u64 },
    IgnoresUpdates { from: NodeId },
    AsksForMissing { from: NodeId, before: u64 },
    Takes { from: NodeId, before: u64, fresh: &'a [Update] },
    HasCaughtUp,
    Commits { done: &'a [Update] },
    IgnoresAck { from: NodeId },
    TakesAck { from: NodeId, number: u64 },
    HasAckAlready { from: NodeId },
    TimesOut,
    IsAskedForMissing,
    Resends { successor: NodeId, before: u64, updates: &'a [Update] },
}

impl Fact<Chain> for UpdateFact<'_> {
    fn tell(self, to: &mut Teller<'_, Chain>) {
        let me = to.me();
        let disk = to.disk();
        let config = &disk.config;
        let last = disk.history.last();

        match self {
            Self::IgnoresEpoch { from, epoch } => to.line("other-epoch").decision(|| {
                format!("{me} ignores it: {from} is in epoch {epoch}, and {me} in epoch {}.", config.epoch)
            }),
            Self::ForwardsToHead { key, value, head } => {
                to.line("to-head");
                to.decision(|| format!("{me} forwards {key}={value} to {head}: writes enter at the head."));
            }
            Self::IgnoresDuplicate => {
                to.line("duplicate");
                to.decision(|| format!("{me} has this update already, and does not apply it again."));
            }
            Self::Drops { key, value } => to.decision(|| {
                if config.head() == Some(me) {
                    format!("{me} drops {key}={value}: it has not copied the history.")
                } else {
                    format!("{me} drops {key}={value}: as far as it knows, it is not the head.")
                }
            }),
            Self::Numbers { key, value, number } => {
                to.line("number").decision(|| {
                    let next = next_step(me, config);
                    format!("As the head, {me} stores {key}={value} as update {number}, and {next}.")
                });
                appends(to);
            }
            Self::IgnoresUpdates { from } => {
                checks_sender(to, "from-predecessor", from, config.predecessor(me));
                to.decision(|| format!("{me} ignores it: {from} is not its predecessor."));
            }
            Self::AsksForMissing { from, before } => {
                checks_gap(to, from, before);
                to.line("ask-missing").decision(|| {
                    format!("{me} lacks the updates after number {last}, and asks {from} for them.")
                });
            }
            Self::Takes { from, before, fresh } => takes(to, from, before, fresh),
            Self::HasCaughtUp => to.outcome(Rank::Step, ("copy", config.epoch), || {
                let copied = listed(&disk.history.after(0));
                Phrase::new(me, "has", "caught up").because(format!("it has copied {copied}")).singular()
            }),
            Self::Commits { done } => {
                to.line("commit").after_effects(1).outcome(
                    Rank::Step,
                    ("commit", config.epoch, last),
                    || {
                        let place = Place::of(me, config).name();
                        Phrase::new(me, "commits", listed(done))
                            .because(format!("it acts as {place}"))
                            .singular()
                    },
                );
                to.line("reply").after_effects(done.len() as u32).line("send-ack");
            }
            Self::IgnoresAck { from } => {
                checks_sender(to, "from-successor", from, config.successor(me));
                to.decision(|| format!("{me} ignores it: {from} is not its successor."));
            }
            Self::TakesAck { from, number } => {
                checks_sender(to, "from-successor", from, Some(from));
                to.line("acked").after_effects(1).line("pass-ack").decision(|| {
                    format!("{me} learns that the tail has update {number}, and takes it off its Sent list.")
                });
            }
            Self::HasAckAlready { from } => {
                checks_sender(to, "from-successor", from, Some(from));
                to.decision(|| {
                    format!("{me} learns that its link to {from} works. Its Sent list stays as it is.")
                });
            }
            Self::TimesOut => _ = to.line("on-resend"),
            Self::IsAskedForMissing => _ = to.line("on-missing"),
            Self::Resends { successor, before, updates: [] } => to.decision(|| {
                format!("{me} tells its successor {successor} that its history ends at number {before}.")
            }),
            Self::Resends { successor, updates, .. } => to.decision(|| {
                let sent = listed(updates);
                format!("{me} sends {sent} to its successor {successor}, which has not acknowledged that.")
            }),
        }
    }
}

fn checks_sender(to: &mut Teller<'_, Chain>, label: &str, from: NodeId, expected: Option<NodeId>) {
    to.condition(label, expected == Some(from), || format!("{from} = {}", expected.text_or("none")));
}

fn checks_gap(to: &mut Teller<'_, Chain>, predecessor: NodeId, before: u64) {
    let last = to.disk().history.last();
    checks_sender(to, "from-predecessor", predecessor, Some(predecessor));
    to.condition("gap", before > last, || format!("{before} > {last}"));
}

fn takes(to: &mut Teller<'_, Chain>, from: NodeId, before: u64, fresh: &[Update]) {
    let me = to.me();
    let disk = to.disk();
    checks_gap(to, from, before);
    to.decision(|| match fresh {
        _ if !disk.is_complete => format!("{me} has caught up with its predecessor, {from}."),
        [] => format!("{me} has all of {from}'s updates already."),
        _ => format!("{me} stores {}, and {}.", listed(fresh), next_step(me, &disk.config)),
    });

    if fresh.is_empty() {
        to.line("nothing-new");
    } else {
        appends(to.line("take"));
    }
}

fn appends(to: &mut Teller<'_, Chain>) {
    let has_successor = to.disk().config.successor(to.me()).is_some();
    to.line("append").after_effects(1).line(if has_successor { "forward" } else { "at-tail" });
}

/// The fate of an update that `me` stores.
fn next_step(me: NodeId, config: &Config) -> String {
    match config.successor(me) {
        Some(successor) => format!("forwards it to {successor}"),
        None => "commits it, as the tail, and answers the client".to_owned(),
    }
}

/// `x=1, y=2`, or `3 updates`.
fn listed(updates: &[Update]) -> String {
    match updates.len() {
        0 => "no update".to_owned(),
        1 | 2 => updates.iter().map(Update::short).join(", "),
        count => format!("{count} updates"),
    }
}
