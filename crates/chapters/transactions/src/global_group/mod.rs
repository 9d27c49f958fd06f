//! Shards with one global group for cross-shard transactions, after VoltDB (Stonebraker and Weisberg, *The VoltDB Main
//! Memory DBMS*, 2013).
//!
//! Servers form groups, and each group keeps one log by Multi-Paxos ([`crate::groups`]). The last group is the **global
//! group**, and has no items. The others are shards. A transaction on one shard runs there, as in [`crate::shards`].
//! Any other transaction goes into the log of the global group, whose leader runs one at a time:
//!
//! | to | message | effect |
//! |---|---|---|
//! | every shard | `Hold` | the shard stops running transactions, and answers with the values that this one needs |
//! | every shard | `Apply` | the shard stores the writes, and continues |
//! | its own log | `Finished` | the client gets its answer, and the next transaction begins |
//!
//! Shards log both messages, and keep the values that they read for the latest transaction, so a new leader can rerun
//! it and get the same writes. All transactions are strictly serializable. But cross-shard transactions run one at a
//! time, however many shards there are, and each stops all shards.
//!
//! # Differences from VoltDB
//!
//! - VoltDB has its own replication protocol, not Multi-Paxos.
//! - VoltDB runs the fragments of a transaction at the shards. Here the global group's leader runs all of it.
//! - Read-only transactions take the same path as all others.

use lightcone_building_blocks::txn::items::Key;
use lightcone_building_blocks::txn::language::Op;
use lightcone_building_blocks::txn::outcome::Ret;
use lightcone_building_blocks::{params, variants, waits};
use lightcone_consensus::multi;
use lightcone_sim::exploration::explored::{Explored, Milestone};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Status, Words};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

use crate::calvin::schedule::footprint;
use crate::groups::asking::GroupMsg;
use crate::groups::{self, Disk, Groups, ONE_LOG, milestone, scaffold};
use client::Client;
use server::{Answer, Question, Server};

pub mod client;
mod describe;
mod headlines;
mod scenarios;
pub mod server;

#[derive(Clone, Debug)]
pub struct GlobalGroup {
    params: Params,
    groups: Groups,
}

params! {
    pub struct Params {
        pub replicas: u16 = 3 => "how many servers each group has. The last group is the global one",
        pub heartbeat: Ns = Ns::ms(50) => "how often a group's leader sends a heartbeat, in ns of local time",
        pub patience: Ns = Ns::ms(300)
            => "how long a node waits for an answer before it asks again, in ns of local time",
        pub variant: Variant = Variant::Correct => "the rule that is left out: correct (none), no-hold",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// A shard keeps running its own transactions between `Hold` and `Apply`.
        NoHold => "a held shard runs no transactions of its own",
    }
}

pub type Msg = GroupMsg<Question, Answer>;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Log(multi::Timer),
    Patience,
}

pub type State = scaffold::Node<Server, Client>;

impl GlobalGroup {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(9))
    }

    /// The number of the global group, which is also the number of shards.
    fn global(&self) -> u16 {
        self.groups.count() - 1
    }

    fn shard(&self, key: &Key) -> u16 {
        key.shard(self.global())
    }

    fn group_for(&self, op: &Op) -> u16 {
        let keys = footprint(op);
        let mut shards = keys.keys().map(|key| self.shard(key));
        let first = shards.next().unwrap_or(0);
        if shards.all(|shard| shard == first) { first } else { self.global() }
    }
}

scaffold::grouped!(GlobalGroup);

impl Protocol for GlobalGroup {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "global_group";
    const TITLE: &'static str = "Shards with a global group";
    const SUMMARY: &'static str = "Makes transactions across shards atomic: one more group runs \
        them one at a time, while all shards wait";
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

    fn new(params: Params, nodes: Nodes) -> Result<GlobalGroup, String> {
        let groups = Groups::new(nodes.servers, params.replicas, params.heartbeat)?;
        if groups.count() < 2 {
            return Err(
                "there must be a shard and the global group: at least twice `replicas` servers".to_owned()
            );
        }
        waits::check(&[("patience", params.patience)])?;
        Ok(GlobalGroup { params, groups })
    }

    fn boot(&self, ctx: &mut Ctx<'_, GlobalGroup>) -> State {
        if ctx.me().is_client() {
            return State::Client(Box::default());
        }
        State::Server(Box::new(Server::start(self, ctx)))
    }

    fn on(&self, state: &mut State, event: Event<'_, GlobalGroup>, ctx: &mut Ctx<'_, GlobalGroup>) {
        match state {
            State::Server(server) => server.on(self, event, ctx),
            State::Client(client) => client.on(self, event, ctx),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<GlobalGroup>>> {
        lightcone_sim::exploration::explored::monitors()
    }

    fn promises(&self) -> Promises {
        Promises::default()
            .model("strict-serializable", Hazards::ASYNCHRONOUS)
            .service(Hazards::ASYNCHRONOUS)
            .service_during_faults(Hazards::ASYNCHRONOUS)
            .quorum(self.params.replicas / 2 + 1, self.params.replicas)
            .sizes(&[9])
            .workload(&[
                "txn r x, append y {c}{n}",
                "txn append x {c}{n}, append y {c}{n}",
                "txn append x {c}{n}",
                "txn r y",
                "txn r x, r y",
            ])
    }
}

impl Words for GlobalGroup {
    fn describe(&self, msg: &Msg) -> MsgView {
        msg.describe(&self.groups, describe::question, describe::answer)
    }

    fn label_words(&self, msg: &Msg) -> Option<String> {
        msg.label_words()
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Log(timer) => scaffold::timer_name(timer),
            Timer::Patience => "no answer",
        }
        .to_owned()
    }

    /// Epochs only colour transactions by client, so they have no names.
    fn epoch_name(&self, _: u64) -> String {
        String::new()
    }
}

impl Pictures for GlobalGroup {
    fn status(&self, state: &State, _: &Disk) -> Status {
        describe::status(state)
    }

    scaffold::pictures!();
}

impl Measures for GlobalGroup {
    fn typed_answer(&self, ret: &Ret) -> Option<lightcone_sim::protocol::call::Answer> {
        Some(ret.into())
    }
}

impl Explored for GlobalGroup {
    const PROPERTIES: &'static [&'static str] = &[ONE_LOG];

    fn milestones(&self, me: NodeId, local: &Local<GlobalGroup>) -> Vec<Milestone> {
        let log = (!me.is_client()).then(|| milestone(&self.groups, me, &local.stable.log));
        log.flatten().into_iter().collect()
    }
}
