//! The facts of a leader that replicates and commits.

use lightcone_building_blocks::quorum::majority;
use lightcone_building_blocks::replicated::{Command, Config, Index};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Count, Fact, Phrase};

use super::{Teller, commands_between, count, share};
use crate::named;
use crate::raft::state::{Role, Server};
use crate::raft::{Raft, Variant};

pub(crate) enum LeaderFact<'a> {
    Appends {
        command: &'a Command,
        variant: Variant,
    },
    SendsHeartbeats,
    Resends {
        peer: NodeId,
    },
    SendsEntries,
    IgnoresReply,
    Matches,
    BacksUp {
        peer: NodeId,
        conflict: Index,
        next: Index,
    },
    /// The leader knows of one more copy of the entries after `before`, up to `last`.
    CountsCopies {
        raft: &'a Raft,
        server: &'a Server,
        before: Index,
        last: Index,
    },
    HasCommitted {
        n: Index,
        committed: Index,
    },
    MayNotCommit {
        n: Index,
        committed: Index,
    },
    Commits {
        raft: &'a Raft,
        server: &'a Server,
        n: Index,
    },
}

impl Fact<Raft> for LeaderFact<'_> {
    #[inline]
    fn tell(self, to: &mut Teller<'_>) {
        let me = to.me();
        let disk = to.disk();
        match self {
            Self::Appends { command, variant } => to.line("append").after_effects(1).line("replicate").decision(|| {
                let when = match variant {
                    Variant::ApplyUncommitted => "at once",
                    _ => "once it is committed (Raft paper, §5.3)",
                };
                let index = disk.log.last_index().next();
                let command = named::command(command);
                format!("{me} logs {command} as entry {index} of term {}, and executes it {when}.", disk.current_term)
            }),
            Self::SendsHeartbeats => _ = to.line("heartbeat"),
            Self::Resends { peer } => to.decision(|| {
                format!("{me} has no acknowledgement from {peer}, and sends its entries again (Raft paper, §5.3).")
            }),
            Self::SendsEntries => _ = to.line("contents"),
            Self::IgnoresReply => _ = to.line("on-reply"),
            Self::Matches => _ = to.line("on-reply").line("matched"),
            Self::BacksUp { peer, conflict, next } => to.line("on-reply").line("back-up").decision(|| {
                format!("{peer}'s log does not agree at {conflict}: nextIndex for {peer} goes back to {next} (Raft paper, §5.3).")
            }),
            Self::CountsCopies { raft, server, before, last } => {
                for index in before.max(server.commit_index).0 + 1..=last.0 {
                    counts_copies(to, raft, server, Index(index));
                }
            }
            Self::HasCommitted { n, committed } => _ = to.condition("advances", false, || format!("{n} > {committed}")),
            Self::MayNotCommit { n, committed } => may_not_commit(to, n, committed),
            Self::Commits { raft, server, n } => commits(to, raft, server, n),
        }
    }
}

/// Whether the leader `me` counts a server's copy of the entry at `index`.
fn has_copy(me: NodeId, server: &Server, index: Index) -> impl Fn(&NodeId) -> bool + Copy {
    move |&voter| {
        let Role::Leader { progress } = &server.role else { return false };
        voter == me || progress.get(usize::from(voter.number())).is_some_and(|peer| peer.match_index >= index)
    }
}

/// Whether a broken leader counts its own copy, although it is no voter any more.
fn counts_itself(raft: &Raft, config: &Config, me: NodeId) -> bool {
    raft.is(Variant::RemovedLeaderCounts) && !config.voters.contains(&me)
}

/// The leader's own count of an entry's copies: `2 of 3`.
fn copies(raft: &Raft, config: &Config, me: NodeId, has_copy: impl Fn(&NodeId) -> bool + Copy) -> String {
    match counts_itself(raft, config, me) {
        true => format!(
            "{} of {}",
            config.voters.iter().copied().filter(has_copy).count() + 1,
            config.voters.len()
        ),
        false => share(config, has_copy),
    }
}

fn counts_copies(to: &mut Teller<'_>, raft: &Raft, server: &Server, index: Index) {
    let me = to.me();
    let disk = to.disk();
    let is_leader = matches!(server.role, Role::Leader { .. });

    // An earlier leader may have committed an entry of an earlier term.
    let Some(entry) = disk.log.get(index).filter(|entry| entry.term == disk.current_term && is_leader) else {
        return;
    };
    let has_copy = has_copy(me, server, index);
    let config = raft.config(&disk.log);
    let count = || match counts_itself(raft, config, me) {
        true => {
            let servers = || config.voters.iter().copied().chain([me]);
            Count::new(servers(), servers().filter(has_copy), majority(config.voters.len()))
        }
        false => count(config, has_copy),
    };
    to.awaiting(&entry.command).count(("entry", entry.term, index), count, || {
        let command = named::command(&entry.command);
        let why = format!("it counts {}", copies(raft, config, me, has_copy));
        let cannot_commit = |what: &str| Phrase::new(me, "cannot", format!("commit {what}")).because(&why);
        cannot_commit(&command).once_settled(cannot_commit(&format!("its copy of {command}")))
    });
}

fn may_not_commit(to: &mut Teller<'_>, n: Index, committed: Index) {
    let me = to.me();
    let term = to.disk().current_term;
    let Some(entry) = to.disk().log.get(n) else { return };
    let older = entry.term;

    to.condition("advances", true, || format!("{n} > {committed}"));
    to.condition("own-term", false, || format!("{older} = {term}")).decision(|| {
        format!(
            "{} is on a majority, but {me} may not commit it by counting: entry {n} is from term {older}, not {term} \
             (Raft paper, §5.4.2).",
            named::command(&entry.command)
        )
    });
    if is_change(&entry.command) {
        to.awaiting(&entry.command).outcome(Rank::Turn, ("older entry", term), || {
            Phrase::new(named::command(&entry.command), "is", "on a majority")
                .clause_because(format!("but {me} may not commit it"), "the entry is from an older term")
        });
    }
}

fn commits(to: &mut Teller<'_>, raft: &Raft, server: &Server, n: Index) {
    let me = to.me();
    let log = &to.disk().log;
    let term = to.disk().current_term;
    let of_term = log.term_at(n).unwrap_or_default();

    to.condition("advances", true, || format!("{n} > {}", server.commit_index));
    to.condition("own-term", of_term == term, || format!("{of_term} = {term}")).line("commit");
    to.decision(|| {
        if counts_itself(raft, raft.config(log), me) {
            format!("{me} is no voter, but counts its own copy: it commits the log up to {n}.")
        } else if of_term != term {
            format!(
                "Entry {n} is on a majority. {me} commits it, although it is of the older term {of_term}."
            )
        } else {
            let what = commands_between(log, server.commit_index, n).unwrap_or_else(|| "its no-op".to_owned());
            let share = share(raft.config(log), has_copy(me, server, n));
            format!("{me} commits {what}: it counts {share} copies of entry {n}, which is of its own term (Raft paper, §5.4.2).")
        }
    });

    for index in (server.commit_index.0 + 1..=n.0).map(Index) {
        let Some(entry) = log.get(index) else { continue };
        if entry.command == Command::NoOp {
            to.stops_waiting(("entry", entry.term, index));
            continue;
        }
        if entry.term != term {
            if !is_change(&entry.command) {
                continue;
            }
            // A restarted server commits its whole log again. Only what no leader has committed is news.
            to.awaiting(&entry.command);
        }

        to.settling(&entry.command).outcome(Rank::Step, ("entry", entry.term, index), || {
            let command = named::command(&entry.command);
            let config = raft.config(log);
            let share = copies(raft, config, me, has_copy(me, server, index));
            let is_alone = !config.is_joint() && config.voters.iter().eq([&me]);

            // In a broken variant, the leader's count and its conclusion may both be wrong.
            let phrase = if raft.is(Variant::Correct) {
                let reason =
                    if is_alone { format!("{me} is the only voter") } else { format!("{me} counts {share}") };
                Phrase::new(command, "is", "committed").because(reason)
            } else if is_alone {
                Phrase::new(me, "commits", command).because("it counts itself as the only voter")
            } else {
                Phrase::new(me, "commits", command).because(format!("it counts {share} copies"))
            };
            if entry.term != term && of_term == term {
                phrase.continued(format!("with {me}'s entry of term {term}"))
            } else {
                phrase
            }
        });
    }
}

/// Of an earlier term's entries, only these are worth a heading.
pub(super) fn is_change(command: &Command) -> bool {
    match command {
        Command::NoOp => false,
        Command::Client(request) => !request.op.is_read(),
        _ => true,
    }
}
