//! CockroachDB's transactions: serializable, with clocks that need not be good (Taft et al., *CockroachDB: The Resilient
//! Geo-Distributed SQL Database*, SIGMOD 2020). Sections are the paper's.
//!
//! - **Ranges** of items each keep one log in a group of servers. One server has the lease, and answers clients. Here the log is
//!   Multi-Paxos, and there it is Raft.
//! - **Timestamps** are those of hybrid logical clocks ([`lightcone_kit::hybrid`]), which clients and servers keep (§4.1). A transaction reads
//!   what there was at its timestamp, and writes above all that others have read or written (§3.3, `server.rs`).
//! - **Leases** are intervals of timestamps that do not overlap (§4.3, `lease.rs`). So serializability needs no bound on clocks.
//! - **Intents** are writes that are not committed yet. Each says where the transaction's record is, and that record decides for all of
//!   them at once (§3.2).
//! - **Uncertainty.** A clock can be behind by up to `max_offset`. So a value just above a transaction's timestamp may have been there
//!   when the transaction began. Then it begins again above that value (§4.2).
//!
//! Nobody waits for a timestamp to pass, as in Spanner. Therefore the order of timestamps is not always that of real time:
//! transactions are serializable, and not strictly so. A reader can see a later transaction and not an earlier one, if both have
//! written different items (Matei, [*CockroachDB's consistency model*](https://www.cockroachlabs.com/blog/consistency-model/), 2021).
//! Each item alone is linearizable, as long as clocks keep to `max_offset`.
//!
//! # What is different from the paper
//!
//! - Intents are laid when the transaction commits, and its record is written after them. *Parallel commits* (§3.1) write both at once,
//!   and save one round.
//! - A transaction that has to read at a later timestamp begins again from its first step; there it first tries to keep what it has
//!   read (§3.4). When it commits, it does so here, too. Its intents stay meanwhile, as there.
//! - Of two writers that are in each other's way, the older one aborts the younger. There, a detector looks for circles of
//!   transactions that wait for each other.
//! - A transaction for which others wait is given up after `idle`, also if its client still thinks.
//! - Questions, answers and log entries carry timestamps that advance the receiver's clock. There, every message does.
//! - A server whose clock is far off keeps running. There, it stops itself (§4.3).

use lightcone_consensus::multi;
use lightcone_kit::{hunted, waits};
use lightcone_kit::{params, variants};
use lightcone_sim::ids::Nodes;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::promise::{Hazard, Promises};
use lightcone_sim::protocol::{Ctx, Event, MsgView, Protocol, Status};
use lightcone_sim::time::Ns;

use crate::groups::{self, Disk, Groups, scaffold};
use crate::runner;
use client::Client;
use messages::Msg;
use server::Server;

pub mod client;
mod describe;
mod explored;
pub mod lease;
pub mod messages;
mod scenarios;
pub mod server;
pub mod store;

/// The protocol.
#[derive(Clone, Debug)]
pub struct Cockroach {
    params: Params,
    groups: Groups,
}

params! {
    pub struct Params {
        pub replicas: u16 = 3 => "how many servers keep each range",
        pub max_offset: Ns = Ns::ms(50) => "the assumed maximum difference between two clocks, in ns",
        pub heartbeat: Ns = Ns::ms(50) => "how often a range's leader sends a heartbeat, in ns of local time",
        pub patience: Ns = Ns::ms(300)
            => "how long a node waits for an answer before it asks again, in ns of local time",
        pub idle: Ns = Ns::s(1)
            => "time until a transaction that blocks others is aborted, in ns of local time",
        pub restarts: u32 = 20 => "how many times a transaction restarts before it fails",
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct (none), no-uncertainty, no-timestamp-cache, no-refresh, \
                leases-overlap",
    }
}

variants! {
    /// The rule that is left out.
    pub enum Variant {
        /// None.
        Correct,
        /// Reads do not look at what was written just above their timestamps.
        NoUncertainty,
        /// Nobody remembers what was read. So others write below that.
        NoTimestampCache,
        /// A transaction that commits later than it has read does not look whether that has changed.
        NoRefresh,
        /// A new lease starts by its holder's own clock, and not where the last one ends.
        LeasesOverlap,
    }
}

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Something of a log.
    Log(multi::Timer),
    /// A range asks again how the transactions have ended for which others wait.
    Push,
    /// Something of a client.
    Client(runner::Timer),
}

/// A node's memory.
pub type State = scaffold::Node<Server, Client>;

scaffold::grouped!(Cockroach);

impl Protocol for Cockroach {
    scaffold::protocol_items!(servers: 6);

    const NAME: &'static str = "cockroach";
    const TITLE: &'static str = "CockroachDB's transactions";
    const SUMMARY: &'static str = "Serializable transactions over replicated ranges, with skewed clocks. A transaction restarts if it may have missed a write";
    const PARAMS: &'static [(&'static str, &'static str)] = Params::HELP;
    const OPS: &'static [&'static str] = groups::OPS;

    fn new(params: Params, nodes: Nodes) -> Result<Cockroach, String> {
        let groups = Groups::new(nodes.servers, params.replicas, params.heartbeat)?;
        waits::check(&[("patience", params.patience), ("idle", params.idle)])?;
        if params.max_offset > params.heartbeat {
            return Err(format!(
                "max_offset ({}) must not be above heartbeat ({}): a lease must last longer than clocks can differ",
                params.max_offset, params.heartbeat
            ));
        }
        Ok(Cockroach { params, groups })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Cockroach>) -> State {
        if ctx.me().is_client() {
            return State::Client(Box::new(Client::new(ctx.me())));
        }
        State::Server(Box::new(Server::start(self, ctx)))
    }

    fn on(&self, state: &mut State, event: Event<'_, Cockroach>, ctx: &mut Ctx<'_, Cockroach>) {
        match state {
            State::Server(server) => server::Step { cockroach: self, server, ctx }.on(event),
            State::Client(client) => client::Step { cockroach: self, client, ctx }.on(event),
        }
    }

    fn status(&self, state: &State, _: &Disk) -> Status {
        match state {
            State::Server(server) => server.replica.status(),
            State::Client(client) => client.runner.status(),
        }
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        msg.describe(&self.groups, describe::question, describe::reply)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Log(timer) => scaffold::timer_name(timer),
            Timer::Push => "ask how others have ended",
            Timer::Client(timer) => timer.name(),
        }
        .to_owned()
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Cockroach>>> {
        lightcone_sim::explored::monitors()
    }

    fn promises(&self) -> Promises {
        // Transactions are serializable under any skew (§4.3). Only reads of single keys need clocks within `max_offset`.
        let in_bounds = hunted::LEASES.without(&[Hazard::Skew, Hazard::Jump]);
        Promises::invariants(hunted::LEASES)
            .model("serializable", hunted::LEASES)
            .model("strict-serializable by key", in_bounds)
            .service(in_bounds)
            .service_during_faults(in_bounds)
            .quorum(self.params.replicas / 2 + 1, self.params.replicas)
            .skew(Ns(self.params.max_offset.0 / 2))
            .sizes(&[3, 6, 6])
            .option(&["idle=300ms"])
            .workload(hunted::TRANSACTIONS)
            .workload(hunted::ONE_ITEM)
    }
}
