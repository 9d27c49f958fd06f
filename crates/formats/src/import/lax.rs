//! Lenient JSON parsing: accepts null for missing values, strings for numbers, and numbers for strings.

use serde::{Deserialize, Deserializer};
use serde_json::Value;

pub(super) fn or_default<'de, D: Deserializer<'de>, T: Default + Deserialize<'de>>(
    from: D,
) -> Result<T, D::Error> {
    Ok(Option::deserialize(from)?.unwrap_or_default())
}

pub(super) fn text<'de, D: Deserializer<'de>>(from: D) -> Result<String, D::Error> {
    Ok(match Value::deserialize(from)? {
        Value::Null => String::new(),
        Value::String(text) => text,
        other => other.to_string(),
    })
}

/// Normalizes an id, so that `16`, `"16"` and `"0x10"` are equal.
pub(super) fn id(value: &Value) -> Option<String> {
    match value {
        Value::Null => None,
        Value::String(text) => {
            let text = text.trim();
            let hex = text.strip_prefix("0x").or(text.strip_prefix("0X"));
            let number = hex.and_then(|digits| u64::from_str_radix(digits, 16).ok());
            Some(number.map_or(text.to_owned(), |number| number.to_string()))
        }
        Value::Number(number) => {
            let whole = number.as_f64().filter(|number| number.fract() == 0.0 && number.abs() < 9e15);
            let float = whole.filter(|_| number.is_f64()).map(|number| (number as i64).to_string());
            Some(float.unwrap_or_else(|| number.to_string()))
        }
        other => Some(other.to_string()),
    }
}

pub(super) fn number(value: &Value) -> Option<f64> {
    value.as_f64().or_else(|| value.as_str()?.trim().parse().ok()).filter(|number: &f64| number.is_finite())
}

/// Parses an unsigned integer written as `5`, `"5"` or `5.0`.
pub(super) fn whole(value: &Value) -> Option<u64> {
    let text = || value.as_str()?.trim().parse().ok();
    let float = || number(value).filter(|number| *number >= 0.0 && number.fract() == 0.0);
    value.as_u64().or_else(text).or_else(|| float().map(|number| number as u64))
}

/// Converts µs to ns. Integers bypass `f64`, which is too imprecise for Unix time in ns.
pub(super) fn us_as_ns(value: &Value) -> Option<i64> {
    let whole = value.as_i64().or_else(|| value.as_str()?.trim().parse().ok());
    let float = || {
        number(value)
            .map(|us| (us.trunc() as i64).saturating_mul(1_000) + (us.fract() * 1_000.0).round() as i64)
    };
    whole.map(|us| us.saturating_mul(1_000)).or_else(float)
}
