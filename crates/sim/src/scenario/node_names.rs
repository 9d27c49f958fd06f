//! Resolves node names in hand-written scenarios: `db`, `web 2`, `web.2`, or `web` for a whole tier.

use std::mem::take;

use serde_json::Value;

use crate::ids::BadId;
use crate::validate::MAX_ENTRIES;
use crate::{NodeId, Scenario};

/// JSON pointers to the lists whose items refer to nodes. The keys of `clocks` also refer to nodes, and are handled
/// separately.
const NODE_LIST_POINTERS: [&str; 3] = ["/script", "/network/links", "/network/places"];
/// The fields that hold a single node, in the items of `NODE_LIST_POINTERS`.
const NODE_FIELD_POINTERS: [&str; 7] =
    ["/node", "/client", "/from", "/to", "/timer/node", "/message/from", "/message/to"];

/// Returns the node IDs that a name stands for. An empty result leaves the name unchanged.
type Lookup<'a> = &'a mut dyn FnMut(&str) -> Vec<String>;

/// Whether `text` is a node's name rather than its ID. Several capitals, such as `DB`, count as an ID only if that
/// server exists. Text that starts with a digit, such as `50ms`, is never a name.
fn is_name(text: &str, servers: u64) -> bool {
    let is_id = |node: NodeId| node.is_client() || text.len() == 1 || u64::from(node.number()) < servers;
    text.starts_with(|c: char| !c.is_ascii_digit()) && !text.parse().is_ok_and(is_id)
}

/// If the scenario refers to nodes by name, clears all its parts that refer to nodes and returns the original JSON, to
/// be resolved later.
pub(crate) fn set_aside(written: &mut Value) -> Option<Value> {
    let (servers, mut has_names) = (written["nodes"].as_u64().unwrap_or(0), false);
    replace_node_names(written, &mut |text| {
        has_names |= is_name(text, servers);
        Vec::new()
    });
    let whole = has_names.then(|| written.clone())?;
    for path in NODE_LIST_POINTERS {
        written.pointer_mut(path).and_then(Value::as_array_mut).into_iter().for_each(Vec::clear);
    }
    written.as_object_mut()?.remove("clocks");
    Some(whole)
}

/// Replaces the names that `scenario` gives to its nodes by their ids.
pub(crate) fn to_ids(written: &mut Value, scenario: &Scenario) {
    replace_node_names(written, &mut |text| {
        if !is_name(text, scenario.nodes.into()) {
            return Vec::new();
        }
        let fits = |name: &str| {
            let member = name.rsplit_once(' ').filter(|(_, number)| number.parse::<u32>().is_ok());
            name == text || member.is_some_and(|(tier, _)| tier == text || text.rsplit_once('.') == member)
        };
        scenario.names.iter().filter(|(_, name)| fits(name)).map(|(node, _)| node.to_string()).collect()
    });
}

/// Returns an error for each string in `written` that should identify a node, but is not a valid node ID.
pub(crate) fn bad_ids(written: &mut Value) -> Vec<BadId> {
    let mut errors = Vec::new();
    replace_node_names(written, &mut |text| {
        errors.extend(text.parse::<NodeId>().err());
        Vec::new()
    });
    errors
}

fn replace_node_names(written: &mut Value, lookup: Lookup<'_>) {
    for path in NODE_LIST_POINTERS {
        let Some(Value::Array(list)) = written.pointer_mut(path) else { continue };
        for field in NODE_FIELD_POINTERS {
            repeat_for_nodes(list, field, lookup);
        }
        for item in list {
            if let Some(Value::Array(nodes)) = item.get_mut("nodes") {
                repeat_for_nodes(nodes, "", lookup);
            }
            let groups = item.get_mut("groups").and_then(Value::as_array_mut).into_iter().flatten();
            groups.filter_map(Value::as_array_mut).for_each(|nodes| repeat_for_nodes(nodes, "", lookup));
        }
    }
    let Some(Value::Object(clocks)) = written.get_mut("clocks") else { return };
    for (name, clock) in take(clocks) {
        let ids = Some(lookup(&name)).filter(|ids| !ids.is_empty());
        for id in ids.unwrap_or_else(|| vec![name]) {
            clocks.insert(id, clock.clone());
        }
    }
}

/// Replaces each item that has a name in `field` by one copy for each node of that name.
fn repeat_for_nodes(list: &mut Vec<Value>, field: &str, lookup: Lookup<'_>) {
    for mut item in take(list) {
        // Stop expanding once the list exceeds `MAX_ENTRIES`: validation will reject it anyway.
        let name = item.pointer(field).and_then(Value::as_str).filter(|_| list.len() <= MAX_ENTRIES);
        let ids = name.map(&mut *lookup).unwrap_or_default();
        for id in &ids {
            if field == "/to" && ids.len() > 1 && item["from"] == *id {
                continue;
            }
            item.pointer_mut(field).into_iter().for_each(|index| *index = id.as_str().into());
            list.push(item.clone());
            // Further copies of a script entry get ids of their own.
            item.as_object_mut().and_then(|fields| fields.remove("id"));
        }
        if ids.is_empty() {
            list.push(item);
        }
    }
}
