//! Display text for Spanner's nodes and messages.

use itertools::Itertools;
use lightcone_building_blocks::readings::ms;
use lightcone_building_blocks::txn::items::Key;
use lightcone_building_blocks::txn::outcome::{listed, shown};
use lightcone_sim::protocol::pictures::{Form, Item, Legend, Picture, Standing};
use lightcone_sim::protocol::{Status, View};

use super::client::Client;
use super::messages::{Answer, Commit, Fate, Question, Timestamp, Writes};
use super::server::Server;
use super::{Disk, State};
use crate::groups::asking::MessageText;
use crate::pictures::{committed, if_any, pending};

const SHOWN: usize = 6;

pub(super) fn status(state: &State) -> Status {
    match state {
        State::Server(server) => server.replica.status(),
        State::Client(client) => client.runner.status(),
    }
}

pub(super) fn view(state: &State, disk: &Disk) -> View {
    match state {
        State::Server(server) => server_view(server, disk),
        State::Client(client) => client_view(client),
    }
}

fn server_view(server: &Server, disk: &Disk) -> View {
    let Server { store, office, waiting, .. } = server;
    let view = View::default().durable("log", disk.log.chosen.last_index());
    let versions = store.versions.iter().collect_vec();
    let view = versions.into_iter().rev().take(SHOWN).fold(view, |view, (key, at, value)| {
        view.field("version", format!("{key} = {value} since {}", ms(at)))
    });
    let view = store.prepared.iter().fold(view, |view, (txn, prepared)| {
        view.field("prepared", format!("{}'s transaction, at {}", txn.client, ms(prepared.at)))
    });
    let view = office.locks.0.iter().fold(view, |view, (txn, held)| {
        let list = |items: &[_]| items.iter().join(" ");
        let held = match (list(&held.reads), list(&held.writes)) {
            (reads, writes) if writes.is_empty() => format!("reads {reads}"),
            (reads, writes) if reads.is_empty() => format!("writes {writes}"),
            (reads, writes) => format!("reads {reads}, writes {writes}"),
        };
        view.field("locks", format!("{} {held}", txn.client))
    });
    if waiting.is_empty() { view } else { view.field("questions that wait", waiting.len()) }
}

fn client_view(client: &Client) -> View {
    let view = client.runner.view();
    let view = match client.told.1 {
        Some(at) => view.field("last commit", ms(at)),
        None => view,
    };
    match client.txn.at.filter(|_| client.runner.program.is_some()) {
        Some(at) => view.field("reads at", ms(at)),
        None => view,
    }
}

pub(super) const LEGEND: Legend = Legend {
    columns: &[(
        "items",
        "The server holds these values, with their commit timestamps. Dashed ones are only prepared.",
    )],
    progress: &[("locks", "The leader has granted these locks.")],
    others: &[("log", "The server's group has logged these entries.")],
    ..Legend::EMPTY
};

pub(super) fn pictures(state: Option<&State>, _: &Disk) -> Vec<Picture> {
    let Some(State::Server(server)) = state else { return Vec::new() };
    let Server { store, office, .. } = &**server;
    let versions = store.versions.newest().map(|(key, at, value)| committed(key, value).version(ms(at)));
    let prepared = store.prepared.values().flat_map(|prepared| prepared.writes.iter());
    let prepared = prepared.map(|(key, value)| pending(key, value.as_ref()));
    let locks = office.locks.0.iter().flat_map(|(txn, held)| {
        let items = held.writes.iter().chain(held.reads.iter().filter(|read| !held.writes.contains(read)));
        items.map(|items| Item::new(items).version(txn.client).standing(Standing::Tentative))
    });
    let mut pictures = vec![Picture::set("items", versions.chain(prepared))];
    pictures.extend(if_any("locks", locks));
    if server.is_in_commit_wait() {
        pictures.push(Picture::new("commit wait", Form::Span("commit wait".to_owned())));
    }
    pictures.push(Picture::new("clock", Form::Clock));
    pictures
}

pub(super) fn written(writes: &Writes) -> String {
    let word = |(key, value): (&Key, &Option<_>)| format!("{key}={}", shown(value.as_ref()));
    writes.iter().map(word).join(" ")
}

/// Completes "the transaction …".
pub(super) fn ended(fate: &Fate) -> String {
    match fate {
        Fate::Committed(at) => format!("has committed at {}", ms(*at)),
        Fate::Aborted(_) => "has aborted".to_owned(),
    }
}

fn fate(fate: &Fate) -> MessageText {
    match fate {
        Fate::Committed(at) => (
            "committed",
            format!("committed {}", ms(*at)),
            format!("The transaction is committed, with the timestamp {}.", ms(*at)),
        ),
        Fate::Aborted(why) => {
            ("aborted", "aborted".to_owned(), format!("The transaction is aborted: {why}."))
        }
    }
}

pub(super) fn question(question: &Question) -> MessageText {
    match question {
        Question::Read { items, .. } => {
            ("read", format!("r {items}"), format!("Lock {items} for reading. What is there?"))
        }
        Question::ReadAt(items, at) => {
            ("read-at", format!("r {items} @{}", ms(*at)), format!("What was {items} at {}?", ms(*at)))
        }
        Question::Commit(commit) => commit_told(commit),
        Question::Abandon => (
            "abandon",
            "abort: forget it".to_owned(),
            "My transaction has ended. Let its locks go.".to_owned(),
        ),
        Question::Vote(_, Ok(at)) => vote(*at),
        Question::Vote(_, Err(why)) => {
            ("vote", "no".to_owned(), format!("My group cannot commit the transaction: {why}."))
        }
        Question::Wound(by) => (
            "wound",
            "wound: give it up".to_owned(),
            format!("{by}'s transaction is older and waits for this one. Abort it, if you have not decided."),
        ),
        Question::End(ended) => fate(ended),
        Question::Advance(at) => (
            "advance",
            "advance".to_owned(),
            format!("Promise that nothing more will be committed up to {}, so that I can answer.", ms(*at)),
        ),
    }
}

fn vote(at: Timestamp) -> MessageText {
    let sentence = format!("My group is prepared. It can commit at {} or later.", ms(at));
    ("vote", "prepared".to_owned(), sentence)
}

fn commit_told(commit: &Commit) -> MessageText {
    let what = match written(&commit.writes) {
        writes if writes.is_empty() => "You have only read.".to_owned(),
        writes => format!("Write {writes}."),
    };
    let others = commit.groups.len() - 1;
    let role = match others {
        0 => "No other group takes part.".to_owned(),
        _ => format!("Group {} coordinates, {} take part.", commit.coordinator + 1, others + 1),
    };
    ("commit", "commit".to_owned(), format!("Commit my transaction. {what} {role}"))
}

pub(super) fn answer(answer: &Answer) -> MessageText {
    match answer {
        Answer::Values(seen) | Answer::Locked(seen, _) => {
            let values = match seen.iter().next() {
                Some((_, value)) if seen.len() == 1 => shown(Some(value)),
                Some(_) => listed(seen),
                None => shown(None),
            };
            let is_locked = matches!(answer, Answer::Locked(..));
            let sentence =
                if is_locked { format!("It is {values}, and locked.") } else { format!("It was {values}.") };
            ("value", values, sentence)
        }
        Answer::Ended(ended) => fate(ended),
    }
}
