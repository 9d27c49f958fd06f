//! RAMP transactions: a reader sees all of another transaction's writes or none, without blocking (Bailis, Fekete,
//! Ghodsi, Hellerstein and Stoica, *Scalable Atomic Visibility with RAMP Transactions*, SIGMOD 2014).
//!
//! Each item is on one server. Servers do not talk to each other and take no locks.
//!
//! - **Writing** takes two rounds (Algorithm 1, `PUT_ALL`). First all versions are *prepared*: stored, but not yet
//!   visible. Then they are *committed* on each server.
//! - **Reading** (`GET_ALL`) may see only some of these commits. The reader then fetches the missing versions in a
//!   second round. They exist, because all were prepared before any was committed.
//!
//! There are two algorithms:
//!
//! - `fast` (§4.1): a version lists the other keys of its transaction. A read needs a second round only if it missed a
//!   version.
//! - `small` (§4.2): a version has only a timestamp. A read always takes two rounds.
//!
//! This is *read atomic* isolation. It does not prevent lost updates (§3.3).
//!
//! Not implemented: RAMP-Hybrid's Bloom filters (§4.3), garbage collection of old versions, and the termination
//! protocol for failed clients. A failed client's writes can stay invisible, but are never seen in part.
//!
//! - [`client`]: `GET_ALL` and `PUT_ALL`;
//! - [`server`]: `PREPARE`, `COMMIT` and `GET`;
//! - [`explored`]: read atomicity, and a small configuration for exhaustive search.

pub mod client;
mod describe;
pub mod explored;
pub mod server;

use std::fmt;
use std::str::FromStr;

use ecow::EcoString;
use lightcone_building_blocks::txn::items::{Items, Key};
use lightcone_building_blocks::txn::whole::{self as language, Ret, Step};
use lightcone_building_blocks::{params, variants};
use lightcone_sim::ids::{MsgId, OpId};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Status, View, Words, call};
use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};
use serde::{Deserialize, Serialize};

use self::client::Client;
use self::server::Disk;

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

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Algorithm {
    /// RAMP-Fast: a version names the other items of its transaction.
    #[default]
    Fast,
    /// RAMP-Small: a version has only a timestamp. A reader's second round sends all timestamps from its first.
    Small,
}

variants! {
    pub enum Variant {
        Correct,
        /// A reader skips the second round.
        OneRound => "fetch missing versions in a second round",
        /// A server makes a version visible on prepare, without waiting for the commit.
        CommitAtOnce => "hide a version until it is committed",
        /// A client mistakes a late reply from an earlier transaction for the reply to its pending request with the
        /// same number.
        LateAnswerCounts => "ignore replies to earlier transactions",
    }
}

/// A transaction's timestamp: unique, and later than any that its client has seen.
pub type Stamp = (u64, OpId);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Version {
    pub stamp: Stamp,
    pub value: EcoString,
    /// The other keys that the transaction wrote. Empty in RAMP-Small.
    pub beside: Vec<Key>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum VersionQuery {
    /// The latest committed version.
    Latest,
    /// Only the timestamp of the latest committed version.
    Stamp,
    /// The version with this timestamp, committed or not.
    Exactly(Stamp),
    /// The latest version with one of these timestamps, committed or not.
    OneOf(Vec<Stamp>),
}

/// Identifies a request by its call and its sequence number within the call.
pub type Request = (OpId, u16);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Ask(Request, Key, ItemRequest),
    Answer(Request, Answer),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ItemRequest {
    /// Stores a version without making it visible.
    Prepare(Version),
    /// Makes the prepared version with this timestamp visible.
    Commit(Stamp),
    Get(VersionQuery),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// Acknowledges `Prepare` or `Commit`.
    Done,
    /// The requested version, if the server has one.
    Found(Option<Version>),
    /// The timestamp of the latest committed version, if any.
    Stamped(Option<Stamp>),
}

/// A transaction: all its reads, followed by all its writes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Op {
    pub reads: Vec<Key>,
    pub writes: Vec<(Key, EcoString)>,
    /// The original operation, kept for display.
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
    /// Whether the operation was written as `get x` or `put x 1` instead of `txn …`.
    pub(crate) fn is_single(&self) -> bool {
        self.text.is_single
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text.fmt(f)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Server,
    Client(Box<Client>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Resend,
}

/// Returns the server that stores `key`.
pub fn home(key: &Key, servers: usize) -> NodeId {
    let index = key.to_string().bytes().map(usize::from).sum::<usize>();
    NodeId::server((index % servers.max(1)) as u16)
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
    const SUMMARY: &'static str =
        "Readers see all writes of a transaction or none, and nobody waits for another";
    const INFO: Info = Info {
        chapter: "Avoiding consensus",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: Self::examples,
        opens_with: &["tidy"],
        ops: &["txn w x 1, w y 1", "txn r x, r y", "txn r x, w x 2"],
        buttons: &["write x={n}, write y={n}", "read x, read y"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Ramp, String> {
        match params.resend {
            _ if nodes.servers == 0 => Err("somebody must keep the items: there is no server".to_owned()),
            resend if resend < Ns::ms(1) || resend > Ns::s(3_600) => {
                Err("`resend` must be from 1 ms to an hour".to_owned())
            }
            _ => Ok(Ramp { params }),
        }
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

    fn monitors(&self) -> Vec<Box<dyn Monitor<Ramp>>> {
        lightcone_sim::exploration::explored::monitors()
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

impl Ramp {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(4), ..Scenario::new(Self::NAME, nodes.unwrap_or(2)) };
        scenario.workload.clients = 3;
        scenario.workload.every = Ns::ms(200);
        let ops = ["txn w x {n}{c}, w y {n}{c}", "txn r x, r y"];
        scenario.workload.ops = ops.map(|op| WeightedOp { op: op.to_owned(), weight: 1 }).to_vec();
        scenario
    }

    pub(crate) fn examples() -> Vec<(&'static str, Scenario)> {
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
}

impl Words for Ramp {
    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, _: &Timer) -> String {
        "no answer yet".to_owned()
    }
}

impl Pictures for Ramp {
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
}

impl Measures for Ramp {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}

/// The commit of y at B is delayed, and c2 reads x and y in the meantime.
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
