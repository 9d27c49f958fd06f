//! TCP-like connections (RFC 9293) for any protocol. Within one connection, [`Connected<P>`] delivers `P`'s messages in
//! order and without duplicates.
//!
//! The first send opens a connection with a three-way handshake. Both ends draw a random number for the connection, to
//! recognise segments of older ones. Messages are numbered, acknowledged cumulatively, and retransmitted after a
//! time-out that doubles each time (RFC 6298). The sender respects the receiver's window, so a slow reader stalls it.
//!
//! After `retries` unanswered retransmissions the connection breaks, at this end only. The peer finds out by its own
//! time-outs, or by a reset. Unacknowledged messages may or may not have arrived. There are no guarantees across
//! connections.
//!
//! Differences from TCP: sequence numbers count messages, not bytes; the initial time-out is configured, not measured;
//! there is no congestion control or orderly close; and the announced window never shrinks.

mod end;
mod machine;
mod segment;
mod usual;

use std::marker::PhantomData;

use lightcone_sim::call::{Answer, Request};
use lightcone_sim::given::Given;
use lightcone_sim::ids::{NodeId, Nodes};
use lightcone_sim::layer::{Layer, LayerParams, Meaning, joined};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::pictures::{Legend, Picture};
use lightcone_sim::promise::Promises;
use lightcone_sim::protocol::{Awaited, Ctx, Event, LogView, MsgView, Protocol, Status, View, call_words};
use lightcone_sim::scenario::Scenario;
use lightcone_sim::sorted::Map;

pub use end::End;
pub use segment::{Number, Pair, Segment};
use usual::MEANINGS;
pub use usual::{Alone, ConnectionDefaults, OnRequest, Options, OrDatagrams, Settings, Transport};


/// Runs `P` over connections or datagrams. `U` supplies the default options.
#[derive(Debug)]
pub struct Connected<P, U = Alone> {
    options: Options,
    inside: P,
    usual: PhantomData<fn() -> U>,
}

/// The size in bytes of a segment without a payload.
const HEADER: u32 = 100;

/// A node's state: the inner protocol's state and the node's connection endpoints.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Host<S, M: Clone> {
    inside: S,
    ends: Map<NodeId, End<M>>,
    broken: u32,
    /// The number of unacknowledged messages discarded when connections broke.
    given_up: u32,
}

impl<S, M: Clone> Host<S, M> {
    pub fn end(&self, peer: NodeId) -> Option<&End<M>> {
        self.ends.get(&peer)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer<T> {
    Inside(T),
    Retransmission(NodeId),
    /// Fires when the application finishes reading a message from the given peer.
    Read(NodeId),
}

impl<P: Protocol, U: ConnectionDefaults> Connected<P, U> {
    const MEANINGS: [Meaning; 24] = joined(&MEANINGS, P::PARAMS);
}

impl<P: Protocol, U: ConnectionDefaults> Layer<P> for Connected<P, U> {
    fn inside(&self) -> &P {
        &self.inside
    }

    fn state_inside(host: &Self::State) -> &P::State {
        &host.inside
    }

    fn state_inside_mut(host: &mut Self::State) -> &mut P::State {
        &mut host.inside
    }

    fn timer_of(timer: P::Timer) -> Timer<P::Timer> {
        Timer::Inside(timer)
    }

    fn send_for(&self, host: &mut Self::State, to: NodeId, msg: P::Msg, ctx: &mut Ctx<'_, Self>) {
        self.hand_in(host, to, msg, ctx);
    }
}

impl<P: Protocol, U: ConnectionDefaults> Protocol for Connected<P, U> {
    type Params = LayerParams<Settings<U>, P::Params>;
    type State = Host<P::State, P::Msg>;
    type Stable = P::Stable;
    type Msg = Segment<P::Msg>;
    type Timer = Timer<P::Timer>;
    type Op = P::Op;
    type Ret = P::Ret;
    const NAME: &'static str = P::NAME;
    const TITLE: &'static str = P::TITLE;
    const CHAPTER: &'static str = P::CHAPTER;
    const SUMMARY: &'static str = P::SUMMARY;
    const PARAMS: &'static [Meaning] = Self::MEANINGS.split_at(MEANINGS.len() + P::PARAMS.len()).0;
    const IS_DURATION: fn(&str) -> bool = |param| matches!(param, "rto" | "read") || P::IS_DURATION(param);
    const LEGEND: Legend = P::LEGEND;
    const OPS: &'static [&'static str] = P::OPS;
    const BUTTONS: &'static [&'static str] = P::BUTTONS;
    const SPOKEN: &'static [(&'static str, &'static str)] = P::SPOKEN;
    const EPOCH: &'static str = P::EPOCH;
    const SWITCHES: &'static [&'static str] = P::SWITCHES;
    const CHOICES: &'static [(&'static str, &'static [&'static str])] = P::CHOICES;
    const OPENS_WITH: &'static [&'static str] = P::OPENS_WITH;
    const OPERATOR_OPS: &'static [&'static str] = P::OPERATOR_OPS;
    const PLAIN_CLIENTS: bool = P::PLAIN_CLIENTS;

    fn new(params: Self::Params, nodes: Nodes) -> Result<Self, String> {
        let Settings(options, _) = params.layer;
        options.check()?;
        Ok(Connected { options, inside: P::new(params.inside, nodes)?, usual: PhantomData })
    }

    fn scenario(nodes: Option<u16>) -> Scenario {
        P::scenario(nodes)
    }

    fn examples() -> Vec<(&'static str, Scenario)> {
        P::examples()
    }

    fn switch_on(&mut self, name: &str) {
        self.inside.switch_on(name);
    }

    fn choose(&mut self, name: &str, value: &str) -> Result<(), String> {
        self.inside.choose(name, value)
    }

    fn start_from(&mut self, given: &Given, nodes: Nodes) -> Result<(), String> {
        self.inside.start_from(given, nodes)
    }

    fn disk(&self, node: NodeId) -> P::Stable {
        self.inside.disk(node)
    }

    fn boot(&self, ctx: &mut Ctx<'_, Self>) -> Self::State {
        self.boot_inside(ctx, |inside| Host { inside, ends: Map::new(), broken: 0, given_up: 0 })
    }

    fn on(&self, host: &mut Self::State, event: Event<'_, Self>, ctx: &mut Ctx<'_, Self>) {
        match event {
            Event::Message { from, msg } => self.segment(host, from, msg, ctx),
            Event::Timer(Timer::Retransmission(peer)) => self.time_out(host, peer, ctx),
            Event::Timer(Timer::Read(peer)) => self.reads(host, peer, ctx),
            Event::Timer(Timer::Inside(timer)) => self.step_inside(host, Event::Timer(timer), ctx),
            Event::Op { id, op, at } => self.step_inside(host, Event::Op { id, op, at }, ctx),
        }
    }

    fn status(&self, host: &Self::State, disk: &P::Stable) -> Status {
        self.inside.status(&host.inside, disk)
    }

    fn epoch_name(&self, epoch: u64) -> String {
        self.inside.epoch_name(epoch)
    }

    fn view(&self, host: &Self::State, disk: &P::Stable) -> View {
        let mut view = self.inside.view(&host.inside, disk);
        for (&peer, end) in &host.ends {
            view = view.field("connection", end.summary().in_words(peer));
        }
        let view = if host.broken > 0 { view.field("broken", host.broken) } else { view };
        if host.given_up > 0 { view.field("given up", host.given_up) } else { view }
    }

    fn log(&self, host: Option<&Self::State>, disk: &P::Stable, before: u64, count: u64) -> Option<LogView> {
        self.inside.log(host.map(|host| &host.inside), disk, before, count)
    }

    fn pictures(&self, host: Option<&Self::State>, disk: &P::Stable) -> Vec<Picture> {
        let mut pictures = self.inside.pictures(host.map(|host| &host.inside), disk);
        let ends = host.into_iter().flat_map(|host| &host.ends);
        pictures.extend(end::picture(&mut ends.map(|(_, end)| end.summary())));
        pictures
    }

    fn pseudocode(&self) -> Option<&str> {
        self.inside.pseudocode()
    }

    fn describe(&self, msg: &Segment<P::Msg>) -> MsgView {
        msg.describe(|msg| self.inside.describe(msg), U::COLOURS)
    }

    fn label_words(&self, segment: &Segment<P::Msg>) -> Option<String> {
        let msg = segment.message()?;
        let view = self.inside.describe(msg);
        let label = match self.inside.label_words(msg) {
            Some(words) => words,
            None => call_words::<P>(&view.label.parse::<P::Op>().ok()?),
        };
        Some(segment.describe(|_| MsgView { label: label.clone(), ..view.clone() }, false).label)
    }

    fn size(&self, msg: &Segment<P::Msg>) -> u32 {
        msg.message().map_or(HEADER, |msg| self.inside.size(msg))
    }

    fn facts(&self, msg: &Segment<P::Msg>) -> Vec<(&'static str, i64)> {
        msg.message().map_or(Vec::new(), |msg| self.inside.facts(msg))
    }

    fn with_fact(&self, msg: &Segment<P::Msg>, name: &str, value: i64) -> Option<Segment<P::Msg>> {
        Some(msg.carrying(self.inside.with_fact(msg.message()?, name, value)?))
    }

    fn describe_timer(&self, timer: &Self::Timer) -> String {
        match timer {
            Timer::Inside(timer) => self.inside.describe_timer(timer),
            Timer::Retransmission(peer) => format!("retransmission to {peer}"),
            Timer::Read(peer) => format!("read from {peer}"),
        }
    }

    fn timer_name(&self, timer: &Self::Timer) -> String {
        match timer {
            Timer::Inside(timer) => self.inside.timer_name(timer),
            Timer::Retransmission(_) => "retransmission-to".to_owned(),
            Timer::Read(_) => "read-from".to_owned(),
        }
    }

    fn awaited(&self, timer: &Self::Timer) -> Option<Awaited> {
        let Timer::Inside(timer) = timer else { return None };
        self.inside.awaited(timer)
    }

    fn typed_request(&self, op: &P::Op) -> Request {
        self.inside.typed_request(op)
    }

    fn typed_answer(&self, ret: &P::Ret) -> Option<Answer> {
        self.inside.typed_answer(ret)
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        self.monitors_inside()
    }

    fn checks(&self, invariant: &str) -> bool {
        self.inside.checks(invariant)
    }

    fn promises(&self) -> Promises {
        self.inside.promises()
    }
}

