//! Spanner: two-phase commit between replicated groups of servers, with timestamps in real-time order (Corbett et al.,
//! *Spanner: Google's Globally-Distributed Database*, OSDI 2012). Section numbers are the paper's.
//!
//! | layer | what it does | where |
//! |---|---|---|
//! | replication | each group keeps one log by Multi-Paxos, with a leader lease (§2.1) | [`crate::groups`] |
//! | storage | each item has versions, each with the timestamp of its commit | `store.rs` |
//! | locks | the leader of a group locks items for transactions that write (§4.2.1) | `locks.rs`, `leader.rs` |
//! | transactions | two-phase commit, with groups as coordinator and participants | `client.rs`, `leader.rs` |
//! | time | a clock shows an interval, `TT.now()`, that is sure to hold true time (§3) | [`Ctx::interval`] |
//!
//! **Commit wait.** A transaction gets a timestamp that has not passed on any clock, and its commit stays invisible
//! until the timestamp has passed on all. So if a transaction begins after another has ended, it has the greater
//! timestamp, wherever both ran (external consistency, §1).
//!
//! **Read-only transactions** take no locks. They choose a timestamp, and read a snapshot at it. With
//! [`Params::behind`] they read slightly in the past, at the nearest replica.
//!
//! # Differences from the paper
//!
//! - A leader's lease is renewed by heartbeats, and lasts four of them. A replica that needs to read at a recent
//!   timestamp asks its leader to advance the safe time. In the paper, the leader also does so every eight seconds (§4.2.4).
//! - An older transaction can wound one that is in two-phase commit, until the coordinator has decided. The paper
//!   leaves this case open.
//! - Clients send no keepalives: a transaction that pauses for longer than `idle` is aborted.
//! - A read-only transaction takes its timestamp from the client's clock, even if it reads only one group. In the
//!   paper, that group's leader picks an earlier one (§4.2.2).
//! - Directory moves and schema changes are left out.

use lightcone_building_blocks::txn::language::Op;
use lightcone_building_blocks::txn::outcome::Ret;
use lightcone_building_blocks::{hunted, params, variants, waits};
use lightcone_consensus::multi;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::promise::{Hazard, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Status, Words};
use lightcone_sim::{Ctx, Event, Nodes, Ns, Protocol, Scenario};

use crate::groups::{self, Disk, Groups, scaffold};
use crate::runner;
use client::Client;
use messages::Msg;
use server::Server;

pub mod client;
mod describe;
mod explored;
mod headlines;
pub mod leader;
pub mod locks;
pub mod messages;
mod monitors;
mod scenarios;
pub mod server;
pub mod store;

#[derive(Clone, Debug)]
pub struct Spanner {
    params: Params,
    groups: Groups,
}

params! {
    pub struct Params {
        pub replicas: u16 = 3 => "how many servers keep each group of items",
        pub behind: Ns = Ns::ZERO
            => "how far in the past read-only transactions read, in ns; 0: they read the latest data",
        pub commit_wait: bool = true
            => "whether a commit counts only when its timestamp has passed on all clocks",
        pub heartbeat: Ns = Ns::ms(50) => "how often a group's leader sends a heartbeat, in ns of local time",
        pub patience: Ns = Ns::ms(300)
            => "how long a node waits for an answer before it asks again, in ns of local time",
        pub idle: Ns = Ns::s(2) => "time until a silent transaction is aborted, in ns of local time",
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct (none), ignore-prepared, read-past-prepared",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// The coordinator ignores the prepare timestamps when it picks the commit timestamp.
        IgnorePrepared => "commit no earlier than any prepare timestamp",
        /// Snapshot reads do not wait for prepared transactions.
        ReadPastPrepared => "a snapshot read waits for prepared transactions",
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Log(multi::Timer),
    /// Fires when the pending commit's timestamp should have passed.
    CommitWait,
    /// A leader resends votes and aborts idle transactions.
    Tidy,
    Client(runner::Timer),
}

pub type State = scaffold::Node<Server, Client>;

scaffold::grouped!(Spanner);

impl Protocol for Spanner {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "spanner";
    const TITLE: &'static str = "Spanner";
    const SUMMARY: &'static str =
        "Commits transactions across replicated groups, and uses TrueTime to keep them in real-time order";
    const INFO: Info = Info {
        chapter: "Transactions",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy"],
        ops: groups::OPS,
        buttons: &["transfer 1 from x to y", "read x, read y"],
        spoken: lightcone_building_blocks::txn::SPOKEN_STEPS,
        legend: describe::LEGEND,
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Spanner, String> {
        let groups = Groups::new(nodes.servers, params.replicas, params.heartbeat)?;
        waits::check(&[("patience", params.patience), ("idle", params.idle)])?;
        if params.behind > Ns::s(3_600) {
            return Err(format!("behind is {}; it must be at most an hour", params.behind));
        }
        Ok(Spanner { params, groups })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Spanner>) -> State {
        if ctx.me().is_client() {
            return State::Client(Box::new(Client::new(ctx.me(), &self.groups)));
        }
        State::Server(Box::new(Server::start(self, ctx)))
    }

    fn on(&self, state: &mut State, event: Event<'_, Spanner>, ctx: &mut Ctx<'_, Spanner>) {
        match state {
            State::Server(server) => {
                let was_leading = server.replica.leads().is_some();
                server::Step { spanner: self, server, ctx, arrived: None }.on(event);
                server.replica.tell_ready(was_leading, ctx);
            }
            State::Client(client) => client::Step { spanner: self, client, ctx }.on(event),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Spanner>>> {
        let mut all = lightcone_sim::exploration::explored::monitors::<Spanner>();
        all.retain(|monitor| monitor.name() != explored::SNAPSHOT);
        all.push(Box::<monitors::Snapshot>::default());
        all.push(Box::<monitors::ExternalConsistency>::default());
        all
    }

    fn checks(&self, invariant: &str) -> bool {
        invariant != monitors::EXTERNAL_CONSISTENCY || self.params.behind == Ns::ZERO
    }

    fn promises(&self) -> Promises {
        let true_time = hunted::LEASES.without(&[Hazard::Skew, Hazard::Jump]);
        let is_strict = self.params.behind == Ns::ZERO;
        Promises::invariants(true_time)
            .model("serializable", true_time)
            .model("strict-serializable", is_strict.then_some(true_time))
            .service(true_time)
            .service_during_faults(true_time)
            .quorum(self.params.replicas / 2 + 1, self.params.replicas)
            .sizes(&[3, 6, 6])
            .option(&["behind=200ms", "idle=500ms", "idle=500ms"])
            .workload(hunted::TRANSACTIONS)
            .workload(hunted::SLOW_READERS)
    }
}

impl Spanner {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(6))
    }
}

impl Words for Spanner {
    fn describe(&self, msg: &Msg) -> MsgView {
        msg.describe(&self.groups, describe::question, describe::answer)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Log(timer) => scaffold::timer_name(timer),
            Timer::CommitWait => "commit wait",
            Timer::Tidy => "look for forgotten transactions",
            Timer::Client(timer) => timer.name(),
        }
        .to_owned()
    }

    /// Epochs only colour transactions by client, so they have no names.
    fn epoch_name(&self, _: u64) -> String {
        String::new()
    }
}

impl Pictures for Spanner {
    fn status(&self, state: &State, _: &Disk) -> Status {
        describe::status(state)
    }

    scaffold::pictures!();
}

impl Measures for Spanner {
    fn typed_answer(&self, ret: &Ret) -> Option<lightcone_sim::protocol::call::Answer> {
        Some(ret.into())
    }
}
