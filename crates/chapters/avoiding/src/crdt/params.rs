//! Parameters.

use lightcone_sim::time::Ns;
use serde::{Deserialize, Serialize};

use super::data::Type;

/// Parameters.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Params {
    /// The data type.
    #[serde(rename = "type")]
    pub kind: Type,
    /// What replicas tell one another.
    pub form: Form,
    /// How often a replica says what it has seen.
    pub compare_every: Ns,
    /// The rule that is left out.
    pub variant: Variant,
    /// Which clock says which write is the last one.
    pub clock: Clock,
    /// How long a tombstone is kept; 0: for ever.
    pub forget_after: Ns,
}

impl Default for Params {
    fn default() -> Params {
        Params {
            kind: Type::AddWins,
            form: Form::States,
            compare_every: Ns::ms(500),
            variant: Variant::Correct,
            clock: Clock::Logical,
            forget_after: Ns::ZERO,
        }
    }
}

/// What replicas tell one another.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Form {
    /// The whole state.
    #[default]
    States,
    /// What has changed of it.
    Deltas,
    /// The updates.
    Operations,
}

/// The protocol, or the protocol without one of its rules.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Variant {
    /// As in the papers.
    #[default]
    Correct,
    /// Operations are done as they come, and not after those that they depend on.
    AnyOrder,
    /// An operation that comes twice is done twice.
    CountTwice,
}

/// Which clock says which write is the last one, in the types that keep only that.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Clock {
    /// A counter: a write comes after all that its replica knew (Lamport's clock).
    #[default]
    Logical,
    /// The wall clock of the replica.
    Wall,
    /// The wall clock, but never behind what the replica knew (Kulkarni et al., *Logical Physical Clocks*, 2014).
    Hybrid,
}

impl Clock {
    /// The time of a write, by the counter and by the wall clock.
    pub(super) fn time(self, counter: u64, wall: u64) -> u64 {
        match self {
            Clock::Logical => counter,
            Clock::Wall => wall,
            Clock::Hybrid => counter.max(wall),
        }
    }
}
