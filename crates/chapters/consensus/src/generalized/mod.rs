//! Generalized Paxos, after Lamport, *Generalized Consensus and Paxos* (2005), whose names are used here.
//!
//! # The idea
//!
//! In Fast Paxos two proposals collide if acceptors receive them in different orders. But for a replicated store the
//! order of `put x 1` and `put y 2` does not matter: they **commute**. So acceptors need not agree on a sequence of
//! commands, but only on a *history*, in which commuting commands are unordered. The chosen history only grows.
//!
//! | | from | to | message | says |
//! |---|---|---|---|---|
//! | | client | acceptors | `put x 1` | add this to your history |
//! | 2b | acceptor | client, leader | `accepted` | this is my history |
//! | 1a | leader | acceptors | `prepare b` | add nothing in ballots below b; what is your history? |
//! | 1b | acceptor | leader | `promise b` | I promise; here is my history |
//! | 2a | leader | acceptors | `start b` | continue from this history |
//!
//! A command is chosen once a quorum has accepted histories that agree up to that command. That takes two message
//! delays, unless conflicting commands arrive in different orders. The leader then starts a new ballot with everything
//! that may have been chosen (*ProvedSafe*), followed by the collided commands in a single order.
//!
//! Quorums are those of Fast Paxos. With [`Params::commute`] off, any two commands can collide.
//!
//! Files: `history.rs` defines histories, `choosing.rs` computes the chosen commands, `server.rs` is acceptor and
//! leader, and `client.rs` proposes and learns.

mod choosing;
mod client;
mod describe;
mod explored;
mod history;
mod messages;
mod monitors;
mod scenarios;
mod server;

use lightcone_building_blocks::quorum::{fast_quorum, majority};
use lightcone_building_blocks::replicated::{Op, Ret};
use lightcone_building_blocks::synod::Ballot;
use lightcone_building_blocks::{hunted, params, variants};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Status, View, Words, call};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

pub use choosing::Quorums;
pub use client::Client;
pub use history::{History, Key, Sequence};
pub use messages::{Accepted, Msg, Timer};
pub use server::{Leader, Server, Stable};

params! {
    /// All times are measured on the node's own clock.
    pub struct Params {
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct, quorum-too-small or any-history",
        pub commute: bool = true
            => "whether commands that touch different keys commute; false: all have one order",
        pub client_timeout: Ns = Ns::ms(300)
            => "how long a client waits before it asks for a new leader, in ns of local time",
    }
}

variants! {
    pub enum Variant {
        Correct,
        /// The fast quorum is one acceptor too small.
        QuorumTooSmall => "a fast ballot needs a full fast quorum",
        /// A new ballot begins with the history of one acceptor, whatever others have accepted.
        AnyHistory => "a new ballot keeps all that may be chosen",
    }
}

#[derive(Clone, Debug)]
pub struct Generalized {
    params: Params,
    quorums: Quorums,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// A server: acceptor, and leader if need be.
    Server(Server),
    /// A client: proposer and learner.
    Client(Client),
}

impl Generalized {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(4))
    }

    fn is(&self, variant: Variant) -> bool {
        self.params.variant == variant
    }

    /// Returns the key under which `op` is ordered. Without `commute`, all operations share the empty key.
    fn key(&self, op: &Op) -> Key {
        if self.params.commute { history::key(op) } else { Key::new() }
    }

    /// Encodes a ballot as an epoch number for the diagram.
    fn number(&self, ballot: Ballot) -> u64 {
        let round = u64::from(ballot.round).saturating_sub(1);
        round * self.quorums.acceptors as u64 + u64::from(ballot.proposer.number()) + 1
    }
}

impl Protocol for Generalized {
    type Params = Params;
    type State = State;
    type Stable = Stable;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;

    const NAME: &'static str = "generalized_paxos";
    const TITLE: &'static str = "Generalized Paxos";
    const SUMMARY: &'static str =
        "Replicates a store in two message delays, by ordering only the commands that touch the same key";
    const INFO: Info = Info {
        chapter: "Consensus",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy"],
        ops: &["put x 1", "put y 2", "get x", "append x 2"],
        epoch: "ballot",
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Generalized, String> {
        if nodes.servers == 0 {
            return Err("Generalized Paxos needs at least one server".to_owned());
        }
        if params.client_timeout < Ns::ms(1) {
            return Err(format!(
                "client_timeout is {}; it must be at least {}",
                params.client_timeout,
                Ns::ms(1)
            ));
        }
        let acceptors = usize::from(nodes.servers);
        let classic = majority(acceptors);
        let less = usize::from(params.variant == Variant::QuorumTooSmall);
        let fast = (fast_quorum(acceptors, classic) - less).max(1);
        Ok(Generalized { params, quorums: Quorums { acceptors, classic, fast } })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Generalized>) -> State {
        if ctx.me().is_client() {
            State::Client(Client::new(ctx.me(), self.quorums.acceptors))
        } else {
            State::Server(self.boot_server(ctx))
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, Generalized>, ctx: &mut Ctx<'_, Generalized>) {
        match (state, event) {
            (State::Server(server), Event::Message { from, msg }) => {
                server::Step { protocol: self, server, ctx }.on_message(from, msg);
            }
            (State::Client(client), Event::Message { from, msg: Msg::Accepted(accepted) }) => {
                client.on_accepted(self, from, accepted, ctx);
            }
            (State::Client(client), Event::Timer(_)) => client.on_timeout(self, ctx),
            (State::Client(client), Event::Op { id, op, .. }) => client.on_op(self, id, op, ctx),
            // Other events are for roles that this node does not have.
            _ => {}
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Generalized>>> {
        vec![Box::<monitors::Consistency>::default()]
    }

    fn promises(&self) -> Promises {
        Promises::default()
            .model("linearizable", Hazards::ASYNCHRONOUS)
            .service(Hazards::ASYNCHRONOUS)
            .service_during_faults(Hazards::ASYNCHRONOUS)
            .quorum(self.quorums.fast.max(self.quorums.classic) as u16, self.quorums.acceptors as u16)
            .sizes(&[3, 4, 5])
            .option(&["commute=false"])
            .workload(hunted::STORE)
    }
}

impl Words for Generalized {
    fn epoch_name(&self, epoch: u64) -> String {
        let (acceptors, number) = (self.quorums.acceptors.max(1) as u64, epoch.saturating_sub(1));
        let proposer = NodeId::server((number % acceptors) as u16);
        Ballot { round: (number / acceptors) as u32 + 1, proposer }.to_string()
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(self, msg)
    }

    fn describe_timer(&self, _: &Timer) -> String {
        "client timeout".to_owned()
    }
}

impl Pictures for Generalized {
    fn status(&self, state: &State, stable: &Stable) -> Status {
        describe::status(self, state, stable)
    }

    fn view(&self, state: &State, stable: &Stable) -> View {
        describe::view(state, stable)
    }

    fn pictures(&self, _: Option<&State>, stable: &Stable) -> Vec<Picture> {
        describe::pictures(self, stable)
    }
}

impl Measures for Generalized {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}
