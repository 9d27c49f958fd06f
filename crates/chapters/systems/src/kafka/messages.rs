//! Operations, messages and timers.

use ecow::EcoString;
use lightcone_building_blocks::list::List;
use lightcone_building_blocks::operations;
use lightcone_sim::ids::OpId;
use lightcone_sim::sorted::Set;
use lightcone_sim::{LocalNs, NodeId};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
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

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Record {
    /// The epoch of the leader that appended this record.
    pub epoch: u64,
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
    pub isr: Set<NodeId>,
}

impl Metadata {
    /// The version on an empty disk.
    pub(super) const NONE: u64 = 0;
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Fetch {
    /// The leader epoch, as known to the follower.
    pub epoch: u64,
    /// The length of the follower's log.
    pub offset: usize,
    /// The epoch of the follower's last record, or 0 if its log is empty.
    pub last_epoch: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// The record is at this offset.
    Stored(usize, Record),
    /// The leader's epoch, and the committed log.
    Log(u64, List<Record>),
    /// The broker does not lead. It names the leader, if it knows one.
    NotLeader(Option<NodeId>),
    TooFewReplicas,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Request(OpId, Op),
    Answer(OpId, Answer),
    /// A follower asks for records. The leader holds the request until it has new ones.
    Fetch(Fetch),
    /// A fetch sent at each heartbeat. The leader answers at once, so that the follower learns the high watermark.
    Poll(Fetch),
    /// The answer to a fetch: the request, the next records, and the high watermark.
    Records(Fetch, Vec<Record>, usize),
    /// The follower's last record is not in the leader's log.
    Diverged {
        fetch: Fetch,
        /// The latest epoch in the leader's log that is at most `fetch.last_epoch`.
        epoch: u64,
        /// The offset at which `epoch` ends in the leader's log.
        end: usize,
    },
    /// A broker is up, and knows the metadata of this version.
    Heartbeat(u64),
    /// A broker has booted with an empty disk. The boot time distinguishes this disk loss from earlier ones.
    Register(LocalNs),
    /// A leader proposes a new ISR. The controller accepts it only if its metadata still has this version.
    AlterIsr(u64, Set<NodeId>),
    Metadata(Metadata),
    /// The answer to `Register`: the current metadata, and the boot time from the request.
    Registered(Metadata, LocalNs),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Patience,
    /// A broker reports to the controller, and repeats its requests.
    Beat,
    /// This follower has not caught up for too long.
    Lag(NodeId),
    /// The controller has not heard from this broker for too long.
    Silent(NodeId),
}
