//! Span metadata: attributes, tags, annotations and arguments, as lines of `key=value`.

use serde_json::Value;

/// Values are truncated to this many bytes.
const MAX_VALUE_BYTES: usize = 2_000;

pub(super) fn push(lines: &mut String, key: &str, value: &str) {
    let (key, value) = (key.trim(), value.trim());
    if key.is_empty() || value.is_empty() {
        return;
    }
    if !lines.is_empty() {
        lines.push('\n');
    }
    let line = |text: &str| text.replace(['\n', '\r'], " ");
    let end =
        (0..=value.len().min(MAX_VALUE_BYTES)).rev().find(|&end| value.is_char_boundary(end)).unwrap_or(0);
    lines.push_str(&crate::text::one_line(key));
    lines.push('=');
    lines.push_str(&line(&value[..end]));
    if end < value.len() {
        lines.push('…');
    }
}

/// Appends a JSON value. Objects are flattened into dotted keys.
pub(super) fn push_value(lines: &mut String, key: &str, value: &Value) {
    match value {
        Value::Null => {}
        Value::String(text) => push(lines, key, text),
        Value::Object(parts) => {
            for (name, part) in parts {
                push_value(lines, &format!("{}.{name}", crate::text::one_line(key)), part);
            }
        }
        other => push(lines, key, &other.to_string()),
    }
}

pub(super) fn is_true(value: &str) -> bool {
    !value.is_empty() && !value.eq_ignore_ascii_case("false") && value != "0"
}
