//! Conflict-free replicated data types: every replica accepts updates at once, and replicas that have seen the same
//! updates agree (Shapiro, Preguiça, Baquero and Zawirski, *Conflict-free Replicated Data Types*, SSS 2011; *A
//! comprehensive study of Convergent and Commutative Replicated Data Types*, INRIA 7506).
//!
//! Replication takes one of three **forms**:
//!
//! - `states`: replicas send their whole state. Merging is associative, commutative and idempotent, so messages may be
//!   reordered or duplicated;
//! - `deltas`: replicas send only the changed part, which is merged in the same way (Almeida, Shoker and Baquero,
//!   *Delta State Replicated Data Types*, 2018);
//! - `operations`: replicas send the updates. Each must be applied exactly once, in causal order.
//!
//! To recover from message loss, each replica periodically tells a peer which updates it has seen, and the peer replies
//! with the missing ones.
//!
//! - [`data`]: the types, with the last-writer-wins map in [`latest`] and collaborative text in [`text`];
//! - [`replica`]: a replica's state and the three forms;
//! - `explored`: strong convergence, and a small configuration for exhaustive search.
//!
//! Nothing is guaranteed if a replica loses its disk: it reuses update numbers, and the others mistake its updates for
//! duplicates.

pub mod data;
mod describe;
mod explored;
mod headlines;
pub mod latest;
mod messages;
mod params;
pub mod replica;
mod scenarios;
pub mod text;

use itertools::Itertools;
use lightcone_building_blocks::client::{Call, Caller, Calls, Fallback, Timeout};
use lightcone_sim::causality::stamp::version::Dot;
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::call::{self, CallStatus};
use lightcone_sim::protocol::numbers::Gauge;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::sorted::Set;
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

use self::data::Data;
use self::replica::{News, Replica, Update};

pub use self::messages::{Msg, Op, Ret};
pub use self::params::{Clock, Form, Params, Variant};

const PATIENCE: Ns = Ns::ms(500);

#[derive(Clone, Debug)]
pub struct Crdt {
    params: Params,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// A replica, with the peer for its next anti-entropy round.
    Replica(NodeId),
    Client(Calls<Op>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Starts an anti-entropy round with the next peer.
    Compare,
    Patience,
}

impl Crdt {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        scenarios::usual(nodes.unwrap_or(3))
    }

    fn replica(&self, ctx: &Ctx<'_, Crdt>) -> Replica {
        ctx.stable().clone().unwrap_or_else(|| Replica::new(self.params.kind))
    }

    fn on_replica(&self, next: &mut NodeId, event: Event<'_, Crdt>, ctx: &mut Ctx<'_, Crdt>) {
        match event {
            Event::Message { from, msg: Msg::Ask(id, op) } => self.on_ask(from, *id, op, ctx),
            Event::Message { from, msg: Msg::Seen(theirs, asks) } => self.on_seen(from, theirs, *asks, ctx),
            Event::Message { from, msg: Msg::Merge(news) } => self.on_merge(from, news, ctx),
            Event::Message { from, msg: Msg::Updates(updates) } => self.on_updates(from, updates, ctx),
            Event::Timer(_) => {
                let me = ctx.me();
                self.forget(ctx);
                ctx.note(|| format!("Anti-entropy: {me} tells {next} which updates it has seen."));
                ctx.send(*next, Msg::Seen(self.replica(ctx).seen, true));
                *next = after(*next, ctx);
                ctx.set_timer_after(Timer::Compare, self.params.compare_every);
            }
            Event::Message { .. } | Event::Op { .. } => {}
        }
    }

    fn on_ask(&self, client: NodeId, id: OpId, op: &Op, ctx: &mut Ctx<'_, Crdt>) {
        let me = ctx.me();
        let mut replica = self.replica(ctx);
        if *op == Op::Read {
            ctx.note(|| format!("{me} answers from its own copy, and asks no other replica."));
            let value = replica.data.read(self.params.kind);
            return ctx.send(client, Msg::Answer(id, Ret::Value(value)));
        }
        if replica.calls.contains(&id) {
            ctx.note(|| format!("{me} has applied this call already, and only answers again."));
            return ctx.send(client, Msg::Answer(id, Ret::Ok));
        }

        let mut change = match replica.change(self.params.kind, op) {
            Ok(change) => change,
            Err(why) => {
                ctx.note(|| format!("{me} refuses: {why}."));
                return ctx.send(client, Msg::Answer(id, Ret::Refused(why)));
            }
        };
        if let Some(time) = change.time_mut() {
            *time = self.params.clock.time(*time, wall(ctx));
        }

        let before = replica.seen.clone();
        replica.calls.insert(id);
        let update = replica.update(me, &self.params, change);
        let news = self.news(&replica, &before);
        let outcome = self.updated(op, &update, &replica, ctx);
        ctx.persist(|disk| *disk = Some(replica));
        outcome.declare(ctx);

        ctx.send(client, Msg::Answer(id, Ret::Ok));
        for peer in ctx.peers() {
            ctx.send(peer, news.clone());
        }
    }

    fn on_merge(&self, from: NodeId, news: &News, ctx: &mut Ctx<'_, Crdt>) {
        let me = ctx.me();
        let mut replica = self.replica(ctx);
        if !replica.merge(self.params.kind, news) {
            ctx.note(|| {
                format!("{me} cannot merge this delta: it builds on updates that {me} has not seen.")
            });
            return ctx.headline(Rank::Turn, ("gap", from), || {
                format!("{me} drops a delta: {}", headlines::lacks(&replica, &news.since))
            });
        }

        self.keep(replica, from, Some(news), ctx);
    }

    fn on_updates(&self, from: NodeId, updates: &[Update], ctx: &mut Ctx<'_, Crdt>) {
        let mut replica = self.replica(ctx);
        replica.take(&self.params, updates);
        self.keep(replica, from, None, ctx);
    }

    /// Builds the message that catches up a peer that has the updates in `seen`.
    fn news(&self, replica: &Replica, seen: &Set<Dot>) -> Msg {
        match self.params.form {
            Form::States => Msg::Merge(replica.news(Set::new())),
            Form::Deltas => {
                let both = replica.seen.iter().filter(|dot| seen.contains(*dot));
                Msg::Merge(replica.news(both.copied().collect()))
            }
            Form::Operations => {
                let lacks = replica.log.iter().filter(|(dot, _)| !seen.contains(dot));
                Msg::Updates(lacks.map(|(_, update)| update.clone()).collect_vec())
            }
        }
    }

    fn on_seen(&self, from: NodeId, theirs: &Set<Dot>, asks: bool, ctx: &mut Ctx<'_, Crdt>) {
        let replica = self.replica(ctx);
        let me = ctx.me();
        let mine = &replica.seen;
        if ctx.is_inspected() && mine == theirs {
            ctx.note(|| format!("{me} has seen the same updates as {from}, so it sends nothing."));
        }

        if !mine.is_subset(theirs) {
            ctx.note(|| format!("{me} sends {from} the updates that {from} lacks."));
            ctx.send(from, self.news(&replica, theirs));
        }
        if asks && !theirs.is_subset(mine) {
            ctx.note(|| format!("{me} asks {from} for the updates that {me} lacks."));
            ctx.send(from, Msg::Seen(mine.clone(), false));
        }
    }

    fn forget(&self, ctx: &mut Ctx<'_, Crdt>) {
        let before = wall(ctx).saturating_sub(self.params.forget_after.0);
        if self.params.forget_after == Ns::ZERO {
            return;
        }
        let mut replica = self.replica(ctx);
        if let Data::LatestByKey(map) = &mut replica.data {
            let forgotten = map.forget(before);
            if !forgotten.is_empty() {
                let me = ctx.me();
                ctx.note(|| format!("{me} throws away old tombstones: {}.", forgotten.join(", ")));
                ctx.persist(|disk| *disk = Some(replica));
                ctx.headline(Rank::Turn, ("forget", &forgotten), || {
                    format!("{me} drops a tombstone: for {}", forgotten.join(", "))
                });
            }
        }
    }

    /// Stores the result of a merge of `news`, or else of operations.
    fn keep(&self, replica: Replica, from: NodeId, news: Option<&News>, ctx: &mut Ctx<'_, Crdt>) {
        let me = ctx.me();
        if ctx.stable().as_ref() == Some(&replica) {
            return ctx.note(|| format!("The merge changes nothing at {me}."));
        }

        let outcome = self.received(&replica, from, news, ctx);
        ctx.persist(|disk| *disk = Some(replica));
        outcome.declare(ctx);
    }
}

fn wall(ctx: &Ctx<'_, Crdt>) -> u64 {
    ctx.now().max(0).unsigned_abs()
}

fn after(node: NodeId, ctx: &Ctx<'_, Crdt>) -> NodeId {
    let later = ctx.peers().find(|peer| *peer > node);
    later.or_else(|| ctx.peers().next()).unwrap_or(node)
}

impl Crdt {
    fn on_client(&self, calls: &mut Calls<Op>, event: Event<'_, Crdt>, ctx: &mut Ctx<'_, Crdt>) {
        let me = ctx.me();
        let pending_id = calls.current().map(|call| call.id);
        match event {
            Event::Op { id, op, at } => {
                ctx.note(|| format!("{me} needs only one replica for this call."));
                calls.submit_call(&(), Call { id, op, at }, ctx);
            }
            Event::Message { from, msg: Msg::Answer(id, ret) } if pending_id == Some(*id) => {
                ctx.note(|| format!("{me}'s call returns. {from} has waited for no other replica."));
                calls.answer(&(), ret.clone(), ctx)
            }
            // Do not retry: the operation may have been applied, and not all operations are idempotent.
            Event::Timer(_) => {
                ctx.note(|| {
                    format!("{me} gives up. It does not retry, since an update could then be applied twice.")
                });
                calls.give_up(&(), Ret::NoAnswer, ctx);
            }
            Event::Message { .. } => ctx.note(|| format!("{me} ignores the answer: that call is over.")),
        }
    }
}

impl Protocol for Crdt {
    type Params = Params;
    type State = State;
    /// `None` on clients, and on replicas that have stored nothing yet.
    type Stable = Option<Replica>;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    const NAME: &'static str = "crdt";
    const TITLE: &'static str = "Replicated data types (CRDTs)";
    const SUMMARY: &'static str =
        "Every replica accepts updates at once, and replicas that have seen the same updates agree";
    const INFO: Info = Info {
        chapter: "Avoiding consensus",
        missing_rule: Variant::missing_rule,
        scenario: Some(Self::scenario),
        examples: scenarios::examples,
        opens_with: &["tidy"],
        ops: &["add milk", "remove milk", "read"],
        spoken: &[("type {} {}", "type at {}: {}")],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Crdt, String> {
        match () {
            () if nodes.servers == 0 => Err("there must be a replica".to_owned()),
            () if params.compare_every == Ns::ZERO => Err("`compare_every` must be more than 0".to_owned()),
            () if !params.kind.is_lawful() && params.form != Form::States => {
                Err("the types sum, last-arrival and mean show wrong merges: they need the form `states`"
                    .to_owned())
            }
            () if params.forget_after > Ns::ZERO && params.clock == Clock::Logical => {
                Err("`forget_after` needs the clock `wall` or `hybrid`: a counter does not say how old a tombstone is"
                    .to_owned())
            }
            () => Ok(Crdt { params }),
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, Crdt>) -> State {
        if ctx.me().is_client() {
            let servers = ctx.server_count().max(1) as u16;
            return State::Client(Calls::new(NodeId::server(ctx.me().number() % servers)));
        }
        if ctx.server_count() > 1 {
            ctx.set_timer(Timer::Compare, Ns(1), self.params.compare_every);
        }
        State::Replica(after(ctx.me(), ctx))
    }

    fn on(&self, state: &mut State, event: Event<'_, Crdt>, ctx: &mut Ctx<'_, Crdt>) {
        match state {
            State::Replica(next) => self.on_replica(next, event, ctx),
            State::Client(calls) => self.on_client(calls, event, ctx),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Crdt>>> {
        lightcone_sim::exploration::explored::monitors()
    }

    fn promises(&self) -> Promises {
        const TYPING: &[&str] = &["type 0 ab", "type 1 xyz", "type 9 q", "erase 0 1", "erase 1 2"];
        let ops: &[&str] = match self.params.kind {
            data::Type::AddWins | data::Type::TwoPhase => &["add x", "add y", "remove x", "remove y", "read"],
            data::Type::Map | data::Type::LastWriterWinsMap => {
                &["put x {c}{n}", "put y {c}{n}", "remove x", "read"]
            }
            data::Type::Counter | data::Type::Sum => &["add 3", "add 1", "remove 2", "read"],
            data::Type::Rga | data::Type::Logoot | data::Type::Fugue => TYPING,
            _ => &["write {c}{n}", "read"],
        };
        let convergence = if ops == TYPING { "convergence of text" } else { "convergence of value" };
        Promises::default()
            .model(convergence, Hazards::ASYNCHRONOUS)
            .option(&["form=operations", "form=deltas"])
            .option(&[
                "type=two-phase",
                "type=multi-value",
                "type=last-writer-wins",
                "type=map",
                "type=counter",
                "type=rga",
                "type=logoot",
                "type=fugue",
                "type=last-writer-wins-map",
            ])
            .workload(ops)
    }
}

impl Words for Crdt {
    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(self.params.kind, msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Compare => "compare with another replica",
            Timer::Patience => "the client's patience",
        }
        .to_owned()
    }
}

impl Pictures for Crdt {
    fn status(&self, state: &State, _: &Option<Replica>) -> Status {
        let role = if matches!(state, State::Client(_)) { "client" } else { "replica" };
        Status { role, weight: Weight::Thin, epoch: None }
    }

    fn pictures(&self, _: Option<&State>, disk: &Option<Replica>) -> Vec<Picture> {
        disk.iter().flat_map(|replica| describe::pictures(&self.params, &replica.data)).collect_vec()
    }

    fn view(&self, state: &State, disk: &Option<Replica>) -> View {
        if let State::Client(calls) = state {
            return View::default().field("waiting", calls.waiting());
        }
        let empty = Replica::new(self.params.kind);
        let replica = disk.as_ref().unwrap_or(&empty);
        let view = match &replica.data {
            Data::Text(text) => View::default().durable("text", text.read()),
            data => View::default().durable("value", data.read(self.params.kind)),
        };
        let view = match &replica.data {
            Data::LatestByKey(map) => view.durable("tombstones", map.tombstones()),
            _ => view,
        };
        view.durable("updates seen", replica.seen.len())
            .durable("things kept", replica.data.size() + replica.log.len())
            .durable("too early", replica.early.len())
    }
}

impl Measures for Crdt {
    fn gauges(&self, state: &State, disk: &Option<Replica>) -> Vec<Gauge> {
        if let State::Client(_) = state {
            return Vec::new();
        }
        let empty = Replica::new(self.params.kind);
        let replica = disk.as_ref().unwrap_or(&empty);
        let lost = replica.lost_writes(&self.params).map(|lost| Gauge::level("lost writes", lost));
        let kept = Gauge::level("things kept", replica.data.size() + replica.log.len());
        [Gauge::level("updates seen", replica.seen.len()), kept].into_iter().chain(lost).collect()
    }

    /// Estimates the size in bytes from the number of update IDs and entries.
    fn size(&self, msg: &Msg) -> u32 {
        let things = match msg {
            Msg::Ask(..) | Msg::Answer(..) => 0,
            Msg::Seen(seen, _) => seen.len(),
            Msg::Merge(news) => news.seen.len() + news.kept.len() + 4 * news.data.size(),
            Msg::Updates(updates) => updates.iter().map(|update| 5 + update.after.len()).sum(),
        };
        40 + 8 * things as u32
    }

    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(match ret {
            Ret::Ok => CallStatus::Ok.into(),
            Ret::Value(value) => call::Answer::value(value),
            Ret::Refused(_) => CallStatus::Refused.into(),
            Ret::NoAnswer => CallStatus::Unknown.into(),
        })
    }
}

impl Caller<Crdt> for Calls<Op> {
    type Config = ();

    fn calls(&mut self) -> &mut Calls<Op> {
        self
    }

    fn timeout(_: &(), ctx: &Ctx<'_, Crdt>) -> Timeout<Timer> {
        Timeout::new(Timer::Patience, PATIENCE, Fallback::Next(ctx.server_count()))
    }

    fn message(&self) -> Option<Msg> {
        self.current().map(|call| Msg::Ask(call.id, call.op.clone()))
    }
}
