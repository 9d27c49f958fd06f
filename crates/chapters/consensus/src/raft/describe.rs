//! Raft: text for lanes, arrows and the inspector.

use lightcone_building_blocks::replicated::{ApplyResult, Command, Entry, Index, Log, Request, command_text};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::{LogItem, LogView, MsgView, SharedUpTo, Status, View, Weight};

use super::messages::{
    Answer, AppendEntries, AppendEntriesReply, Appended, Msg, Reply, RequestVote, RequestVoteReply,
};
use super::state::{Client, Progress, Role, Server, Stable, State};
use super::{Raft, Variant};
use crate::named;

const LOG_SHOWN: u64 = 20;

const KEYS_SHOWN: usize = 20;

pub(super) fn status(state: &State, stable: &Stable) -> Status {
    let epoch = Some(stable.current_term.0);
    match state {
        State::Client(_) => Status { role: "client", weight: Weight::Thin, epoch: None },
        State::Server(server) => match server.role {
            Role::Follower { .. } => Status { role: "follower", weight: Weight::Thin, epoch },
            Role::Candidate { .. } => Status { role: Status::CANDIDATE, weight: Weight::Dashed, epoch },
            Role::Leader { .. } => Status { role: "leader", weight: Weight::Thick, epoch },
            Role::PreCandidate { .. } => Status { role: "pre-candidate", weight: Weight::Dashed, epoch },
        },
    }
}

pub(super) fn view(raft: &Raft, state: &State, stable: &Stable) -> View {
    match state {
        State::Server(server) => server_view(raft, server, stable),
        State::Client(client) => client_view(client, stable),
    }
}

fn server_view(raft: &Raft, server: &Server, stable: &Stable) -> View {
    let view = View::default().durable("currentTerm", stable.current_term);
    let vote = or_dash(stable.voted_for);
    let view = if raft.is(Variant::VoteNotPersisted) {
        view.field("votedFor", vote)
    } else {
        view.durable("votedFor", vote)
    };
    let view = view.field("commitIndex", server.commit_index).field("lastApplied", server.last_applied);
    let view = match &stable.snapshot {
        Some(snapshot) => view.durable("snapshot", format!("up to {}", snapshot.last_included_index)),
        None => view,
    };
    let view = match raft.shown_config(&stable.log) {
        Some(config) => view.durable("servers", config),
        None => view,
    };
    let view = match &server.role {
        Role::Follower { leader } => view.field("leader", or_dash(*leader)),
        Role::Candidate { votes } => view.field("votes", list(votes.iter())),
        Role::PreCandidate { votes } => view.field("would vote for it", list(votes.iter())),
        Role::Leader { progress } => view
            .field("nextIndex", peers(progress, stable.voted_for, |peer| peer.next_index))
            .field("matchIndex", peers(progress, stable.voted_for, |peer| peer.match_index)),
    };
    let mut values: Vec<String> =
        server.machine.values().take(KEYS_SHOWN + 1).map(|(key, value)| format!("{key}={value}")).collect();
    if values.len() > KEYS_SHOWN {
        values.truncate(KEYS_SHOWN);
        values.push("…".to_owned());
    }
    let view = view.field("state machine", if values.is_empty() { dash() } else { values.join(" ") });
    let view = match server.lease.read {
        Some((client, serial, index)) => {
            view.field("read by lease", format!("{client}'s {serial}, at {index}"))
        }
        None => view,
    };
    let view = match server.transfer {
        Some(target) => view.field("hands over to", target),
        None => view,
    };
    let view = if server.reads.waiting.is_empty() {
        view
    } else {
        let waiting = server.reads.waiting.iter();
        view.field(
            "reads that wait",
            list(waiting.map(|read| format!("{}'s {}", read.request.client, read.request.serial))),
        )
    };
    let (log, log_before) = last_items(&stable.log, server.commit_index);
    View { log, log_before, ..view }
}

/// Returns the last entries of `log`, and the number of entries before them.
pub(super) fn last_items(log: &Log, commit_index: Index) -> (Vec<LogItem>, u64) {
    let before = log.last_index().0.saturating_sub(LOG_SHOWN).max(log.discarded().0);
    (items(log, commit_index, before, LOG_SHOWN), before)
}

/// Returns up to `count` entries after index `before`. The commit index is volatile, so a crashed server shows no entry
/// as committed.
pub(super) fn log(state: Option<&State>, stable: &Stable, before: u64, count: u64) -> LogView {
    let (commit_index, last_applied) = match state {
        Some(State::Server(server)) => (server.commit_index, server.last_applied),
        _ => (Index(0), Index(0)),
    };
    LogView {
        items: items(&stable.log, commit_index, before, count),
        length: stable.log.last_index().0,
        shared: Some(SharedUpTo { committed: commit_index.0, applied: last_applied.0 }),
    }
}

fn items(log: &Log, commit_index: Index, before: u64, count: u64) -> Vec<LogItem> {
    let last = log.last_index().0.min(before.saturating_add(count));
    let item = |index| {
        let entry = log.get(Index(index))?;
        let (epoch, text) = (Some(entry.term.0), command_text(&entry.command));
        Some(LogItem { index, epoch, text, committed: index <= commit_index.0 })
    };
    (before + 1..=last).filter_map(item).collect()
}

fn client_view(client: &Client, stable: &Stable) -> View {
    let request = client.request.as_ref().map(|request| request.op.to_string());
    View::default()
        .durable("serial", stable.serial)
        .field("request", or_dash(request))
        .field("asks", client.calls.server())
        .field("waiting", client.calls.waiting())
}

fn dash() -> String {
    "–".to_owned()
}

fn or_dash(value: Option<impl ToString>) -> String {
    value.map_or_else(dash, |value| value.to_string())
}

fn list(items: impl Iterator<Item = impl ToString>) -> String {
    items.map(|item| item.to_string()).collect::<Vec<_>>().join(" ")
}

/// Formats one `Progress` field for each follower. Callers pass `voted_for` as `me`, since a leader has voted for
/// itself.
fn peers(progress: &[Progress], me: Option<NodeId>, number: impl Fn(&Progress) -> Index) -> String {
    let servers = (0..).map(NodeId::server).zip(progress);
    list(servers.filter(|&(server, _)| Some(server) != me).map(|(peer, p)| format!("{peer}:{}", number(p))))
}

pub(super) fn describe(raft: &Raft, msg: &Msg) -> MsgView {
    match msg {
        Msg::RequestVote(rpc) | Msg::RequestVoteNow(rpc) => request_vote(rpc),
        Msg::RequestVoteReply(reply) => request_vote_reply(reply),
        Msg::AppendEntries(rpc) => append_entries(rpc),
        Msg::AppendEntriesReply(reply) => append_entries_reply(raft, reply),
        Msg::Request(request) => client_request(request),
        Msg::Reply(reply) => client_reply(raft, reply),
        Msg::PreVote(rpc) => pre_vote(rpc),
        Msg::PreVoteReply(reply) => pre_vote_reply(reply),
        Msg::Heartbeat(rpc) => MsgView {
            kind: "Heartbeat",
            label: "still leading?".to_owned(),
            sentence: format!(
                "{} asks whether it still leads term {}, to answer a read.",
                rpc.leader_id, rpc.term
            ),
            epoch: Some(rpc.term.0),
            routine: false,
        },
        Msg::InstallSnapshot(rpc) => {
            let (index, leader) = (rpc.snapshot.last_included_index, rpc.leader_id);
            MsgView {
                kind: "InstallSnapshot",
                label: format!("snapshot {index}"),
                sentence: format!("{leader} leads term {}: this is the state after entry {index}.", rpc.term),
                epoch: Some(rpc.term.0),
                routine: false,
            }
        }
        Msg::TimeoutNow(rpc) => MsgView {
            kind: "TimeoutNow",
            label: "take over".to_owned(),
            sentence: format!("Call an election now: I hand over term {}'s leadership to you.", rpc.term),
            epoch: Some(rpc.term.0),
            routine: false,
        },
        Msg::HeartbeatReply(reply) => MsgView {
            kind: "HeartbeatReply",
            label: format!("term {}", reply.term),
            sentence: format!("I am in term {}.", reply.term),
            epoch: Some(reply.term.0),
            routine: false,
        },
    }
}

fn end_of_log(rpc: &RequestVote) -> String {
    match rpc.last_log_index {
        Index(0) => "its log is empty".to_owned(),
        index => format!("its log ends at {index} (term {})", rpc.last_log_term),
    }
}

fn pre_vote(rpc: &RequestVote) -> MsgView {
    let (term, candidate, log) = (rpc.term, rpc.candidate_id, end_of_log(rpc));
    MsgView {
        kind: "PreVote",
        label: format!("would you? {term}"),
        sentence: format!("{candidate} asks whether you would vote for it if it began term {term}; {log}."),
        epoch: Some(term.prev().0),
        routine: false,
    }
}

fn pre_vote_reply(reply: &RequestVoteReply) -> MsgView {
    let term = reply.term;
    let (label, sentence, epoch) = if reply.vote_granted {
        ("would", format!("I would vote for you in term {term}."), term.prev())
    } else {
        ("would not", format!("I would not vote for you; my term is {term}."), term)
    };
    let epoch = Some(epoch.0);
    MsgView { kind: "PreVoteReply", label: label.to_owned(), sentence, epoch, routine: false }
}

fn request_vote(rpc: &RequestVote) -> MsgView {
    let (term, candidate_id, log) = (rpc.term, rpc.candidate_id, end_of_log(rpc));
    MsgView {
        kind: "RequestVote",
        label: format!("vote? {term}"),
        sentence: format!("{candidate_id} asks for your vote in term {term}; {log}."),
        epoch: Some(term.0),
        routine: false,
    }
}

fn request_vote_reply(reply: &RequestVoteReply) -> MsgView {
    let (label, sentence) = if reply.vote_granted {
        ("yes", format!("You have my vote in term {}.", reply.term))
    } else {
        ("no", format!("You do not have my vote; my term is {}.", reply.term))
    };
    let epoch = Some(reply.term.0);
    MsgView { kind: "RequestVoteReply", label: label.to_owned(), sentence, epoch, routine: false }
}

fn append_entries(rpc: &AppendEntries) -> MsgView {
    let (term, leader, prev) = (rpc.term, rpc.leader_id, rpc.prev_log_index);
    let before = if prev == Index(0) {
        "from the log's beginning".to_owned()
    } else {
        format!("after entry {prev} (term {})", rpc.prev_log_term)
    };
    let commit = format!("committed up to {}", rpc.leader_commit);
    let (label, sentence) = match rpc.entries.as_slice() {
        [] => ("heartbeat".to_owned(), format!("{leader} leads term {term}; {commit}.")),
        [entry] => {
            let text = entry_text(entry);
            (
                format!("append {text}"),
                format!("{leader} leads term {term}: store {text} {before}; {commit}."),
            )
        }
        [first, .., last] => {
            let count = rpc.entries.len();
            (
                batch_label(&rpc.entries),
                format!(
                    "{leader} leads term {term}: store {count} entries, {} to {}, {before}; {commit}.",
                    entry_text(first),
                    entry_text(last)
                ),
            )
        }
    };
    let routine = rpc.entries.is_empty();
    MsgView { kind: "AppendEntries", label, sentence, epoch: Some(term.0), routine }
}

/// `append x=1 & 2 more`. A client's command stands before the no-op that precedes it: `append x=1 & no-op`.
fn batch_label(entries: &[Entry]) -> String {
    let command = entries.iter().position(|entry| entry.command != Command::NoOp).filter(|&index| index > 0);
    let mut parts: Vec<String> =
        command.into_iter().chain([0]).map(|index| entry_text(&entries[index])).collect();
    if entries.len() > parts.len() {
        parts.push(format!("{} more", entries.len() - parts.len()));
    }
    format!("append {}", parts.join(" & "))
}

fn entry_text(entry: &Entry) -> String {
    command_text(&entry.command)
}

fn append_entries_reply(raft: &Raft, reply: &AppendEntriesReply) -> MsgView {
    let term = reply.term;
    let (label, sentence) = match &reply.result {
        Appended::Match(index) if raft.is(Variant::NoConsistencyCheck) => {
            (format!("ok {index}"), format!("I have entries up to {index}, unchecked (term {term})."))
        }
        Appended::Match(index) => {
            (format!("ok {index}"), format!("My log agrees with yours up to {index} (term {term})."))
        }
        Appended::OldTerm => ("no".to_owned(), format!("Your term is over; mine is {term}.")),
        Appended::Conflict { prev_log_index, retry_at } => (
            "no".to_owned(),
            format!(
                "My log does not agree with yours at {prev_log_index}; try from {retry_at} (term {term})."
            ),
        ),
    };
    let routine = reply.heartbeat && matches!(reply.result, Appended::Match(_));
    MsgView { kind: "AppendEntriesReply", label, sentence, epoch: Some(term.0), routine }
}

fn client_request(request: &Request) -> MsgView {
    let Request { client, serial, op, .. } = request;
    let verb = if op.is_read() { "read" } else { "write" };
    MsgView {
        kind: "Request",
        label: format!("{verb} {}", op.short().trim_end_matches('?')),
        sentence: format!("{client}'s request {serial}: {}.", named::call(op)),
        epoch: None,
        routine: false,
    }
}

fn client_reply(raft: &Raft, reply: &Reply) -> MsgView {
    let serial = reply.serial;
    let (label, sentence) = match &reply.answer {
        Answer::Outcome(ApplyResult::Done(ret)) => {
            let may_skip_commit = raft.reads_locally() || raft.is(Variant::ApplyUncommitted);
            let done = if may_skip_commit { "executed" } else { "committed and executed" };
            (ret.to_string(), format!("Request {serial} is {done}: {ret}."))
        }
        Answer::Outcome(ApplyResult::Stale { latest }) => {
            ("stale".to_owned(), format!("Request {serial} is too old: {latest} were executed."))
        }
        Answer::NotLeader { hint: Some(leader) } => (
            format!("ask {leader}"),
            format!("I do not lead, {leader} does: request {serial} belongs there."),
        ),
        Answer::NotLeader { hint: None } => {
            ("no leader".to_owned(), format!("I do not lead and know of no leader for request {serial}."))
        }
        Answer::NotYet => (
            "not yet".to_owned(),
            format!("The servers cannot change at this moment: ask again for request {serial}."),
        ),
    };
    MsgView { kind: "Reply", label, sentence, epoch: None, routine: false }
}
