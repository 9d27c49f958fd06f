//! The paper's words as types: terms, indices, entries, the RPCs of Figure 2, and timers.

use std::hash::Hash;
use std::sync::Arc;

use lightcone_kit::replicated::{ApplyResult, Entry, Index, Request, Sent, Serial, Snapshot, Term};
use lightcone_sim::ids::NodeId;

/// What nodes send one another: the two RPCs of Figure 2, and how clients talk to servers (§8).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A candidate asks for a vote (§5.2).
    RequestVote(RequestVote),
    /// The answer to [`Msg::RequestVote`].
    RequestVoteReply(RequestVoteReply),
    /// A leader replicates entries, or shows that it is there (§5.3, §5.2).
    AppendEntries(AppendEntries),
    /// The answer to [`Msg::AppendEntries`].
    AppendEntriesReply(AppendEntriesReply),
    /// A client asks for an operation.
    Request(Arc<Request>),
    /// A server answers a client.
    Reply(Reply),
    /// A server asks whether it would have a vote in the next term (dissertation, §9.6).
    PreVote(RequestVote),
    /// The answer to [`Msg::PreVote`].
    PreVoteReply(RequestVoteReply),
    /// A leader asks whether it still leads, before it answers a read (dissertation, §6.4).
    Heartbeat(Heartbeat),
    /// The answer to [`Msg::Heartbeat`].
    HeartbeatReply(HeartbeatReply),
    /// A leader has a follower take its place (dissertation, §3.10).
    TimeoutNow(TimeoutNow),
    /// A candidate that the leader has told to take over asks for a vote. Who hears a leader votes for it all the same
    /// (dissertation, §4.2.3).
    RequestVoteNow(RequestVote),
    /// A leader sends what its state machine holds in place of entries that it has discarded (§7).
    InstallSnapshot(InstallSnapshot),
}

impl Msg {
    /// The term that it is about, in what servers say to each other.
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

    /// The term in which its sender is, in what servers say to each other. A PreVote and a yes to it are about a term that may
    /// never begin.
    pub fn sender_term(&self) -> Option<Term> {
        match self {
            Msg::PreVote(_) | Msg::PreVoteReply(RequestVoteReply { vote_granted: true, .. }) => None,
            _ => self.term(),
        }
    }

    /// The same with another term; `None`: it has none.
    pub fn with_term(&self, term: Term) -> Option<Msg> {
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
    /// The candidate's term.
    pub term: Term,
    /// Who asks for the vote.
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
    /// Whether the candidate has the vote.
    pub vote_granted: bool,
}

/// Figure 2, AppendEntries RPC, arguments.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct AppendEntries {
    /// The leader's term.
    pub term: Term,
    /// Who leads, so that followers can redirect clients.
    pub leader_id: NodeId,
    /// Index of the entry that stands before the new ones.
    pub prev_log_index: Index,
    /// Term of that entry.
    pub prev_log_term: Term,
    /// What to store; empty for a heartbeat.
    pub entries: Vec<Entry>,
    /// The leader's commitIndex.
    pub leader_commit: Index,
    /// When it was sent, where the leader wants a lease.
    pub sent: Sent,
}

/// Figure 2, AppendEntries RPC, results.
///
/// The paper's RPC pairs a reply with its call. Here messages may be lost, doubled and overtaken, so a reply says
/// itself what it is about.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct AppendEntriesReply {
    /// The follower's term, for the leader to update itself.
    pub term: Term,
    /// Success, or why not.
    pub result: Appended,
    /// Whether the call carried no entries.
    pub heartbeat: bool,
    /// When the call was sent, as it said itself.
    pub sent: Sent,
}

/// What became of an AppendEntries call.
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
        /// Where to try next (§5.3, the optimisation at its end): the first entry that the follower has of the
        /// conflicting term, or the end of its log.
        retry_at: Index,
    },
}

/// A heartbeat that asks for nothing but an answer (dissertation, §6.4). Ordinary heartbeats are [`AppendEntries`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Heartbeat {
    /// The leader's term.
    pub term: Term,
    /// Who leads.
    pub leader_id: NodeId,
    /// Which round of the leader's term it belongs to.
    pub round: u64,
}

/// The answer to a [`Heartbeat`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct HeartbeatReply {
    /// The follower's term: if it is the leader's own, that one still leads.
    pub term: Term,
    /// The round that is confirmed; 0 if the heartbeat was of an earlier term.
    pub round: u64,
}

/// A leader asks a follower to take its place: to call an election as if its election timer had fired (dissertation, §3.10).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TimeoutNow {
    /// The leader's term.
    pub term: Term,
}

/// Figure 13, InstallSnapshot RPC, arguments; all of it at once.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct InstallSnapshot {
    /// The leader's term.
    pub term: Term,
    /// Who leads, so that followers can redirect clients.
    pub leader_id: NodeId,
    /// What the leader has on its disk.
    pub snapshot: Arc<Snapshot>,
}

/// A server's answer to a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Reply {
    /// The request's number.
    pub serial: Serial,
    /// What became of it.
    pub answer: Answer,
}

/// What became of a request.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// The state machine has an answer.
    Outcome(ApplyResult),
    /// Only the leader serves clients (§8): ask that one.
    NotLeader {
        /// The leader of the current term, as far as this server has heard.
        hint: Option<NodeId>,
    },
    /// The cluster cannot change its members at this moment (dissertation, §4.1): ask again.
    NotYet,
}

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A follower or candidate has waited long enough for a leader (§5.2).
    Election,
    /// A leader shows that it is there (§5.2).
    Heartbeat,
    /// A client has waited long enough for an answer (§8).
    Retry,
    /// A snapshot has been written (§7).
    Snapshot,
    /// A leader hands over to another server, or has waited long enough for it to take over (dissertation, §3.10).
    Transfer,
}
