//! Display text for this protocol's nodes and messages.

use lightcone_building_blocks::words::TextOr;
use lightcone_sim::NodeId;
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::{MsgView, Status, View, Weight};

use super::{Database, Msg, Record, State, Topic, Variant};

pub(super) fn status(state: &State) -> Status {
    match state {
        State::Storage => Status { role: "storage", weight: Weight::Thin, epoch: None },
        State::Writer(writer) if writer.writes => {
            Status { role: "writer", weight: Weight::Thick, epoch: Some(u64::from(writer.record.epoch)) }
        }
        State::Writer(_) => Status { role: "standby", weight: Weight::Thin, epoch: None },
        State::Client(_) => Status { role: "reader", weight: Weight::Thin, epoch: None },
    }
}

fn name(writer: Option<NodeId>) -> String {
    writer.text_or("nobody")
}

fn items(view: View, database: &Database, is_durable: bool) -> View {
    database.items.iter().fold(view, |view, (key, value)| {
        let text = format!("{key} = {value}");
        if is_durable { view.durable("item", text) } else { view.field("item", text) }
    })
}

pub(super) fn view(state: &State, disk: &Record) -> View {
    match state {
        State::Storage => {
            let view = View::default().durable("writer", name(disk.writer)).durable("t", disk.database.t);
            items(view, &disk.database, true)
        }
        State::Writer(writer) => {
            let view = View::default().field("t", writer.record.database.t);
            let view = match &writer.current {
                Some(current) => view.field("runs", current.task.id),
                None if writer.writes => view,
                None => view.field("missed heartbeats", writer.missed),
            };
            view.field("waiting", writer.queue.len())
        }
        State::Client(client) => {
            let view = View::default().field("waiting", client.calls.waiting());
            let Some(database) = &client.database else { return view.field("t", "not known yet") };
            let snapshot = client.running.as_ref().and_then(|running| running.snapshot.as_ref());
            let view = items(view.field("t", database.t), database, false);
            match snapshot.filter(|snapshot| snapshot.t < database.t) {
                Some(snapshot) => view.field("reads from", snapshot),
                None => view,
            }
        }
    }
}

pub(super) fn pictures(state: Option<&State>, disk: &Record) -> Vec<Picture> {
    let database = match state {
        Some(State::Writer(writer)) => Some(&writer.record.database),
        Some(State::Client(client)) => client.database.as_ref(),
        Some(State::Storage) => Some(&disk.database),
        None => Some(&disk.database).filter(|database| database.t > 0),
    };
    let Some(database) = database else { return Vec::new() };
    vec![crate::pictures::items(&database.items), Picture::value("database", Item::new(database))]
}

pub(super) fn message(variant: Variant, msg: &Msg) -> MsgView {
    let routine =
        |kind, label: String, sentence: String| MsgView { kind, label, sentence, epoch: None, routine: true };
    let plain = |kind, label: String, sentence: String| MsgView {
        kind,
        label,
        sentence,
        epoch: None,
        routine: false,
    };
    match msg {
        Msg::Look(None) => routine("look", "latest?".to_owned(), "What is there?".to_owned()),
        Msg::Look(Some(_)) => plain(
            "sync",
            "sync".to_owned(),
            "I want to read all that is committed: what is there?".to_owned(),
        ),
        Msg::TakeOver(..) => plain(
            "take over",
            "take over".to_owned(),
            "The writer is silent. If it has not shown up since, I write from here on.".to_owned(),
        ),
        Msg::Store(next) => plain(
            "store",
            format!("store {next}"),
            format!("This is the next database, {next}, if nobody else has made one."),
        ),
        Msg::Is(record, about) => {
            let (writer, t) = (name(record.writer), record.database.t);
            let sentence = format!("There is t={t}, and the writer is {writer}.");
            match about {
                Topic::Anything => routine("record", format!("t={t}"), sentence),
                Topic::Writer => plain("record", format!("writer {writer}"), sentence),
                Topic::Transaction(_) => plain("record", format!("t={t}"), sentence),
            }
        }
        Msg::Transact(_, op, _) => {
            plain("transact", op.to_string(), format!("Run this transaction: {op:#}."))
        }
        Msg::News(database) => plain(
            "news",
            database.to_string(),
            match variant {
                Variant::AnswerEarly => {
                    format!("Transaction {} has run, but may not be stored yet.", database.t)
                }
                _ => format!("Transaction {} is stored: this is the database.", database.t),
            },
        ),
        Msg::Heartbeat(database) => routine(
            "heartbeat",
            database.to_string(),
            format!("I am the writer, and the database is still {database}."),
        ),
    }
}
