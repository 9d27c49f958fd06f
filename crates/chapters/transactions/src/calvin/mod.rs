//! Calvin: agree on the order of transactions first, and then run them everywhere without another word (Thomson et al., *Calvin: Fast
//! Distributed Transactions for Partitioned Database Systems*, SIGMOD 2012). Sections are the paper's.
//!
//! - **Partitions** hold the items, and each stands in several places: a group of servers. Each place has one server of each group, and
//!   so it has all items.
//! - **Sequencers** (§3.1, `server.rs`). The leader of a group collects transactions for a short time, an *epoch*, and writes them into
//!   the group's log as one batch. When all groups have closed an epoch, the order of its transactions is known everywhere: group by
//!   group, and in each batch one after another.
//! - **Schedulers** (§3.2, `schedule.rs`). Each server runs those transactions that need its items, in this order. Servers of one place
//!   send each other what they have read. After that, each knows all that the transaction needs, and does the same.
//!
//! No server can refuse a transaction, and none has to ask whether others will commit: there is no two-phase commit. If a server crashes,
//! the same transactions run in other places. For all that, a transaction must be known as a whole beforehand: it cannot think in
//! between, and must name its items (§3.2.1).
//!
//! # What is different from the paper
//!
//! - Epochs are opened by the first transaction, and the other groups are told. There all sequencers close one every 10 ms, whether or not
//!   anybody wants something.
//! - The sequencer's group runs the transaction too, and answers the client, even if it has none of the items.
//! - A group's leader sends each batch to all servers. There, each server sends it to those of its own place.
//! - All groups that have one of the items run the transaction. There, those that only read stop when they have told the others.
//! - What a transaction reads must stand in its text. There, a first run can find that out (§3.2.1).
//! - Servers keep their items on disk, and need no checkpoints.

use lightcone_consensus::multi;
use lightcone_kit::txn::language::Op;
use lightcone_kit::{hunted, waits};
use lightcone_kit::{params, variants};
use lightcone_sim::ids::{NodeId, Nodes};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Ctx, Event, MsgView, Protocol, Status};
use lightcone_sim::time::Ns;

use crate::groups::asking::GroupMsg;
use crate::groups::{self, Groups, HasLog, scaffold};
use client::Client;
use schedule::Schedule;
use server::{Answer, Question, Server};

pub mod client;
mod describe;
mod explored;
mod scenarios;
pub mod schedule;
pub mod server;

/// The protocol.
#[derive(Clone, Debug)]
pub struct Calvin {
    params: Params,
    groups: Groups,
}

params! {
    pub struct Params {
        pub replicas: u16 = 3 => "how many servers keep each item",
        pub epoch: Ns = Ns::ms(10)
            => "for how long transactions are collected before they are put in order, in ns of local time",
        pub heartbeat: Ns = Ns::ms(50) => "how often a group's leader sends a heartbeat, in ns of local time",
        pub patience: Ns = Ns::ms(300)
            => "how long a node waits for an answer before it asks again, in ns of local time",
        pub variant: Variant = Variant::Correct => "the rule that is left out: correct (none), as-they-come",
    }
}

variants! {
    /// The rule that is left out.
    pub enum Variant {
        /// None.
        Correct,
        /// Servers do not wait until all groups have closed an epoch, and run each batch when it comes.
        AsTheyCome,
    }
}

/// A node's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// A server: its log.
    pub log: multi::Stable,
    /// A server: its items, and how far it is with all that was agreed on.
    pub schedule: Schedule,
    /// A client: how many transactions it has begun.
    pub begun: u32,
}

/// Protocol messages.
pub type Msg = GroupMsg<Question, Answer>;

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Something of a log.
    Log(multi::Timer),
    /// An epoch ends.
    Epoch,
    /// Something that others must say has not come.
    Patience,
}

/// A node's memory.
pub type State = scaffold::Node<Server, Client>;

impl Calvin {
    /// The group that orders a client's transaction, and answers: one whose first leader is in the client's place. The first client
    /// is where the first replicas are, and so on. If it can choose, a client takes the group with its first item.
    fn sequencer(&self, client: NodeId, op: &Op) -> Option<u16> {
        let (replicas, count) = (self.params.replicas, self.groups.count());
        let home = schedule::home(op, count)?;
        let is_near =
            |&group: &u16| self.groups.first_leader(group).number() % replicas == client.number() % replicas;
        [home].into_iter().chain(0..count).find(is_near).or(Some(home))
    }

    /// The servers of a node's place: one of each group, this one left out.
    fn neighbours(&self, me: NodeId) -> impl Iterator<Item = NodeId> + use<> {
        let replicas = self.params.replicas;
        let (place, count) = (me.number() % replicas, self.groups.count());
        (0..count).map(move |group| NodeId::server(group * replicas + place)).filter(move |&node| node != me)
    }
}

impl HasLog for Disk {
    fn log(&self) -> &multi::Stable {
        &self.log
    }

    fn log_mut(&mut self) -> &mut multi::Stable {
        &mut self.log
    }
}

scaffold::grouped!(Calvin);

impl Protocol for Calvin {
    scaffold::protocol_items!(servers: 6);

    const NAME: &'static str = "calvin";
    const TITLE: &'static str = "Calvin";
    const SUMMARY: &'static str = "Servers first agree on the order of transactions, then run them in that order. No commit protocol is needed";
    const PARAMS: &'static [(&'static str, &'static str)] = Params::HELP;
    const OPS: &'static [&'static str] = groups::OPS;

    fn new(params: Params, nodes: Nodes) -> Result<Calvin, String> {
        let groups = Groups::new(nodes.servers, params.replicas, params.heartbeat)?;
        waits::check(&[("patience", params.patience), ("epoch", params.epoch)])?;
        Ok(Calvin { params, groups })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Calvin>) -> State {
        if ctx.me().is_client() {
            return State::Client(Box::default());
        }
        State::Server(Box::new(Server::start(self, ctx)))
    }

    fn on(&self, state: &mut State, event: Event<'_, Calvin>, ctx: &mut Ctx<'_, Calvin>) {
        match state {
            State::Server(server) => server::Step { calvin: self, server, ctx }.on(event),
            State::Client(client) => client::Step { calvin: self, client, ctx }.on(event),
        }
    }

    fn status(&self, state: &State, _: &Disk) -> Status {
        describe::status(state)
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        msg.describe(&self.groups, describe::question, describe::answer)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Log(timer) => scaffold::timer_name(timer),
            Timer::Epoch => "the epoch ends",
            Timer::Patience => "no answer",
        }
        .to_owned()
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Calvin>>> {
        lightcone_sim::explored::monitors()
    }

    fn promises(&self) -> Promises {
        Promises::default()
            .model("strict-serializable", Hazards::ASYNCHRONOUS)
            .service(Hazards::ASYNCHRONOUS)
            .service_during_faults(Hazards::ASYNCHRONOUS)
            .quorum(self.params.replicas / 2 + 1, self.params.replicas)
            .sizes(&[3, 6, 6])
            .option(&["epoch=50ms"])
            .workload(hunted::TRANSACTIONS)
    }
}
