//! The `Protocol` trait: a pure state machine, and the types through which it interacts with the simulator.
//!
//! A handler sees only its own state, the event, its **local** clock and its own random numbers: not true time, the
//! network or other nodes. It produces an ordered list of effects, and a crash may fall between any two of them.

pub(crate) mod any;
pub(crate) mod any_ctx;
pub mod call;
mod ctx;
pub mod fact;
pub mod given;
pub mod headline;
pub mod illustration;
mod info;
pub mod layer;
pub mod monitor;
pub mod numbers;
mod parts;
mod phrase;
pub mod pictures;
pub mod program;
pub mod promise;
pub mod registry;
pub(crate) mod spoken;
pub mod stretch;
pub(crate) mod undeclared;

use std::fmt::{Debug, Display};
use std::hash::Hash;
use std::str::FromStr;

use serde::Serialize;
use serde::de::DeserializeOwned;

pub use self::ctx::Ctx;
pub use self::headline::Rank;
pub use self::info::{Info, default_scenario};
pub use self::parts::{Forgery, Measures, Parts, Pictures, Words};
pub(crate) use self::phrase::Joint;
pub use self::spoken::call_words;
use crate::given::Given;
use crate::ids::{NodeId, Nodes, OpId};
use crate::monitor::Monitor;
use crate::promise::Promises;
use crate::time::Ns;

/// A distributed protocol with all its roles, including clients. `&self` holds the immutable configuration. The types
/// are `Send + Sync` because the explorer shares them between threads.
///
/// A protocol needs the seven types, the three names, and [`new`](Protocol::new), [`boot`](Protocol::boot) and
/// [`on`](Protocol::on). Every other item has a default. The [crate's first page](crate) has an example.
pub trait Protocol: Sized + Send + Sync + 'static {
    /// The user's parameters, serialized as a JSON object.
    type Params: Clone + Debug + Default + PartialEq + Serialize + DeserializeOwned;
    /// Volatile state: lost in any crash.
    type State: Clone + Eq + Hash + Debug + Send + Sync;
    /// State on disk: survives a crash, lost to amnesia. `Default` is an empty disk.
    type Stable: Clone + Eq + Hash + Debug + Default + Send + Sync;
    /// The messages between nodes.
    type Msg: Clone + Eq + Hash + Debug + Send + Sync;
    /// Identifies a timer. A node has at most one timer of each value; setting it again replaces it.
    type Timer: Clone + Eq + Hash + Debug + Send + Sync;
    /// A client operation, written as text in scripts: `put x 1`.
    type Op: Clone + Eq + Hash + Debug + Display + FromStr<Err: Display> + Send + Sync;
    /// The result of a client operation.
    type Ret: Clone + Eq + Hash + Debug + Display + Send + Sync;

    /// Name on the command line, in files and links: `raft`.
    const NAME: &'static str;
    /// The display name: `Raft`.
    const TITLE: &'static str;
    /// A one-sentence description.
    const SUMMARY: &'static str;
    /// The help of the parameters, the scenarios, and the other constants.
    const INFO: Info = Info::NONE;
    /// Lists which of [`Words`], [`Pictures`], [`Measures`] and [`Forgery`] the protocol implements.
    const PARTS: Parts<Self> = Parts::NONE;

    /// Builds the protocol, or returns a one-sentence error if the parameters or node counts are invalid.
    fn new(params: Self::Params, nodes: Nodes) -> Result<Self, String>;

    /// Starts a node, initially or after a crash, and returns its volatile state. [`Ctx::stable`] holds its disk.
    fn boot(&self, ctx: &mut Ctx<'_, Self>) -> Self::State;

    /// Handles one event at a node.
    fn on(&self, state: &mut Self::State, event: Event<'_, Self>, ctx: &mut Ctx<'_, Self>);

    /// Reads the state that a scenario gives in its parameter `start`. Called once, after [`Protocol::new`]. The durable
    /// part belongs in [`Protocol::disk`], and the volatile part in the boot for which [`Ctx::is_first_step`] holds.
    fn start_from(&mut self, _given: &Given, _nodes: Nodes) -> Result<(), String> {
        Err("start: this protocol cannot start from a given state".to_owned())
    }

    /// A node's disk before its first boot. Amnesia resets the disk to `Default`, not to this.
    fn disk(&self, _node: NodeId) -> Self::Stable {
        Self::Stable::default()
    }

    /// The invariants to watch, fresh for one run.
    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        Vec::new()
    }

    /// Whether this invariant has anything to check with these parameters. If not, runs and searches do not list it.
    fn checks(&self, _invariant: &str) -> bool {
        true
    }

    /// The protocol's guarantees with these parameters, and the faults that they tolerate. `lightcone hunt` tries to
    /// break them.
    fn promises(&self) -> Promises {
        Promises::default()
    }
}

/// The input of a handler.
#[derive(Debug)]
pub enum Event<'a, P: Protocol> {
    Message {
        from: NodeId,
        msg: &'a P::Msg,
    },
    /// A timer fired; it is no longer set.
    Timer(P::Timer),
    /// The script or the workload invokes an operation at this client.
    Op {
        /// The operation's identity: hand it back to [`Ctx::reply`].
        id: OpId,
        op: P::Op,
        /// The server to ask first; `None`: the client chooses.
        at: Option<NodeId>,
    },
}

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

/// The [`Protocol::Params`] of a protocol that has none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, serde::Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct NoParams {}
