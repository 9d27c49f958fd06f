//! Protocol messages.

use std::sync::Arc;

use lightcone_building_blocks::replicated::Request;
use lightcone_building_blocks::synod::Ballot;

use super::history::History;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Accepted {
    pub ballot: Ballot,
    pub history: History,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Propose {
        request: Arc<Request>,
        /// Asks the receiver to start a new ballot, because the client timed out.
        lead: bool,
    },
    /// Phase 1a.
    Prepare { ballot: Ballot },
    /// Phase 1b.
    Promise { ballot: Ballot, accepted: Option<Accepted> },
    /// Phase 2a: the initial history of a ballot.
    Start(Accepted),
    /// Phase 2b.
    Accepted(Accepted),
    /// Rejects a phase 1a or 2a message, because the acceptor has promised a higher ballot.
    Nack { promised: Ballot },
}

/// A client's request timeout, which is the only timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Timer;
