//! Identifiers of nodes, events, messages, timers and operations.
//!
//! Each node has its own counters: `A#7` is A's seventh message, `A:12` its twelfth event, and `A@5` its fifth timer.
//! So activity at other nodes does not shift these numbers.

pub(crate) mod node;

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::NodeId;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadId(String);

impl fmt::Display for BadId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for BadId {}

/// Shortens untrusted text to one line of 40 characters, for an error message.
pub(crate) fn excerpt(text: &str) -> String {
    let mut short: String = one_line(text).chars().take(40).collect();
    if text.chars().count() > 40 {
        short.push('…');
    }
    short
}

pub(crate) fn one_line(text: &str) -> String {
    text.chars().map(|c| if c.is_control() { ' ' } else { c }).collect()
}

/// Parses a positive number without a sign or leading zero.
fn parse_number(digits: &str) -> Option<u32> {
    let canonical = !digits.starts_with('0') && digits.bytes().all(|b| b.is_ascii_digit());
    if canonical { digits.parse().ok() } else { None }
}

/// An event on a node's line, counted from 1: `A:12`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EventId {
    pub node: NodeId,
    pub index: u32,
}

impl fmt::Display for EventId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.node, self.index)
    }
}

impl FromStr for EventId {
    type Err = BadId;

    fn from_str(text: &str) -> Result<EventId, BadId> {
        let (node, index) = parse_node_and_number(text, ':', "event", "A:12")?;
        Ok(EventId { node, index })
    }
}

/// Identifies a message by its sender and number: `A#7`. A duplicate of it is `A#7/2`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MsgId {
    pub node: NodeId,
    /// The message's number at its sender, counted from 1.
    pub seq: u32,
    /// Distinguishes the variants of a message:
    ///
    /// - 0: randomly corrupted by the network
    /// - 1: the original
    /// - 2: a random duplicate
    /// - n + 2: a copy or forgery made by script entry n, so that removing another entry does not renumber it
    pub copy: u32,
}

impl MsgId {
    /// The ID of an original message, not of a copy.
    pub const fn new(node: NodeId, seq: u32) -> MsgId {
        MsgId { node, seq, copy: 1 }
    }

    pub const fn original(self) -> MsgId {
        MsgId { copy: 1, ..self }
    }

    pub const fn is_copy(self) -> bool {
        self.copy != 1
    }
}

impl fmt::Display for MsgId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}#{}", self.node, self.seq)?;
        if self.is_copy() { write!(f, "/{}", self.copy) } else { Ok(()) }
    }
}

impl FromStr for MsgId {
    type Err = BadId;

    fn from_str(text: &str) -> Result<MsgId, BadId> {
        let (original, copy) = match text.split_once('/') {
            Some((original, copy)) => {
                let number = if copy == "0" { Some(0) } else { parse_number(copy).filter(|&n| n >= 2) };
                (
                    original,
                    number.ok_or_else(|| {
                        BadId(format!("`{}` is not a message: copies read A#7/2", excerpt(text)))
                    })?,
                )
            }
            None => (text, 1),
        };
        let (node, seq) = parse_node_and_number(original, '#', "message", "A#7")?;
        Ok(MsgId { node, seq, copy })
    }
}

/// Identifies a timer by its node and number: `A@5`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TimerId {
    pub node: NodeId,
    /// The timer's number at its node, counted from 1.
    pub seq: u32,
}

impl fmt::Display for TimerId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}", self.node, self.seq)
    }
}

impl FromStr for TimerId {
    type Err = BadId;

    fn from_str(text: &str) -> Result<TimerId, BadId> {
        let (node, seq) = parse_node_and_number(text, '@', "timer", "A@5")?;
        Ok(TimerId { node, seq })
    }
}

fn parse_node_and_number(text: &str, sign: char, what: &str, example: &str) -> Result<(NodeId, u32), BadId> {
    let bad = || BadId(format!("`{}` is not a valid {what} id, such as {example}", excerpt(text)));
    let (node, number) = text.split_once(sign).ok_or_else(bad)?;
    Ok((node.parse()?, parse_number(number).ok_or_else(bad)?))
}

/// The number of a script entry: given when it is made, never reused.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct EntryId(pub u32);

impl EntryId {
    /// Marks a random fault, which has no script entry. Real entries count from 1.
    pub const CHANCE: EntryId = EntryId(0);

    pub(crate) const fn is_chance(self) -> bool {
        self.0 == 0
    }
}

impl fmt::Display for EntryId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

/// Identifies an operation by its client and its source: a script entry, or a position in the client's workload.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct OpId {
    pub client: NodeId,
    pub source: OpSource,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum OpSource {
    Entry(EntryId),
    /// The n-th operation of the client's workload, counted from 1.
    Workload(u32),
}

impl fmt::Display for OpId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.source {
            OpSource::Entry(entry) => write!(f, "{}/{}", self.client, entry),
            OpSource::Workload(number) => write!(f, "{}/w{}", self.client, number),
        }
    }
}

macro_rules! as_text {
    ($($id:ty),*) => { $(
        impl fmt::Debug for $id {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(self, f)
            }
        }
        impl Serialize for $id {
            fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
                to.collect_str(self)
            }
        }
    )* };
}
as_text!(NodeId, EventId, MsgId, TimerId, OpId);

macro_rules! from_text {
    ($($id:ty),*) => { $(
        impl<'de> Deserialize<'de> for $id {
            fn deserialize<D: Deserializer<'de>>(from: D) -> Result<$id, D::Error> {
                String::deserialize(from)?.parse().map_err(serde::de::Error::custom)
            }
        }
    )* };
}
from_text!(NodeId, EventId, MsgId, TimerId);

impl fmt::Debug for EntryId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_read_back() {
        for number in [0, 1, 25, 26, 27, 51, 52, 701, 702, 999] {
            let server = NodeId::server(number);
            assert_eq!(server.to_string().parse(), Ok(server));
            let client = NodeId::client(number);
            assert_eq!(client.to_string().parse(), Ok(client));
        }
        assert_eq!(NodeId::server(26).to_string(), "AA");
        assert_eq!("A#7/2".parse(), Ok(MsgId { node: NodeId::server(0), seq: 7, copy: 2 }));
        assert_eq!("c2@5".parse(), Ok(TimerId { node: NodeId::client(1), seq: 5 }));
    }

    #[test]
    fn what_is_no_identity_is_refused() {
        for text in ["", "a", "c0", "c", "A1", "ZZZZ", "c99999", "Ä", "c01"] {
            assert!(text.parse::<NodeId>().is_err(), "{text}");
        }
        for text in ["A#0", "A#", "#7", "A#7/1", "A#7/", "A#-1", "A#99999999999", "A#07"] {
            assert!(text.parse::<MsgId>().is_err(), "{text}");
        }
    }
}
