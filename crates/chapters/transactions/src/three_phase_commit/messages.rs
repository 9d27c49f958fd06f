//! Messages and stored records of servers and clients.

use std::fmt;
use std::str::FromStr;

use itertools::Itertools;
use lightcone_kit::client::Calls;
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::sorted::{Map, Set};

/// A transaction: the server that a client brought it to, and which of theirs it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Txn {
    /// The server that began it.
    pub by: NodeId,
    /// Its number there, from 1.
    pub number: u32,
}

/// How far a transaction is on one server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// It has voted yes.
    Uncertain,
    /// It knows that all have voted yes.
    Committable,
    /// It has committed.
    Committed,
    /// It has aborted.
    Aborted,
}

impl Phase {
    /// Whether there is a decision.
    pub fn is_final(self) -> bool {
        matches!(self, Phase::Committed | Phase::Aborted)
    }
}

/// Protocol messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A client brings a transaction, to which these servers will say no.
    Run(OpId, Set<NodeId>),
    /// Can you commit this? The same servers will say no.
    VoteRequest(Txn, Set<NodeId>),
    /// Yes or no.
    Vote(Txn, bool),
    /// All have said yes.
    PreCommit(Txn),
    /// I know that.
    Ack(Txn),
    /// How it ends.
    Decide(Txn, bool),
    /// The servers below you are down: you coordinate.
    Elected(Txn),
    /// How far are you with this?
    StateRequest(Txn),
    /// As far as this.
    State(Txn, Phase),
    /// I was down: how did this end?
    HowDidItEnd(Txn),
    /// To a client: how it ended.
    Outcome(OpId, CommitResult),
}

/// A server's disk: its transactions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// How far each is.
    pub phases: Map<Txn, Phase>,
    /// How many it has begun itself.
    pub begun: u32,
    /// The calls that it has begun them for, so that a call that comes twice runs once.
    pub(super) calls: Set<OpId>,
}

/// What a server waits for, while a transaction has no decision.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Waits {
    /// For the coordinator.
    Coordinator(NodeId),
    /// As the coordinator, for votes: who has said yes.
    Votes(Set<NodeId>),
    /// As the coordinator that was elected, for the states of the others.
    States(Map<NodeId, Phase>),
    /// As the coordinator, for all to know: who does not yet.
    Acks(Set<NodeId>),
    /// It was down when others may have decided: it waits for one that knows.
    Others,
}

/// A transaction in a server's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct OpenTxn {
    /// What it waits for.
    pub(super) waits: Waits,
    /// Servers that did not answer in time.
    pub(super) down: Set<NodeId>,
    /// Who wants to know how it ends.
    pub(super) client: Option<(NodeId, OpId)>,
}

/// A node's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// A server, with the transactions that have no decision yet.
    Server(Map<Txn, OpenTxn>),
    /// A client.
    Client(Calls<Run>),
}

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Somebody has not answered about this transaction.
    Silence(Txn),
    /// A client has no answer.
    Patience,
}

/// What clients ask for: a transaction to which these servers say no.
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

/// The response to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum CommitResult {
    /// It is committed, or aborted.
    Decided(bool),
    /// Nobody has said how it ended.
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
        write!(f, "{}{}", self.by, self.number)
    }
}
