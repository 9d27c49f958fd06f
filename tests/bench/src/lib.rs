//! The workloads of the simulator and explorer benchmarks. The same code runs natively and in WebAssembly, with a clock
//! passed in. Start with `measure` in this file; the programs in `benches/` print the results.

use lightcone_protocols::consensus::raft::Raft;
use lightcone_sim::ids::EntryId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::faults::{Fault, RandomFaultKind};
use lightcone_sim::scenario::{ClockSpec, Entry, Latency, Reorder, WeightedOp};
use lightcone_sim::trace::EventKind;
use lightcone_sim::{Action, Cursor, NodeId, Ns, Run, Scenario, Session};
use serde::{Deserialize, Serialize};

pub mod explore;
pub mod programs;
#[cfg(target_arch = "wasm32")]
mod wasm;

const MOVES: usize = 5_000;

/// The benchmark scenario: five Raft servers, eight clients that write continuously, and 1 % message loss. Every 1.5 s
/// the next server pauses for 400 ms, which forces leader changes.
pub fn scenario() -> Scenario {
    let mut scenario = Scenario::new("raft", 5);
    scenario.until = Ns::s(3_600);
    scenario.network.loss_ppm = 10_000;
    scenario.workload.clients = 8;
    scenario.workload.start = Ns::ms(500);
    scenario.workload.every = Ns::ms(20);
    scenario.workload.ops =
        (0..16).map(|key| WeightedOp { op: format!("put k{key} {{n}}"), weight: 1 }).collect();
    for turn in 0..2_390_u32 {
        let node = NodeId::server((turn % 5) as u16);
        let at = Ns::ms(2_000) + Ns::ms(1_500 * u64::from(turn));
        scenario.script.push(Entry {
            id: EntryId(2 * turn + 1),
            at,
            rank: 0,
            action: Action::Pause { node, vm: false },
        });
        let back = Entry {
            id: EntryId(2 * turn + 2),
            at: at + Ns::ms(400),
            rank: 0,
            action: Action::Resume { node },
        };
        scenario.script.push(back);
    }
    scenario
}

/// The benchmark scenario with all engine models enabled: long-tailed latency, duplicated, reordered and corrupted
/// messages, limited bandwidth, clock errors, a slow server, and random faults, including Byzantine ones.
pub fn every_model() -> Scenario {
    let mut scenario = scenario();
    let network = &mut scenario.network;
    network.latency = Latency::LogNormal { median: Ns::ms(18), p99: Ns::ms(60) };
    network.duplicate_ppm = 5_000;
    network.reorder = Some(Reorder { ppm: 10_000, by: Ns::ms(20) });
    network.corrupt_ppm = 500;
    (network.bandwidth, network.queue) = (Some(1_000_000), Some(64));
    for number in 0..5_u16 {
        let odd = i64::from(number) - 2;
        let spec = ClockSpec {
            offset: odd * 10_000_000,
            drift_ppm: odd * 50,
            rate_ppm: odd,
            uncertainty: Ns::ms(5),
            uncertainty_ppm: 200,
        };
        scenario.clocks.insert(NodeId::server(number), spec);
    }
    let (min, max, step) = (Ns::ms(50), Some(Ns::ms(400)), Ns::ZERO);
    let fault = |what, every| Fault { what, every: Ns::s(every), min, max, step };
    scenario.faults = vec![
        // Keep crashes rare: a restarted server replays its whole log. At one crash per minute, that would be half the
        // measured time.
        fault(RandomFaultKind::Crash, 600),
        fault(RandomFaultKind::Pause, 30),
        fault(RandomFaultKind::Cut, 60),
        fault(RandomFaultKind::Clock, 30),
        fault(RandomFaultKind::Byzantine, 120),
    ];
    scenario.push(Ns::s(1), Action::Slow { node: NodeId::server(4), step: Ns::us(200) });
    scenario
}

/// Runs at most `events` events. Returns the actual number and the elapsed milliseconds.
pub fn timed(scenario: Scenario, events: u64, now: &impl Fn() -> f64) -> Result<(u64, f64), String> {
    let mut run = Run::<Raft>::start(scenario).map_err(|error| error.to_string())?;
    let begin = now();
    run.run_until(Ns::s(3_600), events);
    Ok((run.trace().order().len() as u64, now() - begin))
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Figures {
    pub events: u64,
    /// The time to compute the run, with full trace, clocks and monitors.
    pub run_ms: f64,
    pub events_per_write: f64,
    /// The length of the longest log at the end.
    pub log: u64,
    pub elections: u64,
    /// The percentage of messages dropped by random loss.
    pub lost_percent: f64,
    /// SHA-256 of the trace, in hex.
    pub hash: String,
    /// The time to step the playhead forward by one event, updating all nodes' states.
    pub step_us: f64,
    pub back_us: f64,
    /// The time to seek to a random event.
    pub seek_us: f64,
}

/// Computes one run for each of `lengths`, in events, and times playhead moves in it. `now` is a clock in milliseconds.
///
/// Moves alternate between the runs, so that changes in machine speed affect all equally. This also keeps the CPU
/// caches cold, as they are when the page renders between moves.
pub fn measure(lengths: &[u64], now: impl Fn() -> f64) -> Result<Vec<Figures>, String> {
    let mut runs = Vec::new();
    for &events in lengths {
        let mut run = Run::<Raft>::start(scenario()).map_err(|error| error.to_string())?;
        let begin = now();
        run.run_until(Ns::s(3_600), events);
        runs.push((run, now() - begin));
    }
    let moves = moves(&runs, &now);
    let figures = runs.iter().zip(moves).map(|((run, run_ms), [step_us, back_us, seek_us])| Figures {
        run_ms: *run_ms,
        step_us,
        back_us,
        seek_us,
        ..describe(run)
    });
    Ok(figures.collect())
}

fn describe(run: &Run<Raft>) -> Figures {
    let trace = run.trace();
    let events = trace.order().len() as u64;
    let writes =
        trace.lanes().flat_map(|(_, lane)| &lane.events).filter(|event| event.kind == EventKind::Op).count();
    let sent: usize = trace.lanes().map(|(_, lane)| lane.messages.len()).sum();
    let lost = trace
        .messages()
        .filter(|(_, message)| message.fate.kind == lightcone_sim::trace::FateKind::Dropped)
        .count();
    let statuses = trace.lanes().flat_map(|(_, lane)| &lane.statuses);
    let elections =
        statuses.filter(|(_, status)| status.is_some_and(|status| status.role == "leader")).count() as u64;
    let mut cursor = Cursor::new(run);
    cursor.seek(run, Key::end_of(trace.reached()));
    let logs = (0..5).filter_map(|server| cursor.state(run, NodeId::server(server)));
    let log = logs.map(|(_, stable)| stable.log.last_index().0).max().unwrap_or(0);
    let hash = run.hash(Key::end_of(trace.reached())).iter().map(|byte| format!("{byte:02x}")).collect();
    Figures {
        events,
        run_ms: 0.0,
        events_per_write: events as f64 / writes.max(1) as f64,
        log,
        elections,
        lost_percent: 100.0 * lost as f64 / sent.max(1) as f64,
        hash,
        step_us: 0.0,
        back_us: 0.0,
        seek_us: 0.0,
    }
}

/// Returns each run's mean microseconds for `[step, step back, seek]`, at pseudo-random positions.
fn moves(runs: &[(Run<Raft>, f64)], now: &impl Fn() -> f64) -> Vec<[f64; 3]> {
    let mut movers: Vec<Mover<'_>> = runs.iter().map(|(run, _)| Mover::new(run)).collect();
    for turn in 1..=MOVES {
        for mover in &mut movers {
            mover.turn(turn, now);
        }
    }
    movers.into_iter().map(|mover| mover.spent.map(|ms| ms * 1_000.0 / MOVES as f64)).collect()
}

/// A playhead in a run, with the total milliseconds spent on `[step, step back, seek]`.
struct Mover<'a> {
    run: &'a Run<Raft>,
    cursor: Cursor<Raft>,
    spent: [f64; 3],
}

impl<'a> Mover<'a> {
    fn new(run: &'a Run<Raft>) -> Mover<'a> {
        Mover { run, cursor: Cursor::new(run), spent: [0.0; 3] }
    }

    fn turn(&mut self, turn: usize, now: &impl Fn() -> f64) {
        let trace = self.run.trace();
        let order = trace.order();
        // Multiplying by a large odd number scatters the positions over the run.
        let index = turn.wrapping_mul(0x9E37_79B9) % (order.len() - 1);
        let key = |index: usize| trace.event(order[index]).map_or(Key::START, |event| event.key);
        let goals = [key(index), key(index + 1), key(index)];
        let mut last = now();
        let [seek, step, back] = goals.map(|goal| {
            self.cursor.seek(self.run, goal);
            let before = std::mem::replace(&mut last, now());
            last - before
        });
        for (spent, ms) in self.spent.iter_mut().zip([step, back, seek]) {
            *spent += ms;
        }
    }
}
