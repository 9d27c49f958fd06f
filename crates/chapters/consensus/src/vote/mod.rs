//! One vote: acceptors vote for the first proposal that they receive, and a value with a quorum of votes is chosen.
//!
//! This is safe, but does not solve consensus: a split vote never chooses a value, and one failed acceptor can make the
//! chosen value impossible to learn. Lamport dismisses it for that reason (*Paxos Made Simple*, §2.2); Fischer, Lynch
//! and Paterson (1985) call the gap a window of vulnerability.
//!
//! It is also the first round of protocols that learn in two message delays (Lamport, *Fast Paxos*, 2006), and shows
//! how many acceptors N those need (Lamport, *Lower Bounds for Asynchronous Consensus*, 2003 and 2006):
//!
//! - N > 2F + M to learn a value although F acceptors are silent and M lie;
//! - N > 2E + F to learn it in two delays although E are silent.
//!
//! Servers are the acceptors. Clients are proposers and learners: each proposes to all acceptors, and receives their
//! votes.

mod acceptor;
mod client;
mod explored;
mod model;
mod monitors;

use std::fmt;
use std::str::FromStr;

use lightcone_building_blocks::words::JoinOr;
use lightcone_building_blocks::{params, variants};
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::call::{self, CallStatus};
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Status, View, Weight, Words};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

#[derive(Clone, Debug)]
pub struct Vote {
    params: Params,
    nodes: Nodes,
}

params! {
    pub struct Params {
        pub variant: Variant = Variant::FirstHeard
            => "what acceptors vote for: first-heard, or foregone (water, whatever was proposed)",
        pub quorum: u16 = 0 => "how many votes choose a value; 0: a majority",
        /// M in Lamport's bound N > 2F + M.
        pub liars: u16 = 0 => "how many acceptors (the last ones) vote for every proposal",
        pub learners: u16 = 0 => "how many clients (the first ones) hear the votes; 0: all",
        pub recovery: bool = false
            => "whether a client may be asked to recover a value that may have been chosen",
        /// F in Lamport's bound N > 2F + M.
        pub silent: u16 = 0 => "how many silent acceptors a recovery does not wait for",
    }
}

variants! {
    pub enum Variant {
        FirstHeard,
        /// Always vote for water, whatever was proposed.
        Foregone => "vote only for a proposed value",
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Value {
    Tea,
    Coffee,
    Milk,
    Water,
}

impl Value {
    pub const ALL: [Value; 4] = [Value::Tea, Value::Coffee, Value::Milk, Value::Water];

    pub const fn name(self) -> &'static str {
        match self {
            Value::Tea => "tea",
            Value::Coffee => "coffee",
            Value::Milk => "milk",
            Value::Water => "water",
        }
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Propose(Value),
    /// Closes the vote, and learns the value that may have been chosen.
    Recover,
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Propose(value) => write!(f, "propose {value}"),
            Op::Recover => f.write_str("recover"),
        }
    }
}

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Op, String> {
        let text = text.trim();
        let proposed = text.strip_prefix("propose ").map(str::trim);
        let known = Value::ALL.into_iter().find(|value| proposed == Some(value.name()));
        match known {
            Some(value) => Ok(Op::Propose(value)),
            None if text == "recover" => Ok(Op::Recover),
            None => Err("write `propose` and tea, coffee, milk or water; or `recover`".to_owned()),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// From a proposer to an acceptor.
    Propose(Value),
    /// From an acceptor to a learner.
    Vote(Value),
    /// From a recovering node to an acceptor: stop voting and report your vote.
    Ask,
    /// The reply to `Ask`: the acceptor's vote, if it has voted.
    Report(Option<Value>),
}

/// An acceptor's durable state. Clients have none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// At most one value, unless the acceptor is Byzantine.
    pub votes: Vec<Value>,
    /// Whether a recovery has stopped this acceptor from voting.
    pub is_closed: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// An acceptor keeps all its state on disk.
    Acceptor,
    /// A client: proposer and learner.
    Client(Client),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Client {
    asked: Option<OpId>,
    proposed: Option<Value>,
    /// The votes received, sorted by acceptor.
    votes: Vec<(NodeId, Value)>,
    /// The acceptors' reports during a recovery, and `None` otherwise.
    reports: Option<Map<NodeId, Option<Value>>>,
    pub learned: Option<Value>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    /// The chosen value, which may differ from the proposed one.
    Chosen(Value),
    /// The recovery found no votes.
    Nothing,
    /// `Params::recovery` is off.
    Refused,
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ret::Chosen(value) => write!(f, "chosen {value}"),
            Ret::Nothing => f.write_str("nothing was voted for"),
            Ret::Refused => f.write_str("here nobody may recover"),
        }
    }
}

impl Vote {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(1), ..Scenario::new(Self::NAME, nodes.unwrap_or(3)) };
        scenario.workload.clients = 2;
        for (at, client, value) in [(100, 0, Value::Tea), (105, 1, Value::Coffee)] {
            let op = Op::Propose(value).to_string();
            scenario.push(Ns::ms(at), Action::Op { client: NodeId::client(client), op, node: None });
        }
        scenario
    }

    pub(crate) fn quorum(&self) -> usize {
        usize::from(if self.params.quorum == 0 { self.nodes.servers / 2 + 1 } else { self.params.quorum })
    }
}

impl Protocol for Vote {
    type Params = Params;
    type State = State;
    type Stable = Stable;
    type Msg = Msg;
    type Timer = ();
    type Op = Op;
    type Ret = Ret;
    const NAME: &'static str = "vote";
    const TITLE: &'static str = "One vote";
    const SUMMARY: &'static str =
        "Tries to choose one value with a single vote, and shows why that fails: a split vote chooses none";
    const INFO: Info = Info {
        chapter: "Consensus",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        opens_with: &["tidy"],
        ops: &["propose tea", "propose coffee", "propose milk"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Vote, String> {
        let servers = nodes.servers;
        for (name, number) in [("quorum", params.quorum), ("liars", params.liars)] {
            if number > servers {
                return Err(format!("{name} is {number}, and there are {servers} acceptors"));
            }
        }
        if params.silent > 0 && params.silent >= servers {
            return Err(format!("silent is {}: somebody of {servers} must speak", params.silent));
        }
        Ok(Vote { params, nodes })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Vote>) -> State {
        let me = ctx.me();
        if ctx.me().is_client() {
            return State::Client(Client::default());
        }
        for value in ctx.stable().votes.clone() {
            ctx.note(|| format!("{me} finds its vote for {value} on its disk, and announces it again."));
            self.send_vote(value, ctx);
        }
        State::Acceptor
    }

    fn on(&self, state: &mut State, event: Event<'_, Vote>, ctx: &mut Ctx<'_, Vote>) {
        match (state, event) {
            (State::Acceptor, Event::Message { msg: Msg::Propose(value), .. }) => {
                self.on_propose(*value, ctx);
            }
            (State::Acceptor, Event::Message { from, msg: Msg::Ask }) => self.on_ask(from, ctx),
            (State::Client(client), Event::Message { from, msg: Msg::Vote(value) }) => {
                self.on_vote(client, from, *value, ctx);
            }
            (State::Client(client), Event::Message { from, msg: Msg::Report(vote) }) => {
                self.on_report(client, from, *vote, ctx);
            }
            (State::Client(client), Event::Op { id, op, .. }) => self.on_op(client, id, op, ctx),
            _ => {}
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Vote>>> {
        monitors::all()
    }

    fn checks(&self, invariant: &str) -> bool {
        // Recovery mends a split vote, and a foregone vote cannot split.
        invariant != monitors::DECIDABLE
            || !self.params.recovery && self.params.variant == Variant::FirstHeard
    }

    fn promises(&self) -> Promises {
        Promises::default().invariant(monitors::DECIDABLE, None).sizes(&[3, 4, 5])
    }
}

impl Words for Vote {
    fn epoch_name(&self, epoch: u64) -> String {
        let value = Value::ALL.into_iter().find(|value| *value as u64 + 1 == epoch);
        value.map_or_else(String::new, |value| value.to_string())
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence, value) = match *msg {
            Msg::Propose(value) => {
                ("propose", format!("{value}?"), format!("I propose {value}."), Some(value))
            }
            Msg::Vote(value) => ("vote", value.to_string(), format!("I voted for {value}."), Some(value)),
            Msg::Ask => (
                "ask",
                "how did you vote?".to_owned(),
                "Vote no more, and tell me how you voted.".to_owned(),
                None,
            ),
            Msg::Report(Some(value)) => (
                "report",
                format!("voted {value}"),
                format!("I voted for {value}, and vote no more."),
                Some(value),
            ),
            Msg::Report(None) => {
                ("report", "did not vote".to_owned(), "I have not voted, and shall not.".to_owned(), None)
            }
        };
        MsgView { kind, label, sentence, epoch: value.map(|value| value as u64 + 1), routine: false }
    }
}

impl Pictures for Vote {
    fn status(&self, state: &State, stable: &Stable) -> Status {
        let epoch = |value: Value| value as u64 + 1;
        match state {
            State::Acceptor => {
                let vote = stable.votes.last().copied();
                Status {
                    role: if vote.is_some() { "voted" } else { "acceptor" },
                    weight: Weight::Thin,
                    epoch: vote.map(epoch),
                }
            }
            State::Client(client) => match client.learned {
                Some(value) => Status { role: "learned", weight: Weight::Thick, epoch: Some(epoch(value)) },
                None => Status { role: "learner", weight: Weight::Dashed, epoch: None },
            },
        }
    }

    fn view(&self, state: &State, stable: &Stable) -> View {
        match state {
            State::Acceptor => {
                let voted = stable.votes.iter().join_or(", ", "none");
                let view = View::default().durable("voted", voted);
                if stable.is_closed { view.durable("votes", "no more") } else { view }
            }
            State::Client(client) => {
                let votes =
                    client.votes.iter().map(|(from, value)| format!("{from} {value}")).join_or(", ", "none");
                let learned = client.learned.map_or("nothing", Value::name);
                View::default().field("votes", votes).field("learned", learned)
            }
        }
    }

    fn pictures(&self, state: Option<&State>, stable: &Stable) -> Vec<Picture> {
        let Some(State::Client(client)) = state else {
            return Vec::from_iter(
                (!stable.votes.is_empty()).then(|| Picture::set("votes", stable.votes.iter().map(Item::new))),
            );
        };
        let votes = client
            .votes
            .iter()
            .map(|(from, value)| Item::new(value).version(from).standing(Standing::Tentative));
        let mut pictures = Vec::from_iter((!client.votes.is_empty()).then(|| Picture::set("votes", votes)));
        pictures.extend(
            client
                .learned
                .map(|value| Picture::value("learned", Item::new(value)).of_epoch(value as u64 + 1)),
        );
        pictures
    }
}

impl Measures for Vote {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(match ret {
            Ret::Chosen(value) => call::Answer::value(value),
            Ret::Nothing => call::Answer::value(ret),
            Ret::Refused => CallStatus::Refused.into(),
        })
    }
}
