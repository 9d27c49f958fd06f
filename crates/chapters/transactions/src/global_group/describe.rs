//! Display text for this protocol's nodes and messages.

use lightcone_building_blocks::txn::outcome::listed;
use lightcone_building_blocks::words::{JoinOr, TextOr};
use lightcone_sim::protocol::pictures::{Item, Legend, Picture, Standing};
use lightcone_sim::protocol::{Status, View, Weight};

use super::server::{Answer, Question};
use super::{Disk, State};
use crate::groups::asking::MessageText;
use crate::pictures;
use crate::shards::items;

pub(super) fn status(state: &State) -> Status {
    match state {
        State::Server(server) => server.replica.status(),
        State::Client(client) => {
            let weight = if client.calls.current().is_some() { Weight::Thick } else { Weight::Thin };
            Status { role: "client", weight, epoch: None }
        }
    }
}

pub(super) fn view(state: &State, disk: &Disk) -> View {
    match state {
        State::Server(server) => View::default()
            .field("items", items(&server.items))
            .field("queue", server.queue.iter().map(|task| task.call.client).join_or(" ", "–"))
            .field("global transaction", server.number)
            .field("held", if server.is_held { "yes" } else { "no" }),
        State::Client(client) => View::default()
            .durable("transactions begun", disk.begun)
            .field("transaction", client.calls.current().map(|call| &call.op).text_or("–"))
            .field("waiting", client.calls.waiting()),
    }
}

pub(super) const LEGEND: Legend = Legend {
    columns: &[("items", "The server holds these values.")],
    progress: &[("queue", "These clients' transactions wait or run here.")],
    others: &[("log", "The server's group has logged these entries.")],
    ..Legend::EMPTY
};

pub(super) fn pictures(state: Option<&State>, _: &Disk) -> Vec<Picture> {
    let Some(State::Server(server)) = state else { return Vec::new() };
    let queue = server.queue.iter().map(|task| Item::new(task.call.client).standing(Standing::Tentative));
    [pictures::items(&server.items)].into_iter().chain(pictures::if_any("queue", queue)).collect()
}

pub(super) fn question(question: &Question) -> MessageText {
    let (kind, sentence) = match question {
        Question::Run(op) => ("run", format!("Run this as a whole: {op:#}.")),
        Question::Hold(op) => ("hold", format!("Stop, and send me your values for this: {op:#}.")),
        Question::Apply(writes) if writes.is_empty() => ("apply", "Nothing changes. Continue.".to_owned()),
        Question::Apply(writes) => ("apply", format!("Store {}, and continue.", listed(writes))),
        Question::Finished(ret) => ("finished", format!("All shards have applied it: {ret}.")),
    };
    let label = match question {
        Question::Apply(writes) if !writes.is_empty() => {
            format!("{kind} {}", writes.iter().map(|(key, value)| format!("{key}={value}")).join_or(" ", ""))
        }
        _ => kind.to_owned(),
    };
    (kind, label, sentence)
}

pub(super) fn answer(answer: &Answer) -> MessageText {
    let (kind, sentence) = match answer {
        Answer::Done(ret) => ("done", format!("The transaction has run: {ret}.")),
        Answer::Values(values) => ("held", format!("My shard has stopped. It has read {}.", listed(values))),
        Answer::Applied => ("applied", "My shard has the writes, and continues.".to_owned()),
    };
    (kind, kind.to_owned(), sentence)
}
