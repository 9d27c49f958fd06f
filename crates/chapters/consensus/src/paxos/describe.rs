//! Paxos: text for lanes, arrows and the inspector.

use itertools::Itertools;
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::protocol::pictures::{Item, Legend, Picture};
use lightcone_sim::protocol::{MsgView, Status, View, Weight};

use super::facts::quorum_in_words;
use super::messages::{Msg, Proposal};
use super::proposer::Phase;
use super::{Paxos, Server, Stable, State, Variant};

pub(super) fn status(paxos: &Paxos, state: &State, stable: &Stable) -> Status {
    let State::Server(server) = state else {
        return Status { role: "client", weight: Weight::Thin, epoch: None };
    };
    let promised = server.acceptor.as_ref().and_then(|acceptor| acceptor.promised);
    let idle = match (&server.learner.learned, &server.acceptor, &server.proposer) {
        (Some(_), ..) => "learned",
        (None, Some(_), _) => "acceptor",
        (None, None, Some(_)) => "proposer",
        (None, None, None) => "learner",
    };
    let (role, weight) = match server.proposer.as_ref().map(|proposer| &proposer.phase) {
        Some(Phase::Prepare { .. }) => ("preparing", Weight::Dashed),
        Some(Phase::Accept { .. }) => ("proposing", Weight::Thick),
        Some(Phase::BackOff) => ("backing off", Weight::Dashed),
        Some(Phase::Idle) | None => (idle, Weight::Thin),
    };
    let own = server.proposer.as_ref().and_then(|proposer| proposer.phase.ballot());
    let accepted = stable.accepted.as_ref().map(|proposal| proposal.ballot);
    // Show no ballot once a value is learned: the last promised ballot may not be the one that chose the value.
    let ballot = own.or(promised).or(accepted).filter(|_| server.learner.learned.is_none());
    Status { role, weight, epoch: ballot.map(|ballot| paxos.number(ballot)) }
}

pub(super) fn view(paxos: &Paxos, state: &State, stable: &Stable) -> View {
    match state {
        State::Client(client) => View::default()
            .field("asks", client.calls.server())
            .field("call", client.calls.current().map(|call| &call.op).text_or("none"))
            .field("waiting", client.calls.waiting()),
        State::Server(server) => server_view(paxos, server, stable),
    }
}

fn server_view(paxos: &Paxos, server: &Server, stable: &Stable) -> View {
    let mut view = View::default();
    if let Some(proposer) = &server.proposer {
        let phase = match &proposer.phase {
            Phase::Idle => "idle".to_owned(),
            Phase::Prepare { ballot, promises } => {
                format!("phase 1 of {ballot}: promises from [{}]", promises.keys().join(" "))
            }
            Phase::Accept { proposal: Proposal { ballot, value } } => {
                format!("phase 2 of {ballot}: proposed {value}")
            }
            Phase::BackOff => "backing off".to_owned(),
        };
        view = view
            .durable("round", stable.round)
            .field("proposer", phase)
            .field("wants", proposer.wish.as_ref().text_or("none"));
    }
    if let Some(acceptor) = &server.acceptor {
        let promised = acceptor.promised.text_or("none");
        view = match paxos.params.variant {
            Variant::PromiseNotPersisted => view.field("promised", promised),
            _ => view.durable("promised", promised),
        };
        view = view.durable("accepted", stable.accepted.as_ref().text_or("none"));
    }
    for (proposal, who) in &server.learner.heard {
        view = view.field("heard", format!("{proposal} from [{}]", who.iter().join(" ")));
    }
    view.field("learned", server.learner.learned.as_ref().text_or("none"))
}

pub(super) const LEGEND: Legend = Legend {
    columns: &[
        ("promised", "The acceptor rejects every ballot below this one."),
        ("accepted", "The acceptor last accepted this value, in this ballot."),
    ],
    progress: &[
        ("promises", "So many acceptors have promised the proposer's ballot."),
        ("accepts", "The proposer knows that so many acceptors have accepted its value."),
        ("learned", "The server knows that this value is chosen."),
    ],
    others: &[
        ("round", "The proposer's latest ballot had this round number."),
        ("proposer", "The proposer is idle, in phase 1, in phase 2, or backing off."),
        ("wants", "The proposer offers this value, unless a promise reports another."),
        ("heard", "These acceptors have told the learner that they accepted a proposal."),
        ("asks", "The client sends its requests to this server."),
        ("call", "The client waits for the answer to this call."),
        ("waiting", "So many calls are queued at the client."),
    ],
    refusals: &["nack"],
};

pub(super) fn pictures(paxos: &Paxos, server: Option<&Server>, stable: &Stable) -> Vec<Picture> {
    let mut pictures = Vec::new();
    let mut add = |picture: Picture, ballot| pictures.push(picture.of_epoch(paxos.number(ballot)));
    let count = |name, have| Picture::count(name, have, paxos.quorum(), paxos.acceptors.len());
    if let Some(ballot) = server.map_or(stable.promised, |server| server.acceptor.as_ref()?.promised) {
        add(Picture::value("promised", Item::new(ballot)), ballot);
    }
    if let Some(Proposal { ballot, value }) = &stable.accepted {
        add(Picture::value("accepted", Item::new(value).version(ballot)), *ballot);
    }
    let Some(server) = server else { return pictures };
    match server.proposer.as_ref().map(|proposer| &proposer.phase) {
        Some(Phase::Prepare { ballot, promises }) => add(count("promises", promises.len()), *ballot),
        Some(Phase::Accept { proposal }) => {
            // Phase 2 starts as soon as a quorum has promised, so show that many promises.
            add(count("promises", paxos.quorum()), proposal.ballot);

            // The value may be chosen before the proposer hears of it.
            let accepts = server.learner.heard.get(proposal).map_or(0, |who| who.len());
            add(count("accepts", accepts).with_verdict(Some("heard of")), proposal.ballot);
        }
        _ => {}
    }
    if stable.round > 0 && server.learner.learned.is_some() {
        // The counts are discarded once the value is learned, so show a full quorum.
        pictures.push(count("accepts", paxos.quorum()));
    }
    pictures.extend(server.learner.learned.iter().map(|value| Picture::value("learned", Item::new(value))));
    pictures
}

pub(super) fn message(paxos: &Paxos, msg: &Msg) -> MsgView {
    let (kind, label, sentence) = match msg {
        Msg::Request { value } => (
            "request",
            format!("propose {value}"),
            format!("Please get {value} chosen, and tell me what was."),
        ),
        Msg::Prepare { ballot } => (
            "prepare",
            format!("prepare {ballot}"),
            format!(
                "{} asks: promise to accept nothing below {ballot}, and tell me what you have accepted.",
                ballot.proposer
            ),
        ),
        Msg::Promise { ballot, accepted: None } => (
            "promise",
            format!("promise {ballot}"),
            format!(
                "I shall accept nothing below {ballot}. I have accepted nothing yet: propose what you like."
            ),
        ),
        Msg::Promise { ballot, accepted: Some(Proposal { ballot: older, value }) } => (
            "promise",
            format!("promise {ballot} ({value} in {older})"),
            format!("I shall accept nothing below {ballot}. But I have accepted {value} in {older}."),
        ),
        Msg::Accept { proposal: Proposal { ballot, value } } => (
            "accept",
            format!("accept {ballot} {value}"),
            format!(
                "By now {} has promised {ballot}: {} asks to accept {value} in it.",
                quorum_in_words(paxos),
                ballot.proposer
            ),
        ),
        Msg::Accepted { proposal: Proposal { ballot, value } } => (
            "accepted",
            format!("accepted {ballot} {value}"),
            format!(
                "I have accepted {value} in {ballot}. Once {} says so, it is chosen.",
                quorum_in_words(paxos)
            ),
        ),
        Msg::Nack { ballot, promised } => (
            "nack",
            format!("nack {promised}"),
            format!("Too late for {ballot}: I have promised {promised} to accept nothing below it."),
        ),
        Msg::Ask => {
            ("ask", "chosen?".to_owned(), "What have you accepted? I do not know what is chosen.".to_owned())
        }
        Msg::Chosen { value } => {
            let outcome = if paxos.is_choice_final() { "is chosen, for good" } else { "counts as chosen" };
            ("chosen", format!("chosen {value}"), format!("{value} {outcome}."))
        }
    };
    let epoch = match msg {
        Msg::Prepare { ballot } | Msg::Promise { ballot, .. } | Msg::Nack { ballot, .. } => Some(*ballot),
        Msg::Accept { proposal } | Msg::Accepted { proposal } => Some(proposal.ballot),
        Msg::Request { .. } | Msg::Ask | Msg::Chosen { .. } => None,
    };
    let routine = matches!(msg, Msg::Ask);
    MsgView { kind, label, sentence, epoch: epoch.map(|ballot| paxos.number(ballot)), routine }
}
