//! Protocol messages. Names are the paper's.

use std::sync::Arc;

use lightcone_kit::replicated::{ApplyResult, Entry, Index, Log, Request, Serial};
use lightcone_sim::ids::NodeId;

/// Protocol messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A client asks the server that it is connected to.
    Request {
        /// The client's number for it.
        serial: Serial,
        /// What it wants.
        ask: ClientRequest,
        /// How far the servers were that it has talked to: it does not want to go back in time.
        seen: Index,
    },
    /// That server answers.
    Reply {
        /// The request's number.
        serial: Serial,
        /// What became of it.
        answer: Answer,
        /// How far the server has delivered.
        seen: Index,
    },
    /// A server passes a client's write on to the leader.
    Forward(Arc<Request>),
    /// A server asks how far it must deliver before a client may read.
    Sync(Syncing),
    /// The leader answers: up to here.
    Synced {
        /// For whom.
        syncing: Syncing,
        /// The last operation that may have been committed when the client asked.
        upto: Index,
    },
    /// Phase 0: the sender is ready to lead.
    Lead,
    /// CEPOCH: the last epoch that the follower has promised.
    CEpoch {
        /// f.p
        promised: u64,
    },
    /// NEWEPOCH: the new epoch.
    NewEpoch {
        /// e′
        epoch: u64,
    },
    /// ACK-E: the follower has promised the epoch, and tells what it has.
    AckEpoch {
        /// e′
        epoch: u64,
        /// What it has.
        held: Held,
    },
    /// NEWLEADER: the history with which the epoch begins.
    NewLeader {
        /// e′
        epoch: u64,
        /// I
        history: Log,
    },
    /// ACK-LD: the follower has accepted the history.
    AckLeader {
        /// e′
        epoch: u64,
        /// Its length.
        upto: Index,
    },
    /// A proposal.
    Propose {
        /// The leader's epoch.
        epoch: u64,
        /// The operation's place.
        index: Index,
        /// The operation, with the epoch of its zxid.
        entry: Entry,
    },
    /// ACK: the follower has accepted all up to here.
    Ack {
        /// The epoch.
        epoch: u64,
        /// The last proposal.
        upto: Index,
    },
    /// COMMIT: all up to here can be delivered.
    Commit {
        /// The epoch.
        epoch: u64,
        /// The last operation.
        upto: Index,
    },
    /// The leader is there.
    Ping {
        /// Its epoch.
        epoch: u64,
        /// All up to here can be delivered.
        upto: Index,
    },
    /// The follower is there.
    Pong {
        /// The epoch.
        epoch: u64,
        /// It has accepted all up to here.
        upto: Index,
    },
}

/// What a client wants of a server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ClientRequest {
    /// A write. Its number keeps it from being executed twice.
    Write(Arc<Request>),
    /// The value of a key, as this server has it.
    Read(lightcone_kit::replicated::Op),
    /// Asks this server to catch up with everything committed.
    Sync,
}

/// A client's `sync` under way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Syncing {
    /// Who wants it.
    pub client: NodeId,
    /// The client's number for it.
    pub serial: Serial,
}

/// What became of a request.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// Here is the answer.
    Done(ApplyResult),
    /// This server follows no leader, or is behind what the client has seen.
    Elsewhere,
}

/// What a follower tells a new leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Held {
    /// f.a: the last epoch whose history it has accepted.
    pub accepted: u64,
    /// h_f: its history.
    pub history: Log,
}

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// No leader has been heard, or no quorum has followed.
    Election,
    /// A leader shows that it is there.
    Ping,
    /// A client has waited long enough for an answer.
    Retry,
}
