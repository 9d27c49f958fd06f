//! A coordination service on Zab: sessions, a lock that ends with its session, watches, and fencing tokens. After Hunt et al.,
//! *ZooKeeper: Wait-free coordination for Internet-scale systems* (2010), §2.4, and the sequencers of Burrows' Chubby (2006).
//!
//! All servers but the last form the ensemble, and run [`Zab`] unchanged. Its log orders three commands: `create`, `delete` and
//! `expire`. From them, each server computes the same queue of numbered **znodes**. The first znode holds the lock.
//!
//! - A client creates a znode, and **watches** the one before it. When that goes, the client looks again.
//! - A client keeps its **session** alive with pings, which its server passes to the leader. A look counts as a ping.
//!   The leader expires a silent session, and its znode with it. A new leader gives every session its full time again.
//! - The last server is the **storage** that the lock protects. Writes carry the znode's number as a **fencing token**, and the
//!   storage refuses a token below the highest that it has seen.
//!
//! Differences: there is one lock, and a session lasts from `lock` to `unlock`. Clients learn of its end only from a server.
//! A server that has lost its leader does not disconnect its clients, so a short session can end before its client moves on.

mod client;
mod describe;
mod explored;
mod messages;
mod server;
mod storage;

use lightcone_building_blocks::{params, variants};
use lightcone_consensus::zab::{self, Zab};
use lightcone_sim::exploration::explored::monitors;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::protocol::{Info, MsgView, Parts, Pictures, Status, View, Weight, Words};
use lightcone_sim::scenario::WeightedOp;
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

pub use self::client::Client;
pub use self::messages::{Msg, Op, Timer, Token};
pub use self::server::Server;
pub use self::storage::Storage;
use crate::captions::role;

params! {
    pub struct Params {
        pub variant: Variant = Variant::Correct => "the mistake: correct, no-fencing or herd",
        pub session: Ns = Ns::ms(600) => "how long a session outlives its last ping, in ns of local time",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// The storage ignores tokens.
        NoFencing => "refuse a write with an old fencing token",
        /// Every waiting client watches the holder's znode. That is safe, but wakes them all.
        Herd,
    }
}

#[derive(Clone, Debug)]
pub struct Locks {
    params: Params,
    zab: Zab,
    ensemble: u16,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub zab: zab::Stable,
    /// The number of a client's latest call.
    pub serial: u64,
    pub storage: Storage,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Server(Box<Server>),
    Storage,
    Client(Client),
}

impl Locks {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(4), ..Scenario::new(Locks::NAME, nodes.unwrap_or(4)) };
        scenario.workload.clients = 2;
        scenario.workload.every = Ns::ms(100);
        scenario.workload.start = Ns::ms(500); // Zab has a leader by then.
        let ops = [("lock", 2), ("write {c}.{n}", 2), ("unlock", 1)];
        scenario.workload.ops = ops.map(|(op, weight)| WeightedOp { op: op.to_owned(), weight }).to_vec();
        scenario
    }

    fn storage(&self) -> NodeId {
        NodeId::server(self.ensemble)
    }
}

impl Protocol for Locks {
    type Params = Params;
    type State = State;
    type Stable = Stable;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = String;

    const NAME: &'static str = "locks";
    const TITLE: &'static str = "Locks and sessions";
    const SUMMARY: &'static str =
        "ZooKeeper lets one client at a time write to storage, and frees the lock if its holder falls silent";
    const INFO: Info = Info {
        chapter: crate::CHAPTER,
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        ops: &["lock", "write 1", "unlock"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(params: Params, nodes: Nodes) -> Result<Locks, String> {
        if nodes.servers < 2 {
            return Err("there must be a server and the storage: at least 2 nodes".to_owned());
        }
        if !(Ns::ms(30)..=Ns::s(3_600)).contains(&params.session) {
            return Err(format!("session is {}; it must be from 30 ms to an hour", params.session));
        }
        let ensemble = nodes.servers - 1;
        let zab = Zab::new(zab::Params::default(), Nodes { servers: ensemble, ..nodes })?;
        Ok(Locks { params, zab, ensemble })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Locks>) -> State {
        match ctx.me() {
            me if me.is_client() => State::Client(Client::new(NodeId::server(me.number() % self.ensemble))),
            me if me == self.storage() => State::Storage,
            _ => State::Server(Box::new(Server::boot(self, ctx))),
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, Locks>, ctx: &mut Ctx<'_, Locks>) {
        match state {
            State::Server(server) => server.on(self, event, ctx),
            State::Storage => storage::on(self.params.variant, event, ctx),
            State::Client(client) => client.on(self, event, ctx),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Locks>>> {
        monitors()
    }

    fn promises(&self) -> Promises {
        // Service is not promised: a holder may keep the lock for ever.
        Promises::default()
            .sizes(&[2, 4])
            // Also hunt with short sessions: few injected faults outlast the default timeout.
            .option(&["session=100ms", "session=200ms"])
    }
}

impl Words for Locks {
    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(&self.zab, msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Zab(timer) => self.zab.describe_timer(timer),
            Timer::Tick => "keep alive".to_owned(),
            Timer::Expire(token) => format!("session {token} expires"),
        }
    }
}

impl Pictures for Locks {
    fn status(&self, state: &State, stable: &Stable) -> Status {
        match state {
            State::Server(server) => self.zab.status(&server.zab, &stable.zab),
            State::Storage => role("storage", Weight::Thick),
            State::Client(Client { is_holding: true, .. }) => role("holder", Weight::Thick),
            State::Client(client) if client.is_waiting() => role("waiting", Weight::Dashed),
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
