//! Applies JSON overrides to a scenario. Used by chart lines and sweeps, and by lab scenarios and controls.

use lightcone_sim::scenario::located;
use lightcone_sim::scenario::shorthand::times_to_ns;
use lightcone_sim::validate::from_value;
use lightcone_sim::{ProtocolEntry, Scenario};
use serde_json::{Map, Value};

use crate::query::listed;

pub(crate) fn protocol<'a>(name: &str, registry: &'a [ProtocolEntry]) -> Result<&'a ProtocolEntry, String> {
    registry.iter().find(|entry| entry.name == name).ok_or_else(|| format!("there is no protocol `{name}`"))
}

/// Returns `base` with `changes` [merged](merge) in. The key `also` appends to the script. A different `protocol`
/// starts from that protocol's default scenario.
pub fn changed(
    base: &Scenario,
    changes: &Map<String, Value>,
    registry: &[ProtocolEntry],
) -> Result<Scenario, String> {
    if changes.is_empty() {
        return Ok(base.clone());
    }
    let entry =
        protocol(changes.get("protocol").and_then(Value::as_str).unwrap_or(&base.protocol), registry)?;
    let nodes = changes.get("nodes").and_then(Value::as_u64).and_then(|nodes| u16::try_from(nodes).ok());
    let base = if entry.name == base.protocol { base.clone() } else { (entry.scenario)(nodes) };
    let mut changes = Value::Object(changes.clone());
    times_to_ns(&mut changes);
    let also = changes.as_object_mut().and_then(|changes| changes.remove("also"));
    let mut whole = serde_json::to_value(base).unwrap_or_default();
    merge(&mut whole, changes)?;
    if let (Some(Value::Array(also)), Some(Value::Array(script))) = (also, whole.get_mut("script")) {
        script.extend(also);
    }
    fitted(whole, entry)
}

/// Keys that hold an enum, such as a distribution, and so are replaced instead of merged.
const ENUM_KEYS: [&str; 4] = ["latency", "timing", "work", "slow_work"];

/// Merges objects recursively, and replaces other values. When an object is merged into a list, its keys select items
/// by index or name.
pub fn merge(base: &mut Value, changes: Value) -> Result<(), String> {
    match changes {
        Value::Object(changes) if base.is_object() || base.is_array() => {
            for (name, change) in changes {
                let place = part_mut(base, &name)?;
                if ENUM_KEYS.contains(&&*name) { *place = change } else { merge(place, change)? }
            }
        }
        changes => *base = changes,
    }
    Ok(())
}

fn item(items: &[Value], part: &str) -> Option<usize> {
    let numbered = part.parse().ok().filter(|&index: &usize| index < items.len());
    numbered.or_else(|| items.iter().position(|item| item["name"] == part))
}

/// Returns a list's item or an object's field. A missing field is created.
fn part_mut<'a>(within: &'a mut Value, part: &str) -> Result<&'a mut Value, String> {
    match within {
        Value::Array(items) => match item(items, part) {
            Some(index) => Ok(&mut items[index]),
            None => {
                let name = |(index, item): (usize, &Value)| {
                    item["name"].as_str().map_or(index.to_string(), str::to_owned)
                };
                Err(format!(
                    "the list has no item `{part}`, only [{}]",
                    listed(items.iter().enumerate().map(name))
                ))
            }
        },
        Value::Object(_) | Value::Null => Ok(&mut within[part]),
        _ => Err(format!("`{within}` is no table")),
    }
}

/// The value at a path such as `params.tiers.db.workers`.
pub fn get<'a>(whole: &'a Value, key: &str) -> Option<&'a Value> {
    key.split('.').try_fold(whole, |within, part| match within {
        Value::Array(items) => items.get(item(items, part)?),
        _ => within.get(part),
    })
}

/// Sets the value at a path such as `params.tiers.db.workers` in a scenario's JSON. If the path leads into a parameter
/// that the scenario omits, first fills in that parameter's default.
pub fn set(whole: &mut Value, key: &str, value: Value, entry: &ProtocolEntry) -> Result<(), String> {
    if let Some((name, _)) = key.strip_prefix("params.").and_then(|path| path.split_once('.'))
        && let Some(params) = whole.get_mut("params").and_then(Value::as_object_mut)
        && let Some(usual) = (entry.carried(params).default_params)().get(name)
    {
        params.entry(name).or_insert_with(|| usual.clone());
    }
    if key == "workload.mode.poisson" {
        whole["workload"]["mode"] = Value::Null;
    }
    // Setting `.constant` replaces the whole distribution, whatever kind it was.
    if let Some(distribution) = key.strip_suffix(".constant") {
        return set(whole, distribution, serde_json::json!({ "constant": value }), entry);
    }
    let place = key.split('.').try_fold(whole, part_mut);
    *place.map_err(|why| format!("the scenario has no `{key}`: {why}"))? = value;
    Ok(())
}

/// Parses a scenario, and derives the settings that follow from its parameters (`Info::fit`). These are
/// derived before validation, since the script may name nodes that the parameters add.
pub fn fitted(mut whole: Value, entry: &ProtocolEntry) -> Result<Scenario, String> {
    let mut world = whole.as_object().cloned().unwrap_or_default();
    world.retain(|name, _| name != "script" && name != "faults");
    if let Ok(given) = located::read::<Scenario>(Value::Object(world)) {
        let mut fit = given.clone();
        (entry.info.fit)(&mut fit);
        if fit != given
            && let (Ok(Value::Object(mut fit)), Some(whole)) =
                (serde_json::to_value(fit), whole.as_object_mut())
        {
            fit.extend(["script", "faults"].into_iter().filter_map(|name| whole.remove_entry(name)));
            *whole = fit;
        }
    }
    from_value(whole).map_err(|bad| bad.to_string())
}
