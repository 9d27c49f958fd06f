//! The Berkeley algorithm (Gusella and Zatti, *The Accuracy of the Clock Synchronization Achieved by TEMPO in Berkeley
//! UNIX 4.3BSD*, IEEE Transactions on Software Engineering 15(7), 1989).
//!
//! There is no reference clock. A master polls all nodes and estimates each clock's offset, assuming that the reply
//! took half the round trip. To exclude outliers, it averages the largest set of clocks that lie within γ of each
//! other. It then gives every node, including itself, a correction. Master election is not implemented: the master is
//! always A.

use itertools::Itertools;
use lightcone_building_blocks::params;
use lightcone_building_blocks::readings::{ms, signed};
use lightcone_building_blocks::words::servers;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::protocol::pictures::{Form, Item, Picture};
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{Info, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::scenario::{ClockSpec, Latency};
use lightcone_sim::sorted::{Map, sort};
use lightcone_sim::{Ctx, Event, LocalNs, NodeId, Nodes, Ns, Protocol, Scenario};

use crate::cristian::moved;

pub(crate) const MASTER: NodeId = NodeId::server(0);

#[derive(Debug)]
pub struct Berkeley {
    params: Params,
}

params! {
    pub struct Params {
        pub period: Ns = Ns::s(1) => "from one round to the next, in ns of local time",
        pub wait: Ns = Ns::ms(200) => "how long the master waits for answers, in ns of local time",
        /// The paper's γ.
        pub gamma: Ns = Ns::ms(100) => "clocks further apart than this are not averaged together, in ns",
        pub rho_ppm: u32 = 200
            => "the largest clock drift, in parts per million; only the monitor looks at it",
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Ask(u32),
    /// The round and the sender's clock reading.
    Clock(u32, LocalNs),
    /// The round, the correction in ns, and the measured round trip. Half the round trip bounds the error.
    Adjust(u32, i64, Ns),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Period,
    /// Ends the round, leaving out nodes that have not replied.
    Wait,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct State {
    /// The offset added to the machine's wall clock, in ns.
    correction: i64,
    /// The last correction: its round, the corrected clock reading, and the measured round trip.
    pub adjusted: Option<(u32, LocalNs, Ns)>,
    /// Master only: the round in progress.
    round: Option<Round>,
    /// The number of the latest round that this node has started or answered.
    rounds: u32,
    /// Master only: the nodes included in the last average.
    counted: Vec<NodeId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Round {
    /// The time of the poll, on the monotonic clock.
    asked: Ns,
    /// Each node's clock offset from the master's in ns, and the measured round trip.
    differences: Map<NodeId, (i64, Ns)>,
}

/// Averages the largest subset of `numbers` whose spread is at most `gamma`; the lowest such subset wins a tie. Also
/// returns, for each number, whether it was included.
pub fn fault_tolerant_average(numbers: &[i64], gamma: Ns) -> (i64, Vec<bool>) {
    let mut sorted = numbers.to_vec();
    sort(&mut sorted);
    let apart = |from: usize, to: usize| i128::from(sorted[to]) - i128::from(sorted[from]);
    let reach =
        |from: usize| (from..sorted.len()).take_while(|&to| apart(from, to) <= i128::from(gamma.0)).count();
    let mut best = (0, 0);
    for from in 0..sorted.len() {
        if reach(from) > best.1 {
            best = (from, reach(from));
        }
    }
    let set = &sorted[best.0..best.0 + best.1];
    let (Some(&least), Some(&most)) = (set.first(), set.last()) else { return (0, Vec::new()) };
    let sum: i128 = set.iter().map(|&number| i128::from(number)).sum();
    let average = sum.div_euclid(set.len() as i128) as i64;
    (average, numbers.iter().map(|number| (least..=most).contains(number)).collect_vec())
}

impl Protocol for Berkeley {
    type Params = Params;
    type State = State;
    /// The latest round started or answered. Persisted so that messages from before a restart are ignored.
    type Stable = u32;
    type Msg = Msg;
    type Timer = Timer;
    type Op = String;
    type Ret = String;
    const NAME: &'static str = "berkeley";
    const TITLE: &'static str = "Berkeley algorithm";
    const SUMMARY: &'static str =
        "Clocks agree without a time server: a master averages them, ignores outliers, and corrects all";
    const INFO: Info =
        Info { scenario: Some(Self::scenario), ops: &["time"], plain_clients: true, ..Params::INFO };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(params: Params, nodes: Nodes) -> Result<Berkeley, String> {
        let hour = Ns::s(3_600);
        if params.wait < Ns::ms(1) || params.period <= params.wait || params.period > hour {
            return Err("`wait` must be 1 ms at least, and `period` longer, up to an hour".to_owned());
        }
        if params.rho_ppm > 500_000 {
            return Err("`rho_ppm` must be 500000 at most: half or double speed".to_owned());
        }
        if nodes.servers < 2 {
            return Err("there must be a master, A, and another node at least".to_owned());
        }
        Ok(Berkeley { params })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Berkeley>) -> State {
        let mut state = State::default();
        if ctx.me() == MASTER {
            self.begin(&mut state, ctx);
        }
        state
    }

    fn on(&self, state: &mut State, event: Event<'_, Berkeley>, ctx: &mut Ctx<'_, Berkeley>) {
        let me = ctx.me();
        let clock = ctx.now().saturating_add(state.correction);
        match event {
            Event::Message { from, msg: &Msg::Ask(round) } => {
                if round > *ctx.stable() {
                    ctx.persist(|latest| *latest = round);
                    state.rounds = round;
                }
                ctx.note(|| format!("{me} answers with its clock's reading, {}.", ms(clock)));
                ctx.send(from, Msg::Clock(round, clock));
            }
            Event::Message { from, msg: &Msg::Clock(number, theirs) } => {
                let Some(round) = state.round.as_mut().filter(|_| number == state.rounds) else {
                    return ctx.note(|| format!("{from} answers too late and is left out."));
                };

                let round_trip = ctx.monotonic().since(round.asked);
                let difference = theirs.saturating_add_unsigned(round_trip.0 / 2).saturating_sub(clock);
                ctx.note(|| {
                    format!(
                        "{from}'s clock differs from {me}'s by {}, give or take {}.",
                        signed(difference),
                        Ns(round_trip.0 / 2)
                    )
                });
                round.differences.get_or_insert(from, (difference, round_trip));
                ctx.toward(("average", number), || {
                    format!("{me} reads {from}'s clock: {} from its own", signed(difference))
                });
            }
            Event::Message { msg: &Msg::Adjust(round, by, round_trip), .. } => {
                // Ignore stale and duplicate corrections. A correction is valid only for the clock reading of its own
                // round, and the next round corrects the full offset anyway.
                if round == state.rounds && state.adjusted.is_none_or(|(last, ..)| round > last) {
                    if state.adjusted.is_none() || is_beyond_noise(by, round_trip) {
                        ctx.headline(Rank::Step, ("correction", round, me), || {
                            format!("{}: as {MASTER} tells it to", moved(me, by))
                        });
                    }
                    state.adjust(round, by, round_trip, ctx);
                } else {
                    ctx.note(|| {
                        format!("{me} ignores the correction of round {round}: it is stale or a duplicate.")
                    });
                }
            }
            Event::Timer(Timer::Wait) => self.end(state, ctx),
            Event::Timer(Timer::Period) => self.begin(state, ctx),
            Event::Op { id, .. } => {
                ctx.note(|| format!("{me} reads its own clock: {}.", ms(clock)));
                ctx.reply(id, ms(clock));
            }
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Berkeley>>> {
        vec![Box::new(Agreement::default())]
    }

    fn promises(&self) -> Promises {
        Promises::invariants(Hazards::of(&[Hazard::Skew, Hazard::Duplicate, Hazard::Loss, Hazard::Crash]))
    }
}

impl Words for Berkeley {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence) = match msg {
            Msg::Ask(_) => ("ask", "clock?".to_owned(), "What does your clock show?".to_owned()),
            Msg::Clock(_, clock) => ("clock", ms(*clock), format!("My clock shows {}.", ms(*clock))),
            Msg::Adjust(_, by, _) => {
                ("adjust", signed(*by), format!("Correct your clock by {}.", signed(*by)))
            }
        };
        MsgView { kind, label, sentence, epoch: None, routine: false }
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Period => "next round",
            Timer::Wait => "end of the round",
        }
        .to_owned()
    }
}

impl Pictures for Berkeley {
    fn status(&self, state: &State, _: &u32) -> Status {
        match state {
            // Only the master has a round in progress or a list of averaged nodes.
            _ if state.round.is_some() || !state.counted.is_empty() => {
                Status { role: "master", weight: Weight::Thick, epoch: None }
            }
            State { adjusted: Some(_), .. } => {
                Status { role: "corrected", weight: Weight::Thin, epoch: None }
            }
            _ => Status { role: "not corrected yet", weight: Weight::Dashed, epoch: None },
        }
    }

    fn correction(&self, state: &State) -> i64 {
        state.correction
    }

    fn view(&self, state: &State, _: &u32) -> View {
        let mut view = View::default().field("correction", signed(state.correction));
        if let Some((round, clock, _)) = state.adjusted {
            view = view.field("last corrected to", ms(clock)).field("in round", round);
        }
        if !state.counted.is_empty() {
            view = view.field("average of", state.counted.iter().join(", "));
        }
        let heard = state.round.iter().flat_map(|round| &round.differences);
        heard.fold(view, |view, (node, (difference, _))| {
            view.field("heard", format!("{node} {}", signed(*difference)))
        })
    }

    fn pictures(&self, state: Option<&State>, _: &u32) -> Vec<Picture> {
        let Some(state) = state else { return Vec::new() };
        let heard = state.round.iter().flat_map(|round| &round.differences);
        let heard = heard.map(|(node, (difference, _))| Item::new(signed(*difference)).version(node));
        vec![
            Picture::new("clock", Form::Clock),
            Picture::value("correction", Item::new(signed(state.correction))),
            Picture::set("heard", heard),
        ]
    }
}

impl Berkeley {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(4), ..Scenario::new(Self::NAME, nodes.unwrap_or(4)) };
        scenario.workload.clients = 0;
        scenario.network.latency = Latency::Uniform { min: Ns::ms(10), max: Ns::ms(30) };
        // The last node's clock is an outlier.
        for node in (1..scenario.nodes).map(NodeId::server) {
            let is_last = node.number() + 1 == scenario.nodes;
            let offset = match node.number() % 2 {
                _ if is_last => 2_000_000_000,
                1 => 60_000_000,
                _ => -30_000_000,
            };
            scenario.clocks.insert(node, ClockSpec { offset, ..ClockSpec::default() });
        }
        scenario
    }

    fn begin(&self, state: &mut State, ctx: &mut Ctx<'_, Berkeley>) {
        ctx.persist(|round| *round += 1);
        state.rounds = *ctx.stable();
        state.round = Some(Round { asked: ctx.monotonic(), differences: Map::new() });

        ctx.note(|| format!("The master {MASTER} begins round {}, and asks for every clock.", state.rounds));
        for node in ctx.peers() {
            ctx.send(node, Msg::Ask(state.rounds));
        }
        ctx.set_timer_after(Timer::Wait, self.params.wait);
        ctx.set_timer_after(Timer::Period, self.params.period);
    }

    fn end(&self, state: &mut State, ctx: &mut Ctx<'_, Berkeley>) {
        let me = ctx.me();
        let Some(round) = state.round.take() else { return };
        let heard = std::iter::once((MASTER, (0, Ns::ZERO))).chain(round.differences).collect_vec();
        let differences = heard.iter().map(|(_, (difference, _))| *difference).collect_vec();
        let (average, counts) = fault_tolerant_average(&differences, self.params.gamma);

        let counted = heard
            .iter()
            .zip(&counts)
            .filter(|(_, counts)| **counts)
            .map(|(&(node, _), _)| node)
            .collect_vec();
        let is_news = counted != state.counted
            || heard
                .iter()
                .skip(1)
                .any(|&(_, (difference, trip))| is_beyond_noise(average.saturating_sub(difference), trip));
        state.counted = counted;

        let left_out = heard.len() - state.counted.len();
        ctx.note(|| {
            let left_out = match left_out {
                0 => String::new(),
                count => format!(". It leaves out {count} of the clocks as too far off"),
            };
            format!("The average differs from {me}'s clock by {}{left_out}.", signed(average))
        });
        if is_news {
            let all = ctx.server_count();
            ctx.headline(Rank::Step, ("average", state.rounds), || {
                average_heading(&heard, &state.counted, all)
            });
        }

        for (node, (difference, round_trip)) in heard {
            let by = average.saturating_sub(difference);
            if node == MASTER {
                state.adjust(state.rounds, by, round_trip, ctx);
            } else {
                ctx.send(node, Msg::Adjust(state.rounds, by, round_trip));
            }
        }
    }
}

/// Whether a correction is more than the errors of two measurements can explain.
fn is_beyond_noise(correction: i64, round_trip: Ns) -> bool {
    correction.unsigned_abs() > round_trip.0
}

fn average_heading(heard: &[(NodeId, (i64, Ns))], counted: &[NodeId], all: usize) -> String {
    let answered = heard.iter().map(|&(node, _)| node).collect_vec();
    let outliers = answered.iter().filter(|node| !counted.contains(node)).collect_vec();
    let silent = (0..all as u16).map(NodeId::server).filter(|node| !answered.contains(node)).collect_vec();

    let title = match counted.len() {
        1 => format!("{MASTER} uses only one clock"),
        count => format!("{MASTER} averages {count} clocks"),
    };
    match (outliers.len(), silent.len()) {
        (0, 0) => format!("{title}: none is left out"),
        (0, _) => format!("{title}: no answer from {}", servers(&silent)),
        (1, _) => format!("{title}: {} is too far off", servers(outliers)),
        _ => format!("{title}: {} are too far off", servers(outliers)),
    }
}

impl State {
    fn adjust(&mut self, round: u32, by: i64, round_trip: Ns, ctx: &mut Ctx<'_, Berkeley>) {
        let me = ctx.me();
        self.correction = self.correction.saturating_add(by);
        self.adjusted = Some((round, ctx.now().saturating_add(self.correction), round_trip));
        ctx.note(|| format!("{me} corrects its clock by {}.", signed(by)));
    }
}

/// Checks that two clocks corrected in the same round differ by at most half the sum of their round-trip times, plus
/// drift. Can fail if a clock jumps during a round or drifts by more than ρ.
#[derive(Clone, Debug, Default)]
struct Agreement {
    /// The current round. `corrected` holds its corrections as `(event, error against true time in ns, round trip)`.
    round: u32,
    began: Ns,
    corrected: Vec<(EventId, i64, Ns)>,
}

impl Monitor<Berkeley> for Agreement {
    fn name(&self) -> &'static str {
        "agreement"
    }

    fn observe(&mut self, seen: Seen<'_, Berkeley>, report: &mut Report<'_>) {
        let (node, Some(state)) = (seen.event.node, seen.state) else { return };
        if node == MASTER && state.round.is_some() && state.rounds != self.round {
            (self.round, self.began) = (state.rounds, seen.at);
            self.corrected.clear();
        }
        let Some((round, clock, round_trip)) = state.adjusted else { return };
        if round != self.round || self.corrected.iter().any(|(event, ..)| event.node == node) {
            return;
        }
        let error = clock.saturating_sub(seen.at.0 as LocalNs);
        let rho = u128::from(seen.protocol.params.rho_ppm);
        // Allow for both clocks' drift since the round began, and for rounding.
        let drifted = (u128::from(seen.at.since(self.began).0) * 3 * rho / 1_000_000) as u64 + 2;
        for &(event, other, trip) in &self.corrected {
            let allowed = Ns(round_trip.0 / 2 + trip.0 / 2 + drifted);
            if error.abs_diff(other) > allowed.0 {
                let apart = ms(error.abs_diff(other) as i64);
                let text = format!(
                    "{} and {node} were corrected in round {round}, and are {apart} apart, more than {allowed}.",
                    event.node
                );
                report.violated(text, [event]);
            }
        }
        self.corrected.push((seen.event, error, round_trip));
    }
}
