//! The CRDT protocol's parameters.

use lightcone_building_blocks::{params, variants};
use lightcone_sim::Ns;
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

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Form {
    #[default]
    States,
    Deltas,
    Operations,
}

variants! {
    pub enum Variant {
        Correct,
        /// Operations are applied on arrival instead of in causal order.
        AnyOrder => "apply operations in causal order",
        /// A duplicated operation is applied twice.
        CountTwice => "apply each operation only once",
    }
}

/// The clock that timestamps writes in the last-writer-wins types.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Clock {
    /// A Lamport clock: a write is later than every write that its replica has seen.
    #[default]
    Logical,
    Wall,
    /// The wall clock, but never behind a timestamp that the replica has seen (Kulkarni et al., *Logical Physical
    /// Clocks*, 2014).
    Hybrid,
}

impl Clock {
    pub(super) fn time(self, counter: u64, wall: u64) -> u64 {
        match self {
            Clock::Logical => counter,
            Clock::Wall => wall,
            Clock::Hybrid => counter.max(wall),
        }
    }
}
