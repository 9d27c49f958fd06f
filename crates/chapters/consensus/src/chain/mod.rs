//! Chain replication (van Renesse and Schneider, *Chain Replication for Supporting High Throughput and Availability*, OSDI 2004),
//! and CRAQ (Terrace and Freedman, *Object Storage on CRAQ*, USENIX ATC 2009).
//!
//! # The idea
//!
//! Servers stand in a line. A write enters at the **head**, which gives it a number, and goes from each server to the next. It is
//! done when it reaches the **tail**: then everybody has it, and the tail answers. Reads are answered by the tail alone, so that
//! nobody reads what could still be lost.
//!
//! | from | to | message | says |
//! |---|---|---|---|
//! | client | any | `put`, `get` | passed on to the head, or to the tail |
//! | server | successor | `Forward` | take these updates; they come after those that you have |
//! | tail | back up the chain | `Ack` | the tail has all updates up to this one |
//! | server | master | `Alive` | I am up |
//! | master | server | `Chain` | this is the chain |
//!
//! *Update Propagation Invariant* (§3.1): a server has whatever its successor has, in the same order.
//!
//! # Failures (§3.3)
//!
//! A **master** notices who is silent, and removes that server from the chain.
//!
//! - The head is gone: its successor is the head. Updates that only the old head had are lost. No client was told of them.
//! - The tail is gone: its predecessor is the tail, and all that it has is done.
//! - A middle server is gone: its predecessor sends to the next one whatever the tail has not acknowledged (`Sent` in the paper).
//!
//! Who comes back joins as the new tail. It answers nothing before it has copied its predecessor's history. (The paper lets the old
//! tail answer until then. Histories are short here.)
//!
//! # Who manages the chain
//!
//! The master is one server here, the last one, and it is not replicated. It keeps the chain on its disk. While it is down, the
//! chain cannot be mended, and reads end with the servers' leases. The paper replicates the master with Paxos (§3.3).
//!
//! # Silence is no proof
//!
//! The paper assumes fail-stop servers: who is silent has stopped. A server that is only cut off would go on as tail and tell old
//! values. So each server has a **lease**: it answers reads only if the master has confirmed the chain in the last
//! [`Params::lease`], and the master waits for [`Params::fail_after`] before it removes anybody. With `lease=0` servers do without,
//! as in the paper.
//!
//! # CRAQ
//!
//! With `reads=any`, every server answers reads. A key's last version is **clean** if the tail has acknowledged it, and else
//! **dirty**. For a dirty one the server asks the tail which version is the last that counts (CRAQ, §2.3).
//!
//! Where to find what: `server.rs` has the chain, `reads.rs` who answers what, `master.rs` who belongs to the chain.

mod describe;
mod explored;
mod history;
mod master;
mod reads;
mod scenarios;
mod server;

use itertools::Itertools;
use lightcone_kit::hunted;
use lightcone_kit::register::{Answer, Client, NoStaleRead, Op, Registers, Ret};
use lightcone_kit::{params, variants};
use lightcone_sim::explored::monitors;
use lightcone_sim::ids::{NodeId, Nodes, OpId};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::pictures::Picture;
use lightcone_sim::promise::Promises;
use lightcone_sim::protocol::{Ctx, Event, LogView, MsgView, Protocol, Status, View};
use lightcone_sim::scenario::Scenario;
use lightcone_sim::sorted::Set;
use lightcone_sim::time::Ns;
use serde::{Deserialize, Serialize};

pub use history::{History, Update};
pub use server::Server;

/// How often a server tells the master that it is up.
const BEAT: Ns = Ns::ms(100);
/// After how long without an acknowledgement a server sends again.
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

/// Who answers reads.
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
    /// Chain replication, or chain replication without one of its rules.
    pub enum Variant {
        /// All rules hold.
        Correct,
        /// When a middle server is gone, its predecessor sends only new updates to the next one.
        NoResend,
        /// A new tail answers reads before it has copied its predecessor's history.
        TailBeforeCopy,
        /// CRAQ without its question to the tail: a server answers with the last version that it has, clean or dirty.
        DirtyReads,
    }
}

/// The protocol, with its parameters.
#[derive(Clone, Debug)]
pub struct Chain {
    params: Params,
    servers: u16,
}

/// One server of the chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Member {
    /// Which.
    pub node: NodeId,
    /// The epoch in which it joined.
    pub since: u64,
}

/// The chain, as the master last said it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Config {
    /// The master counts its decisions.
    pub epoch: u64,
    /// The head first, the tail last.
    pub chain: Vec<Member>,
}

impl Config {
    fn place(&self, node: NodeId) -> Option<usize> {
        self.chain.iter().position(|member| member.node == node)
    }

    /// The epoch in which a server joined; `None`: it does not belong to the chain.
    pub fn since(&self, node: NodeId) -> Option<u64> {
        self.place(node).map(|place| self.chain[place].since)
    }

    /// Who takes writes.
    pub fn head(&self) -> Option<NodeId> {
        self.chain.first().map(|member| member.node)
    }

    /// Who answers.
    pub fn tail(&self) -> Option<NodeId> {
        self.chain.last().map(|member| member.node)
    }

    /// The next server towards the head.
    pub fn predecessor(&self, node: NodeId) -> Option<NodeId> {
        self.chain.get(self.place(node)?.checked_sub(1)?).map(|member| member.node)
    }

    /// The next server towards the tail.
    pub fn successor(&self, node: NodeId) -> Option<NodeId> {
        self.chain.get(self.place(node)? + 1).map(|member| member.node)
    }
}

/// What survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// The chain, as far as this server has heard.
    pub config: Config,
    /// `Hist`.
    pub history: History,
    /// The tail has all updates up to this one. Those after it are `Sent`.
    pub acked: u64,
    /// The epoch in which this server has joined, as far as it knows.
    pub since: u64,
    /// Whether it has had all of its predecessor's history since then.
    pub is_complete: bool,
    /// Of the master: which members are complete.
    pub complete: Set<NodeId>,
}

/// Protocol messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A client asks.
    Ask(OpId, Op),
    /// A server passes on what it was asked.
    PassedOn(OpId, Op),
    /// The answer, which goes to the client, whichever way the question came.
    Answer(Answer<u64>),
    /// Updates for the next server of the chain.
    Forward {
        /// The sender's epoch.
        epoch: u64,
        /// The number of the update before the first of these.
        before: u64,
        /// All later updates that the sender has.
        updates: Vec<Update>,
    },
    /// The tail has all updates up to this one.
    Ack {
        /// The sender's epoch.
        epoch: u64,
        /// The update's number.
        number: u64,
    },
    /// The sender lacks updates.
    Missing {
        /// The sender's epoch.
        epoch: u64,
        /// The last update that it has.
        last: u64,
    },
    /// CRAQ: which version of this key counts?
    Which(OpId, ecow::EcoString),
    /// CRAQ: the update of this number; 0: the key was never written.
    Version(OpId, u64),
    /// A server is up.
    Alive {
        /// The last epoch that it has heard of.
        epoch: u64,
        /// The epoch in which it has joined.
        since: u64,
        /// Whether it has copied its predecessor's history.
        is_complete: bool,
        /// When it says so, by its own clock.
        at: Ns,
    },
    /// The master says who belongs to the chain.
    Chain {
        /// The chain.
        config: Config,
        /// The time in the server's question, if this is an answer.
        at: Option<Ns>,
    },
}

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A client's patience.
    Patience,
    /// A server tells the master that it is up.
    Beat,
    /// No acknowledgement came.
    Resend,
    /// The master has not heard this server for too long.
    Silent(NodeId),
}

/// What a node keeps in memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// A server of the chain, or one that wants to join.
    Server(Server),
    /// The master. All that it needs is on its disk.
    Master,
    /// A client.
    Client(Client<u64>),
}

impl Chain {
    fn is(&self, variant: Variant) -> bool {
        self.params.variant == variant
    }

    /// The last server manages the chain.
    pub fn master(&self) -> NodeId {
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
    const CHAPTER: &'static str = "Consensus";
    const SUMMARY: &'static str =
        "Writes go down a chain of servers. Reads come from its tail, or with CRAQ from every server";
    const PARAMS: &'static [(&'static str, &'static str)] = Params::HELP;
    const OPS: &'static [&'static str] = &["put x 1", "put x 2", "get x"];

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

    fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes)
    }

    fn examples() -> Vec<(&'static str, Scenario)> {
        scenarios::examples()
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

    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Patience => lightcone_kit::register::DESCRIBE_PATIENCE.to_owned(),
            Timer::Beat => "sign of life".to_owned(),
            Timer::Resend => "send again".to_owned(),
            Timer::Silent(node) => format!("{node} is silent"),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Chain>>> {
        let mut all = monitors();
        all.push(Box::new(NoStaleRead::default()));
        all
    }

    fn promises(&self) -> Promises {
        // Without leases, a silent server must be down. With them, clocks must run at about one speed.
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
