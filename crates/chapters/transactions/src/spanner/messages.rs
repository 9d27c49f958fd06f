//! Messages, and the log records of groups.

use std::fmt;

use lightcone_building_blocks::synod::Ballot;
use lightcone_building_blocks::txn::items::{Items, Key, Seen, Value};
use lightcone_building_blocks::txn::outcome::{AbortReason, Txn};
use lightcone_sim::sorted::Map;
use lightcone_sim::{LocalNs, NodeId};

use crate::groups::asking::GroupMsg;

pub type Timestamp = LocalNs;

/// The wound-wait priority: the client's clock when the transaction began, with the client as tiebreaker. Smaller is
/// older.
pub type Age = (LocalNs, NodeId);

/// A transaction's writes. With `None`, the item stays absent but counts as written.
pub type Writes = Map<Key, Option<Value>>;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Question {
    /// A client takes read locks and reads the latest values (§4.2.1).
    Read {
        age: Age,
        items: Items,
        /// The leader's ballot at the transaction's previous read in this group, if any. A change of leader loses the
        /// locks.
        again: Option<Ballot>,
    },
    /// A client starts two-phase commit. Sent to every participating group.
    Commit(Commit),
    /// A client aborts its transaction, releasing its locks.
    Abandon,
    /// A lock-free snapshot read (§4.2.2).
    ReadAt(Items, Timestamp),
    /// A participant's vote: its group, and its prepare timestamp or reason to abort.
    Vote(u16, Result<Timestamp, AbortReason>),
    /// Asks the coordinator to abort an undecided transaction, because it blocks an older transaction of the given
    /// client.
    Wound(NodeId),
    /// The coordinator's decision, sent to the participants.
    End(Fate),
    /// A follower asks its leader to advance the safe time to this timestamp, so that the follower can serve a read.
    Advance(Timestamp),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Commit {
    pub age: Age,
    /// The writes that belong to the receiving group.
    pub writes: Writes,
    /// The leader's ballot when the transaction read from this group, if it did.
    pub again: Option<Ballot>,
    pub coordinator: u16,
    pub groups: Vec<u16>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// The answer to `Read`: the values, and the ballot of the leader that granted the locks.
    Locked(Seen, Ballot),
    /// The answer to `ReadAt`.
    Values(Seen),
    Ended(Fate),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Fate {
    Committed(Timestamp),
    Aborted(AbortReason),
}

pub type Msg = GroupMsg<Question, Answer>;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Entry {
    Prepare(Txn, Prepared),
    /// A transaction's outcome. The coordinator includes its own group's writes, since it logs no `Prepare`.
    End(Txn, Fate, Writes),
    /// Advances the safe time: only transactions that are already prepared can still commit at or below it.
    Safe(Timestamp),
}

/// A participant's prepare record. The transaction keeps its locks until the coordinator decides.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Prepared {
    /// The prepare timestamp, a lower bound on the commit timestamp.
    pub at: Timestamp,
    pub age: Age,
    pub writes: Writes,
    /// The read locks, which a new leader must restore.
    pub reads: Vec<Items>,
    pub coordinator: u16,
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Entry::Prepare(txn, _) => write!(f, "prepare {}", txn.client),
            Entry::End(txn, Fate::Committed(_), _) => write!(f, "commit {}", txn.client),
            Entry::End(txn, Fate::Aborted(_), _) => write!(f, "abort {}", txn.client),
            Entry::Safe(_) => f.write_str("safe time"),
        }
    }
}
