//! Client operations: a single `get` or `put`, or a transaction in a subset of the transaction language.

use std::fmt;
use std::str::FromStr;

use ecow::EcoString;
use itertools::Itertools;
use lightcone_sim::Ns;
use lightcone_sim::protocol::call::{self, Access, CallStatus, TxnStep};
use lightcone_sim::sorted::Map;

use crate::txn::items::{Items, Key};
use crate::txn::language::{self, Amount, ReadMode};
use crate::words::TextOr;

/// The maximum length of a value, in bytes.
const VALUE_LENGTH: usize = 16;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Op {
    pub steps: Vec<Step>,
    /// Whether the operation is written as `get x` or `put x 1` instead of `txn …`.
    pub is_single: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Step {
    Read(Items),
    Write(Key, EcoString),
    Wait(Ns),
}

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Op, String> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let single = |step| Ok(Op { steps: vec![step], is_single: true });
        match words[..] {
            ["get", key] => single(Step::Read(Items::One(key.parse()?))),
            ["put", key, value] if value.len() <= VALUE_LENGTH && value != "nil" => {
                single(Step::Write(key.parse()?, value.into()))
            }
            ["txn" | "read" | "write", ..] => {
                let steps = text.parse::<language::Op>()?.steps.into_iter().map(Step::of);
                Ok(Op { steps: steps.collect::<Result<_, String>>()?, is_single: false })
            }
            _ => Err("write `get x`, `put x 1`, or a transaction such as `txn r x, w y 2`".to_owned()),
        }
    }
}

impl Step {
    fn of(step: language::Step) -> Result<Step, String> {
        match step {
            language::Step::Read(ReadMode::Plainly, items) => Ok(Step::Read(items)),
            language::Step::Write(key, Amount::To(value)) => Ok(Step::Write(key, value.to_string().into())),
            language::Step::Wait(span) => Ok(Step::Wait(span)),
            step => Err(format!(
                "`{step}` is not to be had here: there are `r x`, `r t*`, `w x 5` and `wait 50ms`"
            )),
        }
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.steps[..] {
            [Step::Read(items)] if self.is_single => write!(f, "get {items}"),
            [Step::Write(key, value)] if self.is_single => write!(f, "put {key} {value}"),
            steps if f.alternate() => write!(f, "{:#}", steps.iter().format(", ")),
            steps => write!(f, "txn {}", steps.iter().join(", ")),
        }
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Step::Read(items) if f.alternate() => write!(f, "read {items}"),
            Step::Write(key, value) if f.alternate() => write!(f, "write {key}={value}"),
            Step::Read(items) => write!(f, "r {items}"),
            Step::Write(key, value) => write!(f, "w {key} {value}"),
            Step::Wait(span) => language::Step::Wait(*span).fmt(f),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    /// The reads and writes performed, and whether the operation was a single `get` or `put`.
    Done(Vec<(Items, ActionResult)>, bool),
    NoAnswer,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ActionResult {
    Read(Map<Key, EcoString>),
    Write(EcoString),
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let read = |items: &Items, seen: &Map<Key, EcoString>| match items {
            Items::One(key) => seen.get(key).text_or("nil"),
            Items::All(_) => {
                format!("[{}]", seen.iter().map(|(key, value)| format!("{key}={value}")).join(" "))
            }
        };
        match self {
            Ret::NoAnswer => f.write_str("no answer"),
            Ret::Done(did, true) => match did.first() {
                Some((items, ActionResult::Read(seen))) => f.write_str(&read(items, seen)),
                _ => f.write_str("ok"),
            },
            Ret::Done(did, false) if did.is_empty() => f.write_str("ok"),
            Ret::Done(did, false) => {
                let is_spoken = f.alternate();
                let mut words = did.iter().map(|(items, did)| match did {
                    ActionResult::Read(seen) if is_spoken => format!("{items}={}", read(items, seen)),
                    ActionResult::Write(_) if is_spoken => format!("{items} written"),
                    ActionResult::Read(seen) => format!("r {items} {}", read(items, seen)),
                    ActionResult::Write(value) => format!("w {items} {value}"),
                });
                f.write_str(&words.join(", "))
            }
        }
    }
}

impl From<&Ret> for call::Answer {
    fn from(ret: &Ret) -> Self {
        let step = |(items, action): &(Items, ActionResult)| match action {
            ActionResult::Read(seen) => items.read_step(seen, |value| value.as_str().into()),
            ActionResult::Write(value) => TxnStep::new(Access::Write, items, value.as_str()),
        };
        match ret {
            Ret::Done(actions, true) => match actions.first() {
                Some((Items::One(key), ActionResult::Read(seen))) => Self::read(seen.get(key)),
                _ => CallStatus::Ok.into(),
            },
            Ret::Done(actions, false) => Self::committed(actions.iter().map(step).collect()),
            Ret::NoAnswer => CallStatus::Unknown.into(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_read_as_they_are_written() {
        for text in ["get x", "put x c1.2", "txn r x, w x 2, wait 5ms, r t*"] {
            assert_eq!(text.parse::<Op>().map(|op| op.to_string()), Ok(text.to_owned()));
        }
        for text in ["get", "get x y", "put x nil", "txn lock x", "txn r x, w x +1", "txn abort", "take x"] {
            assert!(text.parse::<Op>().is_err(), "{text}");
        }
    }
}
