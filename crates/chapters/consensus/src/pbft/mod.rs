//! Practical Byzantine Fault Tolerance (Castro and Liskov, OSDI 1999): a replicated state machine that tolerates
//! replicas that lie.
//!
//! # The idea
//!
//! Of 3f + 1 replicas, f may behave arbitrarily. One replica is the **primary** of a *view*, and assigns each request a
//! sequence number. The primary may lie, so the other replicas compare its messages before they act on them.
//!
//! | | from | to | message | says |
//! |---|---|---|---|---|
//! | 1 | client | primary | `Request` | do this |
//! | 2 | primary | all | `PrePrepare` | this request has number n |
//! | 3 | backups | all | `Prepare` | the primary has told me so |
//! | 4 | all | all | `Commit` | 2f + 1 of us were told the same |
//! | 5 | all | client | `Reply` | done. f + 1 equal replies convince the client |
//!
//! Two groups of 2f + 1 have f + 1 members in common, and one of these is honest. So no two requests get the same
//! number in one view. `Commit` carries this over to the next view: when a replica executes a request, 2f + 1 remember
//! that it was *prepared*.
//!
//! # A primary that lies or is down
//!
//! Backups that wait too long for a request call a **view change** (§4.4). The next replica in line becomes the
//! primary. It broadcasts 2f + 1 `ViewChange` messages as proof, and every replica derives from them which requests
//! keep their numbers.
//!
//! In the paper the primary has no timer. Here it starts one when it lacks a request that another replica has executed,
//! and some replica has already left the view. Without the primary's vote, that view change might never get enough
//! support.
//!
//! # Simplifications
//!
//! - The simulator stands in for *signatures*. A Byzantine node can change numbers in its messages
//!   ([`Forgery::facts`]), but cannot forge a sender, a client's request, or a forwarded message.
//! - So a Byzantine replica can omit certificates from its `ViewChange`, but cannot invent any.
//! - A *digest* is a 64-bit hash of the request. A Byzantine node can send a wrong one.
//!
//! # Durable state
//!
//! The paper counts a replica that has lost its memory as faulty. Here replicas persist accepted, prepared and executed
//! requests **before** they announce them, so a crash only causes a delay.
//!
//! # Quorums
//!
//! A quorum is all but f replicas. [`Params::faulty`] can be set too high: with only 3f replicas, two quorums may share
//! no honest member, and two requests can get the same number.
//!
//! Files: `replica.rs` has the three phases, `view_change.rs` has §4.4, and `catch_up.rs` has checkpoints (§4.3) and
//! retransmission. `facts/` puts their decisions into words.

mod catch_up;
mod client;
mod describe;
mod explored;
mod facts;
mod messages;
mod monitors;
mod replica;
mod scenarios;
mod view_change;

use lightcone_building_blocks::client::{Call, Caller};
use lightcone_building_blocks::replicated::{Op, Ret};
use lightcone_building_blocks::{hunted, params, variants, waits};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{
    Awaited, Forgery, Info, LogView, Measures, MsgView, Parts, Pictures, Status, View, Words, call,
};
use lightcone_sim::{Event, NodeId, Nodes, Ns, Protocol, Scenario};

pub use client::Client;
pub use messages::{Msg, Prepared, Proposal, Timer};
pub(crate) use messages::{NewView, ViewChange};
pub use replica::{Replica, Stable};

/// The number of requests between checkpoints (§4.3).
const CHECKPOINT: u64 = 10;
/// The distance between the low and high water marks. Keeps a faulty primary from exhausting the sequence numbers
/// (§4.2).
const WINDOW: u64 = 4 * CHECKPOINT;

params! {
    /// All times are measured on the node's own clock.
    pub struct Params {
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct, no-commit, trust-new-primary or first-reply",
        pub faulty: u16 = 0
            => "how many replicas may lie (f): safe if there are 3f + 1 replicas; 0: as many as the protocol tolerates",
        pub patience: Ns = Ns::ms(300)
            => "how long a backup waits for a request to be executed before it wants another primary, in ns \
                of local time",
        pub client_timeout: Ns = Ns::ms(400)
            => "how long a client waits before it asks all replicas, in ns of local time",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// A replica executes a request as soon as it is prepared, without waiting for commits.
        NoCommit => "execute only after a quorum of commits",
        /// A backup accepts a `NewView` without verifying it.
        TrustNewPrimary => "verify a new primary's view change",
        /// A client believes the first reply.
        FirstReply => "wait for f + 1 matching replies",
    }
}

#[derive(Clone, Debug)]
pub struct Pbft {
    params: Params,
    servers: u16,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Replica(Box<Replica>),
    Client(Client),
}

impl Pbft {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(4))
    }

    fn is(&self, variant: Variant) -> bool {
        self.params.variant == variant
    }

    /// Returns f, the number of Byzantine replicas to tolerate.
    pub(crate) fn faulty(&self) -> usize {
        let most = self.servers.saturating_sub(1) / 3;
        usize::from(if self.params.faulty == 0 { most } else { self.params.faulty })
    }

    /// Returns the quorum size: all but f replicas, which is 2f + 1 out of 3f + 1.
    pub(crate) fn quorum(&self) -> usize {
        usize::from(self.servers) - self.faulty()
    }

    fn replies_needed(&self) -> usize {
        if self.is(Variant::FirstReply) { 1 } else { self.faulty() + 1 }
    }

    /// The primary of a view (§4).
    pub(crate) fn primary(&self, view: u64) -> NodeId {
        NodeId::server((view % u64::from(self.servers.max(1))) as u16)
    }
}

impl Protocol for Pbft {
    type Params = Params;
    type State = State;
    type Stable = Stable;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "pbft";
    const TITLE: &'static str = "PBFT";
    const SUMMARY: &'static str =
        "Keeps one database on 3f + 1 replicas, even if f of them lie, the primary included";
    const INFO: Info = Info {
        chapter: "Consensus",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy"],
        ops: &["put x 1", "get x", "append x 2", "cas x 1 2"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures().with_forgery();

    fn new(params: Params, nodes: Nodes) -> Result<Pbft, String> {
        let servers = nodes.servers;
        if servers == 0 {
            return Err("PBFT needs at least one replica".to_owned());
        }
        if 2 * u32::from(params.faulty) >= u32::from(servers) && params.faulty > 0 {
            return Err(format!(
                "faulty is {}; of {servers} replicas less than half may lie, and less than a third if it is to be safe",
                params.faulty
            ));
        }
        waits::check(&[("patience", params.patience), ("client_timeout", params.client_timeout)])?;
        Ok(Pbft { params, servers })
    }

    fn boot(&self, ctx: &mut lightcone_sim::Ctx<'_, Pbft>) -> State {
        if ctx.me().is_client() {
            State::Client(Client::new(self))
        } else {
            State::Replica(Box::new(self.boot_replica(ctx)))
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, Pbft>, ctx: &mut lightcone_sim::Ctx<'_, Pbft>) {
        match state {
            State::Replica(replica) => replica::Step { pbft: self, replica, ctx }.on(event),
            State::Client(client) => match event {
                Event::Message { from, msg: Msg::Reply { view, serial, outcome } } => {
                    client.on_reply(self, from, (*view, *serial, outcome), ctx);
                }
                // Clients only handle replies.
                Event::Message { .. } => {}
                Event::Timer(_) => client.retry(self, ctx),
                Event::Op { id, op, at } => {
                    client.submit_call(self, Call { id, op, at: at.filter(|node| !node.is_client()) }, ctx)
                }
            },
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Pbft>>> {
        vec![Box::new(monitors::OneOrder::new())]
    }

    fn promises(&self) -> Promises {
        let under = Hazards::ASYNCHRONOUS.with(&[Hazard::Lie]);
        Promises::invariants(under)
            .model("linearizable", under)
            .service(under)
            .service_during_faults(Hazards::ASYNCHRONOUS)
            .quorum(self.servers - (self.servers - 1) / 3, self.servers)
            .faulty((self.servers - 1) / 3)
            .sizes(&[4, 4, 4, 7])
            .workload(hunted::REGISTERS)
    }
}

impl Words for Pbft {
    fn epoch_name(&self, epoch: u64) -> String {
        // Epochs start at 1, and views at 0.
        format!("view {}", epoch.saturating_sub(1))
    }

    fn pseudocode(&self) -> Option<&str> {
        Some(include_str!("rules.txt"))
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Primary => "no progress",
            Timer::Repeat => "say it again",
            Timer::Retry => "ask all",
        }
        .to_owned()
    }

    fn awaited(&self, timer: &Timer) -> Option<Awaited> {
        match timer {
            Timer::Repeat => Some(Awaited::Answers),
            Timer::Primary | Timer::Retry => None,
        }
    }
}

impl Pictures for Pbft {
    fn status(&self, state: &State, stable: &Stable) -> Status {
        describe::status(self, state, stable)
    }

    fn view(&self, state: &State, stable: &Stable) -> View {
        describe::view(state, stable)
    }

    fn log(&self, _: Option<&State>, stable: &Stable, before: u64, count: u64) -> Option<LogView> {
        Some(describe::log(stable, before, count))
    }

    fn pictures(&self, state: Option<&State>, stable: &Stable) -> Vec<Picture> {
        describe::pictures(self, state, stable)
    }
}

impl Measures for Pbft {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}

impl Forgery for Pbft {
    fn facts(&self, msg: &Msg) -> Vec<(&'static str, i64)> {
        messages::facts(msg)
    }

    fn with_fact(&self, msg: &Msg, name: &str, value: i64) -> Option<Msg> {
        messages::with_fact(msg, name, value)
    }
}
