//! Fast Paxos: text for lanes, arrows and the inspector.

use itertools::Itertools;
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::protocol::pictures::{Item, Legend, Picture};
use lightcone_sim::protocol::{MsgView, Status, View, Weight};

use super::messages::{Msg, Vote};
use super::{Coordinator, Fast, Server, Stable, State};

pub(super) fn status(fast: &Fast, state: &State, stable: &Stable) -> Status {
    let State::Server(server) = state else {
        return Status { role: "client", weight: Weight::Thin, epoch: None };
    };
    let (role, weight) = match server.coordinator {
        _ if server.learned.is_some() => ("learned", Weight::Thin),
        Coordinator::Idle => ("acceptor", Weight::Thin),
        Coordinator::Preparing { .. } => ("preparing", Weight::Dashed),
        Coordinator::Free(_) | Coordinator::Proposed(_) => ("coordinator", Weight::Thick),
    };
    // Show no round once a value is learned: this server's last round may not be the one that chose the value.
    let round = stable.round.filter(|_| server.learned.is_none());
    Status { role, weight, epoch: round.map(|round| fast.quorums.number(round)) }
}

pub(super) fn view(state: &State, stable: &Stable) -> View {
    match state {
        State::Client(client) => View::default()
            .field("call", client.calls.current().map(|call| &call.op).text_or("none"))
            .field("waiting", client.calls.waiting())
            .field("learned", client.learned.as_ref().text_or("none")),
        State::Server(server) => server_view(server, stable),
    }
}

fn server_view(server: &Server, stable: &Stable) -> View {
    let vote = stable.vote.as_ref();
    let mut view = View::default()
        .durable("rnd", stable.round.text_or("none"))
        .durable("vrnd", vote.map(|vote| vote.round).text_or("none"))
        .durable("vval", vote.map(|vote| &vote.value).text_or("none"))
        .field("any", server.any.text_or("none"));
    for (round, votes) in server.votes.iter() {
        let votes = votes.iter().map(|(node, value)| format!("{node}: {value}")).join(", ");
        view = view.field("votes", format!("{round}: {votes}"));
    }
    view.field("learned", server.learned.as_ref().text_or("none"))
}

pub(super) const LEGEND: Legend = Legend {
    columns: &[
        ("vote", "The acceptor last voted for this value, in this round."),
        ("learned", "The node knows that this value is chosen."),
    ],
    others: &[
        ("equal votes", "The node has counted so many votes for one value in the latest round."),
        ("rnd", "The acceptor takes part in no round below this one."),
        ("vrnd", "The acceptor last voted in this round."),
        ("vval", "The acceptor last voted for this value."),
        ("any", "In this fast round, the acceptor may vote for the first proposal that reaches it."),
        ("votes", "The server has received these votes."),
        ("call", "The client waits for the answer to this call."),
        ("waiting", "So many calls are queued at the client."),
    ],
    refusals: &["nack"],
    ..Legend::EMPTY
};

pub(super) fn pictures(fast: &Fast, state: Option<&State>, stable: &Stable) -> Vec<Picture> {
    let quorums = fast.quorums;
    let vote = |Vote { round, value }: &Vote| {
        Picture::value("vote", Item::new(value).version(round)).of_epoch(quorums.number(*round))
    };
    let mut pictures = Vec::from_iter(stable.vote.as_ref().map(vote));
    let (votes, learned) = match state {
        Some(State::Server(server)) => (&server.votes, &server.learned),
        Some(State::Client(client)) => (&client.votes, &client.learned),
        None => return pictures,
    };
    pictures.extend(learned.iter().map(|value| Picture::value("learned", Item::new(value))));
    if let Some((&round, votes)) = votes.iter().last() {
        let same = |value| votes.values().filter(|&other| other == value).count();
        let most = votes.values().map(same).max().unwrap_or(0);
        pictures.push(
            Picture::count("equal votes", most, quorums.of(round), quorums.acceptors)
                .of_epoch(quorums.number(round)),
        );
    }
    pictures
}

pub(super) fn message(fast: &Fast, msg: &Msg) -> MsgView {
    let (kind, label, sentence, round) = match msg {
        Msg::Propose { value } => {
            ("propose", format!("propose {value}"), format!("Please choose {value}."), None)
        }
        Msg::Prepare { round } => (
            "prepare",
            format!("prepare {round}"),
            format!("Take part in no round below {round}, and tell me your last vote."),
            Some(*round),
        ),
        Msg::Promise { round, vote: None } => (
            "promise",
            format!("promise {round}"),
            format!("I take part in no round below {round}. I have not voted yet."),
            Some(*round),
        ),
        Msg::Promise { round, vote: Some(Vote { round: last, value }) } => (
            "promise",
            format!("promise {round} ({value})"),
            format!("I take part in no round below {round}. In {last} I voted for {value}."),
            Some(*round),
        ),
        Msg::Any { round } => (
            "any",
            format!("any {round}"),
            format!("Round {round} is fast: vote for the first proposal that you hear."),
            Some(*round),
        ),
        Msg::Accept { vote: Vote { round, value } } => (
            "accept",
            format!("accept {round} {value}"),
            format!("Vote for {value} in round {round}."),
            Some(*round),
        ),
        Msg::Accepted { vote: Vote { round, value } } => (
            "accepted",
            format!("accepted {value}"),
            format!("I have voted for {value} in round {round}."),
            Some(*round),
        ),
        Msg::Nack { round } => (
            "nack",
            format!("nack {round}"),
            format!("Too late: I take part in round {round}."),
            Some(*round),
        ),
        Msg::Chosen { value } => ("chosen", format!("chosen {value}"), format!("{value} is chosen."), None),
    };
    let epoch = round.map(|round| fast.quorums.number(round));
    MsgView { kind, label, sentence, epoch, routine: matches!(msg, Msg::Chosen { .. }) }
}
