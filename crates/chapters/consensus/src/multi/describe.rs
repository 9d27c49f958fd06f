//! Multi-Paxos: text for lanes, arrows and the inspector.

use itertools::Itertools;
use lightcone_building_blocks::replicated::{ApplyResult, Index, command_text as text, command_words};
use lightcone_building_blocks::words::{JoinOr, TextOr};
use lightcone_sim::protocol::pictures::{Item, Legend, Picture, Standing};
use lightcone_sim::protocol::{LogItem, LogView, MsgView, SharedUpTo, Status, View, Weight};

use super::leader::Role;
use super::messages::{Answer, Msg, Promise};
use super::{Multi, Server, Stable, State};
use crate::drawn;
use crate::named;

const SHOWN: usize = 20;

pub(super) fn status(multi: &Multi, state: &State, stable: &Stable) -> Status {
    let State::Server(server) = state else {
        return Status { role: "client", weight: Weight::Thin, epoch: None };
    };
    let (role, weight) = match server.role {
        Role::Follower { .. } => ("follower", Weight::Thin),
        Role::Preparing { .. } => ("preparing", Weight::Dashed),
        Role::Leader { .. } => ("leader", Weight::Thick),
    };
    Status { role, weight, epoch: stable.promised.map(|ballot| multi.number(ballot)) }
}

pub(super) fn view(state: &State, stable: &Stable) -> View {
    match state {
        State::Server(server) => server_view(server, stable),
        State::Client(client) => View::default()
            .durable("serial", stable.serial)
            .field("request", client.request.as_ref().map(|request| &request.op).text_or("–"))
            .field("asks", client.calls.server())
            .field("waiting", client.calls.waiting()),
    }
}

fn server_view(server: &Server, stable: &Stable) -> View {
    let accepted = stable.accepted.iter().take(SHOWN);
    let accepted =
        accepted.map(|(slot, proposal)| format!("{slot}: {} ({})", text(&proposal.command), proposal.ballot));
    let view = View::default()
        .durable("promised", stable.promised.text_or("–"))
        .durable("accepted", accepted.join_or(", ", "–"));
    let view = match &server.role {
        Role::Follower { leader } => view.field("leader", leader.text_or("–")),
        Role::Preparing { promises, .. } => view.field("promises", promises.keys().join(" ")),
        Role::Leader { pending, .. } => view.field("proposed", pending.keys().join_or(" ", "–")),
    };
    let values = server.machine.values().take(SHOWN).map(|(key, value)| format!("{key}={value}"));
    let before = stable.chosen.last_index().0.saturating_sub(SHOWN as u64);
    let view = view.field("state machine", values.join_or(" ", "–"));
    View { log: items(stable, before, SHOWN as u64), log_before: before, ..view }
}

pub fn log(stable: &Stable, before: u64, count: u64) -> LogView {
    let length = stable.chosen.last_index().0;
    let shared = Some(SharedUpTo { committed: length, applied: length });
    LogView { items: items(stable, before, count), length, shared }
}

fn items(stable: &Stable, before: u64, count: u64) -> Vec<LogItem> {
    let last = stable.chosen.last_index().0.min(before.saturating_add(count));
    let item = |index| {
        let entry = stable.chosen.get(Index(index))?;
        Some(LogItem { index, epoch: None, text: text(&entry.command), committed: true })
    };
    (before + 1..=last).filter_map(item).collect_vec()
}

fn promise_text(promise: &Promise) -> String {
    let accepted = promise.accepted.iter().map(|(slot, proposal)| {
        format!(
            "in slot {slot} I have accepted {} of ballot {}",
            command_words(&proposal.command),
            proposal.ballot
        )
    });
    let chosen = (!promise.chosen.is_empty())
        .then(|| format!("you lack {} commands that are chosen", promise.chosen.len()));
    chosen.into_iter().chain(accepted).join_or("; ", "I have accepted nothing that you lack")
}

pub(super) const LEGEND: Legend = Legend {
    others: &[
        ("log", "The server knows that these commands are chosen, one for each slot."),
        (
            "accepted",
            "The server has accepted these commands, and does not know yet whether they are chosen.",
        ),
        ("promised", "The server rejects every ballot below this one."),
        ("promises", "So many servers have promised this server's ballot."),
        (
            "accepts",
            "The leader knows that so many servers have accepted its first open slot, or else its last.",
        ),
        ("store", "The chosen commands have produced these keys and values."),
        ("leader", "The follower takes this server for the leader."),
        ("proposed", "The leader waits for a quorum in these slots."),
        ("state machine", "The store is written as one line of text."),
        ("serial", "The client's latest request has this number."),
        ("request", "The client waits for the answer to this request."),
        ("asks", "The client sends its requests to this server."),
        ("waiting", "So many calls are queued at the client."),
    ],
    refusals: &["no"],
    ..Legend::EMPTY
};

pub(super) fn pictures(multi: &Multi, state: Option<&State>, stable: &Stable) -> Vec<Picture> {
    if let Some(State::Client(_)) = state {
        return Vec::new();
    }
    let open = stable.accepted.iter().filter(|(slot, _)| **slot > stable.chosen.last_index()).take(SHOWN);
    let open = open.map(|(slot, proposal)| {
        let item = Item::new(format!("{slot}: {}", text(&proposal.command)));
        item.version(proposal.ballot).standing(Standing::Tentative)
    });
    let mut pictures = vec![Picture::set("accepted", open)];
    pictures.extend(
        stable
            .promised
            .map(|ballot| Picture::value("promised", Item::new(ballot)).of_epoch(multi.number(ballot))),
    );
    let Some(State::Server(server)) = state else { return pictures };
    let count = |name, have, need, ballot| {
        Picture::count(name, have, need, multi.servers).of_epoch(multi.number(ballot))
    };
    match &server.role {
        // Draw no count for a grid: its quorums depend on which servers answered.
        _ if multi.params.grid > 0 => {}
        Role::Preparing { ballot, promises, .. } => {
            pictures.push(count("promises", promises.len(), multi.prepare_quorum(), *ballot));
        }
        Role::Leader { ballot, pending, inherited, .. } => {
            // Show how many servers have accepted the first pending slot. If none is pending but this leader has got a
            // slot chosen, show a full quorum.
            let chosen = (stable.chosen.last_index() > *inherited).then(|| multi.accept_quorum());
            let have = pending.values().next().map(|slot| slot.accepted.len()).or(chosen);
            let settled = pending.is_empty().then(|| format!("slot {}", stable.chosen.last_index()));
            pictures.extend(
                have.map(|have| count("accepts", have, multi.accept_quorum(), *ballot).settled(settled)),
            );
        }
        Role::Follower { .. } => {}
    }
    pictures.push(drawn::store(&server.machine));
    pictures
}

pub(super) fn message(multi: &Multi, msg: &Msg) -> MsgView {
    let (kind, label, sentence, ballot) = match msg {
        Msg::Request(request) => (
            "Request",
            request.op.short(),
            format!("{}'s request {}: {}.", request.client, request.serial, named::call(&request.op)),
            None,
        ),
        Msg::Reply(reply) => {
            let (label, sentence) = answer(&reply.answer);
            ("Reply", label, format!("Request {}: {sentence}", reply.serial), None)
        }
        Msg::Prepare { ballot, from } => (
            "Prepare",
            format!("prepare {ballot}"),
            format!(
                "Promise to accept nothing below ballot {ballot}, from slot {from} on. What have you accepted there?"
            ),
            Some(*ballot),
        ),
        Msg::Promise { ballot, promise } => (
            "Promise",
            match promise.accepted.iter().map(|(_, proposal)| proposal.ballot).max() {
                Some(accepted) => format!("promise (accepted {accepted})"),
                None => "promise".to_owned(),
            },
            format!("I promise ballot {ballot}; {}.", promise_text(promise)),
            Some(*ballot),
        ),
        Msg::Accept { slot, proposal, .. } => {
            let (command, ballot) = (text(&proposal.command), proposal.ballot);
            let sentence =
                format!("Accept {} in slot {slot}, ballot {ballot}.", command_words(&proposal.command));
            ("Accept", format!("{slot}: {command}"), sentence, Some(ballot))
        }
        Msg::Accepted { ballot, slot } => (
            "Accepted",
            format!("ok {slot}"),
            format!("I have accepted slot {slot} of ballot {ballot}."),
            Some(*ballot),
        ),
        Msg::Nack { promised } => {
            ("Nack", "no".to_owned(), format!("I have promised ballot {promised}."), Some(*promised))
        }
        Msg::Heartbeat { ballot, chosen, .. } => {
            let sentence = format!("I lead with ballot {ballot}; all up to slot {chosen} is chosen.");
            ("Heartbeat", "heartbeat".to_owned(), sentence, Some(*ballot))
        }
        Msg::Following { ballot, .. } => {
            let sentence = format!("I follow ballot {ballot}, and help nobody else to lead for a while.");
            ("Following", "following".to_owned(), sentence, Some(*ballot))
        }
        Msg::Ask { from } => {
            ("Ask", format!("{from}?"), format!("What was chosen in slot {from} and after it?"), None)
        }
        Msg::Chosen { from, commands } => {
            let sentence = format!("From slot {from} on, {} commands were chosen.", commands.len());
            ("Chosen", format!("chosen from {from} on"), sentence, None)
        }
    };
    let routine = matches!(msg, Msg::Heartbeat { .. } | Msg::Following { .. });
    MsgView { kind, label, sentence, epoch: ballot.map(|ballot| multi.number(ballot)), routine }
}

fn answer(answer: &Answer) -> (String, String) {
    match answer {
        Answer::Outcome(ApplyResult::Done(ret)) => (ret.to_string(), format!("executed: {ret}.")),
        Answer::Outcome(ApplyResult::Stale { latest }) => {
            ("stale".to_owned(), format!("too old, {latest} were executed."))
        }
        Answer::NotLeader { hint: Some(leader) } => {
            (format!("ask {leader}"), format!("{leader} leads, not I."))
        }
        Answer::NotLeader { hint: None } => ("no leader".to_owned(), "I know of no leader.".to_owned()),
    }
}
