//! Messages, and the log records of ranges.

use std::fmt;

use itertools::Itertools;
use lightcone_building_blocks::hybrid::Hybrid;
use lightcone_building_blocks::txn::items::{Items, Key, Seen, Value};
use lightcone_building_blocks::txn::outcome::{AbortReason, Txn};
use lightcone_sim::sorted::Map;
use lightcone_sim::{LocalNs, NodeId};

use super::lease::Interval;
use crate::groups::asking::GroupMsg;

/// A transaction's age: its client's clock at the first attempt, with the client as tiebreaker. Smaller is older.
pub type Age = (LocalNs, NodeId);

/// A transaction's writes. With `None`, the item stays absent but counts as written.
pub type Writes = Map<Key, Option<Value>>;

/// An uncommitted write. It blocks conflicting transactions until it is resolved (§3.2).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Intent {
    pub txn: Txn,
    pub age: Age,
    /// The earliest timestamp at which the write can commit.
    pub at: Hybrid,
    /// The range with the transaction's record.
    pub anchor: u16,
    pub value: Option<Value>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Fate {
    Committed(Hybrid),
    Aborted(AbortReason),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Question {
    /// `Read(items, timestamp, uncertainty limit, age)`. The age is set if the transaction holds intents, and so could
    /// deadlock.
    Read(Items, Hybrid, Hybrid, Option<Age>),
    Write {
        age: Age,
        at: Hybrid,
        /// The range that holds the transaction record.
        anchor: u16,
        writes: Writes,
    },
    /// Checks that these items have not changed between the two timestamps.
    Refresh(Vec<Items>, Hybrid, Hybrid),
    /// Asks the anchor range to commit or abort the transaction record.
    End(Fate),
    /// Asks the anchor range for the outcome of a blocking transaction. If the flag is true, the waiter is older, and
    /// the blocker is aborted unless it has ended.
    Push(bool),
    /// Tells a range the transaction's outcome, so that it can resolve the intents.
    Resolve(Fate),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    Values(Seen),
    /// The read found a version with this timestamp in its uncertainty interval.
    Uncertain(Hybrid),
    /// The intents are written. Carries their highest timestamp.
    Written(Hybrid),
    /// True if the items are unchanged.
    Refreshed(bool),
    Ended(Fate),
}

impl Question {
    /// Returns the timestamp by which this request advances the receiver's clock.
    pub(crate) fn timestamp(&self) -> Option<Hybrid> {
        match self {
            Question::Read(_, at, ..) | Question::Write { at, .. } | Question::Refresh(_, _, at) => Some(*at),
            Question::End(fate) | Question::Resolve(fate) => fate.timestamp(),
            Question::Push(_) => None,
        }
    }
}

impl Fate {
    pub(crate) fn timestamp(&self) -> Option<Hybrid> {
        match self {
            Fate::Committed(at) => Some(*at),
            Fate::Aborted(_) => None,
        }
    }
}

/// An answer, with the clock of the server that gives it (§4.1).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Reply {
    pub answer: Answer,
    pub clock: Hybrid,
}

pub type Msg = GroupMsg<Question, Reply>;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Entry {
    Write(Map<Key, Intent>),
    /// The transaction record. The first one in the log decides the outcome.
    Record(Txn, Fate),
    /// Turns a finished transaction's intents into versions, or removes them.
    Resolve(Txn, Fate),
    Lease(Interval),
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Entry::Write(intents) => {
                write!(f, "intents on {}", intents.keys().join(" "))
            }
            Entry::Record(txn, Fate::Committed(_)) => write!(f, "commit {}", txn.client),
            Entry::Record(txn, Fate::Aborted(_)) => write!(f, "abort {}", txn.client),
            Entry::Resolve(txn, _) => write!(f, "resolve {}", txn.client),
            Entry::Lease(lease) => write!(f, "lease to {}", lease.end),
        }
    }
}

impl Entry {
    pub(crate) fn txn(&self) -> Option<Txn> {
        match self {
            Entry::Write(intents) => intents.values().next().map(|intent| intent.txn),
            Entry::Record(txn, _) | Entry::Resolve(txn, _) => Some(*txn),
            Entry::Lease(_) => None,
        }
    }
}
