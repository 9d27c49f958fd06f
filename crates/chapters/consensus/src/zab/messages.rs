//! Protocol messages. Names are the paper's.

use std::sync::Arc;

use lightcone_building_blocks::replicated::{ApplyResult, Entry, Index, Log, Request, Serial};
use lightcone_sim::NodeId;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Request {
        serial: Serial,
        ask: ClientRequest,
        /// The highest index that the client has seen. A server that has delivered less refuses the request.
        seen: Index,
    },
    Reply {
        serial: Serial,
        answer: Answer,
        /// The last index that the server has delivered.
        seen: Index,
    },
    /// A server passes a client's write on to the leader.
    Forward(Arc<Request>),
    /// A server asks the leader how far it must deliver before its client may read.
    Sync(Syncing),
    Synced {
        syncing: Syncing,
        /// The last operation that may have been committed when the client asked.
        upto: Index,
    },
    /// Phase 0: the sender is ready to lead.
    Lead,
    /// CEPOCH: the last epoch that the follower has promised.
    CEpoch {
        /// f.p in the paper.
        promised: u64,
    },
    /// NEWEPOCH: the new epoch.
    NewEpoch {
        /// e′ in the paper.
        epoch: u64,
    },
    /// ACK-E: the follower promises the epoch and reports its history.
    AckEpoch { epoch: u64, held: Held },
    /// NEWLEADER: the history with which the epoch begins.
    NewLeader {
        epoch: u64,
        /// The epoch's initial history (`I` in the paper).
        history: Log,
    },
    /// ACK-LD: the follower has accepted the history.
    AckLeader {
        epoch: u64,
        /// The last index of the follower's history.
        upto: Index,
    },
    /// PROPOSE: asks a follower to accept `entry` at `index`.
    Propose {
        epoch: u64,
        index: Index,
        /// The operation, with the epoch of its zxid.
        entry: Entry,
    },
    /// ACK: the follower has accepted all entries up to `upto`.
    Ack { epoch: u64, upto: Index },
    /// COMMIT: all entries up to `upto` can be delivered.
    Commit { epoch: u64, upto: Index },
    /// The leader's heartbeat.
    Ping {
        epoch: u64,
        /// The last committed index.
        upto: Index,
    },
    Pong {
        epoch: u64,
        /// The last index that the follower has accepted.
        upto: Index,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ClientRequest {
    /// The request's serial keeps the write from being executed twice.
    Write(Arc<Request>),
    /// Reads from this server's local copy, which may be stale.
    Read(lightcone_building_blocks::replicated::Op),
    /// Asks this server to catch up with everything committed.
    Sync,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Syncing {
    pub client: NodeId,
    pub serial: Serial,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    Done(ApplyResult),
    /// Try another server: this one has no leader, or lags behind the state that the client has seen.
    Elsewhere,
}

/// The state that a follower reports to a new leader in ACK-E.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Held {
    /// f.a: the last epoch whose history the follower has accepted.
    pub accepted: u64,
    /// h_f in the paper.
    pub history: Log,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Starts an election or, at a leader, checks that a quorum still follows.
    Election,
    Ping,
    Retry,
}
