//! A store of several items with transactions, whose isolation level can be chosen: Berenson, Bernstein, Gray, Melton, O'Neil
//! and O'Neil, *A Critique of ANSI SQL Isolation Levels* (SIGMOD 1995).
//!
//! A client sends one step of its transaction after another (see [`language`]), so that others come between them. Which others
//! may, is what isolation levels differ in. Here each is what its mechanism makes of it:
//!
//! - **Locks** (Table 2; Gray, Lorie, Putzolu and Traiger, *Granularity of Locks and Degrees of Consistency in a Shared Data
//!   Base*, 1976). A step waits until no other transaction's lock is in its way. Levels differ in what is locked for reading,
//!   and for how long ([`levels`]). A deadlock is broken: the transaction that would close it is aborted.
//! - **Versions** for snapshot isolation (§4.2). Nobody waits: a transaction reads what was committed when it began, and is
//!   aborted at its end if another has meanwhile committed a write of something that it wrote, too: the first committer wins.
//! - **Versions for those who only read** (`behind`), beside locks for all others: Bernstein, Hadzilacos and Goodman, *Concurrency
//!   Control and Recovery in Database Systems* (1987), §5.5. What they read may be old, and the whole stays serializable.
//!
//! An application has its own rule about its data (`constraint`), which each of its transactions keeps if it is alone. A monitor
//! says when all of them together do not.
//!
//! **What is assumed.** There is one store, A, with one disk, on which a transaction's writes are committed together.
//! Messages may be late, lost and doubled: requests are numbered, and repeated until they are answered. A crash of the
//! store aborts what is open; a client that is silent for long loses its transaction. Until then it keeps its locks,
//! so a client can wait for `idle` once for each client that has crashed. A free lock goes to the first requester, so many
//! readers can keep a writer waiting for a long time. Other servers, if there are any, pass on what they are asked.

use lightcone_kit::hunted;
use lightcone_kit::params;
use lightcone_kit::txn::items::Constraint;
use lightcone_kit::txn::language::Op;
use lightcone_kit::txn::outcome::Ret;
use lightcone_sim::ids::{NodeId, Nodes};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::pictures::Picture;
use lightcone_sim::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{Ctx, Event, MsgView, Protocol, Status, View};
use lightcone_sim::scenario::Scenario;
use lightcone_sim::time::Ns;

use client::Client;
use disk::Disk;
use messages::{Body, Msg, Timer};
use store::Store;

pub mod client;
mod describe;
pub mod disk;
mod explored;
pub mod levels;
pub mod messages;
mod model;
pub mod monitors;
mod scenarios;
pub mod store;

pub use levels::Level;

pub use crate::compat::isolation::*;

/// The store.
pub const STORE: NodeId = NodeId::server(0);

/// The protocol.
#[derive(Clone, Debug)]
pub struct TxnStore {
    params: Params,
    constraint: Option<Constraint>,
}

params! {
    pub struct Params {
        pub level: Level = Level::default()
            => "degree-0, read-uncommitted, read-committed, cursor-stability, repeatable-read, \
                snapshot-isolation, serializable",
        pub constraint: String = String::new()
            => "a constraint on the committed data, such as `x + y >= 0`; empty: nothing",
        pub behind: u32 = 0
            => "how many commits back a read-only transaction reads, without locks; 0: it runs like any other",
        pub patience: Ns = Ns::ms(300)
            => "how long a client waits before it asks again, in ns of local time; 0: never",
        pub idle: Ns = Ns::s(5)
            => "how long the store waits before it aborts a silent client's transaction, in ns of local time; 0: never",
    }
}

/// A node's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// Of the store.
    Store(Store),
    /// Of a server that has nothing, and passes on what it is asked.
    Gateway,
    /// Of a client.
    Client(Client),
}

impl TxnStore {
    /// How the committed data break the constraint, in a sentence.
    fn broken(&self, disk: &Disk) -> Option<String> {
        let constraint = self.constraint.as_ref().filter(|constraint| !constraint.holds(disk.now()))?;
        Some(format!(
            "The committed data breaks the rule {constraint}: the sum is {}.",
            constraint.sum(disk.now())
        ))
    }
}

impl Protocol for TxnStore {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "txn_store";
    const TITLE: &'static str = "Transactions and isolation";
    const CHAPTER: &'static str = "Availability and consistency";
    const SUMMARY: &'static str = "Transactions on one store, at an isolation level of your choice";
    const PARAMS: &'static [(&'static str, &'static str)] = Params::HELP;
    const OPS: &'static [&'static str] =
        &["txn r x, w y 1", "txn r x, r y", "txn lock x, if x >= 10, w x -10", "txn append z 1"];

    fn new(params: Params, nodes: Nodes) -> Result<TxnStore, String> {
        if nodes.servers == 0 {
            return Err("somebody must be the store: there is no server".to_owned());
        }
        let constraint = match params.constraint.trim() {
            "" => None,
            text => Some(text.parse()?),
        };
        Ok(TxnStore { params, constraint })
    }

    fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::default(nodes)
    }

    fn examples() -> Vec<(&'static str, Scenario)> {
        scenarios::examples()
    }

    fn boot(&self, ctx: &mut Ctx<'_, TxnStore>) -> State {
        if ctx.me().is_client() {
            return State::Client(Client::new(ctx.me()));
        }
        if ctx.me() != STORE {
            return State::Gateway;
        }
        ctx.persist(|disk| disk.life += 1);
        State::Store(Store::default())
    }

    fn on(&self, state: &mut State, event: Event<'_, TxnStore>, ctx: &mut Ctx<'_, TxnStore>) {
        match (state, event) {
            (State::Store(store), Event::Message { msg, .. }) => {
                if let Body::Ask(request) = &msg.body {
                    // Whichever way a question has come, its answer goes to the client.
                    store.on_ask(&self.params, msg.txn.client, msg, request, ctx);
                }
            }
            (State::Gateway, Event::Message { msg, .. }) => ctx.send(STORE, msg.clone()),
            (State::Store(store), Event::Timer(Timer::Silence(client))) => {
                store.on_silence(&self.params, client, ctx);
            }
            (State::Client(client), Event::Op { id, op, at }) => {
                client.submit(&self.params, id, op, at, ctx);
            }
            (State::Client(client), Event::Message { msg, .. }) => {
                if let Body::Answer(answer) = &msg.body {
                    client.on_answer(&self.params, msg, answer, ctx);
                }
            }
            (State::Client(client), Event::Timer(timer)) => client.on_timer(&self.params, timer, ctx),
            (State::Store(_) | State::Gateway, Event::Timer(_) | Event::Op { .. }) => {}
        }
    }

    fn status(&self, state: &State, _: &Disk) -> Status {
        describe::status(state)
    }

    /// A transaction has the colour of its client, which has one at a time.
    fn epoch_name(&self, _: u64) -> String {
        String::new()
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
        describe::timer(timer)
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<TxnStore>>> {
        vec![Box::new(monitors::ConstraintHolds::default())]
    }

    fn promises(&self) -> Promises {
        let model = match self.params.level {
            _ if self.params.behind > 0 => "read-uncommitted",
            Level::Serializable => "strict-serializable",
            Level::SnapshotIsolation => "strong-snapshot-isolation",
            Level::RepeatableRead => "repeatable-read",
            Level::CursorStability | Level::ReadCommitted => "read-committed",
            _ => "read-uncommitted",
        };
        // Each crashed client keeps its locks for `idle`, one client after another.
        let frees_soon = (Ns(1)..=Ns::s(1)).contains(&self.params.idle);
        let crashes: &[Hazard] = if frees_soon { &[] } else { &[Hazard::ClientCrash, Hazard::ClientRestart] };
        Promises::invariants((self.params.level == Level::Serializable).then_some(Hazards::ASYNCHRONOUS))
            .model(model, (self.params.level != Level::Degree0).then_some(Hazards::ASYNCHRONOUS))
            .service(Hazards::ASYNCHRONOUS.without(crashes))
            .option(&["level=snapshot-isolation", "level=repeatable-read", "level=cursor-stability"])
            .option(&["idle=500ms"])
            .workload(hunted::TRANSACTIONS)
    }
}
