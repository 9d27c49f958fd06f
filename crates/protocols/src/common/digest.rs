//! Numbers for what has no number of its own: milestones are about numbers.

use std::hash::{DefaultHasher, Hash, Hasher};

/// The same number for equal values, and other numbers for others, but for a chance of one in 2^64.
pub(crate) fn digest(what: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    what.hash(&mut hasher);
    hasher.finish()
}
