//! Messages and client requests.

use std::fmt;
use std::str::FromStr;

use ecow::EcoString;
use lightcone_sim::causality::stamp::version::Dot;
use lightcone_sim::ids::OpId;
use lightcone_sim::sorted::Set;

use super::replica::{News, Update};

/// The maximum length of the text of one `type` operation, in bytes.
const LONGEST: usize = 400;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Ask(OpId, Op),
    Answer(OpId, Ret),
    /// The updates that the sender has seen. If the flag is set, a receiver that lacks some of them requests them by
    /// sending its own `Seen`.
    Seen(Set<Dot>, bool),
    Merge(News),
    Updates(Vec<Update>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    /// Adds an element to a set, or an amount to a counter.
    Add(EcoString),
    /// Removes an element or a key, or subtracts from a counter.
    Remove(EcoString),
    Write(EcoString),
    Put(EcoString, EcoString),
    Read,
    /// Inserts text before the character at this zero-based index.
    Type(usize, EcoString),
    /// Erases characters: start index and count.
    Erase(usize, usize),
}

impl FromStr for Op {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Op, &'static str> {
        if let Some(rest) = text.strip_prefix("type ") {
            return typed(rest);
        }
        let words: Vec<&str> = text.split_whitespace().collect();
        match words[..] {
            _ if text.len() > 80 => Err("it must be shorter than that"),
            ["add", what] => Ok(Op::Add(what.into())),
            ["remove", what] => Ok(Op::Remove(what.into())),
            ["write", what] => Ok(Op::Write(what.into())),
            ["put", key, value] => Ok(Op::Put(key.into(), value.into())),
            ["erase", index, count] => match (index.parse(), count.parse()) {
                (Ok(index), Ok(count)) => Ok(Op::Erase(index, count)),
                _ => Err("it must be `erase 0 5`: from which letter on, and how many"),
            },
            ["read"] => Ok(Op::Read),
            _ => Err(
                "it must be `add X`, `remove X`, `write X`, `put KEY VALUE`, `type 0 TEXT`, `erase 0 5` or `read`",
            ),
        }
    }
}

/// Parses the arguments of `type`: `0 hello`, or with JSON quoting `0 " hello"`.
fn typed(text: &str) -> Result<Op, &'static str> {
    const WRONG: &str = "it must be `type 0 hello`: before which letter, and what";
    let (index, text) = text.split_once(' ').ok_or(WRONG)?;
    let text =
        if text.starts_with('"') { serde_json::from_str(text).map_err(|_| WRONG)? } else { text.to_owned() };
    if text.len() > LONGEST {
        return Err("it must be shorter than that: 400 letters at most");
    }
    Ok(Op::Type(index.parse().map_err(|_| WRONG)?, text.into()))
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Add(what) => write!(f, "add {what}"),
            Op::Remove(what) => write!(f, "remove {what}"),
            Op::Write(what) => write!(f, "write {what}"),
            Op::Put(key, value) => write!(f, "put {key} {value}"),
            Op::Type(index, text) => {
                let is_plain =
                    text.trim() == text && !text.starts_with('"') && !text.contains(char::is_control);
                let text =
                    if is_plain { text.to_string() } else { serde_json::json!(text.as_str()).to_string() };
                write!(f, "type {index} {text}")
            }
            Op::Erase(index, count) => write!(f, "erase {index} {count}"),
            Op::Read => f.write_str("read"),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    Ok,
    Value(EcoString),
    /// The data type does not support the operation.
    Refused(&'static str),
    NoAnswer,
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ret::Ok => f.write_str("ok"),
            Ret::Value(value) => f.write_str(value),
            Ret::Refused(why) => write!(f, "refused: {why}"),
            Ret::NoAnswer => f.write_str("no answer"),
        }
    }
}
