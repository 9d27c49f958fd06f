//! Protocol messages. Names are the paper's.

use std::sync::Arc;

use lightcone_building_blocks::replicated::{ApplyResult, Entry, Index, Log, Request, Serial};
use lightcone_sim::NodeId;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Request(Arc<Request>),
    Reply {
        /// Tells the client which replica is the primary.
        view: u64,
        serial: Serial,
        outcome: ApplyResult,
    },
    Replica {
        /// The sender's crash vector. Lets receivers ignore messages that were sent before a crash.
        restarts: Restarts,
        body: Body,
    },
}

/// The known number of restarts of each replica: a *crash vector* (Michael, Ports, Sharma and Szekeres, *Recovering
/// Shared Objects Without Stable Storage*, 2017).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Restarts(pub Vec<u32>);

impl Restarts {
    pub(crate) fn of(&self, node: NodeId) -> u32 {
        self.0.get(usize::from(node.number())).copied().unwrap_or(0)
    }

    pub(crate) fn set(&mut self, node: NodeId, restarts: u32) {
        let index = usize::from(node.number());
        if self.0.len() <= index {
            self.0.resize(index + 1, 0);
        }
        self.0[index] = restarts;
    }
}

/// Messages between replicas. `op` and `commit` are the paper's op-number and commit-number.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Body {
    /// PREPARE (§4.1).
    Prepare {
        view: u64,
        op: Index,
        /// The request, with the view in which it arrived.
        entry: Entry,
        commit: Index,
    },
    /// PREPAREOK: the backup has all operations up to `op`.
    PrepareOk { view: u64, op: Index },
    /// COMMIT: the primary's heartbeat, which carries the commit-number.
    Commit { view: u64, commit: Index },
    /// STARTVIEWCHANGE (§4.2).
    StartViewChange { view: u64 },
    /// DOVIEWCHANGE: sends a replica's log to the new primary.
    DoViewChange { view: u64, held: Held },
    /// STARTVIEW: the new primary announces the view and its log.
    StartView { view: u64, log: Log, commit: Index },
    /// A recovering replica asks the others for its own restart count.
    AskRestarts {
        /// Distinguishes the replies from those of an earlier recovery.
        nonce: Nonce,
    },
    /// The reply to [`Body::AskRestarts`]. The count is in the crash vector that accompanies every message.
    KnownRestarts { nonce: Nonce },
    /// RECOVERY (§4.3).
    Recovery {
        /// Distinguishes the replies from those of an earlier recovery.
        nonce: Nonce,
    },
    /// RECOVERYRESPONSE (§4.3).
    RecoveryResponse {
        view: u64,
        nonce: Nonce,
        /// Log and commit-number, if the sender is the primary.
        state: Option<(Log, Index)>,
    },
    /// GETSTATE (§5.2).
    GetState {
        view: u64,
        /// The sender needs the operations after this op-number.
        after: Index,
    },
    /// The reply to GETSTATE.
    NewState {
        view: u64,
        /// The op-number that precedes `entries`.
        after: Index,
        entries: Vec<Entry>,
        commit: Index,
    },
}

/// The state that a replica reports in DOVIEWCHANGE.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Held {
    /// The log's length is the op-number.
    pub log: Log,
    /// The last view in which the replica's status was normal (v′).
    pub last_normal: u64,
    pub commit: Index,
}

/// Identifies one recovery (§4.3). The paper suggests a clock or a counter on disk. This uses both, since either may
/// fail.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Nonce {
    /// The wall clock time, in ns.
    pub clock: i64,
    /// The replica's start count, from its disk.
    pub starts: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A backup has heard nothing from its primary, or a view change takes too long.
    Primary,
    Commit,
    /// A recovering replica resends its request.
    Recovery,
    Retry,
}
