//! Display text for three-phase commit's servers and messages.

use itertools::Itertools;
use lightcone_sim::protocol::pictures::{Item, Legend, Picture, Standing};
use lightcone_sim::protocol::{MsgView, Status, View, Weight};

use super::{Disk, Msg, Phase, State, Waits};

impl Phase {
    pub(super) fn name(self) -> &'static str {
        match self {
            Phase::Uncertain => "uncertain",
            Phase::Committable => "committable",
            Phase::Committed => "committed",
            Phase::Aborted => "aborted",
        }
    }
}

pub(super) fn status(state: &State, disk: &Disk, shows_phases: bool) -> Status {
    let State::Server(all) = state else {
        return Status { role: "client", weight: Weight::Thin, epoch: None };
    };
    let open = all.iter().next();
    let phase = open.and_then(|(txn, _)| disk.phases.get(txn));
    let coordinates =
        open.is_some_and(|(_, open)| !matches!(open.waits, Waits::Coordinator(_) | Waits::Others));

    let role = match phase {
        None if !shows_phases => "ready",
        None if disk.begun > 0 => "coordinator",
        None => "participant",
        Some(_) if coordinates => "coordinator",
        Some(phase) => phase.name(),
    };
    let weight = match open {
        Some(_) if coordinates => Weight::Thick,
        Some(_) if shows_phases => Weight::Dashed,
        _ => Weight::Thin,
    };
    let epoch = open.filter(|_| shows_phases).map(|(txn, _)| txn.number.into());
    Status { role, weight, epoch }
}

pub(super) fn view(state: &State, disk: &Disk) -> View {
    match state {
        State::Client(calls) => View::default().field("waiting", calls.waiting()),
        State::Server(all) => {
            let phases = disk.phases.iter().rev().take(5);
            let view = View::default().field("without decision", all.len());
            let last = disk.phases.iter().next_back().map_or("none", |(_, phase)| phase.name());
            // Saved labs compare this field, so it names `t1` by its coordinator: `A1`.
            let listed =
                phases.map(|(txn, phase)| format!("{}{} {}", txn.by, txn.number, phase.name())).join(", ");
            view.durable("last", last).durable("transactions", listed)
        }
    }
}

pub(super) const LEGEND: Legend = Legend {
    others: &[
        ("state", "In its latest transaction, the server is uncertain, committable, committed or aborted."),
        ("without decision", "The server waits for the decision of so many transactions."),
        ("last", "The server has this state on disk for its latest transaction."),
        ("transactions", "The server has these states on disk for its five latest transactions."),
        ("waiting", "So many calls are queued at the client."),
    ],
    refusals: &["no", "abort", "aborted"],
    ..Legend::EMPTY
};

pub(super) fn pictures(disk: &Disk) -> Vec<Picture> {
    let Some((txn, phase)) = disk.phases.iter().next_back() else { return Vec::new() };
    let standing = match phase {
        Phase::Uncertain | Phase::Committable => Standing::Tentative,
        Phase::Committed => Standing::Firm,
        Phase::Aborted => Standing::Refused,
    };
    vec![Picture::value("state", Item::new(format!("{txn} {}", phase.name())).standing(standing))]
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let view = |kind, label: String, sentence: String| MsgView {
        kind,
        label,
        sentence,
        epoch: None,
        routine: false,
    };
    match msg {
        Msg::Run(_, no) if no.is_empty() => {
            view("run", "run".to_owned(), "Please run a transaction.".to_owned())
        }
        Msg::Run(..) => {
            view("run", "run".to_owned(), "Please run a transaction. Not all will agree.".to_owned())
        }
        Msg::VoteRequest(txn, _) => {
            view("vote-request", "vote?".to_owned(), format!("Can you commit {txn}?"))
        }
        Msg::Vote(txn, true) => {
            view("vote", "yes".to_owned(), format!("I can commit {txn}, and will if you say so."))
        }
        Msg::Vote(txn, false) => {
            view("vote", "no".to_owned(), format!("I cannot commit {txn}, and have aborted it."))
        }
        Msg::PreCommit(txn) => {
            view("pre-commit", "pre-commit".to_owned(), format!("All have said yes to {txn}."))
        }
        Msg::Ack(txn) => view("ack", "ack".to_owned(), format!("I know that all have said yes to {txn}.")),
        Msg::Decide(txn, true) => view("decision", "commit".to_owned(), format!("Commit {txn}.")),
        Msg::Decide(txn, false) => view("decision", "abort".to_owned(), format!("Abort {txn}.")),
        Msg::Elected(txn) => {
            let sentence = format!("The servers below you are down: you coordinate {txn}.");
            view("elected", "elected".to_owned(), sentence)
        }
        Msg::StateRequest(txn) => {
            view("state-request", "state?".to_owned(), format!("How far are you with {txn}?"))
        }
        Msg::State(txn, phase) => {
            view("state", phase.name().to_owned(), format!("With {txn} I am {}.", phase.name()))
        }
        Msg::HowDidItEnd(txn) => {
            view("question", "outcome?".to_owned(), format!("I was down. How did {txn} end?"))
        }
        Msg::Outcome(_, outcome) => view("outcome", outcome.to_string(), format!("It is {outcome}.")),
    }
}
