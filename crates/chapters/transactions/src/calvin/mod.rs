//! Calvin: agree on the order of transactions first, then run them deterministically on every replica (Thomson et al.,
//! *Calvin: Fast Distributed Transactions for Partitioned Database Systems*, SIGMOD 2012). Section numbers refer to the
//! paper.
//!
//! - **Partitions** hold the items. Each is replicated by a group of servers. A *site* has one server of each group,
//!   and so has all items.
//! - **Sequencers** (§3.1, `server.rs`). A group's leader collects transactions for a short time, an *epoch*, and
//!   writes them to the group's log as one batch. Once all groups have closed an epoch, its transactions are ordered by
//!   group, then by position in the batch.
//! - **Schedulers** (§3.2, `schedule.rs`). Each server runs the transactions that need its items, in that order. The
//!   servers of a site exchange the values that they read, and then all compute the same result.
//!
//! No server can refuse a transaction, so there is no two-phase commit. If a server crashes, the same transactions
//! still run at other sites. In return, a transaction must be known in advance: it cannot be interactive, and must name
//! its items (§3.2.1).
//!
//! # Differences from the paper
//!
//! - The first transaction opens an epoch, and the other groups are notified. In the paper, all sequencers close an
//!   epoch every 10 ms, even when idle.
//! - The sequencer's group also runs the transaction and answers the client, even if it has none of the items.
//! - A group's leader sends each batch to all servers. In the paper, each server sends it within its own site.
//! - All groups that have one of the items run the transaction. In the paper, groups that only read stop after sending
//!   their values.
//! - A transaction must list the items that it reads. In the paper, a preliminary run can discover them (§3.2.1).
//! - Servers keep their items on disk, and need no checkpoints.

use lightcone_building_blocks::txn::language::Op;
use lightcone_building_blocks::txn::outcome::Ret;
use lightcone_building_blocks::{hunted, params, variants, waits};
use lightcone_consensus::multi;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Status, Words};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

use crate::groups::asking::GroupMsg;
use crate::groups::{self, Groups, HasLog, scaffold};
use client::Client;
use schedule::Schedule;
use server::{Answer, Question, Server};

pub mod client;
mod describe;
mod explored;
mod headlines;
mod scenarios;
pub mod schedule;
pub mod server;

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
    pub enum Variant {
        Correct,
        /// Servers do not wait until all groups have closed an epoch, and run each batch when it comes.
        AsTheyCome => "run an epoch only once all groups have closed it",
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    pub log: multi::Stable,
    pub schedule: Schedule,
    /// The number of transactions that a client has begun.
    pub begun: u32,
}

pub type Msg = GroupMsg<Question, Answer>;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Log(multi::Timer),
    Epoch,
    /// The retry timeout.
    Patience,
}

pub type State = scaffold::Node<Server, Client>;

impl Calvin {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(6))
    }

    /// Picks the group that orders and answers a client's transaction. Prefers a group whose initial leader is at the
    /// client's site (the client's number modulo `replicas`), and then the group with the first item. Returns `None` if
    /// the transaction has no items.
    fn sequencer(&self, client: NodeId, op: &Op) -> Option<u16> {
        let (replicas, count) = (self.params.replicas, self.groups.count());
        let home = schedule::home(op, count)?;
        let is_near =
            |&group: &u16| self.groups.first_leader(group).number() % replicas == client.number() % replicas;
        [home].into_iter().chain(0..count).find(is_near).or(Some(home))
    }

    /// Returns the other servers at `me`'s site, one per group.
    fn neighbours(&self, me: NodeId) -> impl Iterator<Item = NodeId> + use<> {
        let replicas = self.params.replicas;
        let (index, count) = (me.number() % replicas, self.groups.count());
        (0..count).map(move |group| NodeId::server(group * replicas + index)).filter(move |&node| node != me)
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
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "calvin";
    const TITLE: &'static str = "Calvin";
    const SUMMARY: &'static str =
        "Runs transactions across shards without two-phase commit, by agreeing on their order first";
    const INFO: Info = Info {
        chapter: "Transactions",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy"],
        ops: groups::OPS,
        buttons: &["transfer 1 from x to y", "read x, read y"],
        legend: describe::LEGEND,
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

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
            State::Server(server) => {
                let was_leading = server.replica.leads().is_some();
                server::Step { calvin: self, server, ctx }.on(event);
                server.replica.tell_ready(was_leading, ctx);
            }
            State::Client(client) => client::Step { calvin: self, client, ctx }.on(event),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Calvin>>> {
        lightcone_sim::exploration::explored::monitors()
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

impl Words for Calvin {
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

    /// Epochs only colour transactions by client, so they have no names.
    fn epoch_name(&self, _: u64) -> String {
        String::new()
    }
}

impl Pictures for Calvin {
    fn status(&self, state: &State, _: &Disk) -> Status {
        describe::status(state)
    }

    scaffold::pictures!();
}

impl Measures for Calvin {
    fn typed_answer(&self, ret: &Ret) -> Option<lightcone_sim::protocol::call::Answer> {
        Some(ret.into())
    }
}
