//! What a protocol tells those who measure it. None of this has an effect on a run.

use crate::ids::OpId;
use crate::time::Ns;

#[doc(hidden)]
pub use crate::compat::numbers::*;

/// A number that a node publishes about itself.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Gauge {
    /// What it is: `depth`, `busy workers`, `hit rate`, `lag`.
    pub name: &'static str,
    /// What it says at this moment.
    pub reading: Reading,
}

/// The value of a gauge, and how a span of time sums it up.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Reading {
    /// How many there are at this moment. A span has its mean.
    Level(f64),
    /// How many there have been since the node started. A span has a rate.
    Total(u64),
    /// A part of a whole, both counted since the node started. A span has a percentage.
    Share(u64, u64),
}

impl Gauge {
    /// How many there are at this moment.
    pub fn level(name: &'static str, count: usize) -> Gauge {
        Gauge { name, reading: Reading::Level(count as f64) }
    }

    /// How many there have been since the node started.
    pub fn total(name: &'static str, count: u64) -> Gauge {
        Gauge { name, reading: Reading::Total(count) }
    }

    /// A part of a whole, both counted since the node started.
    pub fn share(name: &'static str, part: u64, whole: u64) -> Gauge {
        Gauge { name, reading: Reading::Share(part, whole) }
    }
}

/// How a call ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CallResult {
    /// The kind of its error: `timeout`, `rejected`. `None`: it succeeded.
    pub error: Option<&'static str>,
    /// How often it was tried, the first time included.
    pub attempts: u32,
    /// The version of the software that answered, where there are several.
    pub version: Option<u32>,
}

impl CallResult {
    /// A success at the first attempt.
    pub const OK: CallResult = CallResult { error: None, attempts: 1, version: None };

    /// What an answer's first words say: `no answer`, `refused` and `aborted` are errors.
    pub fn of_words(answer: &str) -> CallResult {
        let word = answer.split_once(':').map_or(answer, |(word, _)| word);
        let error = ["no answer", "refused", "aborted"].into_iter().find(|error| *error == word);
        CallResult { error, ..CallResult::OK }
    }
}

/// A request that a node has just finished, as that node saw it: a span of a trace. Times are by the node's own clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Served {
    /// The client's call that it was part of.
    pub call: Option<OpId>,
    /// From its arrival until this moment.
    pub took: Ns,
    /// How long it stood in a queue, from its arrival on.
    pub waited: Ns,
    /// How long the node worked on it after that. For the rest of the time it waited for other nodes.
    pub worked: Ns,
    /// How it ended.
    pub outcome: CallResult,
}
