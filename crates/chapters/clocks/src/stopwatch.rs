//! A DNS resolver that measures how long name servers take to answer.
//!
//! Cloudflare's resolver did this with the wall clock. The leap second of 1 January 2017 produced a negative duration,
//! which was then passed as the upper bound of a random number and caused a panic (Graham-Cumming, *How and why the
//! leap second affected Cloudflare DNS*, 2017).
//!
//! The monotonic clock is never set. However, it stops while its machine is suspended, and `core_lag` makes it step
//! back, as faulty hardware can.

use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::params;
use lightcone_building_blocks::readings::ms;
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::protocol::call::{self, CallStatus};
use lightcone_sim::protocol::pictures::{Form, Item, Picture};
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{Info, Measures, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::scenario::{Latency, WeightedOp};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Action, Ctx, Event, LocalNs, NodeId, Nodes, Ns, Protocol, Scenario};
use serde::{Deserialize, Serialize};

const RESOLVER: NodeId = NodeId::server(0);
/// The client's request timeout.
const PATIENCE: Ns = Ns::s(1);

#[derive(Debug)]
pub struct Stopwatch {
    params: Params,
}

params! {
    pub struct Params {
        pub clock: Measure = Measure::default() => "the clock that it measures with: wall, monotonic",
        pub core_lag: Ns = Ns::ZERO
            => "a fault: the resolver handles answers on another core, whose clocks are behind by so much, in ns",
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Measure {
    /// Can jump when an operator or NTP sets it.
    #[default]
    Wall,
    Monotonic,
}

impl Measure {
    pub fn read<P: Protocol>(self, ctx: &Ctx<'_, P>) -> LocalNs {
        match self {
            Measure::Wall => ctx.now(),
            Measure::Monotonic => LocalNs::try_from(ctx.monotonic().0).unwrap_or(LocalNs::MAX),
        }
    }

    fn name(self) -> &'static str {
        match self {
            Measure::Wall => "wall clock",
            Measure::Monotonic => "monotonic clock",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Resolve(OpId),
    Query(OpId),
    Answer(OpId),
    Resolved(OpId, Ret),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    /// The name server's measured response time.
    Took(LocalNs),
    /// The measured duration was negative.
    Failed,
    Silence,
}

impl std::fmt::Display for Ret {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Ret::Took(span) => f.write_str(&ms(*span)),
            Ret::Failed => f.write_str("SERVFAIL"),
            Ret::Silence => f.write_str("no answer"),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    calls: Calls<String>,
    /// The resolver's queries in flight, with their start times.
    asked: Vec<(OpId, LocalNs)>,
    /// The number of measurements so far. `last` is the latest measured duration.
    measured: u32,
    last: LocalNs,
}

impl Protocol for Stopwatch {
    type Params = Params;
    type State = State;
    type Stable = (); // Nothing is on disk.
    type Msg = Msg;
    type Timer = (); // The client's timeout.
    type Op = String;
    type Ret = Ret;
    const NAME: &'static str = "stopwatch";
    const TITLE: &'static str = "Stopwatch";
    const SUMMARY: &'static str =
        "A DNS resolver times its queries: durations need a monotonic clock, not the wall clock";
    const INFO: Info = Info {
        scenario: Some(Self::scenario),
        opens_with: &[crate::TRUE_TIME_AXIS],
        ops: &["resolve example.org"],
        buttons: &["resolve name{n}.org"],
        plain_clients: true,
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Stopwatch, String> {
        match nodes.servers {
            2.. => Ok(Stopwatch { params }),
            _ => Err("there must be a resolver, A, and a name server at least".to_owned()),
        }
    }

    fn boot(&self, _: &mut Ctx<'_, Stopwatch>) -> State {
        State { calls: Calls::new(RESOLVER), asked: Vec::new(), measured: 0, last: 0 }
    }

    fn on(&self, state: &mut State, event: Event<'_, Stopwatch>, ctx: &mut Ctx<'_, Stopwatch>) {
        let me = ctx.me();
        match event {
            Event::Op { id, op, .. } => {
                if state.calls.current().is_some() {
                    ctx.note(|| format!("{me} queues the lookup behind its current one."));
                }
                state.calls.submit(Call { id, op, at: None });
                self.next(state, ctx);
            }
            Event::Message { msg: &Msg::Resolve(op), .. } => {
                let others = ctx.server_count() as u64 - 1;
                let server = NodeId::server(1 + ctx.pick(others) as u16);
                let began = self.params.clock.read(ctx);

                ctx.note(|| {
                    format!(
                        "{me} asks the name server {server}, and starts timing: its {} shows {}.",
                        self.params.clock.name(),
                        ms(began)
                    )
                });
                state.asked.push((op, began));
                ctx.send(server, Msg::Query(op));
            }
            Event::Message { from, msg: &Msg::Query(op) } => {
                ctx.note(|| format!("The name server {me} answers at once."));
                ctx.send(from, Msg::Answer(op));
            }
            Event::Message { from, msg: &Msg::Answer(op) } => self.measure(state, from, op, ctx),
            Event::Message { msg: &Msg::Resolved(op, ret), .. } => self.on_answer(state, op, ret, ctx),
            Event::Timer(()) => {
                let id = state.calls.current().map(|call| call.id);
                id.into_iter().for_each(|id| self.on_answer(state, id, Ret::Silence, ctx));
            }
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Stopwatch>>> {
        vec![Box::new(NoNegativeDuration::default())]
    }

    fn promises(&self) -> Promises {
        let jumps: &[Hazard] = if self.params.clock == Measure::Wall { &[Hazard::Jump] } else { &[] };
        let under = (self.params.core_lag == Ns::ZERO).then_some(Hazards::ASYNCHRONOUS.without(jumps));
        Promises::invariants(under).option(&["clock=monotonic"])
    }
}

impl Words for Stopwatch {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence) = match msg {
            Msg::Resolve(_) => {
                ("resolve", "name?".to_owned(), "What is the address of this name?".to_owned())
            }
            Msg::Query(_) => ("query", "query".to_owned(), "What is the address of this name?".to_owned()),
            Msg::Answer(_) => ("answer", "answer".to_owned(), "Here is the answer.".to_owned()),
            Msg::Resolved(_, ret) => {
                ("resolved", ret.to_string(), format!("The result of your lookup: {ret}."))
            }
        };
        MsgView { kind, label, sentence, epoch: None, routine: false }
    }

    fn describe_timer(&self, (): &()) -> String {
        "no answer".to_owned()
    }
}

impl Pictures for Stopwatch {
    fn status(&self, state: &State, (): &()) -> Status {
        let weight = if state.asked.is_empty() { Weight::Thin } else { Weight::Thick };
        let role = match state {
            State { asked, .. } if !asked.is_empty() => "measures",
            State { measured: 1.., last, .. } if *last < 0 => "went wrong",
            _ => "waits",
        };
        Status { role, weight, epoch: None }
    }

    fn view(&self, state: &State, (): &()) -> View {
        match state.measured {
            0 => View::default().field("waiting for", state.asked.len()),
            _ => View::default().field("measured", state.measured).field("last took", ms(state.last)),
        }
    }

    fn pictures(&self, state: Option<&State>, (): &()) -> Vec<Picture> {
        // Only the resolver looks at its clock.
        let Some(state) = state.filter(|state| state.measured > 0 || !state.asked.is_empty()) else {
            return Vec::new();
        };
        let measured = (state.measured > 0).then(|| Item::new(ms(state.last)));
        vec![Picture::new("clock", Form::Clock), Picture::set("measured", measured)]
    }
}

impl Measures for Stopwatch {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(match ret {
            Ret::Took(_) => call::Answer::value(ret),
            Ret::Failed => CallStatus::Refused.into(),
            Ret::Silence => CallStatus::Unknown.into(),
        })
    }
}

impl Stopwatch {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(3), ..Scenario::new(Self::NAME, nodes.unwrap_or(2)) };
        scenario.network.latency = Latency::Constant(Ns::ms(20));
        scenario.workload.every = Ns::ms(100);
        scenario.workload.ops = vec![WeightedOp { op: "resolve name{n}.org".to_owned(), weight: 1 }];
        // A leap second sets the resolver's clock back while a query is in flight.
        scenario.push(Ns::ms(1_480), Action::clock(RESOLVER, Some(-1_000_000_000), None));
        scenario
    }

    fn next(&self, state: &mut State, ctx: &mut Ctx<'_, Stopwatch>) {
        if let Some(id) = state.calls.start_next().map(|call| call.id) {
            ctx.note(|| format!("{} asks the resolver {RESOLVER} to look the name up.", id.client));
            ctx.send(RESOLVER, Msg::Resolve(id));
            ctx.set_timer_after((), PATIENCE);
        }
    }

    fn on_answer(&self, state: &mut State, op: OpId, ret: Ret, ctx: &mut Ctx<'_, Stopwatch>) {
        let me = ctx.me();
        if state.calls.current().is_none_or(|call| call.id != op) {
            return ctx.note(|| format!("{me} ignores the answer: that lookup is over."));
        }

        ctx.note(|| match ret {
            Ret::Took(_) => format!("{me}'s lookup succeeds."),
            Ret::Failed => format!("{me}'s lookup fails, although the name server has answered."),
            Ret::Silence => format!("{me} gives up: it has had no answer for {PATIENCE}."),
        });
        state.calls.finish();
        ctx.cancel(());
        ctx.reply(op, ret);
        self.next(state, ctx);
    }

    fn measure(&self, state: &mut State, from: NodeId, op: OpId, ctx: &mut Ctx<'_, Stopwatch>) {
        let me = ctx.me();
        let Some(index) = state.asked.iter().position(|(asked, _)| *asked == op) else {
            return ctx.note(|| format!("{me} ignores the answer: it is not timing that query."));
        };
        let (_, began) = state.asked.remove(index);

        let now = self.params.clock.read(ctx).saturating_sub_unsigned(self.params.core_lag.0);
        let took = now.saturating_sub(began);
        state.measured += 1;
        state.last = took;

        let ret = if took < 0 { Ret::Failed } else { Ret::Took(took) };
        ctx.note(|| match ret {
            Ret::Failed => {
                format!(
                    "By {me}'s clock {from} took {}. The negative duration makes the request fail.",
                    ms(took)
                )
            }
            _ => format!("By {me}'s clock {from} took {}.", ms(took)),
        });
        let rank = if took < 0 { Rank::Turn } else { Rank::Step };
        ctx.headline(rank, op, || format!("{me} measures {}: on its {}", ms(took), self.params.clock.name()));
        ctx.send(op.client, Msg::Resolved(op, ret));
    }
}

#[derive(Clone, Debug, Default)]
struct NoNegativeDuration(Map<NodeId, u32>);

impl Monitor<Stopwatch> for NoNegativeDuration {
    fn name(&self) -> &'static str {
        "no negative duration"
    }

    fn observe(&mut self, seen: Seen<'_, Stopwatch>, report: &mut Report<'_>) {
        let node = seen.event.node;
        let measured = seen.state.map_or(0, |state| state.measured);
        let before = self.0.insert(node, measured).unwrap_or(0);
        if let Some(state) = seen.state.filter(|state| measured > before && state.last < 0) {
            report.violated(format!("{node} measured a duration of {}.", ms(state.last)), []);
        }
    }
}
