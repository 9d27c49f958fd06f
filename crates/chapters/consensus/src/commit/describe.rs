//! Paxos Commit: text for lanes, arrows and the inspector.

use itertools::Itertools;
use lightcone_building_blocks::commit::{Decision, Vote};
use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::words::{JoinOr, TextOr};
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::{MsgView, Status, View, Weight};

use super::messages::{Msg, Txn, Votes, name};
use super::{Ballots, Server, Stable, State};

/// A node is dashed if it has voted and does not know the outcome.
pub(super) fn status(state: &State, stable: &Stable) -> Status {
    let State::Server(server) = state else {
        return Status { role: "client", weight: Weight::Thin, epoch: None };
    };
    let last = stable
        .decisions
        .get_max()
        .filter(|(txn, _)| stable.votes.get_max().is_none_or(|(vote, _)| vote <= txn));
    let uncertain = server.uncertain.keys().next();
    let open = server.ballots.keys().next();
    let (role, weight) = match (open, uncertain, last) {
        (Some(_), ..) => ("leader", Weight::Thick),
        (None, Some(_), _) => ("prepared", Weight::Dashed),
        (None, None, Some((_, Decision::Commit))) => ("committed", Weight::Thin),
        (None, None, Some((_, Decision::Abort))) => ("aborted", Weight::Thin),
        (None, None, None) => ("idle", Weight::Thin),
    };
    let txn = open.or(uncertain).or(last.map(|(txn, _)| txn));
    Status { role, weight, epoch: txn.map(|txn| txn.as_number()) }
}

pub(super) fn list(votes: &Votes) -> String {
    votes.iter().map(|(manager, vote)| format!("{manager} {vote}")).join_or(", ", "nothing")
}

const SHOWN: usize = 5;

pub(super) fn view(state: &State, stable: &Stable) -> View {
    match state {
        State::Client(client) => {
            let txn = client.txn.text_or("none");
            View::default()
                .field("transaction", txn)
                .field("asks", client.calls.server())
                .field("waiting", client.calls.waiting())
        }
        State::Server(server) => server_view(server, stable),
    }
}

fn latest<V>(all: &TreeMap<Txn, V>) -> impl Iterator<Item = (&Txn, &V)> {
    let all = all.iter().collect_vec();
    all.into_iter().rev().take(SHOWN)
}

fn server_view(server: &Server, stable: &Stable) -> View {
    let mut view = View::default();
    for (txn, ballots) in server.ballots.iter() {
        let text = match ballots {
            Ballots::Zero => format!("{txn}: ballot 0"),
            Ballots::Preparing { ballot, .. } => format!("{txn}: prepares ballot {}", name(*ballot)),
            Ballots::Proposed(ballot) => format!("{txn}: has proposed in ballot {}", name(*ballot)),
        };
        view = view.field("leads", text);
    }
    for (txn, vote) in latest(&stable.votes) {
        let end = stable.decisions.get(txn).text_or("open");
        view = view.durable("vote", format!("{txn}: {vote}")).durable("outcome", format!("{txn}: {end}"));
    }
    for (txn, acceptor) in latest(&stable.instances) {
        let accepted = acceptor.accepted.as_ref().map_or_else(
            || "nothing".to_owned(),
            |(ballot, votes)| format!("{} in ballot {}", list(votes), name(*ballot)),
        );
        view = view.durable("accepted", format!("{txn}: {accepted}"));
    }
    view
}

pub(super) fn pictures(stable: &Stable) -> Vec<Picture> {
    let vote = stable.votes.get_max().map(|(_, vote)| Picture::value("vote", Item::new(vote)));
    let accepted = stable.instances.get_max().and_then(|(_, acceptor)| acceptor.accepted.as_ref());
    let accepted = accepted.map(|(_, votes)| {
        Picture::set("accepted", votes.iter().map(|(manager, vote)| Item::new(format!("{manager} {vote}"))))
    });
    vote.into_iter().chain(accepted).collect_vec()
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let txn = msg.txn();
    let (kind, label, sentence) = match msg {
        Msg::Run { .. } => ("run", format!("run {txn}"), format!("Please run {txn}.")),
        Msg::Begin { .. } => {
            ("begin", format!("begin {txn}"), format!("I have voted on {txn}: ask the others."))
        }
        Msg::Prepare { .. } => ("prepare", format!("prepare {txn}"), format!("Can you commit {txn}?")),
        Msg::Vote { vote: Vote::Yes, .. } => {
            ("vote", format!("yes {txn}"), format!("I am prepared to commit {txn}, and to abort it."))
        }
        Msg::Vote { vote: Vote::No, .. } => ("vote", format!("no {txn}"), format!("I cannot commit {txn}.")),
        Msg::NewBallot { ballot, .. } => (
            "new-ballot",
            format!("ballot {}", name(*ballot)),
            format!(
                "Accept nothing on {txn} below ballot {}, and tell me what you have accepted.",
                name(*ballot)
            ),
        ),
        Msg::Promise { ballot, accepted, .. } => {
            let accepted = accepted.as_ref().map_or_else(|| "nothing".to_owned(), |(_, votes)| list(votes));
            (
                "promise",
                format!("promise {}", name(*ballot)),
                format!(
                    "I accept nothing on {txn} below ballot {}. I have accepted: {accepted}.",
                    name(*ballot)
                ),
            )
        }
        Msg::Accept { ballot, votes, .. } => (
            "accept",
            format!("accept {}", name(*ballot)),
            format!("Accept on {txn}, in ballot {}: {}.", name(*ballot), list(votes)),
        ),
        Msg::Accepted { ballot, votes, .. } => (
            "accepted",
            format!("accepted {}", name(*ballot)),
            format!("I have accepted on {txn}, in ballot {}: {}.", name(*ballot), list(votes)),
        ),
        Msg::Nack { promised, .. } => (
            "nack",
            format!("nack {}", name(*promised)),
            format!("Too late for {txn}: I have promised ballot {}.", name(*promised)),
        ),
        Msg::Ask { .. } => {
            ("ask", format!("ended? {txn}"), format!("I have voted on {txn}: how does it end?"))
        }
        Msg::Outcome { decision, .. } => {
            ("outcome", format!("{decision} {txn}"), format!("This is how {txn} ends: {decision}."))
        }
    };
    MsgView { kind, label, sentence, epoch: Some(txn.as_number()), routine: false }
}
