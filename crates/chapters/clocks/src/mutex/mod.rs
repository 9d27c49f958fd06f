//! Mutual exclusion by logical clocks: Lamport, *Time, Clocks, and the Ordering of Events in a Distributed System*
//! (Communications of the ACM 21, 1978).
//!
//! Processes share one resource, without a central scheduler. The paper requires:
//!
//! - I: a process which has been granted the resource must release it before it can be granted to another;
//! - II: different requests must be granted in the order in which they are made;
//! - III: if every process which is granted the resource eventually releases it, every request is eventually granted.
//!
//! Every process has a logical clock and a queue of requests, ordered by timestamp and then by process (⇒). [`process`]
//! implements the five rules:
//!
//! - Rule 1: to request, a process queues *Tm:Pi* and sends it to every other process.
//! - Rule 2: the receiver queues the request and sends a timestamped acknowledgement.
//! - Rule 3: to release, a process dequeues its request and sends a timestamped release to every other process.
//! - Rule 4: the receiver dequeues the request.
//! - Rule 5: a process enters when its request is first in its queue, and it has a later message from every other
//!   process.
//!
//! **Assumptions.** The paper assumes reliable FIFO channels. Here messages are numbered and handled in order
//! ([`lightcone_building_blocks::fifo`]). Unless `resend` is set, a lost message blocks its channel, which is safe but can stop all
//! progress. The paper also assumes no failures, since a single one halts the system. A process that restarts has lost
//! its clock, queue and channels. It detects this by a flag on disk, and takes no further part.
//!
//! I and II hold under any fault except disk loss. III also requires that `resend` is set, no process crashes, and
//! every partition heals.
//!
//! With `algorithm = ricart-agrawala`, the processes follow `ricart_agrawala/mod.rs` instead of the five rules.

use lightcone_building_blocks::fifo::{Channels, Packet};
use lightcone_building_blocks::{params, variants};
use lightcone_sim::ids::MsgId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::protocol::{Awaited, Info, MsgView, Parts, Pictures, Status, View, Words};
use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

use algorithm::{Algorithm, Lamport};
use facts::NodeFact as Fact;
use messages::{Body, Enter, Request, Served, Timer};
use process::Process;
use ricart_agrawala::RicartAgrawala;

mod algorithm;
mod describe;
mod facts;
pub mod messages;
pub mod monitors;
pub mod process;
mod ricart_agrawala;

#[derive(Clone, Debug)]
pub struct Mutex {
    params: Params,
    servers: u16,
    algorithm: &'static dyn Algorithm,
}

variants! {
    pub enum AlgorithmName {
        Lamport,
        RicartAgrawala,
    }
}

params! {
    pub struct Params {
        pub variant: Variant = Variant::Correct => "correct, or broken: no-acknowledgement, no-fifo",
        pub hold: Ns = Ns::ms(80) => "how long a process stays inside, in ns of local time",
        pub resend: Ns = Ns::ZERO
            => "time until an unacknowledged message is sent again, in ns of local time; 0: never",
        pub algorithm: AlgorithmName = AlgorithmName::Lamport
            => "lamport, or ricart-agrawala, which defers replies and needs no release",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// A process enters as soon as its own request is the first in its own queue (rule 5 without its second half).
        NoAcknowledgement => "hear from every peer before entering",
        /// Messages are handled in order of arrival instead of in FIFO order.
        NoFifo => "handle each channel in FIFO order",
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Process(Process),
    Client(Channels<Body>),
    /// The node lost its state in a crash and takes no further part.
    Gone,
}

impl Mutex {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(3), ..Scenario::new(Self::NAME, nodes.unwrap_or(3)) };
        scenario.workload.clients = 2;
        scenario.workload.start = Ns::ms(100);
        scenario.workload.every = Ns::ms(200);
        scenario.workload.ops = vec![WeightedOp { op: "enter".to_owned(), weight: 1 }];
        scenario
    }

    pub(crate) fn servers(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.servers).map(NodeId::server)
    }

    /// Encodes a request as an epoch number, preserving the total order.
    pub(crate) fn number(&self, request: Request) -> u64 {
        request.time.saturating_sub(1) * u64::from(self.servers) + u64::from(request.process.number()) + 1
    }

    fn client(&self, channels: &mut Channels<Body>, event: Event<'_, Mutex>, ctx: &mut Ctx<'_, Mutex>) {
        let me = ctx.me();
        match event {
            Event::Op { id, at, .. } => {
                let process = at.unwrap_or(NodeId::server(me.number() % self.servers));
                ctx.report(Fact::Asks { server: process });
                channels.send(process, Body::Enter(id), ctx);
            }
            Event::Message { from, msg } => {
                for body in channels.receive(from, msg, ctx) {
                    if let Body::Done(op, request) = body {
                        ctx.report(Fact::Learns { from, request });
                        ctx.reply(op, Served(request));
                    }
                }
            }
            Event::Timer(_) => channels.repeat(ctx),
        }
    }
}

impl Protocol for Mutex {
    type Params = Params;
    type State = State;
    type Stable = bool; // Whether the node has run before.
    type Msg = Packet<Body>;
    type Timer = Timer;
    type Op = Enter;
    type Ret = Served;

    const NAME: &'static str = "mutex";
    const TITLE: &'static str = "Mutual exclusion by logical clocks";
    const SUMMARY: &'static str =
        "Processes share a lock without a coordinator, and take turns by their Lamport timestamps";
    const INFO: Info = Info {
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples,
        opens_with: &["tidy"],
        ops: &["enter"],
        epoch: "request",
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(params: Params, nodes: Nodes) -> Result<Mutex, String> {
        if params.hold < Ns::us(1) {
            return Err(format!("hold is {}: it takes at least 1 µs (1000)", params.hold));
        }
        if params.resend > Ns::ZERO && params.resend < Ns::ms(1) {
            return Err(format!("resend is {}: at least 1 ms (1000000), or 0 for never", params.resend));
        }
        let algorithm: &dyn Algorithm = match params.algorithm {
            AlgorithmName::Lamport => &Lamport,
            AlgorithmName::RicartAgrawala if params.variant == Variant::Correct => &RicartAgrawala,
            AlgorithmName::RicartAgrawala => {
                return Err(
                    "the variants leave out rules of `lamport`: `ricart-agrawala` has only `correct`"
                        .to_owned(),
                );
            }
        };
        Ok(Mutex { params, servers: nodes.servers, algorithm })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Mutex>) -> State {
        let me = ctx.me();
        if *ctx.stable() {
            ctx.report(Fact::StaysOut);
            return State::Gone;
        }

        ctx.report(Fact::Starts);
        ctx.persist(|ran| *ran = true);
        let channels = Channels::new(self.params.resend, self.algorithm.needs_fifo(self));
        match me.is_client() {
            true => State::Client(channels),
            false => State::Process(Process::new(channels)),
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, Mutex>, ctx: &mut Ctx<'_, Mutex>) {
        match (state, event) {
            (State::Client(channels), event) => self.client(channels, event, ctx),
            (State::Process(process), Event::Message { from, msg }) => {
                if self.algorithm.needs_fifo(self) && matches!(msg, Packet::Numbered(..)) {
                    ctx.report(Fact::ReceivesInOrder);
                }
                for body in process.channels.receive(from, msg, ctx) {
                    self.algorithm.handle(self, process, from, body, ctx);
                }
            }
            (State::Process(process), Event::Timer(Timer::Leave)) => self.algorithm.leave(self, process, ctx),
            (State::Process(process), Event::Timer(Timer::Again)) => process.channels.repeat(ctx),
            (State::Gone, _) => ctx.report(Fact::DoesNothing),
            (State::Process(_), Event::Op { .. }) => {}
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Mutex>>> {
        vec![Box::new(monitors::MutualExclusion::default()), Box::new(monitors::Order::default())]
    }

    fn promises(&self) -> Promises {
        Promises::default().option(&["resend=200ms"]).sizes(&[2, 3, 4])
    }
}

impl Words for Mutex {
    fn epoch_name(&self, epoch: u64) -> String {
        let (servers, number) = (u64::from(self.servers).max(1), epoch.saturating_sub(1));
        let process = NodeId::server((number % servers) as u16);
        Request { time: number / servers + 1, process }.to_string()
    }

    fn describe(&self, msg: &Packet<Body>) -> MsgView {
        msg.describe(|body| self.algorithm.describe(self, body))
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Leave => "leaves".to_owned(),
            Timer::Again => "repeats".to_owned(),
        }
    }

    fn awaited(&self, _: &Timer) -> Option<Awaited> {
        None
    }

    fn pseudocode(&self) -> Option<&str> {
        Some(self.algorithm.pseudocode())
    }
}

impl Pictures for Mutex {
    fn status(&self, state: &State, _: &bool) -> Status {
        describe::status(self, state)
    }

    fn view(&self, state: &State, _: &bool) -> View {
        describe::view(self, state)
    }

    fn pictures(&self, state: Option<&State>, _: &bool) -> Vec<Picture> {
        let Some(State::Process(process)) = state else { return Vec::new() };
        self.algorithm.pictures(process)
    }
}

/// A and C are asked to enter within 5 ms, by c1 and c2; every message takes 20 ms.
fn two_ask() -> Scenario {
    let mut scenario = Scenario { until: Ns::ms(600), ..Mutex::scenario(None) };
    scenario.workload.ops.clear();
    scenario.network.latency = Latency::Constant(Ns::ms(20));
    for (client, node, at) in [(0, 0, 100), (1, 2, 105)] {
        let (client, node) = (NodeId::client(client), Some(NodeId::server(node)));
        scenario.push(Ns::ms(at), Action::Op { client, op: Enter.to_string(), node });
    }
    scenario
}

fn examples() -> Vec<(&'static str, Scenario)> {
    let with = |variant: Variant| {
        let mut scenario = two_ask();
        let value = serde_json::to_value(variant).unwrap_or_default();
        scenario.params.insert("variant".to_owned(), value);
        scenario
    };
    let mut stopped = two_ask();
    stopped.push(Ns::ms(110), Action::Crash { node: NodeId::server(1) });
    let mut overtaken = with(Variant::NoFifo);
    let request = MsgId::new(NodeId::server(0), 2);
    overtaken.push(Ns::ms(125), Action::Hold { message: request });
    overtaken.push(Ns::ms(190), Action::Deliver { message: request });
    let mut deferring = two_ask();
    deferring.params.insert("algorithm".to_owned(), "ricart-agrawala".into());
    vec![
        ("Two ask at once", two_ask()),
        ("One process crashes, and nobody enters", stopped),
        ("Broken: nobody waits for acknowledgements", with(Variant::NoAcknowledgement)),
        ("Broken: a request is overtaken", overtaken),
        ("Ricart-Agrawala: a reply is deferred", deferring),
    ]
}
