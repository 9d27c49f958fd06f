//! Headlines: the trace's records of the outcomes and counts that [facts](super::fact) report.

use std::hash::{BuildHasher, Hash, Hasher};

use super::phrase::Phrase;
use crate::ids::EventId;

/// An outcome's importance. When a picture lacks room, outcomes of lower rank are folded away first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Rank {
    /// The system gets ready, before any call or fault.
    Setup,
    /// A call of the workload goes its usual way.
    Background,
    /// The protocol makes progress: an entry is committed.
    Step,
    /// The run takes a turn: an election, a rejection, a deleted entry.
    Turn,
    Violation,
}

/// The record of an outcome, or of a step on the way to one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Headline {
    /// The event that reported this headline, numbered from 1 on its node's lane. If a slow disk splits the handler's
    /// step into several events, this is the last.
    pub event: u32,
    /// `None` unless it is an outcome.
    pub rank: Option<Rank>,
    /// The topic's hash. It may differ between platforms, so only compare it.
    pub topic: u64,
    pub(crate) role: Role,
    pub(crate) question: Question,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// An outcome, or progress toward one.
    Plain,
    Spread,
    Refusal,
    Setback,
    /// A wait ends without an outcome.
    End,
}

/// A question, such as who wins term 2, that headlines of several nodes may refer to. One outcome settles it for all
/// nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Question {
    pub id: u64,
    /// Whether the headline settles it.
    pub is_settled: bool,
    /// Whether the headline assumes that the question is still open.
    pub is_awaited: bool,
}

/// A headline of the running step.
#[derive(Clone, Debug)]
pub(crate) struct Declared {
    pub headline: Headline,
    /// `None` unless the step is inspected.
    pub phrase: Option<Box<Phrase>>,
    /// The number of the step's effects that precede it.
    pub effects: u32,
}

/// An outcome that a monitor has seen, and that no node need know.
#[derive(Clone, Debug)]
pub(crate) struct Observed {
    pub event: EventId,
    pub topic: u64,
    pub phrase: Phrase,
    /// The other events that made it true.
    pub evidence: Vec<EventId>,
}

#[inline(always)]
pub(crate) fn hash(topic: impl Hash) -> u64 {
    hash_any(&|mut hasher| topic.hash(&mut hasher))
}

/// Is compiled once for all types of topic.
#[inline(never)]
fn hash_any(write: &dyn Fn(&mut dyn Hasher)) -> u64 {
    let mut hasher = foldhash::quality::FixedState::default().build_hasher();
    write(&mut hasher);
    hasher.finish()
}
