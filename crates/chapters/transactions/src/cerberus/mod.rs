//! Cerberus: one thing has parts in several stores, and a client that sees an effect in one store sees its cause in the
//! others.
//!
//! Arora et al. describe it in *Typhon: Consistency Semantics for Multi-Representation Data Processing* (IEEE Cloud 2017). What is here
//! follows the summary in the notes of Kingsbury's course [*An Introduction to Distributed
//! Systems*](https://github.com/aphyr/distsys-class), and has its names.
//!
//! - An **entity**, such as a person, has a **representation** in each of several stores: whom she has blocked in one, what she has
//!   posted in another. Here, `ann1` and `ann2` are the representations of `ann` in the first and in the second store.
//! - A transaction is about one entity. It reads as many representations as it likes, and writes one.
//! - **GVV**, the global version vector of an entity, says how often each representation was written. A transaction begins with it.
//! - **UVV** and **RVV** stand beside each representation: what was known by its last writer, and by all who have read it.
//!   If
//!   one of them says more than the transaction knows, the transaction begins again.
//!
//! # What is different from the summary
//!
//! - Each store is one server. It checks and writes in one step, because it runs one question after another.
//! - A node that finds a newer vector reports it to the keeper of the GVV. So nobody waits for a client that has crashed
//!   after its
//!   write.
//! - One group keeps all GVVs. Therefore transactions see more order than causes alone would give: all see the same sequence of states.

use lightcone_consensus::multi;
use lightcone_kit::waits;
use lightcone_kit::{params, variants};
use lightcone_sim::ids::Nodes;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Ctx, Event, MsgView, Protocol, Status, Weight};
use lightcone_sim::time::Ns;

use crate::groups::{Disk, Groups, scaffold};
use crate::runner;
use client::Client;
use server::{Msg, Server};

pub mod client;
mod describe;
mod explored;
mod scenarios;
pub mod server;

/// The protocol.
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
    /// The rule that is left out.
    pub enum Variant {
        /// None.
        Correct,
        /// Stores do not compare vectors.
        Unchecked,
        /// A store remembers only what writers have known, and not what readers have.
        ForgetReaders,
    }
}

/// How often a server writes that it is there. Nobody else has to hear it.
const HEARTBEAT: Ns = Ns::ms(50);

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Something of a log.
    Log(multi::Timer),
    /// Something of a client.
    Client(runner::Timer),
}

/// A node's memory.
pub type State = scaffold::Node<Server, Client>;

scaffold::grouped!(Cerberus);

impl Protocol for Cerberus {
    scaffold::protocol_items!(servers: 3);

    const NAME: &'static str = "cerberus";
    const TITLE: &'static str = "Cerberus";
    const SUMMARY: &'static str = "An entity has parts in several stores. A reader that sees an effect in one store sees its cause in the others";
    const PARAMS: &'static [(&'static str, &'static str)] = Params::HELP;
    const OPS: &'static [&'static str] =
        &["txn r ann1, r ann2", "txn w ann1 1", "txn r ann1, append ann2 7", "txn r ann*"];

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
                Event::Message { from, msg } => server.on_message(self, from, msg, ctx),
                Event::Timer(Timer::Log(timer)) => server.on_timer(self, timer, ctx),
                Event::Timer(_) | Event::Op { .. } => {}
            },
            State::Client(client) => client::Step { cerberus: self, client, ctx }.on(event),
        }
    }

    fn status(&self, state: &State, _: &Disk) -> Status {
        match state {
            State::Server(_) => Status { role: "server", weight: Weight::Thin, epoch: None },
            State::Client(client) => client.runner.status(),
        }
    }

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

    fn monitors(&self) -> Vec<Box<dyn Monitor<Cerberus>>> {
        lightcone_sim::explored::monitors()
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
