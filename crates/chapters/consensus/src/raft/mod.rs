//! Raft, from the paper: Diego Ongaro and John Ousterhout, *In Search of an Understandable Consensus Algorithm
//! (Extended Version)*, 2014. Names, rules and sections are the paper's; Figure 2 is spread over this module's files.
//!
//! # Guarantees
//!
//! Several servers keep one log of commands and execute it in order, so that all their state machines go through the
//! same states. Clients are served as long as a majority of the servers is up and connected. Acknowledged commands
//! survive crashes and message loss. Safety does not depend on clocks; only progress does.
//!
//! # Algorithm
//!
//! Time is divided into numbered **terms** (§5.1). A server that sees a newer term enters it at once, and rejects
//! requests from older terms. Each server is a follower, a candidate or a leader.
//!
//! **Election** (§5.2, `election.rs`). A follower that hears from no leader for a while starts a new term, votes for
//! itself and requests votes from the others. Each server has one vote per term, so at most one candidate can win a
//! majority. Timeouts are random, so split votes are rare. A server refuses a candidate whose log is less up to date
//! than its own (§5.4.1). Since a majority stores each committed entry, the winner has all of them.
//!
//! **Replication** (§5.3, `replication.rs`). The leader appends commands to its log and sends them to the followers,
//! with the index and term of the preceding entry. A follower that lacks that entry rejects the append. The leader
//! backs up until the logs agree, and overwrites the follower's log from there. An entry of the leader's own term is
//! **committed** once a majority stores it, which also commits all earlier entries (§5.4.2). That is why a leader
//! starts its term with a no-op entry.
//!
//! **Clients** (§8, `client.rs`, and the shared `Machine`) find the leader, number their requests and retry on
//! timeout. The state machine stores each client's latest number and result, and skips duplicates. Reads go through the
//! log like writes, which makes them linearizable but costs a round trip.
//!
//! # Durable state
//!
//! `currentTerm`, `votedFor` and `log[]` are written **before** any message that depends on them. A server that forgets
//! its vote in a crash can elect two leaders in one term, as [`Variant::VoteNotPersisted`] shows. Raft does not promise
//! to survive the loss of a disk (amnesia).
//!
//! # Checks
//!
//! `monitors` checks the five properties of Figure 3 in every run. For each property, a [`Variant`] omits the rule that
//! protects it, and random runs find the violation. The same holds for client sessions (§8) and the extensions.
//!
//! # Extensions
//!
//! These come from Diego Ongaro, *Consensus: Bridging Theory and Practice*, 2014, and are off by default.
//!
//! | parameter | effect | file |
//! |---|---|---|
//! | [`Params::pre_vote`] | a server checks that it could win before it starts a term (§9.6) | `prevote.rs` |
//! | [`Params::check_quorum`] | a leader steps down if no majority answers (§6.2) | `check_quorum.rs` |
//! | [`Params::read_index`] | a leader asks a majority, and answers reads without the log (§6.4) | `read_index.rs` |
//! | [`Params::snapshot_after`] | servers replace their logs by snapshots (§5.1, and §7 of the paper) | `snapshot.rs` |
//! | [`Params::transfer_after`] | a leader hands over to another server (§3.10) | `transfer.rs` |
//! | [`Params::lease`] | a leader answers reads locally (§6.4.1); safety then depends on clocks | `lease.rs` |
//! | [`Params::members`] | the initial cluster size; the other servers wait to be added | `membership.rs` |
//!
//! Clients can request membership changes (§4) whatever the parameters.

mod check_quorum;
mod client;
mod describe;
mod election;
mod explored;
mod facts;
mod given;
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

use lightcone_building_blocks::client::Caller;
use lightcone_building_blocks::hunted;
use lightcone_building_blocks::replicated::{Command, Config, Entry, Index, Op, Ret, Term};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::given::Given;
use lightcone_sim::protocol::numbers::Gauge;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::protocol::{
    Awaited, Forgery, Info, LogView, Measures, MsgView, Parts, Pictures, Status, View, Words, call,
};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Protocol, Scenario};

use server::Step;

pub(crate) use given::read_op;
pub use messages::{
    Answer, AppendEntries, AppendEntriesReply, Appended, Heartbeat, Msg, Reply, RequestVote,
    RequestVoteReply, Timer,
};
pub use params::{Params, Variant};
pub use state::{Client, Lease, Progress, Reads, Role, Server, Stable, State};

#[derive(Clone, Debug)]
pub struct Raft {
    params: Params,
    first_config: Arc<Config>,
    /// Empty without a given state.
    given: Vec<given::GivenServer>,
}

impl Raft {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(5))
    }

    fn is(&self, variant: Variant) -> bool {
        self.params.variant == variant
    }

    /// Returns the highest initial term. With `Params::logs`, every server starts in that term, without a vote.
    fn first_term(&self) -> Term {
        Term(self.params.logs.iter().flatten().max().copied().unwrap_or(0)).max(self.given_term())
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
    const SUMMARY: &'static str = "Keeps one log on several servers: they elect a leader, which commits its own entries once a majority has them";
    const INFO: Info = Info {
        chapter: "Consensus",
        params: params::DESCRIPTIONS,
        is_duration: |param| params::DURATIONS.contains(&param),
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::all,
        opens_with: &["tidy", "nodes=3", "p.noop=false", r#"view.state=["term","voted","log"]"#],
        ops: &["put x 1", "get x", "append x 2", "cas x 1 2"],
        operator_ops: &["add-server", "add-learner", "remove-server", "joint", "leave-joint"],
        spoken: &[
            ("write {}:{}→{}", "change {} from {} to {}"),
            ("add-server {}", "add server {}"),
            ("write +({})", "add learner {}"),
            ("write +{}", "add server {}"),
            ("write −{}", "remove server {}"),
            ("add-learner {}", "add learner {}"),
            ("remove-server {}", "remove server {}"),
        ],
        epoch: "term",
        legend: pictures::LEGEND,
        ..Info::NONE
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures().with_forgery();

    fn new(params: Params, nodes: Nodes) -> Result<Raft, String> {
        params.check(nodes)?;
        let count = if params.members == 0 { nodes.servers } else { params.members };
        let first_config = Arc::new(Config::of((0..count).map(NodeId::server)));
        Ok(Raft { params, first_config, given: Vec::new() })
    }

    fn start_from(&mut self, given: &Given, nodes: Nodes) -> Result<(), String> {
        if !self.params.logs.is_empty() {
            return Err("`logs` and `start` both give the first state: keep one of them".to_owned());
        }
        self.given = given::read(given, nodes)?;
        Ok(())
    }

    fn disk(&self, node: NodeId) -> Stable {
        if let Some(given) = self.given_server(node) {
            return given.disk.clone();
        }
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
                    // Only clients receive operations.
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

    fn monitors(&self) -> Vec<Box<dyn Monitor<Raft>>> {
        monitors::all(self)
    }

    fn checks(&self, invariant: &str) -> bool {
        match invariant {
            explored::NO_STALE_READ => self.reads_locally(),
            explored::NO_NEEDLESS_TERM => self.params.pre_vote,
            _ => true,
        }
    }

    fn promises(&self) -> Promises {
        let under = hunted::with_lease(self.params.lease);
        // Without CheckQuorum, a server that was removed calls elections for ever (dissertation, §4.2.3).
        let is_undisturbed = self.params.check_quorum || self.params.members == 0;
        // Without the no-op, a leader needs a client's write before it can change members or answer reads locally.
        let is_live = is_undisturbed && self.params.noop;
        let changes: &[&str] =
            &["add-server {s}", "remove-server {s}", "add-learner {s}", "add-server {s} remove-server {s}"];
        // Promise service during faults only if all servers are members. Otherwise a majority of the servers may be up
        // while a majority of the members is not.
        let has_all_voters = self.params.members == 0;
        Promises::invariants(under)
            .model("linearizable", under)
            .earlier_calls(self.earlier_calls())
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

impl Words for Raft {
    fn pseudocode(&self) -> Option<&str> {
        Some(include_str!("rules.txt"))
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        describe::describe(self, msg)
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

    fn awaited(&self, timer: &Timer) -> Option<Awaited> {
        match timer {
            Timer::Election => Some(Awaited::Message),
            Timer::Retry => Some(Awaited::Answers),
            Timer::Heartbeat | Timer::Transfer | Timer::Snapshot => None,
        }
    }
}

impl Pictures for Raft {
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
            // A client's disk stays empty.
            None if *stable != Stable::default() => pictures::of_disk(stable, Index(0)).into(),
            _ => Vec::new(),
        }
    }
}

impl Measures for Raft {
    fn gauges(&self, state: &State, stable: &Stable) -> Vec<Gauge> {
        let State::Server(server) = state else { return Vec::new() };
        // Entries that the server stores and does not know to be committed.
        let lag = stable.log.last_index().0.saturating_sub(server.commit_index.0);
        vec![Gauge::level("commit lag", lag as usize)]
    }

    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}

impl Forgery for Raft {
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
}
