//! The state of a server (Figure 2), on disk and in memory, and that of a client.

use std::sync::Arc;

use lightcone_building_blocks::client::Calls;
use lightcone_building_blocks::replicated::{Index, Log, Machine, Op, Request, Serial, Snapshot, Term};
use lightcone_sim::sorted::Set;
use lightcone_sim::{NodeId, Ns};

/// A node's durable state. The first three fields are Figure 2's "persistent state on all servers".
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// currentTerm: the latest term that this server has seen.
    pub current_term: Term,
    /// votedFor: the candidate that has this server's vote in the current term.
    pub voted_for: Option<NodeId>,
    /// `log[]`: the entries that have not been compacted.
    pub log: Log,
    /// Replaces the discarded prefix of the log (§7).
    pub snapshot: Option<Arc<Snapshot>>,
    /// Client only: the serial of its latest request (§8). Persisted so that it is not reused after a crash.
    pub serial: Serial,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Server(Server),
    Client(Client),
}

/// A server's volatile state (Figure 2).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    pub role: Role,
    /// commitIndex: the highest entry that this server knows to be committed.
    pub commit_index: Index,
    /// lastApplied: the highest entry applied to the state machine.
    pub last_applied: Index,
    pub machine: Machine,
    pub lease: Lease,
    pub reads: Reads,
    pub writes_snapshot: bool,
    /// Leader only: the target of a leadership transfer in progress.
    pub transfer: Option<NodeId>,
}

/// A server's lease state (Ongaro, *Consensus: Bridging Theory and Practice*, 2014, §6.4.1). Times are on its own
/// monotonic clock.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Lease {
    /// When this server last heard from a leader. With leases, a restart also counts. Always `None` unless leases or
    /// CheckQuorum are enabled.
    pub heard: Option<Ns>,
    /// Leader only: the send time of the latest AppendEntries that each server has answered, by server number.
    pub answered: Vec<Option<Ns>>,
    /// The last read answered under the lease: its client, its serial, and `last_applied` at the time.
    pub read: Option<(NodeId, Serial, Index)>,
}

/// A leader's state for ReadIndex reads (dissertation, §6.4). Empty if they are disabled.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Reads {
    /// The latest round of heartbeats of this term.
    pub round: u64,
    /// The latest round that each server has acknowledged, by server number.
    pub answered: Vec<u64>,
    pub waiting: Vec<WaitingRead>,
    /// The last batch of answered reads, each with its client, its serial, and `last_applied` at the time.
    pub answers: Vec<(NodeId, Serial, Index)>,
}

/// A read that waits until a majority has confirmed the leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct WaitingRead {
    pub request: Arc<Request>,
    /// readIndex: the commit index when the request arrived.
    pub read_index: Index,
    /// The heartbeat round that was started for this read.
    pub round: u64,
}

/// A server's role (§5.1, Figure 4).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Follower {
        /// The leader of the current term, if known. Clients are redirected there.
        leader: Option<NodeId>,
    },
    Candidate {
        /// The votes received, including the candidate's own.
        votes: Set<NodeId>,
    },
    Leader {
        /// Indexed by server number. The leader's own entry is unused.
        progress: Vec<Progress>,
    },
    /// Collects pre-votes before starting a term (dissertation, §9.6).
    PreCandidate {
        /// The pre-votes received, including this server's own.
        votes: Set<NodeId>,
    },
}

impl Default for Role {
    fn default() -> Role {
        Role::Follower { leader: None }
    }
}

/// A follower's replication progress, tracked by the leader (Figure 2, "volatile state on leaders").
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Progress {
    /// nextIndex: the next entry to send to the follower.
    pub next_index: Index,
    /// matchIndex: the highest entry known to be replicated on the follower.
    pub match_index: Index,
    /// The highest entry sent and not rejected since. Avoids resending entries that are in flight.
    pub sent_index: Index,
    /// Whether entries were already unacknowledged at the last heartbeat. If so, the next heartbeat resends them.
    pub overdue: bool,
    /// CheckQuorum: whether the follower has answered since the last check (dissertation, §6.2).
    pub active: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub calls: Calls<Op>,
    /// The request in progress, kept for retries.
    pub request: Option<Arc<Request>>,
}
