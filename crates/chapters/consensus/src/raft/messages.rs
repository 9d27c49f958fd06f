//! Raft's messages and timers.

use std::hash::Hash;
use std::sync::Arc;

use lightcone_building_blocks::replicated::{
    ApplyResult, Entry, Index, Request, Sent, Serial, Snapshot, Term,
};
use lightcone_sim::NodeId;

/// The two RPCs of Figure 2, client requests (§8), and the messages of the extensions.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A candidate asks for a vote (§5.2).
    RequestVote(RequestVote),
    RequestVoteReply(RequestVoteReply),
    /// A leader replicates entries (§5.3) or sends a heartbeat (§5.2).
    AppendEntries(AppendEntries),
    AppendEntriesReply(AppendEntriesReply),
    Request(Arc<Request>),
    Reply(Reply),
    /// A server asks whether the receiver would vote for it in the next term (dissertation, §9.6).
    PreVote(RequestVote),
    PreVoteReply(RequestVoteReply),
    /// A leader asks whether it still leads, before it answers a read (dissertation, §6.4).
    Heartbeat(Heartbeat),
    HeartbeatReply(HeartbeatReply),
    /// A leader asks a follower to take over (dissertation, §3.10).
    TimeoutNow(TimeoutNow),
    /// A vote request during a leadership transfer. Servers consider it even if they have recently heard from a leader
    /// (dissertation, §4.2.3).
    RequestVoteNow(RequestVote),
    /// A leader sends its snapshot in place of entries that it has discarded (§7).
    InstallSnapshot(InstallSnapshot),
}

impl Msg {
    pub fn term(&self) -> Option<Term> {
        match self {
            Msg::RequestVote(rpc) | Msg::RequestVoteNow(rpc) | Msg::PreVote(rpc) => Some(rpc.term),
            Msg::RequestVoteReply(reply) | Msg::PreVoteReply(reply) => Some(reply.term),
            Msg::AppendEntries(rpc) => Some(rpc.term),
            Msg::AppendEntriesReply(reply) => Some(reply.term),
            Msg::Heartbeat(rpc) => Some(rpc.term),
            Msg::HeartbeatReply(reply) => Some(reply.term),
            Msg::TimeoutNow(rpc) => Some(rpc.term),
            Msg::InstallSnapshot(rpc) => Some(rpc.term),
            Msg::Request(_) | Msg::Reply(_) => None,
        }
    }

    /// Returns the sender's current term. `None` for client traffic, and for a PreVote or its approval, whose term may
    /// never start.
    pub(crate) fn sender_term(&self) -> Option<Term> {
        match self {
            Msg::PreVote(_) | Msg::PreVoteReply(RequestVoteReply { vote_granted: true, .. }) => None,
            _ => self.term(),
        }
    }

    pub(crate) fn with_term(&self, term: Term) -> Option<Msg> {
        let mut msg = self.clone();
        let place = match &mut msg {
            Msg::RequestVote(rpc) | Msg::RequestVoteNow(rpc) | Msg::PreVote(rpc) => &mut rpc.term,
            Msg::RequestVoteReply(reply) | Msg::PreVoteReply(reply) => &mut reply.term,
            Msg::AppendEntries(rpc) => &mut rpc.term,
            Msg::AppendEntriesReply(reply) => &mut reply.term,
            Msg::Heartbeat(rpc) => &mut rpc.term,
            Msg::HeartbeatReply(reply) => &mut reply.term,
            Msg::TimeoutNow(rpc) => &mut rpc.term,
            Msg::InstallSnapshot(rpc) => &mut rpc.term,
            Msg::Request(_) | Msg::Reply(_) => return None,
        };
        *place = term;
        Some(msg)
    }
}

/// Figure 2, RequestVote RPC, arguments.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RequestVote {
    pub term: Term,
    pub candidate_id: NodeId,
    /// Index of the candidate's last entry (§5.4).
    pub last_log_index: Index,
    /// Term of the candidate's last entry (§5.4).
    pub last_log_term: Term,
}

/// Figure 2, RequestVote RPC, results.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RequestVoteReply {
    /// The voter's term, for the candidate to update itself.
    pub term: Term,
    pub vote_granted: bool,
}

/// Figure 2, AppendEntries RPC, arguments.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct AppendEntries {
    pub term: Term,
    /// Lets followers redirect clients.
    pub leader_id: NodeId,
    /// Index of the entry immediately before `entries`.
    pub prev_log_index: Index,
    pub prev_log_term: Term,
    /// Empty for a heartbeat.
    pub entries: Vec<Entry>,
    pub leader_commit: Index,
    /// The send time, if leases are enabled.
    pub sent: Sent,
}

/// Figure 2, AppendEntries RPC, results.
///
/// The paper's RPC pairs a reply with its call. Here messages may be lost, duplicated or reordered, so a reply includes
/// the index that it refers to.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct AppendEntriesReply {
    /// The follower's term, for the leader to update itself.
    pub term: Term,
    pub result: Appended,
    /// Whether the call carried no entries.
    pub heartbeat: bool,
    /// The call's send time, echoed back.
    pub sent: Sent,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Appended {
    /// Success: the follower's log agrees with the leader's up to here.
    Match(Index),
    /// The call came from an earlier term.
    OldTerm,
    /// The follower has no entry at `prev_log_index` with `prev_log_term`.
    Conflict {
        /// The `prev_log_index` that was refused.
        prev_log_index: Index,
        /// The index to retry from (the optimisation at the end of §5.3): the follower's first entry of the conflicting
        /// term, or the index after its last entry.
        retry_at: Index,
    },
}

/// A heartbeat that confirms leadership for a read (dissertation, §6.4). Ordinary heartbeats are [`AppendEntries`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Heartbeat {
    pub term: Term,
    pub leader_id: NodeId,
    /// The heartbeat round, counted from 1 in each term.
    pub round: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct HeartbeatReply {
    /// The follower's term. A higher term makes the leader step down.
    pub term: Term,
    /// The round that is confirmed; 0 if the heartbeat was of an earlier term.
    pub round: u64,
}

/// Asks a follower to take over by starting an election immediately (dissertation, §3.10).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TimeoutNow {
    pub term: Term,
}

/// Figure 13, InstallSnapshot RPC, arguments. The snapshot is sent whole, not in chunks.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct InstallSnapshot {
    pub term: Term,
    /// Lets followers redirect clients.
    pub leader_id: NodeId,
    pub snapshot: Arc<Snapshot>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Reply {
    pub serial: Serial,
    pub answer: Answer,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    Outcome(ApplyResult),
    /// The client must retry with the leader (§8).
    NotLeader {
        /// The leader of the current term, as far as this server has heard.
        hint: Option<NodeId>,
    },
    /// The cluster cannot change its members at this moment (dissertation, §4.1): ask again.
    NotYet,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// The election timeout (§5.2). At a leader, it triggers CheckQuorum.
    Election,
    /// The leader's next heartbeat is due (§5.2).
    Heartbeat,
    /// A client's request timed out (§8).
    Retry,
    /// A snapshot has been written (§7).
    Snapshot,
    /// Starts a leadership transfer, or aborts one that takes too long (dissertation, §3.10).
    Transfer,
}
