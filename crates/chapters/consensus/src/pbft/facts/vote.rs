//! The facts of the prepare and commit phases (§4.2).

use lightcone_building_blocks::digest::Digest;
use lightcone_building_blocks::replicated::{Command, Index};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Count, Phrase, Teller};

use super::{ReplicaFact, window, with_count};
use crate::named;
use crate::pbft::replica::votes;
use crate::pbft::{Pbft, Proposal, Replica, Variant};

pub(in crate::pbft) enum VoteFact<'a> {
    IgnoresPrimary { from: NodeId, view: u64 },
    IgnoresStalePrepare { from: NodeId, view: u64, n: Index },
    RecordsPrepare { from: NodeId, view: u64, n: Index, digest: Digest },
    LacksPrepares { have: usize },
    Prepares { n: Index, proposal: &'a Proposal, have: usize },
    IgnoresStaleCommit { view: u64, n: Index },
    RecordsCommit { from: NodeId, view: u64, n: Index, digest: Digest },
    Executes { n: Index, command: &'a Command, is_committed: bool },
    ResetsTimeout,
}

impl ReplicaFact for VoteFact<'_> {
    fn tell(self, pbft: &Pbft, replica: &Replica, to: &mut Teller<'_, Pbft>) {
        let me = to.me();
        let disk = to.disk();
        let quorum = pbft.quorum();
        let executed = disk.executed.last_index();
        let stale = |view: u64, n: Index| format!("view {view} old or {n} outside");

        match self {
            Self::IgnoresPrimary { from, view } => {
                to.condition("from-primary", true, || format!("{from} = {from}"));
                to.decision(|| {
                    format!(
                        "{me} ignores the prepare: {from} is the primary of view {view}, whose \
                         pre-prepare is its vote."
                    )
                });
            }
            Self::IgnoresStalePrepare { from, view, n } => {
                to.condition("from-primary", false, || format!("{from} = {}", pbft.primary(view)));
                to.condition("stale-prepare", true, || stale(view, n));
                ignores(to, "prepare", view, n);
            }
            Self::RecordsPrepare { from, view, n, digest } => {
                to.condition("from-primary", false, || format!("{from} = {}", pbft.primary(view)));
                to.condition("stale-prepare", false, || stale(view, n)).line("count-prepare");

                match disk.accepted.get(&n).filter(|proposal| proposal.view == view) {
                    Some(proposal) if proposal.digest == digest => {
                        count_prepares(to, pbft, replica, n, proposal)
                    }
                    Some(proposal) => differs(to, "prepare", from, n, proposal),
                    None => {
                        to.decision(|| {
                            format!(
                                "{me} keeps the prepare: it has no pre-prepare for number {n} in view {view}."
                            )
                        });
                        if n > executed {
                            to.waits(("prepared", view, n), || {
                                Phrase::new(me, "cannot", format!("prepare no. {n}"))
                                    .because("it has no pre-prepare")
                                    .singular()
                            });
                        }
                    }
                }
            }
            Self::LacksPrepares { have } => {
                to.condition("prepares", false, || format!("{have} ≥ {quorum}"));
            }
            Self::Prepares { n, proposal, have } => {
                to.condition("prepares", have >= quorum, || format!("{have} ≥ {quorum}"));
                to.line(if have < quorum { "done-before" } else { "enough-prepares" });
                to.line("prepared").after_effects(1).line("send-commit");
                if pbft.is(Variant::NoCommit) && n == executed.next() {
                    // The execution follows in this step, and is its heading.
                    to.stops_waiting(("prepared", proposal.view, n));
                } else if n > executed && proposal.command != Command::NoOp {
                    to.outcome(Rank::Step, ("prepared", proposal.view, n), || {
                        with_count(Phrase::new(me, "prepares", named::command(&proposal.command)), have, pbft)
                    });
                }
            }
            Self::IgnoresStaleCommit { view, n } => {
                to.condition("stale-commit", true, || stale(view, n));
                ignores(to, "commit", view, n);
            }
            Self::RecordsCommit { from, view, n, digest } => {
                to.condition("stale-commit", false, || stale(view, n)).line("count-commit");
                match disk.prepared.get(&n).filter(|proposal| proposal.view == view) {
                    _ if n <= executed => to.decision(|| {
                        format!("{me} has already executed number {n}, and needs no more commits.")
                    }),
                    Some(proposal) if proposal.digest == digest => {
                        count_commits(to, pbft, replica, n, proposal)
                    }
                    Some(proposal) => differs(to, "commit", from, n, proposal),
                    None => {
                        to.decision(|| {
                            format!("{me} keeps the commit: it has not prepared number {n} in view {view}.")
                        });
                        to.waits(("committed", n), || {
                            Phrase::new(me, "cannot", format!("commit no. {n}"))
                                .because("it has not prepared it")
                                .singular()
                        });
                    }
                }
            }
            Self::Executes { n, command, is_committed } => {
                let has_commit_phase = !pbft.is(Variant::NoCommit);
                let have = || disk.prepared.get(&n).map_or(0, |it| committers(replica, n, it).count());
                if is_committed && has_commit_phase {
                    to.condition("commits", true, || format!("{} ≥ {quorum}", have()));
                }
                to.line(if is_committed { "committed" } else { "vouched" });
                to.line("log").after_effects(1).line("apply");
                if matches!(command, Command::Client(_)) {
                    to.line("reply");
                }

                if is_committed && *command != Command::NoOp {
                    to.outcome(Rank::Step, ("committed", n), || {
                        let command = named::command(command);
                        if has_commit_phase {
                            with_count(Phrase::new(me, "commits", command), have(), pbft)
                        } else {
                            Phrase::new(me, "executes", command).because("without a commit phase")
                        }
                    });
                }
            }
            Self::ResetsTimeout => _ = to.line("progress"),
        }
    }
}

fn ignores(to: &mut Teller<'_, Pbft>, phase: &str, view: u64, n: Index) {
    let me = to.me();
    let disk = to.disk();
    to.decision(|| {
        if view < disk.view {
            format!("{me} ignores the {phase}: it has left view {view}.")
        } else {
            format!("{me} ignores the {phase}: number {n} is outside its window, {}.", window(disk))
        }
    });
}

fn differs(to: &mut Teller<'_, Pbft>, phase: &str, from: NodeId, n: Index, proposal: &Proposal) {
    let me = to.me();
    to.decision(|| {
        let command = named::command(&proposal.command);
        format!(
            "{from}'s {phase} does not count for {command}, {me}'s number {n}: its digest \
             differs."
        )
    });
}

fn count_prepares(to: &mut Teller<'_, Pbft>, pbft: &Pbft, replica: &Replica, n: Index, proposal: &Proposal) {
    let me = to.me();
    let command = || named::command(&proposal.command);
    if to.disk().prepared.get(&n).is_some_and(|known| known.view == proposal.view) {
        return to
            .decision(|| format!("{me} has already prepared {}, and needs no more prepares.", command()));
    }

    let quorum = pbft.quorum();
    let have = replica.backers(pbft, n, proposal).count();
    let so_far =
        || format!("{me} counts {have} replicas for {} as number {n}, the primary included", command());
    if have < quorum {
        to.bookkeeping(|| format!("{}. It needs {quorum}.", so_far()));
    } else {
        to.decision(|| format!("{}: it is prepared.", so_far()));
    }
    if n <= to.disk().executed.last_index() {
        return;
    }

    let topic = ("prepared", proposal.view, n);
    if have < quorum {
        let voters = to.servers();
        let count = || Count::new(voters, replica.backers(pbft, n, proposal), quorum);
        to.count(topic, count, || {
            Phrase::new(me, "cannot", format!("prepare {}", command()))
                .because(format!("it has {have} of {quorum} votes needed"))
                .singular()
        });
    } else {
        to.waits(topic, || Phrase::new(me, "has", "enough votes").continued(format!("for {}", command())));
    }
}

fn count_commits(to: &mut Teller<'_, Pbft>, pbft: &Pbft, replica: &Replica, n: Index, proposal: &Proposal) {
    let me = to.me();
    let command = || named::command(&proposal.command);
    let quorum = pbft.quorum();
    let have = committers(replica, n, proposal).count();
    let next = to.disk().executed.last_index().next();
    let topic = ("committed", n);

    if have < quorum && !pbft.is(Variant::NoCommit) {
        if n == next {
            to.condition("commits", false, || format!("{have} ≥ {quorum}"));
        }
        to.bookkeeping(|| {
            format!("{me} has {have} of the {quorum} commits that it needs for {}.", command())
        });

        let voters = to.servers();
        let count = || Count::new(voters, committers(replica, n, proposal), quorum);
        to.count(topic, count, || {
            Phrase::new(me, "cannot", format!("commit {}", command()))
                .because(format!("it has {have} of {quorum} commits needed"))
                .singular()
        });
    } else if n == next {
        to.decision(|| format!("{me} has {have} matching commits for {}, and executes it.", command()));
        to.waits(topic, || Phrase::new(me, "has", "enough commits").continued(format!("for {}", command())));
    } else {
        to.decision(|| {
            format!("{me} has enough commits for {}, but must execute number {next} first.", command())
        });
        to.waits(topic, || {
            Phrase::new(me, "holds", format!("{} back", command()))
                .because(format!("number {next} is missing"))
        });
    }
}

fn committers(replica: &Replica, n: Index, proposal: &Proposal) -> impl Iterator<Item = NodeId> {
    votes(&replica.commits, n, (proposal.view, proposal.digest))
}
