//! Zab, the broadcast protocol of ZooKeeper. After Junqueira, Reed and Serafini, *Zab: High-performance broadcast for
//! primary-backup systems* (2011). Reads and `sync` are those of Hunt, Konar, Junqueira and Reed, *ZooKeeper: Wait-free
//! coordination for Internet-scale systems* (2010).
//!
//! # The idea
//!
//! One server leads, and broadcasts operations. All servers deliver them in the same order, and each answers reads from
//! its own copy. The copy may be stale: a client that needs the latest writes calls `sync` first.
//!
//! A primary may broadcast state changes: "x is 12" instead of "append 2 to x". That is only correct if every server
//! applies the change to the state from which it was computed. So besides a total order, Zab guarantees **primary
//! order**: a primary's operations follow those of earlier primaries, and a primary delivers the earlier ones before it
//! broadcasts.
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
//! An operation's **zxid** is its epoch and a counter. Here the counter is the index in the history, so it does not
//! restart with each epoch.
//!
//! # Durable state
//!
//! A server persists its last promised epoch, its last accepted epoch and its history **before** it sends any message
//! that depends on them.
//!
//! # Differences from the paper
//!
//! - The paper leaves leader election open (phase 0). Here the first server to ask leads. ZooKeeper elects a server
//!   with the latest zxid, and so seldom has to fetch a history.
//! - Zab assumes reliable FIFO channels. Here followers drop out-of-order proposals, and the leader resends
//!   unacknowledged ones.
//! - On `sync`, the leader commits a no-op to confirm that it still leads. ZooKeeper skips this and relies on timeouts:
//!   see the variant `sync-unconfirmed`. If many syncs are pending, further ones share a no-op.
//!
//! Files: `leader.rs` has the leader's side of the phases, `server.rs` the follower's side, and `client.rs` the client.
//! `given.rs` starts a run with a leader in place.

mod client;
mod describe;
mod explored;
mod given;
mod headlines;
mod leader;
mod messages;
mod op;
mod scenarios;
mod server;

use lightcone_building_blocks::client::{Call, Caller};
use lightcone_building_blocks::one_log::{self, LogState, OneLog};
use lightcone_building_blocks::replicated::Ret;
use lightcone_building_blocks::{hunted, params, variants};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::given::Given;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{
    Awaited, Info, LogView, Measures, MsgView, Parts, Pictures, Status, View, Words, call,
};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

use given::GivenState;

pub use client::Client;
pub use leader::{LeaderState, Phase};
pub use messages::{Answer, Held, Msg, Timer};
pub use op::Op;
pub use server::{Role, Server, Stable};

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
    pub enum Variant {
        Correct,
        /// A new leader keeps its own history, ignoring those of its followers (phase 1).
        OwnHistory => "a new leader adopts its quorum's latest history",
        /// A new leader picks the longest history, ignoring the epoch in which it was accepted (phase 1).
        LongestHistory => "compare histories by epoch before length",
        /// A follower that has promised a new epoch still accepts proposals of the old one (phase 1).
        IgnorePromise => "accept nothing below the promised epoch",
        /// A follower keeps its entries beyond the end of the new leader's history (phase 2).
        KeepTail => "drop entries beyond the new leader's history",
        /// A new leader takes requests before a quorum has its history (phase 2).
        BroadcastEarly => "take requests only once a quorum has the history",
        /// A leader answers `sync` without asking whether it still leads.
        SyncUnconfirmed => "confirm leadership before answering a sync",
        /// A lagging server answers a client that has seen a state newer than its own, so reads can go back in time.
        GoBack => "serve no client that has seen a newer state",
    }
}

#[derive(Clone, Debug)]
pub struct Zab {
    params: Params,
    servers: usize,
    given: Option<GivenState>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Server(Server),
    Client(Client),
}

impl Zab {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(3))
    }

    fn is(&self, variant: Variant) -> bool {
        self.params.variant == variant
    }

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
            // Only clients get these events.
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
            // Replies are for clients.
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
    const SUMMARY: &'static str = "Orders ZooKeeper's writes through a leader, while every server answers reads from a copy that may be stale";
    const INFO: Info = Info {
        chapter: "Consensus",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy"],
        ops: &["put x 1", "get x", "sync", "append x 2", "cas x 1 2"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Zab, String> {
        let zab = Zab { params, servers: usize::from(nodes.servers), given: None };
        zab.check()?;
        Ok(zab)
    }

    fn start_from(&mut self, given: &Given, nodes: Nodes) -> Result<(), String> {
        self.given = Some(GivenState::read(given, nodes)?);
        Ok(())
    }

    fn disk(&self, node: NodeId) -> Stable {
        self.given.as_ref().and_then(|given| given.disk(node)).unwrap_or_default()
    }

    fn boot(&self, ctx: &mut Ctx<'_, Zab>) -> State {
        if ctx.me().is_client() {
            return State::Client(Client::new(ctx.me(), self.servers));
        }
        let mut server = Server::default();
        let mut step = server::Step { zab: self, server: &mut server, ctx };
        match &self.given {
            Some(given) if step.ctx.is_first_step() => step.start_as(given),
            _ => step.look(),
        }
        State::Server(server)
    }

    fn on(&self, state: &mut State, event: Event<'_, Zab>, ctx: &mut Ctx<'_, Zab>) {
        match state {
            State::Server(server) => self.on_server(server, event, ctx),
            State::Client(client) => match event {
                Event::Message { from, msg: Msg::Reply { serial, answer, seen } } => {
                    client.on_reply(self, from, *serial, answer, *seen, ctx)
                }
                // Clients only handle replies.
                Event::Message { .. } => {}
                Event::Timer(_) => client.retry(self, ctx),
                Event::Op { id, op, at } => client.submit_call(self, Call { id, op, at }, ctx),
            },
        }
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
            .earlier_calls(self.given.as_ref().map(GivenState::earlier_calls).unwrap_or_default())
    }
}

impl Words for Zab {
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

    fn awaited(&self, timer: &Timer) -> Option<Awaited> {
        match timer {
            Timer::Election => Some(Awaited::Message),
            Timer::Retry => Some(Awaited::Answers),
            Timer::Ping => None,
        }
    }
}

impl Pictures for Zab {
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
}

impl Measures for Zab {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}

fn first_server(client: NodeId, servers: usize) -> NodeId {
    NodeId::server((usize::from(client.number()) % servers.max(1)) as u16)
}
