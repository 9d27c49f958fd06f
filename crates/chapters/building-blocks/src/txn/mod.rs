//! The transaction language, the data items that transactions access, and their results.

pub mod items;
pub mod language;
pub mod outcome;
pub mod progress;
mod spoken;
pub mod whole;

/// For [`Info::spoken`](lightcone_sim::protocol::Info::spoken): the words for labels that quote a transaction's
/// step.
pub const SPOKEN_STEPS: &[(&str, &str)] = &[
    ("r {}", "read {}"),
    ("r {} @{}", "read {} at {}"),
    ("r {} @{} ms", "read {} at {} ms"),
    ("w {}={}", "write {}={}"),
    ("w {} +{}", "write {}+={}"),
    ("w {} {}", "write {}={}"),
];
