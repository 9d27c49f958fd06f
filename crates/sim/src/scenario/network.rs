//! A scenario's network settings: latency, loss, bandwidth and the timing model.

use serde::{Deserialize, Serialize};

use super::{Place, is_default};
use crate::{NodeId, Ns};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Network {
    #[serde(default)]
    pub latency: Latency,
    /// The probability of losing a message, in parts per million.
    #[serde(default)]
    pub loss_ppm: u32,
    /// The probability of duplicating a message, in parts per million.
    #[serde(default)]
    pub duplicate_ppm: u32,
    #[serde(default, skip_serializing_if = "is_asynchronous")]
    pub timing: Timing,
    /// Random extra delays that reorder messages. Only with asynchronous timing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reorder: Option<Reorder>,
    /// Bytes per second in each direction of a link; `None`: unlimited. Messages are transmitted one at a time, with
    /// their size from [`Measures::size`](crate::protocol::Measures::size). Only with asynchronous timing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bandwidth: Option<u64>,
    /// The number of messages that can wait at a link while one is transmitted. Further messages are lost (tail drop).
    /// `None`: unlimited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue: Option<u32>,
    /// The probability of altering one number in a message, in parts per million. A corrupted message without numbers
    /// is discarded.
    #[serde(default, skip_serializing_if = "is_default")]
    pub corrupt_ppm: u32,
    /// Overrides for individual links.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<LinkSpec>,
    /// Node locations, with extra latency between them. Only with asynchronous timing.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub places: Vec<Place>,
    #[serde(default)]
    pub cut_rule: CutRule,
}

/// The timing model (Lynch, *Distributed Algorithms*, 1996, §2, §8 and §23).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Timing {
    /// No bounds: delays follow the link's latency distribution, and steps take no time.
    #[default]
    Asynchronous,
    /// Delays and steps have lower and upper bounds, and link latencies are ignored (after Attiya, Dwork, Lynch and
    /// Stockmeyer, *Bounds on the Time to Reach Agreement in the Presence of Timing Uncertainty*, 1994).
    SemiSynchronous {
        /// The longest delay.
        unit: Ns,
        /// The ratio of the shortest to the longest delay or step, in thousandths.
        c: u32,
        /// The longest duration of a node's step; 0: steps take no time.
        steps: Ns,
    },
    /// Messages arrive exactly at the end of the round in which they were sent, before timers due then. Link latencies
    /// are ignored.
    Synchronous {
        /// The length of a round. The first begins at time 0.
        round: Ns,
    },
}

fn is_asynchronous(timing: &Timing) -> bool {
    *timing == Timing::Asynchronous
}

/// Delays random messages so that others overtake them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Reorder {
    /// The probability of delaying a message, in parts per million.
    pub ppm: u32,
    /// The maximum extra delay. The delay is drawn uniformly.
    pub by: Ns,
}

/// Decides which messages a cut link drops.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum CutRule {
    /// A message is dropped if its link is cut at any instant from sending to arrival.
    #[default]
    InFlight,
    /// A message is dropped only if its link is cut when it arrives.
    AtArrival,
}

/// A distribution of latencies. Every sample is at least a nanosecond.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Latency {
    Constant(Ns),
    Uniform {
        min: Ns,
        max: Ns,
    },
    /// A minimum latency plus an exponential tail.
    Exponential {
        min: Ns,
        /// The mean of the total latency, including `min`.
        mean: Ns,
    },
    /// Log-normal: half of all messages take less than the median, one in a hundred more than `p99`.
    LogNormal {
        median: Ns,
        /// The 99 % quantile: the tail. (The standard deviation of the logarithm is ln(p99/median)/2.326.)
        p99: Ns,
    },
    /// One message in 2^α takes more than twice `min`, and one in 10^α more than ten times `min`.
    Pareto {
        min: Ns,
        /// α in thousandths: 1500 is 1.5. At 2000 or less the variance is infinite, at 1000 or less the mean is.
        shape: u32,
    },
    /// Measured latencies, each of them as likely as any other.
    Empirical(Vec<Ns>),
}

impl Default for Latency {
    /// 10 to 30 ms: long enough to be visible in a diagram, and short compared with typical time-outs.
    fn default() -> Latency {
        Latency::Uniform { min: Ns::ms(10), max: Ns::ms(30) }
    }
}

/// Overrides for one direction of a link. A field that is `None` takes the value from `Network`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LinkSpec {
    pub from: NodeId,
    pub to: NodeId,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub latency: Option<Latency>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub loss_ppm: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub duplicate_ppm: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reorder: Option<Reorder>,
    /// In bytes per second.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bandwidth: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub corrupt_ppm: Option<u32>,
}

impl LinkSpec {
    pub fn usual(from: NodeId, to: NodeId) -> LinkSpec {
        LinkSpec {
            from,
            to,
            latency: None,
            loss_ppm: None,
            duplicate_ppm: None,
            reorder: None,
            bandwidth: None,
            queue: None,
            corrupt_ppm: None,
        }
    }
}
