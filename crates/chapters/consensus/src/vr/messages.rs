//! Protocol messages. Names are the paper's.

use std::sync::Arc;

use lightcone_kit::replicated::{ApplyResult, Entry, Index, Log, Request, Serial};
use lightcone_sim::ids::NodeId;

/// Protocol messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// REQUEST: a client asks for an operation.
    Request(Arc<Request>),
    /// REPLY: the primary answers.
    Reply {
        /// The view, so that the client knows whom to ask.
        view: u64,
        /// The request's number.
        serial: Serial,
        /// What became of it.
        outcome: ApplyResult,
    },
    /// What replicas say to one another.
    Replica {
        /// Whose messages of before do not count.
        restarts: Restarts,
        /// The message.
        body: Body,
    },
}

/// How often each replica is known to have lost its memory: a *crash vector* (Michael, Ports, Sharma and Szekeres, *Recovering
/// Shared Objects Without Stable Storage*, 2017).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Restarts(pub Vec<u32>);

impl Restarts {
    /// The number of one replica.
    pub fn of(&self, node: NodeId) -> u32 {
        self.0.get(usize::from(node.number())).copied().unwrap_or(0)
    }

    /// Sets the number of one replica.
    pub fn set(&mut self, node: NodeId, restarts: u32) {
        let place = usize::from(node.number());
        if self.0.len() <= place {
            self.0.resize(place + 1, 0);
        }
        self.0[place] = restarts;
    }
}

/// What replicas say to one another.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Body {
    /// PREPARE (§4.1).
    Prepare {
        /// The primary's view.
        view: u64,
        /// op-number.
        op: Index,
        /// The request, and the view in which it came.
        entry: Entry,
        /// commit-number.
        commit: Index,
    },
    /// PREPAREOK: the backup has all operations up to this one.
    PrepareOk {
        /// The view.
        view: u64,
        /// op-number.
        op: Index,
    },
    /// COMMIT: sent when there is no request to carry the commit-number.
    Commit {
        /// The primary's view.
        view: u64,
        /// commit-number.
        commit: Index,
    },
    /// STARTVIEWCHANGE (§4.2).
    StartViewChange {
        /// The new view.
        view: u64,
    },
    /// DOVIEWCHANGE.
    DoViewChange {
        /// The new view.
        view: u64,
        /// What the sender has.
        held: Held,
    },
    /// STARTVIEW.
    StartView {
        /// The new view.
        view: u64,
        /// Its log.
        log: Log,
        /// commit-number.
        commit: Index,
    },
    /// Asks how often the sender has lost its memory, as far as others know.
    AskRestarts {
        /// Tells the answers apart from those to earlier questions.
        nonce: Nonce,
    },
    /// The answer to [`Body::AskRestarts`]. It is in what goes with every message.
    KnownRestarts {
        /// The question's.
        nonce: Nonce,
    },
    /// RECOVERY (§4.3).
    Recovery {
        /// Tells the answers apart from those to earlier questions.
        nonce: Nonce,
    },
    /// RECOVERYRESPONSE.
    RecoveryResponse {
        /// The sender's view.
        view: u64,
        /// The question's.
        nonce: Nonce,
        /// Log and commit-number, if the sender is the primary.
        state: Option<(Log, Index)>,
    },
    /// GETSTATE (§5.2).
    GetState {
        /// The view that the sender has heard of.
        view: u64,
        /// It needs what comes after this.
        after: Index,
    },
    /// NEWSTATE.
    NewState {
        /// The sender's view.
        view: u64,
        /// The entries come after this.
        after: Index,
        /// What the other lacks.
        entries: Vec<Entry>,
        /// commit-number.
        commit: Index,
    },
}

/// What a replica has when a view ends.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Held {
    /// Its log. The op-number is the log's length.
    pub log: Log,
    /// The last view in which its status was normal.
    pub last_normal: u64,
    /// commit-number.
    pub commit: Index,
}

/// A value that a replica uses only once (§4.3). The paper offers a clock or a counter on disk. These are both: either may fail.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Nonce {
    /// What the wall clock showed, in ns.
    pub clock: i64,
    /// How often the replica has started, by its disk.
    pub starts: u32,
}

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A backup has heard nothing from its primary, or a view change takes too long.
    Primary,
    /// A primary tells what is committed.
    Commit,
    /// A recovering replica asks again.
    Recovery,
    /// A client has waited long enough for an answer.
    Retry,
}
