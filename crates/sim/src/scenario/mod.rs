//! The parts of a [`Scenario`](crate::Scenario): network, clocks, workload and script.

mod action;
pub mod demo;
pub(crate) mod entry;
pub mod faults;
mod features;
pub(crate) mod inputs;
pub(crate) mod kinds;
pub mod located;
pub mod moves;
pub mod named;
mod network;
pub(crate) mod node_names;
pub(crate) mod params;
mod place;
pub(crate) mod plan;
pub mod postpone;
pub(crate) mod serde_errors;
pub mod shorthand;
pub mod spelling;
mod stored;
pub(crate) mod workload;
pub(crate) mod written;

use serde::{Deserialize, Serialize};

use crate::ids::EntryId;
use crate::{Action, Ns};

pub use self::action::How;
pub use self::features::Features;
pub use self::kinds::{KINDS, Offer, Target, Words, kind_schemas, offers};
pub use self::network::{CutRule, Latency, LinkSpec, Network, Reorder, Timing};
pub use self::place::Place;
pub use self::workload::fill as fill_op;

/// The version of a scenario's own fields. A newer one is refused. Links and saved runs have their own versions.
pub const VERSION: u32 = 1;

/// One intervention in a script.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Entry {
    /// Stable across edits of the script.
    pub id: EntryId,
    /// The true time at which the entry acts.
    pub at: Ns,
    /// Breaks ties at one time: an entry with a higher rank acts after the events already played there.
    #[serde(skip_serializing_if = "is_default")]
    pub rank: u32,
    #[serde(flatten)]
    pub action: Action,
}

/// The `MsgId::copy` of a random duplicate.
pub(crate) const CHANCE_COPY: u32 = 2;
/// The `MsgId::copy` of a message altered by network corruption or a random Byzantine fault.
pub(crate) const CHANCE_FORM: u32 = 0;

impl Entry {
    /// The `MsgId::copy` of the copies that this entry makes. Derived from its ID, so removing another entry does not
    /// change it.
    pub(crate) fn copy_number(&self) -> u32 {
        copy_number(self.id)
    }
}

pub(crate) fn copy_number(entry: EntryId) -> u32 {
    if entry.is_chance() { CHANCE_FORM } else { entry.0.saturating_add(CHANCE_COPY) }
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// A node's initial clock settings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ClockSpec {
    /// The wall clock's reading at the start, in ns.
    pub offset: i64,
    /// The drift relative to true time, in parts per million: 1,000,000 is twice as fast.
    pub drift_ppm: i64,
    /// The wall clock's drift relative to the monotonic clock, in parts per million: −1,000,000 stops it.
    #[serde(skip_serializing_if = "is_default")]
    pub rate_ppm: i64,
    /// The node's assumed bound on its wall clock's error at the start.
    #[serde(skip_serializing_if = "is_default")]
    pub uncertainty: Ns,
    /// The growth of `uncertainty`, in parts per million of monotonic time.
    #[serde(skip_serializing_if = "is_default")]
    pub uncertainty_ppm: u32,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Workload {
    /// The number of clients, including idle ones.
    #[serde(default = "one")]
    pub clients: u16,
    #[serde(default)]
    pub mode: WorkloadMode,
    /// The time between calls (open loop), or from a reply to the next call (closed loop).
    #[serde(default, deserialize_with = "shorthand::deserialize_time")]
    pub every: Ns,
    #[serde(default, deserialize_with = "shorthand::deserialize_time")]
    pub start: Ns,
    /// The number of operations per client; `None`: unlimited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub count: Option<u32>,
    /// Operation templates, drawn by weight. `{n}` becomes the client's operation count, and `{c}` its number.
    /// `{uniform:N}`, `{zipf:N}` and `{hot:N:PERCENT}` become a random key from 1 to N. If empty, clients call only
    /// scripted operations.
    #[serde(default)]
    pub ops: Vec<WeightedOp>,
}

fn one() -> u16 {
    1
}

impl Default for Workload {
    fn default() -> Workload {
        Workload {
            clients: 1,
            mode: WorkloadMode::Closed,
            every: Ns::ZERO,
            start: Ns::ZERO,
            count: None,
            ops: Vec::new(),
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum WorkloadMode {
    /// Closed loop: waits for the previous call to return.
    #[default]
    Closed,
    /// Open loop: calls at a fixed interval, without waiting for replies.
    Open,
    /// Poisson arrivals at this mean rate per second, over all clients. Ignores `every`.
    Poisson(u32),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WeightedOp {
    /// A template in the protocol's syntax: `put x {n}`.
    pub op: String,
    #[serde(default = "unit_weight")]
    pub weight: u32,
}

fn unit_weight() -> u32 {
    1
}
