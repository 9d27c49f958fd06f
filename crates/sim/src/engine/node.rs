//! A node as the event loop knows it. Its state and disk are in the [`Machine`](super::machine::Machine).

use crate::ids::NodeId;
use crate::order::Key;
use crate::sorted::Map;
use crate::time::Ns;

#[derive(Clone, Debug, Default)]
pub(crate) struct LiveNode {
    pub is_up: bool,
    pub is_paused: bool,
    /// Timers that are set, by their numbers.
    pub timers: Vec<u32>,
    /// How many activations it has had.
    pub activations: u32,
    /// How many messages each of its links has carried, by the receiver's place; of those links that have carried any.
    pub link_counts: Map<u16, u32>,
    /// What waits while it is paused or busy, in order of arrival.
    pub backlog: Vec<Key>,
    /// How long each of its steps takes by the script; 0: as usual.
    pub step: Ns,
    /// Until when it is busy with a step, or while it is paused: how much of that step is left. 0: it is not busy.
    pub busy: Ns,
    /// When the messages that wait at its end of a link will have left, and the one that is leaving, by receiver.
    pub leaving: Map<NodeId, Vec<Ns>>,
    /// How many operations its workload has asked for, and when the last of these comes, if it is still to come.
    pub asked: u32,
    pub asks_at: Option<Ns>,
}
