//! Operations, messages and timers.

use ecow::EcoString;
use lightcone_kit::list::List;
use lightcone_kit::operations;
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::sorted::Set;
use lightcone_sim::time::LocalNs;

/// What a producer can be asked for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    /// `send m1`: appends a record.
    Send(EcoString),
    /// `count`: reads the committed log, and compares it with this producer's writes.
    Count,
}

operations! {
    Op {
        "send" => Op::Send(value),
        "count" => Op::Count,
    }
    usage: "it must be `send VALUE` or `count`",
    max_bytes: 80 => "it must be at most 80 characters long",
}

/// One entry of a log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Record {
    /// The epoch of the leader that appended it.
    pub epoch: u64,
    /// What it says.
    pub value: EcoString,
}

/// A decision of the controller.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Metadata {
    /// Grows with each decision: Kafka's partition epoch.
    pub version: u64,
    /// Grows with each change of leader, and when a broker has lost its disk.
    pub epoch: u64,
    /// The leader; `None`: the partition is offline.
    pub leader: Option<NodeId>,
    /// The in-sync replicas, the leader among them.
    pub isr: Set<NodeId>,
}

impl Metadata {
    /// The version on an empty disk.
    pub(super) const NONE: u64 = 0;
}

/// A follower's request for records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Fetch {
    /// The epoch of the leader that it follows.
    pub epoch: u64,
    /// How many records it has.
    pub offset: usize,
    /// The epoch of its last record; 0: it has none.
    pub last_epoch: u64,
}

/// What a broker tells a producer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// The record is at this offset.
    Stored(usize, Record),
    /// The leader's epoch, and the committed log.
    Log(u64, List<Record>),
    /// The broker does not lead. It names the leader, if it knows one.
    NotLeader(Option<NodeId>),
    /// The ISR is smaller than `min_insync`.
    TooFewReplicas,
}

/// What nodes send one another.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A producer asks.
    Request(OpId, Op),
    /// A broker answers.
    Answer(OpId, Answer),
    /// A follower asks for more. The leader answers when it has some.
    Fetch(Fetch),
    /// The same at a heartbeat. The leader answers at once, so that the follower learns the high watermark.
    Poll(Fetch),
    /// The records after those of a fetch, and the high watermark.
    Records(Fetch, Vec<Record>, usize),
    /// The follower's last record is not the leader's.
    Diverged {
        /// The fetch that showed it.
        fetch: Fetch,
        /// The leader's latest epoch that is not after the follower's last.
        epoch: u64,
        /// The offset at which that epoch ends in the leader's log.
        end: usize,
    },
    /// A broker is up, and knows the metadata of this version.
    Heartbeat(u64),
    /// A broker is up with an empty disk. The time of its boot tells this loss of a disk from an earlier one.
    Register(LocalNs),
    /// A leader asks for another ISR, if the metadata still has this version.
    AlterIsr(u64, Set<NodeId>),
    /// The controller's decision.
    Metadata(Metadata),
    /// The same for a broker that has reported an empty disk after this boot.
    Registered(Metadata, LocalNs),
}

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A producer gives up.
    Patience,
    /// A broker reports to the controller, and repeats its requests.
    Beat,
    /// This follower has not caught up for too long.
    Lag(NodeId),
    /// The controller has not heard this broker for too long.
    Silent(NodeId),
}
