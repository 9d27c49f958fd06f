//! Display text for nodes and messages.

use lightcone_sim::protocol::{MsgView, Status, Weight};

use super::{Answer, ItemRequest, Msg, State, VersionQuery};

pub(super) fn status(state: &State) -> Status {
    let role = if let State::Client(_) = state { "client" } else { "server" };
    Status { role, weight: Weight::Thin, epoch: None }
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let (kind, label, sentence) = match msg {
        Msg::Ask(_, key, ItemRequest::Prepare(version)) => {
            let what = format!("{key}={}", version.value);
            ("prepare", what.clone(), format!("Keep {what}, and do not show it yet."))
        }
        Msg::Ask(_, key, ItemRequest::Commit(_)) => {
            ("commit", format!("show {key}"), format!("All versions are in place: show your new {key}."))
        }
        Msg::Ask(_, key, ItemRequest::Get(VersionQuery::Latest)) => {
            ("get", format!("{key}?"), format!("What is {key}?"))
        }
        Msg::Ask(_, key, ItemRequest::Get(VersionQuery::Stamp)) => {
            ("get", format!("{key}: when?"), format!("When was {key} last written?"))
        }
        Msg::Ask(_, key, ItemRequest::Get(VersionQuery::Exactly(_))) => {
            let sentence = format!("I need the {key} of this transaction, committed or not.");
            ("get again", format!("this {key}!"), sentence)
        }
        Msg::Ask(_, key, ItemRequest::Get(VersionQuery::OneOf(stamps))) => {
            let sentence =
                format!("I have seen {} time stamps. Send me the latest {key} of these.", stamps.len());
            ("get again", format!("this {key}!"), sentence)
        }
        Msg::Answer(_, Answer::Done) => ("done", "ok".to_owned(), "It is done.".to_owned()),
        Msg::Answer(_, Answer::Found(None)) => ("found", "nil".to_owned(), "I have nothing.".to_owned()),
        Msg::Answer(_, Answer::Found(Some(version))) => {
            ("found", version.value.to_string(), format!("It is {}.", version.value))
        }
        Msg::Answer(_, Answer::Stamped(None)) => {
            ("stamp", "never".to_owned(), "It was never written.".to_owned())
        }
        Msg::Answer(_, Answer::Stamped(Some(_))) => {
            ("stamp", "stamp".to_owned(), "This is the time stamp of my latest version.".to_owned())
        }
    };
    MsgView { kind, label, sentence, epoch: None, routine: false }
}
