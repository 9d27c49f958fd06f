//! A causally consistent store (COPS: Lloyd, Freedman, Kaminsky and Andersen, *Don't Settle for Eventual: Scalable
//! Causal Consistency for Wide-Area Storage with COPS*, SOSP 2011).
//!
//! Every replica has all keys, answers its clients locally, and replicates writes asynchronously. A client tracks its
//! reads and writes in a **context**. Each write carries its **nearest dependencies**, those not implied by others
//! (§4.2). Other replicas buffer the write until they have applied these (`dep_check`, §4.3). With `dependencies =
//! false` they do not, and a reply can be seen before its question.
//!
//! `conflict` resolves concurrent writes to one key:
//!
//! - `latest`: the later Lamport time wins, so replicas converge. This is causal+ consistency (§3), also called causal
//!   convergence;
//! - `arrival`: the write applied last wins, so replicas can differ for ever. This is the causal memory of Ahamad,
//!   Neiger, Burns, Kohli and Hutto (*Causal memory: definitions, implementation, and programming*, 1995).
//!
//! A client stays with one replica unless it is sent to another. With `context`, it takes its dependencies along, and
//! the other replica answers only once it has them. Without, the client may miss its own writes.
//!
//! Nothing is guaranteed if a replica loses its disk: it reuses write numbers, and the others mistake its writes for
//! duplicates.
//!
//! - [`client`]: tracks the context;
//! - [`replica`]: applies, buffers and replicates writes;
//! - [`monitors`]: checks causal order and strong convergence.

use std::fmt;

use ecow::EcoString;
use lightcone_building_blocks::register::{Op, Ret};
use lightcone_building_blocks::tree::TreeSet;
use lightcone_building_blocks::{hunted, params};
use lightcone_sim::causality::stamp::version::{Dot, VersionVector};
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Status, View, Words, call};
use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};
use serde::{Deserialize, Serialize};

use client::Client;
use replica::WaitingRequest;

pub mod client;
mod describe;
mod examples;
pub mod monitors;
pub mod replica;

#[derive(Debug)]
pub struct Causal {
    params: Params,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Conflict {
    /// The write with the later Lamport time wins.
    #[default]
    Latest,
    /// The write that the replica applies last wins.
    Arrival,
}

params! {
    pub struct Params {
        pub dependencies: bool = true
            => "whether a replica holds a write back until its dependencies have arrived",
        pub context: bool = true => "whether a client carries its dependencies along to another replica",
        pub conflict: Conflict = Conflict::Latest
            => "which of two concurrent writes stays: latest (by Lamport time, everywhere the same) or arrival",
        pub resend: Ns = Ns::ms(300)
            => "how long a replica waits before it resends to those that may have missed a write, in ns of local time",
    }
}

/// Identifies a write by its origin replica and sequence number.
pub type WriteId = Dot<NodeId>;

/// A set of causal dependencies: writes, each with its key.
pub type Context = Map<WriteId, EcoString>;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Write {
    pub id: WriteId,
    /// The Lamport timestamp.
    pub time: u64,
    pub key: EcoString,
    pub value: EcoString,
    /// The nearest dependencies.
    pub after: Context,
}

impl Write {
    /// Returns the sort key that orders writes identically on all replicas.
    pub(crate) fn version(&self) -> (u64, WriteId) {
        (self.time, self.id)
    }
}

impl fmt::Display for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.key, self.value)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A client's request, with its dependencies.
    Ask(OpId, Op, Context),
    /// The reply, with the ID of the write that was read or made.
    Answer(OpId, Ret, Option<WriteId>),
    Replicate(Write),
    /// Acknowledges `Replicate`.
    Heard(WriteId),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Patience,
    /// A replica retransmits unacknowledged writes.
    Resend,
}

/// The writes that a replica has applied: a gapless prefix per origin in `all`, and the rest in `beyond`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Applied {
    all: VersionVector,
    beyond: Set<WriteId>,
}

impl Applied {
    pub(crate) fn has(&self, id: WriteId) -> bool {
        self.all.knows(id) || self.beyond.contains(&id)
    }

    pub(crate) fn lacks<'a>(&self, context: &'a Context) -> Option<(&'a WriteId, &'a EcoString)> {
        context.iter().find(|(id, _)| !self.has(**id))
    }

    fn insert(&mut self, id: WriteId) {
        self.beyond.insert(id);
        while self.beyond.remove(&Dot { by: id.by, count: self.all.count(id.by) + 1 }) {
            self.all.increment(id.by);
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The replica's Lamport clock.
    pub time: u64,
    /// The visible write of each key.
    pub store: Map<EcoString, Write>,
    pub applied: Applied,
    /// Writes buffered until their dependencies are applied.
    pub waiting: Map<WriteId, Write>,
    /// This replica's own writes, with the peers that have not acknowledged them.
    pub unheard: Map<WriteId, (Write, Set<NodeId>)>,
    /// The client writes already accepted, to detect duplicates.
    pub taken: TreeSet<OpId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// Holds the client requests that wait for their dependencies.
    Replica(Vec<WaitingRequest>),
    Client(Client),
}

impl Protocol for Causal {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    const NAME: &'static str = "causal";
    const TITLE: &'static str = "Causal store";
    const SUMMARY: &'static str =
        "Lets each replica answer on its own, yet never shows a reply before its question";
    const INFO: Info = Info {
        chapter: "Availability and consistency",
        scenario: Some(Self::scenario),
        examples: examples::all,
        opens_with: &["tidy"],
        ops: &["put question lunch?", "get question", "put reply yes", "get reply"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Causal, String> {
        if nodes.servers == 0 {
            return Err("somebody must keep the values: there is no server".to_owned());
        }
        if params.resend < Ns::ms(1) {
            return Err("`resend` is a millisecond at least".to_owned());
        }
        Ok(Causal { params })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Causal>) -> State {
        if ctx.me().is_client() {
            return State::Client(Client::boot(ctx));
        }
        replica::boot(&self.params, ctx);
        State::Replica(Vec::new())
    }

    fn on(&self, state: &mut State, event: Event<'_, Causal>, ctx: &mut Ctx<'_, Causal>) {
        match state {
            State::Replica(asked) => replica::on(&self.params, asked, event, ctx),
            State::Client(client) => client.on(&self.params, event, ctx),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Causal>>> {
        vec![Box::<monitors::CausesFirst>::default(), Box::<monitors::StrongConvergence>::default()]
    }

    fn promises(&self) -> Promises {
        let under = Hazards::ASYNCHRONOUS.without(&[Hazard::ClientRestart]);
        Promises::invariants(under)
            .model("causal-convergence", under)
            .service(under)
            .workload(hunted::REGISTERS)
    }
}

impl Causal {
    /// Uses long-tailed latency, so that writes sometimes overtake their dependencies.
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(4), ..Scenario::new(Self::NAME, nodes.unwrap_or(3)) };
        scenario.network.latency = Latency::LogNormal { median: Ns::ms(15), p99: Ns::ms(250) };
        scenario.workload.clients = 3;
        scenario.workload.every = Ns::ms(120);
        let op = |op: &str| WeightedOp { op: op.to_owned(), weight: 1 };
        scenario.workload.ops = ["put x {c}.{n}", "put y {c}.{n}", "get x", "get y"].map(op).to_vec();
        scenario
    }
}

impl Words for Causal {
    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Patience => "the client's patience",
            Timer::Resend => "time to tell again",
        }
        .to_owned()
    }
}

impl Pictures for Causal {
    fn status(&self, state: &State, disk: &Disk) -> Status {
        describe::status(state, disk)
    }

    fn view(&self, state: &State, disk: &Disk) -> View {
        describe::view(state, disk)
    }

    fn pictures(&self, state: Option<&State>, disk: &Disk) -> Vec<Picture> {
        describe::pictures(state, disk)
    }
}

impl Measures for Causal {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}
