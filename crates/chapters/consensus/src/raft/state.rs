//! The state of a server (Figure 2), on disk and in memory, and that of a client.

use std::sync::Arc;

use lightcone_kit::client::Calls;
use lightcone_kit::replicated::{Index, Log, Machine, Op, Request, Serial, Snapshot, Term};
use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::Set;
use lightcone_sim::time::Ns;

/// What survives a crash. The first three are Figure 2's "persistent state on all servers", the last is a client's.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// currentTerm: the latest term that this server has seen.
    pub current_term: Term,
    /// votedFor: the candidate that has this server's vote in the current term.
    pub voted_for: Option<NodeId>,
    /// log\[\], as far as it has not been discarded.
    pub log: Log,
    /// What stands for the discarded part of the log (§7).
    pub snapshot: Option<Arc<Snapshot>>,
    /// The number of this client's latest request (§8): never used twice, crash or no crash.
    pub serial: Serial,
}

/// What a crash takes away.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// A server.
    Server(Server),
    /// A client.
    Client(Client),
}

/// A server's volatile state (Figure 2).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    /// Follower, candidate or leader (§5.1), with what only such a server knows.
    pub role: Role,
    /// commitIndex: the highest entry that this server knows to be committed.
    pub commit_index: Index,
    /// lastApplied: the highest entry that its state machine has executed.
    pub last_applied: Index,
    /// The replicated state machine.
    pub machine: Machine,
    /// What it knows for leases.
    pub lease: Lease,
    /// What it knows for reads by ReadIndex.
    pub reads: Reads,
    /// Whether it is writing a snapshot.
    pub writes_snapshot: bool,
    /// As a leader: the server to which it is handing over.
    pub transfer: Option<NodeId>,
}

/// What a server knows for leases (Ongaro, *Consensus: Bridging Theory and Practice*, 2014, §6.4.1). Times are those of its own
/// monotonic clock; where there are no leases all is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Lease {
    /// When it last heard a leader, or started.
    pub heard: Option<Ns>,
    /// As a leader, by the server's number: when the latest call was sent that this one has answered.
    pub answered: Vec<Option<Ns>>,
    /// The last read that it answered by its lease: whose, which, and how far its log was executed.
    pub read: Option<(NodeId, Serial, Index)>,
}

/// What a leader knows for reads by ReadIndex (dissertation, §6.4). Where there are none all is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Reads {
    /// The latest round of heartbeats of this term.
    pub round: u64,
    /// By the server's number: the latest round that this one has answered.
    pub answered: Vec<u64>,
    /// Reads that wait for a majority's answers.
    pub waiting: Vec<WaitingRead>,
    /// The reads that it answered last: whose, which, and how far its log was executed.
    pub answers: Vec<(NodeId, Serial, Index)>,
}

/// A read that waits until a majority has confirmed the leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct WaitingRead {
    /// What is asked.
    pub request: Arc<Request>,
    /// readIndex: how far the log was committed when the request came.
    pub read_index: Index,
    /// The round of heartbeats that was sent for it.
    pub round: u64,
}

/// A server's role (§5.1, Figure 4).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    /// Answers others, asks nothing.
    Follower {
        /// The leader of the current term, once it has been heard: clients are sent there.
        leader: Option<NodeId>,
    },
    /// Wants to lead the current term.
    Candidate {
        /// Who has voted for it, itself included.
        votes: Set<NodeId>,
    },
    /// Leads the current term.
    Leader {
        /// What it believes of each server, by the server's number; its own place is unused.
        progress: Vec<Progress>,
    },
    /// Asks whether it would be elected, before it begins a term (dissertation, §9.6).
    PreCandidate {
        /// Who would vote for it, itself included.
        votes: Set<NodeId>,
    },
}

impl Default for Role {
    fn default() -> Role {
        Role::Follower { leader: None }
    }
}

/// What a leader believes of one follower (Figure 2, "volatile state on leaders").
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Progress {
    /// nextIndex: the next entry to send to it.
    pub next_index: Index,
    /// matchIndex: the highest entry known to be replicated on it.
    pub match_index: Index,
    /// The highest entry sent to it and not refused since. What is on its way is not sent again at once.
    pub sent_index: Index,
    /// Whether what is on its way was so already at the last heartbeat: then the next one repeats it.
    pub overdue: bool,
    /// Whether it has answered since the leader last counted who does, where leaders count (dissertation, §6.2).
    pub active: bool,
}

/// A client's volatile state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    /// What it was asked for.
    pub calls: Calls<Op>,
    /// The request under way, as it is sent, and sent again.
    pub request: Option<Arc<Request>>,
}
