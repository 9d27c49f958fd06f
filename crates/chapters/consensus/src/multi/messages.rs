//! Protocol messages.

use std::sync::Arc;

use lightcone_kit::replicated::{ApplyResult, Command, Index, Request, Sent, Serial};
use lightcone_kit::synod::Ballot;
use lightcone_sim::ids::NodeId;

/// A command for a slot, with the ballot in which it was proposed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Proposal {
    /// The leader's ballot.
    pub ballot: Ballot,
    /// What to do.
    pub command: Command,
}

/// What an acceptor tells a new leader: all that it knows from the slot on that the leader has asked about.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Promise {
    /// Commands that are chosen, from that slot on.
    pub chosen: Vec<Command>,
    /// What it has accepted in later slots.
    pub accepted: Vec<(Index, Proposal)>,
}

/// Protocol messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A client asks for an operation.
    Request(Arc<Request>),
    /// A server answers a client.
    Reply(Reply),
    /// Phase 1a, for all slots at once.
    Prepare {
        /// The new leader's ballot.
        ballot: Ballot,
        /// The first slot of which it does not know what is chosen.
        from: Index,
    },
    /// Phase 1b.
    Promise {
        /// The ballot that this answers.
        ballot: Ballot,
        /// What the acceptor knows.
        promise: Promise,
    },
    /// Phase 2a.
    Accept {
        /// The slot.
        slot: Index,
        /// What to accept there.
        proposal: Proposal,
        /// All up to this slot is chosen.
        chosen: Index,
    },
    /// Phase 2b.
    Accepted {
        /// The ballot that this answers.
        ballot: Ballot,
        /// The slot.
        slot: Index,
    },
    /// Instead of 1b or 2b: too late.
    Nack {
        /// What the acceptor has promised.
        promised: Ballot,
    },
    /// The leader is there.
    Heartbeat {
        /// Its ballot.
        ballot: Ballot,
        /// All up to this slot is chosen.
        chosen: Index,
        /// When it was sent, where the leader wants a lease.
        sent: Sent,
    },
    /// A replica lacks what is chosen from this slot on.
    Ask {
        /// The slot.
        from: Index,
    },
    /// The answer to [`Msg::Ask`].
    Chosen {
        /// The first slot.
        from: Index,
        /// What was chosen in it, and in those after it.
        commands: Vec<Command>,
    },
    /// The answer to a heartbeat, where there are leases.
    Following {
        /// The ballot that this answers.
        ballot: Ballot,
        /// When the heartbeat was sent, as it said itself.
        sent: Sent,
    },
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
    /// Another server leads.
    NotLeader {
        /// This one, as far as is known.
        hint: Option<NodeId>,
    },
}

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A server has heard no leader for long enough, or has not become one in time.
    Leader,
    /// A leader shows that it is there.
    Heartbeat,
    /// A client has waited long enough for an answer.
    Retry,
}
