//! Display text and pictures for nodes and messages.

use itertools::Itertools;
use lightcone_building_blocks::txn::items::{Items, Key, Value};
use lightcone_building_blocks::txn::language::ReadMode;
use lightcone_building_blocks::txn::outcome::{Request, TxnOutcome, listed, shown};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::{MsgView, Status, View, Weight};

use super::State;
use super::disk::Disk;
use super::levels::Mode;
use super::messages::{Answer, Body, Msg, Timer};
use super::store::{OpenTxn, Store};

/// Returns the epoch that colours this client's transactions.
fn epoch(client: NodeId) -> u64 {
    u64::from(client.number()) + 1
}

pub(super) fn status(state: &State) -> Status {
    match state {
        State::Store(_) => Status { role: "store", weight: Weight::Thin, epoch: None },
        State::Gateway => Status { role: "gateway", weight: Weight::Thin, epoch: None },
        State::Client(client) if client.running.is_some() => {
            Status { role: "active", weight: Weight::Thick, epoch: Some(epoch(client.me)) }
        }
        State::Client(_) => Status { role: "client", weight: Weight::Thin, epoch: None },
    }
}

pub(super) fn view(state: &State, disk: &Disk) -> View {
    match state {
        State::Store(store) => view_of_store(store, disk),
        State::Gateway => View::default(),
        State::Client(client) => {
            let known = client.running.iter().flat_map(|running| &running.progress.known);
            known.fold(View::default().field("waiting", client.calls.waiting()), |view, (key, value)| {
                view.field("knows", format!("{key} = {value}"))
            })
        }
    }
}

fn view_of_store(store: &Store, disk: &Disk) -> View {
    let committed =
        |view: View, (key, value): (&Key, &Value)| view.durable("committed", format!("{key} = {value}"));
    let mut view = disk.now().fold(View::default(), committed);
    for (key, versions) in disk.items.iter() {
        for version in versions.iter().rev().skip(1) {
            view = view.durable("older version", format!("{key} = {}", version.value));
        }
    }
    for (key, written) in store.written.iter() {
        for (by, value) in written {
            view = view.field("written by", format!("{by}: {key} = {value}"));
        }
    }
    let locked = |open: &OpenTxn| open.locks.iter().map(lock).join(", ");
    for (client, open) in store.open.iter().filter(|(_, open)| !open.locks.is_empty()) {
        view = view.field("locked by", format!("{client}: {}", locked(open)));
    }
    let waiting = |view: View, (client, request): &(NodeId, Request)| {
        view.field("waits for a lock", format!("{client}: {}", label(request)))
    };
    store.waiting.iter().fold(view, waiting)
}

fn lock((items, mode): (&Items, &Mode)) -> String {
    match mode {
        Mode::Read => format!("read {items}"),
        Mode::Write => format!("write {items}"),
    }
}

pub(super) fn pictures(state: Option<&State>, disk: &Disk) -> Vec<Picture> {
    if matches!(state, Some(State::Client(_) | State::Gateway)) {
        return Vec::new();
    }
    let item = |key: &Key, value: &Value| Item::new(format!("{key}={value}"));
    let mut values = disk.now().map(|(key, value)| item(key, value)).collect_vec();
    let (mut locks, mut older) = (Vec::new(), Vec::new());
    if let Some(State::Store(store)) = state {
        for (key, written) in store.written.iter() {
            values.extend(
                written.iter().map(|(by, value)| item(key, value).version(by).standing(Standing::Tentative)),
            );
        }
        for (client, open) in store.open.iter() {
            locks.extend(open.locks.iter().map(|held| Item::new(lock(held)).version(client)));
        }
        for (client, request) in &store.waiting {
            locks.push(
                Item::new(label(request)).version(format!("{client} waits")).standing(Standing::Tentative),
            );
        }
    }
    for (key, versions) in disk.items.iter() {
        older.extend(versions.iter().rev().skip(1).map(|version| item(key, &version.value)));
    }
    vec![Picture::set("store", values), Picture::set("locks", locks), Picture::set("older versions", older)]
}

pub(super) fn label(request: &Request) -> String {
    match request {
        Request::Read(how, items) => format!("{} {items}", how.verb()),
        Request::Write(key, value) => format!("w {key} {value}"),
        Request::Append(key, element) => format!("append {key} {element}"),
        Request::Commit => "commit".to_owned(),
        Request::Abort => "abort".to_owned(),
    }
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let (kind, label, sentence) = match &msg.body {
        Body::Ask(request) => {
            let (kind, sentence) = match request {
                Request::Read(ReadMode::ForUpdate, items) => {
                    ("read", format!("What is {items}? I am going to write it."))
                }
                Request::Read(ReadMode::ByCursor, items) => {
                    ("read", format!("My cursor moves to {items}: what is it?"))
                }
                Request::Read(ReadMode::LookingBack, items) => {
                    ("read", format!("I write nothing, and may look back: what was {items}?"))
                }
                Request::Read(_, items @ Items::All(_)) => {
                    ("read", format!("Which items are there whose keys match {items}?"))
                }
                Request::Read(_, items) => ("read", format!("What is {items}?")),
                Request::Write(key, value) => ("write", format!("Let {key} be {value}.")),
                Request::Append(key, element) => ("write", format!("Put {element} at the end of {key}.")),
                Request::Commit => ("commit", "I am done: keep what I wrote.".to_owned()),
                Request::Abort => ("abort", "I give up: take back what I wrote.".to_owned()),
            };
            (kind, label(request), sentence)
        }
        Body::Answer(Answer::Read(seen)) => {
            let text = match seen.iter().next() {
                Some((_, value)) if seen.len() == 1 => shown(Some(value)),
                Some(_) => listed(seen),
                None => shown(None),
            };
            ("value", text.clone(), format!("It is {text}."))
        }
        Body::Answer(Answer::Written) => {
            ("written", "ok".to_owned(), "It is written, until you commit or abort.".to_owned())
        }
        Body::Answer(Answer::Ended(TxnOutcome::Committed)) => {
            ("committed", "committed".to_owned(), "It is committed.".to_owned())
        }
        Body::Answer(Answer::Ended(TxnOutcome::Aborted(why))) => {
            ("aborted", "aborted".to_owned(), format!("Your transaction is aborted: {why}."))
        }
    };
    MsgView { kind, label, sentence, epoch: Some(epoch(msg.txn.client)), routine: false }
}

pub(super) fn timer(timer: &Timer) -> String {
    match timer {
        Timer::Think => "thinking".to_owned(),
        Timer::Again => "ask again".to_owned(),
        Timer::Silence(client) => format!("silence of {client}"),
    }
}
