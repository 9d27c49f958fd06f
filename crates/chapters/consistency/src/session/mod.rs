//! Session guarantees (Terry, Demers, Petersen, Spreitzer, Theimer and Welch, *Session Guarantees for Weakly Consistent
//! Replicated Data*, 1994): servers take any read and any write at once and tell one another later, and a client makes sure
//! that what it sees fits together, whichever of them it asks.
//!
//! Each server counts the writes that it has accepted, and knows by a version vector which ones it has, of itself and of the
//! others. A client keeps two such vectors for its session, of what it has read and of what it has written, and hands in with
//! each operation what the server must have, as in the paper:
//!
//! | guarantee | at | what the server must have |
//! |---|---|---|
//! | read your writes | reads | what the session has written |
//! | monotonic reads | reads | what the session has read |
//! | writes follow reads | writes | what the session has read |
//! | monotonic writes | writes | what the session has written |
//!
//! A server that is behind says so, and the client goes on to the next. Servers keep to the paper's two rules: a write is
//! ordered after all that its server had when it accepted it, by a logical clock; and who gets a write gets all before it.
//!
//! - [`database`]: what a server has, and how it comes to have more;
//! - [`client`]: a session;
//! - [`monitors`]: the four guarantees, watched whether or not somebody makes sure of them.

use lightcone_kit::hunted;
use lightcone_kit::params;
use lightcone_kit::register::{self, Op, Ret};
use lightcone_sim::ids::{Nodes, OpId};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::pictures::Picture;
use lightcone_sim::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{Ctx, Event, MsgView, Protocol, Status, View, Weight};
use lightcone_sim::scenario::Scenario;
use lightcone_sim::time::Ns;

use client::Client;
use database::{Database, Vector, Wid, in_words};

#[doc(hidden)]
pub use crate::compat::session::*;

pub mod client;
pub mod database;
pub mod monitors;

/// The protocol.
#[derive(Debug)]
pub struct Session {
    params: Params,
}

params! {
    pub struct Params {
        pub stick: bool = false => "whether clients stay with their server; else each operation goes to any",
        pub read_your_writes: bool = false => "whether a read sees what its session has written",
        pub monotonic_reads: bool = false => "whether a read sees what its session has read before",
        pub writes_follow_reads: bool = false => "whether a write comes after what its session has read",
        pub monotonic_writes: bool = false
            => "whether a write comes after what its session has written before",
        pub exchange: Ns = Ns::ms(500)
            => "how often a server sends all its data to another, in ns of local time",
    }
}

/// Which operation, and as which question that a client asks for it.
pub type RequestId = (OpId, u32);

/// What nodes say.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A client asks a server that has all this.
    Ask(RequestId, Op, Vector),
    /// It is done: the answer, the write that was made or read, and what the server had before.
    Done(RequestId, Ret, Option<Wid>, Vector),
    /// I do not have all that.
    Behind(RequestId),
    /// Servers: this is all that I have. (What was asked of its sender is nobody else's matter and left out.)
    All(Database),
}

/// What timers are for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A client's patience.
    Patience,
    /// No server was far enough: a client asks them again.
    Again,
    /// A server tells another what it has.
    Exchange,
}

/// A node's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// A server remembers nothing that is not on its disk.
    Server,
    /// Of a client.
    Client(Box<Client>),
}

impl Protocol for Session {
    type Params = Params;
    type State = State;
    type Stable = Database;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    const NAME: &'static str = "session";
    const TITLE: &'static str = "Session guarantees";
    const CHAPTER: &'static str = "Availability and consistency";
    const SUMMARY: &'static str =
        "Servers lag behind one another, and clients make sure that what they see fits together";
    const PARAMS: &'static [(&'static str, &'static str)] = Params::HELP;
    const OPS: &'static [&'static str] = &["put x 1", "put y 1", "get x", "get y"];

    fn new(params: Params, nodes: Nodes) -> Result<Session, String> {
        match params.exchange {
            _ if nodes.servers == 0 => Err("somebody must keep the values: there is no server".to_owned()),
            exchange if exchange < Ns::ms(1) || exchange > Ns::s(3_600) => {
                Err("`exchange` must be from 1 ms to an hour".to_owned())
            }
            _ => Ok(Session { params }),
        }
    }

    fn scenario(nodes: Option<u16>) -> Scenario {
        register::usual_scenario(Self::NAME, nodes, 2)
    }

    fn examples() -> Vec<(&'static str, Scenario)> {
        let with = |names: &[&str]| {
            let mut scenario = Self::scenario(None);
            for name in names {
                scenario.params.insert((*name).to_owned(), true.into());
            }
            scenario
        };
        let all = ["read_your_writes", "monotonic_reads", "writes_follow_reads", "monotonic_writes"];
        vec![
            ("Clients stay with their server", with(&["stick"])),
            ("All four guarantees, at any server", with(&all)),
            ("Read your writes, and nothing else", with(&all[..1])),
        ]
    }

    fn boot(&self, ctx: &mut Ctx<'_, Session>) -> State {
        if !ctx.me().is_client() {
            ctx.set_timer(Timer::Exchange, Ns(self.params.exchange.0 / 2), self.params.exchange);
            return State::Server;
        }
        State::Client(Box::new(Client::boot(ctx)))
    }

    fn on(&self, state: &mut State, event: Event<'_, Session>, ctx: &mut Ctx<'_, Session>) {
        match (state, event) {
            (State::Client(client), event) => client.on(&self.params, event, ctx),
            (State::Server, Event::Message { from, msg }) => match msg {
                Msg::Ask(which, op, needs) => database::serve(from, *which, (op, needs), ctx),
                Msg::All(theirs) => database::merge(theirs, ctx),
                Msg::Done(..) | Msg::Behind(_) => {}
            },
            (State::Server, Event::Timer(_)) => {
                ctx.set_timer(Timer::Exchange, Ns(self.params.exchange.0 / 2), self.params.exchange);
                database::gossip(ctx);
            }
            (State::Server, Event::Op { .. }) => {}
        }
    }

    fn status(&self, state: &State, _: &Database) -> Status {
        let role = if matches!(state, State::Server) { "server" } else { "client" };
        Status { role, weight: Weight::Thin, epoch: None }
    }

    fn view(&self, state: &State, database: &Database) -> View {
        match state {
            State::Server => database.view(),
            State::Client(client) => client.view(),
        }
    }

    fn pictures(&self, state: Option<&State>, database: &Database) -> Vec<Picture> {
        match state {
            Some(State::Client(client)) => {
                vec![
                    Picture::set("has written", database::dots(&client.written)),
                    Picture::set("has read", database::dots(&client.read)),
                ]
            }
            Some(State::Server) | None => vec![database.picture()],
        }
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence) = match msg {
            Msg::Ask(_, op, needs) => {
                let mut view = register::describe_ask(op);
                if !needs.is_empty() {
                    view.sentence += &format!(" You must have {}.", in_words(needs));
                }
                return view;
            }
            Msg::Done(_, ret, ..) => return register::describe_answer(ret),
            Msg::Behind(_) => {
                ("behind", "behind".to_owned(), "I lack writes that your session needs.".to_owned())
            }
            Msg::All(all) => ("all", "all".to_owned(), format!("I have {}.", in_words(&all.has))),
        };
        MsgView { kind, label, sentence, epoch: None, routine: matches!(msg, Msg::All(_)) }
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Patience => register::DESCRIBE_PATIENCE,
            Timer::Again => "ask the servers again",
            Timer::Exchange => "exchange with another server",
        }
        .to_owned()
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Session>>> {
        monitors::all()
    }

    fn promises(&self) -> Promises {
        let Params { read_your_writes, monotonic_reads, writes_follow_reads, monotonic_writes, .. } =
            self.params;
        let has_all = read_your_writes && monotonic_reads && writes_follow_reads && monotonic_writes;
        let under = has_all.then_some(Hazards::ASYNCHRONOUS.without(&[Hazard::ClientRestart]));
        Promises::invariants(under)
            .model("mr+mw+ryw+wfr", under)
            .service(Hazards::ASYNCHRONOUS)
            .option(&[
                "read_your_writes=true monotonic_reads=true writes_follow_reads=true monotonic_writes=true",
            ])
            .workload(hunted::REGISTERS)
    }
}
