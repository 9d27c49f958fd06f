//! Operations, messages and timers.

use std::fmt;
use std::str::FromStr;

use ecow::EcoString;
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::time::Ns;

/// What a producer can be asked for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    /// `send x 1`, or `send x 1 200ms` for a message that takes so long to work on.
    Send(EcoString, EcoString, Option<Ns>),
    /// `switch B`: this producer sends to that queue from here on.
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

/// A message in the queue.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Message {
    /// Its identity.
    pub id: Id,
    /// The value for its key.
    pub value: EcoString,
    /// How long it takes to work on; `None`: as usual.
    pub work: Option<Ns>,
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.id.stream.1, self.value)
    }
}

/// What nodes send one another.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A producer hands a message to a queue.
    Publish(Message),
    /// The queue has it on disk.
    Queued(Id),
    /// An operator attaches the consumers to a queue, or detaches them.
    Attach(OpId, bool),
    /// The queue confirms that.
    Attached(OpId),
    /// A queue hands a message to a consumer.
    Deliver(Message),
    /// The consumer lets the queue forget it.
    Ack(Message),
    /// A consumer asks the database for the message's effect.
    Apply(Message),
    /// The database has dealt with it.
    Applied(Id, DeliveryResult),
    /// A consumer stores the id of an applied message.
    Mark(Message),
}

/// What the database did with a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum DeliveryResult {
    /// It had its effect.
    Applied,
    /// Its id was known.
    Skipped,
    /// It waits on disk for its predecessor.
    Held,
}

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A producer repeats its request.
    Resend,
    /// This consumer has not acknowledged in time.
    Redeliver(NodeId),
    /// A consumer has finished its work, or has waited long enough for the database.
    Work,
}
