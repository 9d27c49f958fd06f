//! Reads JSON without altering a number.
//!
//! `serde_json` rounds integers beyond 64 bits, and can misread the last digit of a decimal. The cargo features that
//! fix this would apply to every crate of a build. So a number that a [`Value`] cannot hold becomes a string: [`MARK`],
//! then the number.

use serde_json::{Number, Value};

/// A noncharacter, which Unicode reserves for a program's internal use.
const MARK: char = '\u{fdd0}';

pub(crate) fn parse(json: &str) -> serde_json::Result<Value> {
    let (mut marked, mut copied, mut at, mut is_quoted) = (String::new(), 0, 0, false);
    while let Some(byte) = json.as_bytes().get(at) {
        match byte {
            b'\\' => at += 1,
            b'"' => is_quoted = !is_quoted,
            b'-' | b'0'..=b'9' if !is_quoted => {
                let number = leading_number(&json[at..]);
                if number.parse::<i64>().is_err() && number.parse::<u64>().is_err() {
                    marked += &format!("{}\"{MARK}{number}\"", &json[copied..at]);
                    copied = at + number.len();
                }
                at += number.len() - 1;
            }
            _ => {}
        }
        at += 1;
    }
    if copied == 0 {
        return serde_json::from_str(json);
    }
    let mut value = serde_json::from_str(&(marked + &json[copied..]))?;
    unmark_floats(&mut value);
    Ok(value)
}

fn leading_number(text: &str) -> &str {
    text.split(|c| !matches!(c, '0'..='9' | '-' | '+' | '.' | 'e' | 'E')).next().unwrap_or_default()
}

/// Converts each decimal that is stored as a string with `MARK` back to a JSON float, provided that no digit is lost.
fn unmark_floats(value: &mut Value) {
    let digits = |number: &str| {
        let mantissa = number.split(['e', 'E']).next().unwrap_or_default();
        mantissa.replace(['.', '-'], "").trim_matches('0').to_owned()
    };
    match value {
        Value::Array(values) => values.iter_mut().for_each(unmark_floats),
        Value::Object(fields) => fields.values_mut().for_each(unmark_floats),
        _ => {
            if let Some(number) = long(value).filter(|_| !is_integer(value))
                && let Some(float) = number.parse().ok().and_then(Number::from_f64)
                && digits(&float.to_string()) == digits(number)
            {
                *value = float.into();
            }
        }
    }
}

/// Returns the number's text if `value` is a number that is stored as a string with `MARK`.
pub(crate) fn long(value: &Value) -> Option<&str> {
    let number = value.as_str()?.strip_prefix(MARK)?;
    (leading_number(number) == number && number.parse::<f64>().is_ok()).then_some(number)
}

pub(crate) fn is_integer(value: &Value) -> bool {
    value.is_i64() || value.is_u64() || long(value).is_some_and(|number| !number.contains(['.', 'e', 'E']))
}

/// Turns the marked strings in `text` back into bare numbers, by removing their marks and quotes. Also handles
/// truncated numbers.
pub(crate) fn unmarked(text: &str) -> String {
    let mut parts = text.split(MARK);
    let mut plain = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (number, mut rest) = part.split_at(leading_number(part).len());
        if plain.ends_with('"') {
            plain.pop();
            rest = rest.strip_prefix('"').unwrap_or(rest);
        }
        plain.extend([number, rest]);
    }
    plain
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_keep_their_digits_and_strings_stay_strings() {
        let json = r#"[18446744073709551617,-9223372036854775809,0.10000000000000000001,1e400,1e-400,1701414213.5623732,"\"1.50é",true]"#;
        assert_eq!(unmarked(&parse(json).unwrap().to_string()), json);
        assert_eq!(parse("[1.50, 15e-1, 0.0, 1]").unwrap(), serde_json::json!([1.5, 1.5, 0.0, 1]));
    }
}
