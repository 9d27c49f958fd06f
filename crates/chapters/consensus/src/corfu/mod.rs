//! CORFU (Balakrishnan et al., *CORFU: A Shared Log Design for Flash Clusters*, NSDI 2012): a log that all clients share, on
//! storage that knows next to nothing. The clients do the work.
//!
//! # The idea
//!
//! | from | to | message | says |
//! |---|---|---|---|
//! | client | sequencer | `Next` | which position is free? |
//! | client | storage, one after another | `Write` | this is at position p |
//! | client | last storage | `Read` | what is at position p, and after it? |
//!
//! The **sequencer** only counts. Storage is **write-once**: the first entry at a position stays. So a sequencer that errs costs
//! time, and never an entry. An entry counts when all storage nodes have it, written in the order of the chain (§3.2).
//!
//! What clients write are commands of a small store (as in Tango, SOSP 2013). Each client plays the log up to its own entry, and so
//! learns what came of its command.
//!
//! # Holes
//!
//! A client that is given a position and crashes leaves a hole. Nobody can read past it, so a client that finds it
//! **fills** it: with what the first storage node has there, or else with an entry that does nothing (§3.2).
//!
//! # Another projection
//!
//! The **projection** says who the sequencer is and where entries are stored. If somebody does not answer, a client makes a new
//! one (§3.3). First it **seals** the storage: from then on, nobody there takes anything of an earlier epoch. Then it proposes the new
//! projection. Storage that did not answer is left out, and stays out: CORFU copies its entries to other machines, which is not
//! modelled here.
//!
//! # Who decides
//!
//! The **auxiliary** is the last server. It keeps the projection, and takes a new one only if that follows the one it has. It is a single
//! machine here. The paper has Paxos for it.
//!
//! Where to find what: `server.rs` has storage and sequencer, `client.rs` appends and plays, `projection.rs` §3.3.

mod client;
mod describe;
mod explored;
mod messages;
mod projection;
mod scenarios;
mod server;

use itertools::Itertools;
use lightcone_kit::one_log::OneCommandASlot;
use lightcone_kit::replicated::{Index, Op, Ret};
use lightcone_kit::{hunted, waits};
use lightcone_kit::{params, variants};
use lightcone_sim::ids::{NodeId, Nodes};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::pictures::Picture;
use lightcone_sim::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Ctx, Event, LogView, MsgView, Protocol, Status, View};
use lightcone_sim::scenario::Scenario;
use lightcone_sim::time::Ns;
use serde::{Deserialize, Serialize};

pub use client::{Client, Phase};
pub use messages::{Msg, Projection, Timer};
pub use server::{Server, Stable};

params! {
    /// All times are measured on the node's own clock.
    pub struct Params {
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct, overwrite or ignore-seal",
        pub reads: Reads = Reads::Log
            => "how clients read: log (a read is an entry), sequencer (quick; an old sequencer may answer)",
        pub timeout: Ns = Ns::ms(200)
            => "how long a client waits for an answer before it makes a new projection, in ns of local time",
        pub hole_timeout: Ns = Ns::ms(100)
            => "how long a client waits for an entry before it fills the hole, in ns of local time",
    }
}

/// How clients read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Reads {
    /// A read is an entry of the log, too.
    #[default]
    Log,
    /// A client asks the sequencer how long the log is, and reads up to there. A sequencer that was replaced may answer.
    Sequencer,
}

variants! {
    /// CORFU, or CORFU without one of its rules.
    pub enum Variant {
        /// All rules hold.
        Correct,
        /// A position can be written again.
        Overwrite,
        /// Servers answer a seal, but keep serving earlier epochs.
        IgnoreSeal,
    }
}

/// The protocol, with its parameters.
#[derive(Clone, Debug)]
pub struct Corfu {
    params: Params,
    servers: u16,
}

/// What a node keeps in memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// Storage, sequencer or auxiliary.
    Server(Server),
    /// A client.
    Client(Box<Client>),
}

impl Corfu {
    fn is(&self, variant: Variant) -> bool {
        self.params.variant == variant
    }

    /// The first projection: A counts, and the others store.
    fn first(&self) -> Projection {
        let storage = (1..self.servers - 1).map(NodeId::server).collect_vec();
        Projection { epoch: 1, sequencer: NodeId::server(0), storage, start: Index(0) }
    }

    /// Who keeps the projection.
    pub fn auxiliary(&self) -> NodeId {
        NodeId::server(self.servers - 1)
    }
}

impl Protocol for Corfu {
    type Params = Params;
    type State = State;
    type Stable = Stable;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "corfu";
    const TITLE: &'static str = "CORFU, a shared log";
    const CHAPTER: &'static str = "Consensus";
    const SUMMARY: &'static str = "A sequencer hands out positions of a log, and clients write there themselves. Each position is written once.";
    const PARAMS: &'static [(&'static str, &'static str)] = Params::HELP;
    const OPS: &'static [&'static str] = &["put x 1", "get x", "append x 2", "cas x 1 2"];

    fn new(params: Params, nodes: Nodes) -> Result<Corfu, String> {
        if nodes.servers < 3 {
            return Err("there must be a sequencer, storage, and somebody who keeps the projection: at least 3 servers".to_owned());
        }
        waits::check(&[("timeout", params.timeout), ("hole_timeout", params.hole_timeout)])?;
        Ok(Corfu { params, servers: nodes.servers })
    }

    fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(5))
    }

    fn examples() -> Vec<(&'static str, Scenario)> {
        scenarios::examples()
    }

    fn disk(&self, node: NodeId) -> Stable {
        if node.is_client() {
            return Stable::default();
        }
        let projection = (node == self.auxiliary()).then(|| self.first());
        Stable { epoch: 1, projection, ..Stable::default() }
    }

    fn boot(&self, ctx: &mut Ctx<'_, Corfu>) -> State {
        if ctx.me().is_client() {
            State::Client(Box::new(Client::new(self)))
        } else {
            State::Server(Server { next: None, is_auxiliary: self.auxiliary() == ctx.me() })
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, Corfu>, ctx: &mut Ctx<'_, Corfu>) {
        match state {
            State::Client(client) => client::Step { corfu: self, client, ctx }.on(event),
            State::Server(server) => {
                if let Event::Message { from, msg } = event {
                    self.on_server(server, from, msg, ctx);
                }
            }
        }
    }

    fn status(&self, state: &State, stable: &Stable) -> Status {
        describe::status(state, stable)
    }

    fn view(&self, state: &State, stable: &Stable) -> View {
        describe::view(state, stable)
    }

    fn log(&self, _: Option<&State>, stable: &Stable, before: u64, count: u64) -> Option<LogView> {
        Some(describe::log(stable, before, count))
    }

    fn pictures(&self, state: Option<&State>, stable: &Stable) -> Vec<Picture> {
        describe::pictures(state, stable)
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Answer => "no answer",
            Timer::Hole => "fill the hole",
        }
        .to_owned()
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Corfu>>> {
        vec![Box::new(OneCommandASlot::<Corfu>::new(|state, _| match state {
            Some(State::Client(client)) => Some(&client.played),
            _ => None,
        }))]
    }

    fn promises(&self) -> Promises {
        let is_in_log = self.params.reads == Reads::Log;
        Promises::default()
            .model("linearizable", is_in_log.then_some(Hazards::ASYNCHRONOUS))
            .service(Hazards::ASYNCHRONOUS)
            .sizes(&[4, 5])
            .workload(hunted::STORE)
    }
}
