//! The models' names, and what they are defined for.

use std::fmt;
use std::str::FromStr;

/// What a history is about: the type of the object or objects that its operations are done to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Data {
    /// `read` and `write` of one register.
    Register,
    /// `read`, `write` and `cas` (compare and set) of one register, or of one a key.
    CasRegister,
    /// `read` and `write` of registers, one a key.
    RegisterMap,
    /// `txn` over registers, all at once: `[["read"|"write", key, value], …]`.
    MultiRegister,
    /// `get`, `put`, `append` and `cas` of texts by key.
    Kv,
    /// `enqueue` and `dequeue`, first in, first out.
    Queue,
    /// `push`, `pop` and `len`.
    Stack,
    /// `acquire` and `release`.
    Mutex,
    /// `propose` of values, each told which was chosen: the first that took effect.
    Consensus,
    /// `add` of elements, `read` of all of them.
    Set,
    /// Transactions that append to lists and read them: `[["r"|"append", key, value], …]`.
    ListAppend,
    /// Transactions that read and write registers: `[["r"|"w", key, value], …]`.
    RwRegister,
    /// `add` of numbers, `read` of their sum.
    Counter,
    /// `transfer` between accounts, `read` of all: their sum stays the same.
    Bank,
    /// Single writes, and reads of several keys, which must agree on the order of the writes.
    LongFork,
    /// `echo` of a value, which must come back.
    Echo,
    /// `generate` of ids, which must differ.
    UniqueIds,
    /// `send` of messages to logs by key, and `poll` of them in order.
    Kafka,
}

/// What a history can be held to. The names are those of the literature; each module that judges cites its definitions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Model {
    Linearizable,
    Sequential,
    /// CC of Bouajjani et al. 2017.
    Causal,
    /// CM.
    CausalMemory,
    /// CCv.
    CausalConvergence,
    Pram,
    MonotonicReads,
    MonotonicWrites,
    ReadYourWrites,
    WritesFollowReads,
    MrMw,
    MrWfr,
    MrMwRyw,
    MrMwRywWfr,
    ReadUncommitted,
    ReadCommitted,
    MonotonicAtomicView,
    CursorStability,
    /// PL-2+.
    ConsistentView,
    RepeatableRead,
    SnapshotIsolation,
    Serializable,
    StrongSessionReadCommitted,
    StrongSessionSnapshotIsolation,
    StrongSessionSerializable,
    StrongSnapshotIsolation,
    StrictSerializable,
    ReadAtomic,
    TxnCausal,
    Prefix,
    SessionReadAtomic,
    TransactionalCausal,
    SessionPrefix,
    /// Whatever the workload's own rule is.
    Valid,
}

use Data as D;
use Model as M;

const DATA: &[(Data, &str)] = &[
    (D::Register, "register"),
    (D::CasRegister, "cas-register"),
    (D::RegisterMap, "register-map"),
    (D::MultiRegister, "multi-register"),
    (D::Kv, "kv"),
    (D::Queue, "queue"),
    (D::Stack, "stack"),
    (D::Mutex, "mutex"),
    (D::Consensus, "consensus"),
    (D::Set, "set"),
    (D::ListAppend, "list-append"),
    (D::RwRegister, "rw-register"),
    (D::Counter, "counter"),
    (D::Bank, "bank"),
    (D::LongFork, "long-fork"),
    (D::Echo, "echo"),
    (D::UniqueIds, "unique-ids"),
    (D::Kafka, "kafka"),
];

const MODELS: &[(Model, &str)] = &[
    (M::Linearizable, "linearizable"),
    (M::Sequential, "sequential"),
    (M::Causal, "causal"),
    (M::CausalMemory, "causal-memory"),
    (M::CausalConvergence, "causal-convergence"),
    (M::Pram, "pram"),
    (M::MonotonicReads, "monotonic-reads"),
    (M::MonotonicWrites, "monotonic-writes"),
    (M::ReadYourWrites, "read-your-writes"),
    (M::WritesFollowReads, "writes-follow-reads"),
    (M::MrMw, "mr+mw"),
    (M::MrWfr, "mr+wfr"),
    (M::MrMwRyw, "mr+mw+ryw"),
    (M::MrMwRywWfr, "mr+mw+ryw+wfr"),
    (M::ReadUncommitted, "read-uncommitted"),
    (M::ReadCommitted, "read-committed"),
    (M::MonotonicAtomicView, "monotonic-atomic-view"),
    (M::CursorStability, "cursor-stability"),
    (M::ConsistentView, "consistent-view"),
    (M::RepeatableRead, "repeatable-read"),
    (M::SnapshotIsolation, "snapshot-isolation"),
    (M::Serializable, "serializable"),
    (M::StrongSessionReadCommitted, "strong-session-read-committed"),
    (M::StrongSessionSnapshotIsolation, "strong-session-snapshot-isolation"),
    (M::StrongSessionSerializable, "strong-session-serializable"),
    (M::StrongSnapshotIsolation, "strong-snapshot-isolation"),
    (M::StrictSerializable, "strict-serializable"),
    (M::ReadAtomic, "read-atomic"),
    (M::TxnCausal, "txn-causal"),
    (M::Prefix, "prefix"),
    (M::SessionReadAtomic, "session-read-atomic"),
    (M::TransactionalCausal, "transactional-causal"),
    (M::SessionPrefix, "session-prefix"),
    (M::Valid, "valid"),
];

/// Those of a single object, and the one that a single order explains.
const LINEAR: &[Model] = &[M::Linearizable, M::Sequential];
/// Registers can be held to more: an order for each process.
const MEMORY: &[Model] = &[
    M::Linearizable,
    M::Sequential,
    M::Causal,
    M::CausalMemory,
    M::CausalConvergence,
    M::Pram,
    M::MonotonicReads,
    M::MonotonicWrites,
    M::ReadYourWrites,
    M::WritesFollowReads,
    M::MrMw,
    M::MrWfr,
    M::MrMwRyw,
    M::MrMwRywWfr,
];
const TRANSACTIONS: &[Model] = &[
    M::ReadUncommitted,
    M::ReadCommitted,
    M::MonotonicAtomicView,
    M::CursorStability,
    M::ConsistentView,
    M::RepeatableRead,
    M::SnapshotIsolation,
    M::Serializable,
    M::StrongSessionReadCommitted,
    M::StrongSessionSnapshotIsolation,
    M::StrongSessionSerializable,
    M::StrongSnapshotIsolation,
    M::StrictSerializable,
    M::ReadAtomic,
    M::TxnCausal,
    M::Prefix,
    M::SessionReadAtomic,
    M::TransactionalCausal,
    M::SessionPrefix,
];

impl Data {
    /// All of them.
    pub fn all() -> impl Iterator<Item = Data> {
        DATA.iter().map(|&(data, _)| data)
    }

    /// Its name in files and on the command line.
    pub fn name(self) -> &'static str {
        DATA.iter().find(|&&(data, _)| data == self).map_or("", |&(_, name)| name)
    }

    /// The models that are defined for it, each after those that it implies least.
    pub fn models(self) -> &'static [Model] {
        match self {
            D::Register | D::RegisterMap => MEMORY,
            D::CasRegister | D::MultiRegister | D::Kv | D::Queue | D::Stack | D::Mutex | D::Consensus => {
                LINEAR
            }
            D::ListAppend | D::RwRegister => TRANSACTIONS,
            D::Set | D::Counter => &[M::Valid, M::Linearizable, M::Sequential],
            D::Bank | D::LongFork | D::Echo | D::UniqueIds | D::Kafka => &[M::Valid],
        }
    }
}

impl Model {
    /// All of them.
    pub fn all() -> impl Iterator<Item = Model> {
        MODELS.iter().map(|&(model, _)| model)
    }

    /// Its name in files and on the command line.
    pub fn name(self) -> &'static str {
        MODELS.iter().find(|&&(model, _)| model == self).map_or("", |&(_, name)| name)
    }
}

impl fmt::Display for Data {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

impl fmt::Display for Model {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

/// A name that stands for nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownName(String);

impl fmt::Display for UnknownName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for UnknownName {}

fn find<T: Copy>(names: &[(T, &str)], text: &str, what: &str) -> Result<T, UnknownName> {
    names.iter().find(|(_, name)| *name == text).map(|&(found, _)| found).ok_or_else(|| {
        let shown: String = text.chars().filter(|c| !c.is_control()).take(40).collect();
        let known: Vec<&str> = names.iter().map(|&(_, name)| name).collect();
        UnknownName(format!("`{shown}` is not a {what}; there are {}", known.join(", ")))
    })
}

impl FromStr for Data {
    type Err = UnknownName;

    fn from_str(text: &str) -> Result<Data, UnknownName> {
        find(DATA, text, "type of data")
    }
}

impl FromStr for Model {
    type Err = UnknownName;

    fn from_str(text: &str) -> Result<Model, UnknownName> {
        find(MODELS, text, "model")
    }
}
