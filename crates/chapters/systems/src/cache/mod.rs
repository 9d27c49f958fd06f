//! A look-aside cache beside a database, with the leases of Nishtala et al., *Scaling Memcache at Facebook* (NSDI 2013), §3.2.1.
//!
//! The last server is the database. The others are caches, and each key belongs to one of them. Clients do the rest:
//!
//! - A **read** asks the cache. After a miss it queries the database, and sets the cache to the result.
//! - A **write** updates the database, and then deletes the key from the cache. It repeats each step until that is confirmed.
//!
//! A slow reader can set a value that a writer has already replaced: a **stale set**. And when a popular key is missing, every
//! reader queries the database: a **stampede**. A **lease** prevents both. The cache gives a token to the first reader that
//! misses, and tells the others to wait. It accepts a set only with that token, and a delete cancels the token.
//! A reader whose query fails does not give its lease back, so its key stays empty until the lease expires.
//!
//! Readers reject the value `invalid`: they delete it from the cache and query the database. With the variant
//! `delete-on-error`, this gives the feedback loop of Facebook's outage of September 2010.
//!
//! Differences: a lease lasts 1 s, and a delete frees the key for the next lease at once. The paper grants one token a key
//! every 10 s. Only queries occupy the database; writes take no time. Left out: eviction, replicas, pools, stale reads while
//! a lease is out, and deletes from the database's commit log.

mod client;
mod describe;
mod explored;
mod servers;

use ecow::EcoString;
use lightcone_building_blocks::digest::Digest;
use lightcone_building_blocks::register::{self, Op, Ret};
use lightcone_building_blocks::tree::{TreeMap, TreeSet};
use lightcone_building_blocks::{hunted, params, variants, waits};
use lightcone_sim::exploration::explored::monitors;
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::numbers::Gauge;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{
    Info, Measures, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words, call,
};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

pub use self::client::Client;
pub use self::servers::Database;
pub(crate) use self::servers::Memcache;
use crate::captions::role;

params! {
    pub struct Params {
        pub variant: Variant = Variant::Correct
            => "the clients' mistake: correct, delete-first, set-on-write or delete-on-error",
        pub leases: bool = true => "whether a reader needs a lease to fill the cache",
        pub ttl: Ns = Ns::ZERO => "how long a cached value lives, in ns of local time; 0: for ever",
        pub query: Ns = Ns::ZERO => "how long the database works on a query, in ns of local time",
        pub backlog: u16 = 100 => "how many queries the database holds before it refuses more",
        pub workers: u16 = 1 => "how many queries the database works on at once",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// A writer deletes the key before it updates the database.
        DeleteFirst => "update the database before deleting the key",
        /// A writer sets the cache to its value instead of deleting the key.
        SetOnWrite => "a writer deletes the key instead of setting it",
        /// A reader deletes the key when the database refuses its query.
        DeleteOnError => "leave the key alone when a query fails",
    }
}

#[derive(Clone, Debug)]
pub struct Cache {
    params: Params,
    caches: u16,
}

/// A key's value, or `None` if the key was never written.
pub type Value = Option<EcoString>;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub rows: TreeMap<EcoString, EcoString>,
    /// The writes that the database has applied, to deduplicate retries.
    pub writes: TreeSet<OpId>,
    /// The last lease token that a cache granted. Tokens must not repeat after a restart.
    pub token: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Msg {
    pub call: OpId,
    pub key: EcoString,
    pub body: Body,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Body {
    Get,
    Hit(Value),
    /// A cache miss. Carries a lease token if leases are enabled.
    Miss(Option<u64>),
    /// Another reader holds the lease.
    Wait,
    /// A reader fills the cache, with its token.
    Set(Value, Option<u64>),
    /// A writer overwrites the cached value.
    Replace(EcoString),
    Delete,
    /// The cache confirms a delete or a replacement.
    Done,
    Query,
    Row(Value),
    /// The database's backlog is full.
    Overloaded,
    Write(EcoString),
    Written,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Patience(OpId),
    Retry(OpId),
    /// A cached value or a lease expires.
    Expire(EcoString),
    /// The database finishes a query.
    Finish(OpId),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Cache(Memcache),
    Database(Database),
    Client(Client),
}

impl Cache {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = register::usual_scenario(Cache::NAME, Some(nodes.unwrap_or(2)), 2);
        scenario.workload.ops.iter_mut().filter(|op| op.op.starts_with("get")).for_each(|op| op.weight = 3);
        scenario
    }

    fn is(&self, variant: Variant) -> bool {
        self.params.variant == variant
    }

    fn database(&self) -> NodeId {
        NodeId::server(self.caches)
    }

    fn cache_of(&self, key: &str) -> NodeId {
        NodeId::server((Digest::default().text(key).0 % u64::from(self.caches)) as u16)
    }
}

impl Protocol for Cache {
    type Params = Params;
    type State = State;
    type Stable = Stable;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "cache";
    const TITLE: &'static str = "Look-aside cache";
    const SUMMARY: &'static str =
        "Takes reads off a database: readers fill a cache, and writers delete old values from it";
    const INFO: Info = Info {
        chapter: crate::CHAPTER,
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        opens_with: &["tidy"],
        ops: &["get x", "put x 1", "put x 2"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Cache, String> {
        if nodes.servers < 2 {
            return Err("there must be a cache and a database: at least 2 nodes".to_owned());
        }
        if params.workers == 0 || params.backlog < params.workers {
            return Err("workers must be at least 1, and backlog at least as large".to_owned());
        }
        for wait in [("ttl", params.ttl), ("query", params.query)] {
            if wait.1 != Ns::ZERO {
                waits::check(&[wait])?;
            }
        }
        Ok(Cache { params, caches: nodes.servers - 1 })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Cache>) -> State {
        match ctx.me() {
            me if me.is_client() => State::Client(Client::default()),
            me if me == self.database() => State::Database(Database::default()),
            me => {
                if !ctx.is_first_step() {
                    ctx.note(|| {
                        format!("{me} kept its values and leases only in memory, so it restarts empty.")
                    });
                    ctx.headline(Rank::Turn, "restart", || format!("{me} restarts empty: the cache is cold"));
                }
                State::Cache(Memcache::default())
            }
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, Cache>, ctx: &mut Ctx<'_, Cache>) {
        match state {
            State::Cache(cache) => cache.on(&self.params, event, ctx),
            State::Database(database) => database.on(&self.params, event, ctx),
            State::Client(client) => client.on(self, event, ctx),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Cache>>> {
        monitors()
    }

    fn promises(&self) -> Promises {
        // A writer that crashes between its two steps leaves the old value in the cache.
        let under = Hazards::ASYNCHRONOUS.without(&[Hazard::ClientCrash, Hazard::ClientRestart]);
        Promises::invariants(self.params.leases.then_some(under))
            .service(Hazards::ASYNCHRONOUS)
            .sizes(&[2, 3])
            .option(&["ttl=300ms"])
            .option(&["query=20ms"])
            .workload(hunted::REGISTERS)
            .workload(&["get x", "put x {c}.{n}", "put x invalid"])
    }
}

impl Words for Cache {
    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Patience(_) => register::DESCRIBE_PATIENCE.to_owned(),
            Timer::Retry(_) => "ask again".to_owned(),
            Timer::Expire(key) => format!("{key} expires"),
            Timer::Finish(_) => "query done".to_owned(),
        }
    }
}

impl Pictures for Cache {
    fn status(&self, state: &State, _: &Stable) -> Status {
        match state {
            State::Cache(_) => role("cache", Weight::Thin),
            State::Database(_) => role("database", Weight::Thick),
            State::Client(_) => role("client", Weight::Thin),
        }
    }

    fn view(&self, state: &State, stable: &Stable) -> View {
        describe::view(state, stable)
    }

    fn pictures(&self, state: Option<&State>, stable: &Stable) -> Vec<Picture> {
        describe::pictures(state, stable)
    }
}

impl Measures for Cache {
    fn gauges(&self, state: &State, _: &Stable) -> Vec<Gauge> {
        match state {
            State::Cache(cache) => vec![Gauge::share("hit rate", cache.hits, cache.gets)],
            State::Database(database) => {
                vec![Gauge::total("queries", database.queries), Gauge::level("depth", database.backlog.len())]
            }
            State::Client(_) => Vec::new(),
        }
    }

    fn call_of(&self, msg: &Msg) -> Option<OpId> {
        Some(msg.call)
    }

    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}
