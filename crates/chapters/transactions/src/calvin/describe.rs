//! Display text for Calvin's nodes and messages.

use itertools::Itertools;
use lightcone_building_blocks::txn::language::Op;
use lightcone_building_blocks::txn::outcome::{Ret, listed};
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::protocol::pictures::{Item, Legend, Picture, Standing};
use lightcone_sim::protocol::{Status, View, Weight};

use super::schedule::{Task, Waiting, footprint};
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
        State::Server(server) => {
            let schedule = &disk.schedule;
            let view = View::default()
                .durable("items", items(&schedule.items))
                .durable("in order up to epoch", schedule.ordered)
                .field("collected", server.collected.len());
            schedule.queue.iter().fold(view, |view, Waiting { task, has_read, .. }| {
                let waits = if *has_read { "waits for what others have read" } else { "waits for its turn" };
                view.durable("queue", format!("{}: {} ({waits})", task.call.client, task.op))
            })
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
    progress: &[
        ("batch", "The sequencer has collected these transactions in this epoch."),
        ("schedule", "These clients' transactions are still to run, in this order."),
    ],
    others: &[("log", "The server's group has logged these entries.")],
    ..Legend::EMPTY
};

pub(super) fn pictures(state: Option<&State>, disk: &Disk) -> Vec<Picture> {
    if let Some(State::Client(_)) = state {
        return Vec::new();
    }
    let waiting = |waiting: &Waiting| Item::new(waiting.task.call.client).standing(Standing::Tentative);
    let schedule = pictures::if_any("schedule", disk.schedule.queue.iter().map(waiting));

    let collected = match state {
        Some(State::Server(server)) => &server.collected[..],
        _ => &[],
    };
    let task = |task: &Task| {
        Item::new(format!("{}: {}", task.call.client, keys(&task.op))).standing(Standing::Tentative)
    };
    let batch = pictures::if_any("batch", collected.iter().map(task));

    [pictures::items(&disk.schedule.items)].into_iter().chain(batch).chain(schedule).collect_vec()
}

/// The items that a transaction reads or writes: `x y`.
pub(super) fn keys(op: &Op) -> String {
    footprint(op).keys().join(" ")
}

pub(super) fn question(question: &Question) -> MessageText {
    match question {
        Question::Run(op) => {
            ("run", format!("run {}", keys(op)), format!("Put this in order, and run it: {op:#}."))
        }
        Question::Open(epoch) => (
            "open",
            format!("epoch {epoch}"),
            format!("There will be transactions in epoch {epoch}. Close it in time."),
        ),
        Question::Batches(_, batches) => {
            let label = batches.first().map_or("batch".to_owned(), |batch| format!("epoch {}", batch.epoch));
            ("batch", label, format!("My group has agreed on this order. {}.", batches.iter().join("; ")))
        }
        Question::Reads(seen) => {
            let seen = listed(seen);
            ("reads", format!("read {seen}"), format!("For this transaction, my group has read {seen}."))
        }
        Question::MissBatches(known) => (
            "missing",
            "batches?".to_owned(),
            format!("I know {known} batches of your group. What has it agreed on since?"),
        ),
        Question::MissReads => {
            ("missing", "reads?".to_owned(), "What has your group read for this transaction?".to_owned())
        }
    }
}

pub(super) fn answer(Answer(ret): &Answer) -> MessageText {
    match ret {
        Ret::Committed(_) => ("done", "done".to_owned(), format!("It has run: {ret}.")),
        Ret::Aborted(_) => ("done", "gave up".to_owned(), format!("It has run, and was {ret}.")),
    }
}
