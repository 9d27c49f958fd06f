//! The verdict on a history, and its evidence.

use ecow::EcoString;

#[derive(Clone, Debug, PartialEq)]
pub enum Verdict {
    /// The model holds. Lists the operations in a valid total order if the model requires one, and is empty otherwise.
    Holds(Vec<Point>),
    Violated(Evidence),
    /// The check is inconclusive. Holds the reason as a clause: `it takes more than 1,000,000 steps to find out`.
    Unknown(String),
}

impl Verdict {
    /// Returns whether the model holds, or `None` if that is unknown.
    pub fn holds(&self) -> Option<bool> {
        match self {
            Verdict::Holds(_) => Some(true),
            Verdict::Violated(_) => Some(false),
            Verdict::Unknown(_) => None,
        }
    }

    pub(crate) fn anomaly(&self) -> Option<&'static str> {
        match self {
            Verdict::Violated(evidence) => evidence.anomaly,
            _ => None,
        }
    }
}

/// The point at which an operation takes effect, in an order that explains the history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Point {
    /// The position of the invocation or response that this point directly follows (see [`crate::Operation::began`]).
    /// Points with equal positions are in list order. In a model without real time, this only gives the order.
    pub after: u32,
    /// An index into [`crate::History::operations`].
    pub operation: u32,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Evidence {
    /// The phenomenon, where the literature has a name for it: `G-single`, `lost-update`, `CyclicCF`.
    pub anomaly: Option<&'static str>,
    /// A description of the violation, in one or two sentences that a student can follow.
    pub text: String,
    /// The operations that show the violation, as indices into [`crate::History::operations`]. The checker keeps this
    /// set as small as it can.
    pub operations: Vec<u32>,
    /// The edges of the cycle in order, or empty if the violation is not shown as a cycle.
    pub cycle: Vec<Edge>,
}

/// The constraint that one operation precedes another.
#[derive(Clone, Debug, PartialEq)]
pub struct Edge {
    /// The earlier operation, as an index into [`crate::History::operations`].
    pub from: u32,
    pub to: u32,
    pub relation: Relation,
    pub key: Option<EcoString>,
    /// The constraint as a sentence: `T2 read x before T3 overwrote it with 4`.
    pub text: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Relation {
    /// The second operation overwrote the first one's write (Adya's write dependency).
    WriteWrite,
    /// The second operation read the first one's write (read dependency).
    WriteRead,
    /// The second operation overwrote the value that the first had read (anti-dependency).
    ReadWrite,
    /// One client issued both operations, in this order.
    Session,
    /// The first operation ended before the second began.
    RealTime,
    /// The order is derived from other constraints.
    Causal,
}

impl Relation {
    /// Returns the name used in files. `ww`, `wr` and `rw` follow Adya.
    pub const fn name(self) -> &'static str {
        match self {
            Relation::WriteWrite => "ww",
            Relation::WriteRead => "wr",
            Relation::ReadWrite => "rw",
            Relation::Session => "session",
            Relation::RealTime => "real-time",
            Relation::Causal => "causal",
        }
    }
}
