//! Protocol messages.

use std::fmt;

use itertools::Itertools;
use lightcone_building_blocks::replicated::{Command, Index, Serial};
use lightcone_sim::NodeId;

/// The assignment of roles to servers (§3.1).
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Projection {
    /// Starts at 1.
    pub epoch: u64,
    pub sequencer: NodeId,
    /// The storage nodes. Each entry is written to all of them, in this order.
    pub storage: Vec<NodeId>,
    /// The last position that may have been written in an earlier epoch.
    pub start: Index,
}

impl fmt::Display for Projection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "sequencer {}, storage {}", self.sequencer, self.storage.iter().join(" → "))
    }
}

/// Requests for positions and entries carry the epoch of the client's projection, and replies echo it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// Asks the sequencer for the next free position.
    Next {
        epoch: u64,
        /// The initial value of the sequencer's counter in this epoch.
        start: Index,
        /// Whether to reserve a position. If false, the sequencer returns the last reserved one.
        takes: bool,
    },
    Position {
        epoch: u64,
        position: Index,
    },
    Write {
        epoch: u64,
        position: Index,
        command: Command,
    },
    /// The reply to `Write`, with the stored entry. If the position was taken, this is the earlier entry.
    Written {
        epoch: u64,
        position: Index,
        command: Command,
    },
    Read {
        epoch: u64,
        position: Index,
    },
    /// The reply to `Read`: consecutive entries from `position`, stopping at a hole or the batch limit.
    Entries {
        epoch: u64,
        position: Index,
        commands: Vec<Command>,
    },
    /// Rejects a request because its epoch is stale, or because the sequencer has lost its counter.
    Refused {
        /// The epoch of the rejected request.
        epoch: u64,
        /// The epoch with which the sender was last sealed.
        sealed: u64,
    },
    /// Asks the auxiliary for the current projection.
    Which,
    /// The auxiliary's current projection, in reply to `Which` or `Propose`.
    Kept(Option<Projection>),
    /// Tells a server to reject all requests from epochs below the given one.
    Seal(u64),
    Sealed {
        epoch: u64,
        /// The last position with an entry.
        last: Index,
    },
    /// Asks the auxiliary to store `projection` if the stored projection still has epoch `before`.
    Propose {
        projection: Projection,
        before: u64,
    },
    /// Asks the sequencer for the last reserved position, for a read that bypasses the log.
    Tail {
        epoch: u64,
        /// The initial value of the sequencer's counter in this epoch.
        start: Index,
        /// Identifies the client's request. Using the reply to an earlier request would make the read stale.
        serial: Serial,
    },
    TailIs {
        epoch: u64,
        position: Index,
        serial: Serial,
    },
}

/// Only clients have timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// The expected replies did not arrive in time.
    Answer,
    /// The next entry to replay has been missing for `Params::hole_timeout`.
    Hole,
}
