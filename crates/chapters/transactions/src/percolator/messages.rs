//! Messages and timers.

use lightcone_building_blocks::txn::items::{Items, Key, Seen, Value};
use lightcone_sim::{LocalNs, NodeId};

pub type Timestamp = u64;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lock {
    /// The owning transaction's start timestamp.
    pub start: Timestamp,
    /// The owning client, for display only.
    pub client: NodeId,
    pub primary: Key,
    /// The tablet's local time when the lock was taken.
    pub since: LocalNs,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Fate {
    Committed(Timestamp),
    RolledBack,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Request {
    Timestamp,
    /// Reads the values committed up to a timestamp.
    Get(Items, Timestamp),
    /// Whether an item can be locked by the transaction with this start timestamp.
    Check(Key, Timestamp),
    /// Locks an item and stores its uncommitted value.
    Prewrite(Key, Option<Value>, Lock),
    /// Commits or rolls back the lock of the transaction with this start timestamp.
    Finish(Key, Timestamp, Fate),
    /// Asks the primary key's tablet for a transaction's outcome. An undecided transaction is rolled back if its lock
    /// has expired.
    Status(Key, Timestamp),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    Timestamp(Timestamp),
    Values(Seen),
    Locked(Key, Lock),
    Free,
    Prewritten,
    /// Another transaction has committed a write to this key since the start timestamp.
    Conflict(Key),
    /// The transaction's outcome at this item.
    Ended(Fate),
    /// The transaction is undecided, and its primary lock has not expired.
    Alive,
}

/// Identifies a request, so that its answer can be matched to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    /// The client's transaction number, from 1.
    pub txn: u32,
    pub round: u32,
    /// The request's index within its round.
    pub part: u16,
    pub client: NodeId,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Msg {
    pub call: Call,
    pub body: Body,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Body {
    Ask(Request),
    Answer(Answer),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Retries unanswered requests.
    Again,
    /// Ends a `wait` step.
    Think,
    /// Retries a read that a lock blocked.
    Backoff,
}
