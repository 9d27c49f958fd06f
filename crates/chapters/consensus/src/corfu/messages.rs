//! Protocol messages.

use std::fmt;

use itertools::Itertools;
use lightcone_kit::replicated::{Command, Index, Serial};
use lightcone_sim::ids::NodeId;

/// Who does what (§3.1).
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Projection {
    /// Projections are counted from 1.
    pub epoch: u64,
    /// Who hands out positions.
    pub sequencer: NodeId,
    /// Who stores entries. Each entry is written to all of them, in this order.
    pub storage: Vec<NodeId>,
    /// The last position that may have been written before.
    pub start: Index,
}

impl fmt::Display for Projection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} counts, {} store", self.sequencer, self.storage.iter().join(" → "))
    }
}

/// Protocol messages. Each question has the epoch of its sender's projection.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// Which position is free?
    Next {
        /// The client's epoch.
        epoch: u64,
        /// Where this epoch's count begins.
        start: Index,
        /// Whether the sequencer counts the position as handed out.
        takes: bool,
    },
    /// This one.
    Position {
        /// The client's epoch.
        epoch: u64,
        /// The position.
        position: Index,
    },
    /// Write this entry.
    Write {
        /// The client's epoch.
        epoch: u64,
        /// Where.
        position: Index,
        /// What.
        command: Command,
    },
    /// This is the entry there: the one that was to be written, or the one that was there before.
    Written {
        /// The client's epoch.
        epoch: u64,
        /// Where.
        position: Index,
        /// What.
        command: Command,
    },
    /// Which entries are there?
    Read {
        /// The client's epoch.
        epoch: u64,
        /// The first one.
        position: Index,
    },
    /// These, up to the first hole.
    Entries {
        /// The client's epoch.
        epoch: u64,
        /// The position of the first one.
        position: Index,
        /// The entries.
        commands: Vec<Command>,
    },
    /// That is of an epoch that is over.
    Refused {
        /// The epoch of the question.
        epoch: u64,
        /// What the sender was sealed with.
        sealed: u64,
    },
    /// Which projection do you keep?
    Which,
    /// This one.
    Kept(Option<Projection>),
    /// From now on, take nothing of earlier epochs than this.
    Seal(u64),
    /// Done.
    Sealed {
        /// The epoch.
        epoch: u64,
        /// The last position with an entry.
        last: Index,
    },
    /// Keep this projection, if you still keep that of the epoch `before`.
    Propose {
        /// The new one.
        projection: Projection,
        /// The epoch of the one that it replaces here.
        before: u64,
    },
    /// Which position was handed out last? A client asks this before it reads without an entry of its own.
    Tail {
        /// The client's epoch.
        epoch: u64,
        /// Where this epoch's count begins.
        start: Index,
        /// The client's request. The answer to an earlier one would make this read stale.
        serial: Serial,
    },
    /// This one.
    TailIs {
        /// The client's epoch.
        epoch: u64,
        /// The position.
        position: Index,
        /// The client's request.
        serial: Serial,
    },
}

/// What timers are for. Only clients have any.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// No answer, or too few.
    Answer,
    /// The next entry is missing for too long.
    Hole,
}
