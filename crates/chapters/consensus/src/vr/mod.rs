//! Viewstamped Replication, after Liskov and Cowling, *Viewstamped Replication Revisited* (2012). Section numbers are
//! that paper's, unless another is named.
//!
//! # The idea
//!
//! 2f + 1 replicas run the same service, and f of them may fail. One is the **primary**, and orders the clients'
//! requests. A request is committed once f backups also have it: those f + 1 replicas overlap with any other f + 1.
//!
//! A **view** is a period with one primary. The primary of view v is replica v mod n. There is no election, so a new
//! primary may lack operations. It collects the logs of f + 1 replicas, and starts with the most recent one.
//!
//! | | from | to | message | says |
//! |---|---|---|---|---|
//! | normal (§4.1) | primary | backups | PREPARE v m n k | request m is operation n; all up to k is committed |
//! | | backup | primary | PREPAREOK v n | I have all up to n |
//! | view change (§4.2) | all | all | STARTVIEWCHANGE v | the primary is silent: I want view v |
//! | | all | new primary | DOVIEWCHANGE v l v′ n k | this is my log, and I last served in view v′ |
//! | | new primary | all | STARTVIEW v l n k | view v begins with this log |
//! | recovery (§4.3) | one | all | RECOVERY x | I have lost everything |
//! | | all | one | RECOVERYRESPONSE v x l n k | this is our view, and the primary's log |
//!
//! # Durable state
//!
//! The log and the view are **not** on disk. A restarted replica recovers them from the others, and does not take part
//! until it has. If more than f replicas fail at once, none can recover.
//!
//! A replica's disk only holds a first-start flag and a counter for the nonce. A client persists its request-number.
//!
//! # Differences from the paper
//!
//! Two of the paper's rules lose operations in rare runs. Both are available as variants.
//!
//! - In the paper, a replica that learns of a later view discards its uncommitted operations before it requests the new
//!   state (§5.2), although other replicas may need them. Here it keeps its log until the reply arrives.
//! - In the paper, messages that a replica sent before a crash still count, although it has forgotten them (§4.3). Here
//!   they are ignored: see `recovery.rs`.
//!
//! Not implemented: reconfiguration (§7), and the optimisations of §5.1 and §6.
//!
//! Files: `replica.rs` has normal operation and state transfer, `view_change.rs` has §4.2, and `recovery.rs` has §4.3.
//! `facts/` puts their decisions into words.

mod client;
mod describe;
mod explored;
mod facts;
mod messages;
mod recovery;
mod replica;
mod scenarios;
mod view_change;

use lightcone_building_blocks::client::{Call, Caller};
use lightcone_building_blocks::one_log::{self, LogState, OneLog};
use lightcone_building_blocks::replicated::{Op, Ret, Serial};
use lightcone_building_blocks::{hunted, params, variants};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{
    Awaited, Info, LogView, Measures, MsgView, Parts, Pictures, View, Words, call,
};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

pub use client::Client;
pub use messages::{Body, Held, Msg, Restarts, Timer};
pub(crate) use recovery::Recovering;
pub use replica::{Replica, Status};

params! {
    /// All times are measured on the node's own clock.
    pub struct Params {
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct, longest-log, recovering-votes, no-nonce, \
                count-old-messages or truncate-first",
        pub primary_timeout_min: Ns = Ns::ms(150)
            => "shortest wait for the primary before a replica wants the next view, in ns of local time",
        pub primary_timeout_max: Ns = Ns::ms(300)
            => "longest wait for the primary before a replica wants the next view, in ns of local time",
        pub commit_interval: Ns = Ns::ms(50)
            => "how often a primary tells what is committed, in ns of local time",
        pub client_timeout: Ns = Ns::ms(300)
            => "how long a client waits before it asks all replicas, in ns of local time",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// A new primary picks the longest log, ignoring the last normal view of its sender.
        LongestLog => "pick a log from the latest normal view",
        /// A recovering replica takes part in view changes, although it has lost its log.
        RecoveringVotes => "join no view change while recovering",
        /// A recovering replica accepts responses to a recovery request from before its last crash.
        NoNonce => "accept only answers to the latest recovery request",
        /// Messages that a replica sent before losing its memory still count. This is the published rule.
        CountOldMessages => "ignore messages from before their sender's crash",
        /// A replica that missed the start of a view discards its uncommitted operations before the new state arrives.
        /// This is the published rule.
        TruncateFirst => "keep the log until the new state arrives",
    }
}

#[derive(Clone, Debug)]
pub struct Vr {
    params: Params,
    servers: usize,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Replica(Replica),
    Client(Client),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// True on the initial disk, until the first start. A wiped disk has false, so its replica runs recovery.
    pub is_fresh: bool,
    pub starts: u32,
    /// Client only: the serial of its latest request.
    pub serial: Serial,
}

impl Vr {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(3))
    }

    fn is(&self, variant: Variant) -> bool {
        self.params.variant == variant
    }

    /// The primary of a view: "the primary is chosen round-robin" (§4).
    pub(crate) fn primary(&self, view: u64) -> NodeId {
        NodeId::server((view % self.servers.max(1) as u64) as u16)
    }

    fn check(&self) -> Result<(), String> {
        let params = &self.params;
        let times = [
            ("primary_timeout_min", params.primary_timeout_min),
            ("commit_interval", params.commit_interval),
            ("client_timeout", params.client_timeout),
        ];
        if self.servers == 0 {
            return Err("Viewstamped Replication needs at least one replica".to_owned());
        }
        if let Some((name, value)) = times.into_iter().find(|&(_, value)| value < Ns::ms(1)) {
            return Err(format!("{name} is {value}; it must be at least {}", Ns::ms(1)));
        }
        if params.primary_timeout_max < params.primary_timeout_min {
            return Err(format!(
                "primary_timeout_max ({}) must not be below primary_timeout_min ({})",
                params.primary_timeout_max, params.primary_timeout_min
            ));
        }
        Ok(())
    }
}

impl OneLog for Vr {
    fn shown<'a>(state: Option<&'a State>, _: &'a Stable) -> Option<LogState<'a>> {
        let Some(State::Replica(replica)) = state else { return None };
        let leads = replica.is_primary().then_some(replica.view);
        Some(LogState { log: &replica.log, executed: replica.commit, leads })
    }
}

impl Protocol for Vr {
    type Params = Params;
    type State = State;
    type Stable = Stable;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "vr";
    const TITLE: &'static str = "Viewstamped Replication";
    const SUMMARY: &'static str = "Replicates a service without disks: replicas take turns as primary, and hold the state for one another";
    const INFO: Info = Info {
        chapter: "Consensus",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy"],
        ops: &["put x 1", "get x", "append x 2", "cas x 1 2"],
        epoch: "view",
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Vr, String> {
        let vr = Vr { params, servers: usize::from(nodes.servers) };
        vr.check()?;
        Ok(vr)
    }

    fn disk(&self, _: NodeId) -> Stable {
        Stable { is_fresh: true, ..Stable::default() }
    }

    fn boot(&self, ctx: &mut Ctx<'_, Vr>) -> State {
        if ctx.me().is_client() {
            State::Client(Client::new())
        } else {
            State::Replica(self.boot_replica(ctx))
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, Vr>, ctx: &mut Ctx<'_, Vr>) {
        match state {
            State::Replica(replica) => {
                let mut step = replica::Step { vr: self, replica, ctx };
                match event {
                    Event::Message { msg: Msg::Request(request), .. } => step.request(request),
                    Event::Message { from, msg: Msg::Replica { restarts, body } } => {
                        step.on_replica(from, restarts, body)
                    }
                    Event::Timer(Timer::Primary) => step.primary_is_silent(),
                    Event::Timer(Timer::Commit) => step.send_heartbeat(),
                    Event::Timer(Timer::Recovery) => step.recovery_is_late(),
                    // Only clients get these events.
                    Event::Message { msg: Msg::Reply { .. }, .. }
                    | Event::Timer(Timer::Retry)
                    | Event::Op { .. } => {}
                }
            }
            State::Client(client) => match event {
                Event::Message { msg: Msg::Reply { view, serial, outcome }, .. } => {
                    client.on_reply(self, *view, *serial, outcome, ctx)
                }
                // Clients only handle replies.
                Event::Message { .. } => {}
                Event::Timer(_) => client.retry(self, ctx),
                Event::Op { id, op, at } => client.submit_call(self, Call { id, op, at }, ctx),
            },
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Vr>>> {
        one_log::monitors()
    }

    fn promises(&self) -> Promises {
        // Replicas keep no log on disk. If more than a minority lose their memory, recovery may be impossible (§4.3).
        let under = Hazards::ASYNCHRONOUS.with(&[Hazard::Amnesia]);
        // A replica that is still recovering does not count towards a majority.
        let no_recovery = under.without(&[Hazard::ManyCrashes, Hazard::Restart]);
        Promises::invariants(under)
            .model("linearizable", under)
            .service(under.without(&[Hazard::ManyCrashes]))
            .service_during_faults(no_recovery)
            .sizes(&[3, 3, 5])
            .workload(hunted::STORE)
    }
}

impl Words for Vr {
    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Primary => "no primary heard",
            Timer::Commit => "tell what is committed",
            Timer::Recovery => "ask again to recover",
            Timer::Retry => "ask again",
        }
        .to_owned()
    }

    fn awaited(&self, timer: &Timer) -> Option<Awaited> {
        match timer {
            Timer::Primary => Some(Awaited::Message),
            Timer::Recovery | Timer::Retry => Some(Awaited::Answers),
            Timer::Commit => None,
        }
    }

    fn pseudocode(&self) -> Option<&str> {
        Some(include_str!("rules.txt"))
    }
}

impl Pictures for Vr {
    fn status(&self, state: &State, _: &Stable) -> lightcone_sim::protocol::Status {
        describe::status(state)
    }

    fn view(&self, state: &State, stable: &Stable) -> View {
        describe::view(state, stable)
    }

    fn log(&self, state: Option<&State>, stable: &Stable, before: u64, count: u64) -> Option<LogView> {
        Some(one_log::view(Vr::shown(state, stable), before, count))
    }

    fn pictures(&self, state: Option<&State>, _: &Stable) -> Vec<Picture> {
        describe::pictures(self, state)
    }
}

impl Measures for Vr {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}
