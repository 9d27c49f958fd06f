//! Histories: clients' invocations and responses.

use ecow::EcoString;
use serde_json::Value;

#[doc(hidden)]
pub use crate::compat::history::*;

/// What a `read` asks for that must see all that was done before it, in a system where others need not: Maelstrom's `:final? true`.
pub const FINAL: &str = "final";

/// What became of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum OpStatus {
    /// It took effect, and its client was told what it returned.
    Ok,
    /// It did not take effect.
    Fail,
    /// Nobody knows: it may take effect at any time after it began, or never.
    Unknown,
}

/// One operation of a client.
#[derive(Clone, Debug, PartialEq)]
pub struct Operation {
    /// The `index` of the line with which it began, as the file has it: what people are told it by.
    pub index: u64,
    /// Which client, as a place in [`History::processes`]. A client has one open operation at most.
    pub process: u32,
    /// What is done: `read`, `write`, `cas`, `get`, `put`, `append`, `txn`, …
    pub f: EcoString,
    /// What it is done to, where there are several such.
    pub key: Option<EcoString>,
    /// The argument.
    pub asked: Value,
    /// What was returned; null where nobody knows. Of what failed: the error that was told, if one was. A `cas` was not done
    /// then, where one that only failed may have compared and found something else.
    pub told: Value,
    /// What became of it.
    pub outcome: OpStatus,
    /// When it began, as a place in the order in which beginnings and ends were observed.
    pub began: u32,
    /// When its client heard that it had ended, in the same order; `None`: never ([`OpStatus::Unknown`]).
    pub ended: Option<u32>,
}

impl Operation {
    /// Whether this operation had ended before another began.
    pub fn is_before(&self, other: &Operation) -> bool {
        self.ended.is_some_and(|ended| ended < other.began)
    }
}

/// A history: operations in the order in which they began.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct History {
    /// The operations.
    pub operations: Vec<Operation>,
    /// The clients' names.
    pub processes: Vec<EcoString>,
    /// Each beginning and end in the order in which it was observed, with its time in ns where that is known. What
    /// [`Operation::began`] and [`Operation::ended`] count.
    pub times: Vec<Option<u64>>,
}

impl History {
    /// Whose an operation is, as it stands in a sentence: a client's name, and if that is a number, a word before it.
    pub fn client(&self, operation: &Operation) -> EcoString {
        match self.processes.get(operation.process as usize) {
            Some(name) if !name.chars().all(|c| c.is_ascii_digit()) => name.clone(),
            Some(name) => format!("client {name}").into(),
            None => format!("client {}", operation.process).into(),
        }
    }
}
