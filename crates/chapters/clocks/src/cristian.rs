//! Cristian's algorithm (Cristian, *Probabilistic clock synchronization*, Distributed Computing 3, 1989).
//!
//! A node asks the time server for the time, and receives T after a round trip of 2D on its own clock. The reply took
//! between `min` and 2D − `min`. If no clock drifts by more than ρ, the server's clock therefore shows between T +
//! min(1 − ρ) and T + 2D(1 + ρ)/(1 − ρ) − min(1 + ρ). (The paper drops the terms in ρ².)
//!
//! The node sets its clock to the midpoint, so the error is at most half the interval: D − `min` without drift. The
//! actual error depends on how asymmetric the delays are. After a round trip that is too long, the node retries.

use lightcone_building_blocks::params;
use lightcone_building_blocks::readings::{ms, signed};
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::protocol::pictures::{Form, Item, Picture};
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{Info, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::scenario::{ClockSpec, Latency, LinkSpec};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, LocalNs, NodeId, Nodes, Ns, Protocol, Scenario};

/// The node whose wall clock is the reference.
pub const TIME_SERVER: NodeId = NodeId::server(0);
/// The request timeout.
const PATIENCE: Ns = Ns::s(1);
const MILLION: i128 = 1_000_000;

#[derive(Debug)]
pub struct Cristian {
    params: Params,
}

params! {
    pub struct Params {
        pub period: Ns = Ns::ms(500) => "from one synchronisation to the next, in ns of local time",
        pub accept: Ns = Ns::ZERO => "a round trip that takes longer is tried again, in ns; 0: any will do",
        pub tries: u32 = 3 => "how many retries are made before the shortest round trip is used",
        pub min: Ns = Ns::ZERO => "the shortest known message delay, in ns",
        /// The paper's ρ.
        pub rho_ppm: u32 = 200 => "the largest clock drift, in parts per million",
    }
}

impl Params {
    /// Returns how far two clocks can drift apart while `since` elapses on one of them.
    pub(crate) fn drifted(&self, since: Ns) -> Ns {
        let rho = i128::from(self.rho_ppm);
        Ns((i128::from(since.0) * 2 * rho + MILLION - rho - 1).div_euclid(MILLION - rho) as u64)
    }

    /// Returns the offset to add to the server's reading, in ns, and the error bound.
    pub fn estimate(&self, round_trip: Ns) -> (i64, Ns) {
        let rho = i128::from(self.rho_ppm);
        let (min, round_trip) = (i128::from(self.min.0), i128::from(round_trip.0));
        let lower = (min * (MILLION - rho)).div_euclid(MILLION);
        let upper = (round_trip * (MILLION + rho) + MILLION - rho - 1).div_euclid(MILLION - rho)
            - (min * (MILLION + rho)).div_euclid(MILLION);
        let middle = (lower + upper).div_euclid(2);
        (middle as i64, Ns((upper - middle).max(0) as u64))
    }
}

/// Requests are numbered, so that stale replies can be ignored.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Ask(u32),
    /// The request's number, and the server's clock when the request arrived.
    Time(u32, LocalNs),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Period,
    /// The request has timed out.
    Patience,
}

/// A node's volatile state. The time server keeps the default.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct State {
    /// The offset added to the machine's wall clock, in ns.
    correction: i64,
    pub syncs: u32,
    /// The clock reading and error bound at the last synchronisation.
    pub set: Option<(LocalNs, Ns)>,
    /// The number of the latest request.
    question: u32,
    /// The send time of the request in flight, on the monotonic clock.
    asked: Option<Ns>,
    /// The number of retries in the current synchronisation.
    tried: u32,
    /// The reply with the shortest round trip in the current synchronisation.
    best: Option<Answer>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Answer {
    round_trip: Ns,
    /// The arrival time, on the monotonic clock.
    came: Ns,
    /// The estimated server time on arrival, accurate to within `error`.
    time: LocalNs,
    error: Ns,
}

impl Protocol for Cristian {
    type Params = Params;
    type State = State;
    /// The latest request number. Persisted so that a reply from before a restart matches no later request.
    type Stable = u32;
    type Msg = Msg;
    type Timer = Timer;
    type Op = String;
    type Ret = String;
    const NAME: &'static str = "cristian";
    const TITLE: &'static str = "Cristian's algorithm";
    const SUMMARY: &'static str =
        "Nodes set their clocks by a time server, and half the round trip bounds their error";
    const INFO: Info = Info {
        scenario: Some(Self::scenario),
        opens_with: &[crate::TRUE_TIME_AXIS],
        ops: &["time"],
        spoken: &[("{} ms", "time: {} ms")],
        plain_clients: true,
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(params: Params, nodes: Nodes) -> Result<Cristian, String> {
        if params.period < Ns::ms(1) || params.period > Ns::s(3_600) {
            return Err("`period` must be from 1 ms to an hour".to_owned());
        }
        if params.rho_ppm > 500_000 {
            return Err("`rho_ppm` must be 500000 at most: half or double speed".to_owned());
        }
        if params.min > Ns::s(3_600) {
            return Err("`min` must be an hour at most".to_owned());
        }
        if nodes.servers < 2 {
            return Err("there must be a time server, A, and another node at least".to_owned());
        }
        Ok(Cristian { params })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Cristian>) -> State {
        let mut state = State::default();
        if ctx.me() != TIME_SERVER {
            self.ask(&mut state, ctx);
        }
        state
    }

    fn on(&self, state: &mut State, event: Event<'_, Cristian>, ctx: &mut Ctx<'_, Cristian>) {
        let me = ctx.me();
        match event {
            Event::Message { from, msg: &Msg::Ask(number) } => {
                let now = ctx.now().saturating_add(state.correction);
                ctx.note(|| format!("{me} answers with its clock's reading, {}.", ms(now)));
                ctx.send(from, Msg::Time(number, now));
            }
            Event::Message { msg: &Msg::Time(number, time), .. } => {
                let Some(asked) = state.asked.filter(|_| number == state.question) else {
                    return ctx.note(|| format!("{me} ignores the answer: it no longer waits for it."));
                };
                state.asked = None;
                self.hear(state, time, ctx.monotonic().since(asked), ctx);
            }
            Event::Timer(Timer::Period) => {
                state.tried = 0;
                state.best = None;
                self.ask(state, ctx);
            }
            Event::Timer(Timer::Patience) => {
                ctx.note(|| format!("{me} has had no answer from {TIME_SERVER} for {PATIENCE}."));
                ctx.headline(Rank::Turn, "timeout", || {
                    format!("{me} times out: no answer from {TIME_SERVER}")
                });
                state.asked = None;
                self.try_again(state, ctx);
            }
            Event::Op { id, .. } => {
                let now = ctx.now().saturating_add(state.correction);
                ctx.note(|| format!("{me} reads its own corrected clock: {}.", ms(now)));
                ctx.reply(id, ms(now));
            }
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Cristian>>> {
        vec![Box::new(Accuracy::default())]
    }

    fn promises(&self) -> Promises {
        let under = Hazards::ASYNCHRONOUS.without(&[Hazard::Skew, Hazard::Jump, Hazard::Drift]);
        Promises::invariants(under).time_server(NodeId::server(0)).skew(Ns::s(3_600))
    }
}

impl Words for Cristian {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence) = match msg {
            Msg::Ask(_) => ("ask", "time?".to_owned(), "What time is it?".to_owned()),
            Msg::Time(_, time) => {
                ("time", ms(*time), format!("My clock showed {} when your question arrived.", ms(*time)))
            }
        };
        MsgView { kind, label, sentence, epoch: None, routine: false }
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Period => "time to ask",
            Timer::Patience => "no answer",
        }
        .to_owned()
    }
}

impl Pictures for Cristian {
    fn status(&self, state: &State, _: &u32) -> Status {
        let role = match (state.question, state.syncs) {
            (0, _) => "time server",
            (_, 0) => "not set yet",
            _ => "synchronised",
        };
        let weight = match role {
            "time server" => Weight::Thick,
            "synchronised" => Weight::Thin,
            _ => Weight::Dashed,
        };
        Status { role, weight, epoch: None }
    }

    fn correction(&self, state: &State) -> i64 {
        state.correction
    }

    fn view(&self, state: &State, _: &u32) -> View {
        let view =
            View::default().field("correction", signed(state.correction)).field("times set", state.syncs);
        match state.set {
            Some((clock, error)) => {
                view.field("last set to", ms(clock)).field("error at most", ms(error.0 as i64))
            }
            None => view,
        }
    }

    fn pictures(&self, state: Option<&State>, _: &u32) -> Vec<Picture> {
        let Some(state) = state else { return Vec::new() };
        let error = state.set.map(|(_, error)| {
            Picture::value("error when set", Item::new(format!("±{}", ms(error.0 as i64))))
        });
        [Picture::new("clock", Form::Clock)].into_iter().chain(error).collect()
    }
}

impl Cristian {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(4), ..Scenario::new(Self::NAME, nodes.unwrap_or(3)) };
        scenario.workload.clients = 0;
        scenario.network.latency = Latency::Constant(Ns::ms(20));
        for node in (1..scenario.nodes).map(NodeId::server) {
            let (offset, drift_ppm) =
                if node.number() % 2 == 1 { (150_000_000, 0) } else { (-100_000_000, 100) };
            scenario.clocks.insert(node, ClockSpec { offset, drift_ppm, ..ClockSpec::default() });
            // Give every second node a return path that is slower than its outbound path.
            if node.number() % 2 == 0 {
                let latency = Some(Latency::Constant(Ns::ms(80)));
                let back = LinkSpec::usual(TIME_SERVER, node);
                scenario.network.links.push(LinkSpec { latency, ..back });
            }
        }
        scenario
    }

    fn ask(&self, state: &mut State, ctx: &mut Ctx<'_, Cristian>) {
        let me = ctx.me();
        ctx.note(|| format!("{me} asks {TIME_SERVER} for the time, and starts to measure the round trip."));

        ctx.persist(|question| *question += 1);
        state.question = *ctx.stable();
        state.asked = Some(ctx.monotonic());
        ctx.send(TIME_SERVER, Msg::Ask(state.question));
        ctx.set_timer_after(Timer::Patience, PATIENCE);
    }

    fn hear(&self, state: &mut State, time: LocalNs, round_trip: Ns, ctx: &mut Ctx<'_, Cristian>) {
        let (after, error) = self.params.estimate(round_trip);
        if state.best.is_none_or(|best| round_trip < best.round_trip) {
            let time = time.saturating_add(after);
            state.best = Some(Answer { round_trip, came: ctx.monotonic(), time, error });
        }

        if self.params.accept > Ns::ZERO && round_trip > self.params.accept {
            let me = ctx.me();
            ctx.note(|| format!("The round trip took {round_trip}: too long for an accurate reading."));
            ctx.headline(Rank::Step, ("slow", me), || {
                format!("{me}'s reading is too slow: the round trip took {}", about(round_trip.0))
            });
            return self.try_again(state, ctx);
        }
        self.set(state, ctx);
    }

    fn try_again(&self, state: &mut State, ctx: &mut Ctx<'_, Cristian>) {
        if state.tried < self.params.tries {
            state.tried += 1;
            self.ask(state, ctx);
        } else {
            self.set(state, ctx);
        }
    }

    fn set(&self, state: &mut State, ctx: &mut Ctx<'_, Cristian>) {
        let me = ctx.me();
        if let Some(best) = state.best.take() {
            // The best reply may be from an earlier attempt, so add the time elapsed since.
            let since = ctx.monotonic().since(best.came);
            let clock = best.time.saturating_add_unsigned(since.0);
            let error = best.error + self.params.drifted(since);
            let step = clock.saturating_sub(ctx.now()).saturating_sub(state.correction);

            state.correction = clock.saturating_sub(ctx.now());
            state.syncs += 1;
            state.set = Some((clock, error));

            let round_trip = best.round_trip;
            ctx.note(|| {
                format!(
                    "The round trip took {round_trip}: {me} sets its clock to {}, with an error of at most {error}.",
                    ms(clock)
                )
            });
            if state.syncs == 1 || state.tried > 0 || step.unsigned_abs() >= Ns::ms(1).0 {
                ctx.headline(Rank::Step, ("set", me, state.syncs), || {
                    format!("{}: its error bound is {}", moved(me, step), about(error.0))
                });
            }
        }

        ctx.cancel(Timer::Patience);
        ctx.set_timer_after(Timer::Period, self.params.period);
    }
}

/// A duration in ns, rounded to whole milliseconds if it has any.
fn about(span: u64) -> String {
    const MS: u64 = 1_000_000;
    if span < MS { Ns(span).to_string() } else { format!("{} ms", span.saturating_add(MS / 2) / MS) }
}

/// The title for a step of a node's clock, in ns.
pub(crate) fn moved(node: NodeId, step: i64) -> String {
    let span = about(step.unsigned_abs());
    match step {
        ..=-1_000_000 => format!("{node} corrects by −{span}"),
        1_000_000.. => format!("{node} corrects by +{span}"),
        _ => format!("{node} sets its clock"),
    }
}

/// Checks that a freshly set clock is within its claimed error bound of true time (§4). Fails if the time server is
/// wrong or a clock drifts by more than ρ.
#[derive(Clone, Debug, Default)]
struct Accuracy(Map<NodeId, u32>);

impl Monitor<Cristian> for Accuracy {
    fn name(&self) -> &'static str {
        "accuracy"
    }

    fn observe(&mut self, seen: Seen<'_, Cristian>, report: &mut Report<'_>) {
        let node = seen.event.node;
        let Some((state, (clock, bound))) = seen.state.and_then(|state| Some((state, state.set?))) else {
            self.0.remove(&node);
            return;
        };
        if self.0.insert(node, state.syncs) == Some(state.syncs) {
            return;
        }
        let error = clock.saturating_sub(seen.at.0 as LocalNs);
        if error.unsigned_abs() > bound.0 {
            let text = format!(
                "{node} sets its clock to {} and believes to be wrong by {bound} at most; it is {}, wrong by {}.",
                ms(clock),
                ms(seen.at.0 as LocalNs),
                signed(error)
            );
            report.violated(text, []);
        }
    }
}
