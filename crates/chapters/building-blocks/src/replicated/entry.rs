//! The entries, commands and snapshots of a replicated log. Section numbers refer to the Raft paper.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use lightcone_sim::ids::OpId;
use lightcone_sim::{NodeId, Ns};

use super::{Config, Machine, Op, Record};
use crate::digest::Digest;

macro_rules! number {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(pub u64);

        impl $name {
            pub const fn next(self) -> $name {
                $name(self.0.saturating_add(1))
            }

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
    pub term: Term,
    pub command: Command,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Command {
    /// A new leader's first entry (§8).
    NoOp,
    Client(Arc<Request>),
    /// A membership change (dissertation, §4). Does not change the stored values.
    Members(Arc<Members>),
    /// An entry of a higher-level protocol. The state machine ignores it.
    Record(Record),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Members {
    /// The configuration from this entry on.
    pub config: Config,
    pub request: Arc<Request>,
    /// The term whose leader accepted the request. Later leaders may finish the change, but do not reply.
    pub accepted: Term,
}

impl Members {
    /// Whether this entry completes the requested change. False for a joint configuration with `auto_leave`: the leader
    /// must still append the entry that leaves it.
    pub fn is_done(&self) -> bool {
        !self.config.auto_leave
    }
}

/// The last configuration in the discarded part of a log; `None`: the initial configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LastMembers(pub Option<Arc<Members>>);

impl Hash for LastMembers {
    fn hash<H: Hasher>(&self, state: &mut H) {
        // Hash nothing for `None`, so that runs without membership changes keep the hashes of earlier releases.
        if let Some(members) = &self.0 {
            members.hash(state);
        }
    }
}

/// A client's request, in messages and log entries. `client` and `serial` identify duplicates.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    pub client: NodeId,
    /// The client's serial number for this request (§8).
    pub serial: Serial,
    pub id: OpId,
    pub op: Op,
}

/// The leader's monotonic clock when it sent an RPC. The reply echoes it, for the lease. `None` without leases.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Sent(pub Option<Ns>);

impl Hash for Sent {
    fn hash<H: Hasher>(&self, state: &mut H) {
        // Hash nothing for `None`, so that runs without leases keep the hashes of earlier releases.
        if let Some(at) = self.0 {
            at.hash(state);
        }
    }
}

/// The state machine after executing the log up to `last_included_index` (§7).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Snapshot {
    pub last_included_index: Index,
    pub last_included_term: Term,
    pub machine: Machine,
    /// Ghost data, for monitors only: the digest of the entries that the snapshot replaces.
    pub digest: Digest,
    /// "The latest configuration in the log as of last included index" (§7).
    pub members: LastMembers,
}

/// Formats a command for display in a log: `x=1`.
pub fn command_text(command: &Command) -> String {
    match command {
        Command::NoOp => "no-op".to_owned(),
        Command::Client(request) => request.op.short(),
        Command::Members(members) => format!("servers {}", members.config),
        Command::Record(record) => record.to_string(),
    }
}

/// Like [`command_text`], but a call in a record is in words.
pub fn command_words(command: &Command) -> String {
    match command {
        Command::Record(record) => format!("{record:#}"),
        _ => command_text(command),
    }
}
