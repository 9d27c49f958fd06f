//! Transactions and messages.

use std::fmt;

use lightcone_kit::commit::{Decision, Vote};
use lightcone_kit::words::TextOr;
use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::Map;

/// A ballot; `None`: ballot 0, which belongs to the managers themselves.
pub type Ballot = Option<lightcone_kit::synod::Ballot>;

/// The managers' votes, or the votes proposed for them.
pub type Votes = Map<NodeId, Vote>;

/// The round of a ballot.
pub(super) fn round(ballot: Ballot) -> u32 {
    ballot.map_or(0, |ballot| ballot.round)
}

/// A ballot as people write it.
pub(super) fn name(ballot: Ballot) -> String {
    ballot.text_or("0")
}

/// A transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Txn {
    /// The client's number for it, from 1.
    pub number: u32,
    /// Whose it is.
    pub client: NodeId,
}

/// The client's place in [`Txn::as_number`]: a client's transactions follow each other, and so do their colours.
const CLIENT_BITS: u32 = 32;

impl Txn {
    /// It as one number.
    pub fn as_number(self) -> u64 {
        u64::from(self.client.number()) << CLIENT_BITS | u64::from(self.number)
    }

    /// The transaction of this number.
    pub fn of_number(number: u64) -> Txn {
        Txn { number: number as u32, client: NodeId::client((number >> CLIENT_BITS) as u16) }
    }
}

impl fmt::Display for Txn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/t{}", self.client, self.number)
    }
}

/// Protocol messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// Client to manager: run a transaction.
    Run {
        /// Which.
        txn: Txn,
        /// Managers that cannot commit it.
        no: Vec<NodeId>,
    },
    /// Manager to leader: *BeginCommit*.
    Begin {
        /// Which.
        txn: Txn,
        /// Managers that cannot commit it.
        no: Vec<NodeId>,
    },
    /// Leader to manager: can you commit?
    Prepare {
        /// Which.
        txn: Txn,
        /// Managers that cannot commit it.
        no: Vec<NodeId>,
    },
    /// Phase 2a of ballot 0, from a manager in its own instance.
    Vote {
        /// On which transaction.
        txn: Txn,
        /// What.
        vote: Vote,
        /// Who leads, and wants to hear what acceptors have accepted.
        leader: NodeId,
    },
    /// Phase 1a, for all instances of a transaction.
    NewBallot {
        /// Which.
        txn: Txn,
        /// The ballot.
        ballot: Ballot,
    },
    /// Phase 1b, for all instances of a transaction.
    Promise {
        /// Which.
        txn: Txn,
        /// The ballot that this answers.
        ballot: Ballot,
        /// What the acceptor has accepted last, and in which ballot.
        accepted: Option<(Ballot, Votes)>,
    },
    /// Phase 2a of a later ballot, for all instances of a transaction.
    Accept {
        /// Which.
        txn: Txn,
        /// The ballot.
        ballot: Ballot,
        /// A value for each instance.
        votes: Votes,
    },
    /// Phase 2b, for all instances of a transaction.
    Accepted {
        /// Which.
        txn: Txn,
        /// The ballot.
        ballot: Ballot,
        /// What was accepted.
        votes: Votes,
    },
    /// Instead of 1b or 2b: too late.
    Nack {
        /// Which transaction.
        txn: Txn,
        /// What the acceptor has promised.
        promised: Ballot,
    },
    /// A prepared manager asks a leader how a transaction ends.
    Ask {
        /// Which.
        txn: Txn,
    },
    /// How a transaction ends: from a leader to managers, and from a manager to the client.
    Outcome {
        /// Which.
        txn: Txn,
        /// How.
        decision: Decision,
    },
}

impl Msg {
    /// The transaction that it is about.
    pub fn txn(&self) -> Txn {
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

/// What a timer is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Leader: a transaction has not ended.
    Decide(Txn),
    /// Manager: prepared, and no word on how it ends.
    Uncertain(Txn),
    /// Client: no answer.
    Retry,
}

/// The response to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Ret {
    /// Which transaction the call became.
    pub txn: Txn,
    /// How it ended.
    pub decision: Decision,
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ended = if self.decision == Decision::Commit { "committed" } else { "aborted" };
        write!(f, "{ended} {}", self.txn)
    }
}
