//! Fast Paxos, after Lamport, *Fast Paxos* (2006); section numbers are that paper's.
//!
//! # The idea
//!
//! With Paxos and a stable leader, a client learns the chosen value after three message delays: client, leader,
//! acceptors, client. Fast Paxos bypasses the leader. The coordinator of a **fast round** tells the acceptors once that
//! they may accept *any* value. Clients then send their proposals to all acceptors, and learn the chosen value two
//! delays later (§3.1).
//!
//! | | from | to | message | says |
//! |---|---|---|---|---|
//! | 1a | coordinator | acceptors | `prepare i` | take part in no round below i; what have you voted for? |
//! | 1b | acceptor | coordinator | `promise i` | I promise; and this was my last vote |
//! | 2a | coordinator | acceptors | `accept i v` | vote for v |
//! | 2a | coordinator | acceptors | `any i` | fast round: vote for the first proposal that you hear |
//! | 2b | acceptor | learners | `accepted i v` | I voted for v |
//!
//! # The cost
//!
//! Two clients can split the votes: a **collision**. A coordinator can then find two values in one round, and must
//! determine which of them may have been chosen. So fast quorums are larger: any two of them and a quorum of another
//! round must share a member. With fast quorums of N - E and classic quorums of N - F acceptors, this requires N > 2E +
//! F.
//!
//! # After a collision (§3.2)
//!
//! - **Coordinated recovery**: the coordinator treats the votes of round i as promises for round i + 1, and starts
//!   phase 2a.
//! - **Uncoordinated recovery**: acceptors receive each other's votes. Each picks the value that a coordinator would
//!   pick, and votes for it in round i + 1, which is also a fast round.
//!
//! Files: `round.rs` defines rounds and quorums, `picking.rs` picks the value for phase 2a, `server.rs` is acceptor and
//! learner, `coordinator.rs` starts rounds and recovers, and `client.rs` proposes and learns.

mod client;
mod coordinator;
mod describe;
mod explored;
mod headlines;
mod messages;
mod monitors;
mod picking;
pub mod round;
mod scenarios;
mod server;

use itertools::Itertools;
use lightcone_building_blocks::quorum::{fast_quorum, majority};
use lightcone_building_blocks::{hunted, params, variants};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Awaited, Info, Measures, MsgView, Parts, Pictures, Status, View, Words, call};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};
use serde::{Deserialize, Serialize};

use crate::paxos::messages::{Op, Ret};
use round::Quorums;

pub use client::Client;
pub use coordinator::Coordinator;
pub use messages::{Msg, Timer, Vote, Votes};
pub use server::{Server, Stable};

params! {
    /// All times are measured on the node's own clock.
    pub struct Params {
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct, quorum-too-small, classic-rule or vote-twice",
        pub fast: bool = true => "whether the first round is fast; false: Paxos with a stable leader",
        pub recovery: Recovery = Recovery::Coordinated
            => "who recovers from a collision: coordinated or uncoordinated",
        pub classic_quorum: u16 = 0 => "how many acceptors are a quorum of a classic round; 0: a majority",
        pub fast_quorum: u16 = 0
            => "how many acceptors are a quorum of a fast round; 0: the fewest that will do",
        /// Each wait is chosen at random between `timeout` and twice `timeout`.
        pub timeout: Ns = Ns::ms(200)
            => "how long a server waits for a choice before it begins a round, in ns of local time",
        pub client_timeout: Ns = Ns::s(1)
            => "how long a client waits before it proposes again, in ns of local time",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// A quorum of a fast round is one acceptor too small.
        QuorumTooSmall => "a fast round needs a full fast quorum",
        /// A coordinator picks the value of any vote in the highest round, as in classic Paxos, although a fast round
        /// can have votes for several values.
        ClassicRule => "pick the value that a fast quorum may have chosen",
        /// An acceptor votes for each proposal that it hears in a fast round.
        VoteTwice => "vote only once in a round",
    }
}

/// The strategy for recovering from a collision (§3.2).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Recovery {
    /// The round's coordinator picks the value for the next round.
    #[default]
    Coordinated,
    /// Each acceptor picks the value for the next round itself.
    Uncoordinated,
}

#[derive(Clone, Debug)]
pub struct Fast {
    params: Params,
    quorums: Quorums,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// A server: acceptor, learner, and coordinator if need be.
    Server(Server),
    /// A client: proposer and learner.
    Client(Client),
}

impl Fast {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(4))
    }

    fn is(&self, variant: Variant) -> bool {
        self.params.variant == variant
    }

    fn quorums(params: &Params, acceptors: usize) -> Result<Quorums, String> {
        let or = |set: u16, usual| if set == 0 { usual } else { usize::from(set) };
        let classic = or(params.classic_quorum, majority(acceptors));
        let least = fast_quorum(acceptors, classic);
        let too_small = params.variant == Variant::QuorumTooSmall;
        let usual = if too_small { (least - 1).max(1) } else { least };
        let fast = or(params.fast_quorum, usual);
        if classic.max(fast) > acceptors {
            let most = classic.max(fast);
            return Err(format!("a quorum of {most} cannot be had from {acceptors} servers"));
        }
        if !too_small && (2 * classic <= acceptors || fast < least) {
            return Err(format!(
                "classic_quorum {classic} and fast_quorum {fast} of {acceptors} servers are too small: a fast quorum needs at least \
                 {least}, and a classic one {} (or choose the variant quorum-too-small)",
                majority(acceptors)
            ));
        }
        Ok(Quorums { acceptors, classic, fast })
    }
}

impl Protocol for Fast {
    type Params = Params;
    type State = State;
    type Stable = Stable;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "fast_paxos";
    const TITLE: &'static str = "Fast Paxos";
    const SUMMARY: &'static str =
        "Chooses one value in two message delays, by bypassing the leader, unless two proposals collide";
    const INFO: Info = Info {
        chapter: "Consensus",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy"],
        ops: &["propose tea", "propose coffee"],
        epoch: "round",
        legend: describe::LEGEND,
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Fast, String> {
        if nodes.servers == 0 {
            return Err("Fast Paxos needs at least one server".to_owned());
        }
        for (name, span) in [("timeout", params.timeout), ("client_timeout", params.client_timeout)] {
            if span < Ns::ms(1) {
                return Err(format!("{name} is {span}; it must be at least {}", Ns::ms(1)));
            }
        }
        let quorums = Self::quorums(&params, usize::from(nodes.servers))?;
        Ok(Fast { params, quorums })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Fast>) -> State {
        if ctx.me().is_client() {
            State::Client(Client::default())
        } else {
            State::Server(self.boot_server(ctx))
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, Fast>, ctx: &mut Ctx<'_, Fast>) {
        match (state, event) {
            (State::Server(server), Event::Message { from, msg }) => {
                server::Step { fast: self, server, ctx }.on_message(from, msg);
            }
            (State::Server(server), Event::Timer(_)) => {
                server::Step { fast: self, server, ctx }.begin_round();
            }
            (State::Client(client), Event::Message { from, msg }) => client.on_message(self, from, msg, ctx),
            (State::Client(client), Event::Timer(_)) => client.on_timeout(self, ctx),
            (State::Client(client), Event::Op { id, op, .. }) => client.on_op(self, id, op, ctx),
            // Only clients receive operations.
            (State::Server(_), Event::Op { .. }) => {}
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Fast>>> {
        let mut monitors = lightcone_sim::exploration::explored::monitors();
        monitors.push(Box::<monitors::Validity>::default());
        monitors
    }

    fn promises(&self) -> Promises {
        Promises::default()
            .model("linearizable", Hazards::ASYNCHRONOUS)
            .service(Hazards::ASYNCHRONOUS)
            .service_during_faults(Hazards::ASYNCHRONOUS)
            .quorum(self.quorums.classic as u16, self.quorums.acceptors as u16)
            .sizes(&[3, 4, 5, 6])
            .option(&["recovery=uncoordinated", "recovery=uncoordinated", "fast=false"])
            .workload(hunted::PROPOSALS)
    }
}

impl Words for Fast {
    fn epoch_name(&self, epoch: u64) -> String {
        self.quorums.round(epoch).to_string()
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(self, msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Progress => "nothing chosen",
            Timer::Retry => "propose again",
        }
        .to_owned()
    }

    fn awaited(&self, timer: &Timer) -> Option<Awaited> {
        match timer {
            Timer::Progress => Some(Awaited::Message),
            Timer::Retry => Some(Awaited::Answers),
        }
    }
}

impl Pictures for Fast {
    fn status(&self, state: &State, stable: &Stable) -> Status {
        describe::status(self, state, stable)
    }

    fn view(&self, state: &State, stable: &Stable) -> View {
        describe::view(state, stable)
    }

    fn pictures(&self, state: Option<&State>, stable: &Stable) -> Vec<Picture> {
        describe::pictures(self, state, stable)
    }
}

impl Measures for Fast {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}

fn peers(ctx: &Ctx<'_, Fast>) -> Vec<NodeId> {
    ctx.peers().collect_vec()
}
