//! Logical clocks as plain values: version vectors, dotted version vectors and interval tree clocks.
//!
//! Protocols and views use them; the engine does not.

pub mod dotted;
pub mod itc;
pub mod version;

/// The causal order of two logical timestamps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Relation {
    Before,
    After,
    Equal,
    Concurrent,
}

impl Relation {
    /// Combines two comparisons: `known` is first ≤ second, and `knows` is second ≤ first.
    pub const fn of(known: bool, knows: bool) -> Relation {
        match (known, knows) {
            (true, true) => Relation::Equal,
            (true, false) => Relation::Before,
            (false, true) => Relation::After,
            (false, false) => Relation::Concurrent,
        }
    }
}
