//! Single-decree Paxos, after Lamport, *Paxos Made Simple* (2001); section numbers below are that paper's.
//!
//! A group of processes must choose exactly **one** of the proposed values, although messages can be lost, reordered or
//! duplicated, and processes can crash and restart (§2.1).
//!
//! A value is *chosen* once a majority of acceptors has accepted it. Any two majorities share a member. One attempt is
//! not always enough: three acceptors may each accept a different value. So acceptors must be able to accept again, and
//! any later proposal must carry the value already chosen. The protocol ensures this by maintaining invariant P2c of
//! §2.2:
//!
//! > For any v and n, if a proposal with value v and number n is issued, then there is a set S consisting of a
//! > majority of acceptors such that either (a) no acceptor in S has accepted any proposal numbered less than n, or
//! > (b) v is the value of the highest-numbered proposal among all proposals numbered less than n accepted by the
//! > acceptors in S.
//!
//! A proposer must therefore learn which proposals the acceptors *have* accepted, and make them *promise* not to accept
//! any more with a lower number. Hence two phases:
//!
//! | | from | to | message | says |
//! |---|---|---|---|---|
//! | 1a | proposer | acceptors | `prepare n` | promise me to accept nothing below n; what have you accepted? |
//! | 1b | acceptor | proposer | `promise n` | I promise; here is the highest proposal that I accepted, if any |
//! | 2a | proposer | acceptors | `accept n v` | accept v: the value of the highest reported proposal, or else my own |
//! | 2b | acceptor | learners | `accepted n v` | I accepted it, since I have promised nothing above n |
//!
//! Modules:
//!
//! - [`proposer`]: phases 1a and 2a, unique ballots, and retries (§2.2, §2.4);
//! - `acceptor`: phases 1b and 2b, and the state that must be on disk before a reply (§2.2, §2.5);
//! - `learner`: learning the chosen value, also after a restart (§2.3);
//! - [`client`]: submits a value, and retries with another server on timeout;
//! - [`monitors`]: checks agreement and validity.
//!
//! By default every server plays all three roles (§2.5). A server handles messages to itself directly, without the
//! network.
//!
//! With `only_proposer`, acceptors send `accepted` only to the proposer, as lecturers draw it. Any other server learns the
//! value through a ballot of its own, in which it must adopt that value.
//!
//! Proposers can duel forever (§2.4): each prepares a higher ballot before the other's proposal is accepted. This is
//! safe, but no value is chosen, and no protocol can rule that out (Fischer, Lynch and Paterson). Random back-off makes
//! a long duel unlikely.

use std::ops::Range;

use lightcone_building_blocks::client::{Call, Caller};
use lightcone_building_blocks::synod::Ballot;
use lightcone_building_blocks::{hunted, params, variants};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::given::{Flaw, Given};
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{
    Awaited, Forgery, Info, Measures, MsgView, Parts, Pictures, Status, View, Words, call,
};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

use acceptor::Acceptor;
use client::Client;
use learner::Learner;
use messages::{Msg, Op, Proposal, Ret, Timer};
use proposer::Proposer;

pub(crate) mod acceptor;
pub mod client;
mod describe;
mod explored;
mod facts;
mod given;
pub(crate) mod learner;
pub mod messages;
mod model;
pub mod monitors;
mod notation;
pub mod proposer;
mod scenarios;

params! {
    pub struct Params {
        pub variant: Variant = Variant::Correct
            => "correct, or broken: promise-not-persisted, ignore-accepted, quorum-too-small, invent-value",
        pub proposers: u16 = 0 => "how many servers propose (the first ones); 0: all",
        pub acceptors: u16 = 0 => "how many servers accept (those after the proposers); 0: all",
        pub learners: u16 = 0 => "how many servers learn (the last ones); 0: all",
        pub timeout: Ns = Ns::ms(200)
            => "how long a proposer gives a phase before it tries a higher ballot, in ns",
        /// After k rejections in a row, the proposer waits up to k + 1 times as long.
        pub back_off: Ns = Ns::ms(50) => "how long a proposer waits at least after it was turned down, in ns",
        pub ask_every: Ns = Ns::s(1) => "how often a learner that knows nothing asks, in ns",
        pub client_timeout: Ns = Ns::s(1) => "how long a client waits before it asks another server, in ns",
        pub only_proposer: bool = false => "whether acceptors answer only the proposer, so that there are no other learners",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// Acceptors keep promises only in memory, and forget them in a crash.
        PromiseNotPersisted => "write each promise to disk",
        /// Proposers ignore the accepted proposals reported in phase 1.
        IgnoreAccepted => "adopt the value of the highest accepted ballot",
        /// A quorum is one acceptor short of a majority.
        QuorumTooSmall => "a quorum needs a majority",
        /// A proposer that is free to choose proposes a value that no client asked for.
        InventValue => "propose only a value that a client asked for",
    }
}

#[derive(Clone, Debug)]
pub struct Paxos {
    params: Params,
    proposers: Range<u16>,
    acceptors: Range<u16>,
    /// Empty with `only_proposer`.
    learners: Range<u16>,
    /// Empty without a given state.
    given: Vec<given::GivenServer>,
}

/// A server's durable state. The fields of roles that it does not play keep their defaults.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// Proposer: the round of its latest ballot, or 0 if there is none. Persisted so that no ballot is used for two
    /// proposals (§2.5).
    pub round: u32,
    /// Acceptor: the highest ballot promised. Lower ballots are rejected.
    pub promised: Option<Ballot>,
    /// Acceptor: the highest proposal that it has accepted.
    pub accepted: Option<Proposal>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Server(Server),
    Client(Client),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    pub proposer: Option<Proposer>,
    pub acceptor: Option<Acceptor>,
    /// Present on every server, because proposers also need the outcome of their ballots.
    pub learner: Learner,
}

impl Paxos {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::default(nodes)
    }

    fn range(role: &Range<u16>) -> impl Iterator<Item = NodeId> + use<> {
        role.clone().map(NodeId::server)
    }

    fn plays(role: &Range<u16>, node: NodeId) -> bool {
        !node.is_client() && role.contains(&node.number())
    }

    pub fn is_acceptor(&self, node: NodeId) -> bool {
        Self::plays(&self.acceptors, node)
    }

    pub(crate) fn majority(&self) -> usize {
        self.acceptors.len() / 2 + 1
    }

    /// Returns the quorum size in use: a majority, except in the variant `QuorumTooSmall`.
    pub(crate) fn quorum(&self) -> usize {
        match self.params.variant {
            // Broken: two such quorums need not share a member.
            Variant::QuorumTooSmall => (self.majority() - 1).max(1),
            _ => self.majority(),
        }
    }

    /// Whether a chosen value is the only one ever chosen.
    fn is_choice_final(&self) -> bool {
        matches!(self.params.variant, Variant::Correct | Variant::InventValue)
    }

    /// Encodes a ballot as the paper's proposal number. Different proposers get disjoint sets of numbers (§2.5).
    pub(crate) fn number(&self, ballot: Ballot) -> u64 {
        let round = u64::from(ballot.round).saturating_sub(1);
        round * self.proposers.len() as u64 + u64::from(ballot.proposer.number()) + 1
    }

    fn ballot(&self, number: u64) -> Ballot {
        let proposers = (self.proposers.len() as u64).max(1);
        let (round, proposer) = (number.saturating_sub(1) / proposers, number.saturating_sub(1) % proposers);
        Ballot { round: round as u32 + 1, proposer: NodeId::server(proposer as u16) }
    }

    fn send(&self, server: &mut Server, to: NodeId, msg: Msg, ctx: &mut Ctx<'_, Paxos>) {
        if to == ctx.me() { self.receive(server, to, &msg, ctx) } else { ctx.send(to, msg) }
    }

    /// Sends `msg` to all servers in `role`. If this server is one of them, it handles its own copy last, so that `msg`
    /// goes out before any message that it triggers.
    fn broadcast(&self, server: &mut Server, role: &Range<u16>, msg: &Msg, ctx: &mut Ctx<'_, Paxos>) {
        let me = ctx.me();
        for to in Self::range(role).filter(|&to| to != me) {
            ctx.send(to, msg.clone());
        }
        if Self::plays(role, me) {
            self.receive(server, me, msg, ctx);
        }
    }

    fn receive(&self, server: &mut Server, from: NodeId, msg: &Msg, ctx: &mut Ctx<'_, Paxos>) {
        match msg {
            Msg::Request { value } => self.on_request(server, from, value, ctx),
            Msg::Prepare { ballot } => self.on_prepare(server, from, *ballot, ctx),
            Msg::Promise { ballot, accepted } => self.on_promise(server, from, *ballot, accepted, ctx),
            Msg::Accept { proposal } => self.on_accept(server, from, proposal, ctx),
            Msg::Accepted { proposal } => self.on_accepted(server, from, proposal, ctx),
            Msg::Nack { ballot, promised } => self.on_nack(server, from, *ballot, *promised, ctx),
            Msg::Ask => self.on_ask(server, from, ctx),
            Msg::Chosen { value } => self.on_chosen(server, from, value, ctx),
        }
    }
}

/// Returns a range of `count` servers (0 means all) that starts at `first`, or earlier if it would not fit.
fn role(name: &str, count: u16, first: u16, servers: u16) -> Result<Range<u16>, String> {
    if count > servers {
        return Err(format!(
            "{count} {name} need as many servers, and there are {servers}: ask for fewer {name}"
        ));
    }
    let count = if count == 0 { servers } else { count };
    let first = first.min(servers - count);
    Ok(first..first + count)
}

impl Protocol for Paxos {
    type Params = Params;
    type State = State;
    type Stable = Stable;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "paxos";
    const TITLE: &'static str = "Paxos";
    const SUMMARY: &'static str =
        "Proposers, acceptors and learners choose one value, and never two, whatever gets lost";
    const INFO: Info = Info {
        chapter: "Consensus",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy", "p.only_proposer=true", r#"view.state=["promised","accepted"]"#],
        ops: &["propose tea", "propose coffee"],
        epoch: "ballot",
        legend: describe::LEGEND,
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures().with_forgery();

    fn new(params: Params, nodes: Nodes) -> Result<Paxos, String> {
        let servers = nodes.servers;
        if servers == 0 {
            return Err("Paxos needs at least one server".to_owned());
        }
        let proposers = role("proposers", params.proposers, 0, servers)?;
        let acceptors = role("acceptors", params.acceptors, proposers.end, servers)?;
        let learners = role("learners", params.learners, servers, servers)?;
        let learners = if params.only_proposer { 0..0 } else { learners };
        for (name, span) in [
            ("timeout", params.timeout),
            ("back_off", params.back_off),
            ("ask_every", params.ask_every),
            ("client_timeout", params.client_timeout),
        ] {
            if span < Ns::us(1) {
                return Err(format!("{name} is {span}: a wait takes at least 1 µs (1000)"));
            }
        }
        Ok(Paxos { params, proposers, acceptors, learners, given: Vec::new() })
    }

    fn start_from(&mut self, given: &Given, nodes: Nodes) -> Result<(), String> {
        self.given = self.read_given(given, nodes)?;
        Ok(())
    }

    fn disk(&self, node: NodeId) -> Stable {
        self.given_server(node).map(|given| given.disk.clone()).unwrap_or_default()
    }

    fn boot(&self, ctx: &mut Ctx<'_, Paxos>) -> State {
        let me = ctx.me();
        if me.is_client() {
            return State::Client(Client::new(self, me));
        }
        let mut server = Server {
            proposer: Self::plays(&self.proposers, me).then(Proposer::default),
            acceptor: self.is_acceptor(me).then(|| Acceptor::boot(ctx.stable())),
            learner: Learner::default(),
        };
        if let Some(promised) = ctx.stable().promised.filter(|_| !ctx.is_first_step()) {
            ctx.report(facts::AcceptorFact::Remembers { promised });
        }
        if Self::plays(&self.learners, me) {
            self.boot_learner(&mut server, ctx);
        }
        State::Server(server)
    }

    fn on(&self, state: &mut State, event: Event<'_, Paxos>, ctx: &mut Ctx<'_, Paxos>) {
        match (state, event) {
            (State::Server(server), Event::Message { from, msg }) => self.receive(server, from, msg, ctx),
            (State::Server(server), Event::Timer(Timer::Retry)) => self.on_retry(server, ctx),
            (State::Server(server), Event::Timer(Timer::Ask)) => self.ask(server, ctx),
            (State::Client(client), Event::Message { msg: Msg::Chosen { value }, .. }) => {
                client.on_chosen(self, value, ctx);
            }
            (State::Client(client), Event::Timer(Timer::Resend)) => client.retry(self, ctx),
            (State::Client(client), Event::Op { id, op, at }) => {
                client.submit_call(self, Call { id, op, at: at.filter(|node| !node.is_client()) }, ctx)
            }
            // Other events are for roles that this node does not have.
            _ => {}
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Paxos>>> {
        let mut all: Vec<Box<dyn Monitor<Paxos>>> =
            vec![Box::new(monitors::Agreement::default()), Box::new(monitors::Validity::default())];
        all.extend(self.flaws().map(Flaw::monitor));
        all
    }

    fn promises(&self) -> Promises {
        let all_play_all_roles =
            self.proposers == self.acceptors && (self.learners.is_empty() || self.acceptors == self.learners);
        Promises::default()
            .model("linearizable", Hazards::ASYNCHRONOUS)
            .earlier_calls(self.earlier_calls())
            .service(Hazards::ASYNCHRONOUS)
            .service_during_faults(all_play_all_roles.then_some(Hazards::ASYNCHRONOUS))
            .sizes(&[3, 4, 5])
            .option(&["proposers=2 acceptors=3 learners=2"])
            .workload(hunted::PROPOSALS)
    }
}

impl Words for Paxos {
    fn epoch_name(&self, epoch: u64) -> String {
        self.ballot(epoch).to_string()
    }

    fn pseudocode(&self) -> Option<&str> {
        Some(include_str!("rules.txt"))
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(self, msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Retry => "retry",
            Timer::Ask => "inquiry",
            Timer::Resend => "client timeout",
        }
        .to_owned()
    }

    fn awaited(&self, timer: &Timer) -> Option<Awaited> {
        match timer {
            Timer::Resend => Some(Awaited::Message),
            Timer::Retry => Some(Awaited::Answers),
            Timer::Ask => None,
        }
    }
}

impl Pictures for Paxos {
    fn status(&self, state: &State, stable: &Stable) -> Status {
        describe::status(self, state, stable)
    }

    fn view(&self, state: &State, stable: &Stable) -> View {
        describe::view(self, state, stable)
    }

    fn pictures(&self, state: Option<&State>, stable: &Stable) -> Vec<Picture> {
        match state {
            Some(State::Client(_)) => Vec::new(),
            Some(State::Server(server)) => describe::pictures(self, Some(server), stable),
            None => describe::pictures(self, None, stable),
        }
    }
}

impl Measures for Paxos {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}

impl Forgery for Paxos {
    fn facts(&self, msg: &Msg) -> Vec<(&'static str, i64)> {
        msg.facts()
    }

    fn with_fact(&self, msg: &Msg, name: &str, value: i64) -> Option<Msg> {
        msg.with_fact(name, value)
    }
}
