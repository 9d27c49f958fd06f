//! The choices that lead from one state to the next.

use lightcone_sim::NodeId;

/// An action that the search can take in a state. Messages and timers are identified by their numbers in a
/// [`crate::Space`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Intervention {
    Deliver(u32),
    Fire(NodeId, u32),
    /// A client invokes its next operation, which has the given 0-based index.
    Call(NodeId, u32),
    Drop(u32),
    Duplicate(u32),
    /// Replaces a message in flight with a falsified one: (original, lie).
    Lie(u32, u32),
    Crash(NodeId),
    /// A node crashes, and its disk is lost.
    Amnesia(NodeId),
    Restart(NodeId),
    /// Partitions the servers in this bit mask from the others.
    Cut(u32),
    Heal,
    /// Advances a node's clock by one tick, or all clocks if `None`.
    Tick(Option<NodeId>),
}

/// An action and, if it makes a node take a step, the number of that step's outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Move {
    pub deed: Intervention,
    pub outcome: Option<u32>,
}

/// One step of a path: an action, with its nondeterminism resolved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    pub deed: Intervention,
    /// The results of the nondeterministic choices that the node makes during the step.
    pub answers: Vec<u32>,
    /// If the node crashes during the step, the number of effects before the crash.
    pub crash_after: Option<u32>,
}
