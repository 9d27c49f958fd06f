//! Zab: text for lanes, arrows and the inspector.

use itertools::Itertools;
use lightcone_building_blocks::one_log;
use lightcone_building_blocks::replicated::{ApplyResult, Index, command_text};
use lightcone_building_blocks::words::JoinOr;
use lightcone_sim::NodeId;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::{LogView, MsgView, SharedUpTo, Status, View, Weight};

use super::leader::{LeaderState, Phase};
use super::messages::{Answer, Held, Msg};
use super::{Role, Server, Stable, State, Zab, client};
use crate::drawn;

const SHOWN: u64 = 20;

pub(super) fn status(state: &State, stable: &Stable) -> Status {
    let State::Server(server) = state else {
        return Status { role: "client", weight: Weight::Thin, epoch: None };
    };
    let (role, weight) = match &server.role {
        Role::Looking => ("looking", Weight::Thin),
        Role::Following { is_synced: false, .. } => ("joining", Weight::Thin),
        Role::Following { .. } => ("follower", Weight::Thin),
        Role::Leading(LeaderState { phase: Phase::Discovery, .. }) => ("discovery", Weight::Dashed),
        Role::Leading(LeaderState { phase: Phase::Synchronisation, .. }) => {
            ("synchronisation", Weight::Dashed)
        }
        Role::Leading(_) => ("leader", Weight::Thick),
    };
    Status { role, weight, epoch: Some(stable.accepted) }
}

fn names<'a>(nodes: impl Iterator<Item = &'a NodeId>) -> String {
    nodes.join_or(" ", "–")
}

pub(super) fn view(state: &State, stable: &Stable) -> View {
    match state {
        State::Server(server) => server_view(server, stable),
        State::Client(client) => {
            let request = client.asked.as_ref().map_or_else(|| "–".to_owned(), |(_, ask)| client::text(ask));
            View::default()
                .durable("number", stable.serial)
                .field("request", request)
                .field("connected to", client.calls.server())
                .field("has seen", client.seen)
                .field("waiting", client.calls.waiting())
        }
    }
}

fn server_view(server: &Server, stable: &Stable) -> View {
    let view = View::default()
        .durable("promised epoch", stable.promised)
        .durable("accepted epoch", stable.accepted)
        .field("delivered", server.delivered);
    let view = match &server.role {
        Role::Looking => view.field("leader", "–"),
        Role::Following { leader, .. } => view.field("leader", leader),
        Role::Leading(leading) if leading.phase == Phase::Discovery => view
            .field("followers", names(leading.promised.keys()))
            .field("histories", names(leading.held.keys())),
        Role::Leading(leading) => {
            let mut accepted = leading.accepted.iter().map(|(node, upto)| format!("{node}:{upto}"));
            view.field("accepted", accepted.join(" "))
        }
    };
    let before = stable.history.last_index().0.saturating_sub(SHOWN);
    let log = one_log::items(&stable.history, server.delivered, before, SHOWN);
    View { log, log_before: before, ..view.field("state machine", one_log::values(&server.machine)) }
}

/// Returns up to `count` entries after index `before`. The history is on disk, so it also shows while the server is
/// down.
pub(super) fn log(state: Option<&State>, stable: &Stable, before: u64, count: u64) -> LogView {
    let delivered = match state {
        Some(State::Server(server)) => server.delivered,
        _ => Index(0),
    };
    let shared = Some(SharedUpTo { committed: delivered.0, applied: delivered.0 });
    let items = one_log::items(&stable.history, delivered, before, count);
    LogView { items, length: stable.history.last_index().0, shared }
}

/// A message's type, label, sentence and epoch.
type MessageText = (&'static str, String, String, Option<u64>);

pub(super) fn pictures(zab: &Zab, state: Option<&State>, stable: &Stable) -> Vec<Picture> {
    let Some(State::Server(server)) = state else { return Vec::new() };
    let mut pictures = vec![drawn::store(&server.machine)];
    if let Role::Leading(leading @ LeaderState { phase: Phase::Broadcast, .. }) = &server.role
        && let Some(entry) = drawn::counted(server.delivered, stable.history.last_index())
    {
        pictures.push(
            drawn::copies(entry, server.delivered, leading.accepted.values().copied(), zab.servers)
                .of_epoch(leading.epoch),
        );
    }
    pictures
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let (kind, label, sentence, epoch) = match msg {
        Msg::Request { ask, .. } => {
            let label = client::text(ask);
            ("Request", label.clone(), format!("Do this for me: {label}."), None)
        }
        Msg::Reply { answer, .. } => reply(answer),
        Msg::Forward(request) => {
            let text = request.op.short();
            ("Forward", text.clone(), format!("{} wants this written: {text}.", request.client), None)
        }
        Msg::Sync(syncing) => {
            let sentence = format!("{} wants to see all that is committed. How far is that?", syncing.client);
            ("Sync", "sync".to_owned(), sentence, None)
        }
        Msg::Synced { syncing, upto } => {
            let sentence = format!("Deliver all up to number {upto}, and then answer {}.", syncing.client);
            ("Synced", format!("up to {upto}"), sentence, None)
        }
        _ => between_servers(msg),
    };
    let routine = matches!(msg, Msg::Ping { .. } | Msg::Pong { .. });
    MsgView { kind, label, sentence, epoch, routine }
}

fn reply(answer: &Answer) -> MessageText {
    let (label, sentence) = match answer {
        Answer::Done(ApplyResult::Done(ret)) => (ret.to_string(), format!("{ret}.")),
        Answer::Done(ApplyResult::Stale { latest }) => {
            ("stale".to_owned(), format!("Too old: {latest} were executed."))
        }
        Answer::Elsewhere => ("not here".to_owned(), "I cannot help: ask another server.".to_owned()),
    };
    ("Reply", label, sentence, None)
}

fn size(length: Index) -> String {
    match length.0 {
        0 => "empty".to_owned(),
        1 => "1 entry".to_owned(),
        count => format!("{count} entries"),
    }
}

fn between_servers(msg: &Msg) -> MessageText {
    match msg {
        Msg::Lead => {
            ("Lead", "I can lead".to_owned(), "I hear no leader. I am ready to lead.".to_owned(), None)
        }
        Msg::CEpoch { promised } => {
            let sentence = format!("I follow you. The last epoch that I have promised is {promised}.");
            ("CEpoch", format!("epoch {promised}"), sentence, None)
        }
        Msg::NewEpoch { epoch } => {
            let sentence = format!("Promise epoch {epoch}. What is your history?");
            ("NewEpoch", format!("epoch {epoch}?"), sentence, Some(*epoch))
        }
        Msg::AckEpoch { epoch, held: Held { accepted, history } } => {
            let length = history.last_index();
            let sentence = format!(
                "I promise epoch {epoch}. My history has length {length}, accepted in epoch {accepted}."
            );
            // Saved moves name this message by the label's first word, so that must stay the length.
            let meaning = if length.0 == 0 { "empty history" } else { "history length" };
            ("AckEpoch", format!("{length} of epoch {accepted} ({meaning})"), sentence, Some(*epoch))
        }
        Msg::NewLeader { epoch, history } => {
            let length = history.last_index();
            let sentence = format!("Epoch {epoch} begins with this history, of length {length}.");
            ("NewLeader", format!("history ({})", size(length)), sentence, Some(*epoch))
        }
        Msg::AckLeader { epoch, upto } => {
            let sentence = format!("I have accepted the history of epoch {epoch}, of length {upto}.");
            ("AckLeader", format!("ok to epoch {epoch}"), sentence, Some(*epoch))
        }
        Msg::Propose { epoch, index, entry } => {
            let text = command_text(&entry.command);
            let sentence = format!("Accept {text} as number {index}, in epoch {epoch}.");
            ("Propose", format!("{index}: {text}"), sentence, Some(*epoch))
        }
        Msg::Ack { epoch, upto } => {
            ("Ack", format!("ok {upto}"), format!("I have accepted all up to {upto}."), Some(*epoch))
        }
        Msg::Commit { epoch, upto } => {
            ("Commit", format!("commit {upto}"), format!("Deliver all up to {upto}."), Some(*epoch))
        }
        Msg::Ping { epoch, upto } => {
            let sentence = format!("I lead epoch {epoch}. Deliver all up to {upto}.");
            ("Ping", "ping".to_owned(), sentence, Some(*epoch))
        }
        Msg::Pong { epoch, upto } => (
            "Pong",
            "pong".to_owned(),
            format!("I am here, and have accepted all up to {upto}."),
            Some(*epoch),
        ),
        _ => ("Message", String::new(), String::new(), None),
    }
}
