//! Display text and pictures for nodes and messages.

use lightcone_building_blocks::register::{describe_answer, describe_ask};
use lightcone_building_blocks::words::{JoinOr, TextOr};
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::{MsgView, Status, View, Weight};

use super::{Context, Disk, Msg, State};

/// Formats dependencies, for example `question (A:1)`.
pub(super) fn listed(context: &Context) -> String {
    context.iter().map(|(id, key)| format!("{key} ({id})")).join_or(", ", "nothing")
}

pub(super) fn status(state: &State, disk: &Disk) -> Status {
    let (role, weight) = match state {
        State::Client(_) => ("client", Weight::Thin),
        State::Replica(asked) if asked.is_empty() && disk.waiting.is_empty() => ("replica", Weight::Thin),
        State::Replica(_) => ("keeps back", Weight::Dashed),
    };
    Status { role, weight, epoch: None }
}

pub(super) fn view(state: &State, disk: &Disk) -> View {
    let asked = match state {
        State::Replica(asked) => asked,
        State::Client(client) => {
            let call = client.calls.current().map(|call| &call.op).text_or("none");
            return View::default()
                .field("asks", client.calls.server())
                .field("call", call)
                .field("waiting calls", client.calls.waiting())
                .field("context", listed(&client.context));
        }
    };
    let mut view = View::default();
    for write in disk.store.values() {
        view = view.durable("store", format!("{write} ({})", write.id));
    }
    for write in disk.waiting.values() {
        view = view.durable("kept back", format!("{write}, after {}", listed(&write.after)));
    }
    for request in asked {
        view = view.field("client waits for", listed(&request.context));
    }
    view.durable("not heard of by all", disk.unheard.len()).durable("Lamport time", disk.time)
}

pub(super) fn pictures(state: Option<&State>, disk: &Disk) -> Vec<Picture> {
    if let Some(State::Client(client)) = state {
        return vec![Picture::set(
            "context",
            client.context.iter().map(|(id, key)| Item::new(key).version(id)),
        )];
    }
    let shown = disk.store.values().map(|write| Item::new(write).version(write.id));
    let hidden =
        disk.waiting.values().map(|write| Item::new(write).version(write.id).standing(Standing::Tentative));
    vec![Picture::set("store", shown.chain(hidden))]
}

pub(super) fn message(msg: &Msg) -> MsgView {
    match msg {
        Msg::Ask(_, op, context) => {
            let view = describe_ask(op);
            MsgView { sentence: format!("{} I depend on {}.", view.sentence, listed(context)), ..view }
        }
        Msg::Answer(_, ret, _) => describe_answer(ret),
        Msg::Replicate(write) => MsgView {
            kind: "replicate",
            label: write.to_string(),
            sentence: format!("{write} was written ({}). It depends on {}.", write.id, listed(&write.after)),
            epoch: None,
            routine: false,
        },
        Msg::Heard(id) => MsgView {
            kind: "heard",
            label: "heard".to_owned(),
            sentence: format!("I have heard of {id}."),
            epoch: None,
            routine: true,
        },
    }
}
