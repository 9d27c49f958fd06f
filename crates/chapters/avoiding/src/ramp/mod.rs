//! RAMP transactions: a transaction that reads several items sees all of another transaction's writes, or none of them, and
//! nobody waits for anybody (Bailis, Fekete, Ghodsi, Hellerstein and Stoica, *Scalable Atomic Visibility with RAMP
//! Transactions*, SIGMOD 2014).
//!
//! Each item is on one server. Servers do not talk to each other, and they never lock anything.
//!
//! - **Writing** takes two rounds (Algorithm 1, `PUT_ALL`). First all versions are *prepared*: they are on their servers, but no
//!   reader sees them yet. Then they are *committed*, one server after another.
//! - **Reading** (`GET_ALL`) may come between two commits. The reader notices, and fetches what it misses in a second round. That
//!   is there, since all was prepared before anything was committed.
//!
//! Two algorithms differ in how a reader notices:
//!
//! | `algorithm` | a version names | a read takes |
//! |---|---|---|
//! | `fast` (§4.1) | the other items of its transaction | one round, or two if something was missed |
//! | `small` (§4.2) | only its time stamp | always two rounds |
//!
//! This is *read atomic* isolation. It does not prevent lost updates: two transactions can read the same value and both replace
//! it (§3.3).
//!
//! Left out are the Bloom filters of RAMP-Hybrid (§4.3), the removal of old versions, and the protocol that ends a transaction
//! whose client has stopped for ever. Until then its writes can stay invisible, but nobody sees a part of them.
//!
//! - [`client`]: `GET_ALL` and `PUT_ALL`;
//! - [`server`]: `PREPARE`, `COMMIT` and `GET`;
//! - [`explored`]: atomic reads, and a small system in which all schedules are searched.

pub mod client;
mod describe;
pub mod explored;
pub mod server;

use std::fmt;
use std::str::FromStr;

use ecow::EcoString;
use lightcone_kit::txn::items::{Items, Key};
use lightcone_kit::txn::whole as language;
use lightcone_kit::txn::whole::{Ret, Step};
use lightcone_kit::{params, variants};
use lightcone_sim::ids::{MsgId, NodeId, Nodes, OpId};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::pictures::Picture;
use lightcone_sim::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Ctx, Event, MsgView, Protocol, Status, View};
use lightcone_sim::scenario::{Action, Latency, Scenario, WeightedOp};
use lightcone_sim::time::Ns;
use serde::{Deserialize, Serialize};

use self::client::Client;
use self::server::Disk;

#[doc(hidden)]
pub use crate::compat::ramp::*;

/// The protocol.
#[derive(Clone, Debug)]
pub struct Ramp {
    params: Params,
}

params! {
    pub struct Params {
        pub algorithm: Algorithm = Algorithm::Fast
            => "fast (a version names the other items of its transaction) or small (only a time stamp)",
        pub resend: Ns = Ns::ms(200) => "how long a client waits before it asks again, in ns of local time",
        pub variant: Variant = Variant::Correct
            => "the rule that is left out: correct (none), one-round, commit-at-once, late-answer-counts",
    }
}

/// How readers notice what they miss.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Algorithm {
    /// RAMP-Fast: a version names the other items of its transaction.
    #[default]
    Fast,
    /// RAMP-Small: a version has a time stamp, and readers ask for all stamps that they have seen.
    Small,
}

variants! {
    /// The protocol, or the protocol without one of its rules.
    pub enum Variant {
        /// As in the paper.
        Correct,
        /// A reader takes what it finds, without a second round.
        OneRound,
        /// A server shows a version as soon as it has it, without a second round of the writer.
        CommitAtOnce,
        /// A late answer to an earlier transaction closes the open request that has the same number.
        LateAnswerCounts,
    }
}

/// A transaction's time stamp: later than what its client has seen, and no other transaction's.
pub type Stamp = (u64, OpId);

/// A version of an item.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Version {
    /// Its transaction.
    pub stamp: Stamp,
    /// Its value.
    pub value: EcoString,
    /// The other items of its transaction. RAMP-Small does without.
    pub beside: Vec<Key>,
}

/// Which version of an item a reader wants.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum VersionQuery {
    /// The latest that is committed.
    Latest,
    /// Only the stamp of that one.
    Stamp,
    /// This one, committed or not.
    Exactly(Stamp),
    /// The latest with one of these stamps, committed or not.
    OneOf(Vec<Stamp>),
}

/// A client's request: its call, and which request of that call.
pub type Request = (OpId, u16);

/// Protocol messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A client wants something done with an item.
    Ask(Request, Key, ItemRequest),
    /// The server's answer.
    Answer(Request, Answer),
}

/// What a client wants done with an item.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ItemRequest {
    /// Keep this, and do not show it yet.
    Prepare(Version),
    /// Show it.
    Commit(Stamp),
    /// What do you have?
    Get(VersionQuery),
}

/// What a server answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// It is prepared, or committed.
    Done,
    /// This is the version that was wanted.
    Found(Option<Version>),
    /// This is its stamp.
    Stamped(Option<Stamp>),
}

/// What a client is asked for: a transaction that first reads and then writes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Op {
    /// What it reads.
    pub reads: Vec<Key>,
    /// What it writes.
    pub writes: Vec<(Key, EcoString)>,
    /// As it was written.
    text: language::Op,
}

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Op, String> {
        let op: language::Op = text.parse()?;
        let (mut reads, mut writes): (Vec<Key>, Vec<(Key, EcoString)>) = (Vec::new(), Vec::new());
        for step in &op.steps {
            match step {
                Step::Read(Items::One(key)) if writes.is_empty() && !reads.contains(key) => {
                    reads.push(key.clone());
                }
                Step::Write(key, value) if writes.iter().all(|(other, _)| other != key) => {
                    writes.push((key.clone(), value.clone()));
                }
                _ => {
                    return Err(
                        "a transaction reads some items, each once, and then writes some, each once: \
                                `txn r x, r y, w x 2`"
                            .to_owned(),
                    );
                }
            }
        }
        Ok(Op { reads, writes, text: op })
    }
}

impl Op {
    /// Whether it is written as `get x` or `put x 1`.
    pub fn is_single(&self) -> bool {
        self.text.is_single
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text.fmt(f)
    }
}

/// A node's memory. Servers remember nothing that is not on their disks.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// A server.
    Server,
    /// A client.
    Client(Box<Client>),
}

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A client has no answer.
    Resend,
}

/// The server that has an item.
pub fn home(key: &Key, servers: usize) -> NodeId {
    let place = key.to_string().bytes().map(usize::from).sum::<usize>();
    NodeId::server((place % servers.max(1)) as u16)
}

impl Protocol for Ramp {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    const NAME: &'static str = "ramp";
    const TITLE: &'static str = "RAMP: atomic reads";
    const CHAPTER: &'static str = "Avoiding consensus";
    const SUMMARY: &'static str =
        "Readers see all writes of a transaction or none, and nobody waits for another";
    const PARAMS: &'static [(&'static str, &'static str)] = Params::HELP;
    const OPS: &'static [&'static str] = &["txn w x 1, w y 1", "txn r x, r y", "txn r x, w x 2"];

    fn new(params: Params, nodes: Nodes) -> Result<Ramp, String> {
        match params.resend {
            _ if nodes.servers == 0 => Err("somebody must keep the items: there is no server".to_owned()),
            resend if resend < Ns::ms(1) || resend > Ns::s(3_600) => {
                Err("`resend` must be from 1 ms to an hour".to_owned())
            }
            _ => Ok(Ramp { params }),
        }
    }

    fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(4), ..Scenario::new(Self::NAME, nodes.unwrap_or(2)) };
        scenario.workload.clients = 3;
        scenario.workload.every = Ns::ms(200);
        let ops = ["txn w x {n}{c}, w y {n}{c}", "txn r x, r y"];
        scenario.workload.ops = ops.map(|op| WeightedOp { op: op.to_owned(), weight: 1 }).to_vec();
        scenario
    }

    fn examples() -> Vec<(&'static str, Scenario)> {
        let with = |name: &str, value: &str| {
            let mut scenario = between();
            scenario.params.insert(name.to_owned(), value.into());
            scenario
        };
        vec![
            ("A read comes between two commits", between()),
            ("Without a second round, half a transaction is read", with("variant", "one-round")),
        ]
    }

    fn boot(&self, ctx: &mut Ctx<'_, Ramp>) -> State {
        if ctx.me().is_client() { State::Client(Box::default()) } else { State::Server }
    }

    fn on(&self, state: &mut State, event: Event<'_, Ramp>, ctx: &mut Ctx<'_, Ramp>) {
        match (state, event) {
            (State::Client(client), event) => client.on(&self.params, event, ctx),
            (State::Server, Event::Message { from, msg }) => server::on(&self.params, from, msg, ctx),
            (State::Server, _) => {}
        }
    }

    fn status(&self, state: &State, _: &Disk) -> Status {
        describe::status(state)
    }

    fn pictures(&self, state: Option<&State>, disk: &Disk) -> Vec<Picture> {
        if let Some(State::Client(_)) = state { Vec::new() } else { vec![disk.picture()] }
    }

    fn view(&self, state: &State, disk: &Disk) -> View {
        match state {
            State::Client(client) => client.view(),
            State::Server => disk.view(),
        }
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, _: &Timer) -> String {
        "no answer yet".to_owned()
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Ramp>>> {
        lightcone_sim::explored::monitors()
    }

    fn promises(&self) -> Promises {
        Promises::default()
            .model("read-atomic", Hazards::ASYNCHRONOUS)
            .service(Hazards::ASYNCHRONOUS)
            .sizes(&[2, 3])
            .option(&["algorithm=small"])
            .workload(&[
                "txn w x {n}{c}, w y {n}{c}, w z {n}{c}",
                "txn w y {n}{c}, w z {n}{c}",
                "txn r x, r y, r z",
                "txn r x, r y",
            ])
    }
}

/// B hears late that y is committed, and c2 reads before that.
fn between() -> Scenario {
    let mut scenario = Scenario { until: Ns::ms(500), ..Ramp::scenario(None) };
    scenario.workload.ops.clear();
    scenario.workload.clients = 2;
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    let ask = |client, op: &str| Action::Op { client: NodeId::client(client), node: None, op: op.to_owned() };
    let commit = MsgId::new(NodeId::client(0), 4);
    scenario.push(Ns::ms(100), ask(0, "txn w x 1, w y 1"));
    scenario.push(Ns::ms(125), Action::Hold { message: commit });
    scenario.push(Ns::ms(150), ask(1, "txn r x, r y"));
    scenario.push(Ns::ms(250), Action::Deliver { message: commit });
    scenario
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_transaction_reads_first_and_then_writes() {
        for text in ["get x", "put x 1", "txn r x, r y, w x 1", "txn w y 2, w x 1"] {
            assert_eq!(text.parse::<Op>().map(|op| op.to_string()), Ok(text.to_owned()));
        }
        for text in
            ["txn w x 1, r y", "txn r x, r x", "txn w x 1, w x 2", "txn r t*", "txn r x, wait 5ms", "x"]
        {
            assert!(text.parse::<Op>().is_err(), "{text}");
        }
    }
}
