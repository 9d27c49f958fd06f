//! The consistency models and data types, and their names.

use std::fmt;
use std::str::FromStr;

/// The type of the objects that a history operates on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Data {
    Register,
    /// `read`, `write` and `cas` (compare and set) on one register, or on one per key.
    CasRegister,
    /// `read` and `write` on one register per key.
    RegisterMap,
    /// An atomic `txn` over several registers: `[["read"|"write", key, value], …]`.
    MultiRegister,
    /// `get`, `put`, `append` and `cas` on one string per key.
    Kv,
    Queue,
    Stack,
    Mutex,
    /// Each `propose` returns the chosen value: the first proposal that took effect.
    Consensus,
    /// `add` inserts an element, and `read` returns all elements.
    Set,
    /// Transactions that append to lists and read them: `[["r"|"append", key, value], …]`.
    ListAppend,
    /// Transactions that read and write registers: `[["r"|"w", key, value], …]`.
    RwRegister,
    /// `add` adds a number, and `read` returns the sum.
    Counter,
    /// `transfer` moves money between accounts, and `read` returns all balances. The total must stay constant.
    Bank,
    /// Single writes, and reads of several keys, which must agree on the order of the writes.
    LongFork,
    /// `echo` must return its argument.
    Echo,
    /// `generate` must return a different id each time.
    UniqueIds,
    /// `send` appends a message to a key's log, and `poll` reads the messages in order.
    Kafka,
}

/// A consistency model or isolation level. Names follow the literature; each checker module cites its definitions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Model {
    Linearizable,
    Sequential,
    /// CC of Bouajjani et al. 2017.
    Causal,
    /// CM of Bouajjani et al. 2017.
    CausalMemory,
    /// CCv of Bouajjani et al. 2017.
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
    /// Adya's PL-2+.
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
    /// The workload's own validity rule.
    Valid,
}

use Data as D;
use Model as M;

const DATA_NAMES: &[(Data, &str)] = &[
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

const LINEAR_MODELS: &[Model] = &[M::Linearizable, M::Sequential];
const MEMORY_MODELS: &[Model] = &[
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
const TRANSACTION_MODELS: &[Model] = &[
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
    pub fn all() -> impl Iterator<Item = Data> {
        DATA_NAMES.iter().map(|&(data, _)| data)
    }

    /// Returns the name used in files and on the command line.
    pub fn name(self) -> &'static str {
        DATA_NAMES.iter().find(|&&(data, _)| data == self).map_or("", |&(_, name)| name)
    }

    /// Returns the models that are defined for this data type.
    pub fn models(self) -> &'static [Model] {
        match self {
            D::Register | D::RegisterMap => MEMORY_MODELS,
            D::CasRegister | D::MultiRegister | D::Kv | D::Queue | D::Stack | D::Mutex | D::Consensus => {
                LINEAR_MODELS
            }
            D::ListAppend | D::RwRegister => TRANSACTION_MODELS,
            D::Set | D::Counter => &[M::Valid, M::Linearizable, M::Sequential],
            D::Bank | D::LongFork | D::Echo | D::UniqueIds | D::Kafka => &[M::Valid],
        }
    }
}

impl Model {
    pub fn all() -> impl Iterator<Item = Model> {
        MODELS.iter().map(|&(model, _)| model)
    }

    /// Returns the name used in files and on the command line.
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
        find(DATA_NAMES, text, "type of data")
    }
}

impl FromStr for Model {
    type Err = UnknownName;

    fn from_str(text: &str) -> Result<Model, UnknownName> {
        find(MODELS, text, "model")
    }
}
