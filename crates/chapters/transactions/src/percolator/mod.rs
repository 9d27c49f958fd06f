//! Percolator (Peng and Dabek, *Large-scale Incremental Processing Using Distributed Transactions and Notifications*,
//! OSDI 2010): clients coordinate transactions over servers that offer only single-row operations. TiDB works like
//! this. Section numbers are the paper's.
//!
//! # The idea
//!
//! Each item has three columns (§2.2, Figure 5):
//!
//! | column | at | holds |
//! |---|---|---|
//! | `data` | the writer's start timestamp | the value |
//! | `lock` | the writer's start timestamp | an unfinished transaction's lock, which points to its **primary** lock |
//! | `write` | the commit timestamp | a pointer to the committed `data` |
//!
//! The client does the work (Figure 6):
//!
//! 1. It gets a start timestamp from the **oracle**, reads the snapshot at that timestamp, and buffers its writes.
//! 2. **Prewrite**: it locks all items that it writes, the primary first. It aborts if another transaction holds a
//!    lock, or has committed a write since the start timestamp.
//! 3. It gets a commit timestamp, and replaces the primary lock by a `write`. This atomic step on one server is the
//!    **commit point**. The other locks follow.
//!
//! # Client crashes
//!
//! A crashed client's locks stay. A client that finds such a lock asks the server of the primary (§2.2). The lock is
//! **rolled forward** if the primary was committed, and otherwise **rolled back**. A primary lock younger than
//! `lock_ttl` is left alone, since its client may be alive.
//!
//! Messages can be delayed and duplicated. So, as in TiKV, a rollback leaves a record that rejects any late prewrite.
//!
//! # Assumptions
//!
//! A is the oracle, and the others store items. Disks are never lost: in the paper, Bigtable and GFS ensure that.
//! Observers and notifications (§2.4) are left out.
//!
//! `client.rs` runs a transaction, `cleanup.rs` resolves other transactions' locks, and `tablet.rs` is the storage
//! server.

mod cleanup;
mod client;
mod describe;
mod explored;
mod headlines;
mod messages;
mod monitors;
mod scenarios;
mod tablet;

use lightcone_building_blocks::txn::items::Key;
use lightcone_building_blocks::txn::language::Op;
use lightcone_building_blocks::txn::outcome::Ret;
use lightcone_building_blocks::{hunted, params, variants, waits};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Status, View, Words, call};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

pub use client::{Client, Phase, Running};
pub use messages::{Answer, Body, Fate, Lock, Msg, Request, Timer, Timestamp};
pub use tablet::{Cell, Disk, Write};

pub(crate) const ORACLE: NodeId = NodeId::server(0);

/// The number of timestamps that the oracle reserves with one disk write (§2.3).
const RANGE: Timestamp = 100;

params! {
    /// All times are measured on the node's own clock.
    pub struct Params {
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct (none), ignore-primary, no-rollback-record, \
                read-past-locks, early-commit-timestamp, forgetful-oracle",
        /// See §2.5.
        pub conditional: bool = true
            => "whether a server can check and lock an item in one request: true or false",
        pub lock_ttl: Ns = Ns::ms(500)
            => "how old a lock must be before others take its client for dead, in ns of local time",
        pub backoff: Ns = Ns::ms(50)
            => "how long a client waits before it reads a locked item again, in ns of local time",
        pub patience: Ns = Ns::ms(300)
            => "how long a client waits for an answer before it asks again, in ns of local time",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// A client removes any lock that blocks it, without checking the primary.
        IgnorePrimary => "check the primary before removing a lock",
        /// A rollback leaves no record, so a late prewrite can still succeed.
        NoRollbackRecord => "leave a record of each rollback",
        /// Reads do not wait for locks.
        ReadPastLocks => "a read waits for earlier locks",
        /// The commit timestamp is taken before the locks.
        EarlyCommitTimestamp => "take the commit timestamp after the locks",
        /// The oracle keeps nothing on disk.
        ForgetfulOracle => "the oracle keeps its highest timestamp on disk",
    }
}

#[derive(Clone, Debug)]
pub struct Percolator {
    params: Params,
    servers: u16,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// The oracle: the last timestamp that it gave out.
    Oracle(Timestamp),
    Tablet,
    Client(Box<Client>),
}

impl Percolator {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(3))
    }

    fn is(&self, variant: Variant) -> bool {
        self.params.variant == variant
    }

    fn tablets(&self) -> impl Iterator<Item = NodeId> + use<> {
        (1..self.servers).map(NodeId::server)
    }

    /// Returns the server that stores a key. With two tablets, `x` is at B and `y` at C.
    fn tablet(&self, key: &Key) -> NodeId {
        NodeId::server(1 + key.shard(self.servers - 1))
    }

    /// Issues the next timestamp. Timestamps increase even across crashes, because the disk holds an upper bound on
    /// those issued (§2.3).
    fn next_timestamp(&self, last: &mut Timestamp, ctx: &mut Ctx<'_, Percolator>) -> Answer {
        if *last == ctx.stable().reserved {
            if self.is(Variant::ForgetfulOracle) {
                *last += 1;
                return Answer::Timestamp(*last);
            }
            ctx.persist(|disk| disk.reserved += RANGE);
        }
        *last += 1;
        Answer::Timestamp(*last)
    }
}

impl Protocol for Percolator {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "percolator";
    const TITLE: &'static str = "Percolator";
    const SUMMARY: &'static str =
        "Adds transactions to servers that can change only one row at a time, with locks in the data";
    const INFO: Info = Info {
        chapter: "Transactions",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy"],
        ops: &["txn r x, w y 1", "txn r x, r y", "txn lock x, if x >= 10, w x -10", "txn append z 1"],
        buttons: &["transfer 1 from x to y", "read x, read y"],
        spoken: lightcone_building_blocks::txn::SPOKEN_STEPS,
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Percolator, String> {
        if nodes.servers < 2 {
            return Err(
                "there must be an oracle, and a server that stores items: at least 2 servers".to_owned()
            );
        }
        waits::check(&[("backoff", params.backoff), ("patience", params.patience)])?;
        Ok(Percolator { params, servers: nodes.servers })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Percolator>) -> State {
        match ctx.me() {
            me if me.is_client() => State::Client(Box::new(Client::new(me))),
            ORACLE => State::Oracle(ctx.stable().reserved),
            _ => State::Tablet,
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, Percolator>, ctx: &mut Ctx<'_, Percolator>) {
        if let State::Client(client) = state {
            return client::Step { percolator: self, client, ctx }.on(event);
        }
        let Event::Message { from, msg: Msg { call, body: Body::Ask(request) } } = event else { return };
        let answer = match (state, request) {
            (State::Oracle(last), Request::Timestamp) => self.next_timestamp(last, ctx),
            (State::Tablet, request) => self.serve(from, request, ctx),
            _ => return,
        };

        headlines::served(from, request, &answer, ctx);
        ctx.send(from, Msg { call: *call, body: Body::Answer(answer) });
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Percolator>>> {
        monitors::all()
    }

    fn promises(&self) -> Promises {
        let under = self.params.conditional.then_some(Hazards::ASYNCHRONOUS);
        Promises::invariants(under)
            .model("snapshot-isolation", under)
            .service(under)
            .sizes(&[2, 3])
            .option(&["lock_ttl=100ms"])
            .workload(hunted::TRANSACTIONS)
    }
}

impl Words for Percolator {
    /// Epochs only colour transactions by client, so they have no names.
    fn epoch_name(&self, _: u64) -> String {
        String::new()
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Again => "no answer",
            Timer::Think => "thinking",
            Timer::Backoff => "read again",
        }
        .to_owned()
    }
}

impl Pictures for Percolator {
    fn status(&self, state: &State, _: &Disk) -> Status {
        describe::status(state)
    }

    fn pictures(&self, state: Option<&State>, disk: &Disk) -> Vec<Picture> {
        describe::pictures(state, disk)
    }

    fn view(&self, state: &State, disk: &Disk) -> View {
        describe::view(state, disk)
    }
}

impl Measures for Percolator {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}
