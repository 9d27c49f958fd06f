//! Raft's rows and parts, in the names of the paper's Figure 2.

mod judge;

use itertools::Itertools;
use lightcone_building_blocks::replicated::{Entry, Index, Log, command_text};
use lightcone_building_blocks::words::TextOr;
use lightcone_consensus::raft::{self, AppendEntries, Appended, Msg, Raft, Role, State, Timer};
use lightcone_sim::protocol::LogItem;
use lightcone_sim::{NodeId, Run, rules};

use super::observe::{ObservedStep, Practised, Server};
use super::part::NONE;
use super::{Part, Row};

impl Practised for Raft {
    const ASSUMPTIONS: &'static str = "No message is under way. Any server may crash or recover, and keeps its disk. Any message may be lost.";

    fn own_state(ObservedStep { before, .. }: &ObservedStep<Raft>) -> Option<Row> {
        let server = running(before)?;
        let row = with_log(before)
            .field("votedFor", before.disk.voted_for.text_or(NONE))
            .field("commitIndex", server.commit_index);

        Some(match &server.role {
            Role::Leader { progress } => {
                let peers = (0..).map(NodeId::server).zip(progress).filter(|&(peer, _)| peer != before.id);
                row.field(
                    "matchIndex",
                    peers.map(|(peer, it)| format!("{peer}: {}", it.match_index)).join(", "),
                )
            }
            Role::Candidate { votes } => row.field("votes from", votes.iter().join(", ")),
            _ => row,
        })
    }

    fn message(msg: &Msg) -> Option<Row> {
        Some(match msg {
            Msg::RequestVote(rpc) => Row::new("RequestVote")
                .field("term", rpc.term)
                .field("lastLogIndex", rpc.last_log_index)
                .field("lastLogTerm", rpc.last_log_term),
            Msg::RequestVoteReply(reply) => Row::new("its answer to RequestVote")
                .field("term", reply.term)
                .field("voteGranted", reply.vote_granted),
            Msg::AppendEntries(rpc) => Row {
                log: Some(("entries", items(rpc.prev_log_index, &rpc.entries))),
                ..Row::new("AppendEntries")
            }
            .field("term", rpc.term)
            .field("prevLogIndex", rpc.prev_log_index)
            .field("prevLogTerm", rpc.prev_log_term)
            .field("leaderCommit", rpc.leader_commit),
            Msg::AppendEntriesReply(reply) => {
                let row = Row::new("its answer to AppendEntries").field("term", reply.term);
                match reply.result {
                    Appended::Match(index) => row.field("success", true).field("matches up to index", index),
                    _ => row.field("success", false),
                }
            }
            _ => return None,
        })
    }

    fn timeout(timer: &Timer) -> &'static str {
        if *timer == Timer::Election { "Your election timer fires" } else { "Your heartbeat timer fires" }
    }

    fn reaction(
        ObservedStep { before, message, after, sent, servers }: &ObservedStep<Raft>,
    ) -> Option<Vec<Part>> {
        let own = before.disk.current_term;
        let other = message.as_ref().map_or(Some(own), Msg::term)?;
        // The range of terms that is offered shifts with the log's length, so that the right answer has no fixed place
        // in it.
        let highest = own.max(other).0 + u64::from(message.is_none()) + before.disk.log.last_index().0 % 3;
        let current_terms = own.min(other).0.min(highest.saturating_sub(2))..=highest;
        let candidates = [None].into_iter().chain((0..*servers).map(NodeId::server).map(Some));
        let mut parts = vec![
            Part::one("role", "Your role", ["follower", "candidate", "leader"], role(after)),
            Part::one("term", "currentTerm", current_terms, after.disk.current_term),
            Part::one(
                "voted",
                "votedFor",
                candidates.map(|it| it.text_or(NONE)),
                after.disk.voted_for.text_or(NONE),
            ),
        ];

        let mut highest = before.disk.log.last_index().0;
        if let Some(Msg::AppendEntries(rpc)) = message {
            highest = highest.max(rpc.prev_log_index.0 + rpc.entries.len() as u64).max(rpc.leader_commit.0);
            let logs = likely_logs(&entries(&before.disk.log), rpc);
            parts.push(Part::one("log", "Your log's terms", logs, terms(&entries(&after.disk.log))));
        }
        parts.push(Part::one("commit", "commitIndex", 0..=highest, running(after)?.commit_index));

        let [old, new] = [before, after].map(next_indexes);
        let changes = ["falls", "stays", "rises"];
        parts.push(Part::one(
            "next",
            "Its nextIndex",
            changes,
            changes[(new.cmp(&old) as isize + 1) as usize],
        ));

        let answer = |id, [yes, no]: [&str; 2], is_yes| {
            Part::one(id, "You reply", [yes, no], if is_yes { yes } else { no })
        };
        parts.extend(sent.iter().find_map(|msg| match msg {
            Msg::RequestVoteReply(reply) => Some(answer("vote", ["grant", "refuse"], reply.vote_granted)),
            Msg::AppendEntriesReply(reply) => {
                Some(answer("append", ["success", "reject"], matches!(reply.result, Appended::Match(_))))
            }
            _ => None,
        }));
        Some(parts)
    }

    fn overview(servers: &[Server<Raft>]) -> Vec<Row> {
        servers.iter().map(with_log).collect()
    }

    fn judge(run: &Run<Raft>, servers: &[Server<Raft>], _: Option<NodeId>) -> Vec<Part> {
        let all_vote = run.scenario().params.get("members").is_none_or(|it| *it == 0 || *it == servers.len());
        if all_vote { vec![judge::electable(servers), judge::safe_entries(servers)] } else { Vec::new() }
    }

    fn judge_played(run: &Run<Raft>, servers: &[Server<Raft>]) -> Option<Part> {
        Some(judge::occurs(servers, rules::sign(run).is_none()))
    }
}

fn running(server: &Server<Raft>) -> Option<&raft::Server> {
    if let Some(State::Server(server)) = &server.state { Some(server) } else { None }
}

fn role(server: &Server<Raft>) -> &'static str {
    match running(server).map(|it| &it.role) {
        None => "down",
        Some(Role::Leader { .. }) => "leader",
        Some(Role::Candidate { .. }) => "candidate",
        Some(_) => "follower",
    }
}

fn next_indexes(server: &Server<Raft>) -> Vec<Index> {
    match running(server).map(|it| &it.role) {
        Some(Role::Leader { progress }) => progress.iter().map(|it| it.next_index).collect(),
        _ => Vec::new(),
    }
}

fn with_log(server: &Server<Raft>) -> Row {
    Row { log: Some(("log", items(Index(0), &entries(&server.disk.log)))), ..Row::new(server.id) }
        .field("role", role(server))
        .field("currentTerm", server.disk.current_term)
}

fn entries(log: &Log) -> Vec<Entry> {
    log.entries_from(Index(1), log.last_index().0 as u32)
}

fn items(before: Index, entries: &[Entry]) -> Vec<LogItem> {
    let item = |(index, entry): (u64, &Entry)| LogItem {
        index,
        epoch: Some(entry.term.0),
        text: command_text(&entry.command),
        committed: false,
    };
    (before.0 + 1..).zip(entries).map(item).collect()
}

fn terms(entries: &[Entry]) -> String {
    format!("[{}]", entries.iter().map(|entry| entry.term).join(", "))
}

/// The logs that students expect after an append: unchanged, extended, cut and extended, overwritten in place, or cut.
fn likely_logs(own: &[Entry], rpc: &AppendEntries) -> Vec<String> {
    let sent = &rpc.entries[..];
    let kept = &own[..own.len().min(rpc.prev_log_index.0 as usize)];
    let rest = own.get(kept.len() + sent.len()..).unwrap_or_default();

    let logs = [
        own.to_vec(),
        [own, sent].concat(),
        [kept, sent].concat(),
        [kept, sent, rest].concat(),
        kept.to_vec(),
    ];
    logs.iter().map(|log| terms(log)).sorted_by_key(|log| (log.len(), log.clone())).collect()
}
