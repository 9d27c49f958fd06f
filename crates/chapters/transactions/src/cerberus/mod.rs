//! Cerberus: an entity has parts in several stores, and a client that sees an effect in one store sees its cause in the
//! others.
//!
//! Arora et al. describe it in *Typhon: Consistency Semantics for Multi-Representation Data Processing* (IEEE Cloud
//! 2017). This model follows the summary and the terms in the notes of Kingsbury's course [*An Introduction to
//! Distributed Systems*](https://github.com/aphyr/distsys-class).
//!
//! - An **entity**, such as a person, has a **representation** in each of several stores: her block list in one, her
//!   posts in another. `ann1` and `ann2` are the representations of `ann` in the first and second store.
//! - A transaction concerns one entity. It reads any number of representations, and writes at most one.
//! - An entity's **GVV** (global version vector) counts the writes to each representation. A transaction starts by
//!   fetching it from a server called the *keeper*.
//! - Each representation has a **UVV**, the vector of its last writer, and an **RVV**, the merged vectors of its
//!   readers. If either is ahead of the transaction's vector, the transaction restarts.
//!
//! # Differences from the summary
//!
//! - Each store is one server. It handles requests one at a time, so it checks and writes atomically.
//! - A client that finds a newer vector reports it to the keeper. So a client that crashes after its write blocks no
//!   other.
//! - One keeper holds all GVVs. This gives more than causal order: all transactions see the same sequence of states.

use lightcone_building_blocks::txn::language::Op;
use lightcone_building_blocks::txn::outcome::Ret;
use lightcone_building_blocks::{params, variants, waits};
use lightcone_consensus::multi;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Status, Weight, Words};
use lightcone_sim::{Ctx, Event, Nodes, Ns, Protocol, Scenario};

use crate::groups::asking::GroupMsg;
use crate::groups::{Disk, Groups, scaffold};
use crate::runner;
use client::Client;
use server::{Msg, Server};

pub mod client;
mod describe;
mod explored;
mod headlines;
mod scenarios;
pub mod server;

#[derive(Clone, Debug)]
pub struct Cerberus {
    params: Params,
    groups: Groups,
}

params! {
    pub struct Params {
        pub patience: Ns = Ns::ms(300)
            => "how long a client waits for an answer before it asks again, in ns of local time",
        pub restarts: u32 = 20 => "how many times a transaction restarts before it fails",
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct (none), unchecked, forget-readers",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// Stores do not compare vectors.
        Unchecked => "compare vectors at each store",
        /// A store checks only the last writer's vector (UVV), and ignores the readers' (RVV).
        ForgetReaders => "check the readers' vector before a write",
    }
}

/// The log's heartbeat interval. Each group is a single server, so no follower depends on it.
const HEARTBEAT: Ns = Ns::ms(50);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Log(multi::Timer),
    Client(runner::Timer),
}

pub type State = scaffold::Node<Server, Client>;

scaffold::grouped!(Cerberus);

impl Protocol for Cerberus {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "cerberus";
    const TITLE: &'static str = "Cerberus";
    const SUMMARY: &'static str = "Keeps causal order across separate stores: a client that sees an effect \
                                   in one sees its cause in the others";
    const INFO: Info = Info {
        chapter: "Transactions",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy"],
        ops: &["txn r ann1, r ann2", "txn w ann1 1", "txn r ann1, append ann2 7", "txn r ann*"],
        buttons: &["write ann1={n}", "read ann1, read ann2"],
        spoken: lightcone_building_blocks::txn::SPOKEN_STEPS,
        legend: describe::LEGEND,
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Cerberus, String> {
        let groups = Groups::new(nodes.servers, 1, HEARTBEAT)?;
        waits::check(&[("patience", params.patience)])?;
        match groups.count() {
            0 | 1 => Err("there must be somebody who keeps the vectors, and a store beside it".to_owned()),
            _ => Ok(Cerberus { params, groups }),
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, Cerberus>) -> State {
        if ctx.me().is_client() {
            return State::Client(Box::new(Client::new(ctx.me())));
        }
        State::Server(Box::new(Server::start(self, ctx)))
    }

    fn on(&self, state: &mut State, event: Event<'_, Cerberus>, ctx: &mut Ctx<'_, Cerberus>) {
        match state {
            State::Server(server) => match event {
                Event::Message { from, msg } => {
                    if ctx.is_inspected()
                        && let GroupMsg::Ask(call, question) = msg
                        && server.replica.leads().is_some()
                        && server.ended.get(&call.client).is_none_or(|(last, _)| call > last)
                    {
                        self.explain(&server.items, from, question, ctx);
                    }
                    server.on_message(self, from, msg, ctx);
                }
                Event::Timer(Timer::Log(timer)) => server.on_timer(self, timer, ctx),
                Event::Timer(_) | Event::Op { .. } => {}
            },
            State::Client(client) => client::Step { cerberus: self, client, ctx }.on(event),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Cerberus>>> {
        lightcone_sim::exploration::explored::monitors()
    }

    fn promises(&self) -> Promises {
        Promises::default()
            .model("transactional-causal", Hazards::ASYNCHRONOUS)
            .service(Hazards::ASYNCHRONOUS)
            .workload(&[
                "txn r a1, append a2 {c}{n}",
                "txn r a2, append a1 {c}{n}",
                "txn append a1 {c}{n}",
                "txn r a1, r a2",
            ])
    }
}

impl Cerberus {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(3))
    }
}

impl Words for Cerberus {
    fn describe(&self, msg: &Msg) -> MsgView {
        msg.describe(&self.groups, describe::question, describe::answer)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Log(timer) => scaffold::timer_name(timer),
            Timer::Client(timer) => timer.name(),
        }
        .to_owned()
    }

    /// Epochs only colour transactions by client, so they have no names.
    fn epoch_name(&self, _: u64) -> String {
        String::new()
    }
}

impl Pictures for Cerberus {
    fn status(&self, state: &State, _: &Disk) -> Status {
        match state {
            State::Server(_) => Status { role: "server", weight: Weight::Thin, epoch: None },
            State::Client(client) => client.runner.status(),
        }
    }

    scaffold::pictures!();
}

impl Measures for Cerberus {
    fn typed_answer(&self, ret: &Ret) -> Option<lightcone_sim::protocol::call::Answer> {
        Some(ret.into())
    }
}
