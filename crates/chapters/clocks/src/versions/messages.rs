//! Stored values, messages and client operations.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::str::FromStr;
use std::sync::Arc;

use ecow::EcoString;
use lightcone_sim::ids::OpId;

use super::clock::Clock;
use super::object::Object;

/// A client's write. Equality and hashing ignore `saw`.
#[derive(Clone, Debug)]
pub struct Written {
    /// The call that made the write, which identifies it.
    pub id: OpId,
    pub value: EcoString,
    /// The writes that the client had read and meant to overwrite. Only the monitors use this, as ground truth.
    pub saw: Arc<[OpId]>,
}

impl PartialEq for Written {
    fn eq(&self, other: &Written) -> bool {
        (self.id, &self.value) == (other.id, &other.value)
    }
}

impl Eq for Written {}

impl Hash for Written {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.id, &self.value).hash(hasher);
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Read {
    /// Empty if the key was never written. Several values are conflicting siblings.
    pub values: Vec<Written>,
    /// The causal context of `values`, to pass with the next write.
    pub context: Clock,
}

/// `number` is the client's increasing request number, which the reply echoes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Get {
        number: u64,
        key: EcoString,
    },
    Values {
        number: u64,
        key: EcoString,
        read: Read,
    },
    /// Stores a value, replacing those that `context` covers.
    Put {
        number: u64,
        key: EcoString,
        written: Written,
        /// The context from the client's last read. Empty for a blind write.
        context: Clock,
    },
    Done {
        number: u64,
    },
    Replicate {
        key: EcoString,
        object: Object,
        /// True for periodic anti-entropy, false if triggered by a write.
        routine: bool,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Client: the request has timed out.
    Patience,
    /// Server: starts an anti-entropy round.
    Exchange,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Get(EcoString),
    /// Writes a key with the context of this client's last read of it.
    Put(EcoString, EcoString),
    /// Writes a key with an empty context.
    Blind(EcoString, EcoString),
    /// Reads a key, then writes it with that read's context.
    Update(EcoString, EcoString),
}

/// The maximum length of a key or a value, so that it fits in an arrow label.
const CHARS_MAX: usize = 20;

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Get(key) => write!(f, "get {key}"),
            Op::Put(key, value) => write!(f, "put {key} {value}"),
            Op::Blind(key, value) => write!(f, "blind {key} {value}"),
            Op::Update(key, value) => write!(f, "update {key} {value}"),
        }
    }
}

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Op, String> {
        let words: Vec<&str> = text.split_whitespace().collect();
        if let Some(long) = words.iter().find(|word| word.chars().count() > CHARS_MAX) {
            let start: String = long.chars().take(CHARS_MAX).collect();
            return Err(format!("`{start}…` is longer than {CHARS_MAX} characters"));
        }
        match words[..] {
            ["get", key] => Ok(Op::Get(key.into())),
            ["put", key, value] => Ok(Op::Put(key.into(), value.into())),
            ["blind", key, value] => Ok(Op::Blind(key.into(), value.into())),
            ["update", key, value] => Ok(Op::Update(key.into(), value.into())),
            _ => Err("write `get x`, `put x a`, `update x a` (get, then put) or `blind x a` (put without what was \
                      read)"
                .to_owned()),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    Values(Vec<EcoString>),
    Ok,
    /// No answer came in time: whether a write was stored is not known.
    NoAnswer,
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ret::Values(values) if values.is_empty() => f.write_str("nil"),
            Ret::Values(values) => f.write_str(&values.join(", ")),
            Ret::Ok => f.write_str("ok"),
            Ret::NoAnswer => f.write_str("no answer"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_read_back() {
        for text in ["get x", "put x a", "blind x a", "update x a"] {
            assert_eq!(text.parse::<Op>().unwrap().to_string(), text);
        }
        for text in ["", "get", "put x", "put x a b", "take x", &format!("get {}", "x".repeat(21))] {
            assert!(text.parse::<Op>().is_err(), "{text}");
        }
    }
}
