//! Reads serde's error messages, which exist only as English text.

use serde_json::Error;

use super::spelling::hint;
use crate::ids::excerpt;

/// Rewords serde's errors about types, such as `invalid type: string "3", expected u16`.
pub(crate) fn plain(error: &Error) -> String {
    let text = error.to_string();
    let mismatch = text.strip_prefix("invalid type: ").or_else(|| text.strip_prefix("invalid value: "));
    let Some((found, wanted)) = mismatch.and_then(|rest| rest.rsplit_once(", expected ")) else {
        return text;
    };

    let is_integer = found.starts_with("integer");
    let found = match found {
        "sequence" => "a list".to_owned(),
        "map" => "an object".to_owned(),
        "unit value" => "null".to_owned(),
        _ => match found.strip_prefix("string ") {
            Some(quoted) => format!("the text {}", excerpt(quoted)),
            None => found.split('`').nth(1).unwrap_or(found).to_owned(),
        },
    };
    let is_whole = matches!(wanted.strip_prefix(['u', 'i']), Some("8" | "16" | "32" | "64" | "size"));
    let wanted = match wanted {
        _ if is_whole && wanted.starts_with('u') && found.starts_with('-') => "a whole number from 0 on",
        _ if is_whole && is_integer => "a smaller number",
        _ if is_whole => "a whole number",
        "f32" | "f64" => "a number",
        "a boolean" => "true or false",
        "a string" => "text",
        "a sequence" => "a list",
        "string or map" | "map with a single key" | "unit" => "the name of a choice",
        _ if wanted.contains("tuple") => "a list",
        _ if wanted == "a map" || wanted.starts_with("struct ") => "an object",
        _ => wanted,
    };
    format!("expected {wanted}, not {found}")
}

/// Parses the error about an unknown field or variant. Returns the given name, and the names that serde knows.
pub fn unknown_name(message: &str) -> Option<(&str, Vec<&str>)> {
    let mut quoted = message.strip_prefix("unknown ")?.split('`').skip(1).step_by(2);
    Some((quoted.next()?, quoted.collect()))
}

/// Like [`hint`], for the error about an unknown field or variant. Empty for other errors.
pub fn hint_for(error: &Error) -> String {
    unknown_name(&error.to_string()).map(|(given, known)| hint(given, &known)).unwrap_or_default()
}
