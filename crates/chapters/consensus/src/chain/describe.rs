//! Chain replication: text for lanes, arrows and the inspector.

use itertools::Itertools;
use lightcone_building_blocks::register;
use lightcone_building_blocks::words::JoinOr;
use lightcone_sim::protocol::pictures::{Deadline, Form, Item, Picture, Standing};
use lightcone_sim::protocol::{LogItem, LogView, MsgView, SharedUpTo, Status, View, Weight};
use lightcone_sim::sorted::Map;
use lightcone_sim::{NodeId, Ns};

use super::{Chain, Config, Msg, Stable, State, Update};
use crate::drawn::ITEMS_SHOWN;

const SHOWN: u64 = 20;

pub(super) fn status(state: &State, stable: &Stable) -> Status {
    let (role, weight) = match state {
        State::Client(_) => return Status { role: "client", weight: Weight::Thin, epoch: None },
        State::Master => ("master", Weight::Dashed),
        State::Server(server) => role(server.me, stable),
    };
    Status { role, weight, epoch: Some(stable.config.epoch) }
}

fn role(me: NodeId, stable: &Stable) -> (&'static str, Weight) {
    let config = &stable.config;
    match config.index_of(me) {
        None => ("outside", Weight::Thin),
        Some(_) if !stable.is_complete => ("joining", Weight::Thin),
        Some(0) if config.chain.len() == 1 => ("head and tail", Weight::Thick),
        Some(0) => ("head", Weight::Thick),
        Some(index) if index + 1 == config.chain.len() => ("tail", Weight::Thick),
        Some(_) => ("middle", Weight::Thin),
    }
}

pub(super) fn chain(config: &Config) -> String {
    config.chain.iter().map(|member| member.node).join(" → ")
}

pub(super) fn view(state: &State, stable: &Stable) -> View {
    let view = match state {
        State::Client(client) => return client.view(),
        State::Master | State::Server(_) => {
            View::default().durable("epoch", stable.config.epoch).durable("chain", chain(&stable.config))
        }
    };
    if *state == State::Master {
        return view;
    }
    let sent = stable.history.after(stable.acked).iter().map(Update::short).join_or(", ", "–");
    let view = view.durable("updates", stable.history.last()).durable("Sent", sent);
    let view = latest(stable).values().fold(view, |view, Update { key, value, number, .. }| {
        view.durable(
            "register",
            format!("{key}={value}{}", if *number <= stable.acked { "" } else { " (dirty)" }),
        )
    });
    let before = (stable.history.len() as u64).saturating_sub(SHOWN);
    View { log: log(stable, before, SHOWN).items, log_before: before, ..view }
}

pub(super) fn log(stable: &Stable, before: u64, count: u64) -> LogView {
    let item = |update: &Update| LogItem {
        index: update.number,
        epoch: None,
        text: update.short(),
        committed: update.number <= stable.acked,
    };
    let items =
        stable.history.span(before as usize, before.saturating_add(count) as usize).map(item).collect_vec();
    let shared = Some(SharedUpTo { committed: stable.acked, applied: stable.history.last() });
    LogView { items, length: stable.history.len() as u64, shared }
}

fn latest(stable: &Stable) -> Map<&str, &Update> {
    let mut latest = Map::new();
    for update in stable.history.span(0, usize::MAX) {
        latest.insert(update.key.as_str(), update);
    }
    latest
}

pub(super) fn pictures(protocol: &Chain, state: Option<&State>, stable: &Stable) -> Vec<Picture> {
    let members = Picture::value("chain", Item::new(chain(&stable.config))).of_epoch(stable.config.epoch);
    let server = match state {
        Some(State::Server(server)) => server,
        Some(State::Master) => return vec![members],
        Some(State::Client(_)) | None => return Vec::new(),
    };
    let version = |update: &&Update| {
        let item = Item::new(update.short());
        if update.number <= stable.acked {
            item.version("clean")
        } else {
            item.version("dirty").standing(Standing::Tentative)
        }
    };
    let mut pictures =
        vec![members, Picture::set("store", latest(stable).values().take(ITEMS_SHOWN).map(version))];
    let lease = protocol.params.lease;
    if let Some(confirmed) = server.confirmed.filter(|_| lease > Ns::ZERO) {
        pictures.push(Picture::new("lease", Form::Countdown(Deadline::Monotonic(confirmed + lease, lease))));
    }
    pictures
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let (kind, label, sentence, epoch) = match msg {
        Msg::Ask(_, op) | Msg::PassedOn(_, op) => return register::describe_ask(op),
        Msg::Answer(answer) => return register::describe_answer(&answer.ret),
        Msg::Forward { epoch, before, updates } => {
            let (label, sentence) = forward(*before, updates);
            ("Forward", label, sentence, Some(*epoch))
        }
        Msg::Ack { epoch, number } => (
            "Ack",
            format!("ack {number}"),
            format!("The tail has all updates up to {number}."),
            Some(*epoch),
        ),
        Msg::Missing { epoch, last } => {
            let sentence = format!("I have only {last} updates. Send me those after them.");
            ("Missing", format!("after {last}?"), sentence, Some(*epoch))
        }
        Msg::Which(_, key) => {
            ("Which", format!("version of {key}?"), format!("Which version of {key} is committed?"), None)
        }
        Msg::Version(_, 0) => ("Version", "none".to_owned(), "It was never written.".to_owned(), None),
        Msg::Version(_, number) => (
            "Version",
            format!("version {number}"),
            format!("Update {number} is its latest committed version."),
            None,
        ),
        Msg::Alive { epoch, .. } => ("Alive", "here".to_owned(), "I am up.".to_owned(), Some(*epoch)),
        Msg::Chain { config, .. } => {
            ("Chain", chain(config), format!("The chain is {}.", chain(config)), Some(config.epoch))
        }
    };
    let routine = matches!(msg, Msg::Alive { .. } | Msg::Chain { at: Some(_), .. });
    MsgView { kind, label, sentence, epoch, routine }
}

fn forward(before: u64, updates: &[Update]) -> (String, String) {
    match updates {
        [] => (format!("up to {before}"), format!("You are next after me. I have {before} updates.")),
        [update] => (update.short(), format!("Update {} is {}.", update.number, update.short())),
        [first, .., last] => {
            let all = updates.iter().map(Update::short).join(", ");
            let label = format!("{} updates", updates.len());
            (label, format!("Updates {} to {} are {all}.", first.number, last.number))
        }
    }
}
