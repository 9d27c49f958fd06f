//! Display text for Cerberus's nodes and messages.

use ecow::EcoString;
use lightcone_building_blocks::txn::outcome::{listed, shown};
use lightcone_sim::protocol::View;
use lightcone_sim::protocol::pictures::{Item, Legend, Picture};
use lightcone_sim::sorted::Map;

use super::State;
use super::server::{Answer, Question, Store, Vector};
use crate::groups::Disk;
use crate::groups::asking::MessageText;
use crate::pictures::{committed, if_any};
use crate::shards::items;

pub(super) fn view(state: &State, disk: &Disk) -> View {
    match state {
        State::Client(client) => {
            let view = client.runner.view();
            let known = client.txn.known.as_ref().filter(|_| client.runner.program.is_some());
            let view = known.into_iter().fold(view, |view, known| view.field("knows", known));
            view.field("restarts", client.restarts)
        }
        State::Server(server) => {
            let Store { global, items: all, update, read, .. } = &server.items;
            let vectors = |view: View, name: &'static str, vectors: &Map<EcoString, Vector>| {
                vectors
                    .iter()
                    .fold(view, |view, (entity, vector)| view.field(name, format!("{entity} {vector}")))
            };
            let view = vectors(View::default().durable("log", disk.log.chosen.last_index()), "GVV", global);
            let view = if all.is_empty() { view } else { view.field("items", items(all)) };
            vectors(vectors(view, "UVV", update), "RVV", read)
        }
    }
}

pub(super) const LEGEND: Legend = Legend {
    columns: &[
        ("items", "The store holds these representations."),
        (
            "vectors",
            "The keeper counts each store's writes. Each store has its last writer's and its readers' vectors.",
        ),
    ],
    others: &[("log", "The server has logged these requests.")],
    ..Legend::EMPTY
};

pub(super) fn pictures(state: Option<&State>, _: &Disk) -> Vec<Picture> {
    match state {
        None => Vec::new(),
        Some(State::Client(client)) => {
            let known = client.txn.known.iter().filter(|_| client.runner.program.is_some());
            if_any("vectors", known.map(Item::new)).into_iter().collect()
        }
        Some(State::Server(server)) => {
            let Store { global, items, update, read, .. } = &server.items;
            let vectors = [("", global), ("writer", update), ("readers", read)].into_iter();
            let vectors = vectors
                .flat_map(|(name, all)| all.values().map(move |vector| Item::new(vector).version(name)));
            let items = items.iter().map(|(key, value)| committed(key, value));
            [if_any("items", items), if_any("vectors", vectors)].into_iter().flatten().collect()
        }
    }
}

pub(super) fn question(question: &Question) -> MessageText {
    match question {
        Question::Begin(entity, heard) if heard.is_empty() => {
            ("begin", format!("{entity}?"), format!("What is there of {entity}?"))
        }
        Question::Begin(entity, heard) => (
            "begin",
            format!("{entity} {heard}"),
            format!("I have heard of {heard} of {entity}. What is there?"),
        ),
        Question::Read(items, known) => {
            ("read", format!("r {items}"), format!("What is {items}? My transaction knows {known}."))
        }
        Question::Write(key, value, known) => {
            let value = shown(value.as_ref());
            (
                "write",
                format!("w {key} {value}"),
                format!("Write {key} = {value}. My transaction knows {known}."),
            )
        }
    }
}

pub(super) fn answer(answer: &Answer) -> MessageText {
    match answer {
        Answer::Known(vector) => ("known", vector.to_string(), format!("There is {vector}.")),
        Answer::Values(seen, last) => {
            let values = match seen.iter().next() {
                Some((_, value)) if seen.len() == 1 => shown(Some(value)),
                Some(_) => listed(seen),
                None => shown(None),
            };
            let sentence = format!("It is {values}. The last writer here knew {last}.");
            ("value", values, sentence)
        }
        Answer::Written(vector) => ("written", "ok".to_owned(), format!("It is written. There is {vector}.")),
        Answer::Newer(vector) => (
            "newer",
            format!("newer {vector}"),
            format!("Somebody was here who knew {vector}, and you do not: begin again."),
        ),
    }
}
