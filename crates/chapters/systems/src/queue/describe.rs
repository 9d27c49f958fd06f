//! The queue: text for lanes, arrows and the inspector.

use lightcone_building_blocks::words::{JoinOr, TextOr};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::{MsgView, View};

use super::messages::DeliveryResult;
use super::{Database, Message, Msg, Stable, State};
use crate::captions::caption;

const SHOWN: usize = 8;

fn last_effects(database: &Database) -> impl Iterator<Item = &Message> {
    let count = database.effects.len();
    (count.saturating_sub(SHOWN)..count).filter_map(|index| database.effects.get(index))
}

pub(super) fn view(state: &State, Stable { outbox, backlog, database }: &Stable) -> View {
    let view = View::default();
    match state {
        State::Producer(_) => view
            .durable("queue", NodeId::server(outbox.queue))
            .durable("unconfirmed", outbox.unconfirmed.as_ref().text_or("–")),
        State::Broker(_) => view
            .durable("backlog", backlog.messages.iter().join_or(" ", "–"))
            .durable("consumers", if backlog.is_detached { "detached" } else { "attached" }),
        State::Consumer(consumer) => {
            view.field("inbox", consumer.inbox.iter().map(|(_, message)| message).join_or(" ", "–"))
        }
        State::Database => view
            .durable("effects", last_effects(database).join_or(" ", "–"))
            .durable("held", database.held.values().take(SHOWN).join_or(" ", "–"))
            .durable("applied", database.applied.len())
            .durable("duplicates", database.duplicates.0)
            .durable("overtaken", database.overtaken.0),
    }
}

/// Draws the messages that a node holds; unfinished ones are dashed. All roles use the same picture, so that a message
/// can be followed down one column.
pub(super) fn pictures(state: Option<&State>, Stable { backlog, database, .. }: &Stable) -> Vec<Picture> {
    let unfinished = |message: &Message| Item::new(message).standing(Standing::Tentative);
    let mut items: Vec<Item> = last_effects(database).map(Item::new).collect();
    items.extend(database.held.values().take(SHOWN).map(|message| unfinished(message).version("held")));
    items.extend(backlog.messages.iter().map(|message| match state {
        Some(State::Broker(broker)) if broker.delivered.values().any(|id| *id == message.id) => {
            unfinished(message)
        }
        _ => Item::new(message),
    }));
    match state {
        Some(State::Consumer(consumer)) => {
            items.extend(consumer.inbox.iter().map(|(_, message)| unfinished(message)))
        }
        Some(State::Producer(_)) | None if items.is_empty() => return Vec::new(),
        _ => {}
    }
    vec![Picture::set("messages", items)]
}

pub(super) fn message(msg: &Msg) -> MsgView {
    match msg {
        Msg::Publish(message) => caption("publish", message, format!("Queue {message}.")),
        Msg::Queued(_) => caption("queued", "queued", "The message is on the queue's disk."),
        Msg::Attach(_, true) => caption("attach", "attach", "Let the consumers read this queue."),
        Msg::Attach(_, false) => caption("attach", "detach", "Stop the consumers from reading this queue."),
        Msg::Attached(_) => caption("attached", "ok", "The queue has changed its consumers."),
        Msg::Deliver(message) => {
            caption("deliver", format!("deliver {message}"), format!("Work on {message}."))
        }
        Msg::Ack(message) => {
            caption("ack", format!("ack {message}"), format!("The queue may forget {message}."))
        }
        Msg::Apply(message) => {
            let sentence = format!("Apply {message}, number {} of its key.", message.id.number);
            caption("apply", format!("apply {message}"), sentence)
        }
        Msg::Applied(_, DeliveryResult::Applied) => caption("result", "applied", "The effect is on disk."),
        Msg::Applied(_, DeliveryResult::Skipped) => {
            caption("result", "skipped", "This message was applied before.")
        }
        Msg::Applied(_, DeliveryResult::Held) => {
            caption("result", "held", "The message waits on disk for its predecessor.")
        }
        Msg::Mark(message) => {
            caption("mark", format!("mark {message}"), format!("Store the id of {message}."))
        }
    }
}
