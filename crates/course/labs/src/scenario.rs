//! Builds a lab's scenario by applying TOML overrides to the protocol's default.

use lightcone_measure::{fitted, merge};
use lightcone_sim::protocol::program;
use lightcone_sim::scenario::Entry;
use lightcone_sim::scenario::shorthand::{number_entries, times_to_ns};
use lightcone_sim::{ProtocolEntry, Scenario};
use serde_json::{Map, Value};

use crate::error::{TextError, instead};

pub(crate) fn of_protocol<'a>(
    table: &toml::Table,
    registry: &'a [ProtocolEntry],
) -> Result<(Scenario, &'a ProtocolEntry), TextError> {
    let Some(toml::Value::String(name)) = table.get("protocol") else {
        return Err(
            TextError::new("a lab's scenario must name its `protocol`").near("[scenario]", "[scenario]")
        );
    };
    let Some(entry) = registry.iter().find(|entry| entry.name == name) else {
        let known = registry.iter().map(|entry| entry.name);
        return Err(TextError::new(format!("the protocol `{name}` is unknown: {}", instead(name, known))));
    };
    let nodes =
        table.get("nodes").and_then(toml::Value::as_integer).and_then(|nodes| u16::try_from(nodes).ok());
    let mut table = table.clone();
    let base = match table.remove("program") {
        Some(toml::Value::String(source)) if name == program::NAME => program::scenario(entry, &source),
        Some(_) => return Err(TextError::new("`program` is a text in JavaScript, for the protocol `own`")),
        None => (entry.scenario)(nodes),
    };
    Ok((changed(&base, &table, entry)?, entry))
}

fn with_moves(base: &Scenario, moves: &toml::Value, entry: &ProtocolEntry) -> Result<Scenario, TextError> {
    let text = moves.as_str().ok_or_else(|| TextError::new("`moves` is a text, with one move a line"))?;
    lightcone_moves::read_over(text, &[*entry], Some(base))
        .map_err(|bad| TextError::new(format!("`moves`, {bad}")))
}

/// Applies changes that are written as in a lab's block `scenario`.
pub fn changed_scenario(
    base: &Scenario,
    changes: &toml::Table,
    entry: &ProtocolEntry,
) -> Result<Scenario, String> {
    changed(base, changes, entry).map_err(|error| error.text)
}

/// Applies overrides: tables are merged, other values are replaced, and `also` appends to the script.
pub(crate) fn changed(
    base: &Scenario,
    table: &toml::Table,
    entry: &ProtocolEntry,
) -> Result<Scenario, TextError> {
    if let Some(moves) = table.get("moves") {
        let mut rest = table.clone();
        rest.remove("moves");
        return changed(&with_moves(base, moves, entry)?, &rest, entry);
    }

    let known = [
        "version", "protocol", "params", "nodes", "network", "faults", "clocks", "workload", "seed", "until",
        "script",
    ];
    let more = ["also", "calls", "names", "notes"];
    if let Some(name) = table.keys().find(|name| !known.iter().chain(&more).any(|known| known == name)) {
        let error = TextError::new(format!("a scenario has no `{name}`: {}", instead(name, known)));
        return Err(TextError { at: None, text: error.text });
    }
    let mut changes = json(&toml::Value::Table(table.clone()));
    let also = changes.as_object_mut().and_then(|changes| changes.remove("also"));
    let mut base = base.clone();
    if let Some(calls) = changes.as_object_mut().and_then(|changes| changes.remove("calls")) {
        base.call_names.extend(call_names(&calls, entry)?);
    }
    let mut value = serde_json::to_value(base).unwrap_or_default();
    merge(&mut value, changes).map_err(TextError::new)?;
    if let (Some(Value::Array(also)), Some(Value::Array(script))) = (also, value.get_mut("script")) {
        script.extend(also);
    }
    validated(value, entry)
}

/// Reads the table `calls`, which has a name for each call's text.
fn call_names(calls: &Value, entry: &ProtocolEntry) -> Result<Vec<(String, String)>, TextError> {
    let misuse = || TextError::new("`calls` names calls, as in `calls = { \"put x 1\" = \"Ann's order\" }`");
    let named = calls.as_object().ok_or_else(misuse)?.iter().map(|(call, name)| {
        (entry.check_op)(call)
            .map_err(|why| TextError::new(format!("in `calls`, `{call}` is no call: {why}")))?;
        let name = name.as_str().filter(|name| !name.trim().is_empty()).ok_or_else(misuse)?;
        Ok((entry.spoken_call(call), name.to_owned()))
    });
    named.collect()
}

pub(crate) fn validated(value: Value, entry: &ProtocolEntry) -> Result<Scenario, TextError> {
    let scenario = fitted(value, entry).map_err(TextError::new)?;
    if scenario.has_moves() {
        if lightcone_moves::plain_entries(&scenario) > 0 {
            return Err(TextError::new("a scenario has `moves` or a script, not both"));
        }
        return lightcone_moves::replay(&scenario, entry).map_err(TextError::new);
    }
    (entry.start)(scenario.clone()).map_err(|bad| TextError::new(bad.to_string()))?;
    Ok(scenario)
}

/// Parses extra script entries, numbering them after the scenario's own.
pub(crate) fn entries(tables: &[toml::Table], scenario: &Scenario) -> Result<Vec<Entry>, TextError> {
    let mut values: Vec<Value> =
        tables.iter().map(|table| json(&toml::Value::Table(table.clone()))).collect();
    let last = scenario.script.iter().map(|entry| u64::from(entry.id.0)).max().unwrap_or(0);
    number_entries(&mut values, last + 1);
    let read = |value: Value| {
        let shown = value.to_string();
        serde_json::from_value(value)
            .map_err(|error| TextError::new(format!("the entry {shown} is invalid: {error}")))
    };
    values.into_iter().map(read).collect()
}

/// TOML as JSON, with times such as `"310ms"` as nanoseconds.
pub(crate) fn json(value: &toml::Value) -> Value {
    match value {
        toml::Value::String(text) => {
            let mut value = Value::from(text.as_str());
            times_to_ns(&mut value);
            value
        }
        toml::Value::Integer(number) => Value::from(*number),
        toml::Value::Float(number) => Value::from(*number),
        toml::Value::Boolean(truth) => Value::from(*truth),
        toml::Value::Datetime(date) => Value::from(date.to_string()),
        toml::Value::Array(items) => items.iter().map(json).collect(),
        toml::Value::Table(table) => {
            Value::Object(table.iter().map(|(k, v)| (k.clone(), json(v))).collect::<Map<_, _>>())
        }
    }
}
