//! Transactions as clients write them, the items that they are about, and their results.

pub mod items;
pub mod language;
pub mod outcome;
pub mod progress;
pub mod whole;
