//! Viewstamped Replication: text for lanes, arrows and the inspector.

use itertools::Itertools;
use lightcone_building_blocks::one_log;
use lightcone_building_blocks::replicated::{ApplyResult, Index, command_text};
use lightcone_building_blocks::words::{JoinOr, TextOr};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::{MsgView, View, Weight};

use super::messages::{Body, Held, Msg};
use super::{Stable, State, Status, Vr};
use crate::drawn;
use crate::named;

const SHOWN: u64 = 20;

pub(super) fn status(state: &State) -> lightcone_sim::protocol::Status {
    let State::Replica(replica) = state else {
        return lightcone_sim::protocol::Status { role: "client", weight: Weight::Thin, epoch: None };
    };
    let (role, weight) = match replica.status {
        Status::Normal if replica.is_primary() => ("primary", Weight::Thick),
        Status::Normal => ("backup", Weight::Thin),
        Status::ViewChange { .. } => ("view change", Weight::Dashed),
        Status::Recovering(_) => ("recovering", Weight::Dashed),
    };
    // A recovering replica does not know the view.
    let epoch = (!matches!(replica.status, Status::Recovering(_))).then_some(replica.view);
    lightcone_sim::protocol::Status { role, weight, epoch }
}

fn names<'a>(nodes: impl Iterator<Item = &'a NodeId>) -> String {
    nodes.join_or(" ", "–")
}

pub(super) fn view(state: &State, stable: &Stable) -> View {
    let replica = match state {
        State::Replica(replica) => replica,
        State::Client(client) => {
            let request = client.request.as_ref().map(|request| &request.op).text_or("–");
            return View::default()
                .durable("request-number", stable.serial)
                .field("request", request)
                .field("asks", client.calls.server())
                .field("waiting", client.calls.waiting());
        }
    };
    let view = View::default()
        .field("view-number", replica.view)
        .field("op-number", replica.log.last_index())
        .field("commit-number", replica.commit);
    let view = match &replica.status {
        Status::Normal if replica.is_primary() => {
            let mut prepared = replica.prepared.iter().map(|(node, op)| format!("{node}:{op}"));
            view.field("prepared", prepared.join(" "))
        }
        Status::Normal => view,
        Status::ViewChange { started, held, .. } => view
            .field("last normal view", replica.last_normal)
            .field("want the new view", names(started.iter()))
            .field("logs", names(held.keys())),
        Status::Recovering(recovering) => view.field("responses", names(recovering.responses.keys())),
    };
    let before = replica.log.last_index().0.saturating_sub(SHOWN);
    let log = one_log::items(&replica.log, replica.commit, before, SHOWN);
    View { log, log_before: before, ..view.field("state machine", one_log::values(&replica.machine)) }
}

pub(super) fn pictures(vr: &Vr, state: Option<&State>) -> Vec<Picture> {
    let Some(State::Replica(replica)) = state else { return Vec::new() };
    let leads = replica.status == Status::Normal && replica.is_primary();
    let entry = drawn::counted(replica.commit, replica.log.last_index()).filter(|_| leads);
    let logs = replica.prepared.values().copied().chain([replica.log.last_index()]);
    let copies =
        entry.map(|entry| drawn::copies(entry, replica.commit, logs, vr.servers).of_epoch(replica.view));
    copies.into_iter().chain([drawn::store(&replica.machine)]).collect_vec()
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let (kind, label, sentence, epoch) = match msg {
        Msg::Request(request) => {
            let sentence =
                format!("{}'s request {}: {}.", request.client, request.serial, named::call(&request.op));
            ("Request", request.op.short(), sentence, None)
        }
        Msg::Reply { view, serial, outcome: ApplyResult::Done(ret) } => {
            ("Reply", ret.to_string(), format!("Request {serial}: {ret}."), Some(*view))
        }
        Msg::Reply { view, serial, outcome: ApplyResult::Stale { latest } } => {
            let sentence = format!("Request {serial} is too old: {latest} were executed.");
            ("Reply", "stale".to_owned(), sentence, Some(*view))
        }
        Msg::Replica { body, .. } => between_replicas(body),
    };
    let routine = kind == "Commit";
    MsgView { kind, label, sentence, epoch, routine }
}

/// A message's type, label, sentence and view.
type MessageText = (&'static str, String, String, Option<u64>);

fn between_replicas(body: &Body) -> MessageText {
    match body {
        Body::Prepare { view, op, entry, commit } => {
            let text = command_text(&entry.command);
            let sentence =
                format!("Operation {op} of view {view} is {text}. All up to {commit} is committed.");
            ("Prepare", format!("{op}: {text}"), sentence, Some(*view))
        }
        Body::PrepareOk { view, op } => {
            ("PrepareOk", format!("ok {op}"), format!("I have all operations up to {op}."), Some(*view))
        }
        Body::Commit { view, commit } => {
            let sentence = format!("I am the primary of view {view}. All up to {commit} is committed.");
            ("Commit", format!("commit {commit}"), sentence, Some(*view))
        }
        Body::GetState { view, after } => {
            let sentence = format!("I lack what comes after operation {after} in view {view}.");
            ("GetState", format!("after {after}?"), sentence, Some(*view))
        }
        Body::NewState { view, after, entries, .. } => {
            let sentence = format!("After operation {after} come these {}.", entries.len());
            ("NewState", format!("{} more", entries.len()), sentence, Some(*view))
        }
        _ => change_or_recovery(body),
    }
}

fn change_or_recovery(body: &Body) -> MessageText {
    match body {
        Body::StartViewChange { view } => {
            let sentence = format!("I suspect the primary, and want view {view}.");
            ("StartViewChange", format!("view {view}?"), sentence, Some(*view))
        }
        Body::DoViewChange { view, held } => {
            let Held { log, last_normal, .. } = held;
            let ops = log.last_index();
            let sentence = format!(
                "For view {view}: I have {}, and last served in view {last_normal}.",
                operations(ops)
            );
            let meaning = if ops == Index(0) { "empty log" } else { "log length" };
            ("DoViewChange", format!("{ops} of view {last_normal} ({meaning})"), sentence, Some(*view))
        }
        Body::StartView { view, log, .. } => {
            let sentence = format!("View {view} begins, with {}.", operations(log.last_index()));
            ("StartView", format!("view {view}"), sentence, Some(*view))
        }
        Body::AskRestarts { .. } => {
            let sentence = "I have lost my memory. How often has that happened, as far as you know?";
            ("AskRestarts", "how often? (restart count)".to_owned(), sentence.to_owned(), None)
        }
        Body::KnownRestarts { .. } => (
            "KnownRestarts",
            "known restarts".to_owned(),
            "These are the restart counts that I know.".to_owned(),
            None,
        ),
        Body::Recovery { .. } => {
            let sentence = "I have lost my memory. What is the view, and what is its log?";
            ("Recovery", "recover?".to_owned(), sentence.to_owned(), None)
        }
        Body::RecoveryResponse { view, state, .. } => {
            let (label, sentence) = match state {
                Some((log, _)) => {
                    let ops = operations(log.last_index());
                    (format!("view {view}, log"), format!("I am the primary of view {view}, and have {ops}."))
                }
                None => (format!("view {view}"), format!("I am a backup in view {view}.")),
            };
            ("RecoveryResponse", label, sentence, Some(*view))
        }
        _ => ("Message", String::new(), String::new(), None),
    }
}

pub(super) fn operations(count: Index) -> String {
    format!("{count} operation{}", if count == Index(1) { "" } else { "s" })
}
