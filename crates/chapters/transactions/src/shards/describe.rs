//! Display text for this protocol's nodes and messages.

use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::txn::items::{Key, Value};
use lightcone_building_blocks::words::{JoinOr, TextOr};
use lightcone_sim::protocol::View;
use lightcone_sim::protocol::pictures::{Legend, Picture};

use super::server::{Answer, Piece, Server};
use super::{Disk, State};
use crate::groups::asking::MessageText;

pub(crate) fn items(items: &TreeMap<Key, Value>) -> String {
    items.iter().map(|(key, value)| format!("{key}={value}")).join_or(" ", "–")
}

pub(super) fn view(state: &State, disk: &Disk) -> View {
    match state {
        State::Server(server) => {
            let Server { items: all, ended, .. } = &**server;
            View::default()
                .durable("log", disk.log.chosen.last_index())
                .field("items", items(all))
                .field("clients answered", ended.len())
        }
        State::Client(client) => {
            let view = View::default().durable("transactions begun", disk.begun);
            let current = client.calls.current().map(|call| &call.op).text_or("–");
            view.field("transaction", current).field("waiting", client.calls.waiting())
        }
    }
}

pub(super) const LEGEND: Legend = Legend {
    columns: &[("items", "The server holds these values.")],
    others: &[("log", "The server's group has logged these entries.")],
    ..Legend::EMPTY
};

pub(super) fn pictures(state: Option<&State>, _: &Disk) -> Vec<Picture> {
    let Some(State::Server(server)) = state else { return Vec::new() };
    vec![crate::pictures::items(&server.items)]
}

pub(super) fn piece(piece: &Piece) -> MessageText {
    let key = piece.progress.next_key(&piece.op);
    let label = key.map_or("run".to_owned(), |key| format!("run {key}'s part"));
    ("run", label, format!("Run your part of `{:#}` as a whole.", piece.op))
}

pub(super) fn answer(answer: &Answer) -> MessageText {
    match answer {
        Answer::Done(_) => ("done", "done".to_owned(), "My part is done.".to_owned()),
        Answer::GaveUp(_) => (
            "gave-up",
            "gave up".to_owned(),
            "The condition is not met, so I have changed nothing. What other shards have done stays."
                .to_owned(),
        ),
        Answer::Late => {
            ("late", "late".to_owned(), "I have already run a later request of yours.".to_owned())
        }
    }
}
