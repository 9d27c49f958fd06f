//! Last-write-wins registers. A replica timestamps each write with its own wall clock and acknowledges it at once. The
//! later timestamp wins (Thomas, *A Majority Consensus Approach to Concurrency Control for Multiple Copy Databases*,
//! 1979).
//!
//! Replicas broadcast each write and periodically gossip all their data, so they converge. But a fast clock can make an
//! earlier write win over a later one (Kingsbury, *The trouble with timestamps*, 2013).

use itertools::Itertools;
use lightcone_building_blocks::client::{Call, Caller, Calls, Fallback, Timeout};
use lightcone_building_blocks::readings::{RealTime, ms};
use lightcone_building_blocks::{operations, params};
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::protocol::pictures::{Form, Item, Picture};
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{
    Awaited, Info, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words, call_words,
};
use lightcone_sim::scenario::{ClockSpec, WeightedOp};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, LocalNs, NodeId, Nodes, Ns, Protocol, Scenario};

/// The timeout after which a client tries the next replica.
const PATIENCE: Ns = Ns::s(1);

#[derive(Debug)]
pub struct LastWriteWins {
    params: Params,
}

params! {
    pub struct Params {
        pub gossip: Ns = Ns::ms(500)
            => "how often a replica sends all its data to another, in ns of local time",
        pub never_before: bool = false
            => "whether a write is stamped later than the replica's current value, whatever its clock shows",
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Put(String, String),
    Get(String),
}

operations! {
    Op {
        "put" => Op::Put(key, value),
        "get" => Op::Get(key),
    }
    usage: "it must be `put KEY VALUE` or `get KEY`",
    max_bytes: 80 => "it must be shorter than that",
}

/// The wall-clock time of the replica that accepted a write, with the replica as tie-breaker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Stamp(LocalNs, NodeId);

type Stamped = (Stamp, String);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Ask(OpId, Op),
    Ok(OpId, Stamp),
    Value(OpId, Option<String>),
    Write(String, Stamped),
    All(Map<String, Stamped>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// Holds the number of writes that the replica dropped because the stored value had a later timestamp.
    Replica(u32),
    Client(Client),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    calls: Calls<Op>,
    /// For each key: the number of acknowledged writes, and the last one's timestamp and value.
    written: Map<String, (u32, Stamp, String)>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    registers: Map<String, Stamped>,
}

impl Protocol for LastWriteWins {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = (); // A replica's gossip interval, or a client's timeout.
    type Op = Op;
    type Ret = String;
    const NAME: &'static str = "lww";
    const TITLE: &'static str = "Last write wins";
    const SUMMARY: &'static str =
        "Replicas settle conflicts by wall-clock timestamps, so a wrong clock can silently lose a write";
    const INFO: Info = Info {
        scenario: Some(Self::scenario),
        opens_with: &["tidy"],
        ops: &["put x 1", "put x 2", "get x"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(params: Params, _: Nodes) -> Result<LastWriteWins, String> {
        match params.gossip {
            gossip if gossip < Ns::ms(1) || gossip > Ns::s(3_600) => {
                Err("`gossip` must be from 1 ms to an hour".to_owned())
            }
            _ => Ok(LastWriteWins { params }),
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, LastWriteWins>) -> State {
        if ctx.me().is_client() {
            return State::Client(Client { calls: Calls::new(NodeId::server(0)), written: Map::new() });
        }
        ctx.set_timer((), self.params.gossip, self.params.gossip + Ns(self.params.gossip.0 / 2));
        State::Replica(0)
    }

    fn on(&self, state: &mut State, event: Event<'_, LastWriteWins>, ctx: &mut Ctx<'_, LastWriteWins>) {
        match state {
            State::Replica(dropped) => self.on_replica(dropped, event, ctx),
            State::Client(client) => client.on(event, ctx),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<LastWriteWins>>> {
        vec![Box::new(LaterWriteKept::default())]
    }

    fn promises(&self) -> Promises {
        Promises::invariants(Hazards::ASYNCHRONOUS.without(&[Hazard::Skew, Hazard::Jump, Hazard::Drift]))
            .option(&["never_before=true"])
    }
}

impl Words for LastWriteWins {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence) = match msg {
            Msg::Ask(_, op) => ("ask", op.to_string(), format!("Please {}.", call_words::<Self>(op))),
            Msg::Ok(_, stamp) => {
                ("ok", "ok".to_owned(), format!("Your write has the timestamp {}.", whole_ms(stamp.0)))
            }
            Msg::Value(_, value) => {
                let value = value.as_deref().unwrap_or("nil");
                ("value", value.to_owned(), format!("It is {value}."))
            }
            Msg::Write(key, (stamp, value)) => (
                "write",
                format!("{key}={value}"),
                format!("{key}={value} was written, with the timestamp {}.", whole_ms(stamp.0)),
            ),
            Msg::All(all) => ("all", "all".to_owned(), format!("These are all my registers: {}.", all.len())),
        };
        MsgView { kind, label, sentence, epoch: None, routine: matches!(msg, Msg::All(_)) }
    }

    fn awaited(&self, (): &()) -> Option<Awaited> {
        Some(Awaited::Answers)
    }

    fn describe_timer(&self, (): &()) -> String {
        "gossip, or no answer".to_owned()
    }
}

impl Pictures for LastWriteWins {
    fn status(&self, state: &State, _: &Disk) -> Status {
        let role = if matches!(state, State::Replica(_)) { "replica" } else { "client" };
        Status { role, weight: Weight::Thin, epoch: None }
    }

    fn view(&self, state: &State, disk: &Disk) -> View {
        match state {
            State::Replica(dropped) => {
                let register = |view: View, (key, (stamp, value)): (&String, &Stamped)| {
                    view.durable("register", format!("{key}={value} of {}", ms(stamp.0)))
                };
                disk.registers.iter().fold(View::default().field("dropped", dropped), register)
            }
            State::Client(client) => {
                let wrote = |view: View, (key, (_, stamp, value)): (&String, &(u32, Stamp, String))| {
                    view.field("wrote", format!("{key}={value}, stamped {}", ms(stamp.0)))
                };
                client.written.iter().fold(View::default().field("waiting", client.calls.waiting()), wrote)
            }
        }
    }

    fn pictures(&self, state: Option<&State>, disk: &Disk) -> Vec<Picture> {
        if matches!(state, Some(State::Client(_))) {
            return Vec::new();
        }
        let register = |(key, (stamp, value)): (&String, &Stamped)| {
            Item::new(format!("{key}={value}")).version(whole_ms(stamp.0))
        };
        vec![Picture::set("store", disk.registers.iter().map(register)), Picture::new("clock", Form::Clock)]
    }
}

impl LastWriteWins {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(4), ..Scenario::new(Self::NAME, nodes.unwrap_or(3)) };
        scenario.workload.clients = 2;
        scenario.workload.every = Ns::ms(300);
        scenario.workload.ops = vec![
            WeightedOp { op: "put x {c}{n}".to_owned(), weight: 2 },
            WeightedOp { op: "get x".to_owned(), weight: 1 },
        ];
        let node = NodeId::server(0);
        scenario.clocks.insert(node, ClockSpec { offset: 400_000_000, ..ClockSpec::default() });
        scenario
    }

    fn on_replica(
        &self,
        dropped: &mut u32,
        event: Event<'_, LastWriteWins>,
        ctx: &mut Ctx<'_, LastWriteWins>,
    ) {
        let me = ctx.me();
        match event {
            Event::Message { from, msg: Msg::Ask(op, Op::Get(key)) } => {
                let value = ctx.stable().registers.get(key).map(|(_, value)| value.clone());
                ctx.note(|| match &value {
                    Some(value) => {
                        format!("{me} answers from its own copy, {key}={value}, and asks no other replica.")
                    }
                    None => format!("{me} has no value for {key}, and asks no other replica."),
                });
                ctx.send(from, Msg::Value(*op, value));
            }
            Event::Message { from, msg: Msg::Ask(op, Op::Put(key, value)) } => {
                let stamped = (self.stamp(key, ctx), value.clone());
                keep(key, &stamped, Source::Client, dropped, ctx);

                // Acknowledge the write even if it was dropped.
                ctx.send(from, Msg::Ok(*op, stamped.0));
                for peer in ctx.peers() {
                    ctx.send(peer, Msg::Write(key.clone(), stamped.clone()));
                }
            }
            Event::Message { msg: Msg::Write(key, stamped), .. } => {
                keep(key, stamped, Source::Broadcast, dropped, ctx)
            }
            Event::Message { msg: Msg::All(all), .. } => {
                for (key, stamped) in all.iter() {
                    keep(key, stamped, Source::Gossip, &mut 0, ctx);
                }
            }
            Event::Timer(()) => {
                ctx.set_timer((), self.params.gossip, self.params.gossip + Ns(self.params.gossip.0 / 2));
                let peers = ctx.peers().collect_vec();
                let all = ctx.stable().registers.clone();
                if let Some(&peer) =
                    peers.get(ctx.pick(peers.len() as u64) as usize).filter(|_| !all.is_empty())
                {
                    ctx.note(|| format!("{me} gossips: it sends all its registers to {peer}."));
                    ctx.send(peer, Msg::All(all));
                } else {
                    ctx.note(|| format!("{me} has no register to gossip, or no peer."));
                }
            }
            Event::Message { .. } | Event::Op { .. } => {}
        }
    }

    fn stamp(&self, key: &str, ctx: &Ctx<'_, LastWriteWins>) -> Stamp {
        let now = ctx.now();
        let time = match ctx.stable().registers.get(key) {
            Some((Stamp(had, _), _)) if self.params.never_before => now.max(had.saturating_add(1)),
            _ => now,
        };
        Stamp(time, ctx.me())
    }
}

/// The way in which a write reaches a replica.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    Client,
    Broadcast,
    Gossip,
}

fn keep(key: &str, stamped: &Stamped, source: Source, dropped: &mut u32, ctx: &mut Ctx<'_, LastWriteWins>) {
    let me = ctx.me();
    let (stamp, value) = stamped;
    match ctx.stable().registers.get(key) {
        Some((had, old)) if had > stamp => {
            *dropped += 1;
            let had = had.0;
            let old = if ctx.is_inspected() { old.clone() } else { String::new() };

            ctx.note(|| {
                format!(
                    "{me} drops {key}={value} with timestamp {}: it has {key}={old} with the later timestamp {}.",
                    told_from(stamp.0, had),
                    told_from(had, stamp.0)
                )
            });
            if source != Source::Gossip {
                ctx.headline(Rank::Turn, ("drop", key, stamp), || {
                    format!("{me} drops {key}={value}: {key}={old} is stamped later")
                });
            }
        }
        Some((had, _)) if had == stamp => ctx.note(|| format!("{me} has {key}={value} already.")),
        held => {
            let is_just_after = held.is_some_and(|(had, _)| had.0.saturating_add(1) == stamp.0);
            ctx.persist(|disk| {
                disk.registers.insert(key.to_owned(), stamped.clone());
            });

            ctx.note(|| match source {
                Source::Client => format!(
                    "{me} stamps {key}={value} with {}, acknowledges it at once, and sends it to the others.",
                    whole_ms(stamp.0)
                ),
                _ => format!(
                    "{me} stores {key}={value}: it has no timestamp later than {}.",
                    whole_ms(stamp.0)
                ),
            });
            ctx.headline(Rank::Step, ("write", key, stamp), || {
                let step = if is_just_after { ", 1 ns after the old value" } else { "" };
                format!("{me} stores {key}={value}: stamped {}{step}", whole_ms(stamp.0))
            });
        }
    }
}

fn whole_ms(time: LocalNs) -> String {
    ms(time - time % 1_000_000)
}

/// A timestamp in whole ms, unless the `other` would read the same.
fn told_from(time: LocalNs, other: LocalNs) -> String {
    if whole_ms(time) == whole_ms(other) { ms(time) } else { whole_ms(time) }
}

impl Client {
    fn on(&mut self, event: Event<'_, LastWriteWins>, ctx: &mut Ctx<'_, LastWriteWins>) {
        let me = ctx.me();
        match event {
            Event::Op { id, op, at } => {
                let any = NodeId::server(ctx.pick(ctx.server_count() as u64) as u16);
                self.submit_call(&(), Call { id, op, at: Some(at.unwrap_or(any)) }, ctx);
            }
            Event::Message { msg: Msg::Ok(op, stamp), .. } => {
                if self.calls.current().is_none_or(|call| call.id != *op) {
                    return ctx.note(|| format!("{me} ignores the answer: that call is over."));
                }

                ctx.note(|| {
                    format!("{me}'s write is acknowledged, with the timestamp {}.", whole_ms(stamp.0))
                });
                if let Some(Call { op: Op::Put(key, value), .. }) = self.calls.current().cloned() {
                    ctx.headline(Rank::Step, ("write", &key, stamp), || {
                        format!("{key}={value} is acknowledged: stamped {}", whole_ms(stamp.0))
                    });
                    let count = self.written.get(&key).map_or(0, |(count, ..)| *count);
                    self.written.insert(key, (count + 1, *stamp, value));
                }
                self.answer(&(), "ok".to_owned(), ctx);
            }
            Event::Message { msg: Msg::Value(op, value), .. } => {
                if self.calls.current().is_none_or(|call| call.id != *op) {
                    return ctx.note(|| format!("{me} ignores the answer: that call is over."));
                }

                ctx.note(|| format!("{me} reads {}.", value.as_deref().unwrap_or("nil")));
                self.answer(&(), value.clone().unwrap_or_else(|| "nil".to_owned()), ctx);
            }
            Event::Message { .. } => {}
            Event::Timer(()) => self.retry(&(), ctx),
        }
    }
}

impl Caller<LastWriteWins> for Client {
    type Config = ();

    fn calls(&mut self) -> &mut Calls<Op> {
        &mut self.calls
    }

    fn timeout(_: &(), ctx: &Ctx<'_, LastWriteWins>) -> Timeout<()> {
        Timeout::new((), PATIENCE, Fallback::Next(ctx.server_count()))
    }

    fn message(&self) -> Option<Msg> {
        self.calls.current().map(|call| Msg::Ask(call.id, call.op.clone()))
    }
}

/// Checks that a write never loses to one that was acknowledged before it began.
#[derive(Clone, Debug, Default)]
struct LaterWriteKept(Map<String, RealTime<(Stamp, String)>>);

impl Monitor<LastWriteWins> for LaterWriteKept {
    fn name(&self) -> &'static str {
        "no later write is lost"
    }

    fn observe(&mut self, seen: Seen<'_, LastWriteWins>, report: &mut Report<'_>) {
        let node = seen.event.node;
        let client = match seen.state {
            Some(State::Client(client)) => client,
            Some(State::Replica(_)) => return,
            None => return self.0.iter_mut().for_each(|(_, times)| times.forget(node)),
        };
        if let Some(Op::Put(key, _)) = seen.asked {
            self.0.or_default(key.clone()).begins(node);
        }
        for (key, (count, stamp, value)) in &client.written {
            let times = self.0.or_default(key.clone());
            let before = times.acknowledged(seen.event, *count, &(*stamp, value.clone()));
            if let Some(((earlier, first), event)) = before.filter(|((earlier, _), _)| earlier > stamp) {
                let text = format!(
                    "The later write {key}={value} is lost: {key}={first} has the timestamp {}, and {key}={value} only {}.",
                    told_from(earlier.0, stamp.0),
                    told_from(stamp.0, earlier.0)
                );
                report.violated(text, [event]);
            }
        }
    }
}
