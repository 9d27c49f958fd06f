//! Client requests to servers.

use lightcone_kit::txn::items::{Items, Key, Seen, Value};
use lightcone_sim::ids::NodeId;
use lightcone_sim::time::LocalNs;

/// A timestamp of the oracle.
pub type Timestamp = u64;

/// A lock on an item.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lock {
    /// The transaction, by its start timestamp.
    pub start: Timestamp,
    /// Whose it is, for readers of a run.
    pub client: NodeId,
    /// The item with the primary lock.
    pub primary: Key,
    /// When it was locked, by the clock of its server.
    pub since: LocalNs,
}

/// How a transaction ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Fate {
    /// It is committed at this timestamp.
    Committed(Timestamp),
    /// It was rolled back.
    RolledBack,
}

/// What a client asks a server for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Request {
    /// A timestamp.
    Timestamp,
    /// To read what was committed up to a timestamp.
    Get(Items, Timestamp),
    /// Whether an item can be locked by the transaction with this start timestamp.
    Check(Key, Timestamp),
    /// To lock an item and to write the value beside it.
    Prewrite(Key, Option<Value>, Lock),
    /// To replace the lock of this transaction by a `write`, or to remove it.
    Finish(Key, Timestamp, Fate),
    /// How the transaction ended that has its primary lock here. If it has not, and its lock is old, it is rolled back.
    Status(Key, Timestamp),
}

/// What a server answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// A timestamp.
    Timestamp(Timestamp),
    /// What was committed.
    Values(Seen),
    /// Another transaction has locked this.
    Locked(Key, Lock),
    /// The item can be locked.
    Free,
    /// The item is locked, and the value written.
    Prewritten,
    /// Another transaction has committed a write of this since the start timestamp.
    Conflict(Key),
    /// How the transaction has ended at this item.
    Ended(Fate),
    /// It has not ended, and its client may be alive.
    Alive,
}

/// Which request an answer is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    /// Which of its client's transactions, from 1.
    pub txn: u32,
    /// Which round of requests.
    pub round: u32,
    /// Which request of this round.
    pub part: u16,
    /// Whose.
    pub client: NodeId,
}

/// A message.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Msg {
    /// What it belongs to.
    pub call: Call,
    /// What it says.
    pub body: Body,
}

/// What a message says.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Body {
    /// By a client.
    Ask(Request),
    /// By a server.
    Answer(Answer),
}

/// What a client's timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// No answer came: it asks again.
    Again,
    /// The transaction waits, as its text says.
    Think,
    /// It has waited for a lock, and reads again.
    Backoff,
}
