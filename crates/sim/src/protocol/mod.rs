//! The types through which a [`Protocol`], a pure state machine, interacts with the simulator.
//!
//! A handler sees only its own state, the event, its **local** clock and its own random numbers: not true time, the
//! network or other nodes. It produces an ordered list of effects, and a crash may fall between any two of them.

pub(crate) mod any;
pub(crate) mod any_ctx;
pub mod call;
pub(crate) mod ctx;
pub mod fact;
pub mod given;
pub(crate) mod headline;
pub mod illustration;
mod info;
pub mod layer;
pub(crate) mod machine;
pub mod numbers;
mod parts;
mod phrase;
pub mod pictures;
pub mod program;
pub mod promise;
pub(crate) mod registry;
pub(crate) mod spoken;
pub mod stretch;
pub(crate) mod undeclared;

use std::fmt::Debug;
use std::hash::Hash;

pub use self::headline::{Headline, Rank};
pub use self::info::{Info, default_scenario};
pub use self::parts::{Forgery, Measures, Parts, Pictures, Words};
pub(crate) use self::phrase::Joint;
pub use self::registry::{Start, TRANSPORT, start_session};
pub use self::spoken::call_words;
use crate::ids::OpId;
use crate::{NodeId, Ns, Protocol};

/// The messages whose absence makes a timer fire.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Awaited {
    /// The replies to the messages that the node sent in the step that set the timer. A retry timer waits for these.
    Answers,
    /// The same replies as `Answers`, or the next message from the peer whose message made the node set the timer. An
    /// election timeout waits for these. If the timer was set by a boot that sent nothing, a message from any other
    /// server will do.
    Message,
}

/// One effect of an activation, in the order in which the handler asked for them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Effect<M, T, R> {
    /// The disk was written (and flushed) before anything that follows.
    Persist,
    Send {
        to: NodeId,
        msg: M,
    },
    /// A timer was set. `after` is measured on the local monotonic clock.
    SetTimer {
        timer: T,
        after: Ns,
    },
    Cancel(T),
    Reply {
        op: OpId,
        ret: R,
    },
    /// An explanation from the handler. Recorded only on request, and not counted as a crash point.
    Note(String),
}

pub type EffectOf<P> = Effect<<P as Protocol>::Msg, <P as Protocol>::Timer, <P as Protocol>::Ret>;

/// The line style of a node's lane.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Weight {
    /// For a follower, participant or client.
    Thin,
    /// For a candidate.
    Dashed,
    /// For a leader or coordinator.
    Thick,
}

/// A node's role and epoch at a moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Status {
    /// The role in the paper's word: `leader`.
    pub role: &'static str,
    pub weight: Weight,
    /// Term, ballot, view or transaction: the lane's colour. `None`: no epoch (grey).
    pub epoch: Option<u64>,
}

impl Status {
    /// The role of a node that competes for an epoch. The diagram gives each candidate of one epoch its own colour.
    pub const CANDIDATE: &'static str = "candidate";
}

/// A node's state for display: its fields in order, and its log if it has one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct View {
    pub fields: Vec<Field>,
    /// Entries of a log, oldest first.
    pub log: Vec<LogItem>,
    /// The number of entries omitted before `log`: a long log shows only its end.
    pub log_before: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Field {
    /// The paper's name: `votedFor`.
    pub name: &'static str,
    pub value: String,
    /// Whether the field is stored on disk.
    pub durable: bool,
}

impl View {
    fn with(mut self, field: Field) -> View {
        self.fields.push(field);
        self
    }

    /// Adds a volatile field.
    pub fn field(self, name: &'static str, value: impl ToString) -> View {
        self.with(Field { name, value: value.to_string(), durable: false })
    }

    /// Adds a field that is on disk.
    pub fn durable(self, name: &'static str, value: impl ToString) -> View {
        self.with(Field { name, value: value.to_string(), durable: true })
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogItem {
    /// The index, numbered as in the protocol's paper.
    pub index: u64,
    /// The epoch in which the entry was created, which sets its colour.
    pub epoch: Option<u64>,
    /// The entry's short text: `x=1`.
    pub text: String,
    /// Whether this node knows that the entry is committed.
    pub committed: bool,
}

/// A range of a log, for display.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogView {
    /// Oldest first.
    pub items: Vec<LogItem>,
    /// The length of the whole log.
    pub length: u64,
    /// The server's progress in a replicated log; `None` for a local log, which need not match those of other servers.
    pub shared: Option<SharedUpTo>,
}

/// A server's progress in a replicated log. An index of 0 means no entry yet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SharedUpTo {
    /// The index of the last entry known to be committed.
    pub committed: u64,
    /// The index of the last executed entry.
    pub applied: u64,
}

/// A message's description for display.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MsgView {
    /// The message type as the paper names it: `AppendEntries`. Users can hide messages by type.
    pub kind: &'static str,
    /// A short label for an arrow: `vote? 2`.
    pub label: String,
    /// A sentence in a teacher's words: `D asks for your vote in term 2; its log ends at 3 (term 1)`.
    pub sentence: String,
    /// The message's epoch, which sets its colour.
    pub epoch: Option<u64>,
    /// Whether the diagram may fold this message away as routine, like heartbeats and their replies.
    pub routine: bool,
}
