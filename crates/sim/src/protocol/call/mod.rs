//! A client's call as typed values, for checkers and measurements: its request, its status and its result.
//!
//! Checkers cannot rely on an answer's text, because `ok` and `failed` are also values that a client may store.

mod words;

use serde_json::Value;

pub(crate) use self::words::is_stored_in;

/// A request, and its answer if the call has returned.
#[derive(Clone, Debug, PartialEq)]
pub struct TypedCall {
    pub request: Request,
    pub answer: Option<Answer>,
}

impl TypedCall {
    pub fn status(&self) -> CallStatus {
        self.answer.as_ref().map_or(CallStatus::Unknown, |answer| answer.status)
    }
}

/// A client's request. Values are texts, and `Null` is the value of a key that was never written.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum Request {
    Get {
        key: Option<String>,
    },
    Put {
        key: String,
        value: Value,
    },
    Append {
        key: String,
        value: Value,
    },
    Cas {
        key: String,
        old: Value,
        new: Value,
    },
    /// A transaction, as its reads and writes. Steps that access no data are left out.
    Txn(Vec<TxnStep>),
    /// A change of the cluster's members, which touches no data.
    Members {
        removes: bool,
    },
    /// For example `propose tea`, or `add 5`.
    Other {
        verb: String,
        argument: Value,
    },
}

impl Request {
    pub fn key(&self) -> Option<&str> {
        match self {
            Request::Get { key } => key.as_deref(),
            Request::Put { key, .. } | Request::Append { key, .. } | Request::Cas { key, .. } => Some(key),
            _ => None,
        }
    }

    /// Whether this request can make `text` a stored value.
    pub fn may_store(&self, text: &str) -> bool {
        match self {
            Request::Put { value, .. }
            | Request::Cas { new: value, .. }
            | Request::Other { argument: value, .. } => value == text,
            Request::Append { value, .. } => {
                !text.contains(' ') && value.as_str().is_some_and(|end| text.ends_with(end))
            }
            _ => false,
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct TxnStep {
    pub access: Access,
    /// A key, or a predicate such as `t*`.
    pub key: String,
    /// The value read or written. A list is a JSON array, and the result of a predicate read is an object of the
    /// matching keys and their values. In a request, a JSON number means an increment.
    pub value: Value,
}

impl TxnStep {
    pub fn new(access: Access, key: impl ToString, value: impl Into<Value>) -> TxnStep {
        TxnStep { access, key: key.to_string(), value: value.into() }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    Read,
    Write,
    Append,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallStatus {
    Ok,
    /// The call was executed and changed nothing, like a `cas` that found another value.
    Failed,
    /// The call was not executed, and never will be.
    Refused,
    /// The transaction was rolled back.
    Aborted,
    /// The client has no answer. The call may take effect or not.
    Unknown,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Returned {
    Nothing,
    Value(Value),
    /// The reads and writes of a committed transaction.
    Steps(Vec<TxnStep>),
}

#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Answer {
    pub status: CallStatus,
    pub returned: Returned,
    /// The share of the data that the answer covers, from 0 to 1.
    pub harvest: f64,
}

impl From<CallStatus> for Answer {
    fn from(status: CallStatus) -> Answer {
        Answer { status, returned: Returned::Nothing, harvest: 1.0 }
    }
}

impl Answer {
    pub fn value(value: impl ToString) -> Answer {
        Answer::read(Some(value))
    }

    /// The answer to a read. `None` means that the key was never written.
    pub fn read(value: Option<impl ToString>) -> Answer {
        let value = value.map(|value| value.to_string());
        Answer { returned: Returned::Value(value.into()), ..CallStatus::Ok.into() }
    }

    pub fn committed(steps: Vec<TxnStep>) -> Answer {
        let returned = if steps.is_empty() { Returned::Nothing } else { Returned::Steps(steps) };
        Answer { returned, ..CallStatus::Ok.into() }
    }

    /// Says that only `part` of `all` shards have contributed.
    #[must_use]
    pub fn covering(self, part: u32, all: u32) -> Answer {
        Answer { harvest: f64::from(part) / f64::from(all.max(1)), ..self }
    }
}
