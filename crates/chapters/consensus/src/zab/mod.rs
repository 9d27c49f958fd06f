//! Zab, the broadcast protocol of ZooKeeper. After Junqueira, Reed and Serafini, *Zab: High-performance broadcast for
//! primary-backup systems* (2011). Reads and `sync` are those of Hunt, Konar, Junqueira and Reed, *ZooKeeper: Wait-free coordination
//! for Internet-scale systems* (2010).
//!
//! # The idea
//!
//! One server leads, and broadcasts operations. All servers deliver them in the same order, and each answers reads from its own
//! copy. The copy may be old: a client that wants to see all that was written says `sync` first.
//!
//! A primary may compute what it broadcasts from the state that it has: "x is 12" instead of "append 2 to x". That is right only if
//! everybody delivers it after all that the primary had seen. So Zab promises more than one order for all: **primary order**. What a
//! primary broadcasts comes after all of earlier primaries, and a primary delivers all of those before it broadcasts.
//!
//! | phase | from | to | message | says |
//! |---|---|---|---|---|
//! | 1 discovery | follower | leader | CEPOCH e | I have promised epoch e |
//! | | leader | followers | NEWEPOCH e′ | promise epoch e′, which is later than all of yours |
//! | | follower | leader | ACK-E e h | I promise; this is my history, which I accepted in epoch e |
//! | 2 synchronisation | leader | followers | NEWLEADER e′ I | epoch e′ begins with the latest of these histories |
//! | | follower | leader | ACK-LD e′ | I have accepted it |
//! | 3 broadcast | leader | followers | PROPOSE, COMMIT | accept this; deliver this |
//!
//! An operation's **zxid** is its epoch and a counter. Here the counter goes on from epoch to epoch: it is the operation's place in
//! the history.
//!
//! # What is kept on disk
//!
//! The last promised epoch, the last accepted one, and the history; each **before** any message that depends on it.
//!
//! # Where this differs from the paper
//!
//! - Who leads is left open there (phase 0). Here it is the first server to ask. ZooKeeper elects a server with the latest
//!   zxid, and so
//!   seldom has to fetch a history.
//! - Zab needs channels that keep order and lose nothing. Over datagrams, proposals that come early are dropped, and open ones are
//!   sent again.
//! - A leader that is asked to `sync` commits an operation that does nothing, to be sure that it still leads. ZooKeeper saves that,
//!   and trusts its time-outs: see the variant `sync-unconfirmed`.
//!
//! Where to find what: `leader.rs` and `server.rs` are the two sides of the phases, `client.rs` is connected to one server.

mod client;
mod describe;
mod explored;
mod leader;
mod messages;
mod op;
mod scenarios;
mod server;

use lightcone_kit::client::{Call, Caller};
use lightcone_kit::hunted;
use lightcone_kit::one_log::{self, LogState, OneLog};
use lightcone_kit::replicated::Ret;
use lightcone_kit::{params, variants};
use lightcone_sim::ids::{NodeId, Nodes};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::pictures::Picture;
use lightcone_sim::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Ctx, Event, LogView, MsgView, Protocol, Status, View};
use lightcone_sim::scenario::Scenario;
use lightcone_sim::time::Ns;

pub use client::Client;
pub use leader::{LeaderState, Phase};
pub use messages::{Answer, ClientRequest, Held, Msg, Syncing, Timer};
pub use op::Op;
pub use server::{Role, Server, Stable};

#[doc(hidden)]
pub use crate::compat::zab::*;

params! {
    /// All times are measured on the node's own clock.
    pub struct Params {
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct, own-history, longest-history, ignore-promise, \
                keep-tail, broadcast-early, sync-unconfirmed or go-back",
        pub sync_reads: bool = false => "whether clients say `sync` before each read",
        pub leader_timeout_min: Ns = Ns::ms(150)
            => "shortest wait for a leader before a server tries to lead, in ns of local time",
        pub leader_timeout_max: Ns = Ns::ms(300)
            => "longest wait for a leader before a server tries to lead, in ns of local time",
        pub ping_interval: Ns = Ns::ms(50) => "from one ping of a leader to the next, in ns of local time",
        pub client_timeout: Ns = Ns::ms(500)
            => "how long a client waits before it connects to another server, in ns of local time",
    }
}

variants! {
    /// The protocol, or the protocol without one of its rules.
    pub enum Variant {
        /// All rules hold.
        Correct,
        /// A new leader begins with its own history, whatever others have (phase 1).
        OwnHistory,
        /// A new leader takes the longest history, whenever it was accepted (phase 1).
        LongestHistory,
        /// A follower that has promised a new epoch still accepts proposals of the old one (phase 1).
        IgnorePromise,
        /// A follower keeps what it has beyond the new leader's history (phase 2).
        KeepTail,
        /// A new leader takes requests before a quorum has its history (phase 2).
        BroadcastEarly,
        /// A leader answers `sync` without asking whether it still leads.
        SyncUnconfirmed,
        /// A server answers clients that have seen more than it has.
        GoBack,
    }
}

/// The protocol, with its parameters.
#[derive(Clone, Debug)]
pub struct Zab {
    params: Params,
    servers: usize,
}

/// What a node keeps in memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// A server.
    Server(Server),
    /// A client.
    Client(Client),
}

impl Zab {
    fn is(&self, variant: Variant) -> bool {
        self.params.variant == variant
    }

    /// What is wrong with the parameters, in one sentence.
    fn check(&self) -> Result<(), String> {
        let params = &self.params;
        let times = [
            ("leader_timeout_min", params.leader_timeout_min),
            ("ping_interval", params.ping_interval),
            ("client_timeout", params.client_timeout),
        ];
        if self.servers == 0 {
            return Err("Zab needs at least one server".to_owned());
        }
        if let Some((name, value)) = times.into_iter().find(|&(_, value)| value < Ns::ms(1)) {
            return Err(format!("{name} is {value}; it must be at least {}", Ns::ms(1)));
        }
        if params.leader_timeout_max < params.leader_timeout_min {
            return Err(format!(
                "leader_timeout_max ({}) must not be below leader_timeout_min ({})",
                params.leader_timeout_max, params.leader_timeout_min
            ));
        }
        Ok(())
    }

    fn on_server(&self, server: &mut Server, event: Event<'_, Zab>, ctx: &mut Ctx<'_, Zab>) {
        let mut step = server::Step { zab: self, server, ctx };
        let (from, msg) = match event {
            Event::Message { from, msg } => (from, msg),
            Event::Timer(Timer::Election) => return step.on_election_timer(),
            Event::Timer(Timer::Ping) => return step.on_ping_timer(),
            // These are clients' business.
            Event::Timer(Timer::Retry) | Event::Op { .. } => return,
        };
        match msg {
            Msg::Request { serial, ask, seen } => step.request(from, *serial, ask, *seen),
            Msg::Forward(request) => step.forward(request),
            Msg::Sync(syncing) => step.sync(from, *syncing),
            Msg::Synced { syncing, upto } => step.synced(*syncing, *upto),
            Msg::Lead => step.on_lead(from),
            Msg::CEpoch { promised } => step.c_epoch(from, *promised),
            Msg::NewEpoch { epoch } => step.new_epoch(from, *epoch),
            Msg::AckEpoch { epoch, held } => step.ack_epoch(from, *epoch, held),
            Msg::NewLeader { epoch, history } => step.new_leader(from, *epoch, history),
            Msg::AckLeader { epoch, upto } | Msg::Ack { epoch, upto } | Msg::Pong { epoch, upto } => {
                step.accepted(from, *epoch, *upto)
            }
            Msg::Propose { epoch, index, entry } => step.accept(from, *epoch, *index, entry),
            Msg::Commit { epoch, upto } => step.commit(from, *epoch, *upto),
            Msg::Ping { epoch, upto } => step.ping(from, *epoch, *upto),
            // Servers ask no one for operations.
            Msg::Reply { .. } => {}
        }
    }
}

impl OneLog for Zab {
    fn shown<'a>(state: Option<&'a State>, stable: &'a Stable) -> Option<LogState<'a>> {
        let Some(State::Server(server)) = state else { return None };
        let leads = match &server.role {
            Role::Leading(leading) if leading.phase == Phase::Broadcast => Some(leading.epoch),
            _ => None,
        };
        Some(LogState { log: &stable.history, executed: server.delivered, leads })
    }
}

impl Protocol for Zab {
    type Params = Params;
    type State = State;
    type Stable = Stable;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "zab";
    const TITLE: &'static str = "Zab";
    const CHAPTER: &'static str = "Consensus";
    const SUMMARY: &'static str = "The broadcast of ZooKeeper. Writes go through a leader. Every server answers reads, which may be old.";
    const PARAMS: &'static [(&'static str, &'static str)] = Params::HELP;
    const OPS: &'static [&'static str] = &["put x 1", "get x", "sync", "append x 2", "cas x 1 2"];

    fn new(params: Params, nodes: Nodes) -> Result<Zab, String> {
        let zab = Zab { params, servers: usize::from(nodes.servers) };
        zab.check()?;
        Ok(zab)
    }

    fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(3))
    }

    fn examples() -> Vec<(&'static str, Scenario)> {
        scenarios::examples()
    }

    fn boot(&self, ctx: &mut Ctx<'_, Zab>) -> State {
        if ctx.me().is_client() {
            return State::Client(Client::new(ctx.me(), self.servers));
        }
        let mut server = Server::default();
        server::Step { zab: self, server: &mut server, ctx }.look();
        State::Server(server)
    }

    fn on(&self, state: &mut State, event: Event<'_, Zab>, ctx: &mut Ctx<'_, Zab>) {
        match state {
            State::Server(server) => self.on_server(server, event, ctx),
            State::Client(client) => match event {
                Event::Message { from, msg: Msg::Reply { serial, answer, seen } } => {
                    client.on_reply(self, from, *serial, answer, *seen, ctx)
                }
                // Nobody asks a client.
                Event::Message { .. } => {}
                Event::Timer(_) => client.retry(self, ctx),
                Event::Op { id, op, at } => client.submit_call(self, Call { id, op, at }, ctx),
            },
        }
    }

    fn status(&self, state: &State, stable: &Stable) -> Status {
        describe::status(state, stable)
    }

    fn view(&self, state: &State, stable: &Stable) -> View {
        describe::view(state, stable)
    }

    fn log(&self, state: Option<&State>, stable: &Stable, before: u64, count: u64) -> Option<LogView> {
        Some(describe::log(state, stable, before, count))
    }

    fn pictures(&self, state: Option<&State>, stable: &Stable) -> Vec<Picture> {
        describe::pictures(self, state, stable)
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Election => "no leader, or no quorum",
            Timer::Ping => "ping",
            Timer::Retry => "ask again",
        }
        .to_owned()
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Zab>>> {
        let mut monitors = one_log::monitors();
        monitors.push(Box::<explored::PrimaryOrder>::default());
        monitors
    }

    fn promises(&self) -> Promises {
        Promises::default()
            .model("sequential", Hazards::ASYNCHRONOUS)
            .model("linearizable", self.params.sync_reads.then_some(Hazards::ASYNCHRONOUS))
            .service(Hazards::ASYNCHRONOUS)
            .service_during_faults(Hazards::ASYNCHRONOUS)
            .sizes(&[3, 3, 5])
            .option(&["sync_reads=true"])
            .option(&["client_timeout=150ms"])
            .workload(hunted::STORE)
    }
}

/// The servers that a client asks first: each client another one.
fn first_server(client: NodeId, servers: usize) -> NodeId {
    NodeId::server((usize::from(client.number()) % servers.max(1)) as u16)
}
