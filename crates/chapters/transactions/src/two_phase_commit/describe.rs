//! Two-phase commit: text for lanes, arrows and the inspector.

use itertools::Itertools;
use lightcone_building_blocks::commit::{Decision, Vote};
use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::protocol::pictures::{Item, Legend, Picture, Standing};
use lightcone_sim::protocol::{LogItem, LogView, MsgView, Status, View, Weight};
use lightcone_sim::sorted::Set;
use lightcone_sim::{LocalNs, NodeId, Ns};

use super::coordinator::{Coordinator, TxnPhase};
use super::messages::{Msg, Record, Txn};
use super::participant::{Participant, Uncertain};
use super::{Stable, State};
use crate::pictures::if_any;

pub(super) fn status(state: &State, stable: &Stable, shows_phases: bool) -> Status {
    match state {
        State::Coordinator(coordinator) => {
            let oldest = coordinator.open.keys().next().map_or(stable.last_txn, |&txn| txn);
            Status { role: "coordinator", weight: Weight::Thick, epoch: epoch(oldest) }
        }
        State::Participant(participant) => participant_status(participant, shows_phases),
        State::Client(_) => Status { role: "client", weight: Weight::Thin, epoch: None },
    }
}

fn participant_status(participant: &Participant, shows_phases: bool) -> Status {
    if let Some(&txn) = participant.uncertain.keys().next() {
        let is_blocked = participant.uncertain.values().any(|uncertain| uncertain.asked > 0);
        let waiting = if shows_phases { "uncertain" } else { "prepared" };
        let role = if is_blocked { "blocked" } else { waiting };
        return Status { role, weight: Weight::Dashed, epoch: epoch(txn) };
    }
    let working = participant.working.keys().next_back().copied();
    let decided =
        participant.decided.get_max().filter(|&&(txn, _)| working.is_none_or(|working| working < txn));
    let (role, txn) = match decided {
        Some(&(txn, Decision::Commit)) => ("committed", Some(txn)),
        Some(&(txn, Decision::Abort)) => ("aborted", Some(txn)),
        None => ("participant", working),
    };
    Status { role, weight: Weight::Thin, epoch: txn.and_then(epoch) }
}

fn epoch(txn: Txn) -> Option<u64> {
    Some(txn.0).filter(|&number| number > 0)
}

pub(super) const LEGEND: Legend = Legend {
    columns: &[
        ("locks", "The participant holds its locks until this transaction is decided."),
        ("decision", "The latest transaction that the server knows to be decided ended this way."),
    ],
    progress: &[("votes", "The coordinator counts yes votes. Each participant shows its own.")],
    others: &[
        ("log", "These records are on disk, and survive a crash."),
        ("last transaction", "The coordinator gave this number to its latest transaction."),
        ("open", "The coordinator waits for these participants."),
        ("work", "The participant has done its part, and has not voted yet."),
        ("uncertain", "The participant has voted yes, and does not know the decision."),
        ("last decision", "The participant carried out this decision last."),
        ("call", "The client waits for the answer to this call."),
        ("waiting", "So many calls are queued at the client."),
    ],
    refusals: &["no", "abort", "aborted"],
};

/// Shows votes, locks and the last decision. A crashed server is drawn from its log.
pub(super) fn pictures(state: Option<&State>, stable: &Stable, participants: usize) -> Vec<Picture> {
    let (votes, locked, decided) = match state {
        Some(State::Client(_)) => return Vec::new(),
        Some(State::Coordinator(coordinator)) => {
            let votes = coordinator.open.values().find_map(|open| match open {
                TxnPhase::Voting { missing, .. } => Some(participants - missing.len()),
                TxnPhase::Telling { decision: Decision::Commit, .. } => Some(participants),
                _ => None,
            });
            let votes = votes.map(|yes| Picture::count("votes", yes, participants, participants));
            (votes, Vec::new(), coordinator.decided.clone())
        }
        Some(State::Participant(Participant { working, uncertain, decided })) => {
            let vote =
                uncertain.keys().next().map(|txn| Picture::value("votes", Item::new("yes").version(txn)));
            (vote, uncertain.keys().chain(working.keys()).copied().collect_vec(), decided.clone())
        }
        None => {
            let decided = on_disk(stable);
            let uncertain = stable.dt_log.iter().filter_map(|record| match record {
                Record::Yes { txn } if !decided.contains_key(txn) => Some(*txn),
                _ => None,
            });
            (None, uncertain.collect_vec(), decided)
        }
    };
    let lock = |txn: &Txn| Item::new("locked").version(txn).standing(Standing::Tentative);
    let locks = if_any("locks", locked.iter().map(lock));
    let decision = decided.get_max().map(|(txn, decision)| {
        let standing = if *decision == Decision::Abort { Standing::Refused } else { Standing::Firm };
        Picture::value("decision", Item::new(decision).version(txn).standing(standing)).of_epoch(txn.0)
    });
    [votes, locks, decision].into_iter().flatten().collect_vec()
}

/// The number of most recent log records that the inspector shows.
const LOG_ITEMS_MAX: u64 = 50;

pub(super) fn view(state: &State, stable: &Stable) -> View {
    let (view, decided) = match state {
        State::Client(client) => {
            let call = client.calls.current().map(|call| &call.op).text_or("none");
            return View::default().field("call", call).field("waiting", client.calls.waiting());
        }
        State::Coordinator(coordinator) => (coordinator_view(coordinator, stable), &coordinator.decided),
        State::Participant(participant) => (participant_view(participant), &participant.decided),
    };
    let before = (stable.dt_log.len() as u64).saturating_sub(LOG_ITEMS_MAX);
    View { log: log_items(stable, decided, before, LOG_ITEMS_MAX), log_before: before, ..view }
}

/// Returns part of a server's log. It is not marked as shared, because indices differ between servers.
pub(super) fn log(state: Option<&State>, stable: &Stable, before: u64, count: u64) -> LogView {
    let items = match state {
        Some(State::Coordinator(coordinator)) => log_items(stable, &coordinator.decided, before, count),
        Some(State::Participant(participant)) => log_items(stable, &participant.decided, before, count),
        Some(State::Client(_)) | None => log_items(stable, &on_disk(stable), before, count),
    };
    LogView { items, length: stable.dt_log.len() as u64, shared: None }
}

fn on_disk(stable: &Stable) -> TreeMap<Txn, Decision> {
    let decided = |record: &Record| match *record {
        Record::Decided { txn, decision } => Some((txn, decision)),
        _ => None,
    };
    stable.dt_log.iter().filter_map(decided).collect()
}

fn log_items(stable: &Stable, decided: &TreeMap<Txn, Decision>, before: u64, count: u64) -> Vec<LogItem> {
    let shown = stable.dt_log.iter().skip(before as usize).take(count as usize);
    let item = |(index, record): (u64, &Record)| LogItem {
        index,
        epoch: epoch(record.txn()),
        text: record.to_string(),
        committed: decided.get(&record.txn()) == Some(&Decision::Commit),
    };
    (before + 1..).zip(shown).map(item).collect_vec()
}

fn coordinator_view(coordinator: &Coordinator, stable: &Stable) -> View {
    let mut view = View::default().durable("last transaction", stable.last_txn);
    for (txn, open) in coordinator.open.iter() {
        let text = match open {
            TxnPhase::Working { missing, .. } => format!("{txn}: {} still at work", names(missing)),
            TxnPhase::Voting { missing, .. } => format!("{txn}: waits for the votes of {}", names(missing)),
            TxnPhase::Telling { decision, missing } => {
                format!("{txn}: {decision}, not acknowledged by {}", names(missing))
            }
        };
        view = view.field("open", text);
    }
    view
}

fn names(nodes: &Set<NodeId>) -> String {
    nodes.iter().join(", ")
}

fn participant_view(participant: &Participant) -> View {
    let mut view = View::default();
    for (txn, breaks_a_rule) in participant.working.iter() {
        let text = if *breaks_a_rule { "done, breaks a rule" } else { "done" };
        view = view.field("work", format!("{txn}: {text}"));
    }
    for (txn, Uncertain { since, asked }) in participant.uncertain.iter() {
        let asked = if *asked > 0 { format!(", asked {asked} ×") } else { String::new() };
        view = view.field("uncertain", format!("{txn} since {}{asked}", clock(*since)));
    }
    if let Some((txn, decision)) = participant.decided.get_max() {
        view = view.durable("last decision", format!("{decision} {txn}"));
    }
    view
}

/// Formats a local time, which can be negative on a skewed clock.
fn clock(local: LocalNs) -> String {
    let sign = if local < 0 { "−" } else { "" };
    format!("{sign}{}", Ns(local.unsigned_abs()))
}

pub(super) fn message(msg: &Msg) -> MsgView {
    let (kind, label, sentence, txn) = match *msg {
        Msg::Run { ref no, .. } if no.is_empty() => {
            ("run", "run".to_owned(), "Please run a transaction.".to_owned(), None)
        }
        Msg::Run { ref no, .. } => {
            let no = names(&no.iter().copied().collect());
            (
                "run",
                format!("run no={no}"),
                format!("Please run a transaction, to which {no} will say no."),
                None,
            )
        }
        Msg::Work { txn, .. } => (
            "work",
            format!("work {txn}"),
            format!("Do your part of {txn}, such that you can still undo it."),
            Some(txn),
        ),
        Msg::Done { txn } => ("done", format!("done {txn}"), format!("My part of {txn} is done."), Some(txn)),
        Msg::VoteRequest { txn } => (
            "vote-request",
            format!("vote? {txn}"),
            format!("Can you commit {txn}? If you say yes, you must be able to do either, whatever happens."),
            Some(txn),
        ),
        Msg::Vote { txn, vote: Vote::Yes } => (
            "vote",
            format!("yes {txn}"),
            format!("I can commit {txn}, and I shall do what you decide."),
            Some(txn),
        ),
        Msg::Vote { txn, vote: Vote::No } => {
            ("vote", format!("no {txn}"), format!("I cannot commit {txn}, and have aborted it."), Some(txn))
        }
        Msg::Decision { txn, decision } => {
            ("decision", format!("{decision} {txn}"), format!("It is decided: {decision} {txn}."), Some(txn))
        }
        Msg::Ack { txn } => {
            ("ack", format!("ack {txn}"), format!("I have carried out the decision on {txn}."), Some(txn))
        }
        Msg::DecisionRequest { txn } => (
            "decision-request",
            format!("decided? {txn}"),
            format!("I said yes to {txn} and have heard nothing since: how was it decided?"),
            Some(txn),
        ),
        Msg::Outcome { txn, decision, .. } => {
            let ended = if decision == Decision::Commit { "committed" } else { "aborted" };
            ("outcome", format!("{ended} {txn}"), format!("Your transaction, {txn}, was {ended}."), Some(txn))
        }
    };
    MsgView { kind, label, sentence, epoch: txn.and_then(epoch), routine: false }
}
