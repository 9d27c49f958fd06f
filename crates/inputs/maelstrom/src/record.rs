//! The record of a finished or interrupted run: plain data, which the runner writes and the judge and the report read.
//!
//! All times are [`Nanos`] on one clock, which starts just before the first node does. Field and variant names are part
//! of the saved format.

use std::time::Duration;

use lightcone_check::OpStatus;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::saved;

/// A string from a fixed set. The alias keeps serde from trying to borrow it from the input.
type Word = &'static str;

/// A time since the start of the run, or a span, in nanoseconds.
pub type Nanos = u64;

/// A node, a service or a client, as an index into [`Record::parties`]. The nodes come first, in the order of [`Test::nodes`].
pub type PartyId = u32;

/// The `id` of a message. Messages are numbered from 0, in the order in which they are sent.
pub type MessageId = u64;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Record {
    pub test: Test,
    pub ending: Ending,
    /// When the workload began; `None` if the nodes never became ready.
    pub began: Option<Nanos>,
    pub ended: Nanos,
    /// The nodes, then the four services, then the clients in the order in which they were opened.
    pub parties: Vec<Party>,
    /// The lines of `history.edn`. An entry's `:index` is its position. Every invocation has a completion.
    pub history: Vec<Entry>,
    pub journal: Journal,
    /// The nodes' stderr lines in time order, up to a limit. `node-logs/` keeps more.
    pub logs: Vec<LogLine>,
    /// The number of lines of standard error that [`Record::logs`] lacks.
    pub logs_omitted: u64,
    /// The faults, in order of their start.
    pub faults: Vec<Fault>,
    /// The runner's own scheduling delay.
    pub lag: Lag,
    /// The programs' mistakes, in order of their first occurrence.
    pub problems: Vec<Problem>,
}

impl Record {
    pub fn name(&self, party: PartyId) -> &str {
        &self.parties[party as usize].name
    }

    pub(crate) fn worker(&self, process: u64) -> u64 {
        process % self.test.concurrency.max(1) as u64
    }

    pub(crate) fn is_client(&self, party: PartyId) -> bool {
        matches!(self.parties[party as usize].role, Role::Client { .. })
    }

    /// Returns the recorded messages between two different nodes, with their ids. Network faults affect only these.
    pub(crate) fn between_nodes(&self) -> impl Iterator<Item = (MessageId, &Message)> {
        let is_node = |party: PartyId| self.parties[party as usize].role == Role::Node;
        (0..)
            .zip(&self.journal.messages)
            .filter(move |(_, it)| it.src != it.dest && is_node(it.src) && is_node(it.dest))
    }
}

/// The options that matter for judging and reporting a run.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Test {
    /// The command line, for people to read.
    pub command: String,
    pub workload: Workload,
    pub nodes: Vec<String>,
    /// Each node's neighbours, as `topology` offered them. Empty unless the workload is broadcast.
    pub topology: Vec<Vec<PartyId>>,
    /// The number of workers.
    pub concurrency: usize,
    /// Requests per second, across all workers.
    pub rate: f64,
    /// The duration of the workload, excluding its final phase.
    pub time_limit: Duration,
    /// The mean latency between nodes and services.
    pub latency: Duration,
    /// The names in `--nemesis`.
    pub nemeses: Vec<String>,
    /// The names in `--consistency-models`, as Maelstrom spells them.
    pub consistency_models: Vec<String>,
    /// The value of `--availability`. If `None`, availability is not checked.
    pub availability: Option<Availability>,
    /// Whether the run is valid despite the faults that Maelstrom overlooks.
    #[serde(default)]
    pub lenient: bool,
    /// The challenge of Gossip Glomers, such as `3d`.
    pub challenge: Option<String>,
    /// The seed of the workload and the faults.
    pub seed: u64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Workload {
    Echo,
    UniqueIds,
    Broadcast,
    GSet,
    GCounter,
    PnCounter,
    #[default]
    LinKv,
    TxnListAppend,
    TxnRwRegister,
    Kafka,
}

impl Workload {
    pub const ALL: [Workload; 10] = [
        Workload::Echo,
        Workload::UniqueIds,
        Workload::Broadcast,
        Workload::GSet,
        Workload::GCounter,
        Workload::PnCounter,
        Workload::LinKv,
        Workload::TxnListAppend,
        Workload::TxnRwRegister,
        Workload::Kafka,
    ];

    pub const fn name(self) -> &'static str {
        match self {
            Workload::Echo => "echo",
            Workload::UniqueIds => "unique-ids",
            Workload::Broadcast => "broadcast",
            Workload::GSet => "g-set",
            Workload::GCounter => "g-counter",
            Workload::PnCounter => "pn-counter",
            Workload::LinKv => "lin-kv",
            Workload::TxnListAppend => "txn-list-append",
            Workload::TxnRwRegister => "txn-rw-register",
            Workload::Kafka => "kafka",
        }
    }
}

/// The share of operations that must end `ok`.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Availability {
    Total,
    AtLeast(f64),
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Ending {
    #[default]
    Finished,
    /// Stopped by a signal such as Ctrl+C, or by the limit on the history's size.
    Interrupted,
    /// A node did not start, did not become ready, or exited. [`Record::problems`] says which. Maelstrom exits with 255.
    Aborted,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Party {
    /// The address, such as `n0`, `lin-kv` or `c3`.
    pub name: String,
    pub role: Role,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Role {
    /// A process of the program under test.
    Node,
    /// `lin-kv`, `seq-kv`, `lww-kv` or `lin-tso`.
    Service,
    /// A client, which talks only to `node`.
    Client { node: PartyId },
}

/// One line of `history.edn`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    pub time: Nanos,
    /// Jepsen's `:process` number, or `None` for the nemesis.
    pub process: Option<u64>,
    /// `:type`: `None` is `:invoke`, and `OpStatus::Unknown` is `:info`. The nemesis writes two `:info` entries per
    /// action.
    #[serde(with = "saved::outcome")]
    pub outcome: Option<OpStatus>,
    /// `:f`, without the colon.
    #[serde(deserialize_with = "saved::word")]
    pub f: Word,
    /// `:value`, in Maelstrom's shape, with strings where EDN has keywords. A completion that is not `ok` repeats the invocation's.
    ///
    /// | `f` | invocation | `ok` |
    /// |---|---|---|
    /// | `echo` | `"Please echo 7"` | the reply's whole body |
    /// | `generate` | `null` | the id |
    /// | `broadcast`, `add` | `3` | the same |
    /// | `read` | `null` | the list, or the number |
    /// | lin-kv: `read`, `write`, `cas` | `[k, null]`, `[k, v]`, `[k, [from, to]]` | `[k, v]`; the same; the same |
    /// | `txn` | `[["r", k, null], ["append", k, v], ["w", k, v]]` | the reply's `txn` |
    /// | `send` | `[["send", "k", msg]]` | `[["send", "k", [offset, msg]]]` |
    /// | `poll` | `[["poll"]]` | `[["poll", {"k": [[offset, msg]]}]]` |
    /// | `assign` | `["k"]` | the same |
    /// | `crash` | `null` | always `info` |
    ///
    /// A number that `Value` cannot hold exactly is a string: U+FDD0, then the number.
    #[serde(with = "saved::exact")]
    pub value: Value,
    pub error: Option<Error>,
    /// Whether the operation belongs to the final phase: `:final? true`, and for `assign`, `:seek-to-beginning? true`.
    pub is_final: bool,
    /// The client that ran the operation, or `None` for the nemesis. The client's [`Role`] says which node it talks to.
    pub client: Option<PartyId>,
    /// An invocation's first request, or the reply that completed the operation.
    pub message: Option<MessageId>,
}

/// Why an operation did not end `ok`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Error {
    /// No reply came in time: `:net-timeout`.
    Timeout,
    /// The node answered with an error: `[:name "text"]`.
    Rpc {
        code: i64,
        /// Maelstrom's name of the code, such as `key-does-not-exist`, or `unknown`.
        #[serde(deserialize_with = "saved::word")]
        name: Word,
        text: Option<String>,
    },
    /// The reply had the wrong type, or missing or extra fields. Holds the error message.
    Malformed(String),
    /// The run ended before the operation completed.
    Interrupted,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Journal {
    /// The first messages, up to a limit on memory. A message's [`MessageId`] is its position.
    pub messages: Vec<Message>,
    /// Counts all messages from or to a client, including those omitted from `messages`.
    pub clients: Counts,
    /// Counts all messages among nodes and services, including those omitted from `messages`.
    pub servers: Counts,
}

impl Journal {
    pub fn get(&self, id: MessageId) -> Option<&Message> {
        self.messages.get(usize::try_from(id).ok()?)
    }

    pub(crate) fn omitted(&self) -> u64 {
        (self.clients.sent + self.servers.sent).saturating_sub(self.messages.len() as u64)
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Counts {
    /// Maelstrom's `:send-count` and `:msg-count`.
    pub sent: u64,
    /// Maelstrom's `:recv-count`, including duplicates.
    pub received: u64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Message {
    pub src: PartyId,
    pub dest: PartyId,
    /// The time at which the runner read the message from the sender.
    pub sent: Nanos,
    pub fate: Fate,
    /// When the network delivered a second copy.
    pub copy_delivered: Option<Nanos>,
    /// The body, as the JSON text that the sender wrote.
    pub body: Box<str>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fate {
    /// Still undelivered when the run ended.
    InFlight,
    /// Handed to the receiver at this time. A node may have read the message later.
    Delivered(Nanos),
    /// Dropped at this time.
    Lost(Nanos, Loss),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Loss {
    /// A partition or a one-way cut blocked the link.
    Partition,
    /// Dropped by the `loss` nemesis.
    Random,
    /// The receiver was killed or had exited, or is a client that was closed.
    Down,
    /// Too many messages were waiting: the receiver does not read, or the sender floods.
    Overflow,
}

/// A line of a node's standard error.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogLine {
    /// The time at which the runner read the line.
    pub time: Nanos,
    pub node: PartyId,
    /// The line, cut if it is long.
    pub text: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Fault {
    pub from: Nanos,
    /// The time of healing, or `None` if the fault lasted to the end of the run.
    pub until: Option<Nanos>,
    pub kind: FaultKind,
}

impl Fault {
    pub(crate) fn is_active(&self, time: Nanos) -> bool {
        self.from <= time && self.until.is_none_or(|until| time <= until)
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum FaultKind {
    Partition {
        /// `one`, `majority`, `minority-third`, `majorities-ring` or `one-way`.
        #[serde(deserialize_with = "saved::word")]
        shape: Word,
        /// The blocked directions, as (sender, receiver). Only `one-way` and a ring of three nodes are asymmetric.
        cut: Vec<(PartyId, PartyId)>,
    },
    /// These nodes are killed, and restart without their state when the fault ends.
    Kill(Vec<PartyId>),
    /// These nodes are suspended until the fault ends.
    Pause(Vec<PartyId>),
    /// Each message between nodes is lost with this probability.
    Loss(f64),
    /// Each message between nodes is delivered twice with this probability.
    Duplicate(f64),
    /// Each message between nodes is held back with this probability, so that later ones overtake it.
    Reorder(f64),
}

/// The runner's delay in delivering messages and sending requests, relative to their due time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lag {
    /// Below 1 ms on an idle machine.
    pub median: Nanos,
    pub p99: Nanos,
    pub max: Nanos,
}

impl Lag {
    /// Whether the machine was so busy that it may have changed the run's figures.
    pub(crate) fn is_high(self) -> bool {
        self.median > 2_000_000 || self.p99 > 15_000_000 || self.max > 100_000_000
    }
}

/// A mistake by the program under test. Repeats of the same kind only increase `count`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Problem {
    /// The time of the first occurrence.
    pub time: Nanos,
    /// The node of the first occurrence.
    pub node: PartyId,
    /// A description of the problem and its fix, ready to print.
    pub sentence: String,
    /// The lines to quote below the sentence: the offending line, or the last lines before a crash.
    pub lines: Vec<String>,
    /// The number of occurrences across all nodes.
    pub count: u64,
    /// Whether Maelstrom would have dropped all later output of the node. Lightcone skips only the line.
    pub silences: bool,
    /// Whether the node broke Maelstrom's protocol in a way that does not silence it, as with a malformed reply.
    #[serde(default)]
    pub is_bad_message: bool,
}

impl Problem {
    /// Whether the program is surely wrong. Other problems may be due to a limit of the runner, or to the nemesis.
    pub(crate) fn is_fault(&self) -> bool {
        self.silences || self.is_bad_message
    }
}
