//! A database with a single writer, and values that never change: the architecture of Datomic.
//!
//! - **Storage**, A, holds one record: the database and its current writer. Updates use compare-and-swap
//!   (`storage.rs`).
//! - **One writer**, the *transactor*, runs all transactions that write, one after another, and stores each new
//!   database before announcing it ([`writer`]). The other servers stand by.
//! - **Readers**, the *peers*, are the clients. Each has a whole database in its memory, and reads from that. Reads
//!   never wait, but may be stale ([`client`]).
//!
//! So transactions that write are strictly serializable. A client that only reads sees them in the same order, perhaps
//! later. If it wants to see all that has been committed, it must ask the storage first (`sync`).
//!
//! Sources: Datomic's documentation, [*ACID*](https://docs.datomic.com/transactions/acid.html) and [*High
//! Availability*](https://docs.datomic.com/operation/ha.html); Kingsbury, [*Jepsen: Datomic Pro
//! 1.0.7075*](https://jepsen.io/analyses/datomic-pro-1.0.7075) (2024), §1.
//!
//! **What is different from Datomic.** The steps of a transaction see one another, as in SQL. With `sync` a client asks
//! the storage, and not the transactor, which may have been replaced without knowing it. The storage is one server,
//! whose disk is never lost.

use std::fmt;

use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::txn::items::{Items, Key, Seen, Value};
use lightcone_building_blocks::txn::language::Op;
use lightcone_building_blocks::txn::outcome::Ret;
use lightcone_building_blocks::txn::progress::Progress;
use lightcone_building_blocks::{hunted, params, variants};
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Status, View, Words, call};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

use client::Client;
use writer::Writer;

pub mod client;
mod describe;
mod explored;
mod scenarios;
mod storage;
pub mod writer;

/// The server that holds the record. All others can write.
pub const STORAGE: NodeId = NodeId::server(0);

#[derive(Clone, Debug)]
pub struct SingleWriter {
    params: Params,
    nodes: Nodes,
}

params! {
    pub struct Params {
        pub sync: bool = false => "whether clients ask the storage for its latest version before they read",
        pub heartbeat: Ns = Ns::ms(250) => "how often the writer sends a heartbeat, in ns",
        pub missed: u32 = 2 => "how many heartbeats it may miss, before another server takes over",
        pub work: Ns = Ns::ZERO => "how long the writer takes for a transaction, in ns",
        pub patience: Ns = Ns::ms(300) => "how long a node waits for an answer before it asks again, in ns",
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct (none), no-compare, answer-early, run-twice, any-snapshot",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// The storage skips the compare-and-swap, so one writer can overwrite another's transactions.
        NoCompare => "store a database only by compare-and-swap",
        /// The writer answers before the new database is stored, so a crash can lose the transaction.
        AnswerEarly => "answer only once the database is stored",
        /// The writer does not filter out duplicate requests.
        RunTwice => "execute a repeated request only once",
        /// Readers take each database that comes, even if it is older than theirs.
        AnySnapshot => "a reader ignores a database older than its own",
    }
}

/// An immutable snapshot of the database. Each transaction produces a new one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Database {
    /// The number of transactions applied (Datomic's *basis t*).
    pub t: u32,
    pub last: Option<OpId>,
    pub items: TreeMap<Key, Value>,
    /// The result of each applied transaction.
    pub ended: TreeMap<OpId, Ret>,
}

impl Database {
    pub fn read(&self, items: &Items) -> Seen {
        items.among(&self.items)
    }
}

/// The storage's one record.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Record {
    /// Incremented at each takeover.
    pub epoch: u32,
    pub writer: Option<NodeId>,
    /// The writer's heartbeat count.
    pub beats: u32,
    pub database: Database,
}

impl Record {
    fn is_newer_than(&self, other: &Record) -> bool {
        let age = |record: &Record| (record.epoch, record.database.t, record.beats);
        age(self) > age(other)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// Asks the storage for its record. From the writer, it also counts as a heartbeat. A client's `sync` read includes
    /// its transaction id.
    Look(Option<OpId>),
    /// Asks the storage to make the sender the writer, if the record still has this epoch and heartbeat count.
    TakeOver(u32, u32),
    /// Asks the storage to install the next database, unless another writer got there first.
    Store(Database),
    /// The storage's answer: its current record, and the topic of the request.
    Is(Record, Topic),
    /// Asks the writer to run the remaining steps of a transaction.
    Transact(OpId, Op, Progress),
    /// The writer announces the database after a transaction.
    News(Database),
    /// The writer periodically repeats the current database.
    Heartbeat(Database),
}

/// The kind of request that a `Msg::Is` answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Topic {
    Anything,
    Writer,
    /// A `sync` read or a `Store` for this transaction.
    Transaction(OpId),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Heartbeat,
    /// Ends the writer's processing time, or a client's `wait` step.
    Work,
    Patience,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Storage,
    /// The active writer or a standby.
    Writer(Writer),
    Client(Client),
}

impl Protocol for SingleWriter {
    type Params = Params;
    type State = State;
    type Stable = Record;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "single_writer";
    const TITLE: &'static str = "One writer, many readers";
    const SUMMARY: &'static str =
        "Avoids locks: one server runs all transactions that write, and clients read from their own copies";
    const INFO: Info = Info {
        chapter: "Transactions",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy"],
        ops: &["txn w x 1", "txn r x, r y", "txn r x, w x +1", "txn r x, wait 200ms, r y"],
        buttons: &["write x={n}", "read x, read y"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<SingleWriter, String> {
        match () {
            () if nodes.servers < 2 => Err("there must be a storage and a writer: 2 nodes".to_owned()),
            () if params.heartbeat == Ns::ZERO || params.patience == Ns::ZERO => {
                Err("`heartbeat` and `patience` must be more than 0".to_owned())
            }
            () => Ok(SingleWriter { params, nodes }),
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, SingleWriter>) -> State {
        let me = ctx.me();
        if me == STORAGE {
            return State::Storage;
        }
        ctx.send(STORAGE, Msg::Look(None));
        if me.is_client() {
            ctx.set_timer_after(Timer::Patience, self.params.patience);
            return State::Client(Client::new());
        }
        ctx.set_timer_after(Timer::Heartbeat, self.params.heartbeat);
        State::Writer(Writer::default())
    }

    fn on(&self, state: &mut State, event: Event<'_, SingleWriter>, ctx: &mut Ctx<'_, SingleWriter>) {
        match state {
            State::Storage => storage::on(&self.params, event, ctx),
            State::Writer(writer) => self.on_writer(writer, event, ctx),
            State::Client(client) => self.on_client(client, event, ctx),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<SingleWriter>>> {
        lightcone_sim::exploration::explored::monitors()
    }

    fn promises(&self) -> Promises {
        Promises::default()
            .model("strong-session-serializable", Hazards::ASYNCHRONOUS)
            .model("strict-serializable", self.params.sync.then_some(Hazards::ASYNCHRONOUS))
            .service(Hazards::ASYNCHRONOUS)
            .sizes(&[2, 3, 4])
            .option(&["sync=true"])
            .option(&["work=20ms"])
            .workload(hunted::TRANSACTIONS)
    }
}

impl SingleWriter {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes)
    }
}

impl Words for SingleWriter {
    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(self.params.variant, msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Heartbeat => "heartbeat",
            Timer::Work => "work",
            Timer::Patience => "no answer",
        }
        .to_owned()
    }
}

impl Pictures for SingleWriter {
    fn status(&self, state: &State, _: &Record) -> Status {
        describe::status(state)
    }

    fn pictures(&self, state: Option<&State>, disk: &Record) -> Vec<Picture> {
        describe::pictures(state, disk)
    }

    fn view(&self, state: &State, disk: &Record) -> View {
        describe::view(state, disk)
    }
}

impl Measures for SingleWriter {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}

impl fmt::Display for Database {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "t={}", self.t)
    }
}
