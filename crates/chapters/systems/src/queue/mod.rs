//! A message queue with consumers: delivery guarantees, order, and the move to another queue.
//!
//! Clients are **producers**. The first server is the **queue**; with `queues=2`, the second one is too. The last
//! server is a
//! **database**, and the servers in between are **consumers**. A consumer works on one message at a time, and then
//! applies it to
//! the database. That is the message's **effect**.
//!
//! | parameter | decides |
//! |---|---|
//! | `ack` | when the queue may forget a message: acknowledging before the effect can lose it, and acknowledging afterwards can deliver it twice |
//! | `dedupe` | where the ids of applied messages are kept. Only an id that is stored with the effect stops every duplicate |
//! | `routing` | whether a message goes to any free consumer, or waits its turn in its key's partition |
//! | `resequence` | whether the database holds a message back until its predecessor is applied |
//!
//! A producer numbers its messages for each key, keeps the unconfirmed one on disk, and repeats it until a queue has
//! it. So
//! the way into the queue is exact, and all loss and duplication happens on the way out. That needs the producer's
//! disk: one that loses it counts from 1 again, and a queue takes its messages for repetitions.
//!
//! Left out: replication (see `kafka`), prefetching, dead letters, and moving partitions between consumers.

mod broker;
mod consumer;
mod database;
mod describe;
mod explored;
mod messages;
mod producer;

use lightcone_building_blocks::{params, waits};
use lightcone_sim::exploration::explored::monitors;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::numbers::Gauge;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Status, View, Weight, Words};
use lightcone_sim::scenario::WeightedOp;
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};
use serde::{Deserialize, Serialize};

pub(crate) use self::broker::{Backlog, Broker};
pub use self::consumer::Consumer;
pub use self::database::Database;
pub use self::messages::{Id, Message, Msg, Op, Timer};
pub(crate) use self::producer::{Outbox, Producer};
use crate::captions::role;

/// The capacity of a queue or a consumer's inbox. Further messages are dropped, and left to the sender to retry.
const CAPACITY: usize = 64;

params! {
    pub struct Params {
        pub ack: Ack = Ack::After => "when consumers acknowledge: after (the work), before, never",
        pub dedupe: Dedupe = Dedupe::WithEffect
            => "where the ids of applied messages are kept: with-effect, none, in-memory or after-effect",
        pub routing: Routing = Routing::ByKey => "which consumer gets a message: by-key or any",
        pub resequence: bool = false
            => "whether the database restores each key's order from sequence numbers",
        pub queues: u16 = 1
            => "how many queues there are, 1 or 2; the second has no consumers until `attach B`",
        /// A `send` operation can set a different time for its own message.
        pub work: Ns = Ns::ms(40) => "how long a consumer works on a message, in ns of local time",
        pub work_varies: bool = false => "whether the time of the work is exponentially distributed",
        pub redeliver: Ns = Ns::ms(300)
            => "how long a queue waits for an acknowledgement, in ns of local time",
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Ack {
    /// After the effect: at least once.
    After,
    /// On receipt, before the work.
    Before,
    /// Never. The queue forgets a message when it sends it: at most once.
    Never,
}

/// The place where the ids of applied messages are stored, to detect duplicates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Dedupe {
    /// In the database, in the transaction of the effect.
    WithEffect,
    None,
    /// In the consumer's memory.
    InMemory,
    /// In the database, by a second write.
    AfterEffect,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Routing {
    /// A message goes to the consumer that owns its key's partition, once all earlier messages of that partition are
    /// acknowledged.
    ByKey,
    /// A message goes to the next free consumer.
    Any,
}

#[derive(Clone, Debug)]
pub struct Queue {
    params: Params,
    consumers: u16,
}

/// The state that survives a crash. Each role uses one field; consumers use none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub outbox: Outbox,
    pub backlog: Backlog,
    pub database: Database,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Producer(Producer),
    Broker(Broker),
    Consumer(Consumer),
    Database,
}

impl Queue {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(3), ..Scenario::new(Queue::NAME, nodes.unwrap_or(4)) };
        scenario.workload.every = Ns::ms(200);
        scenario.workload.ops =
            ["send x {n}", "send y {n}"].map(|op| WeightedOp { op: op.to_owned(), weight: 1 }).to_vec();
        scenario
    }

    fn consumer(&self, number: u16) -> NodeId {
        NodeId::server(self.params.queues + number % self.consumers)
    }

    /// Returns the consumer that owns a key's partition. The hash is the sum of the key's bytes, so that users can
    /// predict it.
    fn owner(&self, key: &str) -> NodeId {
        self.consumer(key.bytes().map(u16::from).sum())
    }

    fn database(&self) -> NodeId {
        NodeId::server(self.params.queues + self.consumers)
    }
}

impl Protocol for Queue {
    type Params = Params;
    type State = State;
    type Stable = Stable;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = &'static str;

    const NAME: &'static str = "queue";
    const TITLE: &'static str = "Message queue";
    const SUMMARY: &'static str =
        "Hands work from producers to consumers, which should apply each message once and in order";
    const INFO: Info = Info {
        chapter: crate::CHAPTER,
        scenario: Some(Self::scenario),
        opens_with: &["tidy"],
        ops: &["send x 1", "send y 1", "send x 2 200ms"],
        spoken: &[("send {} {}", "send {}={}"), ("send {} {} {}", "send {}={} ({} of work)")],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Queue, String> {
        if !(1..=2).contains(&params.queues) {
            return Err(format!("queues is {}; it must be 1 or 2", params.queues));
        }
        let least = params.queues + 2;
        if nodes.servers < least {
            return Err(format!("queues, a consumer and a database need at least {least} nodes"));
        }
        waits::check(&[("redeliver", params.redeliver)])?;
        if params.work != Ns::ZERO {
            waits::check(&[("work", params.work)])?;
        }
        Ok(Queue { consumers: nodes.servers - params.queues - 1, params })
    }

    fn disk(&self, node: NodeId) -> Stable {
        let mut disk = Stable::default();
        disk.backlog.is_detached = self.params.queues == 2 && node == NodeId::server(1);
        disk
    }

    fn boot(&self, ctx: &mut Ctx<'_, Queue>) -> State {
        match ctx.me() {
            me if me.is_client() => State::Producer(Producer::boot(ctx)),
            me if me.number() < self.params.queues => State::Broker(Broker::boot(self, ctx)),
            me if me == self.database() => State::Database,
            _ => State::Consumer(Consumer::default()),
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, Queue>, ctx: &mut Ctx<'_, Queue>) {
        match state {
            State::Producer(producer) => producer.on(self, event, ctx),
            State::Broker(broker) => broker.on(self, event, ctx),
            State::Consumer(consumer) => consumer.on(self, event, ctx),
            State::Database => database::on(&self.params, event, ctx),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Queue>>> {
        monitors()
    }

    fn checks(&self, invariant: &str) -> bool {
        invariant != explored::NOTHING_LOST || self.params.ack != Ack::Never
    }

    fn promises(&self) -> Promises {
        let Params { ack, dedupe, routing, resequence, queues, .. } = self.params;
        let when = |holds: bool| holds.then_some(Hazards::ASYNCHRONOUS);
        let is_partitioned = routing == Routing::ByKey && queues == 1 && ack == Ack::After;
        Promises::invariants(when(ack == Ack::After))
            .invariant(explored::ONCE, when(dedupe == Dedupe::WithEffect || resequence))
            .invariant(explored::IN_ORDER, when(is_partitioned || resequence))
            .sizes(&[4, 5])
            .option(&["routing=any resequence=true", "queues=2 resequence=true"])
            .option(&["work_varies=true"])
            .rare_ops(&["attach B", "switch B"])
    }
}

impl Words for Queue {
    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Resend => "send again".to_owned(),
            Timer::Redeliver(consumer) => format!("no ack from {consumer}"),
            Timer::Work => "work done".to_owned(),
        }
    }
}

impl Pictures for Queue {
    fn status(&self, state: &State, _: &Stable) -> Status {
        match state {
            State::Producer(_) => role("producer", Weight::Thin),
            State::Broker(_) => role("queue", Weight::Thick),
            State::Consumer(_) => role("consumer", Weight::Thin),
            State::Database => role("database", Weight::Thick),
        }
    }

    fn view(&self, state: &State, stable: &Stable) -> View {
        describe::view(state, stable)
    }

    fn pictures(&self, state: Option<&State>, stable: &Stable) -> Vec<Picture> {
        describe::pictures(state, stable)
    }
}

impl Measures for Queue {
    fn gauges(&self, state: &State, stable: &Stable) -> Vec<Gauge> {
        match state {
            State::Broker(_) => vec![Gauge::level("depth", stable.backlog.messages.len())],
            State::Database => vec![Gauge::total("effects", stable.database.effects.len() as u64)],
            State::Producer(_) | State::Consumer(_) => Vec::new(),
        }
    }
}
