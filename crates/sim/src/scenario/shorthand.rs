//! Shorthands accepted in hand-written scenarios and labs: times with a unit, entries without an ID, and `until` in
//! `faults`. Lightcone never writes them.

use serde::{Deserialize, Deserializer};
use serde_json::{Value, json};

use crate::scenario::entry::{Read, shown};
use crate::{Ns, ProtocolEntry, Scenario};

/// Parses a time that has a unit; `None` for other text, including a bare number.
fn with_unit(text: &str) -> Option<Ns> {
    let has_unit = text.starts_with(|c: char| c.is_ascii_digit()) && text.ends_with('s');
    if has_unit { text.parse().ok() } else { None }
}

/// Replaces every time such as `"310ms"` in a value by its nanoseconds. For values whose types are not known.
pub fn times_to_ns(value: &mut Value) {
    match value {
        Value::String(text) => {
            if let Some(time) = with_unit(text) {
                *value = time.0.into();
            }
        }
        Value::Array(items) => items.iter_mut().for_each(times_to_ns),
        Value::Object(fields) => fields.values_mut().for_each(times_to_ns),
        _ => {}
    }
}

/// Converts times in a scenario's parameters to nanoseconds, except in parameters whose default is a string.
pub(crate) fn params_to_ns(scenario: &mut Scenario, protocol: &ProtocolEntry) {
    let usual = (protocol.carried(&scenario.params).default_params)();
    for (name, value) in &mut scenario.params {
        if usual.get(name).is_some_and(|usual| !usual.is_string()) && protocol.name != crate::recorded::NAME {
            times_to_ns(value);
        }
    }
}

/// Assigns consecutive IDs to script entries that have none, starting at `first` or just above the highest ID in use,
/// whichever is greater.
pub fn number_entries(script: &mut [Value], first: u64) {
    let last = script.iter().filter_map(|entry| entry.get("id")?.as_u64()).max().unwrap_or(0);
    let without =
        script.iter_mut().filter_map(Value::as_object_mut).filter(|entry| !entry.contains_key("id"));
    for (id, entry) in (first.max(last.saturating_add(1))..u64::MAX).zip(without) {
        entry.insert("id".to_owned(), Value::from(id));
    }
}

/// Parses a time: a number of nanoseconds, or a string with a unit. `name` is used in the error.
pub(crate) fn time(name: &str, value: &Value) -> Read<Ns> {
    let time = value.as_u64().map(Ns).or_else(|| with_unit(value.as_str()?));
    time.ok_or_else(|| not_a_time(&format!("`{name}`"), value))
}

fn not_a_time(subject: &str, value: &Value) -> String {
    format!(
        "{subject} must be a whole number from 0 on (nanoseconds) or a time such as \"50ms\" or \"1.5s\", not {}",
        shown(value)
    )
}

pub(crate) fn deserialize_time<'de, D: Deserializer<'de>>(from: D) -> Result<Ns, D::Error> {
    let value = Value::deserialize(from)?;
    time("", &value).map_err(|_| serde::de::Error::custom(not_a_time("a time", &value)))
}

/// Replaces a time that may have a sign, such as `"-50ms"`, by its nanoseconds.
pub(crate) fn offset_to_ns(value: &mut Value) {
    let Some(text) = value.as_str() else { return };
    let size = with_unit(text.strip_prefix(['-', '+']).unwrap_or(text));
    if let Some(size) = size.and_then(|size| i64::try_from(size.0).ok()) {
        *value = if text.starts_with('-') { -size } else { size }.into();
    }
}

/// Removes the `until` field from each of `faults`, and returns equivalent `end-faults` script entries.
pub(crate) fn fault_ends(faults: Option<&mut Value>) -> Read<Vec<Value>> {
    let faults = faults.and_then(Value::as_array_mut).into_iter().flatten();
    let ends = faults.zip(1u32..).filter_map(|(fault, number)| {
        let until = fault.as_object_mut()?.remove("until").filter(|until| !until.is_null())?;
        let at = time("until", &until).map_err(|why| format!("faults: number {number}: {why}"));
        Some(at.map(|at| json!({ "at": at, "do": "end-faults", "fault": number })))
    });
    ends.collect()
}
