//! CORFU (Balakrishnan et al., *CORFU: A Shared Log Design for Flash Clusters*, NSDI 2012): a shared log on passive
//! storage servers. The clients run most of the protocol.
//!
//! # The idea
//!
//! | from | to | message | says |
//! |---|---|---|---|
//! | client | sequencer | `Next` | which position is free? |
//! | client | storage, one after another | `Write` | store this at position p |
//! | client | last storage | `Read` | what is at position p, and after it? |
//!
//! The **sequencer** is just a counter. Storage is **write-once**: the first entry at a position stays. So a faulty
//! sequencer can cause delays, but cannot lose entries. An entry is committed once it is written to all storage nodes,
//! in chain order (§3.2).
//!
//! The entries are commands for a key-value store (as in Tango, SOSP 2013). Each client replays the log up to its own
//! entry to learn the result of its command.
//!
//! # Holes
//!
//! A client that reserves a position and then crashes leaves a hole, which blocks replay. A client that finds the hole
//! **fills** it with the first storage node's entry for that position, or with a no-op if there is none (§3.2).
//!
//! # Reconfiguration
//!
//! The **projection** names the sequencer and the storage nodes. If a server does not answer, a client creates a new
//! projection (§3.3). It first **seals** the servers, so that they reject requests from earlier epochs, and then
//! proposes the projection. Storage nodes that did not answer are dropped permanently. CORFU copies their entries to
//! other machines, which is not modelled here.
//!
//! # The auxiliary
//!
//! The **auxiliary** is the last server. It stores the projection, and accepts a new one only if it is based on the
//! stored one. The auxiliary is a single machine here; the paper also suggests Paxos (§3.2.1).
//!
//! Files: `server.rs` has the servers, `client.rs` appends and replays, and `projection.rs` reconfigures (§3.3).

mod client;
mod describe;
mod explored;
mod messages;
mod missed;
mod projection;
mod scenarios;
mod server;

use itertools::Itertools;
use lightcone_building_blocks::one_log::OneCommandASlot;
use lightcone_building_blocks::replicated::{Index, Op, Ret};
use lightcone_building_blocks::{hunted, params, variants, waits};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Info, LogView, Measures, MsgView, Parts, Pictures, Status, View, Words, call};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};
use serde::{Deserialize, Serialize};

pub use client::{Client, Phase};
pub(crate) use messages::Projection;
pub use messages::{Msg, Timer};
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

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Reads {
    /// Reads are appended to the log, like writes.
    #[default]
    Log,
    /// A client asks the sequencer for the end of the log and replays up to there. The read can be stale if a replaced
    /// sequencer answers.
    Sequencer,
}

variants! {
    pub enum Variant {
        Correct,
        /// A position can be written again.
        Overwrite => "write each position only once",
        /// Servers answer a seal, but keep serving earlier epochs.
        IgnoreSeal => "refuse requests of a sealed epoch",
    }
}

#[derive(Clone, Debug)]
pub struct Corfu {
    params: Params,
    servers: u16,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Server(Server),
    Client(Box<Client>),
}

impl Corfu {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(5))
    }

    fn is(&self, variant: Variant) -> bool {
        self.params.variant == variant
    }

    fn first(&self) -> Projection {
        let storage = (1..self.servers - 1).map(NodeId::server).collect_vec();
        Projection { epoch: 1, sequencer: NodeId::server(0), storage, start: Index(0) }
    }

    pub(crate) fn auxiliary(&self) -> NodeId {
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
    const SUMMARY: &'static str = "Shares one log without a leader: a sequencer hands out positions, and clients write to storage themselves";
    const INFO: Info = Info {
        chapter: "Consensus",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy"],
        ops: &["put x 1", "get x", "append x 2", "cas x 1 2"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Corfu, String> {
        if nodes.servers < 3 {
            return Err("there must be a sequencer, storage, and somebody who keeps the projection: at least 3 servers".to_owned());
        }
        waits::check(&[("timeout", params.timeout), ("hole_timeout", params.hole_timeout)])?;
        Ok(Corfu { params, servers: nodes.servers })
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

    fn monitors(&self) -> Vec<Box<dyn Monitor<Corfu>>> {
        let invariant = OneCommandASlot::<Corfu>::new(|state, _| match state {
            Some(State::Client(client)) => Some(&client.played),
            _ => None,
        });
        vec![Box::new(missed::MissedEntry::new(invariant))]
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

impl Words for Corfu {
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
}

impl Pictures for Corfu {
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
}

impl Measures for Corfu {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}
