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
pub mod layer;
pub mod monitor;
pub mod numbers;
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
pub(crate) use self::phrase::Joint;
pub use self::spoken::call_words;
use crate::call::{Answer, Request};
use crate::given::Given;
use crate::ids::{NodeId, Nodes, OpId};
use crate::illustration::{Illustration, Kind, Replay};
use crate::monitor::Monitor;
use crate::numbers::{CallResult, Gauge, Served};
use crate::pictures::{Legend, Picture};
use crate::promise::Promises;
use crate::scenario::Scenario;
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

    /// Builds the protocol, or returns a one-sentence error if the parameters or node counts are invalid.
    fn new(params: Self::Params, nodes: Nodes) -> Result<Self, String>;

    /// Starts a node, initially or after a crash, and returns its volatile state. [`Ctx::stable`] holds its disk.
    fn boot(&self, ctx: &mut Ctx<'_, Self>) -> Self::State;

    /// Handles one event at a node.
    fn on(&self, state: &mut Self::State, event: Event<'_, Self>, ctx: &mut Ctx<'_, Self>);

    // Invariants and faults.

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

    /// An operation in the checkers' terms. The default knows `get x`, `put x 1` and the other usual operations.
    fn typed_request(&self, op: &Self::Op) -> Request {
        Request::of_words(&op.to_string())
    }

    /// A result's status and value, for verdicts and measurements. With `None`, they are read from its text.
    fn typed_answer(&self, _ret: &Self::Ret) -> Option<Answer> {
        None
    }

    /// A message's size in bytes. Matters only on links with limited bandwidth.
    fn size(&self, _msg: &Self::Msg) -> u32 {
        100
    }

    /// The numeric fields of a message that can be forged, under the paper's names: a value, a term, a ballot. Booleans
    /// are 0 or 1.
    fn facts(&self, _msg: &Self::Msg) -> Vec<(&'static str, i64)> {
        Vec::new()
    }

    /// Returns the message with one of its [`Protocol::facts`] changed; `None` if there is no such fact or the value is
    /// invalid.
    fn with_fact(&self, _msg: &Self::Msg, _name: &str, _value: i64) -> Option<Self::Msg> {
        None
    }

    /// The total work that the protocol has done so far, in units of one ordinary event. Implement it if a step can
    /// take long to compute. `run_until` counts this work against `max_events`, so that slow steps cannot block its
    /// caller. It has no effect on the run's events.
    fn effort(&self) -> Option<u64> {
        None
    }

    // Parameters and scenarios.

    /// One line for each parameter: its name in [`Protocol::Params`] and what it means, with its unit.
    const PARAMS: &'static [(&'static str, &'static str)] = &[];
    /// Whether the parameter with this name is a duration. By default, it is one if its help text has " in ns".
    const IS_DURATION: fn(&str) -> bool = |param| undeclared::is_duration(Self::PARAMS, param);
    /// Given a value of the parameter `variant`, describes the rule that this variant leaves out, in a few plain words.
    /// `None` for a variant that is correct.
    const MISSING_RULE: fn(&str) -> Option<&'static str> = |_| None;
    /// The names of boolean parameters that are off by default and are not fields of [`Protocol::Params`]. Use one to
    /// add an option to a released protocol: a new field would break other crates that build `Params` with a struct
    /// literal. See [`Protocol::switch_on`].
    const SWITCHES: &'static [&'static str] = &[];
    /// Like [`Protocol::SWITCHES`], for parameters whose value is a word: each one's name and its values, the default
    /// first. See [`Protocol::choose`].
    const CHOICES: &'static [(&'static str, &'static [&'static str])] = &[];

    /// Applies one of [`Protocol::SWITCHES`]. Called between [`Protocol::new`] and [`Protocol::start_from`].
    fn switch_on(&mut self, _name: &str) {}

    /// Applies one of [`Protocol::CHOICES`], or returns a one-sentence error if the value conflicts with another
    /// parameter. Called after [`Protocol::switch_on`], and never for a default value.
    fn choose(&mut self, _name: &str, _value: &str) -> Result<(), String> {
        Ok(())
    }

    /// Reads the state that a scenario gives in its parameter `start`. Called once, after [`Protocol::new`]. The durable
    /// part belongs in [`Protocol::disk`], and the volatile part in the boot for which [`Ctx::is_first_step`] holds.
    fn start_from(&mut self, _given: &Given, _nodes: Nodes) -> Result<(), String> {
        Err("start: this protocol cannot start from a given state".to_owned())
    }

    /// A node's disk before its first boot. Amnesia resets the disk to `Default`, not to this.
    fn disk(&self, _node: NodeId) -> Self::Stable {
        Self::Stable::default()
    }

    /// The default scenario, optionally with a given number of servers.
    fn scenario(nodes: Option<u16>) -> Scenario {
        Scenario::new(Self::NAME, nodes.unwrap_or(3))
    }

    /// Named scenarios worth opening, as (title, scenario).
    fn examples() -> Vec<(&'static str, Scenario)> {
        Vec::new()
    }

    /// Updates the parts of a scenario that follow from its parameters, such as the number and names of servers. Call
    /// this after loading or editing a scenario. Must leave the scenario unchanged if the parameters do not parse.
    fn fit(_scenario: &mut Scenario) {}

    /// Example operations to offer to the user.
    const OPS: &'static [&'static str] = &[];

    // Measurements.

    /// The verbs of administrative operations, such as `rollout`. Measurements do not count these as user calls.
    const OPERATOR_OPS: &'static [&'static str] = &[];

    /// The numbers that a node publishes, for charts: the depth of its queue, its lag.
    fn gauges(&self, _state: &Self::State, _stable: &Self::Stable) -> Vec<Gauge> {
        Vec::new()
    }

    /// Returns the requests that a node has not finished, each as [`Ctx::served`] would report it if it ended at
    /// monotonic time `now`.
    fn unfinished(&self, _state: &Self::State, _now: Ns) -> Vec<Served> {
        Vec::new()
    }

    /// A call's kind of error and its number of attempts, for measurements. If this returns `None`, the error is
    /// derived from the answer's status.
    fn outcome(&self, _ret: &Self::Ret) -> Option<CallResult> {
        None
    }

    /// The client call that a message belongs to, if known. Causality alone cannot tell once requests are queued.
    fn call_of(&self, _msg: &Self::Msg) -> Option<OpId> {
        None
    }

    // Words and pictures.

    /// The noun for a [status](Status)'s epoch, as in `follower, term 2`. If it is empty, a bare number is called an
    /// epoch, and any other [`Protocol::epoch_name`] stands alone.
    const EPOCH: &'static str = "";
    /// Whether [`Protocol::status`] describes only servers. Clients then have the role `client`.
    const PLAIN_CLIENTS: bool = false;
    /// Pairs of a call's syntax and the words that pictures, captions and buttons have for it. Each `{}` is one word:
    /// `("pay {} {}", "pay from {} to {}")`. `put`, `get`, `cas`, `append` and `run` need no entry. A pair also rewords
    /// a message's whole label. In a sentence, write a call with [`call_words`].
    const SPOKEN: &'static [(&'static str, &'static str)] = &[];
    /// Selects the pictures of a node's state that the diagram shows by default, and explains each picture.
    const LEGEND: Legend = Legend::EMPTY;

    /// Describes a message for arrows, lists and the inspector.
    fn describe(&self, msg: &Self::Msg) -> MsgView {
        let text = plain(&format!("{msg:?}"));
        MsgView { kind: "message", label: text.clone(), sentence: text, epoch: None, routine: false }
    }

    /// The label for a reader, if the one from [`Protocol::describe`] has a call among other words: `retry read 7` for
    /// `retry get 7`. Exported files keep the label from `describe`.
    fn label_words(&self, _msg: &Self::Msg) -> Option<String> {
        None
    }

    /// A timer in a few words: `election timeout`.
    fn describe_timer(&self, timer: &Self::Timer) -> String {
        plain(&format!("{timer:?}"))
    }

    /// The name by which the parameter [`stretch`] refers to a timer. Saved files contain this name. The default is
    /// derived from the timer's description.
    fn timer_name(&self, timer: &Self::Timer) -> String {
        undeclared::timer_name(&self.describe_timer(timer))
    }

    /// The messages that a timer waits for. `None` for a timer that is not a timeout, such as a heartbeat timer:
    /// [`why`](crate::why) then looks for no fault to explain its firing. The default looks for words such as "timeout"
    /// in the timer's description.
    fn awaited(&self, timer: &Self::Timer) -> Option<Awaited> {
        undeclared::awaited(&self.describe_timer(timer))
    }

    /// The node's role and epoch, for its lane's weight and colour. Asked after every activation: keep it cheap.
    /// A client with the default role `node` is shown as `client`.
    fn status(&self, _state: &Self::State, _stable: &Self::Stable) -> Status {
        Status { role: "node", weight: Weight::Thin, epoch: None }
    }

    /// Formats an epoch as the paper does: `3`, or the ballot `1.C`. Empty to show only the role.
    fn epoch_name(&self, epoch: u64) -> String {
        epoch.to_string()
    }

    /// The offset in ns that a node adds to its wall clock, if it synchronises the clock itself. Called after every
    /// activation.
    fn correction(&self, _state: &Self::State) -> i64 {
        0
    }

    /// The node's state for the inspector.
    fn view(&self, state: &Self::State, stable: &Self::Stable) -> View {
        View::default().field("state", format!("{state:?}")).durable("disk", format!("{stable:?}"))
    }

    /// Returns up to `count` entries of a server's log, skipping the first `before`; `None` if the protocol keeps no
    /// log. While the server is down, `state` is `None` and the log must come from its disk.
    fn log(
        &self,
        _state: Option<&Self::State>,
        _stable: &Self::Stable,
        _before: u64,
        _count: u64,
    ) -> Option<LogView> {
        None
    }

    /// The node's state as pictures, most important first. `state` is `None` while the node is down. A protocol with a
    /// [`Protocol::log`] gets the picture `log` automatically.
    fn pictures(&self, _state: Option<&Self::State>, _stable: &Self::Stable) -> Vec<Picture> {
        Vec::new()
    }

    /// The kind of picture that [`Protocol::illustrate`] describes with these parameters.
    fn illustration_kind(&self) -> Option<Kind> {
        None
    }

    /// Describes the whole system at the playhead of `run`, for example as a ring or a tree.
    fn illustrate(&self, _run: &mut Replay<'_, Self>) -> Option<Illustration> {
        None
    }

    /// The algorithm as labelled lines, in the form that [`rules`](crate::rules) describes.
    fn pseudocode(&self) -> Option<&str> {
        None
    }

    // The page's settings.

    /// The protocol's chapter in the course.
    const CHAPTER: &'static str = "Nodes, networks, time";
    /// The settings with which the page's menu opens the protocol, written as in a link's query: `nodes=3`,
    /// `p.phases=true`. They are also the defaults for a run that is written as a list of moves. If the first setting
    /// is `tidy`, the menu opens a run that the reader drives with moves.
    const OPENS_WITH: &'static [&'static str] = &[];
    /// The calls that the page offers as buttons, with a workload's placeholders: `put x {n}`. If empty, the buttons
    /// follow from the workload and [`Protocol::OPS`].
    const BUTTONS: &'static [&'static str] = &[];
}

fn plain(debug: &str) -> String {
    match debug.trim_matches('"') {
        "()" => "timer".to_owned(),
        text => text.to_owned(),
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
