//! Requests and their messages.

use std::fmt;

use lightcone_building_blocks::fifo::Again;
use lightcone_building_blocks::operations;
use lightcone_sim::NodeId;
use lightcone_sim::ids::OpId;

/// The paper's *Tm:Pi requests resource*. The derived ordering is its total order ⇒: by time, then by process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Request {
    /// The requester's Lamport time (Tm).
    pub time: u64,
    /// The requester (Pi).
    pub process: NodeId,
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.time, self.process)
    }
}

/// Messages between processes carry the sender's Lamport time.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Body {
    Enter(OpId),
    /// Tells the client that this request was granted and released.
    Done(OpId, Request),
    /// Rule 1: a process requests the resource.
    Request(Request),
    /// Rule 2: the sender has queued the request. Under Ricart and Agrawala's algorithm, this is the reply.
    Acknowledge {
        time: u64,
        of: Request,
    },
    /// Rule 3: a process releases the resource.
    Release {
        time: u64,
        of: Request,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Leave,
    /// Retransmits unacknowledged messages.
    Again,
}

impl From<Again> for Timer {
    fn from(_: Again) -> Timer {
        Timer::Again
    }
}

/// The only client operation: asks a process to enter the critical section once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Enter;

operations! {
    Enter { "enter" => Enter }
    usage: "write `enter`: there is nothing else to ask for",
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Served(pub Request);

impl fmt::Display for Served {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "done, {}", self.0)
    }
}
