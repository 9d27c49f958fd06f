//! The cache: text for lanes, arrows and the inspector.

use lightcone_building_blocks::words::JoinOr;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::{MsgView, View};

use super::servers::Slot;
use super::{Body, Msg, Stable, State, Value};
use crate::captions::caption;

const SHOWN: usize = 12;

pub(super) fn pair(key: &str, value: &Value) -> String {
    format!("{key}={}", value.as_deref().unwrap_or("nil"))
}

fn items(state: Option<&State>, stable: &Stable) -> Vec<Item> {
    let Some(State::Cache(cache)) = state else {
        return stable
            .rows
            .iter()
            .take(SHOWN)
            .map(|(key, value)| Item::new(format!("{key}={value}")))
            .collect();
    };
    let items = cache.slots.iter().take(SHOWN).map(|(key, slot)| match slot {
        Slot::Filled(value) => Item::new(pair(key, value)),
        Slot::Leased(token) => Item::new(format!("{key}: lease {token}")).standing(Standing::Tentative),
    });
    items.collect()
}

pub(super) fn view(state: &State, stable: &Stable) -> View {
    let (view, values) = (View::default(), items(Some(state), stable));
    let values = values.iter().map(|item| &item.text).join_or(" ", "–");
    match state {
        State::Cache(cache) => {
            view.field("values", values).field("gets", cache.gets).field("hits", cache.hits)
        }
        State::Database(database) => view
            .durable("values", values)
            .field("queries", database.queries)
            .field("backlog", database.backlog.len()),
        State::Client(client) => {
            view.field("calls", client.calls.values().take(SHOWN).map(|(op, _)| op).join_or(", ", "none"))
        }
    }
}

pub(super) fn pictures(state: Option<&State>, stable: &Stable) -> Vec<Picture> {
    match state {
        Some(State::Client(_)) => Vec::new(),
        None if stable.rows.is_empty() => Vec::new(),
        _ => vec![Picture::set("values", items(state, stable))],
    }
}

pub(super) fn message(Msg { key, body, .. }: &Msg) -> MsgView {
    match body {
        Body::Get => caption("get", format!("get {key}"), format!("Is {key} in the cache?")),
        Body::Hit(value) => caption(
            "hit",
            format!("hit {}", pair(key, value)),
            format!("The cache has {}.", pair(key, value)),
        ),
        Body::Miss(None) => caption("miss", "miss", format!("The cache lacks {key}.")),
        Body::Miss(Some(token)) => caption(
            "miss",
            format!("miss, lease {token}"),
            format!("The cache lacks {key}. Fill it with lease {token}."),
        ),
        Body::Wait => caption("wait", "wait", format!("Another reader is filling {key}. Ask again soon.")),
        Body::Set(value, token) => {
            let pair = pair(key, value);
            let lease = token.map(|token| format!(", lease {token}")).unwrap_or_default();
            caption("set", format!("set {pair}{lease}"), format!("Cache {pair}{lease}."))
        }
        Body::Replace(value) => caption("set", format!("set {key}={value}"), format!("Cache {key}={value}.")),
        Body::Delete => caption("delete", format!("delete {key}"), format!("Remove {key} from the cache.")),
        Body::Done => caption("done", "done", format!("The cache has dropped its old value of {key}.")),
        Body::Query => caption("query", format!("query {key}"), format!("What is {key} in the database?")),
        Body::Row(value) => {
            caption("row", pair(key, value), format!("The database has {}.", pair(key, value)))
        }
        Body::Overloaded => caption("error", "overloaded", "The database's backlog is full."),
        Body::Write(value) => {
            caption("write", format!("write {key}={value}"), format!("Write {key}={value} to the database."))
        }
        Body::Written => caption("written", "written", format!("The database has written {key}.")),
    }
}
