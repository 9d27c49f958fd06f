//! Protocol messages.

use std::sync::Arc;

use lightcone_kit::replicated::Request;
use lightcone_kit::synod::Ballot;

use super::history::History;

/// What an acceptor has accepted.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Accepted {
    /// In which ballot.
    pub ballot: Ballot,
    /// Which history.
    pub history: History,
}

/// Protocol messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// Client to acceptors: add this to your history.
    Propose {
        /// The command.
        request: Arc<Request>,
        /// Whether the receiver is to begin a ballot, for the client has waited in vain.
        lead: bool,
    },
    /// Phase 1a.
    Prepare {
        /// The new ballot.
        ballot: Ballot,
    },
    /// Phase 1b.
    Promise {
        /// The ballot that this answers.
        ballot: Ballot,
        /// What the acceptor has accepted.
        accepted: Option<Accepted>,
    },
    /// Phase 2a: go on from this history.
    Start(Accepted),
    /// Phase 2b.
    Accepted(Accepted),
    /// Instead of 1b or 2b: too late.
    Nack {
        /// What the acceptor has promised.
        promised: Ballot,
    },
}

/// What the only timer is for: a client has no answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Timer;
