//! Operations, messages and timers.

use std::fmt;
use std::str::FromStr;

use ecow::EcoString;
use lightcone_sim::ids::OpId;
use lightcone_sim::{NodeId, Ns};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    /// `send x 1`, or `send x 1 200ms` to set the message's processing time.
    Send(EcoString, EcoString, Option<Ns>),
    /// `switch B`: sends this producer's later messages to queue B.
    Switch(NodeId),
    /// `attach B` (true) or `detach A` (false): consumers begin or cease to read that queue.
    Attach(NodeId, bool),
}

impl FromStr for Op {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Op, &'static str> {
        let queue = |name: &str| match name {
            "A" => Ok(NodeId::server(0)),
            "B" => Ok(NodeId::server(1)),
            _ => Err("the queues are A and B"),
        };
        match text.split_whitespace().collect::<Vec<_>>()[..] {
            _ if text.len() > 80 => Err("it must be at most 80 characters long"),
            ["send", key, value] => Ok(Op::Send(key.into(), value.into(), None)),
            ["send", key, value, work] => match work.parse() {
                Ok(work) if work <= Ns::s(3_600) => Ok(Op::Send(key.into(), value.into(), Some(work))),
                _ => Err("the work must be a time of at most an hour, such as `200ms`"),
            },
            ["switch", name] => queue(name).map(Op::Switch),
            [verb @ ("attach" | "detach"), name] => {
                queue(name).map(|queue| Op::Attach(queue, verb == "attach"))
            }
            _ => Err(
                "it must be `send KEY VALUE`, `send KEY VALUE 200ms`, `attach B`, `switch B` or `detach A`",
            ),
        }
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Send(key, value, None) => write!(f, "send {key} {value}"),
            Op::Send(key, value, Some(work)) => {
                write!(f, "send {key} {value} {}", work.to_string().replace(' ', ""))
            }
            Op::Switch(queue) => write!(f, "switch {queue}"),
            Op::Attach(queue, true) => write!(f, "attach {queue}"),
            Op::Attach(queue, false) => write!(f, "detach {queue}"),
        }
    }
}

/// One producer's messages with one key. Order is defined within a stream.
pub(super) type Stream = (NodeId, EcoString);

/// A message's identity, which is its idempotency key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Id {
    /// The producer and the key.
    pub stream: (NodeId, EcoString),
    /// The sequence number in that stream, from 1.
    pub number: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Message {
    pub id: Id,
    pub value: EcoString,
    /// The processing time. `None` means `Params::work`.
    pub work: Option<Ns>,
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.id.stream.1, self.value)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Publish(Message),
    /// The queue confirms that a published message is on disk.
    Queued(Id),
    /// An operator attaches the consumers to a queue, or detaches them.
    Attach(OpId, bool),
    Attached(OpId),
    Deliver(Message),
    Ack(Message),
    Apply(Message),
    Applied(Id, DeliveryResult),
    /// A consumer stores the id of an applied message.
    Mark(Message),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum DeliveryResult {
    Applied,
    /// The message is a duplicate.
    Skipped,
    /// The message waits on disk for its predecessor.
    Held,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Resend,
    /// This consumer has not acknowledged in time.
    Redeliver(NodeId),
    /// A consumer has finished its work, or has waited long enough for the database.
    Work,
}
