//! Messages, and the log records of groups.

use std::fmt;

use lightcone_kit::synod::Ballot;
use lightcone_kit::txn::items::{Items, Key, Seen, Value};
use lightcone_kit::txn::outcome::{AbortReason, Txn};
use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::Map;
use lightcone_sim::time::LocalNs;

use crate::groups::asking::GroupMsg;

/// A timestamp: a reading of somebody's clock.
pub type Timestamp = LocalNs;

/// How old a transaction is: the clock of its client when it began, and the client. Less is older.
pub type Age = (LocalNs, NodeId);

/// What a transaction writes. `None`: the item stays absent, and only counts as written.
pub type Writes = Map<Key, Option<Value>>;

/// What a group's leader is asked for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Question {
    /// By a client: to lock these items for reading, and to read them (§4.2.1).
    Read {
        /// How old its transaction is.
        age: Age,
        /// What.
        items: Items,
        /// If it has read here before: who led the group then. Another leader does not know its locks.
        again: Option<Ballot>,
    },
    /// By a client, of each group that its transaction has touched: to commit.
    Commit(Commit),
    /// By a client: to forget its transaction.
    Abandon,
    /// By a client: what these items were at a timestamp (§4.2.2).
    ReadAt(Items, Timestamp),
    /// By a participant, of the coordinator: this group is prepared, at this timestamp; or it cannot be.
    Vote(u16, Result<Timestamp, AbortReason>),
    /// By a group in which an older transaction waits for this one, of the coordinator: give it up, if you still can.
    Wound(NodeId),
    /// By the coordinator, of a participant: this is how the transaction ends.
    End(Fate),
    /// By a replica, of its leader: promise that nothing will be committed up to this timestamp, so that it can be read there.
    Advance(Timestamp),
}

/// A client's commit request.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Commit {
    /// How old the transaction is.
    pub age: Age,
    /// What it writes in this group.
    pub writes: Writes,
    /// If it has read here: who led the group then.
    pub again: Option<Ballot>,
    /// The group that coordinates.
    pub coordinator: u16,
    /// All groups that it has touched.
    pub groups: Vec<u16>,
}

/// What a group answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// This is what there is, and it is locked. So leads the group.
    Locked(Seen, Ballot),
    /// This is what there was.
    Values(Seen),
    /// So the transaction has ended.
    Ended(Fate),
}

/// How a transaction ends.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Fate {
    /// It is committed at this timestamp.
    Committed(Timestamp),
    /// It has no effect.
    Aborted(AbortReason),
}

/// A message.
pub type Msg = GroupMsg<Question, Answer>;

/// What a group writes into its log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Entry {
    /// A participant is prepared.
    Prepare(Txn, Prepared),
    /// A transaction has ended. The coordinator writes what itself has to write along with that.
    End(Txn, Fate, Writes),
    /// Only prepared transactions can still commit up to this timestamp.
    Safe(Timestamp),
}

/// A participant's promise to commit, if the coordinator says so. It holds these locks until then.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Prepared {
    /// No earlier than this can it be committed.
    pub at: Timestamp,
    /// How old it is.
    pub age: Age,
    /// What it writes here.
    pub writes: Writes,
    /// What it has read here.
    pub reads: Vec<Items>,
    /// Who decides.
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
