//! CORFU: text for lanes, arrows and the inspector.

use itertools::Itertools;
use lightcone_building_blocks::replicated::{Command, Index, command_text};
use lightcone_building_blocks::words::{JoinOr, TextOr, servers};
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::{LogItem, LogView, MsgView, Status, View, Weight};

use super::messages::{Msg, Projection};
use super::{Client, Phase, Stable, State};
use crate::drawn;

const SHOWN: u64 = 20;

/// The number of positions to draw, counted from the end of the log.
const POSITIONS_SHOWN: u64 = 4;

pub(super) fn text(command: &Command) -> String {
    if *command == Command::NoOp { "junk".to_owned() } else { command_text(command) }
}

pub(super) fn status(state: &State, stable: &Stable) -> Status {
    let (role, weight, epoch) = match state {
        State::Client(client) => ("client", Weight::Thin, client.projection.epoch),
        State::Server(server) if server.next.is_some() => ("sequencer", Weight::Thick, stable.epoch),
        State::Server(server) if server.is_auxiliary => ("auxiliary", Weight::Dashed, stable.epoch),
        State::Server(_) if stable.entries.is_empty() => ("server", Weight::Thin, stable.epoch),
        State::Server(_) => ("storage", Weight::Thin, stable.epoch),
    };
    Status { role, weight, epoch: Some(epoch) }
}

pub(super) fn view(state: &State, stable: &Stable) -> View {
    let server = match state {
        State::Client(client) => return client_view(client, stable),
        State::Server(server) => server,
    };
    let last = stable.entries.get_max().map_or(0, |(position, _)| position.0);
    let before = last.saturating_sub(SHOWN);
    let view = View::default().durable("sealed with epoch", stable.epoch).durable("last entry", last);
    let view = match server.next {
        Some(next) => view.field("last position handed out", next),
        None => view,
    };
    let view = match &stable.projection {
        Some(kept) => view.durable("projection", projection(kept)),
        None => view,
    };
    View { log: log(stable, before, SHOWN).items, log_before: before, ..view }
}

fn client_view(client: &Client, stable: &Stable) -> View {
    let phase = match &client.phase {
        Phase::Idle => "–".to_owned(),
        Phase::Position => "a position".to_owned(),
        Phase::Write { position, fills: true, .. } => format!("position {position} to be filled"),
        Phase::Write { position, .. } => format!("position {position} to be written"),
        Phase::Play => format!("the entry at position {}", client.played.last_index().next()),
        Phase::Ask { .. } | Phase::Confirm => "a newer projection".to_owned(),
        Phase::Seal { epoch, .. } => format!("servers to be sealed with epoch {epoch}"),
        Phase::Propose(new, _) => format!("projection {} to be kept", new.epoch),
    };
    let values = client.machine.values().map(|(key, value)| format!("{key}={value}")).join_or(" ", "–");
    let request = client.request.as_ref().map(|request| &request.op).text_or("–");
    View::default()
        .durable("serial", stable.serial)
        .field("request", request)
        .field("waits for", phase)
        .field("projection", projection(&client.projection))
        .field("played up to", client.played.last_index())
        .field("store", values)
}

/// `sequencer A, storage B and C`.
pub(super) fn roles(projection: &Projection) -> String {
    format!("sequencer {}, storage {}", projection.sequencer, servers(&projection.storage))
}

fn projection(projection: &Projection) -> String {
    format!("{}: {projection}", projection.epoch)
}

/// Returns a range of a server's entries, skipping holes.
pub(super) fn log(stable: &Stable, before: u64, count: u64) -> LogView {
    let length = stable.entries.get_max().map_or(0, |(position, _)| position.0);
    let entries = stable.entries.iter_from(&Index(before.saturating_add(1)));
    let last = Index(before.saturating_add(count));
    let item = |(position, command): (&Index, &Command)| LogItem {
        index: position.0,
        epoch: None,
        text: text(command),
        committed: true,
    };
    LogView {
        items: entries.take_while(|(position, _)| **position <= last).map(item).collect_vec(),
        length,
        shared: None,
    }
}

pub(super) fn pictures(state: Option<&State>, stable: &Stable) -> Vec<Picture> {
    let epoch = |epoch| Picture::value("epoch", Item::new(format!("epoch {epoch}"))).of_epoch(epoch);
    let counter = match state {
        Some(State::Client(client)) => {
            return vec![epoch(client.projection.epoch), drawn::store(&client.machine)];
        }
        Some(State::Server(server)) => server.next,
        None => None,
    };
    let mut pictures = Vec::from_iter(counter.map(|last| Picture::value("counter", Item::new(last))));
    if let Some((last, _)) = stable.entries.get_max() {
        let position = |position| match stable.entries.get(&Index(position)) {
            Some(command) => Item::new(format!("{position}: {}", text(command))),
            None => Item::new(format!("{position}: hole")).standing(Standing::Tentative),
        };
        pictures.push(Picture::set(
            "positions",
            (last.0.saturating_sub(POSITIONS_SHOWN) + 1..=last.0).map(position),
        ));
    }
    // Omit the epoch for a crashed node: it may be a client, whose disk stores no epoch.
    pictures.extend(state.map(|_| epoch(stable.epoch)));
    pictures
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let (kind, label, sentence, epoch) = match msg {
        Msg::Next { epoch, takes: true, .. } => {
            ("Next", "next?".to_owned(), "Which position is free?".to_owned(), Some(*epoch))
        }
        Msg::Next { epoch, .. } | Msg::Tail { epoch, .. } => {
            ("Next", "last?".to_owned(), "Which position was handed out last?".to_owned(), Some(*epoch))
        }
        Msg::Position { epoch, position } | Msg::TailIs { epoch, position, .. } => {
            ("Position", format!("position {position}"), format!("Position {position}."), Some(*epoch))
        }
        Msg::Write { epoch, position, command } => {
            let command = text(command);
            let sentence = format!("Write {command} at position {position}.");
            ("Write", format!("{position}: {command}"), sentence, Some(*epoch))
        }
        Msg::Written { epoch, position, command } => {
            let sentence = format!("At position {position} is {}.", text(command));
            ("Written", format!("ok {position}"), sentence, Some(*epoch))
        }
        Msg::Read { epoch, position } => {
            let sentence = format!("What is at position {position}, and after it?");
            ("Read", format!("read {position}?"), sentence, Some(*epoch))
        }
        Msg::Entries { epoch, position, commands } => {
            let listed = commands.iter().map(text).join(", ");
            let (label, sentence) = if commands.is_empty() {
                ("nothing".to_owned(), format!("Nothing is at position {position}."))
            } else {
                (listed.clone(), format!("From position {position} on: {listed}."))
            };
            ("Entries", label, sentence, Some(*epoch))
        }
        // Saved moves name every refusal by the label's first word, so it must stay `sealed`.
        Msg::Refused { epoch, sealed } if epoch >= sealed => {
            let sentence = format!("I have no counter for epoch {epoch}, so I hand out no position.");
            ("Refused", "sealed or no counter".to_owned(), sentence, Some(*sealed))
        }
        Msg::Refused { epoch, sealed } => {
            let sentence = format!("I take nothing of epoch {epoch}. I was sealed with epoch {sealed}.");
            ("Refused", "sealed".to_owned(), sentence, Some(*sealed))
        }
        Msg::Which => ("Which", "projection?".to_owned(), "Which projection do you keep?".to_owned(), None),
        Msg::Kept(Some(kept)) => {
            let sentence = format!("I keep projection {}.", projection(kept));
            ("Kept", format!("projection {}", kept.epoch), sentence, Some(kept.epoch))
        }
        Msg::Kept(None) => ("Kept", "none".to_owned(), "I keep no projection.".to_owned(), None),
        Msg::Seal(epoch) => {
            let sentence = format!("From now on, take nothing of epochs before {epoch}.");
            ("Seal", format!("seal {epoch} (new epoch)"), sentence, Some(*epoch))
        }
        Msg::Sealed { epoch, last } => {
            let sentence = format!("I am sealed with epoch {epoch}. My last entry is at position {last}.");
            ("Sealed", format!("last {last}"), sentence, Some(*epoch))
        }
        Msg::Propose { projection: new, before } => {
            let sentence =
                format!("Keep projection {}, if you still have projection {before}.", projection(new));
            ("Propose", format!("projection {}?", new.epoch), sentence, Some(new.epoch))
        }
    };
    MsgView { kind, label, sentence, epoch, routine: false }
}
