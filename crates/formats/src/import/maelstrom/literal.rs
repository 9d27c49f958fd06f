//! Reads a value as JSON, Ruby's `inspect`, Python's `pformat` or Node's `console.log` prints it.

use serde_json::{Map, Value};

const MAX_DEPTH: usize = 64;

/// Parses the value at the start of `rest`, and advances past it.
pub(super) fn value(rest: &mut &str) -> Option<Value> {
    nested(rest, MAX_DEPTH)
}

fn eat(rest: &mut &str, sign: &str) -> bool {
    rest.trim_start().strip_prefix(sign).map(|after| *rest = after).is_some()
}

fn nested(rest: &mut &str, depth: usize) -> Option<Value> {
    let depth = depth.checked_sub(1)?;
    if eat(rest, "{") {
        let mut fields = Map::new();
        while !eat(rest, "}") {
            let key = atom(rest)?;
            (eat(rest, "=>") || eat(rest, ":")).then_some(())?;
            fields.insert(key.as_str().map_or_else(|| key.to_string(), str::to_owned), nested(rest, depth)?);
            eat(rest, ",");
        }
        return Some(fields.into());
    }
    if eat(rest, "[") {
        let mut values = Vec::new();
        while !eat(rest, "]") {
            values.push(nested(rest, depth)?);
            eat(rest, ",");
        }
        return Some(values.into());
    }
    atom(rest)
}

fn atom(rest: &mut &str) -> Option<Value> {
    // Skip the leading colon of a Ruby symbol.
    eat(rest, ":");
    *rest = rest.trim_start();
    if let Some(quote) = rest.chars().next().filter(|c| matches!(c, '"' | '\'')) {
        return quoted(rest, quote).map(Value::from);
    }
    let end = rest.find(|c: char| !c.is_alphanumeric() && !"_-+.?".contains(c)).unwrap_or(rest.len());
    let word;
    (word, *rest) = rest.split_at(end);
    Some(match word {
        "" => return None,
        "nil" | "null" | "None" | "undefined" => Value::Null,
        "true" | "True" => true.into(),
        "false" | "False" => false.into(),
        _ => word.parse().map_or_else(|_| word.into(), Value::Number),
    })
}

fn quoted(rest: &mut &str, quote: char) -> Option<String> {
    let mut is_escaped = false;
    let inner = &rest[1..];
    let end = inner.find(|c| {
        let ends = c == '\n' || c == quote && !is_escaped;
        is_escaped = c == '\\' && !is_escaped;
        ends
    })?;
    let (text, after) = inner.split_at(end);
    *rest = after.strip_prefix(quote)?;
    Some(serde_json::from_str(&format!("\"{text}\"")).unwrap_or_else(|_| text.to_owned()))
}
