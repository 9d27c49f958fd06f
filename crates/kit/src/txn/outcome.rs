//! What a transaction asks of a store, and what comes of it.

use std::fmt;

use itertools::Itertools;
use lightcone_sim::ids::NodeId;

use super::items::{Items, Key, Seen, Value};
use super::language::ReadMode;
use crate::tree::TreeMap;
use crate::words::TextOr;

#[doc(hidden)]
pub use crate::compat::txn_outcome::*;

/// What a transaction asks the store for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Request {
    /// To read.
    Read(ReadMode, Items),
    /// To write this.
    Write(Key, i64),
    /// To append this to a list.
    Append(Key, i64),
    /// To end, and keep what was written.
    Commit,
    /// To end, and take back what was written.
    Abort,
}

impl Request {
    /// Does it to these items, where nobody else does anything meanwhile. Tells what it has read.
    pub fn perform(&self, all: &mut TreeMap<Key, Value>) -> Seen {
        match self {
            Request::Read(_, items) => return items.among(all),
            Request::Write(key, value) => _ = all.insert(key.clone(), Value::Number(*value)),
            Request::Append(key, element) => {
                let before = all.get(key).cloned().unwrap_or(Value::Number(0));
                all.insert(key.clone(), before.with(*element));
            }
            Request::Commit | Request::Abort => {}
        }
        Seen::default()
    }
}

/// How a transaction ended.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum TxnOutcome {
    /// All of it took effect.
    Committed,
    /// None of it did.
    Aborted(AbortReason),
}

/// Why a transaction did not take effect.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum AbortReason {
    /// It waited for this client's transaction, and that for it.
    Deadlock(NodeId),
    /// Since it began, another has committed a write of this.
    FirstCommitterWins(Key),
    /// The store has crashed meanwhile and forgotten it.
    Forgotten,
    /// Its client was silent for too long.
    Silence,
    /// The store has heard of later ones of this client, which has lost its disk.
    NumberedBefore,
    /// Its client wanted it so.
    Wanted,
    /// The condition of this text was not met.
    Unless(String),
    /// Another reason, in these words.
    Other(String),
}

/// A transaction: its client, and which of that client's it is, from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Txn {
    /// Whose.
    pub client: NodeId,
    /// Which.
    pub number: u32,
}

/// A transaction's action, as reported to its client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ActionResult {
    /// It read this.
    Read(Items, Seen),
    /// It wrote this.
    Write(Key, i64),
    /// It appended this.
    Append(Key, i64),
}

/// A transaction's result for its client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    /// It committed, and did this.
    Committed(Vec<ActionResult>),
    /// It did not take effect.
    Aborted(AbortReason),
}

impl fmt::Display for AbortReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AbortReason::Deadlock(other) => write!(f, "deadlock with {other}"),
            AbortReason::FirstCommitterWins(key) => write!(f, "another wrote {key} and committed first"),
            AbortReason::Forgotten => f.write_str("the store has crashed meanwhile"),
            AbortReason::Silence => f.write_str("its client was silent for too long"),
            AbortReason::NumberedBefore => f.write_str("its client has had later ones"),
            AbortReason::Wanted => f.write_str("it gave up"),
            AbortReason::Unless(condition) => write!(f, "not {condition}"),
            AbortReason::Other(reason) => f.write_str(reason),
        }
    }
}

impl fmt::Display for ActionResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ActionResult::Read(items @ Items::One(key), seen) => {
                write!(f, "r {items} {}", shown(seen.get(key)))
            }
            ActionResult::Read(items, seen) => write!(f, "r {items} {}", listed(seen)),
            ActionResult::Write(key, value) => write!(f, "w {key} {value}"),
            ActionResult::Append(key, element) => write!(f, "append {key} {element}"),
        }
    }
}

/// A value as clients are told it: `nil`, if there is none.
pub fn shown(value: Option<&Value>) -> String {
    value.text_or("nil")
}

/// What there is of a predicate's items: `[t1=4 t2=3]`.
pub fn listed(seen: &Seen) -> String {
    format!("[{}]", seen.iter().map(|(key, value)| format!("{key}={value}")).join(" "))
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ret::Aborted(why) => write!(f, "aborted: {why}"),
            Ret::Committed(did) if did.is_empty() => f.write_str("ok"),
            Ret::Committed(did) => f.write_str(&did.iter().join(", ")),
        }
    }
}
