//! PBFT: text for lanes, arrows and the inspector.

use itertools::Itertools;
use lightcone_building_blocks::digest::Digest;
use lightcone_building_blocks::replicated::{ApplyResult, Index, command_text as text};
use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::protocol::pictures::{Form, Item, Picture, Standing};
use lightcone_sim::protocol::{LogItem, LogView, MsgView, SharedUpTo, Status, View, Weight};

use super::messages::Msg;
use super::replica::votes;
use super::{Pbft, Proposal, Replica, Stable, State};
use crate::drawn;
use crate::named;

const SHOWN: u64 = 20;

pub(super) fn status(pbft: &Pbft, state: &State, stable: &Stable) -> Status {
    let (role, weight) = match state {
        State::Client(_) => return Status { role: "client", weight: Weight::Thin, epoch: None },
        State::Replica(_) if stable.is_changing => ("view change", Weight::Dashed),
        State::Replica(replica) if pbft.primary(stable.view) == replica.me => ("primary", Weight::Thick),
        State::Replica(_) => ("backup", Weight::Thin),
    };
    Status { role, weight, epoch: Some(stable.view + 1) }
}

pub(super) fn view(state: &State, stable: &Stable) -> View {
    match state {
        State::Replica(replica) => replica_view(replica, stable),
        State::Client(client) => {
            let replies =
                client.replies.iter().map(|(node, (_, outcome))| format!("{node}: {}", answer(outcome)));
            View::default()
                .durable("serial", stable.serial)
                .field("request", client.request.as_ref().map(|request| &request.op).text_or("–"))
                .field("replies", or_dash(join(replies)))
        }
    }
}

fn replica_view(replica: &Replica, stable: &Stable) -> View {
    let open = |proposals: &TreeMap<Index, Proposal>| {
        let open = proposals.iter().filter(|(n, _)| **n > stable.executed.last_index());
        or_dash(join(open.map(|(n, proposal)| format!("{n}: {}", text(&proposal.command)))))
    };
    let values = replica.machine.values().take(SHOWN as usize).map(|(key, value)| format!("{key}={value}"));
    let before = stable.executed.last_index().0.saturating_sub(SHOWN);
    let view = View::default()
        .durable("view", stable.view)
        .durable("pre-prepared", open(&stable.accepted))
        .durable("prepared", open(&stable.prepared))
        .durable("stable checkpoint", stable.checkpoint)
        .field("waits for", or_dash(join(replica.waiting.values().map(|request| request.op.short()))))
        .field("state machine", or_dash(join(values)));
    View { log: log(stable, before, SHOWN).items, log_before: before, ..view }
}

fn join(mut parts: impl Iterator<Item = String>) -> Option<String> {
    Some(parts.join(", ")).filter(|text| !text.is_empty())
}

fn or_dash(text: Option<String>) -> String {
    text.unwrap_or_else(|| "–".to_owned())
}

pub(super) fn log(stable: &Stable, before: u64, count: u64) -> LogView {
    let length = stable.executed.last_index().0;
    let item = |index| {
        let entry = stable.executed.get(Index(index))?;
        Some(LogItem { index, epoch: None, text: text(&entry.command), committed: true })
    };
    let items = (before + 1..=length.min(before.saturating_add(count))).filter_map(item).collect_vec();
    LogView { items, length, shared: Some(SharedUpTo { committed: length, applied: length }) }
}

fn short(digest: Digest) -> String {
    format!("{:04x}", digest.0 >> 48)
}

fn answer(outcome: &ApplyResult) -> String {
    match outcome {
        ApplyResult::Done(ret) => ret.to_string(),
        ApplyResult::Stale { .. } => "stale".to_owned(),
    }
}

pub(super) fn pictures(pbft: &Pbft, state: Option<&State>, stable: &Stable) -> Vec<Picture> {
    let servers = usize::from(pbft.servers);
    if let Some(State::Client(client)) = state {
        let same = |outcome| client.replies.values().filter(|(_, other)| other == outcome).count();
        let most = client.replies.values().map(|(_, outcome)| same(outcome)).max();
        return most
            .map(|have| Picture::count("replies", have, pbft.replies_needed(), servers))
            .into_iter()
            .collect_vec();
    }
    let open = || stable.accepted.iter().filter(|(n, _)| **n > stable.executed.last_index());
    let is_prepared = |n, proposal| stable.prepared.get(n) == Some(proposal);
    let phases = open().take(drawn::ITEMS_SHOWN).map(|(n, proposal)| {
        let phase = if is_prepared(n, proposal) { "prepared" } else { "pre-prepared" };
        Item::new(format!("{n}: {}", text(&proposal.command))).version(phase).standing(Standing::Tentative)
    });
    let mut pictures = vec![Picture::set("phase", phases).of_epoch(stable.view + 1)];
    let Some(State::Replica(replica)) = state else { return pictures };
    if let Some((&n, proposal)) = open().next().or(stable.accepted.get_max().map(|(n, last)| (n, last))) {
        let count = |name, have| {
            let settled = drawn::settled("no.", n, stable.executed.last_index());
            Picture::count(name, have, pbft.quorum(), servers).of_epoch(proposal.view + 1).settled(settled)
        };
        let what = (proposal.view, proposal.digest);
        // The primary's pre-prepare counts as its prepare.
        let backups = votes(&replica.prepares, n, what).filter(|&node| node != pbft.primary(proposal.view));
        pictures.push(count("prepares", 1 + backups.count()));
        pictures.push(count("commits", votes(&replica.commits, n, what).count()));
    }
    if let Some((n, proposal)) = open().next() {
        let phase = if is_prepared(n, proposal) { "commit" } else { "prepare" };
        pictures.push(Picture::new("phases", Form::Span(phase.to_owned())).of_epoch(proposal.view + 1));
    }
    pictures.push(drawn::store(&replica.machine));
    pictures
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let (kind, label, sentence, view) = match msg {
        Msg::Request(request) => {
            let sentence =
                format!("{}'s request {}: {}.", request.client, request.serial, named::call(&request.op));
            ("Request", request.op.short(), sentence, None)
        }
        Msg::PrePrepare { view, n, command, .. } => {
            let command = text(command);
            let sentence = format!("In view {view}, {command} has number {n}.");
            ("PrePrepare", format!("{n}: {command}"), sentence, Some(*view))
        }
        Msg::Prepare { view, n, digest } => {
            let sentence = format!(
                "In view {view}, the primary has told me that number {n} is the request with digest {}.",
                short(*digest)
            );
            ("Prepare", format!("prepare {n}"), sentence, Some(*view))
        }
        Msg::Commit { view, n, digest } => {
            let sentence = format!(
                "In view {view}, a quorum was told that number {n} is the request with digest {}.",
                short(*digest)
            );
            ("Commit", format!("commit {n}"), sentence, Some(*view))
        }
        Msg::Reply { view, serial, outcome } => {
            let label = answer(outcome);
            let sentence = format!("Request {serial} is executed: {label}.");
            ("Reply", label, sentence, Some(*view))
        }
        Msg::Checkpoint { n, digest } => {
            let sentence =
                format!("I have executed everything up to {n}, and my state has digest {}.", short(*digest));
            ("Checkpoint", format!("checkpoint {n}"), sentence, None)
        }
        Msg::ViewChange(change) => {
            let prepared =
                change.prepared.iter().map(|(n, proposal)| format!("{n}: {}", text(&proposal.command)));
            let prepared = join(prepared).map_or("I have prepared nothing.".to_owned(), |prepared| {
                format!("I have prepared {prepared}.")
            });
            let sentence = format!("I want view {}. {prepared}", change.view);
            ("ViewChange", format!("view {}?", change.view), sentence, Some(change.view))
        }
        Msg::NewView(new) => {
            let commands = join(new.commands.iter().map(|(n, command)| format!("{n}: {}", text(command))));
            let commands = commands.map_or("No number is taken over.".to_owned(), |commands| {
                format!("These numbers are taken over: {commands}.")
            });
            let sentence = format!("View {} begins. {} want it. {commands}", new.view, new.proofs.len());
            ("NewView", format!("new view {}!", new.view), sentence, Some(new.view))
        }
        Msg::Status { view, executed } => {
            let sentence = format!(
                "I am in view {view}, and have executed up to number {executed}. Resend what I lack."
            );
            ("Status", format!("more after {executed}?"), sentence, Some(*view))
        }
        Msg::Executed { n, commands } => {
            let commands = or_dash(join(commands.iter().map(text)));
            (
                "Executed",
                format!("done {n}"),
                format!("From number {n} on, I have executed {commands}."),
                None,
            )
        }
    };
    MsgView { kind, label, sentence, epoch: view.map(|view| view + 1), routine: false }
}
