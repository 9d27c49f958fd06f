//! The kinds of script entries. Each is declared here, with its fields and their limits, and implements [`Kind`] in its module.
//! Related kinds share a module.

mod declare;
mod field;
mod kind;

mod byzantine;
mod clock;
mod crash;
mod link;
mod message;
mod op;
mod pause;
mod slow;
mod slow_disk;
mod timer;
mod watch;

use serde::ser::{Serialize, SerializeMap, Serializer};
use serde_json::Value;

use self::declare::{KindSchema, kinds};
use self::field::{Field, Limit, Site};
use self::kind::{Kind, ending};
pub use self::kind::{Offer, Target, Words};
use crate::clock::{MAX_DRIFT_PPM, MIN_DRIFT_PPM};
use crate::entry::{Fields, Read};
use crate::ids::{EventId, MsgId, NodeId, TimerId, excerpt};
use crate::scenario::{How, Latency};
use crate::time::Ns;
use crate::validate::{BadScenario, MAX_OFFSET};

kinds! {
    /// The node stops; its volatile state is gone, its disk stays.
    Crash("crash") {
        /// The node.
        node: NodeId,
    },
    /// The node stops inside an activation, after its `after`-th effect: the rest does not happen.
    CrashInside("crash-inside") {
        /// The activation.
        event: EventId,
        /// How many of its effects happen.
        after: u32,
    },
    /// The node stops and its disk is lost with the rest.
    Amnesia("amnesia") {
        /// The node.
        node: NodeId,
    },
    /// A stopped node starts again from its disk.
    Recover("recover") {
        /// The node.
        node: NodeId,
    },
    /// The node's process stands still (garbage collection); messages and due timers wait.
    Pause("pause") {
        /// The node.
        node: NodeId,
        /// The whole machine stands still (a virtual one that is suspended or moved): its monotonic clock does so, too,
        /// and its wall clock falls behind, until the script next resumes, crashes or recovers the node. (The machine
        /// does that even where its process is down, and the entry does nothing else.)
        vm: bool = false,
    },
    /// A paused node goes on, with what waited, in order.
    Resume("resume") {
        /// The node.
        node: NodeId,
    },
    /// From here on the node takes so long for each of its steps; meanwhile all that comes to it waits.
    Slow("slow") {
        /// The node.
        node: NodeId,
        /// How long a step takes; 0: the node is as quick as ever.
        step: Ns,
    },
    /// From here on each write to the node's disk takes time. What follows the write in its step happens when it is done;
    /// until then the node takes no other step, and a crash loses the write with all that follows it.
    SlowDisk("slow-disk") {
        /// The node.
        node: NodeId,
        /// How long a write takes; absent: no time, as ever.
        write: Option<Latency>,
    },
    /// One direction of one link is cut.
    Cut("cut") {
        /// The sender's end.
        from: NodeId,
        /// The receiver's end.
        to: NodeId,
        /// Until when; absent: until healed.
        until: Option<Ns> => Limit::NotBeforeEntry,
    },
    /// Cuts end: on one direction of a link, on all into or out of a node, or everywhere.
    Heal("heal") {
        /// The sender's end; absent: every sender.
        from: Option<NodeId>,
        /// The receiver's end; absent: every receiver.
        to: Option<NodeId>,
    },
    /// Links between nodes of different groups are cut. A node in no group keeps all its links.
    Partition("partition") {
        /// The groups.
        groups: Vec<Vec<NodeId>>,
        /// Until when; absent: until healed.
        until: Option<Ns> => Limit::NotBeforeEntry,
        /// Cut only what the first group sends to the others.
        one_way: bool = false,
    },
    /// A message on its way is lost.
    Drop("drop") {
        /// The message.
        message: MsgId,
    },
    /// A message arrives at this entry's time: sooner, later, or though it was held.
    Deliver("deliver", "delay") {
        /// The message.
        message: MsgId,
    },
    /// The network makes a copy, which travels from this entry's time on with a latency of its own.
    Duplicate("duplicate") {
        /// The message.
        message: MsgId,
    },
    /// A message on its way stands still.
    Hold("hold") {
        /// The message.
        message: MsgId,
    },
    /// A held message goes on with what was left of its way.
    Release("release") {
        /// The message.
        message: MsgId,
    },
    /// A message on its way is lost, and a forged form of it goes on in its place, with what was left of the way.
    Rewrite("rewrite") {
        /// The message.
        message: MsgId,
        /// The number that is changed, by the protocol's name for it.
        field: String => Limit::NotEmpty,
        /// Its value after the change.
        value: i64,
    },
    /// The node's messages are changed as they leave. The node itself does not notice.
    Byzantine("byzantine") {
        /// The node.
        node: NodeId,
        /// It tells its peers different things, lies about one number, is silent, repeats old messages, or is honest again.
        how: How,
        /// Only what it sends to this node; absent: to all, or for `equivocate` to the second half of its peers.
        to: Option<NodeId>,
        /// Which number it lies about; absent: the message's first.
        field: Option<String>,
        /// What it says instead; absent: one more than the truth.
        value: Option<i64>,
        /// Until when; absent: until it is made honest.
        until: Option<Ns> => Limit::NotBeforeEntry,
    },
    /// A timer fires at this entry's time.
    Fire("fire") {
        /// The timer.
        timer: TimerId,
    },
    /// A timer does not fire by itself.
    Suppress("suppress") {
        /// The timer.
        timer: TimerId,
    },
    /// A node's clock is set.
    Clock("clock") {
        /// The node.
        node: NodeId,
        /// What its wall clock shows beyond its monotonic clock, in ns; absent: unchanged. (A leap second is an
        /// offset of a second less.)
        offset: Option<i64> => Limit::Range(-MAX_OFFSET, MAX_OFFSET),
        /// The offset is reached evenly while the monotonic clock runs so far (a slew, a leap smear); absent: at once
        /// (a step).
        over: Option<Ns>,
        /// How fast it runs, in parts per million beyond true; absent: unchanged.
        drift_ppm: Option<i64> => Limit::Range(MIN_DRIFT_PPM, MAX_DRIFT_PPM),
        /// How fast its wall clock runs beyond the monotonic one, in parts per million of it: −1,000,000 stops it,
        /// less makes it run backward; absent: unchanged.
        rate_ppm: Option<i64> => Limit::Range(-MAX_DRIFT_PPM, MAX_DRIFT_PPM),
        /// By how much the node believes its wall clock to be wrong at most; absent: unchanged. Nothing makes that
        /// true: a bound may lie.
        uncertainty: Option<Ns>,
        /// By how much that bound grows, in parts per million of its monotonic clock; absent: unchanged.
        uncertainty_ppm: Option<u32> => Limit::Range(0, 1_000_000),
    },
    /// A client calls an operation.
    Op("op") {
        /// Who calls.
        client: NodeId => Limit::Client,
        /// What, as the protocol writes it: `put x 1`.
        op: String => Limit::NotEmpty,
        /// The server it asks first.
        node: Option<NodeId>,
    },
    /// From here on (or no longer) every message and timer waits for the person.
    HoldAll("hold-all") {
        /// On or off.
        on: bool,
    },
    /// A remark, pinned to an event. Changes nothing.
    Note("note") {
        /// The event.
        event: EventId,
        /// The remark.
        text: String,
    },
}
