//! Raft, from the paper: Diego Ongaro and John Ousterhout, *In Search of an Understandable Consensus Algorithm
//! (Extended Version)*, 2014. Names, rules and sections are the paper's; Figure 2 is spread over this module's files.
//!
//! # What it is for
//!
//! Several servers keep one log of commands and execute it in order, so that all their state machines go through the
//! same states. As long as a majority of the servers is up and can talk, clients are served; what was answered once is
//! never forgotten, whoever crashes and whatever the network loses. It is never wrong for reasons of time: clocks only
//! decide how soon it gets on.
//!
//! # How it works
//!
//! Time is cut into **terms** (§5.1), numbered upwards. A server that hears of a newer term enters it at once; what
//! comes from an older one it refuses. Each server is a follower, a candidate or a leader.
//!
//! **Election** (§5.2, `election.rs`). A follower that hears no leader for a while begins a new term, votes for itself
//! and asks the others. Each server has one vote a term, so that no two candidates of a term can both have a majority.
//! Waiting times are random, so that usually one candidate is far ahead. And a vote is refused to a candidate whose log
//! is less up to date than the voter's own (§5.4.1): a majority holds every committed entry, so who is elected by a
//! majority has them all.
//!
//! **Replication** (§5.3, `replication.rs`). Only the leader takes commands: it appends them to its log and sends them
//! to the others, together with index and term of the entry before. A follower that has no such entry refuses, and the
//! leader goes back until the two logs agree; from there on, the follower's log becomes the leader's. An entry that
//! a majority stores is **committed** and is executed; but a leader counts only entries of its own term so, and those
//! before them are committed with them (§5.4.2). That is why it begins its term with an entry that does nothing.
//!
//! **Clients** (§8, `client.rs`, and the kit's [`Machine`]) look for the leader, number their requests and repeat those that are not
//! answered. The state machine remembers each client's latest number and answer, and executes nothing twice. Reads go
//! through the log like writes: that makes every operation linearizable, and costs a round.
//!
//! # What is kept on disk
//!
//! currentTerm, votedFor and log\[\], written **before** any message that depends on them. A server that votes, crashes
//! and forgets can elect two leaders in one term; [`Variant::VoteNotPersisted`] shows it. Amnesia, which takes the
//! disk as well, is outside of what Raft promises to survive.
//!
//! # How we know
//!
//! The five properties of Figure 3 are watched in every run, by `monitors`. For each there is a [`Variant`] without the
//! rule that protects it, and random runs find it out. So it is with clients' requests (§8) and with each extension.
//!
//! # Extensions
//!
//! They are Diego Ongaro's, *Consensus: Bridging Theory and Practice*, 2014, and off unless a parameter asks for them.
//!
//! | parameter | what it does | where |
//! |---|---|---|
//! | [`Params::pre_vote`] | a server asks who would vote for it before it begins a term (§9.6) | `prevote.rs` |
//! | [`Params::check_quorum`] | a leader that no majority answers steps down (§6.2) | `check_quorum.rs` |
//! | [`Params::read_index`] | a leader asks a majority, and answers reads without the log (§6.4) | `read_index.rs` |
//! | [`Params::snapshot_after`] | servers replace their logs by snapshots (§5.1, and §7 of the paper) | `snapshot.rs` |
//! | [`Params::transfer_after`] | a leader hands over to another server (§3.10) | `transfer.rs` |
//! | [`Params::lease`] | a leader answers reads by itself for a while (§6.4.1): then clocks do decide | `lease.rs` |
//! | [`Params::members`] | so many servers begin, the others wait to be added | `membership.rs`, `config.rs` |
//!
//! Servers come and go (§4) when a client asks for it, with or without parameters.

mod check_quorum;
mod client;
mod describe;
mod election;
mod explored;
mod lease;
mod membership;
mod messages;
mod model;
mod monitors;
mod narrowed;
mod params;
mod pictures;
mod prevote;
mod read_index;
mod replication;
mod scenarios;
mod server;
mod snapshot;
mod state;
mod transfer;

use std::sync::Arc;

use lightcone_kit::client::Caller;
use lightcone_kit::hunted;
use lightcone_sim::ids::{NodeId, Nodes};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::numbers::Gauge;
use lightcone_sim::pictures::Picture;
use lightcone_sim::promise::Promises;
use lightcone_sim::protocol::{Ctx, Event, LogView, MsgView, Protocol, Status, View};
use lightcone_sim::scenario::Scenario;

use server::Step;

pub use messages::{
    Answer, AppendEntries, AppendEntriesReply, Appended, Heartbeat, HeartbeatReply, InstallSnapshot, Msg,
    Reply, RequestVote, RequestVoteReply, TimeoutNow, Timer,
};
pub use params::{Params, Variant};
pub use state::{Client, Lease, Progress, Reads, Role, Server, Stable, State, WaitingRead};

pub use crate::compat::raft::*;

/// The protocol, with its parameters.
#[derive(Clone, Debug)]
pub struct Raft {
    params: Params,
    /// The configuration with which the cluster begins.
    first_config: Arc<Config>,
}

impl Raft {
    /// Whether this variant runs.
    fn is(&self, variant: Variant) -> bool {
        self.params.variant == variant
    }

    /// The term on every server's disk at the beginning: the latest that any given log knows of. Nobody has given a vote in
    /// it, or nobody remembers.
    fn first_term(&self) -> Term {
        Term(self.params.logs.iter().flatten().max().copied().unwrap_or(0))
    }
}

impl Protocol for Raft {
    type Params = Params;
    type State = State;
    type Stable = Stable;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "raft";
    const TITLE: &'static str = "Raft";
    const CHAPTER: &'static str = "Consensus";
    const SUMMARY: &'static str = "Servers elect a leader. A majority stores each command, then all servers execute the commands in one order.";
    const PARAMS: &'static [(&'static str, &'static str)] = params::DESCRIPTIONS;
    const OPS: &'static [&'static str] = &["put x 1", "get x", "append x 2", "cas x 1 2"];
    const OPERATOR_OPS: &'static [&'static str] =
        &["add-server", "add-learner", "remove-server", "joint", "leave-joint"];

    fn new(params: Params, nodes: Nodes) -> Result<Raft, String> {
        params.check(nodes)?;
        let count = if params.members == 0 { nodes.servers } else { params.members };
        let first_config = Arc::new(Config::of((0..count).map(NodeId::server)));
        Ok(Raft { params, first_config })
    }

    fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(5))
    }

    fn examples() -> Vec<(&'static str, Scenario)> {
        scenarios::all()
    }

    fn disk(&self, node: NodeId) -> Stable {
        let given = self.params.logs.get(usize::from(node.number())).filter(|_| !node.is_client());
        let mut disk = Stable::default();
        for &term in given.into_iter().flatten() {
            disk.log.append(Entry { term: Term(term), command: Command::NoOp });
        }
        if !node.is_client() {
            disk.current_term = self.first_term();
        }
        disk
    }

    fn boot(&self, ctx: &mut Ctx<'_, Raft>) -> State {
        if ctx.me().is_client() {
            State::Client(self.boot_client(ctx))
        } else {
            State::Server(self.boot_server(ctx))
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, Raft>, ctx: &mut Ctx<'_, Raft>) {
        match state {
            State::Server(server) => {
                let mut step = Step { raft: self, server, ctx };
                match event {
                    Event::Message { from, msg } => step.on_message(from, msg),
                    Event::Timer(timer) => step.on_timer(timer),
                    // Operations are clients' business.
                    Event::Op { .. } => {}
                }
            }
            State::Client(client) => match event {
                Event::Message { from, msg: Msg::Reply(reply) } => client.on_reply(self, from, reply, ctx),
                Event::Timer(Timer::Retry) => client.retry(self, ctx),
                Event::Op { id, op, at } => client.on_op(self, id, op, at, ctx),
                Event::Message { .. } | Event::Timer(_) => {}
            },
        }
    }

    fn status(&self, state: &State, stable: &Stable) -> Status {
        describe::status(state, stable)
    }

    fn view(&self, state: &State, stable: &Stable) -> View {
        describe::view(self, state, stable)
    }

    fn log(&self, state: Option<&State>, stable: &Stable, before: u64, count: u64) -> Option<LogView> {
        Some(describe::log(state, stable, before, count))
    }

    fn pictures(&self, state: Option<&State>, stable: &Stable) -> Vec<Picture> {
        match state {
            Some(State::Server(server)) => pictures::of_server(self, server, stable),
            _ => Vec::new(),
        }
    }

    fn gauges(&self, state: &State, stable: &Stable) -> Vec<Gauge> {
        let State::Server(server) = state else { return Vec::new() };
        // Entries that the server stores and does not know to be committed.
        let lag = stable.log.last_index().0.saturating_sub(server.commit_index.0);
        vec![Gauge::level("commit lag", lag as usize)]
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        describe::describe(msg)
    }

    fn facts(&self, msg: &Msg) -> Vec<(&'static str, i64)> {
        let term = msg.term().map(|term| ("term", i64::try_from(term.0).unwrap_or(i64::MAX)));
        let granted = match msg {
            Msg::RequestVoteReply(reply) => Some(("voteGranted", i64::from(reply.vote_granted))),
            _ => None,
        };
        term.into_iter().chain(granted).collect()
    }

    fn with_fact(&self, msg: &Msg, name: &str, value: i64) -> Option<Msg> {
        match (name, msg) {
            ("term", msg) => msg.with_term(Term(u64::try_from(value).ok()?)),
            ("voteGranted", Msg::RequestVoteReply(reply)) => {
                let vote_granted = value.rem_euclid(2) == 1;
                Some(Msg::RequestVoteReply(RequestVoteReply { vote_granted, ..reply.clone() }))
            }
            _ => None,
        }
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        let text = match timer {
            Timer::Election => "election timeout",
            Timer::Heartbeat => "heartbeat",
            Timer::Retry => "ask again",
            Timer::Transfer => "hand over",
            Timer::Snapshot => "snapshot written",
        };
        text.to_owned()
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Raft>>> {
        monitors::all(self)
    }

    fn promises(&self) -> Promises {
        let under = hunted::with_lease(self.params.lease);
        // Without CheckQuorum, a server that was removed calls elections for ever (dissertation, §4.2.3).
        let is_undisturbed = self.params.check_quorum || self.params.members == 0;
        // Without its no-op, a leader waits for a write before it changes members or answers reads by itself.
        let is_live = is_undisturbed && self.params.noop;
        let changes: &[&str] =
            &["add-server {s}", "remove-server {s}", "add-learner {s}", "add-server {s} remove-server {s}"];
        // A majority of the servers need not be a majority of the members.
        let has_all_voters = self.params.members == 0;
        Promises::invariants(under)
            .model("linearizable", under)
            .service(is_live.then_some(under))
            .service_during_faults((is_live && has_all_voters).then_some(under))
            .sizes(&[3, 3, 4, 5])
            .option(&["pre_vote=true"])
            .option(&["check_quorum=true"])
            .option(&[
                "read_index=true",
                "read_index=true",
                "lease=140ms",
                "lease=140ms transfer_after=300ms",
            ])
            .option(&["transfer_after=200ms", "transfer_after=700ms"])
            .option(&["snapshot_after=3", "snapshot_after=10"])
            .option(&["members=3", "members=4", "members=2"])
            .option(&["max_entries=1"])
            .option(&["noop=false"])
            .option(&["client_timeout=100ms"])
            .workload(hunted::STORE)
            .rare_ops(if self.params.members == 0 { &[] } else { changes })
    }
}
