//! Display text for CockroachDB's nodes and messages.

use itertools::Itertools;
use lightcone_building_blocks::txn::items::Key;
use lightcone_building_blocks::txn::outcome::{listed, shown};
use lightcone_sim::protocol::View;
use lightcone_sim::protocol::pictures::{Form, Item, Legend, Picture};

use super::messages::{Answer, Fate, Question, Reply};
use super::{Disk, State};
use crate::groups::asking::MessageText;
use crate::pictures::{committed, pending};

const SHOWN: usize = 6;

pub(super) fn view(state: &State, disk: &Disk) -> View {
    match state {
        State::Client(client) => {
            let view = client.runner.view();
            let is_running = client.runner.program.is_some();
            let view = if is_running { view.field("timestamp", client.txn.at) } else { view };
            view.field("hybrid clock", client.clock).field("restarts", client.restarts)
        }
        State::Server(server) => {
            let view = View::default().durable("log", disk.log.chosen.last_index());
            let lease = server.store.lease;
            let view = view.field("hybrid clock", server.clock);
            let view = match lease.ballot {
                Some(_) => view.field("lease", format!("{} to {}", lease.start, lease.end)),
                None => view,
            };
            let versions = server.store.versions.iter().collect_vec();
            let view = versions.into_iter().rev().take(SHOWN).fold(view, |view, (key, at, value)| {
                view.field("version", format!("{key} = {value} since {at}"))
            });
            server.store.intents.iter().fold(view, |view, (key, intent)| {
                let (client, value) = (intent.txn.client, shown(intent.value.as_ref()));
                view.field("intent", format!("{key} = {value}, by {client}, at {}", intent.at))
            })
        }
    }
}

pub(super) const LEGEND: Legend = Legend {
    columns: &[("items", "The server holds these values, with their timestamps. Dashed ones are intents.")],
    others: &[("log", "The server's group has logged these entries.")],
    ..Legend::EMPTY
};

pub(super) fn pictures(state: Option<&State>, _: &Disk) -> Vec<Picture> {
    let mut pictures = match state {
        None => return Vec::new(),
        Some(State::Client(client)) => {
            let at = client.runner.program.iter().map(|_| Item::new(client.txn.at));
            at.map(|at| Picture::value("timestamp", at)).collect_vec()
        }
        Some(State::Server(server)) => {
            let store = &server.store;
            let versions = store.versions.newest().map(|(key, at, value)| committed(key, value).version(at));
            let intents = store
                .intents
                .iter()
                .map(|(key, intent)| pending(key, intent.value.as_ref()).version(intent.at));
            vec![Picture::set("items", versions.chain(intents))]
        }
    };
    pictures.push(Picture::new("clock", Form::Clock));
    pictures
}

pub(super) fn verdict(fate: &Fate) -> String {
    match fate {
        Fate::Committed(at) => format!("“committed at {at}”"),
        Fate::Aborted(_) => "“aborted”".to_owned(),
    }
}

fn fate(fate: &Fate) -> MessageText {
    match fate {
        Fate::Committed(at) => (
            "committed",
            "committed".to_owned(),
            format!("The transaction is committed, with the timestamp {at}."),
        ),
        Fate::Aborted(why) => {
            ("aborted", "aborted".to_owned(), format!("The transaction is aborted: {why}."))
        }
    }
}

pub(super) fn question(question: &Question) -> MessageText {
    match question {
        Question::Read(items, at, limit, _) => (
            "read",
            format!("r {items}"),
            format!("What is {items} at {at}? My uncertainty interval ends at {limit}."),
        ),
        Question::Write { at, writes, .. } => {
            let word = |(key, value): (&Key, &Option<_>)| format!("{key}={}", shown(value.as_ref()));
            let words = writes.iter().map(word).join(" ");
            ("write", format!("w {words}"), format!("Write intents at {at} or later: {words}."))
        }
        Question::Refresh(all, since, at) => {
            let all = all.iter().join(" ");
            let sentence = format!("I have read {all} at {since}. Is it the same at {at}?");
            ("refresh", format!("{all} same?"), sentence)
        }
        Question::End(Fate::Committed(at)) => {
            ("commit", "commit".to_owned(), format!("Commit my transaction at {at}."))
        }
        Question::End(Fate::Aborted(_)) => ("abort", "abort".to_owned(), "Abort my transaction.".to_owned()),
        Question::Push(true) => (
            "push",
            "ended?".to_owned(),
            "An older transaction meets an intent of this one. How has it ended? If it has not, abort it."
                .to_owned(),
        ),
        Question::Push(false) => (
            "push",
            "ended?".to_owned(),
            "Another transaction waits for this one. How has it ended?".to_owned(),
        ),
        Question::Resolve(ended) => fate(ended),
    }
}

pub(super) fn reply(reply: &Reply) -> MessageText {
    let (kind, label, sentence) = answer(&reply.answer);
    (kind, label, format!("{sentence} My clock shows {}.", reply.clock))
}

fn answer(answer: &Answer) -> MessageText {
    match answer {
        Answer::Values(seen) => {
            let values = match seen.iter().next() {
                Some((_, value)) if seen.len() == 1 => shown(Some(value)),
                Some(_) => listed(seen),
                None => shown(None),
            };
            ("value", values.clone(), format!("It was {values}."))
        }
        Answer::Uncertain(newer) => (
            "uncertain",
            "uncertain".to_owned(),
            format!(
                "There is a value from {newer}. It may have been there when you began: begin again above it."
            ),
        ),
        Answer::Written(at) => ("written", "ok".to_owned(), format!("The intents are written, at {at}.")),
        Answer::Refreshed(true) => ("refreshed", "same".to_owned(), "Nothing has changed.".to_owned()),
        Answer::Refreshed(false) => {
            ("refreshed", "changed".to_owned(), "Others have changed it, or are about to.".to_owned())
        }
        Answer::Ended(ended) => fate(ended),
    }
}
