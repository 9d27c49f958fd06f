//! The rows and parts of two-phase commit. They show only the latest transaction.

use itertools::Itertools;
use lightcone_building_blocks::commit::{Decision, Vote};
use lightcone_sim::protocol::LogItem;
use lightcone_sim::{NodeId, Run};
use lightcone_transactions::two_phase_commit::coordinator::TxnPhase;
use lightcone_transactions::two_phase_commit::messages::{Msg, Record, Timer, Txn};
use lightcone_transactions::two_phase_commit::{COORDINATOR, State, TwoPhaseCommit};

use super::observe::{self, ObservedStep, Practised};
use super::{Part, Row};

type Server = observe::Server<TwoPhaseCommit>;

const NOTHING: &str = "nothing";
const DECISION_REQUEST: &str = "a request for the decision";
const OUTCOMES: [&str; 3] = ["committed", "aborted", "undecided"];
const OPTIONS: [&str; 4] = ["only commit", "only abort", "commit or abort", "neither, and must wait"];

impl Practised for TwoPhaseCommit {
    const ASSUMPTIONS: &'static str = "A node can ask every server that is up, but cannot read the log of one that is down. A participant that has not voted aborts when asked.";

    fn own_state(ObservedStep { before, .. }: &ObservedStep<Self>) -> Option<Row> {
        Some(state(before, latest(before)?))
    }

    fn message(msg: &Msg) -> Option<Row> {
        let (Msg::VoteRequest { txn } | Msg::Vote { txn, .. } | Msg::Decision { txn, .. }) = msg else {
            return None;
        };
        Some(Row::new(name(msg)?).field("transaction", txn))
    }

    fn timeout(timer: &Timer) -> &'static str {
        match timer {
            Timer::Votes(_) => "You time out, waiting for votes",
            Timer::Acks(_) => "You time out, waiting for acks",
            Timer::VoteRequest(_) => "You time out, waiting for the vote request",
            Timer::Decision(_) | Timer::Outcome => "You time out, waiting for the decision",
        }
    }

    fn reaction(ObservedStep { before, after, sent, .. }: &ObservedStep<Self>) -> Option<Vec<Part>> {
        let txn = latest(before)?;
        let (records, messages) = match before.id {
            COORDINATOR => ([NOTHING, "commit", "abort", "end"], &[NOTHING, "commit", "abort"][..]),
            _ => (
                [NOTHING, "yes", "commit", "abort"],
                &[NOTHING, "a yes vote", "a no vote", "an ack", DECISION_REQUEST][..],
            ),
        };
        let record = match after.disk.dt_log.iter().nth(before.disk.dt_log.len()) {
            None => NOTHING.to_owned(),
            Some(Record::Yes { .. }) => "yes".to_owned(),
            Some(Record::Decided { decision, .. }) => decision.to_string(),
            Some(Record::End { .. }) => "end".to_owned(),
            Some(Record::Start { .. }) => return None,
        };

        let [committed, aborted, open] = OUTCOMES;
        let outcome = match decision(after, txn) {
            Some(Decision::Commit) => committed,
            None if latest(after) == Some(txn) => open,
            // If a crash has erased the transaction before anything was logged, it counts as aborted too.
            _ => aborted,
        };
        Some(vec![
            Part::one("record", "You write to your log", records, record),
            Part::one("outcome", "For you, the transaction is", OUTCOMES, outcome),
            Part::one("send", "You send", messages, sent.first().map_or(Some(NOTHING), name)?),
        ])
    }

    fn overview(servers: &[Server]) -> Vec<Row> {
        let txn = servers.iter().filter_map(latest).max().unwrap_or_default();
        servers.iter().map(|it| state(it, txn)).collect()
    }

    fn judge(_: &Run<Self>, servers: &[Server], you: Option<NodeId>) -> Vec<Part> {
        let txns =
            servers.iter().flat_map(|it| it.disk.dt_log.iter().map(|record| record.txn())).sorted().dedup();
        let asked = servers.iter().filter(|it| it.state.is_some() && you.is_none_or(|you| you == it.id));

        let part = |(txn, server): (Txn, &Server)| {
            let (answer, reason) = safe_decision(servers, server.id, txn);
            let label = format!("What may {} do with {txn}, after asking the others?", server.id);
            Part { reasons: vec![reason], ..Part::one("may", &label, OPTIONS, answer) }
        };
        txns.cartesian_product(asked).filter(|&(txn, it)| decision(it, txn).is_none()).map(part).collect()
    }
}

fn name(msg: &Msg) -> Option<&'static str> {
    Some(match msg {
        Msg::VoteRequest { .. } => "a vote request",
        Msg::Vote { vote: Vote::Yes, .. } => "a yes vote",
        Msg::Vote { vote: Vote::No, .. } => "a no vote",
        Msg::Decision { decision: Decision::Commit, .. } => "commit",
        Msg::Decision { decision: Decision::Abort, .. } => "abort",
        Msg::Ack { .. } => "an ack",
        Msg::DecisionRequest { .. } => DECISION_REQUEST,
        _ => return None,
    })
}

/// The latest transaction that is in the server's log, or that the server is working on as a participant.
fn latest(server: &Server) -> Option<Txn> {
    let working = match &server.state {
        Some(State::Participant(participant)) => participant.working.keys().next_back().copied(),
        _ => None,
    };
    server.disk.dt_log.iter().map(|record| record.txn()).max().max(working)
}

fn records(server: &Server, txn: Txn) -> impl Iterator<Item = &Record> {
    server.disk.dt_log.iter().filter(move |record| record.txn() == txn)
}

fn decision(server: &Server, txn: Txn) -> Option<Decision> {
    records(server, txn)
        .find_map(|it| if let Record::Decided { decision, .. } = it { Some(*decision) } else { None })
}

fn state(server: &Server, txn: Txn) -> Row {
    let row = with_log(server, txn);
    match &server.state {
        None => Row { is_hidden: true, ..row }.field("status", "down"),
        Some(State::Coordinator(coordinator)) => match coordinator.open.get(&txn) {
            Some(TxnPhase::Voting { missing, .. }) => {
                row.field("votes missing from", missing.iter().join(", "))
            }
            Some(TxnPhase::Telling { missing, .. }) => {
                row.field("acks missing from", missing.iter().join(", "))
            }
            _ => row,
        },
        Some(State::Participant(participant)) => match participant.working.get(&txn) {
            Some(true) => row.field("your work", format!("{txn} breaks a constraint")),
            Some(false) => row.field("your work", format!("{txn} is done, in memory, and can commit")),
            None => row,
        },
        Some(State::Client(_)) => row,
    }
}

fn with_log(server: &Server, txn: Txn) -> Row {
    let item = |(index, record): (u64, &Record)| LogItem {
        index,
        epoch: None,
        text: record.to_string(),
        committed: false,
    };
    Row { log: Some(("log", (1..).zip(records(server, txn)).map(item).collect())), ..Row::new(server.id) }
        .field("role", if server.id == COORDINATOR { "coordinator" } else { "participant" })
}

/// The cooperative termination protocol (Bernstein, Hadzilacos and Goodman, §7.4). A decision is safe if no server can have
/// made, or can still make, the other one, whatever the unreadable logs hold.
fn safe_decision(servers: &[Server], me: NodeId, txn: Txn) -> (&'static str, String) {
    let [commit, abort, _, wait] = OPTIONS;
    let (up, down): (Vec<_>, Vec<_>) = servers.iter().partition(|server| server.state.is_some());

    if let Some((id, decision)) = up.iter().find_map(|it| Some((it.id, decision(it, txn)?))) {
        let answer = if decision == Decision::Commit { commit } else { abort };
        return (answer, format!("{id} is up and has logged {decision}, and all must decide alike."));
    }
    if down.is_empty() && servers.first().is_some_and(|it| records(it, txn).next().is_some()) {
        let has_voted =
            me != COORDINATOR && up.iter().any(|it| it.id == me && records(it, txn).next().is_some());
        return match has_voted {
            true => (wait, format!("{me} has voted yes, and {COORDINATOR} still collects the votes.")),
            false => {
                ("go on with the vote, or abort", format!("All are up, and nobody can commit without {me}."))
            }
        };
    }
    if let Some(Server { id, .. }) = up.iter().find(|it| records(it, txn).next().is_none()) {
        return (
            abort,
            format!("{id} is up and has no record of {txn}. When asked, it aborts, and the others follow."),
        );
    }

    match (me, down.first().map(|it| it.id)) {
        (COORDINATOR, Some(id)) => (
            abort,
            format!(
                "Without {id}'s yes in hand, {me} cannot commit. Nobody can have committed before {me}, so it need not wait."
            ),
        ),
        (_, Some(COORDINATOR)) => (
            wait,
            format!(
                "All that are up are uncertain. For all they know, {COORDINATOR} has committed, or has missed a vote and aborted."
            ),
        ),
        _ => (wait, format!("{me} has voted yes, and {COORDINATOR} has yet to decide.")),
    }
}
