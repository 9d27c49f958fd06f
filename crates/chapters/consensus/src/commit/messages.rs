//! Transactions and messages.

use std::fmt;

use lightcone_building_blocks::commit::{Decision, Vote};
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::NodeId;
use lightcone_sim::sorted::Map;

/// `None` is ballot 0, in which the managers propose their own votes.
pub type Ballot = Option<lightcone_building_blocks::synod::Ballot>;

/// The managers' votes, or the votes proposed for them.
pub type Votes = Map<NodeId, Vote>;

pub(super) fn round(ballot: Ballot) -> u32 {
    ballot.map_or(0, |ballot| ballot.round)
}

pub(super) fn name(ballot: Ballot) -> String {
    ballot.text_or("0")
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Txn {
    /// A per-client sequence number, starting at 1.
    pub number: u32,
    pub client: NodeId,
}

/// The number of bits by which `Txn::as_number` shifts the client number. The sequence number stays in the low bits, so
/// a client's transactions get consecutive colours.
const CLIENT_BITS: u32 = 32;

impl Txn {
    pub(crate) fn as_number(self) -> u64 {
        u64::from(self.client.number()) << CLIENT_BITS | u64::from(self.number)
    }

    pub(crate) fn of_number(number: u64) -> Txn {
        Txn { number: number as u32, client: NodeId::client((number >> CLIENT_BITS) as u16) }
    }
}

impl fmt::Display for Txn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/t{}", self.client, self.number)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Run {
        txn: Txn,
        /// The managers that will vote no.
        no: Vec<NodeId>,
    },
    /// Manager to leader: *BeginCommit*.
    Begin {
        txn: Txn,
        /// The managers that will vote no.
        no: Vec<NodeId>,
    },
    Prepare {
        txn: Txn,
        /// The managers that will vote no.
        no: Vec<NodeId>,
    },
    /// Phase 2a of ballot 0, from a manager in its own instance.
    Vote {
        txn: Txn,
        vote: Vote,
        /// The leader to which the acceptor reports.
        leader: NodeId,
    },
    /// Phase 1a, for all instances of a transaction.
    NewBallot { txn: Txn, ballot: Ballot },
    /// Phase 1b, for all instances of a transaction.
    Promise {
        txn: Txn,
        ballot: Ballot,
        /// The acceptor's last accepted ballot and votes.
        accepted: Option<(Ballot, Votes)>,
    },
    /// Phase 2a of a ballot above 0, for all instances of a transaction.
    Accept { txn: Txn, ballot: Ballot, votes: Votes },
    /// Phase 2b, for all instances of a transaction.
    Accepted { txn: Txn, ballot: Ballot, votes: Votes },
    /// Rejects a phase 1a or 2a message, because the acceptor has promised a higher ballot.
    Nack { txn: Txn, promised: Ballot },
    /// A manager that has voted asks a leader for the outcome.
    Ask { txn: Txn },
    /// Sent by a leader to the managers, and by a manager to the client.
    Outcome { txn: Txn, decision: Decision },
}

impl Msg {
    pub(crate) fn txn(&self) -> Txn {
        match self {
            Msg::Run { txn, .. }
            | Msg::Begin { txn, .. }
            | Msg::Prepare { txn, .. }
            | Msg::Vote { txn, .. }
            | Msg::NewBallot { txn, .. }
            | Msg::Promise { txn, .. }
            | Msg::Accept { txn, .. }
            | Msg::Accepted { txn, .. }
            | Msg::Nack { txn, .. }
            | Msg::Ask { txn }
            | Msg::Outcome { txn, .. } => *txn,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Leader: the transaction is still undecided, so start a new ballot.
    Decide(Txn),
    /// Manager: no outcome has arrived since voting, so ask a leader.
    Uncertain(Txn),
    Retry,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Ret {
    pub txn: Txn,
    pub decision: Decision,
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ended = if self.decision == Decision::Commit { "committed" } else { "aborted" };
        write!(f, "{ended} {}", self.txn)
    }
}
