//! Practical Byzantine Fault Tolerance (Castro and Liskov, OSDI 1999): a replicated state machine that bears replicas that lie.
//!
//! # The idea
//!
//! Of 3f + 1 replicas, f may do anything. One replica is the **primary** of a *view*, and gives each request its number. It may lie:
//! so the others compare what it has told them before they believe it.
//!
//! | | from | to | message | says |
//! |---|---|---|---|---|
//! | 1 | client | primary | `Request` | do this |
//! | 2 | primary | all | `PrePrepare` | this request has number n |
//! | 3 | backups | all | `Prepare` | the primary has told me so |
//! | 4 | all | all | `Commit` | 2f + 1 of us were told the same |
//! | 5 | all | client | `Reply` | done. f + 1 equal replies convince the client |
//!
//! Two groups of 2f + 1 have f + 1 members in common, and one of these is honest. So no two requests get the same number in one
//! view. `Commit` carries this over to the next view: when a replica executes a request, 2f + 1 remember that it was *prepared*.
//!
//! # A primary that lies or is down
//!
//! Backups that wait too long for a request call a **view change** (§4.4). The next replica in line is the new primary. It shows the
//! 2f + 1 `ViewChange` messages that made it one, and everybody works out from them which requests keep their numbers.
//!
//! In the paper the primary has no timer. Here it has one if it lacks a request that another replica has executed, and a third one
//! has left the view: without the primary, too few may ask for the view change.
//!
//! # What is modelled plainly
//!
//! - A *signature* is a promise of the engine. Lies change numbers in messages ([`Protocol::facts`]). They never change who sent
//!   a message, what a client asked for, or what a message of somebody else says that is passed on.
//! - So a replica that lies can leave certificates out of its `ViewChange`, and cannot invent any.
//! - A *digest* is a 64-bit hash of the request. A liar can say a wrong one.
//!
//! # What is on disk
//!
//! The paper counts a replica that has lost its memory as faulty. Here replicas keep on disk what they have accepted, prepared and
//! executed, **before** they say so, and a crash costs nothing but time.
//!
//! # How many are enough
//!
//! A quorum is all but f. [`Params::faulty`] may be too much for the number of replicas: with 3f of them, two quorums may have only
//! liars in common, and two requests get the same number.
//!
//! Where to find what: `replica.rs` has the three phases, `view_change.rs` §4.4, `catch_up.rs` checkpoints (§4.3) and repetitions.

mod catch_up;
mod client;
mod describe;
mod explored;
mod messages;
mod replica;
mod scenarios;
mod view_change;

use lightcone_kit::client::{Call, Caller};
use lightcone_kit::one_log::OneCommandASlot;
use lightcone_kit::replicated::{Op, Ret};
use lightcone_kit::{hunted, waits};
use lightcone_kit::{params, variants};
use lightcone_sim::ids::{NodeId, Nodes};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::pictures::Picture;
use lightcone_sim::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{Event, LogView, MsgView, Protocol, Status, View};
use lightcone_sim::scenario::Scenario;
use lightcone_sim::time::Ns;

pub use client::Client;
pub use messages::{Msg, NewView, Prepared, Proposal, Timer, ViewChange};
pub use replica::{Replica, Stable};

/// Replicas compare their states after so many requests (§4.3).
const CHECKPOINT: u64 = 10;
/// So many numbers are in use at a time: a primary that lies cannot use up all numbers (§4.2).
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
    /// PBFT, or PBFT without one of its rules.
    pub enum Variant {
        /// All rules hold.
        Correct,
        /// There is no third phase: a replica executes what is prepared.
        NoCommit,
        /// A backup takes over whatever a new primary says, and does not work it out for itself.
        TrustNewPrimary,
        /// A client believes the first reply.
        FirstReply,
    }
}

/// The protocol, with its parameters.
#[derive(Clone, Debug)]
pub struct Pbft {
    params: Params,
    servers: u16,
}

/// What a node keeps in memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// A replica.
    Replica(Box<Replica>),
    /// A client.
    Client(Client),
}

impl Pbft {
    fn is(&self, variant: Variant) -> bool {
        self.params.variant == variant
    }

    /// How many replicas may lie: f.
    pub fn faulty(&self) -> usize {
        let most = self.servers.saturating_sub(1) / 3;
        usize::from(if self.params.faulty == 0 { most } else { self.params.faulty })
    }

    /// How many answers a replica waits for: all but f. With 3f + 1 replicas these are 2f + 1.
    pub fn quorum(&self) -> usize {
        usize::from(self.servers) - self.faulty()
    }

    /// How many matching replies a client waits for.
    fn replies_needed(&self) -> usize {
        // The deviation: one reply is enough.
        if self.is(Variant::FirstReply) { 1 } else { self.faulty() + 1 }
    }

    /// The primary of a view (§4).
    pub fn primary(&self, view: u64) -> NodeId {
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
    const CHAPTER: &'static str = "Consensus";
    const SUMMARY: &'static str = "3f + 1 replicas agree on the order of requests, though f of them lie. A primary that lies is replaced.";
    const PARAMS: &'static [(&'static str, &'static str)] = Params::HELP;
    const OPS: &'static [&'static str] = &["put x 1", "get x", "append x 2", "cas x 1 2"];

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

    fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(4))
    }

    fn examples() -> Vec<(&'static str, Scenario)> {
        scenarios::examples()
    }

    fn boot(&self, ctx: &mut lightcone_sim::protocol::Ctx<'_, Pbft>) -> State {
        if ctx.me().is_client() {
            State::Client(Client::new(self))
        } else {
            State::Replica(Box::new(self.boot_replica(ctx)))
        }
    }

    fn on(
        &self,
        state: &mut State,
        event: Event<'_, Pbft>,
        ctx: &mut lightcone_sim::protocol::Ctx<'_, Pbft>,
    ) {
        match state {
            State::Replica(replica) => replica::Step { pbft: self, replica, ctx }.on(event),
            State::Client(client) => match event {
                Event::Message { from, msg: Msg::Reply { view, serial, outcome } } => {
                    client.on_reply(self, from, (*view, *serial, outcome), ctx);
                }
                // Nobody asks a client.
                Event::Message { .. } => {}
                Event::Timer(_) => client.retry(self, ctx),
                Event::Op { id, op, at } => {
                    client.submit_call(self, Call { id, op, at: at.filter(|node| !node.is_client()) }, ctx)
                }
            },
        }
    }

    fn status(&self, state: &State, stable: &Stable) -> Status {
        describe::status(self, state, stable)
    }

    fn epoch_name(&self, epoch: u64) -> String {
        // Colours begin with 1, and views with 0.
        format!("view {}", epoch.saturating_sub(1))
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

    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn facts(&self, msg: &Msg) -> Vec<(&'static str, i64)> {
        messages::facts(msg)
    }

    fn with_fact(&self, msg: &Msg, name: &str, value: i64) -> Option<Msg> {
        messages::with_fact(msg, name, value)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Primary => "no progress",
            Timer::Repeat => "say it again",
            Timer::Retry => "ask all",
        }
        .to_owned()
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Pbft>>> {
        vec![Box::new(OneCommandASlot::<Pbft>::new(|_, disk| Some(&disk.executed)))]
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
