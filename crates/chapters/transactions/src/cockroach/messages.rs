//! Messages, and the log records of ranges.

use std::fmt;

use itertools::Itertools;
use lightcone_kit::hybrid::Hybrid;
use lightcone_kit::txn::items::{Items, Key, Seen, Value};
use lightcone_kit::txn::outcome::{AbortReason, Txn};
use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::Map;
use lightcone_sim::time::LocalNs;

use super::lease::Interval;
use crate::groups::asking::GroupMsg;

/// How old a transaction is: the clock of its client when it first began, and the client. Less is older.
pub type Age = (LocalNs, NodeId);

/// What a transaction writes. `None`: the item stays absent, and only counts as written.
pub type Writes = Map<Key, Option<Value>>;

/// A write that is not committed yet. It stands where the value will stand, and others have to wait for it (§3.2).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Intent {
    /// Whose it is.
    pub txn: Txn,
    /// How old the transaction is.
    pub age: Age,
    /// No earlier than this can it be committed.
    pub at: Hybrid,
    /// The range with the transaction's record.
    pub anchor: u16,
    /// What is written.
    pub value: Option<Value>,
}

/// How a transaction ends.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Fate {
    /// It is committed at this timestamp.
    Committed(Hybrid),
    /// It has no effect.
    Aborted(AbortReason),
}

/// What the leaseholder of a range is asked for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Question {
    /// By a client: what is there at this timestamp? Whatever was written up to the second one may have been there before the
    /// transaction began. If it has intents, others may wait for it, and so it says how old it is.
    Read(Items, Hybrid, Hybrid, Option<Age>),
    /// By a client: to lay intents.
    Write {
        /// How old the transaction is.
        age: Age,
        /// Its timestamp.
        at: Hybrid,
        /// The range with its record.
        anchor: u16,
        /// What it writes here.
        writes: Writes,
    },
    /// By a client: is what I have read at the first timestamp still there at the second one?
    Refresh(Vec<Items>, Hybrid, Hybrid),
    /// By a client, of the range with its record: this is how my transaction ends.
    End(Fate),
    /// By another range, of that range: how did it end? Somebody waits for it, who writes and is older, or not.
    Push(bool),
    /// By a client, or by the range with the record: the transaction has ended so, and its intents can go.
    Resolve(Fate),
}

/// What a range answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// This is what there was.
    Values(Seen),
    /// Something was written at this timestamp. By another clock that may be before the transaction began.
    Uncertain(Hybrid),
    /// The intents stand, at this timestamp or before it.
    Written(Hybrid),
    /// All is as it was read; or not.
    Refreshed(bool),
    /// So the transaction has ended.
    Ended(Fate),
}

impl Question {
    /// The latest reading of the sender's clock that it carries.
    pub fn timestamp(&self) -> Option<Hybrid> {
        match self {
            Question::Read(_, at, ..) | Question::Write { at, .. } | Question::Refresh(_, _, at) => Some(*at),
            Question::End(fate) | Question::Resolve(fate) => fate.timestamp(),
            Question::Push(_) => None,
        }
    }
}

impl Fate {
    /// The timestamp of a commit.
    pub fn timestamp(&self) -> Option<Hybrid> {
        match self {
            Fate::Committed(at) => Some(*at),
            Fate::Aborted(_) => None,
        }
    }
}

/// An answer, with the clock of the server that gives it (§4.1).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Reply {
    /// The answer.
    pub answer: Answer,
    /// The server's hybrid logical clock.
    pub clock: Hybrid,
}

/// A message.
pub type Msg = GroupMsg<Question, Reply>;

/// What a range writes into its log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Entry {
    /// Intents, by their keys.
    Write(Map<Key, Intent>),
    /// The record of a transaction: how it ended.
    Record(Txn, Fate),
    /// Intents of a transaction that has ended become values, or vanish.
    Resolve(Txn, Fate),
    /// A leader takes a lease, or extends it.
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
    /// The transaction that it is about.
    pub fn txn(&self) -> Option<Txn> {
        match self {
            Entry::Write(intents) => intents.values().next().map(|intent| intent.txn),
            Entry::Record(txn, _) | Entry::Resolve(txn, _) => Some(*txn),
            Entry::Lease(_) => None,
        }
    }
}
