//! Chain replication (van Renesse and Schneider, *Chain Replication for Supporting High Throughput and Availability*,
//! OSDI 2004), and CRAQ (Terrace and Freedman, *Object Storage on CRAQ*, USENIX ATC 2009).
//!
//! # The idea
//!
//! Servers form a chain. A write enters at the **head**, which numbers it, and passes from each server to the next. It
//! commits when it reaches the **tail**, which replies to the client. Only the tail answers reads, so a client never
//! reads a write that could still be lost.
//!
//! | from | to | message | says |
//! |---|---|---|---|
//! | client | any | `put`, `get` | forwarded to the head or the tail |
//! | server | successor | `Forward` | append these updates |
//! | tail | back up the chain | `Ack` | the tail has all updates up to this one |
//! | server | master | `Alive` | I am up |
//! | master | server | `Chain` | this is the chain |
//!
//! *Update Propagation Invariant* (§3.1): a server's history is a prefix of its predecessor's.
//!
//! # Failures (§3.1)
//!
//! A **master** removes silent servers from the chain.
//!
//! - If the head fails, its successor becomes the head. Updates that only the old head had are lost, but none was
//!   acknowledged.
//! - If the tail fails, its predecessor becomes the tail and commits all its updates.
//! - If a middle server fails, its predecessor resends the unacknowledged updates (`Sent` in the paper) to the next
//!   server.
//!
//! A removed server rejoins as the new tail, and serves no reads until it has copied its predecessor's history. (The
//! paper lets the old tail answer until then. Histories are short here.)
//!
//! # The master
//!
//! The master is the last server, and stores the chain on disk. While it is down, the chain cannot be repaired, and
//! reads stop when the leases expire. The paper replicates the master with Paxos (§3.1); this implementation does not.
//!
//! # Leases
//!
//! The paper assumes fail-stop servers. A tail that is only partitioned would keep serving stale values. So each server
//! has a **lease**: it answers reads only if the master has confirmed the chain in the last [`Params::lease`], and the
//! master waits for [`Params::fail_after`] before it removes a server. `lease=0` disables leases, as in the paper.
//!
//! # CRAQ
//!
//! With `reads=any`, every server answers reads. A key's latest version is **clean** if the tail has acknowledged it,
//! and **dirty** otherwise. For a dirty key, the server asks the tail for the latest committed version (CRAQ, §2.3).
//!
//! Files: `server.rs` replicates writes, `reads.rs` serves reads, and `master.rs` manages membership.

mod describe;
mod explored;
mod facts;
mod history;
mod master;
mod reads;
mod scenarios;
mod server;

use itertools::Itertools;
use lightcone_building_blocks::register::{Answer, Client, NoStaleRead, Op, Registers, Ret};
use lightcone_building_blocks::{hunted, params, variants};
use lightcone_sim::exploration::explored::monitors;
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::protocol::{
    Awaited, Info, LogView, Measures, MsgView, Parts, Pictures, Status, View, Words, call,
};
use lightcone_sim::sorted::Set;
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};
use serde::{Deserialize, Serialize};

pub use history::{History, Update};
pub use server::Server;

/// The interval between a server's heartbeats to the master.
const BEAT: Ns = Ns::ms(100);
/// The time after which a server resends unacknowledged updates.
const RESEND: Ns = Ns::ms(200);

params! {
    /// All times are measured on the node's own clock.
    pub struct Params {
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct, no-resend, tail-before-copy or dirty-reads",
        pub reads: Reads = Reads::Tail => "who answers reads: tail (chain replication), any (CRAQ)",
        pub lease: Ns = Ns::ms(250)
            => "how long a server answers reads after it has asked the master to confirm the chain, in ns \
                of local time; 0: for ever, which is safe only if silent servers are down",
        pub fail_after: Ns = Ns::ms(1_100)
            => "how long a server is silent before the master removes it, in ns of local time",
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Reads {
    /// The tail: chain replication.
    #[default]
    Tail,
    /// Every server: CRAQ.
    Any,
}

variants! {
    pub enum Variant {
        Correct,
        /// When a middle server is gone, its predecessor sends only new updates to the next one.
        NoResend => "resend the updates that a successor lacks",
        /// A new tail answers reads before it has copied its predecessor's history.
        TailBeforeCopy => "a new tail copies the history before it serves",
        /// With CRAQ, a server returns its latest version even if that version is dirty, without asking the tail.
        DirtyReads => "ask the tail before reading a dirty version",
    }
}

#[derive(Clone, Debug)]
pub struct Chain {
    params: Params,
    servers: u16,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Member {
    pub node: NodeId,
    /// The epoch in which the server joined the chain.
    pub since: u64,
}

/// The chain's membership, as decided by the master.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Config {
    /// Incremented on every membership change.
    pub epoch: u64,
    /// The head first, the tail last.
    pub chain: Vec<Member>,
}

impl Config {
    fn index_of(&self, node: NodeId) -> Option<usize> {
        self.chain.iter().position(|member| member.node == node)
    }

    /// Returns the epoch in which `node` joined, or `None` if it is not in the chain.
    pub(crate) fn since(&self, node: NodeId) -> Option<u64> {
        self.index_of(node).map(|index| self.chain[index].since)
    }

    pub(crate) fn head(&self) -> Option<NodeId> {
        self.chain.first().map(|member| member.node)
    }

    pub(crate) fn tail(&self) -> Option<NodeId> {
        self.chain.last().map(|member| member.node)
    }

    pub(crate) fn predecessor(&self, node: NodeId) -> Option<NodeId> {
        self.chain.get(self.index_of(node)?.checked_sub(1)?).map(|member| member.node)
    }

    pub(crate) fn successor(&self, node: NodeId) -> Option<NodeId> {
        self.chain.get(self.index_of(node)? + 1).map(|member| member.node)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// The latest configuration that this server knows.
    pub config: Config,
    /// `Hist` in the paper.
    pub history: History,
    /// The number of the last update acknowledged by the tail. Later updates form the paper's `Sent` list.
    pub acked: u64,
    /// The epoch in which this server last joined the chain.
    pub since: u64,
    /// Whether this server has copied its predecessor's history since joining.
    pub is_complete: bool,
    /// Master only: the members that have finished copying the history.
    pub complete: Set<NodeId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Ask(OpId, Op),
    /// A client request forwarded by another server.
    PassedOn(OpId, Op),
    /// The reply. Goes directly to the client, even if the request was forwarded.
    Answer(Answer<u64>),
    /// Updates for the next server of the chain.
    Forward {
        epoch: u64,
        /// The number of the update that precedes `updates`.
        before: u64,
        /// All of the sender's updates after `before`.
        updates: Vec<Update>,
    },
    /// The tail has all updates up to `number`.
    Ack {
        epoch: u64,
        number: u64,
    },
    Missing {
        epoch: u64,
        /// The number of the sender's last update.
        last: u64,
    },
    /// CRAQ: asks the tail for the latest committed version of a key.
    Which(OpId, ecow::EcoString),
    /// CRAQ: the number of the key's latest committed update, or 0 if the key was never written.
    Version(OpId, u64),
    /// A server's heartbeat to the master.
    Alive {
        epoch: u64,
        /// The epoch in which the sender joined the chain.
        since: u64,
        /// Whether the sender has copied its predecessor's history.
        is_complete: bool,
        /// The send time, on the sender's clock.
        at: Ns,
    },
    /// The master announces the chain's membership.
    Chain {
        config: Config,
        /// The `at` of the heartbeat that this answers, or `None` in a broadcast.
        at: Option<Ns>,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A client's request timeout.
    Patience,
    Beat,
    Resend,
    /// The master has had no heartbeat from this server for `Params::fail_after`.
    Silent(NodeId),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// A server of the chain, or one that wants to join.
    Server(Server),
    /// The master keeps all its state on disk.
    Master,
    Client(Client<u64>),
}

impl Chain {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes)
    }

    fn is(&self, variant: Variant) -> bool {
        self.params.variant == variant
    }

    pub(crate) fn master(&self) -> NodeId {
        NodeId::server(self.servers.saturating_sub(1))
    }
}

impl Protocol for Chain {
    type Params = Params;
    type State = State;
    type Stable = Stable;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "chain";
    const TITLE: &'static str = "Chain replication";
    const SUMMARY: &'static str = "Keeps copies consistent without a vote: writes go down a chain of servers, and its tail answers reads";
    const INFO: Info = Info {
        chapter: "Consensus",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy"],
        ops: &["put x 1", "put x 2", "get x"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Chain, String> {
        if nodes.servers < 2 {
            return Err("there must be a master and a server: at least 2 nodes".to_owned());
        }
        let least = params.lease.max(Ns(BEAT.0 * 2));
        if params.fail_after <= least {
            return Err(format!(
                "fail_after is {}; it must be more than {least}, or the master removes servers that may still answer",
                params.fail_after
            ));
        }
        Ok(Chain { params, servers: nodes.servers })
    }

    fn disk(&self, node: NodeId) -> Stable {
        if node.is_client() {
            return Stable::default();
        }
        let members = (0..self.servers - 1).map(NodeId::server);
        let complete = if node == self.master() { members.clone().collect() } else { Set::default() };
        let chain = members.map(|node| Member { node, since: 1 }).collect_vec();
        let config = Config { epoch: 1, chain };
        Stable { config, since: 1, is_complete: node != self.master(), complete, ..Stable::default() }
    }

    fn boot(&self, ctx: &mut Ctx<'_, Chain>) -> State {
        if ctx.me().is_client() {
            State::Client(Client::boot(ctx))
        } else if ctx.me() == self.master() {
            self.boot_master(ctx);
            State::Master
        } else {
            State::Server(self.boot_server(ctx))
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, Chain>, ctx: &mut Ctx<'_, Chain>) {
        match (state, event) {
            (State::Client(client), Event::Message { msg: Msg::Answer(answer), .. }) => {
                client.on_answer(answer, ctx);
            }
            (State::Client(client), event) => client.on(event, ctx),
            (State::Master, event) => self.on_master(event, ctx),
            (State::Server(server), event) => server::Step { chain: self, server, ctx }.on(event),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Chain>>> {
        let mut all = monitors();
        all.push(Box::new(NoStaleRead::default()));
        all
    }

    fn promises(&self) -> Promises {
        // Without leases, servers must be fail-stop. With leases, clock drift must be bounded.
        let under = match self.params.lease {
            Ns::ZERO => hunted::FAIL_STOP,
            lease => hunted::with_lease(lease),
        };
        Promises::invariants(under)
            .model("linearizable", under)
            .service(under)
            .sizes(&[3, 4, 5])
            .option(&["reads=any"])
            .workload(hunted::REGISTERS)
    }
}

impl Words for Chain {
    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Patience => lightcone_building_blocks::register::DESCRIBE_PATIENCE.to_owned(),
            Timer::Beat => "sign of life".to_owned(),
            Timer::Resend => "send again".to_owned(),
            Timer::Silent(node) => format!("{node} is silent"),
        }
    }

    fn awaited(&self, timer: &Timer) -> Option<Awaited> {
        match timer {
            Timer::Resend => Some(Awaited::Answers),
            Timer::Patience | Timer::Beat | Timer::Silent(_) => None,
        }
    }

    fn pseudocode(&self) -> Option<&str> {
        Some(include_str!("rules.txt"))
    }
}

impl Pictures for Chain {
    fn status(&self, state: &State, stable: &Stable) -> Status {
        describe::status(state, stable)
    }

    fn view(&self, state: &State, stable: &Stable) -> View {
        describe::view(state, stable)
    }

    fn log(&self, state: Option<&State>, stable: &Stable, before: u64, count: u64) -> Option<LogView> {
        (!matches!(state, Some(State::Master))).then(|| describe::log(stable, before, count))
    }

    fn pictures(&self, state: Option<&State>, stable: &Stable) -> Vec<Picture> {
        describe::pictures(self, state, stable)
    }
}

impl Measures for Chain {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}

impl Registers for Chain {
    type Version = u64;

    fn ask(id: OpId, op: Op) -> Msg {
        Msg::Ask(id, op)
    }

    fn patience() -> Timer {
        Timer::Patience
    }

    fn client(state: &State) -> Option<&Client<u64>> {
        match state {
            State::Client(client) => Some(client),
            State::Server(_) | State::Master => None,
        }
    }
}
