//! Generalized Paxos: text for lanes, arrows and the inspector.

use itertools::Itertools;
use lightcone_building_blocks::replicated::Op;
use lightcone_building_blocks::words::{JoinOr, TextOr};
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::{MsgView, Status, View, Weight};

use super::history::{History, Sequence};
use super::messages::{Accepted, Msg};
use super::{Generalized, Leader, Stable, State};
use crate::named;

pub(super) fn status(protocol: &Generalized, state: &State, stable: &Stable) -> Status {
    let State::Server(server) = state else {
        return Status { role: "client", weight: Weight::Thin, epoch: None };
    };
    let is_led = |ballot| stable.promised == Some(ballot);
    let (role, weight) = match &server.leader {
        Leader::Preparing { .. } => ("preparing", Weight::Dashed),
        Leader::Started { ballot, .. } if is_led(*ballot) => ("leader", Weight::Thick),
        _ => ("acceptor", Weight::Thin),
    };
    Status { role, weight, epoch: stable.promised.map(|ballot| protocol.number(ballot)) }
}

/// A command's name in a heading: `x=1`, or `read x`.
pub(super) fn name(op: &Op) -> String {
    if op.is_read() { named::call(op) } else { op.short() }
}

/// The number of recent commands to show per key.
const SHOWN: usize = 8;

fn commands(sequence: &Sequence) -> String {
    let before = sequence.len().saturating_sub(SHOWN);
    let shown = sequence.iter().skip(before).map(|request| request.op.short()).join(" ");
    if before > 0 { format!("… {shown}") } else { shown }
}

const KEYS_SHOWN: usize = 4;

pub(super) fn text(history: &History) -> String {
    history.iter().take(KEYS_SHOWN).map(|(_, sequence)| commands(sequence)).join_or(" | ", "nothing")
}

pub(super) fn view(state: &State, stable: &Stable) -> View {
    match state {
        State::Client(client) => {
            let request = client.request.as_ref().map(|request| &request.op).text_or("none");
            View::default()
                .field("request", request)
                .field("waiting", client.calls.waiting())
                .field("learned", commands(&client.learned))
        }
        State::Server(server) => {
            let promised = stable.promised.text_or("none");
            let ballot = stable.accepted.as_ref().map(|it| &it.ballot).text_or("none");
            let mut view = View::default().durable("mbal", promised).durable("bal", ballot);
            for (_, sequence) in
                stable.accepted.iter().flat_map(|accepted| accepted.history.iter()).take(SHOWN)
            {
                view = view.durable("history", commands(sequence));
            }
            view.field("waiting", server.waiting.len())
        }
    }
}

/// Draws the history as a set with one sequence per key, since order only matters within a key.
pub(super) fn pictures(protocol: &Generalized, stable: &Stable) -> Vec<Picture> {
    let Some(Accepted { ballot, history }) = &stable.accepted else { return Vec::new() };
    let sequences = history.iter().take(KEYS_SHOWN).map(|(_, sequence)| Item::new(commands(sequence)));
    vec![Picture::set("history", sequences).of_epoch(protocol.number(*ballot))]
}

pub(super) fn message(protocol: &Generalized, msg: &Msg) -> MsgView {
    let (kind, label, sentence, ballot) = match msg {
        Msg::Propose { request, .. } => (
            "propose",
            request.op.short(),
            format!("Add this to your history: {}.", named::call(&request.op)),
            None,
        ),
        Msg::Prepare { ballot } => (
            "prepare",
            format!("prepare {ballot}"),
            format!("Add nothing to your history in a ballot below {ballot}, and show it to me."),
            Some(*ballot),
        ),
        Msg::Promise { ballot, accepted } => {
            let history =
                accepted.as_ref().map_or_else(|| "nothing".to_owned(), |accepted| text(&accepted.history));
            (
                "promise",
                format!("promise {ballot}"),
                format!("I add nothing in a ballot below {ballot}. My history: {history}."),
                Some(*ballot),
            )
        }
        Msg::Start(Accepted { ballot, history }) => (
            "start",
            format!("start {ballot}"),
            format!("Ballot {ballot} goes on from this history: {}.", text(history)),
            Some(*ballot),
        ),
        Msg::Accepted(Accepted { ballot, history }) => (
            "accepted",
            if history.iter().next().is_some() { text(history) } else { "history: nothing".to_owned() },
            format!("In ballot {ballot}, this is my history: {}.", text(history)),
            Some(*ballot),
        ),
        Msg::Nack { promised } => (
            "nack",
            format!("nack {promised}"),
            format!("Too late: I have promised ballot {promised}."),
            Some(*promised),
        ),
    };
    MsgView { kind, label, sentence, epoch: ballot.map(|ballot| protocol.number(ballot)), routine: false }
}
