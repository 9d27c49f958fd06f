//! What a protocol is: a pure state machine, and the narrow window through which it sees the world.
//!
//! A handler sees its own state, the event, its **local** clock and its own chance, and nothing else: no true time, no
//! network, no other node. What it does is an ordered list of effects; a crash may fall between any two of them.

pub(crate) mod any;
pub(crate) mod any_ctx;
mod ctx;
pub mod layer;
pub mod monitor;
pub mod numbers;
pub mod pictures;
pub mod promise;
pub mod registry;

use std::fmt::{Debug, Display};
use std::hash::Hash;
use std::str::FromStr;

use serde::Serialize;
use serde::de::DeserializeOwned;

pub use self::ctx::Ctx;
use crate::ids::{NodeId, Nodes, OpId};
use crate::monitor::Monitor;
use crate::numbers::{CallResult, Gauge, Served};
use crate::pictures::Picture;
use crate::promise::Promises;
use crate::scenario::Scenario;
use crate::time::Ns;

/// A distributed protocol, all roles of it, its clients included. Immutable configuration lives in `&self`. All of it can be
/// read by several threads at once: the explorer does.
pub trait Protocol: Sized + Send + Sync + 'static {
    /// What a person can set, as a JSON object; `Default` gives the usual values.
    type Params: Clone + Debug + Default + PartialEq + Serialize + DeserializeOwned;
    /// Volatile state: lost in any crash.
    type State: Clone + Eq + Hash + Debug + Send + Sync;
    /// State on disk: survives a crash, lost to amnesia. `Default` is an empty disk.
    type Stable: Clone + Eq + Hash + Debug + Default + Send + Sync;
    /// What nodes send one another.
    type Msg: Clone + Eq + Hash + Debug + Send + Sync;
    /// What a timer is for. A node has at most one timer of each value; setting it again replaces it.
    type Timer: Clone + Eq + Hash + Debug + Send + Sync;
    /// What clients call, written as text in scripts: `put x 1`.
    type Op: Clone + Eq + Hash + Debug + Display + FromStr<Err: Display> + Send + Sync;
    /// What clients are told.
    type Ret: Clone + Eq + Hash + Debug + Display + Send + Sync;

    /// Name on the command line, in files and links: `raft`.
    const NAME: &'static str;
    /// Name for people: `Raft`.
    const TITLE: &'static str;
    /// The chapter of the course that it belongs to.
    const CHAPTER: &'static str = "Nodes, networks, time";
    /// One sentence on what it does.
    const SUMMARY: &'static str;
    /// One line for each parameter: its name in [`Protocol::Params`] and what it means, with its unit.
    const PARAMS: &'static [(&'static str, &'static str)] = &[];
    /// Operations that a person may want to try, as they are written.
    const OPS: &'static [&'static str] = &[];
    /// The first words of an operator's operations, such as `rollout`. Measures do not count them as users' calls.
    const OPERATOR_OPS: &'static [&'static str] = &[];

    /// The protocol for these parameters and servers, or one sentence saying what is wrong with them.
    fn new(params: Self::Params, nodes: Nodes) -> Result<Self, String>;

    /// The scenario that opens with no more said than the protocol's name, for so many servers (`None`: as usual).
    fn scenario(nodes: Option<u16>) -> Scenario {
        Scenario::new(Self::NAME, nodes.unwrap_or(3))
    }

    /// Named scenarios worth opening, as (title, scenario).
    fn examples() -> Vec<(&'static str, Scenario)> {
        Vec::new()
    }

    /// Sets what follows from a scenario's parameters, such as the number of servers and their names. Those who read or edit
    /// a scenario call it before they start a run. It leaves alone a scenario whose parameters it cannot read.
    fn fit(_scenario: &mut Scenario) {}

    /// What is on a node's disk before it first starts. Amnesia takes that, too.
    fn disk(&self, _node: NodeId) -> Self::Stable {
        Self::Stable::default()
    }

    /// A node starts, for the first time or after a crash; [`Ctx::stable`] is what its disk holds.
    fn boot(&self, ctx: &mut Ctx<'_, Self>) -> Self::State;

    /// A node takes one step.
    fn on(&self, state: &mut Self::State, event: Event<'_, Self>, ctx: &mut Ctx<'_, Self>);

    /// The node's role and epoch, for its lane's weight and colour. Asked after every activation: keep it cheap.
    fn status(&self, _state: &Self::State, _stable: &Self::Stable) -> Status {
        Status { role: "node", weight: Weight::Thin, epoch: None }
    }

    /// What a node that sets its clock for itself adds to what its machine's wall clock shows, in ns. Asked after every
    /// activation.
    fn correction(&self, _state: &Self::State) -> i64 {
        0
    }

    /// An epoch as the paper writes it: `3`, or a ballot's `1.C`; empty where a role says it all.
    fn epoch_name(&self, epoch: u64) -> String {
        epoch.to_string()
    }

    /// The node's state for the inspector.
    fn view(&self, state: &Self::State, stable: &Self::Stable) -> View {
        View::default().field("state", format!("{state:?}")).durable("disk", format!("{stable:?}"))
    }

    /// At most `count` entries of a server's log after the first `before`; `None`: this protocol keeps no logs. While
    /// a server is down it has no state, and its log is what its disk holds.
    fn log(
        &self,
        _state: Option<&Self::State>,
        _stable: &Self::Stable,
        _before: u64,
        _count: u64,
    ) -> Option<LogView> {
        None
    }

    /// The node's state as pictures, the most telling first. While a node is down it has no state, and only its disk can be
    /// shown. A protocol that has a [`Protocol::log`] gets a picture `log` without describing it here.
    fn pictures(&self, _state: Option<&Self::State>, _stable: &Self::Stable) -> Vec<Picture> {
        Vec::new()
    }

    /// The numbers that a node publishes, for charts: the depth of its queue, its lag.
    fn gauges(&self, _state: &Self::State, _stable: &Self::Stable) -> Vec<Gauge> {
        Vec::new()
    }

    /// The requests that a node holds, as [`Ctx::served`] would report them if they ended `now` on its monotonic clock.
    fn unfinished(&self, _state: &Self::State, _now: Ns) -> Vec<Served> {
        Vec::new()
    }

    /// How a call ended that was told this. `None`: as [`CallResult::of_words`] says.
    fn outcome(&self, _ret: &Self::Ret) -> Option<CallResult> {
        None
    }

    /// The client's call that a message is part of, if it says so. With queues, causes alone cannot tell.
    fn call_of(&self, _msg: &Self::Msg) -> Option<OpId> {
        None
    }

    /// A message for arrows, lists and the inspector.
    fn describe(&self, msg: &Self::Msg) -> MsgView {
        let text = plain(&format!("{msg:?}"));
        MsgView { kind: "message", label: text.clone(), sentence: text, epoch: None, routine: false }
    }

    /// How long a message is on the wire, in bytes. It counts where a link has a bandwidth.
    fn size(&self, _msg: &Self::Msg) -> u32 {
        100
    }

    /// The numbers in a message that somebody could lie about, by the paper's names: a value, a term, a ballot. What is
    /// true or false is 1 or 0.
    fn facts(&self, _msg: &Self::Msg) -> Vec<(&'static str, i64)> {
        Vec::new()
    }

    /// The message with another number in the place of one of its [`Protocol::facts`]; `None`: it has no such number, or it
    /// cannot be that.
    fn with_fact(&self, _msg: &Self::Msg, _name: &str, _value: i64) -> Option<Self::Msg> {
        None
    }

    /// A timer in a few words: `election timeout`.
    fn describe_timer(&self, timer: &Self::Timer) -> String {
        plain(&format!("{timer:?}"))
    }

    /// The invariants to watch, fresh for one run.
    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        Vec::new()
    }

    /// What it promises with these parameters, and under which faults. `lightcone hunt` tries to break that.
    fn promises(&self) -> Promises {
        Promises::default()
    }
}

/// A value's `Debug` form as a reader would write it: text without its quotes, and a word for what says nothing.
fn plain(debug: &str) -> String {
    match debug.trim_matches('"') {
        "()" => "timer".to_owned(),
        text => text.to_owned(),
    }
}

/// Why a handler runs.
#[derive(Debug)]
pub enum Event<'a, P: Protocol> {
    /// A message arrived.
    Message {
        /// Who sent it.
        from: NodeId,
        /// What it says.
        msg: &'a P::Msg,
    },
    /// A timer fired; it is no longer set.
    Timer(P::Timer),
    /// A person or the workload asks this client for an operation.
    Op {
        /// The operation's identity: hand it back to [`Ctx::reply`].
        id: OpId,
        /// What to do.
        op: P::Op,
        /// The server to ask first; `None`: as the client thinks best.
        at: Option<NodeId>,
    },
}

/// One effect of an activation, in the order in which the handler asked for them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Effect<M, T, R> {
    /// The disk was written (and flushed) before anything that follows.
    Persist,
    /// A message was handed to the network.
    Send {
        /// To whom.
        to: NodeId,
        /// What.
        msg: M,
    },
    /// A timer was set, to fire after so long on the local monotonic clock.
    SetTimer {
        /// What for.
        timer: T,
        /// How long.
        after: Ns,
    },
    /// A timer was cancelled.
    Cancel(T),
    /// A client's operation completed.
    Reply {
        /// Which.
        op: OpId,
        /// With what.
        ret: R,
    },
    /// The handler said why; recorded only when someone asks, and no effect that a crash can fall behind.
    Note(String),
}

/// A protocol's own kind of [`Effect`].
pub type EffectOf<P> = Effect<<P as Protocol>::Msg, <P as Protocol>::Timer, <P as Protocol>::Ret>;

/// How a lane is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Weight {
    /// A follower, a participant, a client: thin.
    Thin,
    /// Someone who asks to lead: dashed.
    Dashed,
    /// A leader, a coordinator: thick.
    Thick,
}

/// A node's role and epoch at a moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Status {
    /// The role in the paper's word: `leader`.
    pub role: &'static str,
    /// How heavy its lane is.
    pub weight: Weight,
    /// Term, ballot, view or transaction: the lane's colour. `None`: no epoch (grey).
    pub epoch: Option<u64>,
}

/// A node's state for a reader: fields in order, and a log or table if it has one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct View {
    /// Name and value.
    pub fields: Vec<Field>,
    /// Entries of a log, oldest first.
    pub log: Vec<LogItem>,
    /// How many entries stand before the first one shown (a long log shows its end).
    pub log_before: u64,
}

/// One field of a node's state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Field {
    /// The paper's name: `votedFor`.
    pub name: &'static str,
    /// Its value as text.
    pub value: String,
    /// Whether it is on disk.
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

/// One entry of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogItem {
    /// Its index, as the paper counts.
    pub index: u64,
    /// The epoch it was made in: its colour.
    pub epoch: Option<u64>,
    /// What it says: `x=1`.
    pub text: String,
    /// Whether this node knows it to be committed.
    pub committed: bool,
}

/// A stretch of a log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogView {
    /// Its entries, oldest first.
    pub items: Vec<LogItem>,
    /// How many entries the whole log has.
    pub length: u64,
    /// How far a log that all servers are to share has come here; `None`: the log is the server's own, and its entries
    /// need not agree with another's at the same index.
    pub shared: Option<SharedUpTo>,
}

/// How far a server has come with a log that all are to share, by index; 0: not even with the first entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SharedUpTo {
    /// The last entry that it knows to be committed.
    pub committed: u64,
    /// The last entry that it has executed.
    pub applied: u64,
}

/// A message for a reader.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MsgView {
    /// The type in the paper's word: `AppendEntries`. Messages can be hidden by it.
    pub kind: &'static str,
    /// A short label for an arrow: `vote? 2`.
    pub label: String,
    /// A sentence in a teacher's words: `D asks for your vote in term 2; its log ends at 3 (term 1)`.
    pub sentence: String,
    /// The epoch it speaks for: its colour.
    pub epoch: Option<u64>,
    /// Routine noise that folds: a heartbeat, and the answer to one.
    pub routine: bool,
}
