//! Display text for Percolator's nodes and messages.

use lightcone_building_blocks::txn::items::{Items, Key, Value};
use lightcone_building_blocks::txn::outcome::{listed, shown};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::pictures::{Form, Item, Picture};
use lightcone_sim::protocol::{MsgView, Status, View, Weight};

use super::messages::{Answer, Body, Fate, Lock, Msg, Request};
use super::{Cell, Client, Disk, Phase, State};
use crate::pictures::if_any;

/// The number of committed versions shown per item.
const SHOWN: usize = 3;

fn epoch(client: NodeId) -> u64 {
    u64::from(client.number()) + 1
}

pub(super) fn status(state: &State) -> Status {
    match state {
        State::Oracle(_) => Status { role: "oracle", weight: Weight::Thin, epoch: None },
        State::Tablet => Status { role: "tablet", weight: Weight::Thin, epoch: None },
        State::Client(client) if client.running.is_some() => {
            Status { role: "active", weight: Weight::Thick, epoch: Some(epoch(client.me)) }
        }
        State::Client(_) => Status { role: "client", weight: Weight::Thin, epoch: None },
    }
}

pub(super) fn view(state: &State, disk: &Disk) -> View {
    match state {
        State::Oracle(last) => {
            View::default().field("last timestamp", last).durable("reserved up to", disk.reserved)
        }
        State::Tablet => disk.cells.iter().fold(View::default(), columns),
        State::Client(client) => client_view(client),
    }
}

/// Adds an item's columns to the view as in the paper's Figure 4, newest write first.
fn columns(mut view: View, (key, cell): (&Key, &Cell)) -> View {
    for write in cell.write.iter().rev().take(SHOWN) {
        let value = shown(cell.data.get(&write.start));
        view = view.durable("write", format!("{key} at {}: {value}, from {}", write.commit, write.start));
    }
    let Some(lock) = &cell.lock else { return view };
    let place =
        if lock.primary == *key { "primary".to_owned() } else { format!("primary is {}", lock.primary) };
    let data = shown(cell.data.get(&lock.start));
    view.durable("data", format!("{key} at {}: {data}", lock.start))
        .durable("lock", format!("{key} at {}: {}, {place}", lock.start, lock.client))
}

fn client_view(client: &Client) -> View {
    let view = View::default().field("waiting", client.calls.waiting());
    let Some(running) = &client.running else { return view };
    let doing = match &running.phase {
        Phase::Start => "gets a start timestamp".to_owned(),
        Phase::Think => "waits".to_owned(),
        Phase::Read(items) => format!("reads {items}"),
        Phase::Check(_) => "looks for conflicts".to_owned(),
        Phase::Prewrite(_) => "prewrites".to_owned(),
        Phase::CommitTimestamp => "gets a commit timestamp".to_owned(),
        Phase::Commit => "commits the primary".to_owned(),
        Phase::Status(key, lock, _) => format!("asks how {}'s lock on {key} ends", lock.client),
        Phase::Clean(key, lock, ..) => format!("finishes {}'s transaction at {key}", lock.client),
        Phase::Backoff(_) => "waits for a lock".to_owned(),
    };
    let timestamp = |at: u64| if at == 0 { "–".to_owned() } else { at.to_string() };
    let view = view
        .field("transaction", doing)
        .field("start timestamp", timestamp(running.start))
        .field("commit timestamp", timestamp(running.commit));
    running.program.writes.iter().fold(view, |view, (key, value)| {
        view.field("will write", format!("{key} = {}", shown(value.as_ref())))
    })
}

pub(super) fn pictures(state: Option<&State>, disk: &Disk) -> Vec<Picture> {
    let timestamps = match state {
        Some(State::Oracle(last)) => vec![("last", *last)],
        Some(State::Client(client)) => client
            .running
            .iter()
            .flat_map(|running| [("start", running.start), ("commit", running.commit)])
            .collect(),
        _ if disk.cells.is_empty() => return Vec::new(),
        _ => {
            let rows = disk.cells.iter().flat_map(|(key, cell)| rows(key, cell)).collect();
            return vec![Picture::new("columns", Form::Table { columns: &["data", "lock", "write"], rows })];
        }
    };
    let given = timestamps.into_iter().filter(|(_, at)| *at > 0);
    if_any("timestamps", given.map(|(name, at)| Item::new(format!("{name} {at}")))).into_iter().collect()
}

fn rows(key: &Key, cell: &Cell) -> Vec<Vec<String>> {
    let data = |start| format!("{key}={} @{start}", shown(cell.data.get(&start)));
    let locked = cell.lock.as_ref().map(|lock| {
        let place = if lock.primary == *key { "primary".to_owned() } else { format!("see {}", lock.primary) };
        vec![data(lock.start), place, String::new()]
    });
    let written = cell.write.iter().next_back();
    locked
        .into_iter()
        .chain(written.map(|write| vec![data(write.start), String::new(), format!("@{}", write.commit)]))
        .collect()
}

fn request(request: &Request) -> (&'static str, String, String) {
    match request {
        Request::Timestamp => ("timestamp", "ts?".to_owned(), "Give me a timestamp.".to_owned()),
        Request::Get(items @ Items::All(_), at) => {
            ("get", format!("r {items} @{at}"), format!("Which items match {items} at timestamp {at}?"))
        }
        Request::Get(items, at) => {
            ("get", format!("r {items} @{at}"), format!("What was {items} at timestamp {at}?"))
        }
        Request::Check(key, start) => (
            "check",
            format!("{key} free?"),
            format!("Can {key} be locked by the transaction that began at {start}?"),
        ),
        Request::Prewrite(key, value, lock) => prewrite(key, value.as_ref(), lock),
        Request::Finish(key, start, Fate::Committed(commit)) => (
            "commit",
            format!("commit {key} @{commit}"),
            format!("Replace the lock of {start} on {key} by a write at timestamp {commit}."),
        ),
        Request::Finish(key, start, Fate::RolledBack) => {
            ("rollback", format!("roll back {key}"), format!("Remove the lock of {start} on {key}."))
        }
        Request::Status(key, start) => (
            "status",
            format!("txn {start} ended?"),
            format!(
                "I have met a lock of the transaction that began at {start}. Its primary lock is on {key}: how did it end?"
            ),
        ),
    }
}

fn prewrite(key: &Key, value: Option<&Value>, lock: &Lock) -> (&'static str, String, String) {
    let value = shown(value);
    let place = if lock.primary == *key {
        "This is the primary lock.".to_owned()
    } else {
        format!("The primary lock is on {}.", lock.primary)
    };
    ("prewrite", format!("lock {key}={value}"), format!("Lock {key} and write {value} beside it. {place}"))
}

fn answer(answer: &Answer) -> (&'static str, String, String) {
    match answer {
        Answer::Timestamp(at) => ("timestamp", format!("ts {at}"), format!("Your timestamp is {at}.")),
        Answer::Values(seen) => {
            let values = match seen.iter().next() {
                Some((_, value)) if seen.len() == 1 => shown(Some(value)),
                Some(_) => listed(seen),
                None => shown(None),
            };
            ("value", values.clone(), format!("It was {values}."))
        }
        Answer::Locked(key, lock) => (
            "locked",
            format!("{key} locked"),
            format!("{key} is locked by {}'s transaction, which began at {}.", lock.client, lock.start),
        ),
        Answer::Free => ("free", "free".to_owned(), "You can lock it.".to_owned()),
        Answer::Prewritten => {
            ("prewritten", "ok".to_owned(), "It is locked, and the value is written.".to_owned())
        }
        Answer::Conflict(key) => (
            "conflict",
            "conflict".to_owned(),
            format!("Another transaction has committed a write of {key} since your start timestamp."),
        ),
        Answer::Ended(Fate::Committed(at)) => {
            ("committed", "committed".to_owned(), format!("It is committed at timestamp {at}."))
        }
        Answer::Ended(Fate::RolledBack) => {
            ("rolled-back", "rolled back".to_owned(), "It is rolled back.".to_owned())
        }
        Answer::Alive => {
            ("alive", "not yet".to_owned(), "It has not ended, and its client may be alive.".to_owned())
        }
    }
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let (kind, label, sentence) = match &msg.body {
        Body::Ask(asked) => request(asked),
        Body::Answer(answered) => answer(answered),
    };
    MsgView { kind, label, sentence, epoch: Some(epoch(msg.call.client)), routine: false }
}
