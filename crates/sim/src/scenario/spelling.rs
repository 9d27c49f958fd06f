//! Suggests the nearest known name for a misspelt one.

/// Returns a "did you mean" suffix with the nearest known name, or an empty string if none is close.
pub fn hint(given: &str, known: &[&str]) -> String {
    let distances = known.iter().map(|name| (strsim::osa_distance(given, name), name));
    let near = distances.filter(|(distance, name)| distance * 2 < given.len().max(name.len()).max(3));
    near.min().map_or(String::new(), |(_, name)| format!(" (did you mean `{name}`?)"))
}

/// Like `hint`, for serde's error about an unknown field or variant, which quotes the given name and then the known
/// ones.
pub fn hint_for(error: &serde_json::Error) -> String {
    let text = error.to_string();
    match &text.split('`').skip(1).step_by(2).collect::<Vec<_>>()[..] {
        [given, known @ ..] if text.starts_with("unknown ") => hint(given, known),
        _ => String::new(),
    }
}
