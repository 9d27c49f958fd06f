//! A replicated store in which nothing is seen before what it depends on (COPS: Lloyd, Freedman, Kaminsky and Andersen, *Don't
//! Settle for Eventual: Scalable Causal Consistency for Wide-Area Storage with COPS*, SOSP 2011).
//!
//! Every replica has all keys, answers its clients at once from what it has, and tells the others of writes later. So it is
//! always available, and replicas lag. A client remembers its **context**: what it has read and written. With a write it hands
//! over the **nearest dependencies**, those that no other one implies (§4.2). Another replica applies the write only when
//! these are there (`dep_check`, §4.3); until then it keeps it back. With `dependencies = false` nobody waits, and a reply can
//! be seen before its question.
//!
//! Two writes of one key of which neither knew the other are in `conflict`:
//!
//! - `latest`: the one with the later Lamport time stays, everywhere the same. Replicas that have the same writes show the
//!   same: causal+ consistency (§3), which others call causal convergence;
//! - `arrival`: the one that came last stays, and that can differ for ever. It is the causal memory of Ahamad, Neiger, Burns,
//!   Kohli and Hutto (*Causal memory: definitions, implementation, and programming*, 1995).
//!
//! A client stays with its replica unless it is sent to another one. With `context` it takes along what it depends on, and the
//! other replica answers when it has that; without, it begins anew there, and may not find what it wrote itself.
//!
//! A replica that comes back without its disk would number its writes anew, and others would take them for old ones: no
//! promise holds after that.
//!
//! - [`client`]: the context;
//! - [`replica`]: what is applied, what is kept back, and what others still have to hear of;
//! - [`monitors`]: causes first, and strong convergence.

use std::fmt;

use ecow::EcoString;
use lightcone_kit::hunted;
use lightcone_kit::params;
use lightcone_kit::register::{Op, Ret};
use lightcone_kit::tree::TreeSet;
use lightcone_sim::ids::{NodeId, Nodes, OpId};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::pictures::Picture;
use lightcone_sim::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{Ctx, Event, MsgView, Protocol, Status, View};
use lightcone_sim::scenario::{Latency, Scenario, WeightedOp};
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::stamp::version::{Dot, VersionVector};
use lightcone_sim::time::Ns;
use serde::{Deserialize, Serialize};

use client::Client;
use replica::WaitingRequest;

pub mod client;
mod describe;
mod examples;
pub mod monitors;
pub mod replica;

/// The store.
#[derive(Debug)]
pub struct Causal {
    params: Params,
}

/// Which of two concurrent writes stays.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Conflict {
    /// The one with the later Lamport time.
    #[default]
    Latest,
    /// The one that the replica heard of last.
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

/// Which write it is: its replica's n-th.
pub type WriteId = Dot<NodeId>;

/// Writes on which something depends, each with its key.
pub type Context = Map<WriteId, EcoString>;

/// A write.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Write {
    /// Which it is.
    pub id: WriteId,
    /// When it was made, in Lamport's time.
    pub time: u64,
    /// What is written.
    pub key: EcoString,
    /// What it then is.
    pub value: EcoString,
    /// Its nearest dependencies.
    pub after: Context,
}

impl Write {
    /// What makes one write the later of two, everywhere.
    pub fn version(&self) -> (u64, WriteId) {
        (self.time, self.id)
    }
}

impl fmt::Display for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.key, self.value)
    }
}

/// What nodes say.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A client asks, and depends on this.
    Ask(OpId, Op, Context),
    /// It is answered; with the write that was read or made.
    Answer(OpId, Ret, Option<WriteId>),
    /// Replicas: this was written.
    Replicate(Write),
    /// I have heard of it.
    Heard(WriteId),
}

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A client has heard nothing.
    Patience,
    /// Somebody may not have heard.
    Resend,
}

/// Which writes a replica has applied: the first so many of each replica, and some beyond.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Applied {
    all: VersionVector,
    beyond: Set<WriteId>,
}

impl Applied {
    /// Whether it has this one.
    pub fn has(&self, id: WriteId) -> bool {
        self.all.knows(id) || self.beyond.contains(&id)
    }

    /// The first of these that it does not have.
    pub fn lacks<'a>(&self, context: &'a Context) -> Option<(&'a WriteId, &'a EcoString)> {
        context.iter().find(|(id, _)| !self.has(**id))
    }

    fn insert(&mut self, id: WriteId) {
        self.beyond.insert(id);
        while self.beyond.remove(&Dot { by: id.by, count: self.all.count(id.by) + 1 }) {
            self.all.increment(id.by);
        }
    }
}

/// What is on a replica's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The latest Lamport time that it knows of.
    pub time: u64,
    /// What it shows.
    pub store: Map<EcoString, Write>,
    /// What it has applied.
    pub applied: Applied,
    /// What it has heard of and keeps back.
    pub waiting: Map<WriteId, Write>,
    /// Its own writes, with those who may not have heard.
    pub unheard: Map<WriteId, (Write, Set<NodeId>)>,
    /// The writes that clients asked for, so that a request that comes twice counts once.
    pub taken: TreeSet<OpId>,
}

/// A node's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// Of a replica: requests that wait for what they depend on.
    Replica(Vec<WaitingRequest>),
    /// Of a client.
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
    const CHAPTER: &'static str = "Availability and consistency";
    const SUMMARY: &'static str = "Replicas answer at once, and show nothing before what it depends on";
    const PARAMS: &'static [(&'static str, &'static str)] = Params::HELP;
    const OPS: &'static [&'static str] =
        &["put question lunch?", "get question", "put reply yes", "get reply"];

    fn new(params: Params, nodes: Nodes) -> Result<Causal, String> {
        if nodes.servers == 0 {
            return Err("somebody must keep the values: there is no server".to_owned());
        }
        if params.resend < Ns::ms(1) {
            return Err("`resend` is a millisecond at least".to_owned());
        }
        Ok(Causal { params })
    }

    /// Half of all messages are quick, and some are late: so that there is something to wait for.
    fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(4), ..Scenario::new(Self::NAME, nodes.unwrap_or(3)) };
        scenario.network.latency = Latency::LogNormal { median: Ns::ms(15), p99: Ns::ms(250) };
        scenario.workload.clients = 3;
        scenario.workload.every = Ns::ms(120);
        let op = |op: &str| WeightedOp { op: op.to_owned(), weight: 1 };
        scenario.workload.ops = ["put x {c}.{n}", "put y {c}.{n}", "get x", "get y"].map(op).to_vec();
        scenario
    }

    fn examples() -> Vec<(&'static str, Scenario)> {
        examples::all()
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

    fn status(&self, state: &State, disk: &Disk) -> Status {
        describe::status(state, disk)
    }

    fn view(&self, state: &State, disk: &Disk) -> View {
        describe::view(state, disk)
    }

    fn pictures(&self, state: Option<&State>, disk: &Disk) -> Vec<Picture> {
        describe::pictures(state, disk)
    }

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
