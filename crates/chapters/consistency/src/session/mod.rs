//! Session guarantees (Terry, Demers, Petersen, Spreitzer, Theimer and Welch, *Session Guarantees for Weakly Consistent
//! Replicated Data*, 1994). Servers execute reads and writes locally and replicate asynchronously. Each client keeps
//! its own view consistent as it moves between them.
//!
//! A server tracks the writes that it has in a version vector. A client keeps two such vectors: its session's read set
//! and write set. With each operation, it says which writes the server must have:
//!
//! - read your writes: a read requires the write set;
//! - monotonic reads: a read requires the read set;
//! - writes follow reads: a write requires the read set;
//! - monotonic writes: a write requires the write set.
//!
//! A server that is behind refuses, and the client tries the next. Servers follow the paper's two rules: a logical
//! clock orders each write after all writes that its server had, and a write propagates together with those writes.
//!
//! [`database`] is the server side and [`client`] the session. [`monitors`] checks all four guarantees, whether or not
//! they are enabled.

use lightcone_building_blocks::register::{self, Op, Ret};
use lightcone_building_blocks::{hunted, params};
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::{Legend, Picture};
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Status, View, Weight, Words, call};
use lightcone_sim::{Ctx, Event, Nodes, Ns, Protocol, Scenario};

use client::Client;
use database::{Database, Vector, Wid, in_words};

pub mod client;
pub mod database;
pub mod monitors;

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

/// Identifies a request by its operation and attempt number.
pub type RequestId = (OpId, u32);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A client's request, with the writes that the server must have to serve it.
    Ask(RequestId, Op, Vector),
    /// The reply: the result, the write that was made or read, and the server's vector before the operation.
    Done(RequestId, Ret, Option<Wid>, Vector),
    /// The server lacks some of the required writes.
    Behind(RequestId),
    /// Anti-entropy: the sender's database, without its `settled` set.
    All(Database),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// The client's timeout for a whole operation.
    Patience,
    /// The client retries after all servers were behind.
    Again,
    /// A server starts an anti-entropy round.
    Exchange,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Server,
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
    const SUMMARY: &'static str =
        "Lets a client move between servers that lag, with guarantees such as reading its own writes";
    const INFO: Info = Info {
        chapter: "Availability and consistency",
        scenario: Some(Self::scenario),
        examples: Self::examples,
        opens_with: &["tidy"],
        ops: &["put x 1", "put y 1", "get x", "get y"],
        legend: Legend {
            columns: &[
                ("store", "The server's value of each key, with its version."),
                ("has written", "The client has made these writes in its session."),
                ("has read", "The client's reads in its session depend on these writes."),
            ],
            ..Legend::EMPTY
        },
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Session, String> {
        match params.exchange {
            _ if nodes.servers == 0 => Err("somebody must keep the values: there is no server".to_owned()),
            exchange if exchange < Ns::ms(1) || exchange > Ns::s(3_600) => {
                Err("`exchange` must be from 1 ms to an hour".to_owned())
            }
            _ => Ok(Session { params }),
        }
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
                Msg::All(theirs) => database::merge(from, theirs, ctx),
                Msg::Done(..) | Msg::Behind(_) => {}
            },
            (State::Server, Event::Timer(_)) => {
                ctx.set_timer(Timer::Exchange, Ns(self.params.exchange.0 / 2), self.params.exchange);
                database::gossip(ctx);
            }
            (State::Server, Event::Op { .. }) => {}
        }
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

impl Session {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        register::usual_scenario(Self::NAME, nodes, 2)
    }

    pub(crate) fn examples() -> Vec<(&'static str, Scenario)> {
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
}

impl Words for Session {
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
            Msg::All(all) => ("all", "all writes".to_owned(), format!("I have {}.", in_words(&all.has))),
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
}

impl Pictures for Session {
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
}

impl Measures for Session {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}
