//! Display text and pictures for nodes and messages.

use lightcone_building_blocks::words::{JoinOr, TextOr};
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::{MsgView, Status, View, Weight};

use super::client::Client;
use super::messages::Msg;
use super::object::{Object, listed};
use super::{Disk, State};

fn siblings(disk: &Disk) -> usize {
    disk.store.values().map(|object| object.values().len()).max().unwrap_or(0)
}

pub(super) fn status(state: &State, disk: &Disk) -> Status {
    match (state, siblings(disk)) {
        (State::Client(_), _) => Status { role: "client", weight: Weight::Thin, epoch: None },
        (State::Server, 0) => Status { role: "empty", weight: Weight::Thin, epoch: None },
        (State::Server, 1) => Status { role: "single", weight: Weight::Thin, epoch: Some(1) },
        (State::Server, count) => {
            Status { role: "siblings", weight: Weight::Thick, epoch: Some(count as u64) }
        }
    }
}

pub(super) fn view(state: &State, disk: &Disk) -> View {
    match state {
        State::Server => {
            let values = disk.store.iter().map(|(key, object)| format!("{key}: {}", listed(object.values())));
            let clocks = disk.store.iter().map(|(key, object)| format!("{key}: {object}"));
            let entries = disk.store.values().map(Object::entries).max().unwrap_or(0);
            View::default()
                .durable("values", values.join_or("; ", "nothing"))
                .durable("clocks", clocks.join_or("; ", "nothing"))
                .durable("siblings", siblings(disk))
                .durable("entries of a clock", entries)
        }
        State::Client(client) => {
            let call = client.calls.current().map(|call| &call.op).text_or("none");
            let read = client.read.iter().map(|(key, read)| format!("{key}: {}", listed(&read.values)));
            let contexts = client.read.iter().map(|(key, read)| format!("{key}: {}", read.context));
            View::default()
                .field("call", call)
                .field("waiting calls", client.calls.waiting())
                .field("has read", read.join_or("; ", "nothing"))
                .field("context", contexts.join_or("; ", "nothing"))
                .durable("starts", disk.boots)
        }
    }
}

pub(super) fn pictures(state: Option<&State>, disk: &Disk) -> Vec<Picture> {
    let named = |key: &str, keys: usize, text: String| {
        Item::new(if keys > 1 { format!("{key}: {text}") } else { text })
    };
    if let Some(State::Client(Client { read, .. })) = state {
        let contexts = read.iter().map(|(key, last)| named(key, read.len(), last.context.to_string()));
        return vec![Picture::set("context", contexts)];
    }
    let (mut values, mut contexts) = (Vec::new(), Vec::new());
    for (key, object) in &disk.store {
        for (written, version) in object.versions() {
            values.push(named(key, disk.store.len(), written.value.to_string()).version(version));
        }
        contexts.push(named(key, disk.store.len(), object.read().context.to_string()));
    }
    vec![Picture::set("values", values), Picture::set("context", contexts)]
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let (kind, label, sentence, routine) = match msg {
        Msg::Get { key, .. } => ("get", format!("get {key}"), format!("What is {key}?"), false),
        Msg::Values { key, read, .. } => (
            "values",
            format!("{key}: {}", short(read.values.len(), || listed(&read.values))),
            format!(
                "{key} has the values: {}. To replace them, write with the context {}.",
                listed(&read.values),
                read.context
            ),
            false,
        ),
        Msg::Put { key, written, context, .. } => (
            "put",
            format!("{key}={}", written.value),
            format!("Store {} as {key}. My context is {context}.", written.value),
            false,
        ),
        Msg::Done { .. } => ("done", "ok".to_owned(), "It is stored.".to_owned(), false),
        Msg::Replicate { key, object, routine } => {
            let values = object.values();
            (
                if *routine { "exchange" } else { "replicate" },
                format!("{key}: {}", short(values.len(), || listed(object.values()))),
                format!("My copy of {key} is {object}."),
                *routine,
            )
        }
    };
    MsgView { kind, label, sentence, epoch: None, routine }
}

fn short(count: usize, listed: impl FnOnce() -> String) -> String {
    if count > 3 { format!("{count} values") } else { listed() }
}
