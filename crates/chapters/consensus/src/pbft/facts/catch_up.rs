//! The facts of restarts, checkpoints (§4.3) and retransmission.

use itertools::Itertools;
use lightcone_building_blocks::digest::Digest;
use lightcone_building_blocks::replicated::{Command, Index};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Count, Phrase, Teller};

use super::ReplicaFact;
use crate::named;
use crate::pbft::{Pbft, Replica, Stable};

pub(in crate::pbft) enum CatchUpFact<'a> {
    Boots,
    Restores,
    TakesCheckpoint,
    IgnoresCheckpoint { from: NodeId },
    HasStableCheckpoint { stable: Index },
    LacksCheckpoints { n: Index, digest: Digest, same: usize },
    Stabilizes { n: Index, same: usize },
    AsksAgain,
    AnswersStatus { from: NodeId, view: u64, executed: Index },
    RecordsReports { from: NodeId, first: Index, commands: &'a [Command] },
    CatchesUp { next: Index, executed: Index },
    LacksReports { next: Index },
}

impl ReplicaFact for CatchUpFact<'_> {
    fn tell(self, pbft: &Pbft, replica: &Replica, to: &mut Teller<'_, Pbft>) {
        let me = to.me();
        let disk = to.disk();
        let quorum = pbft.quorum();
        let needed = pbft.faulty() + 1;
        let servers = to.servers();

        match self {
            Self::Boots => _ = to.line("ground"),
            Self::Restores => {
                let view = disk.view;
                to.line("restore").decision(|| {
                    let executed = disk.executed.last_index();
                    format!(
                        "{me} reads view {view} and its log up to number {executed} from disk, and \
                         asks what it has missed."
                    )
                });
            }
            Self::TakesCheckpoint => _ = to.line("send-checkpoint"),
            Self::IgnoresCheckpoint { from } => {
                to.decision(|| format!("{me} already has this checkpoint of {from}, or a later one."))
            }
            Self::HasStableCheckpoint { stable } => {
                to.decision(|| format!("{me}'s checkpoint {stable} is already stable."))
            }
            Self::LacksCheckpoints { n, digest, same } => {
                to.condition("checkpoints", false, || format!("{same} ≥ {quorum}"));
                to.bookkeeping(|| {
                    format!("{me} has {same} of the {quorum} equal digests that make checkpoint {n} stable.")
                });

                let equal = replica.checkpoints.iter().filter(|(_, known)| **known == (n, digest));
                let count = || Count::new(servers, equal.map(|(node, _)| *node), quorum);
                to.count(("checkpoint", n), count, || {
                    Phrase::new(me, "waits", format!("for checkpoint {n}"))
                        .because(format!("it has {same} of {quorum} votes needed"))
                        .singular()
                });
            }
            Self::Stabilizes { n, same } => {
                to.condition("checkpoints", true, || format!("{same} ≥ {quorum}"));
                to.line("stable").decision(|| {
                    format!(
                        "{same} replicas report the same state after number {n}, so {me} discards its \
                         messages up to there."
                    )
                });
                to.after_effects(1).outcome(Rank::Step, ("checkpoint", n), || {
                    Phrase::new(format!("checkpoint {n}"), "is", "stable")
                        .because(format!("{me} counts {same} of {}", pbft.servers))
                });
            }
            Self::AsksAgain => to.line("status").decision(|| {
                if disk.is_changing {
                    return format!("{me} still waits for view {}, and repeats its view-change.", disk.view);
                }
                let next = disk.executed.last_index().next();
                format!("{me} cannot execute number {next} yet, and asks the others to resend what it lacks.")
            }),
            Self::AnswersStatus { from, view, executed } => {
                to.decision(|| answer_to_status(me, disk, from, view, executed));
                if executed < disk.executed.last_index() {
                    to.line("report");
                }
            }
            Self::RecordsReports { from, first, commands } => {
                let next = disk.executed.last_index().next();
                to.decision(|| match replica.vouched(pbft, next) {
                    Some(command) => {
                        let command = named::command(&command);
                        format!(
                            "{me} executes {command} as number {next}: {needed} replicas report it, and at \
                             most f may lie."
                        )
                    }
                    None if first.0.saturating_add(commands.len() as u64) <= next.0 => {
                        format!("{me} has already executed these requests.")
                    }
                    None => {
                        format!(
                            "{from} could be faulty: {me} waits for {needed} equal reports on number {next}."
                        )
                    }
                });
            }
            Self::CatchesUp { next, executed } => to.outcome(Rank::Turn, ("caught up", next), || {
                Phrase::new(me, "catches", "up").continued(format!("to number {executed}"))
            }),
            Self::LacksReports { next } => {
                let count =
                    || Count::new(servers.filter(|&node| node != me), reporters(replica, next), needed);
                to.count(("caught up", next), count, || {
                    Phrase::new(me, "lacks", format!("number {next}"))
                        .because(format!("it needs {needed} equal reports"))
                        .singular()
                });
            }
        }
    }
}

/// The largest group of replicas that report the same request as number `n`.
fn reporters(replica: &Replica, n: Index) -> Vec<NodeId> {
    let reports = || replica.reports.iter().filter(|((number, _), _)| *number == n);
    let groups = reports().map(|(_, command)| {
        reports().filter(|(_, other)| *other == command).map(|((_, node), _)| *node).collect_vec()
    });
    groups.max_by_key(Vec::len).unwrap_or_default()
}

fn answer_to_status(me: NodeId, disk: &Stable, from: NodeId, view: u64, executed: Index) -> String {
    let last = disk.executed.last_index();
    let can_resend = view <= disk.view || disk.is_changing;
    let mut later = disk.accepted.iter_from(&executed.next());

    if executed < last {
        format!("{me} has executed up to number {last}, and sends {from} requests that it lacks.")
    } else if can_resend && later.any(|(_, proposal)| proposal.view == view) {
        format!(
            "{me} is no further than {from}, and resends its own messages for the numbers \
             after {executed}."
        )
    } else if view < disk.view && !disk.is_changing {
        format!("{me} shows {from} that view {} has begun.", disk.view)
    } else {
        format!("{me} has no request of that view after number {executed} to resend to {from}.")
    }
}
