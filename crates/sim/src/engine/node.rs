//! The event loop's bookkeeping for a node. The node's protocol state and disk are in the
//! [`Machine`](super::machine::Machine).

use crate::order::Key;
use crate::sorted::Map;
use crate::{NodeId, Ns};

#[derive(Clone, Debug, Default)]
pub(crate) struct LiveNode {
    pub is_up: bool,
    pub is_paused: bool,
    /// Timers that are set, by their numbers.
    pub timers: Vec<u32>,
    pub activations: u32,
    /// The number of messages sent on each used link, by the receiver's index.
    pub link_counts: Map<u16, u32>,
    /// Events that arrived while the node was paused or busy, in order of arrival.
    pub backlog: Vec<Key>,
    /// The step duration set by the script; 0: the default.
    pub step: Ns,
    /// The time at which the current step ends or, while paused, the step's remaining duration. 0 if idle.
    pub busy: Ns,
    /// For each receiver, the times at which the messages queued on that link finish transmitting.
    pub leaving: Map<NodeId, Vec<Ns>>,
    /// The number of workload operations scheduled so far. `asks_at` is the time of the last one, while it is pending.
    pub asked: u32,
    pub asks_at: Option<Ns>,
}
