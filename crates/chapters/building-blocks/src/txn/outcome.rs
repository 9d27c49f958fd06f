//! A transaction's requests to the store, and their results.

use std::fmt;

use itertools::Itertools;
use lightcone_sim::NodeId;
use lightcone_sim::protocol::call::{self, Access, CallStatus, TxnStep};

use super::items::{Items, Key, Seen, Value};
use super::language::ReadMode;
use crate::tree::TreeMap;
use crate::words::TextOr;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Request {
    Read(ReadMode, Items),
    Write(Key, i64),
    Append(Key, i64),
    Commit,
    Abort,
}

impl Request {
    /// Applies the request directly, without concurrency control. Returns the items read.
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

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum TxnOutcome {
    Committed,
    Aborted(AbortReason),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum AbortReason {
    /// The transaction deadlocked with a transaction of the given client.
    Deadlock(NodeId),
    /// A concurrent transaction wrote this key and committed first.
    FirstCommitterWins(Key),
    /// The store crashed and lost the transaction.
    Forgotten,
    /// The client was silent for too long.
    Silence,
    /// The store has already seen this transaction number, or a higher one, from the client. A client that has lost its
    /// disk reuses numbers.
    NumberedBefore,
    /// The client asked to abort.
    Wanted,
    /// This `if` condition did not hold.
    Unless(String),
    Other(String),
}

/// Identifies a transaction by its client and that client's counter, which starts at 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Txn {
    pub client: NodeId,
    pub number: u32,
}

/// A read, write or append that a transaction has performed, as reported to its client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ActionResult {
    Read(Items, Seen),
    Write(Key, i64),
    Append(Key, i64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    Committed(Vec<ActionResult>),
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
            AbortReason::Unless(condition) if f.alternate() => {
                let opposites = [(" >= ", "is below"), (" <= ", "is above"), (" = ", "is not")];
                match opposites.iter().find_map(|(sign, words)| Some((condition.split_once(sign)?, words))) {
                    Some(((sum, bound), words)) => write!(f, "{sum} {words} {bound}"),
                    None => f.write_str(condition),
                }
            }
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

pub fn shown(value: Option<&Value>) -> String {
    value.text_or("nil")
}

/// Formats the result of a predicate read: `[t1=4 t2=3]`.
pub fn listed(seen: &Seen) -> String {
    format!("[{}]", seen.iter().map(|(key, value)| format!("{key}={value}")).join(" "))
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ret::Aborted(why) if f.alternate() => write!(f, "aborted: {why:#}"),
            Ret::Aborted(why) => write!(f, "aborted: {why}"),
            Ret::Committed(did) if did.is_empty() => f.write_str("ok"),
            Ret::Committed(did) if f.alternate() => {
                let reads = did.iter().map(|action| match action {
                    ActionResult::Read(Items::One(key), seen) => {
                        Some(format!("{key}={}", shown(seen.get(key))))
                    }
                    ActionResult::Read(_, seen) => Some(listed(seen)),
                    _ => None,
                });
                f.write_str(&reads.collect::<Option<Vec<_>>>().map(|it| it.join(", ")).text_or("committed"))
            }
            Ret::Committed(did) => f.write_str(&did.iter().join(", ")),
        }
    }
}

impl From<&Ret> for call::Answer {
    fn from(ret: &Ret) -> Self {
        let step = |action: &ActionResult| match action {
            ActionResult::Read(items, seen) => items.read_step(seen, Value::for_history),
            ActionResult::Write(key, value) => TxnStep::new(Access::Write, key, value.to_string()),
            ActionResult::Append(key, element) => TxnStep::new(Access::Append, key, element.to_string()),
        };
        match ret {
            Ret::Committed(actions) => Self::committed(actions.iter().map(step).collect()),
            Ret::Aborted(_) => CallStatus::Aborted.into(),
        }
    }
}
