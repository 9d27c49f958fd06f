//! The facts of a server that receives AppendEntries.

use lightcone_building_blocks::replicated::{Command, Entry, Index, Term, command_text};
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Fact, Phrase};

use super::{Teller, commands, commands_between, deletes};
use crate::raft::Raft;
use crate::raft::messages::AppendEntries;
use crate::raft::state::Server;

/// `mine` is the term of this server's entry at `prev_log_index`.
pub(crate) enum FollowerFact<'a> {
    RejectsOldLeader {
        rpc: &'a AppendEntries,
    },
    LeadsItself {
        rpc: &'a AppendEntries,
    },
    Follows {
        rpc: &'a AppendEntries,
    },
    Agrees {
        rpc: &'a AppendEntries,
    },
    SkipsCheck {
        rpc: &'a AppendEntries,
        mine: Option<Term>,
    },
    RefusesEntries {
        rpc: &'a AppendEntries,
        mine: Option<Term>,
    },
    HasEntries {
        rpc: &'a AppendEntries,
    },
    /// The `new` entries go into the log from `index` on.
    Stores {
        rpc: &'a AppendEntries,
        index: Index,
        new: &'a [Entry],
    },
    LearnsCommit {
        server: &'a Server,
        commit_index: Index,
    },
    Acknowledges,
}

impl Fact<Raft> for FollowerFact<'_> {
    #[inline]
    fn tell(self, to: &mut Teller<'_>) {
        let me = to.me();
        let disk = to.disk();
        let terms = |rpc: &AppendEntries| format!("{} < {}", rpc.term, disk.current_term);
        let entries = |rpc: &AppendEntries, mine: Option<Term>| {
            format!("{} ≠ {}", mine.text_or("none"), rpc.prev_log_term)
        };

        match self {
            Self::RejectsOldLeader { rpc: rpc @ AppendEntries { leader_id, term, .. } } => {
                let own = disk.current_term;
                to.condition("append-term", true, || terms(rpc)).line("old-leader");
                to.decision(|| {
                    format!("{me} rejects {leader_id}'s append: term {term} is older than {me}'s term {own}.")
                });
                for (index, _) in (rpc.prev_log_index.next().0..=u64::MAX).zip(&rpc.entries) {
                    to.refusal(("entry", term, Index(index)), || format!("term {term} is over"));
                }
            }
            Self::LeadsItself { rpc } => to.condition("append-term", false, || terms(rpc)).decision(|| {
                format!("{me} leads term {} itself, and does not listen to {}.", rpc.term, rpc.leader_id)
            }),
            Self::Follows { rpc } => _ = to.condition("append-term", false, || terms(rpc)).line("follow"),
            Self::Agrees { rpc } => {
                _ = to.condition("differs", false, || entries(rpc, Some(rpc.prev_log_term)))
            }
            Self::SkipsCheck { rpc, mine } => {
                to.condition("differs", true, || entries(rpc, mine)).decision(|| {
                    format!(
                        "{me}'s log does not agree at {}, but this variant does not check.",
                        rpc.prev_log_index
                    )
                });
                if !rpc.entries.is_empty() {
                    to.outcome(Rank::Turn, ("mismatch", rpc.term, me), || {
                        Phrase::new(me, "skips", "the check").because(mismatch(rpc, mine)).singular()
                    });
                }
            }
            Self::RefusesEntries { rpc, mine } => {
                to.condition("differs", true, || entries(rpc, mine)).line("conflict").decision(|| {
                    let found = match mine {
                        Some(term) => format!("is of term {term}, not {}", rpc.prev_log_term),
                        None => "does not exist".to_owned(),
                    };
                    format!("{me} refuses the append: its entry {} {found} (Raft paper, §5.3).", rpc.prev_log_index)
                });
                if rpc.entries.iter().any(|entry| entry.command != Command::NoOp) {
                    to.outcome(Rank::Step, ("mismatch", rpc.term, me), || {
                        let refused = commands(&rpc.entries).unwrap_or_default();
                        Phrase::new(me, "refuses", refused).because(mismatch(rpc, mine)).singular()
                    });
                }
            }
            Self::HasEntries { rpc } if rpc.entries.is_empty() => {}
            Self::HasEntries { rpc } => to.line("last-new").bookkeeping(|| {
                let what = commands(&rpc.entries).unwrap_or_else(|| "the no-op".to_owned());
                format!("{me} has {what} already, and keeps its whole log: only a conflict deletes entries (Raft paper, §5.3).")
            }),
            Self::Stores { rpc, index, new } => match disk.log.get(index) {
                None => to.line("store").decision(|| stores(me, rpc, index, new)),
                Some(Entry { term: own, command }) => {
                    let leader = rpc.leader_id;
                    let term = new[0].term;
                    to.line("delete").line("store").decision(|| {
                        format!(
                            "{me} deletes its log from {index} on: its entry {} is of term {own}, the leader's of \
                             term {term} (Raft paper, §5.3).",
                            command_text(command)
                        )
                    });
                    deletes(to, index, || format!("{leader}'s log differs there"));
                }
            },
            Self::LearnsCommit { server, commit_index } => to.line("learn").decision(|| {
                let executed = commands_between(&disk.log, server.last_applied, commit_index);
                let then = executed.map(|what| format!(", and executes {what}")).unwrap_or_default();
                format!("{me} learns that the log is committed up to entry {commit_index}{then}.")
            }),
            Self::Acknowledges => _ = to.line("last-new").line("acknowledge"),
        }
    }
}

/// The reason why an append fails the consistency check.
fn mismatch(rpc: &AppendEntries, mine: Option<Term>) -> String {
    match mine {
        Some(_) => format!("its entry {} differs", rpc.prev_log_index),
        None => format!("it lacks entry {}", rpc.prev_log_index),
    }
}

/// The leader may have committed the entries since it sent them, so this tells only what its message says.
fn stores(me: NodeId, rpc: &AppendEntries, first: Index, new: &[Entry]) -> String {
    let last = Index(first.0 + new.len() as u64 - 1);
    let entries = match (commands(new), first == last) {
        (Some(command), true) => format!("{command} as entry {first}"),
        (Some(commands), false) => format!("entries {first} to {last}, with {commands}"),
        (None, true) => format!("a no-op as entry {first}"),
        (None, false) => format!("entries {first} to {last}"),
    };
    let open = if rpc.leader_commit < first { ", not yet known to be committed" } else { "" };
    format!("{me} stores {entries}{open}.")
}
