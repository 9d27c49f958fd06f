//! The CALM theorem, *consistency as logical monotonicity*, which says which programs need coordination (Hellerstein,
//! *The Declarative Imperative*, 2010; Ameloot, Neven and Van den Bussche, *Relational Transducers for Declarative
//! Networking*, 2011).
//!
//! Clients send facts to servers, which replicate them. Each server draws conclusions from its facts and acts on them,
//! so a conclusion cannot be retracted. Facts arrive in any order. Do all servers reach the same conclusions? That
//! depends on `program`.
//!
//! `reachable` (objects reachable from the root) and `deadlock` (objects on a wait-for cycle) are *monotone*: more
//! facts only add conclusions, so they need no coordination. The other two programs need `coordinate`:
//!
//! - `garbage` (objects unreachable from the root) can be refuted by a late link. With coordination, a server waits for
//!   every client's **seal**, a promise to send no more facts (Alvaro, Conway, Hellerstein and Maier, *Blazes*, 2014).
//! - `balance` (whether an account covers a withdrawal) can be refuted by another withdrawal. With coordination, one
//!   server decides on all withdrawals.
//!
//! [`program`] defines facts and conclusions, [`server`] replicates the facts, and [`explored`] checks that their order
//! does not matter.

mod client;
mod describe;
pub mod explored;
pub mod program;
pub mod server;

use std::fmt;

use ecow::EcoString;
use lightcone_building_blocks::params;
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::call::{self, CallStatus};
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Status, View, Words};
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

use self::client::Client;
use self::program::{Fact, Op, Program};
use self::server::Disk;

#[derive(Clone, Debug)]
pub struct Calm {
    params: Params,
    clients: u16,
}

params! {
    pub struct Params {
        pub program: Program = Program::Reachable
            => "reachable, deadlock (both monotone), garbage or balance",
        pub coordinate: bool = false
            => "whether garbage waits for all seals, and one server decides on all withdrawals",
        pub resend: Ns = Ns::ms(300)
            => "how long a node waits before it repeats an unanswered message, in ns of local time",
    }
}

/// Identifies a fact by its client and that client's sequence number, from 1.
pub type Name = (NodeId, u32);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Tell(Name, Fact),
    Read(OpId),
    /// The reply to `Tell`.
    Answer(Option<Name>, Ret),
    Spread(Name, Fact),
    /// Acknowledges `Spread`.
    Heard(Name),
    /// The reply to `Read`.
    Concluded(OpId, Ret),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    Ok,
    Value(EcoString),
    Refused(EcoString),
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ret::Ok => f.write_str("ok"),
            Ret::Value(value) => f.write_str(value),
            Ret::Refused(why) => write!(f, "refused: {why}"),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Server,
    Client(Client),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Resend,
}

impl Protocol for Calm {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    const NAME: &'static str = "calm";
    const TITLE: &'static str = "Conclusions in any order (CALM)";
    const SUMMARY: &'static str =
        "Shows which conclusions need no coordination: those that a later fact cannot refute";
    const INFO: Info = Info {
        chapter: "Avoiding consensus",
        scenario: Some(Self::scenario),
        examples: Self::examples,
        opens_with: &["tidy"],
        ops: &["link root a", "link a b", "add 100", "take 80", "seal", "read"],
        buttons: &["link root a", "read"],
        spoken: &[("link {} {}", "link {} to {}")],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Calm, String> {
        match params.resend {
            _ if nodes.servers == 0 => Err("there must be a server".to_owned()),
            resend if resend < Ns::ms(1) || resend > Ns::s(3_600) => {
                Err("`resend` must be from 1 ms to an hour".to_owned())
            }
            _ => Ok(Calm { params, clients: nodes.clients }),
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, Calm>) -> State {
        if ctx.me().is_client() {
            return State::Client(Client::new(&self.params, ctx));
        }
        server::boot(&self.params, ctx);
        State::Server
    }

    fn on(&self, state: &mut State, event: Event<'_, Calm>, ctx: &mut Ctx<'_, Calm>) {
        match state {
            State::Client(client) => client.on(&self.params, event, ctx),
            State::Server => self.on_server(event, ctx),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Calm>>> {
        lightcone_sim::exploration::explored::monitors()
    }

    fn checks(&self, invariant: &str) -> bool {
        invariant != explored::MINIMUM || self.params.program == Program::Balance
    }

    fn promises(&self) -> Promises {
        let is_monotone = matches!(self.params.program, Program::Reachable | Program::Deadlock);
        let ops: &[&str] = match self.params.program {
            Program::Balance => &["add 100", "take 80", "take 30"],
            _ => &["link root a", "link a b", "link b c", "link c a", "link root c"],
        };
        Promises::invariants((is_monotone || self.params.coordinate).then_some(Hazards::ASYNCHRONOUS))
            .sizes(&[2, 3])
            .option(&["program=deadlock", "program=balance coordinate=true"])
            .workload(ops)
    }
}

impl Calm {
    /// Two clients submit one link each. A and B receive the links in opposite orders.
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let servers = nodes.unwrap_or(2);
        let mut scenario = Scenario { until: Ns::s(1), ..Scenario::new(Self::NAME, servers) };
        scenario.network.latency = Latency::Constant(Ns::ms(20));
        scenario.workload.clients = 2;
        let ask = |client, op: &str, node| {
            let node = Some(NodeId::server(node));
            Action::Op { client: NodeId::client(client), op: op.to_owned(), node }
        };
        scenario.push(Ns::ms(100), ask(0, "link root a", 0));
        if servers > 1 {
            let (from, to) = (NodeId::server(0), NodeId::server(1));
            scenario.push(Ns::ms(110), Action::Cut { from, to, until: Some(Ns::ms(300)) });
        }
        scenario.push(Ns::ms(200), ask(1, "link a b", 1.min(servers.saturating_sub(1))));
        scenario
    }

    pub(crate) fn examples() -> Vec<(&'static str, Scenario)> {
        let mut garbage = Self::scenario(None);
        garbage.params.insert("program".to_owned(), "garbage".into());
        vec![("For want of a link, what is in use is freed", garbage)]
    }
}

impl Words for Calm {
    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, _: &Timer) -> String {
        "no answer yet".to_owned()
    }
}

impl Pictures for Calm {
    fn status(&self, state: &State, _: &Disk) -> Status {
        describe::status(state)
    }

    fn pictures(&self, state: Option<&State>, disk: &Disk) -> Vec<Picture> {
        match state {
            Some(State::Client(_)) => Vec::new(),
            _ => disk.pictures(self.params.program),
        }
    }

    fn view(&self, state: &State, disk: &Disk) -> View {
        match state {
            State::Client(client) => client.view(disk),
            State::Server => disk.view(self.params.program),
        }
    }
}

impl Measures for Calm {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(match ret {
            Ret::Ok => CallStatus::Ok.into(),
            Ret::Value(value) => call::Answer::value(value),
            Ret::Refused(_) => CallStatus::Refused.into(),
        })
    }
}
