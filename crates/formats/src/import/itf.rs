//! Imports Apalache and Quint traces in the Informal Trace Format (ITF): JSON with a list of states. Also reads TLC's
//! `-dumpTrace json` output, and a bare list of states.
//!
//! Source: <https://apalache-mc.org/docs/adr/015adr-trace.html>.

use std::collections::BTreeMap;
use std::rc::Rc;

use serde::Deserialize;
use serde_json::{Map, Value};

use super::json::Json;
use super::lax::whole;
use super::lenient::Contradictions;
use super::states::{Behaviour, State, trace};
use super::{BadTrace, ExternalTrace, tla};

/// The top-level fields other than `states`.
#[derive(Default, Deserialize)]
struct Whole {
    #[serde(rename = "#meta")]
    meta: Option<Meta>,
    /// For a looping trace, the index of the state that follows the last one.
    #[serde(default, rename = "loop", alias = "loop_index")]
    back_to: Value,
}

#[derive(Deserialize)]
struct Meta {
    #[serde(default)]
    status: Option<Value>,
    #[serde(default)]
    description: Option<Value>,
}

pub(super) async fn read(
    text: &str,
    contradictions: Contradictions,
    pause: &impl AsyncFn(),
) -> Result<ExternalTrace, BadTrace> {
    let (mut json, mut states) = (Json::new(text), Vec::new());
    let mut each = |json: &mut Json<'_>| {
        let line = json.line();
        let fields =
            fields(json.value()?).ok_or_else(|| BadTrace::new(line, "a state is an object of variables"))?;
        states.push(state(fields, states.len(), line));
        Ok(())
    };
    let behaviour = if json.list(pause, &mut each).await?
        || json.list_named("states", pause, &mut each).await?
    {
        let Whole { meta, back_to } = serde_json::from_str(text).unwrap_or_default();
        let back_to =
            whole(back_to.get("#bigint").unwrap_or(&back_to)).and_then(|state| state.try_into().ok());
        let back_to = back_to.filter(|&state| state < states.len());
        let looping = back_to.map(|state| format!("The trace loops: back to state {state}, counted from 0."));
        let about =
            meta.and_then(about).into_iter().chain(looping).reduce(|one, other| format!("{one} {other}"));
        Behaviour { states, about, back_to }
    } else {
        parse_tlc_dump(text).ok_or_else(|| json.expected("an object with a list `states`"))?
    };
    trace(behaviour, contradictions, pause).await
}

/// The variables of a state in a list. TLC may write a state as `[number, variables]`.
fn fields(state: Value) -> Option<Map<String, Value>> {
    match state {
        Value::Object(fields) => Some(fields),
        Value::Array(mut pair) if pair.len() == 2 && pair[0].is_u64() && pair[1].is_object() => {
            fields(pair.pop()?)
        }
        _ => None,
    }
}

fn state(fields: Map<String, Value>, index: usize, line: u32) -> State {
    // Quint notes which action was taken, and Apalache has a variable for it by convention.
    let names = ["mbt::actionTaken", "action_taken", "action", "_action"];
    let action = names.iter().find_map(|name| fields.get(*name)?.as_str().map(str::to_owned));
    let variables = fields.into_iter().filter(|(name, _)| name != "#meta" && !name.starts_with("mbt::"));
    let variables = variables.map(|(name, value)| (name, Rc::new(tla::of_json(value)))).collect();
    State { action: action.unwrap_or_else(|| format!("step {index}")), variables, line }
}

/// Whether JSON is a bare list of states: its first two elements have the same variables, and do not look like records of a log.
pub(super) fn is_list_of_states(text: &str) -> bool {
    const OF_RECORDS: [&str; 12] = [
        "process",
        "f",
        "protocol",
        "id",
        "traceId",
        "trace_id",
        "spanId",
        "span_id",
        "timestamp",
        "ts",
        "level",
        "message",
    ];
    let mut json = Json::new(text);
    let mut next = |mark| json.takes(mark).then(|| fields(json.value().ok()?)).flatten();
    let (Some(first), Some(second)) = (next(b'['), next(b',')) else { return false };
    let is_nested = |value: &Value| value.is_object() || value.is_array();
    let is_record = OF_RECORDS.iter().any(|key| first.get(*key).is_some_and(|value| !is_nested(value)));
    let is_table =
        !first.values().any(is_nested) && first.values().any(Value::is_string) && !first.contains_key("pc");
    !first.is_empty() && first.keys().eq(second.keys()) && !is_record && !is_table
}

/// The states that TLC writes with `-dumpTrace json`. A state is `[number, variables]`, an action `[state, {name}, state]`.
fn parse_tlc_dump(text: &str) -> Option<Behaviour> {
    let whole: Value = serde_json::from_str(text).ok()?;
    let list = |name: &str| whole.get("counterexample").unwrap_or(&whole)[name].as_array();
    let actions = list("action").into_iter().flatten();
    // Set apart the action that leads back to an earlier state. Otherwise its name would replace that of the action
    // which first reached that state.
    let (forward, backward): (Vec<_>, Vec<_>) =
        actions.partition(|action| action[0][0].as_u64() < action[2][0].as_u64());
    let names: BTreeMap<_, _> =
        forward.iter().map(|action| (action[2][0].as_u64(), action[1]["name"].as_str())).collect();
    let mut states: Vec<&Value> = list("state")?.iter().collect();
    states.sort_by_key(|state| state[0].as_u64());
    let state = |state: &Value| {
        let action =
            names.get(&state[0].as_u64()).copied().flatten().unwrap_or("Initial predicate").to_owned();
        let variables = state[1]
            .as_object()?
            .iter()
            .map(|(name, value)| (name.clone(), Rc::new(tla::of_json(value.clone()))));
        Some(State { action, variables: variables.collect(), line: 1 })
    };
    let target = backward.first().and_then(|action| action[2][0].as_u64());
    let back_to = target.and_then(|target| states.iter().position(|state| state[0] == target));
    let about = target.map(|state| format!("The trace loops: back to state {state}."));
    Some(Behaviour { states: states.into_iter().map(state).collect::<Option<_>>()?, about, back_to })
}

fn about(meta: Meta) -> Option<String> {
    let text = |value: Option<Value>| value?.as_str().map(str::to_owned);
    match text(meta.status).as_deref() {
        Some("violation") => Some("The invariant is violated.".to_owned()),
        Some("ok" | "passed") | None => None,
        Some(status) => Some(text(meta.description).unwrap_or_else(|| status.to_owned())),
    }
}
