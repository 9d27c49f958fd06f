//! Display text and pictures for nodes and messages.

use lightcone_building_blocks::readings::ms;
use lightcone_building_blocks::register::{describe_answer, describe_ask};
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::{MsgView, Status, View, Weight};

use super::{Disk, Msg, Params, State, Timer, Written};

pub(super) fn status(state: &State, disk: &Disk) -> Status {
    match state {
        State::Client(_) => Status { role: "client", weight: Weight::Thin, epoch: None },
        State::Server(_) if disk.hints.is_empty() => {
            Status { role: "replica", weight: Weight::Thin, epoch: None }
        }
        State::Server(_) => Status { role: "stand-in", weight: Weight::Thick, epoch: None },
    }
}

pub(super) fn view(state: &State, disk: &Disk) -> View {
    let coordinator = match state {
        State::Client(client) => return client.view(),
        State::Server(coordinator) => coordinator,
    };
    let describe_write = |written: &Written| format!("{} of {}", written.value, ms(written.stamp.0));
    let mut view = View::default().field("coordinates", coordinator.requests.len());
    for node in coordinator.silent.keys() {
        view = view.field("silent", node);
    }
    for (key, written) in &disk.store {
        view = view.durable("store", format!("{key}={}", describe_write(written)));
    }
    for ((home, key), written) in &disk.hints {
        view = view.durable("hint", format!("{key}={}, for {home}", describe_write(written)));
    }
    view
}

pub(super) fn pictures(params: &Params, state: Option<&State>, disk: &Disk) -> Vec<Picture> {
    if matches!(state, Some(State::Client(_))) {
        return Vec::new();
    }
    let item = |key: &str, written: &Written| Item::new(format!("{key}={}", written.value));
    // Timestamps are drawn to the millisecond.
    let version = |written: &Written| ms(written.stamp.0 - written.stamp.0 % 1_000_000);
    let store = disk.store.iter().map(|(key, written)| item(key, written).version(version(written)));
    let hints = disk.hints.iter().map(|((home, key), written)| {
        item(key, written).version(format!("for {home}")).standing(Standing::Tentative)
    });
    let mut pictures = vec![Picture::set("store", store)];
    if !disk.hints.is_empty() {
        pictures.push(Picture::set("hints", hints));
    }
    if let Some(State::Server(coordinator)) = state {
        pictures.extend(coordinator.requests.values().last().map(|request| request.picture(params)));
    }
    pictures
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let view = |kind, label: String, sentence: String| MsgView {
        kind,
        label,
        sentence,
        epoch: None,
        routine: matches!(msg, Msg::Exchange(_) | Msg::Hashes(_)),
    };
    match msg {
        Msg::Ask(_, op) => describe_ask(op),
        Msg::Answer(answer) => describe_answer(&answer.ret),
        Msg::Write { key, written, home, .. } => {
            let what = format!("{key}={}", written.value);
            let sentence = format!("Store {what}: it is {home}'s copy.");
            view("write", what, sentence)
        }
        Msg::Stored(_) => view("stored", "stored".to_owned(), "I have stored it.".to_owned()),
        Msg::Read(_, key) => view("read", format!("{key}?"), format!("What is your value of {key}?")),
        Msg::Value(_, None) => view("value", "nil".to_owned(), "I have no value for this key.".to_owned()),
        Msg::Value(_, Some(written)) => {
            let sentence = format!("I have {}, with the timestamp {}.", written.value, ms(written.stamp.0));
            view("value", written.value.to_string(), sentence)
        }
        Msg::Repair { key, written, .. } => {
            let sentence = format!(
                "You are behind: store {key}={}, with the timestamp {}.",
                written.value,
                ms(written.stamp.0)
            );
            view("read repair", format!("{key}={}!", written.value), sentence)
        }
        Msg::HandOver(key, written) => {
            let what = format!("{key}={}", written.value);
            let sentence = format!("You were away, and I have kept {what} for you.");
            view("hinted handoff", what, sentence)
        }
        Msg::Taken(key, _) => view("taken", "taken".to_owned(), format!("I have {key} now.")),
        Msg::Exchange(ours) => {
            let count = counted(ours.len(), "key", "keys");
            let sentence = format!("This is what I have for you: {count}.");
            view("exchange", count, sentence)
        }
        Msg::Hashes(hashes) => {
            let count = counted(hashes.len(), "hash", "hashes");
            let sentence = format!("My Merkle trees have these hashes: {count}. Do yours differ?");
            view("hashes", count, sentence)
        }
        Msg::Differ(_, ours) => {
            let count = counted(ours.len(), "key", "keys");
            let sentence = format!("We differ in this part of the tree. I have {count} there. And you?");
            view("differ", count, sentence)
        }
    }
}

pub(super) fn counted(count: usize, one: &str, many: &str) -> String {
    format!("{count} {}", if count == 1 { one } else { many })
}

pub(super) fn timer(timer: &Timer) -> String {
    match timer {
        Timer::Patience => "the client's patience",
        Timer::Silent(_) => "some do not answer",
        Timer::HandOver => "time to hand over",
        Timer::Exchange => "exchange with another server",
    }
    .to_owned()
}
