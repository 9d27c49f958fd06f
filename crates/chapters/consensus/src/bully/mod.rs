//! The bully election: the highest node that is up becomes the coordinator (Garcia-Molina, *Elections in a Distributed
//! Computing System*, IEEE Transactions on Computers C-31(1), 1982, §III and Appendix I).
//!
//! A node that has lost contact with the coordinator calls every node above it. If one of them answers, that node has
//! the better claim, and the caller waits. If none answers within T, all of them are down, and the caller takes over:
//!
//! 1. It **halts** the nodes below it. They drop what they were doing and follow nobody.
//! 2. It tells them that it is the new **coordinator**.
//! 3. **Reorganization**: it works out their new task and gives it to them.
//!
//! Two nodes that are up then never follow different coordinators (Assertion 1). This needs every message to arrive in
//! time (Assumption 8) and every node to answer at once (Assumption 9). Without these, a silent node may still be up,
//! and a partition produces two coordinators. No other protocol can do better (Theorem 2).
//!
//! A node's state vector is on disk, and each change to it is written at once (Assumption 4). The pending call is only
//! in memory, so a node starts a new election after a crash.
//!
//! With `algorithm = textbook`, the nodes follow the simpler form in `textbook/mod.rs`: Election, OK and Coordinator.

mod algorithm;
mod describe;
mod election;
mod explored;
mod facts;
mod textbook;

use std::fmt;

use lightcone_building_blocks::client::{Call, Caller, Calls, Fallback, Timeout};
use lightcone_building_blocks::words::JoinOr;
use lightcone_building_blocks::{operations, params, variants};
use lightcone_sim::ids::{MsgId, OpId};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::protocol::{Awaited, Info, MsgView, Parts, Pictures, Status, View, Weight, Words};
use lightcone_sim::scenario::Latency;
use lightcone_sim::sorted::Set;
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

use self::algorithm::{Algorithm, GarciaMolina};
use self::election::Waits;
use self::facts::ClientFact;
use self::textbook::Textbook;

#[derive(Clone, Debug)]
pub struct Bully {
    params: Params,
    servers: u16,
    algorithm: &'static dyn Algorithm,
}

variants! {
    pub enum AlgorithmName {
        GarciaMolina,
        Textbook,
    }
}

params! {
    pub struct Params {
        pub answer_within: Ns = Ns::ms(40) => "T: a node that has not answered by then is down, in ns",
        pub check_every: Ns = Ns::ms(200) => "how often the coordinator checks the others, in ns",
        pub silence: Ns = Ns::ms(400)
            => "how long a node waits for a silent coordinator before it calls it, in ns",
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct (none), follow-anybody, no-halt",
        pub algorithm: AlgorithmName = AlgorithmName::GarciaMolina
            => "garcia-molina, or textbook, with the messages Election, OK and Coordinator",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// A node follows any node that calls itself coordinator, even if another node has halted it since.
        FollowAnybody => "follow only the node that halted you last",
        /// A new coordinator does not halt the nodes below it first.
        NoHalt => "halt the lower nodes before leading",
    }
}

/// A node's status (`s` in the paper).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Standing {
    /// The node has started or recovered, and has not been halted since.
    #[default]
    Down,
    /// The node is waiting for a coordinator, or is about to become one.
    Election,
    /// The node has a coordinator, but no task yet.
    Reorganization,
    /// The node is working on its task.
    Normal,
}

/// A node's state vector, S(i).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct StateVector {
    /// `s` in the paper.
    pub standing: Standing,
    /// `c` in the paper.
    pub coordinator: Option<NodeId>,
    /// The last node to halt this one (`h` in the paper).
    pub halted_by: Option<NodeId>,
    /// At a coordinator: the nodes below it that are up (`Up`).
    pub up: Set<NodeId>,
    /// The task: here, the nodes that share the work (`d`).
    pub task: Set<NodeId>,
}

/// A remote procedure call (Appendix I). A `NodeId` argument is the caller.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Procedure {
    AreYouThere,
    AreYouNormal,
    /// Stops the callee's work, because the caller intends to become the coordinator.
    Halt(NodeId),
    NewCoordinator(NodeId),
    Ready(NodeId, Set<NodeId>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Call(Procedure),
    /// The reply to a call, and whether the callee's status was `Normal`.
    Return(Procedure, bool),
    Who(OpId),
    Follows(OpId, Option<NodeId>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Server(Server),
    Client(Calls<Who>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    me: NodeId,
    waits: Waits,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Triggers the first election after startup.
    Recovery,
    /// A call got no answer within T.
    NoAnswer,
    Check,
    /// The coordinator has been silent for `Params::silence`.
    Timeout,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Who;

operations! {
    Who { "who" => Who }
    usage: "the one operation is `who`: who is the coordinator?",
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Coordinator(pub Option<NodeId>);

impl fmt::Display for Coordinator {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Some(node) => node.fmt(f),
            None => f.write_str("nobody"),
        }
    }
}

impl fmt::Display for Standing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, f)
    }
}

impl StateVector {
    /// Returns this node's coordinator, or `None` during recovery or an election.
    pub(crate) fn follows(&self) -> Option<NodeId> {
        self.coordinator.filter(|_| matches!(self.standing, Standing::Reorganization | Standing::Normal))
    }
}

fn names(nodes: &Set<NodeId>) -> String {
    nodes.iter().join_or(", ", "nobody")
}

impl Bully {
    /// Four nodes that start together. The coordinator crashes after a second, and comes back after another.
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let servers = nodes.unwrap_or(4);
        let mut scenario = Scenario { until: Ns::s(3), ..Scenario::new(Self::NAME, servers) };
        // A round trip takes at most 30 ms, which is within T.
        scenario.network.latency = Latency::Uniform { min: Ns::ms(5), max: Ns::ms(15) };
        scenario.workload.clients = 0;
        let highest = NodeId::server(servers.saturating_sub(1));
        scenario.push(Ns::s(1), Action::Crash { node: highest });
        scenario.push(Ns::s(2), Action::Recover { node: highest });
        scenario
    }

    pub(crate) fn examples() -> Vec<(&'static str, Scenario)> {
        // E crashes. Its last heartbeat to B is lost, so B misses it first.
        let mut scenario = Scenario { until: Ns::ms(700), script: Vec::new(), ..Self::scenario(Some(5)) };
        scenario.params.insert("algorithm".to_owned(), "textbook".into());
        scenario.network.latency = Latency::Constant(Ns::ms(10));
        let highest = NodeId::server(4);
        scenario.push(Ns::ms(205), Action::Drop { message: MsgId::new(highest, 2) });
        scenario.push(Ns::ms(300), Action::Crash { node: highest });
        vec![("The textbook's bully: Election, OK, Coordinator", scenario)]
    }

    fn on_client(&self, calls: &mut Calls<Who>, event: Event<'_, Bully>, ctx: &mut Ctx<'_, Bully>) {
        let pending_id = calls.current().map(|call| call.id);
        match event {
            Event::Op { id, op, at } => calls.submit_call(self, Call { id, op, at }, ctx),
            Event::Message { from, msg: Msg::Follows(id, coordinator) } if pending_id == Some(*id) => {
                let coordinator = Coordinator(*coordinator);
                ctx.report(ClientFact::Learns { from, coordinator });
                calls.answer(self, coordinator, ctx)
            }
            Event::Timer(_) => calls.retry(self, ctx),
            Event::Message { .. } => ctx.report(ClientFact::IgnoresAnswer),
        }
    }
}

impl Protocol for Bully {
    type Params = Params;
    type State = State;
    type Stable = StateVector;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Who;
    type Ret = Coordinator;
    const NAME: &'static str = "bully";
    const TITLE: &'static str = "Bully election";
    const SUMMARY: &'static str =
        "Elects the highest node that is up as the coordinator, and is safe only if messages arrive in time";
    const INFO: Info = Info {
        chapter: "Consensus",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: Self::examples,
        ops: &["who"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(params: Params, nodes: Nodes) -> Result<Bully, String> {
        let algorithm: &dyn Algorithm = match params.algorithm {
            AlgorithmName::GarciaMolina => &GarciaMolina,
            AlgorithmName::Textbook if params.variant == Variant::Correct => &Textbook,
            AlgorithmName::Textbook => {
                return Err("the variants leave out rules of `garcia-molina`: `textbook` has only `correct`"
                    .to_owned());
            }
        };
        let spans = [
            ("answer_within", params.answer_within),
            ("check_every", params.check_every),
            ("silence", params.silence),
        ];
        match spans.iter().find(|(_, span)| *span == Ns::ZERO) {
            _ if nodes.servers == 0 => Err("there must be a server to elect".to_owned()),
            Some((name, _)) => Err(format!("`{name}` must be more than 0")),
            None => Ok(Bully { params, servers: nodes.servers, algorithm }),
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, Bully>) -> State {
        let me = ctx.me();
        if me.is_client() {
            return State::Client(Calls::new(NodeId::server(0)));
        }

        let mut server = Server { me, waits: Waits::Nothing };
        self.algorithm.boot(self, &mut server, ctx);
        State::Server(server)
    }

    fn on(&self, state: &mut State, event: Event<'_, Bully>, ctx: &mut Ctx<'_, Bully>) {
        match state {
            State::Server(server) => self.algorithm.on(self, server, event, ctx),
            State::Client(calls) => self.on_client(calls, event, ctx),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Bully>>> {
        self.algorithm.monitors()
    }

    fn promises(&self) -> Promises {
        // A node that does not answer within T is presumed down, so the one-way latency must be at most T / 2.
        let latency = Ns(self.params.answer_within.0 / 2);
        Promises::invariants(self.algorithm.tolerates()).latency(latency).sizes(&[3, 4, 5])
    }
}

impl Words for Bully {
    /// Empty, because the epoch only serves to give nodes their coordinator's colour.
    fn epoch_name(&self, _: u64) -> String {
        String::new()
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        self.algorithm.describe(msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        self.algorithm.describe_timer(*timer).to_owned()
    }

    fn awaited(&self, timer: &Timer) -> Option<Awaited> {
        match timer {
            Timer::NoAnswer | Timer::Timeout => Some(Awaited::Message),
            Timer::Recovery | Timer::Check => None,
        }
    }

    fn pseudocode(&self) -> Option<&str> {
        Some(self.algorithm.pseudocode())
    }
}

impl Pictures for Bully {
    fn status(&self, state: &State, vector: &StateVector) -> Status {
        let State::Server(server) = state else {
            return Status { role: "client", weight: Weight::Thin, epoch: None };
        };
        let coordinator = vector.follows();
        let leads = coordinator == Some(server.me);
        let takes_over = vector.standing == Standing::Election && vector.halted_by == Some(server.me);
        let role = match vector.standing {
            Standing::Down => "recovery",
            Standing::Election => "election",
            Standing::Reorganization => "reorganization",
            Standing::Normal if leads => "coordinator",
            Standing::Normal => "normal",
        };
        let weight = match () {
            () if leads => Weight::Thick,
            () if takes_over || server.waits == Waits::Ok => Weight::Dashed,
            () => Weight::Thin,
        };
        Status { role, weight, epoch: coordinator.map(colour) }
    }

    fn view(&self, state: &State, vector: &StateVector) -> View {
        match state {
            State::Client(calls) => View::default().field("waiting", calls.waiting()),
            State::Server(_) => self.algorithm.view(vector),
        }
    }

    fn pictures(&self, state: Option<&State>, vector: &StateVector) -> Vec<Picture> {
        let coordinator = vector.follows().filter(|_| matches!(state, Some(State::Server(_))));
        Vec::from_iter(
            coordinator.map(|node| Picture::value("coordinator", Item::new(node)).of_epoch(colour(node))),
        )
    }
}

/// Returns the colour shared by a coordinator and its followers.
fn colour(coordinator: NodeId) -> u64 {
    u64::from(coordinator.number()) + 1
}

impl Caller<Bully> for Calls<Who> {
    type Config = Bully;

    fn calls(&mut self) -> &mut Calls<Who> {
        self
    }

    fn timeout(bully: &Bully, ctx: &Ctx<'_, Bully>) -> Timeout<Timer> {
        Timeout::new(Timer::NoAnswer, bully.params.silence, Fallback::Next(ctx.server_count()))
    }

    fn message(&self) -> Option<Msg> {
        self.current().map(|call| Msg::Who(call.id))
    }
}
