//! Transactions that stay available during partitions (Bailis, Davidson, Fekete, Ghodsi, Hellerstein and Stoica,
//! *Highly Available Transactions: Virtues and Limitations*, VLDB 2014).
//!
//! Every server has all items, answers locally, and replicates asynchronously. The write with the later timestamp wins.
//! A client that can reach any server thus makes progress. The paper asks which guarantees are still possible (§5).
//! Each [`Guarantee`] takes one small rule:
//!
//! - **read uncommitted**: a transaction's writes share one timestamp, so all servers order transactions alike;
//! - **read committed**: a client buffers its writes until it commits;
//! - **monotonic atomic view**: a server reveals a transaction only once it has all its writes;
//! - **item and predicate cut isolation**: a client caches its reads for the rest of the transaction;
//! - **writes follow reads, monotonic writes**: a write lists its client's earlier reads or writes, and a server
//!   reveals it only after those;
//! - **monotonic reads**: a server reveals a write only once all servers have it.
//!
//! The paper's guarantees that need sticky clients are in [`session`](crate::session) and [`causal`](crate::causal).
//! Those that are unavailable during partitions are in `lightcone_transactions` and [`abd`](crate::abd).
//!
//! [`client`] runs transactions, and [`replica`] stores writes and decides when they become visible.

use std::fmt;

use ecow::EcoString;
use lightcone_building_blocks::txn::items::{Items, Key};
use lightcone_building_blocks::txn::whole::{Op, Ret};
use lightcone_building_blocks::words::JoinOr;
use lightcone_building_blocks::{hunted, params};
use lightcone_sim::ids::{MsgId, OpId};
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Status, View, Weight, Words, call};
use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};
use serde::{Deserialize, Serialize};

use client::Client;
use replica::Replica;

pub mod client;
pub mod replica;

#[derive(Debug)]
pub struct Hat {
    params: Params,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Guarantee {
    ReadUncommitted,
    ReadCommitted,
    #[default]
    MonotonicAtomicView,
    ItemCutIsolation,
    PredicateCutIsolation,
    WritesFollowReads,
    MonotonicWrites,
    MonotonicReads,
}

params! {
    pub struct Params {
        pub guarantee: Guarantee = Guarantee::default()
            => "read-uncommitted, read-committed, monotonic-atomic-view, item-cut-isolation, \
                predicate-cut-isolation, writes-follow-reads, monotonic-writes or monotonic-reads",
        pub resend: Ns = Ns::ms(200)
            => "how long a server waits before it resends to those that missed a write, in ns of local time",
    }
}

/// A transaction's timestamp: unique, and later than any that its client has seen.
pub type Stamp = (u64, OpId);

/// Identifies a write by its transaction's timestamp and its step number.
pub type Version = (Stamp, u16);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Write {
    pub version: Version,
    pub key: Key,
    pub value: EcoString,
    /// The keys that the transaction sent in the same batch, including this one.
    pub beside: Vec<Key>,
    /// Dependencies: these versions, or later ones of the same keys, must be visible first.
    pub after: Map<Key, Version>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A client's read: the call ID, the request number, the items to read, and the versions of those items that the
    /// client has already seen.
    Read(OpId, u16, Items, Map<Key, Version>),
    /// The reply to `Read`.
    Found(OpId, u16, Vec<Write>),
    Install(Write),
    /// Acknowledges `Install`.
    Installed(Version),
    /// A server replicates a write to a peer.
    Tell(Write),
    /// Acknowledges `Tell`.
    Heard(Version),
    /// Announces that all servers have this write.
    Everywhere(Version),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Ends a transaction's `wait` step.
    Think,
    Patience,
    /// A server retransmits unacknowledged writes.
    Resend,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Server,
    Client(Box<Client>),
}

impl Protocol for Hat {
    type Params = Params;
    type State = State;
    type Stable = Replica;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    const NAME: &'static str = "hat";
    const TITLE: &'static str = "Highly available transactions";
    const SUMMARY: &'static str =
        "Lets any server answer transactions, even in a partition, at the price of weaker guarantees";
    const INFO: Info = Info {
        chapter: "Availability and consistency",
        scenario: Some(Self::scenario),
        examples: Self::examples,
        opens_with: &["tidy"],
        ops: &["txn r x, r y", "txn w x 1, w y 1", "get x", "put x 1"],
        buttons: &["write x={n}, write y={n}", "read x, read y"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Hat, String> {
        match params.resend {
            _ if nodes.servers == 0 => Err("somebody must keep the items: there is no server".to_owned()),
            resend if resend < Ns::ms(1) || resend > Ns::s(3_600) => {
                Err("`resend` must be from 1 ms to an hour".to_owned())
            }
            _ => Ok(Hat { params }),
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, Hat>) -> State {
        if ctx.me().is_client() {
            return State::Client(Box::new(Client::new(ctx)));
        }
        replica::boot(&self.params, ctx);
        State::Server
    }

    fn on(&self, state: &mut State, event: Event<'_, Hat>, ctx: &mut Ctx<'_, Hat>) {
        match state {
            State::Client(client) => client.on(&self.params, event, ctx),
            State::Server => replica::on(&self.params, event, ctx),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Hat>>> {
        vec![Box::new(AtomicView::default())]
    }

    fn promises(&self) -> Promises {
        const WRITES: &[&str] =
            &["txn w x {n}{c}, w y {n}{c}", "txn r x, r y", "txn r y, r x", "txn r x, w y {n}{c}"];
        let (model, ops) = match self.params.guarantee {
            Guarantee::ReadCommitted => ("read-committed", WRITES),
            Guarantee::MonotonicAtomicView => ("monotonic-atomic-view", WRITES),
            Guarantee::MonotonicReads => ("monotonic-reads", hunted::REGISTERS),
            Guarantee::MonotonicWrites => ("monotonic-writes", hunted::REGISTERS),
            Guarantee::WritesFollowReads => ("writes-follow-reads", hunted::REGISTERS),
            _ => ("read-uncommitted", WRITES),
        };
        let under = Hazards::ASYNCHRONOUS.without(&[Hazard::ClientRestart]);
        let is_atomic = self.params.guarantee == Guarantee::MonotonicAtomicView;
        Promises::invariants(is_atomic.then_some(under))
            .model(model, under)
            .service(under)
            .option(&[
                "guarantee=read-committed",
                "guarantee=monotonic-reads",
                "guarantee=monotonic-writes",
                "guarantee=writes-follow-reads",
            ])
            .workload(ops)
    }
}

impl Hat {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(4), ..Scenario::new(Self::NAME, nodes.unwrap_or(3)) };
        scenario.workload.clients = 3;
        scenario.workload.every = Ns::ms(200);
        let ops = ["txn w x {n}{c}, w y {n}{c}", "txn r x, r y"];
        scenario.workload.ops = ops.map(|op| WeightedOp { op: op.to_owned(), weight: 1 }).to_vec();
        scenario
    }

    pub(crate) fn examples() -> Vec<(&'static str, Scenario)> {
        let cut = |guarantee: &str| {
            let mut cut = Self::scenario(None);
            cut.params.insert("guarantee".to_owned(), guarantee.into());
            let [a, b, c] = [0, 1, 2].map(NodeId::server);
            let [c1, c2, c3] = [0, 1, 2].map(NodeId::client);
            let groups = vec![vec![a, c1], vec![b, c2], vec![c, c3]];
            cut.push(Ns::s(1), Action::Partition { groups, until: Some(Ns::ms(2_500)), one_way: false });
            cut
        };
        vec![
            ("Every server alone, and every client is answered", cut("monotonic-atomic-view")),
            ("Half a transaction is seen", half()),
        ]
    }
}

impl Words for Hat {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence) = match msg {
            Msg::Read(_, _, items, _) => ("read", format!("{items}?"), format!("What is {items}?")),
            Msg::Found(_, _, found) => {
                let text = found.iter().join_or(" ", "nil");
                ("found", text.clone(), format!("I have {text}."))
            }
            Msg::Install(write) => ("install", write.to_string(), format!("Please keep {write}.")),
            Msg::Installed(_) => ("installed", "ok".to_owned(), "I have it.".to_owned()),
            Msg::Tell(write) => ("tell", write.to_string(), format!("I have {write}.")),
            Msg::Heard(_) => ("heard", "heard".to_owned(), "I have it, too.".to_owned()),
            Msg::Everywhere(_) => {
                ("everywhere", "everywhere".to_owned(), "All servers have that write.".to_owned())
            }
        };
        MsgView {
            kind,
            label,
            sentence,
            epoch: None,
            routine: matches!(msg, Msg::Heard(_) | Msg::Everywhere(_)),
        }
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Think => "it has thought",
            Timer::Patience => lightcone_building_blocks::register::DESCRIBE_PATIENCE,
            Timer::Resend => "tell it again",
        }
        .to_owned()
    }
}

impl Pictures for Hat {
    fn status(&self, state: &State, _: &Replica) -> Status {
        let role = if let State::Client(_) = state { "client" } else { "server" };
        Status { role, weight: Weight::Thin, epoch: None }
    }

    fn view(&self, state: &State, replica: &Replica) -> View {
        match state {
            State::Client(client) => client.view(),
            State::Server => replica.view(),
        }
    }

    fn pictures(&self, state: Option<&State>, replica: &Replica) -> Vec<Picture> {
        if matches!(state, Some(State::Client(_))) {
            return Vec::new();
        }
        vec![replica.picture()]
    }
}

impl Measures for Hat {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}

impl fmt::Display for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.key, self.value)
    }
}

/// B receives one of a transaction's two writes, and the other is lost until it is resent.
fn half() -> Scenario {
    let mut half = Scenario { until: Ns::s(1), ..Hat::scenario(None) };
    half.params.insert("guarantee".to_owned(), "read-committed".into());
    half.network.latency = Latency::Constant(Ns::ms(10));
    half.workload.ops.clear();
    let ask = |client, node, op: &str| Action::Op { client, node: Some(node), op: op.to_owned() };
    half.push(Ns::ms(200), ask(NodeId::client(0), NodeId::server(0), "txn w x 1, w y 1"));
    half.push(Ns::ms(215), Action::Drop { message: MsgId::new(NodeId::server(0), 4) });
    half.push(Ns::ms(300), ask(NodeId::client(1), NodeId::server(1), "txn r x, r y"));
    half
}

/// *Atomic view* (§5.1.2): a reader that has seen one write of a transaction does not then miss its other writes.
#[derive(Clone, Debug, Default)]
struct AtomicView {
    /// The last report about each client, to avoid duplicates.
    said: Map<NodeId, (String, String)>,
}

impl Monitor<Hat> for AtomicView {
    fn name(&self) -> &'static str {
        "atomic view"
    }

    fn observe(&mut self, seen: Seen<'_, Hat>, report: &mut Report<'_>) {
        let Some(State::Client(client)) = seen.state else { return };
        let Some(now) = client.fractured() else { return };
        if self.said.get(&seen.event.node) != Some(&now) {
            let (shown, missed) = &now;
            let text = format!(
                "{} has read {shown}, and then {missed}: of one transaction it has seen only a part.",
                seen.event.node
            );
            report.violated(text, []);
            self.said.insert(seen.event.node, now);
        }
    }
}
