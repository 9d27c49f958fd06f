//! Two-phase commit, after Gray, *Notes on Data Base Operating Systems* (1978), Lampson and Sturgis, *Crash Recovery in
//! a Distributed Data Storage System* (1979), and above all Bernstein, Hadzilacos and Goodman, *Concurrency Control and
//! Recovery in Database Systems* (1987), chapter 7. Names and section numbers are that book's.
//!
//! A transaction that has worked on several nodes must commit on all of them or on none, though any node may refuse or
//! crash. §7.3 asks for:
//!
//! - AC1: all processes that reach a decision reach the same one;
//! - AC2: a process cannot reverse its decision after it has reached one;
//! - AC3: the commit decision can only be reached if *all* processes voted yes;
//! - AC4: if there are no failures and all processes voted yes, the decision will be to commit;
//! - AC5: if all failures are repaired and no new ones occur for long enough, all processes will reach a decision.
//!
//! The protocol (§7.4) has a voting phase and a decision phase. Each process logs a record before it sends:
//!
//! | coordinator (A) | participant (all others) | on disk first |
//! |---|---|---|
//! | `vote-request` → | | coordinator: start-2pc |
//! | | ← `yes`, or `no` (and aborts at once) | participant: yes, or abort |
//! | `commit` if all said yes, else `abort` → | | coordinator: commit or abort |
//! | | applies the decision; ← `ack` | participant: commit or abort |
//! | closes the transaction | | coordinator: end |
//!
//! Between its `yes` and the decision, a participant is **uncertain**. It cannot abort, because the coordinator may
//! have committed, and it cannot commit, because another participant may have voted no. If the coordinator crashes
//! then, the participant is **blocked**: it keeps its locks and keeps asking. §7.4 shows that every atomic commitment
//! protocol can block if communication may fail, and that none lets an uncertain process recover on its own. Asking the
//! other participants can help (*cooperative termination*): one may know the decision, and one that has not voted yet
//! can still abort.
//!
//! Before the first phase, participants do the transaction's work (`work`, `done`). They abort if no vote request
//! follows in time. With `phases`, the work comes with the vote request, so a run has only the rounds of the table.
//!
//! After a crash, every process recovers from its log (§7.4):
//!
//! - The coordinator aborts transactions that have a start-2pc record but no decision, since it cannot have announced
//!   one. It resends decisions that have no end record.
//! - A participant without a yes record has lost its work, and votes no or aborts. With a yes record but no decision,
//!   it is uncertain and asks.
//!
//! Unlike in the presumed-abort and presumed-commit variants of Mohan, Lindsay and Obermarck (1986), both decisions are
//! forced to disk and acknowledged. The only presumption is that a transaction missing from the coordinator's log was
//! never committed.
//!
//! Start with [`coordinator`] and `participant`. See also [`client`], [`messages`] and [`monitors`].

use lightcone_building_blocks::client::Caller;
use lightcone_building_blocks::commit::{Decision, Op};
use lightcone_building_blocks::list::List;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::{hunted, params, variants};
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::call::{self, CallStatus};
use lightcone_sim::protocol::given::{Flaw, Given};
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{
    Awaited, Forgery, Info, LogView, Measures, MsgView, Parts, Pictures, Status, View, Words,
};
use lightcone_sim::sorted::Set;
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

use client::Client;
use coordinator::Coordinator;
use messages::{Msg, Record, Ret, Timer, Txn};
use participant::Participant;

pub mod client;
pub mod coordinator;
mod describe;
mod explored;
mod facts;
mod given;
pub mod messages;
mod model;
pub mod monitors;
mod notation;
pub(crate) mod participant;
mod scenarios;

pub const COORDINATOR: NodeId = NodeId::server(0);

params! {
    pub struct Params {
        pub variant: Variant = Variant::Correct
            => "correct, or broken: decide-alone, vote-not-persisted, decision-not-forced",
        pub cooperative: bool = false => "whether a blocked participant also asks the other participants",
        pub no_vote_ppm: u32 = 0 => "how many votes in a million are a random no",
        pub vote_timeout: Ns = Ns::ms(200)
            => "how long the coordinator waits for work and for votes before it aborts, in ns",
        pub vote_request_timeout: Ns = Ns::ms(300)
            => "how long a participant waits to be asked for its vote, in ns",
        pub decision_timeout: Ns = Ns::ms(300)
            => "how long an uncertain participant waits before it asks, in ns",
        pub ack_timeout: Ns = Ns::ms(500)
            => "how long the coordinator waits before it repeats its decision, in ns",
        pub client_timeout: Ns = Ns::s(1) => "how long a client waits before it asks again, in ns",
        pub phases: bool = false => "whether the work comes with the vote request, and headings name the two phases",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// An uncertain participant that hears nothing for a while aborts by itself.
        DecideAlone => "after voting yes, wait for the decision",
        /// A participant votes yes without logging the vote.
        VoteNotPersisted => "write a yes to disk before sending it",
        /// The coordinator announces its decision first, and logs it only after all acknowledgements.
        DecisionNotForced => "write the decision to disk before sending it",
    }
}

#[derive(Clone, Debug)]
pub struct TwoPhaseCommit {
    params: Params,
    servers: u16,
    /// Each server's first log. Empty without a given state.
    given: Vec<Vec<Record>>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// The append-only distributed transaction log (§7.4).
    pub dt_log: List<Record>,
    /// Coordinator: the last number given to a transaction, so that no two share one.
    pub last_txn: Txn,
    /// Coordinator: the calls that it aborted before it asked for votes.
    aborted_early: TreeMap<OpId, Txn>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Coordinator(Coordinator),
    Participant(Participant),
    Client(Client),
}

impl TwoPhaseCommit {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::default(nodes)
    }

    pub(crate) fn participants(&self) -> Set<NodeId> {
        (0..self.servers).map(NodeId::server).filter(|&node| node != COORDINATOR).collect()
    }
}

/// Appends a log record, which is durable before any later effect of this step.
fn log(record: Record, ctx: &mut Ctx<'_, TwoPhaseCommit>) {
    ctx.persist(|disk| disk.dt_log.push_back(record));
}

impl Protocol for TwoPhaseCommit {
    type Params = Params;
    type State = State;
    type Stable = Stable;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "2pc";
    const TITLE: &'static str = "Two-phase commit";
    const SUMMARY: &'static str =
        "A coordinator and its participants commit a transaction everywhere or nowhere";
    const INFO: Info = Info {
        chapter: "Transactions",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy", "p.phases=true"],
        ops: &["run", "run no=B"],
        legend: describe::LEGEND,
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures().with_forgery();

    fn new(params: Params, nodes: Nodes) -> Result<TwoPhaseCommit, String> {
        if nodes.servers < 2 {
            return Err(
                "two-phase commit needs a coordinator and at least one participant: 2 nodes".to_owned()
            );
        }
        for (name, span) in [
            ("vote_timeout", params.vote_timeout),
            ("vote_request_timeout", params.vote_request_timeout),
            ("decision_timeout", params.decision_timeout),
            ("ack_timeout", params.ack_timeout),
            ("client_timeout", params.client_timeout),
        ] {
            if span < Ns::us(1) {
                return Err(format!("{name} is {span}: a wait takes at least 1 µs (1000)"));
            }
        }
        if params.no_vote_ppm > 1_000_000 {
            return Err(format!("no_vote_ppm is {}: more than a million in a million", params.no_vote_ppm));
        }
        Ok(TwoPhaseCommit { params, servers: nodes.servers, given: Vec::new() })
    }

    fn start_from(&mut self, given: &Given, nodes: Nodes) -> Result<(), String> {
        self.given = given::read(given, nodes.servers)?;
        Ok(())
    }

    fn disk(&self, node: NodeId) -> Stable {
        self.given_disk(node)
    }

    fn boot(&self, ctx: &mut Ctx<'_, TwoPhaseCommit>) -> State {
        match ctx.me() {
            client if client.is_client() => State::Client(Client::default()),
            COORDINATOR => State::Coordinator(self.recover_coordinator(ctx)),
            _ => State::Participant(self.recover_participant(ctx)),
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, TwoPhaseCommit>, ctx: &mut Ctx<'_, TwoPhaseCommit>) {
        match (state, event) {
            (State::Coordinator(coordinator), Event::Message { from, msg }) => {
                self.coordinator_hears(coordinator, from, msg, ctx);
            }
            (State::Coordinator(coordinator), Event::Timer(Timer::Votes(txn))) => {
                self.on_votes_timeout(coordinator, txn, ctx);
            }
            (State::Coordinator(coordinator), Event::Timer(Timer::Acks(txn))) => {
                self.on_acks_timeout(coordinator, txn, ctx);
            }
            (State::Participant(participant), Event::Message { from, msg }) => {
                self.participant_hears(participant, from, msg, ctx);
            }
            (State::Participant(participant), Event::Timer(Timer::VoteRequest(txn))) => {
                self.on_vote_request_timeout(participant, txn, ctx);
            }
            (State::Participant(participant), Event::Timer(Timer::Decision(txn))) => {
                self.on_decision_timeout(participant, txn, ctx);
            }
            (State::Client(client), Event::Op { id, op, at }) => client.on_op(self, id, op, at, ctx),
            (State::Client(client), Event::Timer(Timer::Outcome)) => client.retry(self, ctx),
            (State::Client(client), Event::Message { msg: Msg::Outcome { op, txn, decision }, .. }) => {
                client.on_outcome(self, *op, *txn, *decision, ctx);
            }
            // Any other event is meant for a different role.
            _ => {}
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<TwoPhaseCommit>>> {
        let mut all: Vec<Box<dyn Monitor<TwoPhaseCommit>>> =
            vec![Box::new(monitors::Atomicity::default()), Box::new(monitors::Unanimity::default())];
        all.extend(self.flaw().map(Flaw::monitor));
        all
    }

    fn promises(&self) -> Promises {
        Promises::default()
            .service(Hazards::ASYNCHRONOUS)
            .sizes(&[2, 3, 4, 5])
            .option(&["cooperative=true"])
            .workload(hunted::COMMITS)
    }
}

impl Words for TwoPhaseCommit {
    fn epoch_name(&self, epoch: u64) -> String {
        // A bare number beside a role would look like a phase.
        if self.params.phases { String::new() } else { Txn(epoch).to_string() }
    }

    fn pseudocode(&self) -> Option<&str> {
        Some(include_str!("rules.txt"))
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        match *msg {
            Msg::Work { txn, .. } if self.params.phases => describe::message(&Msg::VoteRequest { txn }),
            _ => describe::message(msg),
        }
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Votes(txn) => format!("vote timeout {txn}"),
            Timer::Acks(txn) => format!("ack timeout {txn}"),
            Timer::VoteRequest(txn) => format!("vote-request timeout {txn}"),
            Timer::Decision(txn) => format!("decision timeout {txn}"),
            Timer::Outcome => "client timeout".to_owned(),
        }
    }

    fn awaited(&self, _: &Timer) -> Option<Awaited> {
        Some(Awaited::Message)
    }
}

impl Pictures for TwoPhaseCommit {
    fn status(&self, state: &State, stable: &Stable) -> Status {
        describe::status(state, stable, self.params.phases)
    }

    fn pictures(&self, state: Option<&State>, stable: &Stable) -> Vec<Picture> {
        describe::pictures(state, stable, usize::from(self.servers) - 1)
    }

    fn view(&self, state: &State, stable: &Stable) -> View {
        describe::view(state, stable)
    }

    fn log(&self, state: Option<&State>, stable: &Stable, before: u64, count: u64) -> Option<LogView> {
        Some(describe::log(state, stable, before, count))
    }
}

impl Measures for TwoPhaseCommit {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(match ret.decision {
            Decision::Commit => call::Answer::value(ret),
            Decision::Abort => CallStatus::Aborted.into(),
        })
    }
}

impl Forgery for TwoPhaseCommit {
    fn facts(&self, msg: &Msg) -> Vec<(&'static str, i64)> {
        msg.facts()
    }

    fn with_fact(&self, msg: &Msg, name: &str, value: i64) -> Option<Msg> {
        msg.with_fact(name, value)
    }
}
