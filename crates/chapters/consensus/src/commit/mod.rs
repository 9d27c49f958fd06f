//! Paxos Commit, after Gray and Lamport, *Consensus on Transaction Commit* (2006); section numbers are that paper's.
//!
//! # The idea
//!
//! In two-phase commit, only the coordinator knows a transaction's outcome, so its crash blocks all other nodes. Paxos
//! Commit runs one instance of Paxos **for each resource manager**, to agree on whether that manager is prepared (§4).
//! The transaction commits if all instances choose *prepared*. 2F + 1 acceptors store the votes, and any F of them may
//! fail. The leader may fail too: a new leader learns the chosen values from the acceptors.
//!
//! | ballot | from | to | message | says |
//! |---|---|---|---|---|
//! | | first manager | leader | `begin` | I am prepared: let us commit |
//! | | leader | managers | `prepare` | can you commit? |
//! | 0 | manager | acceptors | `yes`, `no` | phase 2a of its own instance: I am prepared, or abort |
//! | 0 | acceptor | leader | `accepted` | phase 2b, for all instances in one message |
//! | | leader | managers | `commit`, `abort` | this is the outcome |
//!
//! Ballot 0 needs no phase 1, because there is no lower ballot and only the manager itself proposes in it.
//!
//! # Failures
//!
//! A leader that times out starts a higher ballot for all instances (phase 1). If an acceptor reports a value for an
//! instance, the leader proposes it again. If no acceptor of a quorum does, the leader proposes *abort*. A prepared
//! manager that times out asks the leader for the outcome, then the next leader, and so on (§4).
//!
//! # Special cases
//!
//! - With F = 0 there is one acceptor. If it is on the leader's machine, this **is** two-phase commit (§5).
//! - [`Params::faster`]: acceptors notify all managers directly, which saves a message delay but takes more messages
//!   (§4).
//!
//! Files: `manager.rs`, `acceptor.rs` and `leader.rs` are the three roles of a server, `learning.rs` derives the
//! outcome from the accepted votes, and `client.rs` runs transactions.

mod acceptor;
mod client;
mod describe;
mod explored;
mod leader;
mod learning;
mod manager;
mod messages;
mod monitors;
mod scenarios;

use std::ops::Range;

use lightcone_building_blocks::client::Caller;
use lightcone_building_blocks::commit::{Decision, Op, Vote};
use lightcone_building_blocks::synod::Acceptor;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::{hunted, params, variants};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::call::{self, CallStatus};
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Awaited, Info, Measures, MsgView, Parts, Pictures, Status, View, Words};
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

pub use client::Client;
pub(crate) use leader::Ballots;
pub use messages::{Ballot, Msg, Ret, Timer, Txn, Votes};

params! {
    /// All times are measured on the node's own clock.
    pub struct Params {
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct, ignore-accepted, accept-old-ballot or quorum-too-small",
        pub faults: u16 = 1 => "how many acceptors may fail (F): there are 2F + 1. 0: two-phase commit",
        /// The paper's N.
        pub managers: u16 = 0
            => "how many servers manage resources, the first ones; 0: all that have no other part",
        /// If set, 2F + 1 servers are acceptors and another F + 1 are leaders.
        pub apart: bool = false
            => "whether acceptors and leaders have machines of their own, after the managers",
        pub faster: bool = false => "whether acceptors tell all managers, and not just the leader",
        /// Each wait is chosen at random between `timeout` and twice `timeout`.
        pub timeout: Ns = Ns::ms(200)
            => "how long servers wait before they ask or take over, in ns of local time",
        pub client_timeout: Ns = Ns::s(1)
            => "how long a client waits before it asks another manager, in ns of local time",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// A leader that takes over proposes *abort*, whatever acceptors tell it.
        IgnoreAccepted => "a new leader adopts the accepted votes",
        /// An acceptor accepts a manager's vote in ballot 0 even after promising a higher ballot.
        AcceptOldBallot => "accept nothing below the promised ballot",
        /// A quorum is F acceptors instead of F + 1.
        QuorumTooSmall => "a quorum needs F + 1 acceptors",
    }
}

#[derive(Clone, Debug)]
pub struct Commit {
    params: Params,
    managers: Range<u16>,
    acceptors: Range<u16>,
    leaders: Range<u16>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// Manager: its own vote on each transaction.
    pub votes: TreeMap<Txn, Vote>,
    /// Manager: the outcome of each finished transaction.
    pub decisions: TreeMap<Txn, Decision>,
    /// Acceptor: the promise and the accepted votes for each transaction.
    pub instances: TreeMap<Txn, Acceptor<Ballot, Votes>>,
    /// Leader: the round of the last ballot that it began. Client: the number of its last transaction.
    pub last: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    /// Manager: transactions whose clients wait for its answer.
    pub asked: Set<Txn>,
    /// Manager: transactions that it has voted on and whose outcome is unknown. The flag is set once it has asked a
    /// leader.
    pub uncertain: Map<Txn, bool>,
    /// Manager: the presumed leader, as an index into `Commit::leaders`.
    pub leader: u16,
    /// Acceptor: votes received in ballot 0 that are not on disk yet.
    pub collected: Map<Txn, Votes>,
    /// Leader: transactions that it has begun or taken over.
    pub ballots: Map<Txn, Ballots>,
    /// The votes reported in `Accepted` messages, by ballot and acceptor.
    pub heard: Map<(Txn, Ballot), Map<NodeId, Votes>>,
    pub known: TreeMap<Txn, Decision>,
    /// The highest round that this server has seen.
    pub round: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Server(Server),
    Client(Client),
}

struct Step<'a, 'c> {
    commit: &'a Commit,
    server: &'a mut Server,
    ctx: &'a mut Ctx<'c, Commit>,
}

impl Commit {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes)
    }

    fn is(&self, variant: Variant) -> bool {
        self.params.variant == variant
    }

    fn all(role: &Range<u16>) -> impl Iterator<Item = NodeId> + use<> {
        role.clone().map(NodeId::server)
    }

    fn plays(role: &Range<u16>, node: NodeId) -> bool {
        !node.is_client() && role.contains(&node.number())
    }

    pub(crate) fn quorum(&self) -> usize {
        let faults = usize::from(self.params.faults);
        if self.is(Variant::QuorumTooSmall) { faults.max(1) } else { faults + 1 }
    }

    fn leader(&self, index: u16) -> NodeId {
        NodeId::server(self.leaders.start + index % self.leaders.len().max(1) as u16)
    }

    /// Returns the server ranges of the managers, acceptors and leaders, in that order.
    fn roles(params: &Params, servers: u16) -> Result<[Range<u16>; 3], String> {
        let acceptors = params.faults.saturating_mul(2).saturating_add(1);
        let others = if params.apart { acceptors.saturating_add(params.faults).saturating_add(1) } else { 0 };
        let managers = if params.managers == 0 { servers.saturating_sub(others) } else { params.managers };
        let needed = managers.max(1).saturating_add(others).max(acceptors);
        if managers == 0 || needed > servers {
            return Err(format!(
                "{} managers and {acceptors} acceptors (2F + 1, with F = {}) need {needed} servers, and there are {servers}",
                managers.max(1),
                params.faults
            ));
        }
        if !params.apart {
            return Ok([0..managers, 0..acceptors, 0..acceptors]);
        }
        let first_leader = managers + acceptors;
        Ok([0..managers, managers..first_leader, first_leader..first_leader + params.faults + 1])
    }
}

impl Step<'_, '_> {
    fn send(&mut self, to: NodeId, msg: Msg) {
        if to == self.ctx.me() { self.on_message(to, &msg) } else { self.ctx.send(to, msg) }
    }

    /// Sends `msg` to all servers in `role`. If this server is one of them, it handles the message directly, after
    /// sending it to the others.
    fn send_all(&mut self, role: &Range<u16>, msg: &Msg) {
        let me = self.ctx.me();
        for to in Commit::all(role).filter(|&to| to != me) {
            self.ctx.send(to, msg.clone());
        }
        if Commit::plays(role, me) {
            self.on_message(me, msg);
        }
    }

    fn wait(&mut self, timer: Timer) {
        let least = self.commit.params.timeout;
        self.ctx.set_timer(timer, least, least + least);
    }

    fn note_known(&mut self, txn: Txn, decision: Decision) {
        let me = self.ctx.me();
        self.ctx.note(|| format!("{me} already knows the outcome of {txn}: {decision}."));
    }

    fn on_message(&mut self, from: NodeId, msg: &Msg) {
        let me = self.ctx.me();
        match msg {
            Msg::Run { txn, no } => self.run(*txn, no),
            Msg::Begin { txn, no } => self.begin(from, *txn, no),
            Msg::Prepare { txn, no } => self.prepare(from, *txn, no),
            Msg::Vote { txn, vote, leader } => self.collect(from, *txn, *vote, *leader),
            Msg::NewBallot { txn, ballot } => self.promise(from, *txn, *ballot),
            Msg::Promise { txn, ballot, accepted } => self.promised(from, *txn, *ballot, accepted),
            Msg::Accept { txn, ballot, votes } => self.accept(from, *txn, *ballot, votes),
            Msg::Accepted { txn, ballot, votes } => self.learn(from, *txn, *ballot, votes),
            Msg::Nack { promised, .. } => {
                self.ctx.note(|| {
                    format!(
                        "{from} has promised ballot {}, so {me}'s next ballot must be higher.",
                        messages::name(*promised)
                    )
                });
                self.server.round = self.server.round.max(messages::round(*promised));
            }
            Msg::Ask { txn } => self.on_ask(from, *txn),
            Msg::Outcome { txn, decision } => self.on_outcome(from, *txn, *decision),
        }
    }

    fn on_timer(&mut self, timer: Timer) {
        match timer {
            Timer::Decide(txn) => self.take_over(txn),
            Timer::Uncertain(txn) => self.ask(txn),
            // Only clients set this timer.
            Timer::Retry => {}
        }
    }
}

impl Protocol for Commit {
    type Params = Params;
    type State = State;
    type Stable = Stable;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "commit";
    const TITLE: &'static str = "Paxos Commit";
    const SUMMARY: &'static str =
        "Commits a transaction on all servers or on none, and does not block when its leader crashes";
    const INFO: Info = Info {
        chapter: "Consensus",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy"],
        ops: &["run", "run no=B"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Commit, String> {
        for (name, span) in [("timeout", params.timeout), ("client_timeout", params.client_timeout)] {
            if span < Ns::ms(1) {
                return Err(format!("{name} is {span}; it must be at least {}", Ns::ms(1)));
            }
        }
        let [managers, acceptors, leaders] = Self::roles(&params, nodes.servers)?;
        Ok(Commit { params, managers, acceptors, leaders })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Commit>) -> State {
        if ctx.me().is_client() {
            return State::Client(Client::default());
        }
        let mut server = Server { known: ctx.stable().decisions.clone(), ..Server::default() };
        Step { commit: self, server: &mut server, ctx }.wait_for_decisions();
        State::Server(server)
    }

    fn on(&self, state: &mut State, event: Event<'_, Commit>, ctx: &mut Ctx<'_, Commit>) {
        match (state, event) {
            (State::Server(server), Event::Message { from, msg }) => {
                Step { commit: self, server, ctx }.on_message(from, msg);
            }
            (State::Server(server), Event::Timer(timer)) => {
                Step { commit: self, server, ctx }.on_timer(timer)
            }
            (State::Client(client), Event::Message { msg: Msg::Outcome { txn, decision }, .. }) => {
                client.on_outcome(self, *txn, *decision, ctx);
            }
            (State::Client(client), Event::Timer(_)) => client.retry(self, ctx),
            (State::Client(client), Event::Op { id, op, at }) => client.on_op(self, id, op, at, ctx),
            // Other events are for roles that this node does not have.
            _ => {}
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Commit>>> {
        vec![Box::<monitors::Atomicity>::default(), Box::<monitors::Unanimity>::default()]
    }

    fn promises(&self) -> Promises {
        Promises::default()
            .service(Hazards::ASYNCHRONOUS)
            .sizes(&[3, 5])
            .option(&["faster=true"])
            .option(&["faults=0", "faults=2"])
            .option(&["client_timeout=300ms"])
            .workload(hunted::COMMITS)
    }
}

impl Words for Commit {
    fn epoch_name(&self, epoch: u64) -> String {
        Txn::of_number(epoch).to_string()
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Decide(txn) => format!("{txn} takes too long"),
            Timer::Uncertain(txn) => format!("how did {txn} end?"),
            Timer::Retry => "client timeout".to_owned(),
        }
    }

    fn awaited(&self, _: &Timer) -> Option<Awaited> {
        Some(Awaited::Message)
    }
}

impl Pictures for Commit {
    fn status(&self, state: &State, stable: &Stable) -> Status {
        describe::status(state, stable)
    }

    fn view(&self, state: &State, stable: &Stable) -> View {
        describe::view(state, stable)
    }

    fn pictures(&self, _: Option<&State>, stable: &Stable) -> Vec<Picture> {
        describe::pictures(stable)
    }
}

impl Measures for Commit {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(match ret.decision {
            Decision::Commit => call::Answer::value(ret),
            Decision::Abort => CallStatus::Aborted.into(),
        })
    }
}
