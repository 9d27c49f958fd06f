//! What a replicated log holds: entries, the commands in them, and snapshots that stand for them. Sections are those of
//! Raft's paper.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::time::Ns;

use super::{Config, Machine, Op, Record};
use crate::digest::Digest;

/// A number with a meaning of its own, that cannot be mistaken for another.
macro_rules! number {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(pub u64);

        impl $name {
            /// The one after.
            pub const fn next(self) -> $name {
                $name(self.0.saturating_add(1))
            }

            /// The one before; 0 has none and stays.
            pub const fn prev(self) -> $name {
                $name(self.0.saturating_sub(1))
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }
    };
}

number! {
    /// A period with at most one leader: Raft's term (§5.1), the view of Viewstamped Replication, Zab's epoch. 0 is before the
    /// first election.
    Term
}

number! {
    /// A position in the log, counted from 1. 0 is the place before the first entry.
    Index
}

number! {
    /// A client's number for one of its requests (§8), growing by one each time.
    Serial
}

/// One entry of the log: a command, and the term in which a leader received it (Figure 2, `log[]`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Entry {
    /// The leader's term when it received the command.
    pub term: Term,
    /// What to do.
    pub command: Command,
}

/// What an entry tells the state machine to do.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Command {
    /// Nothing: a new leader's first entry (§8).
    NoOp,
    /// A client's request.
    Client(Arc<Request>),
    /// Nothing to the state machine: from here on, other servers belong to the cluster (dissertation, §4).
    Members(Arc<Members>),
    /// Nothing to the state machine: it belongs to a protocol above the log.
    Record(Record),
}

/// A change of the cluster's configuration, as it stands in logs.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Members {
    /// The configuration from this entry on.
    pub config: Config,
    /// Who asked for the change.
    pub request: Arc<Request>,
    /// The term whose leader was asked. Later ones may finish the change, but have nobody to answer.
    pub accepted: Term,
}

impl Members {
    /// Whether the change that was asked for is made with this entry, and not with one that a leader adds by itself.
    pub fn is_done(&self) -> bool {
        !self.config.auto_leave
    }
}

/// The last configuration in the part of a log that is discarded; `None`: that with which the cluster began.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LastMembers(pub Option<Arc<Members>>);

impl Hash for LastMembers {
    fn hash<H: Hasher>(&self, state: &mut H) {
        // Where nobody comes or goes, snapshots have the hashes that they had before anybody could.
        if let Some(members) = &self.0 {
            members.hash(state);
        }
    }
}

/// A client's request, as it travels, stands in logs, and is told from its own repetitions.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    /// Who asks.
    pub client: NodeId,
    /// Which of the client's requests it is (§8).
    pub serial: Serial,
    /// The operation that the client was asked for.
    pub id: OpId,
    /// What to do.
    pub op: Op,
}

/// What the leader's monotonic clock showed when it sent a call, for its lease; the answer brings it back.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Sent(pub Option<Ns>);

impl Hash for Sent {
    fn hash<H: Hasher>(&self, state: &mut H) {
        // Where there are no leases, messages have the hashes that they had before there were any.
        if let Some(at) = self.0 {
            at.hash(state);
        }
    }
}

/// What a state machine holds after it has executed the log up to an entry (§7).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Snapshot {
    /// The last entry that it stands for.
    pub last_included_index: Index,
    /// Term of that entry.
    pub last_included_term: Term,
    /// Keys, values and clients' sessions.
    pub machine: Machine,
    /// Ghost data: the digest of the log that it stands for.
    pub digest: Digest,
    /// "The latest configuration in the log as of last included index" (§7).
    pub members: LastMembers,
}

/// What an entry says, for a log: `x=1`.
pub fn command_text(command: &Command) -> String {
    match command {
        Command::NoOp => "no-op".to_owned(),
        Command::Client(request) => request.op.short(),
        Command::Members(members) => format!("servers {}", members.config),
        Command::Record(record) => record.to_string(),
    }
}
