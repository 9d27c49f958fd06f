//! Equality and formatting of the values in histories.
//!
//! Values are compared as JSON, so `5`, `5.0` and `"5"` all differ. The EDN parser translates values so that this
//! matches EDN's equality (`read/atoms.rs`).

use ecow::EcoString;
use serde_json::Value;

use crate::history::History;

/// The key of the wrapper object that distinguishes an EDN set from a list with the same elements.
pub(crate) const SET: &str = "#set";

pub(crate) fn identity(value: &Value) -> EcoString {
    value.to_string().into()
}

pub(crate) fn elements(value: &Value) -> Option<&[Value]> {
    value.get(SET).unwrap_or(value).as_array().map(Vec::as_slice)
}

/// Whether a history writes numbers as JSON numbers or as strings. Simulated runs use strings.
#[derive(Clone, Copy)]
pub(crate) struct Numerals {
    /// `None` if no argument contains a number.
    are_texts: Option<bool>,
}

impl Numerals {
    /// Infers the style from the arguments of the operations named `f`, or from their `amount` field.
    pub fn of(history: &History, f: &str) -> Numerals {
        let operations = history.operations.iter().filter(|operation| operation.f == f);
        let amounts = operations.map(|operation| operation.asked.get("amount").unwrap_or(&operation.asked));
        let amounts = amounts.filter(|amount| amount.is_string() || amount.is_number());
        Numerals { are_texts: amounts.map(Value::is_string).reduce(|one, other| one && other) }
    }

    /// Returns whether `answer` is a string although clients sent numbers, or vice versa.
    pub fn differ_from(self, answer: &Value) -> bool {
        self.are_texts
            .is_some_and(|are_texts| if are_texts { answer.is_number() } else { answer.is_string() })
    }
}

/// Formats the values of one history for use in sentences.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Notation {
    /// Whether to quote strings. Quotes are unnecessary if all values are strings.
    has_quotes: bool,
}

impl Notation {
    pub fn of(history: &History) -> Notation {
        let mut values = history.operations.iter().flat_map(|operation| [&operation.asked, &operation.told]);
        Notation { has_quotes: values.any(has_other_than_text) }
    }

    pub fn short(self, value: &Value) -> String {
        let text = self.show(value);
        match text.char_indices().nth(60) {
            Some((end, _)) => format!("{}…", &text[..end]),
            None => text,
        }
    }

    pub fn show(self, value: &Value) -> String {
        match value {
            Value::String(text) if is_edn_atom(text) || !self.has_quotes && is_plain(text) => text.clone(),
            Value::Object(fields) if let Some(Value::Array(set)) = fields.get(SET) => {
                format!("#{{{}}}", set.iter().map(|element| self.show(element)).collect::<Vec<_>>().join(" "))
            }
            other => other.to_string(),
        }
    }
}

/// Returns whether a string is unambiguous without quotes.
fn is_plain(text: &str) -> bool {
    !matches!(text, "" | "nil" | "null") && text.trim() == text
}

/// Returns whether a string is the EDN parser's spelling of a keyword, character, symbol or tagged string.
fn is_edn_atom(text: &str) -> bool {
    text.starts_with([':', '\\', '\'', '#'])
}

fn has_other_than_text(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::Bool(_) | Value::Number(_) => true,
        Value::String(text) => is_edn_atom(text),
        Value::Array(values) => values.iter().any(has_other_than_text),
        Value::Object(fields) => fields.values().any(has_other_than_text),
    }
}
