//! Suggests the nearest known name for a misspelt one.

pub use super::serde_errors::{hint_for, unknown_name};

/// Returns a "did you mean" suffix with the nearest known name, or an empty string if none is close.
pub fn hint(given: &str, known: &[&str]) -> String {
    let distances = known.iter().map(|name| (strsim::osa_distance(given, name), name));
    let near = distances.filter(|(distance, name)| distance * 2 < given.len().max(name.len()).max(3));
    near.min().map_or(String::new(), |(_, name)| format!(" (did you mean `{name}`?)"))
}
