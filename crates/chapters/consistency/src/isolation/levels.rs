//! What each isolation level locks, and for how long: Table 2 of Berenson et al.

use lightcone_kit::txn::items::Items;
use lightcone_kit::txn::language::ReadMode;
use lightcone_kit::txn::outcome::Request;
use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use crate::compat::isolation_levels::*;

/// An isolation level, by its mechanism.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Level {
    /// Degree 0 of Gray et al.: a write is one step, and that is all.
    #[serde(rename = "degree-0")]
    Degree0,
    /// Degree 1.
    ReadUncommitted,
    /// Degree 2.
    ReadCommitted,
    /// Degree 2, and the item under the cursor is held.
    CursorStability,
    /// Items that were read are held, predicates are not.
    RepeatableRead,
    /// Versions instead of locks: each transaction reads what was committed when it began, and of two that write the same the
    /// first committer wins (§4.2).
    SnapshotIsolation,
    /// Degree 3: strict two-phase locking, of predicates, too.
    #[default]
    Serializable,
}

impl Level {
    /// All of them, the weakest first.
    pub const ALL: [Level; 7] = [
        Level::Degree0,
        Level::ReadUncommitted,
        Level::ReadCommitted,
        Level::CursorStability,
        Level::RepeatableRead,
        Level::SnapshotIsolation,
        Level::Serializable,
    ];
}

/// How a lock lets others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Mode {
    /// Others may read, too.
    Read,
    /// Nobody else may do either.
    Write,
}

/// For how long something is locked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Duration {
    /// Not at all: others' locks do not matter.
    None,
    /// Until the step is done. As a step takes no time here, all that is left of it is to wait for others.
    Short,
    /// Until the cursor moves on.
    Cursor,
    /// Until the transaction ends.
    Long,
    /// Nobody waits for it, and it is looked at when the transaction commits.
    Validated,
}

/// What a step has to lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LockRequest {
    /// What.
    pub items: Items,
    /// In which way.
    pub mode: Mode,
    /// For how long.
    pub duration: Duration,
}

impl Level {
    /// What a step has to lock; `None`: it touches nothing.
    pub fn needs(self, request: &Request) -> Option<LockRequest> {
        let (items, mode, duration) = match request {
            Request::Read(ReadMode::LookingBack, items) => (items.clone(), Mode::Read, Duration::None),
            Request::Read(ReadMode::ForUpdate, items) => (items.clone(), Mode::Write, self.writes()),
            Request::Read(how, items @ Items::One(_)) => (items.clone(), Mode::Read, self.reads(*how)),
            Request::Read(_, items) => (items.clone(), Mode::Read, self.predicates()),
            Request::Write(key, _) | Request::Append(key, _) => {
                (Items::One(key.clone()), Mode::Write, self.writes())
            }
            Request::Commit | Request::Abort => return None,
        };
        Some(LockRequest { items, mode, duration })
    }

    /// Read locks on items.
    pub fn reads(self, how: ReadMode) -> Duration {
        match self {
            Level::Degree0 | Level::ReadUncommitted | Level::SnapshotIsolation => Duration::None,
            Level::CursorStability if how == ReadMode::ByCursor => Duration::Cursor,
            Level::ReadCommitted | Level::CursorStability => Duration::Short,
            Level::RepeatableRead | Level::Serializable => Duration::Long,
        }
    }

    /// Read locks on predicates.
    pub fn predicates(self) -> Duration {
        match self {
            Level::Degree0 | Level::ReadUncommitted | Level::SnapshotIsolation => Duration::None,
            Level::ReadCommitted | Level::CursorStability | Level::RepeatableRead => Duration::Short,
            Level::Serializable => Duration::Long,
        }
    }

    /// Write locks.
    pub fn writes(self) -> Duration {
        match self {
            Level::Degree0 => Duration::Short,
            Level::SnapshotIsolation => Duration::Validated,
            _ => Duration::Long,
        }
    }
}
