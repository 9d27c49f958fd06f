//! Parameters.

use lightcone_kit::{params, variants};
use lightcone_sim::time::Ns;
use serde::{Deserialize, Serialize};

use super::data::Type;

params! {
    pub struct Params {
        pub kind as "type": Type = Type::AddWins
            => "add-wins, two-phase, multi-value, last-writer-wins, map or counter; a text: rga, logoot or \
                fugue; wrong ones: sum, last-arrival, mean; a map in which the last write wins: \
                last-writer-wins-map",
        pub form: Form = Form::States => "what replicas tell one another: states, deltas or operations",
        pub compare_every: Ns = Ns::ms(500) => "how often a replica says what it has seen, in ns",
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct (none), any-order, count-twice",
        pub clock: Clock = Clock::Logical
            => "the clock that decides which write is last: logical, wall or hybrid",
        pub forget_after: Ns = Ns::ZERO
            => "how long a last-writer-wins-map keeps a tombstone, in ns; 0: for ever",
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

variants! {
    /// The protocol, or the protocol without one of its rules.
    pub enum Variant {
        /// As in the papers.
        Correct,
        /// Operations are done as they come, and not after those that they depend on.
        AnyOrder,
        /// An operation that comes twice is done twice.
        CountTwice,
    }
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
