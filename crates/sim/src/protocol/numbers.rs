//! The metrics that a protocol publishes. They have no effect on a run.

use crate::Ns;
use crate::ids::OpId;
use crate::protocol::call::CallStatus;

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Gauge {
    /// For example `depth`, `busy workers`, `hit rate` or `lag`.
    pub name: &'static str,
    pub reading: Reading,
}

/// A gauge's value. The variant decides how it is aggregated over time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Reading {
    /// A current level, aggregated as a mean.
    Level(f64),
    /// A counter since the node started, aggregated as a rate.
    Total(u64),
    /// (part, whole), both counted since the node started, aggregated as a percentage.
    Share(u64, u64),
}

impl Gauge {
    pub fn level(name: &'static str, count: usize) -> Gauge {
        Gauge { name, reading: Reading::Level(count as f64) }
    }

    pub fn total(name: &'static str, count: u64) -> Gauge {
        Gauge { name, reading: Reading::Total(count) }
    }

    pub fn share(name: &'static str, part: u64, whole: u64) -> Gauge {
        Gauge { name, reading: Reading::Share(part, whole) }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CallResult {
    /// The kind of error, such as `timeout` or `rejected`; `None` on success.
    pub error: Option<&'static str>,
    /// The number of attempts, including the first.
    pub attempts: u32,
    /// The version of the software that answered, where there are several.
    pub version: Option<u32>,
}

impl CallResult {
    pub const OK: CallResult = CallResult { error: None, attempts: 1, version: None };

    /// Classifies an answer by its text up to the first colon: `no answer`, `refused` and `aborted` are errors.
    pub fn of_words(answer: &str) -> CallResult {
        CallStatus::of_words(answer).into()
    }
}

impl From<CallStatus> for CallResult {
    fn from(status: CallStatus) -> CallResult {
        let error = match status {
            CallStatus::Ok | CallStatus::Failed => None,
            CallStatus::Refused => Some("refused"),
            CallStatus::Aborted => Some("aborted"),
            CallStatus::Unknown => Some("no answer"),
        };
        CallResult { error, ..CallResult::OK }
    }
}

/// A node's timings for a request that it has just finished, like a span in distributed tracing. Durations are measured
/// on the node's own clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Served {
    /// The client call that the request belongs to.
    pub call: Option<OpId>,
    /// The total time since the request arrived.
    pub took: Ns,
    /// The time spent in a queue.
    pub waited: Ns,
    /// The time that this node worked on the request. The remainder, `took - waited - worked`, was spent waiting for
    /// other nodes.
    pub worked: Ns,
    pub outcome: CallResult,
}
