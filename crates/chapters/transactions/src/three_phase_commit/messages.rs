//! Messages and stored records of servers and clients.

use std::fmt;
use std::str::FromStr;

use itertools::Itertools;
use lightcone_building_blocks::client::Calls;
use lightcone_sim::NodeId;
use lightcone_sim::ids::OpId;
use lightcone_sim::sorted::{Map, Set};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Txn {
    /// The original coordinator.
    pub by: NodeId,
    /// The sequence number at server `by`, from 1.
    pub number: u32,
}

/// A transaction's state on one server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// This server has voted yes, but does not know the other votes.
    Uncertain,
    /// This server knows that all servers have voted yes.
    Committable,
    Committed,
    Aborted,
}

impl Phase {
    pub(crate) fn is_final(self) -> bool {
        matches!(self, Phase::Committed | Phase::Aborted)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A client starts a transaction. The listed servers will vote no.
    Run(OpId, Set<NodeId>),
    /// The coordinator asks for a vote. The listed servers will vote no.
    VoteRequest(Txn, Set<NodeId>),
    Vote(Txn, bool),
    /// The coordinator announces that all servers have voted yes.
    PreCommit(Txn),
    Ack(Txn),
    /// The decision: true to commit, false to abort.
    Decide(Txn, bool),
    /// Tells the receiver that it is the new coordinator, because all lower servers are down.
    Elected(Txn),
    /// A new coordinator asks for the receiver's phase.
    StateRequest(Txn),
    State(Txn, Phase),
    /// A restarted server asks for the decision.
    HowDidItEnd(Txn),
    Outcome(OpId, CommitResult),
}

impl Msg {
    pub(super) fn txn(&self) -> Option<Txn> {
        match *self {
            Msg::Run(..) | Msg::Outcome(..) => None,
            Msg::VoteRequest(txn, _)
            | Msg::Vote(txn, _)
            | Msg::PreCommit(txn)
            | Msg::Ack(txn)
            | Msg::Decide(txn, _)
            | Msg::Elected(txn)
            | Msg::StateRequest(txn)
            | Msg::State(txn, _)
            | Msg::HowDidItEnd(txn) => Some(txn),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    pub phases: Map<Txn, Phase>,
    /// The number of transactions that this server has started.
    pub begun: u32,
    /// The client calls already started, for deduplication.
    pub(super) calls: Set<OpId>,
}

/// The messages that a server is waiting for in an undecided transaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Waits {
    Coordinator(NodeId),
    /// The coordinator is collecting votes. Holds the servers that have voted yes.
    Votes(Set<NodeId>),
    /// A newly elected coordinator is collecting the servers' phases.
    States(Map<NodeId, Phase>),
    /// The coordinator is collecting pre-commit acknowledgements. Holds the servers that have not sent one.
    Acks(Set<NodeId>),
    /// A restarted server is waiting for any other to tell it the decision.
    Others,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct OpenTxn {
    pub(super) waits: Waits,
    /// Servers that did not answer in time.
    pub(super) down: Set<NodeId>,
    /// The call to answer. Set only at the original coordinator.
    pub(super) client: Option<(NodeId, OpId)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Server(Map<Txn, OpenTxn>),
    Client(Calls<Run>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A server's timeout for this transaction.
    Silence(Txn),
    Patience,
}

/// The client operation: a transaction in which the listed servers vote no.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Run(pub Set<NodeId>);

impl FromStr for Run {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Run, &'static str> {
        let error = "it must be `run`, or `run no=B` if B is to say no";
        let words: Vec<&str> = text.split_whitespace().collect();
        match words[..] {
            ["run"] => Ok(Run(Set::new())),
            ["run", no] => {
                let names = no.strip_prefix("no=").ok_or(error)?;
                names
                    .split(',')
                    .map(|name| name.parse().map_err(|_| error))
                    .collect::<Result<_, _>>()
                    .map(Run)
            }
            _ => Err(error),
        }
    }
}

impl fmt::Display for Run {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.is_empty() { f.write_str("run") } else { write!(f, "run no={}", self.0.iter().join(",")) }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum CommitResult {
    /// True if committed, false if aborted.
    Decided(bool),
    /// The client timed out.
    Unknown,
}

impl fmt::Display for CommitResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            CommitResult::Decided(true) => "committed",
            CommitResult::Decided(false) => "aborted",
            CommitResult::Unknown => "no answer",
        })
    }
}

impl fmt::Display for Txn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Any server may coordinate, and each numbers its own transactions.
        if self.by == NodeId::server(0) {
            write!(f, "t{}", self.number)
        } else {
            write!(f, "t{}.{}", self.number, self.by)
        }
    }
}
