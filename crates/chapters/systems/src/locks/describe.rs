//! Locks: text for lanes, arrows and the inspector.

use lightcone_building_blocks::replicated::Op;
use lightcone_building_blocks::words::{JoinOr, TextOr};
use lightcone_consensus::zab::Zab;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::{MsgView, View, Words};

use super::messages::CREATE;
use super::{Msg, Stable, State};
use crate::captions::caption;

pub(super) fn view(state: &State, Stable { storage, .. }: &Stable) -> View {
    let view = View::default();
    match state {
        State::Server(server) => {
            let znodes = server.znodes.iter().map(|(token, client)| format!("{token}:{client}"));
            let watches = server.watches.iter().map(|(waiter, watched)| format!("{waiter}→{watched}"));
            view.field("znodes", znodes.join_or(" ", "–")).field("watches", watches.join_or(" ", "–"))
        }
        State::Storage => view
            .durable("value", storage.value.as_ref().map(|(value, _)| value).text_or("nil"))
            .durable("highest token", storage.highest),
        State::Client(client) => view
            .field("connected to", client.calls.server())
            .field("token", client.token.text_or("–"))
            .field("watches", client.watched.text_or("–")),
    }
}

/// Shows the lock's holder as this node sees it. Waiting clients are dashed.
pub(super) fn pictures(state: Option<&State>, stable: &Stable) -> Vec<Picture> {
    let standing = |is_holding| if is_holding { Standing::Firm } else { Standing::Tentative };
    let items: Vec<Item> = match state {
        Some(State::Server(server)) => {
            let znodes = server.znodes.iter().enumerate();
            znodes
                .map(|(place, (token, client))| {
                    Item::new(client).version(token).standing(standing(place == 0))
                })
                .collect()
        }
        Some(State::Client(client)) => {
            let item = |token| Item::new(format!("token {token}")).standing(standing(client.is_holding));
            client.token.into_iter().map(item).collect()
        }
        _ => stable.storage.value.iter().map(|(value, token)| Item::new(value).version(token)).collect(),
    };
    if items.is_empty() { Vec::new() } else { vec![Picture::set("lock", items)] }
}

pub(super) fn message(zab: &Zab, msg: &Msg) -> MsgView {
    let routine = |view| MsgView { routine: true, ..view };
    match msg {
        Msg::Zab(msg) => zab.describe(msg),
        Msg::Submit(request) => match &request.op {
            Op::Put { key, value } if key != CREATE => {
                caption("delete", format!("delete {value}"), format!("Delete znode {value}."))
            }
            _ => caption("create", "create", "Create a numbered znode that ends with my session."),
        },
        Msg::Committed(_, token) => {
            caption("done", format!("znode {token}"), format!("Your request for znode {token} is committed."))
        }
        Msg::Look(token) => {
            caption("look", "first?", format!("Is znode {token} the first? If not, set a watch."))
        }
        Msg::Ahead(token, None) => {
            caption("granted", format!("lock {token}"), format!("Znode {token} is the first."))
        }
        Msg::Ahead(_, Some(watched)) => caption(
            "watch",
            format!("watch {watched}"),
            format!("Znode {watched} comes before yours. You watch it."),
        ),
        Msg::Notify(_) => caption("notify", "wake up", "The znode that you watch may be gone."),
        Msg::Ping(token, _) => {
            routine(caption("keep-alive", "keep alive", format!("Keep session {token} alive.")))
        }
        Msg::Pong => routine(caption("alive", "alive", "I am in touch with a leader.")),
        Msg::Touch(token) => {
            routine(caption("touch", "touch", format!("The client of session {token} is alive.")))
        }
        Msg::Expired(token) => caption("expired", "expired", format!("Session {token} has ended.")),
        Msg::Write { token, value, .. } => caption(
            "write",
            format!("{value}, token {token}"),
            format!("Write {value}. My token is {token}."),
        ),
        Msg::Written(_, true) => caption("written", "ok", "It is written."),
        Msg::Written(_, false) => caption("fenced", "old token", "I have seen a higher token."),
    }
}
