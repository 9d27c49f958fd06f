//! Protocol messages.

use std::sync::Arc;

use lightcone_building_blocks::replicated::{ApplyResult, Command, Index, Request, Sent, Serial};
use lightcone_building_blocks::synod::Ballot;
use lightcone_sim::NodeId;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Proposal {
    pub ballot: Ballot,
    pub command: Command,
}

/// An acceptor's state for the slots covered by a `Prepare`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Promise {
    /// The chosen commands, starting at the `from` slot of the `Prepare`.
    pub chosen: Vec<Command>,
    /// The proposals accepted in slots that are not known to be chosen.
    pub accepted: Vec<(Index, Proposal)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Request(Arc<Request>),
    Reply(Reply),
    /// Phase 1a, for all slots at once.
    Prepare {
        ballot: Ballot,
        /// The first slot whose chosen command the sender does not know.
        from: Index,
    },
    /// Phase 1b.
    Promise {
        ballot: Ballot,
        promise: Promise,
    },
    /// Phase 2a.
    Accept {
        slot: Index,
        proposal: Proposal,
        /// All slots up to this one are chosen.
        chosen: Index,
    },
    /// Phase 2b.
    Accepted {
        ballot: Ballot,
        slot: Index,
    },
    /// Rejects a message, because the acceptor has promised a higher ballot.
    Nack {
        promised: Ballot,
    },
    Heartbeat {
        ballot: Ballot,
        /// All slots up to this one are chosen.
        chosen: Index,
        /// The send time, if leases are enabled.
        sent: Sent,
    },
    /// Requests the chosen commands from slot `from` on.
    Ask {
        from: Index,
    },
    Chosen {
        from: Index,
        commands: Vec<Command>,
    },
    /// The reply to a heartbeat, if leases are enabled.
    Following {
        ballot: Ballot,
        /// The heartbeat's send time, echoed back.
        sent: Sent,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Reply {
    pub serial: Serial,
    pub answer: Answer,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    Outcome(ApplyResult),
    NotLeader { hint: Option<NodeId> },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A server has not heard from a leader, or finished phase 1, in time.
    Leader,
    Heartbeat,
    Retry,
}
