//! The edits that a user can make to a run.

use lightcone_sim::ids::{EntryId, MsgId, TimerId};
use lightcone_sim::scenario::Entry;
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use crate::gesture;

/// A user's edit to a run.
#[derive(Clone, Debug, PartialEq)]
pub enum Intervention {
    /// Applies the action at the playhead.
    Now(Action),
    At(Ns, Action),
    /// The message arrives next.
    Deliver(MsgId),
    /// The timer fires next.
    Fire(TimerId),
    /// Delays the message's arrival by this duration.
    Delay(MsgId, Ns),
    /// The message arrives at this time.
    Arrive(MsgId, Ns),
    /// Replaces the script entry that has the same id.
    Change(Entry),
    Remove(EntryId),
    /// Applies a fault to a node between two times.
    Span(NodeId, Fault, Ns, Ns),
    Rename(NodeId, String),
}

impl Intervention {
    pub fn at(at: Option<Ns>, action: Action) -> Intervention {
        match at {
            Some(at) => Intervention::At(at, action),
            None => Intervention::Now(action),
        }
    }
}

/// A temporary node fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// The node crashes, and recovers from its disk.
    Crash,
    /// The node crashes, and recovers with an empty disk.
    Amnesia,
    Pause,
    /// The node is partitioned from all other servers.
    CutOff,
}

impl Fault {
    /// The action with which this fault begins.
    pub(super) fn action(self, scenario: &Scenario, node: NodeId) -> Action {
        match self {
            Fault::Crash => Action::Crash { node },
            Fault::Amnesia => Action::Amnesia { node },
            Fault::Pause => Action::Pause { node, vm: false },
            Fault::CutOff => gesture::cut_off(scenario, node, None),
        }
    }
}
