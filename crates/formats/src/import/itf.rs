//! Traces of Apalache and Quint in the informal trace format: JSON with a list of states. TLC's JSON is read here too.
//!
//! Source: <https://apalache-mc.org/docs/adr/015adr-trace.html>.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value;

use super::json::Json;
use super::lenient::Contradictions;
use super::states::{State, trace};
use super::{BadTrace, Outside, tla};

#[derive(Deserialize)]
struct Meta {
    #[serde(default)]
    status: Option<Value>,
    #[serde(default)]
    description: Option<Value>,
}

/// Reads a trace.
pub(super) async fn read(
    text: &str,
    contradictions: Contradictions,
    pause: &impl AsyncFn(),
) -> Result<Outside, BadTrace> {
    let (mut json, mut states) = (Json::new(text), Vec::new());
    let mut each = |json: &mut Json<'_>| {
        let line = json.line();
        let mut fields: BTreeMap<String, Value> = json.value()?;
        fields.remove("#meta");
        // Quint notes which action was taken, and Apalache has a variable for it by convention.
        let names = ["mbt::actionTaken", "action_taken", "action", "_action"];
        let action = names.iter().find_map(|name| fields.get(*name)?.as_str().map(str::to_owned));
        fields.retain(|name, _| !name.starts_with("mbt::"));
        let action = action.unwrap_or_else(|| format!("step {}", states.len()));
        let variables = fields.into_iter().map(|(name, value)| (name, tla::of_json(value))).collect();
        states.push(State { action, variables, line });
        Ok(())
    };
    if !json.list_named("states", pause, &mut each).await? {
        states = dumped(text).ok_or_else(|| json.expected("an object with a list `states`"))?;
    }
    trace(&states, about(text), contradictions, pause).await
}

/// The states that TLC writes with `-dumpTrace json`. A state is `[number, variables]`, an action `[state, {name}, state]`.
fn dumped(text: &str) -> Option<Vec<State>> {
    let whole: Value = serde_json::from_str(text).ok()?;
    let list = |name: &str| whole.get("counterexample").unwrap_or(&whole)[name].as_array();
    let actions = list("action").into_iter().flatten();
    // The action that closes a loop leads to a state that has its own action already.
    let forward = actions.filter(|action| action[0][0].as_u64() < action[2][0].as_u64());
    let names: BTreeMap<_, _> =
        forward.map(|action| (action[2][0].as_u64(), action[1]["name"].as_str())).collect();
    let mut states: Vec<&Value> = list("state")?.iter().collect();
    states.sort_by_key(|state| state[0].as_u64());
    let state = |state: &Value| {
        let action =
            names.get(&state[0].as_u64()).copied().flatten().unwrap_or("Initial predicate").to_owned();
        let variables =
            state[1].as_object()?.iter().map(|(name, value)| (name.clone(), tla::of_json(value.clone())));
        Some(State { action, variables: variables.collect(), line: 1 })
    };
    states.into_iter().map(state).collect()
}

/// What the file says of how the check ended.
fn about(text: &str) -> Option<String> {
    #[derive(Deserialize)]
    struct Whole {
        #[serde(rename = "#meta")]
        meta: Option<Meta>,
    }
    let meta = serde_json::from_str::<Whole>(text).ok()?.meta?;
    let text = |value: Option<Value>| value?.as_str().map(str::to_owned);
    match text(meta.status).as_deref() {
        Some("violation") => Some("The invariant is violated.".to_owned()),
        Some("ok" | "passed") | None => None,
        Some(status) => Some(text(meta.description).unwrap_or_else(|| status.to_owned())),
    }
}
