//! The parts of a [`Session`](crate::Session), and the values that it gives.

pub(crate) mod any_run;
mod simulation;
mod sketch;
mod spans;

pub use self::simulation::Simulation;
pub use self::sketch::{Annotation, CutLine, SketchMarks};
pub use self::spans::{SpanView, Spans};
use crate::ids::{MsgId, TimerId};
use crate::protocol::{Status, View};
use crate::trace::Instant;
use crate::{LocalNs, NodeId};

/// Whether a run has been computed as far as was asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    Done,
    /// The event limit was reached first.
    More,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Condition {
    Up,
    Paused,
    Down,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeView {
    pub condition: Condition,
    /// `None` while the node is down.
    pub status: Option<Status>,
    /// `None` while the node is down.
    pub view: Option<View>,
    /// The node's wall clock reading.
    pub local: LocalNs,
    /// The clock's drift relative to true time, in parts per million.
    pub drift_ppm: i64,
}

/// A message in flight or a timer that is set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pending {
    pub what: PendingItem,
    /// The time of arrival or firing; `None` if it is held indefinitely.
    pub due: Option<Instant>,
    /// Whether the message will be dropped or cut off.
    pub doomed: bool,
    /// The message's label or the timer's description.
    pub label: String,
    /// The message's epoch, which sets its colour.
    pub epoch: Option<u64>,
    /// Whether this is a routine message, such as a heartbeat, which views may fold away.
    pub routine: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PendingItem {
    Message { id: MsgId, to: NodeId },
    Timer(TimerId),
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EventExplanation {
    /// A few words: `got vote? 2 from D`.
    pub title: String,
    /// A sentence about the event's input; may be empty.
    pub sentence: String,
    /// The handler's sentences: first its decisions, then its bookkeeping.
    pub notes: Vec<String>,
    /// The effects in order, numbered as `crash-inside` entries count them.
    pub effects: Vec<String>,
    /// Whether the node crashed inside this activation.
    pub cut_short: bool,
}
