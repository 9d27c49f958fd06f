//! The engine: the event loop, and the trace and checkpoints that it records.
//!
//! `run = simulate(scenario)` is a pure function. The loop pops the least key from the queue, runs one step of one
//! node, and asks the network for the fate of the messages sent. There is no shared random stream, ties do not depend
//! on insertion order, and nodes interact only by messages. So an edit can change only its causal future.
//!
//! The engine is not generic, so it is compiled once. It calls the protocol through [`AnyProtocol`], and a [`Machine`]
//! stores the nodes' states and messages.

mod adapter;
mod calls;
mod growing;
mod line;
mod machine;
mod memory;
mod node;
mod part;
mod queue;
mod recent_views;
mod record;
mod replay;
mod reuse;
mod session;
mod snapshot;
mod steered;
mod step;
mod untraced;
mod watched;

use std::sync::Mutex;

pub(crate) use self::adapter::{Adapter, AnyProtocol, BadParams, Factory, configure};
pub use self::growing::Growing;
pub(crate) use self::line::Form;
pub(crate) use self::machine::Machine;
use self::node::LiveNode;
use self::queue::Queue;
use self::replay::Checkpoint;
pub(crate) use self::replay::Playback;
pub(crate) use self::reuse::head;
use self::snapshot::Snapshots;
pub(crate) use self::snapshot::is_silent;
pub use self::steered::Steered;
pub(crate) use self::untraced::Untraced;
use crate::causality::vectors::Vectors;
use crate::chance::Chance;
use crate::ids::{EventId, MsgId, OpSource};
use crate::network::Links;
use crate::order::{Key, TIMER};
use crate::protocol::any_ctx::Setting;
use crate::runaway::Guard;
use crate::scenario::plan::Plan;
use crate::session::Progress;
use crate::trace::{Cause, Instant, Lane, Trace};
use crate::validate::BadScenario;
use crate::{NodeId, Ns, Scenario};

/// One run of a scenario, whatever its protocol.
pub(crate) struct Engine {
    pub scenario: Scenario,
    pub machine: Machine,
    pub guard: Guard,
    plan: Plan,
    chance: Chance,
    pub trace: Trace,
    /// Each node's checkpoints, taken every [`replay::checkpoint_interval`] events of that node.
    checkpoints: Vec<Vec<Checkpoint>>,
    /// The messages in flight, recorded every [`MARK_EVERY`](crate::trace::MARK_EVERY) events.
    marks: Vec<Vec<MsgId>>,
    links: Links,
    pub nodes: Vec<LiveNode>,
    queue: Queue<Queued>,
    #[cfg(feature = "planted")]
    flaw: Option<crate::planted::Flaw>,
    #[cfg(feature = "planted")]
    counter: u64,
    under_way: Vec<MsgId>,
    snapshots: Snapshots,
    call_words: Mutex<calls::CallWords>,
    recent_views: recent_views::RecentViews,
}

impl Engine {
    /// Validates the scenario and creates a run with no events yet.
    pub fn start(scenario: Scenario, factory: &'static Factory) -> Result<Box<Engine>, BadScenario> {
        crate::validate::check(&scenario)?;
        let mut machine = Machine::new(factory, &scenario)?;
        machine.ctx.headlines = Some(Vec::new());
        let set = scenario.node_set();
        let plan = Plan::new(&scenario);
        let lanes = plan.clocks.iter().map(|clock| Lane::new(clock.clone()));
        let trace = Trace {
            nodes: set,
            lanes: lanes.collect(),
            order: Vec::new(),
            violations: Vec::new(),
            findings: std::sync::OnceLock::new(),
            observed: Vec::new(),
            cuts: plan.cuts.values().flatten().copied().collect(),
            held: plan.held.clone(),
            acted: plan.acted.iter().copied().collect(),
            reached: Ns::ZERO,
            is_timed: true,
            is_sketch: false,
            features: scenario.features(),
            fog: None,
            moves: scenario.moves.clone(),
            revised: None,
            marks: Vec::new(),
            vectors: Vectors::new(set.len()),
        };
        let mut engine = Engine {
            chance: Chance::new(scenario.seed),
            links: Links::new(&scenario.network),
            checkpoints: vec![Vec::new(); set.len()],
            nodes: vec![LiveNode::default(); set.len()],
            queue: Queue::new(),
            call_words: Mutex::default(),
            recent_views: Default::default(),
            guard: Guard::new(&scenario),
            #[cfg(feature = "planted")]
            flaw: None,
            #[cfg(feature = "planted")]
            counter: 0,
            marks: Vec::new(),
            under_way: Vec::new(),
            snapshots: Snapshots::new(set.len()),
            scenario,
            machine,
            plan,
            trace,
        };
        engine.fill_queue();
        Ok(Box::new(engine))
    }

    fn fill_queue(&mut self) {
        for node in self.trace.nodes.iter() {
            self.enqueue(Key::boot((Ns::ZERO, 0), node));
        }
        let script: Vec<Key> = self.script_keys().collect();
        #[cfg(feature = "planted")]
        let script = crate::planted::by_list(self.flaw, script, &self.scenario);
        script.into_iter().for_each(|key| self.enqueue(key));
        for client in (0..self.trace.nodes.clients).map(NodeId::client) {
            self.ask_at(client, self.scenario.workload.first_call(self.chance, &self.plan, client));
        }
        self.queue.plan();
    }

    /// The keys of the script's faults and calls.
    fn script_keys(&self) -> impl Iterator<Item = Key> {
        let environment =
            self.plan.environment.keys().map(|&(at, node, entry)| Key::environment(at, node, entry));
        let ops = self.plan.ops.iter().map(|(&entry, op)| Key::op(op.at, op.client, OpSource::Entry(entry)));
        environment.chain(ops)
    }

    #[cfg(not(feature = "planted"))]
    fn enqueue(&mut self, key: Key) {
        self.queue.push(key);
    }

    #[cfg(feature = "planted")]
    fn enqueue(&mut self, key: Key) {
        let is_flawed = self.flaw == Some(crate::planted::Flaw::TiesByInsertion);
        self.counter += u64::from(is_flawed);
        let index = self.counter;
        self.queue.push((key.instant(), index, key));
    }

    /// The queued keys, in no particular order.
    fn coming(&self) -> impl Iterator<Item = Key> + '_ {
        self.queue.iter().map(key_of)
    }

    /// The random source for the next message: always the run's own, unless `Flaw::SharedStream` is planted.
    fn chance_for_sending(&mut self) -> Chance {
        #[cfg(feature = "planted")]
        if self.flaw == Some(crate::planted::Flaw::SharedStream) {
            self.counter += 1;
            return Chance::new(self.scenario.seed.wrapping_mul(31).wrapping_add(self.counter));
        }
        self.chance
    }

    #[cfg(feature = "planted")]
    pub fn start_flawed(
        mut scenario: Scenario,
        flaw: crate::planted::Flaw,
        factory: &'static Factory,
    ) -> Result<Box<Engine>, BadScenario> {
        if flaw == crate::planted::Flaw::EntriesByPosition {
            for (entry, index) in scenario.script.iter_mut().zip(1..) {
                entry.id = crate::ids::EntryId(index);
            }
        }
        let mut engine = Engine::start(scenario, factory)?;
        engine.flaw = Some(flaw);
        engine.queue.clear();
        engine.nodes.iter_mut().for_each(|live| (live.asked, live.asks_at) = (0, None));
        engine.fill_queue();
        Ok(engine)
    }

    /// Advances the run to `until`, or by about `max_events` events if that comes first.
    pub fn compute(&mut self, until: Ns, max_events: u64) -> Progress {
        self.guard.found = None;
        if until > self.trace.reached {
            self.trace.findings.take();
        }
        let effort = self.machine.protocol.effort();
        let enough = (self.trace.order.len() as u64 + effort.unwrap_or(0)).saturating_add(max_events);
        while self.trace.order.len() as u64 + self.machine.effort_after(effort) < enough {
            let Some(key) = self.queue.pop_if(|queued| key_of(queued).at <= until).map(key_of) else {
                self.trace.reached = self.trace.reached.max(until);
                return Progress::Done;
            };
            if !self.process(key) {
                break;
            }
        }
        Progress::More
    }

    /// Processes a key that was taken from the queue. Returns `false` if the run must stop as a runaway.
    #[inline(always)]
    fn process(&mut self, key: Key) -> bool {
        self.trace.reached = key.at;
        self.happen(key);
        if self.trace.order.len() >= self.snapshots.next {
            self.take_snapshot(key);
        }
        if self.queue.has_grown() {
            self.forget_ended_timers();
        }
        (self.trace.order.len() as u64) < self.guard.due || !self.runs_away(key)
    }

    fn runs_away(&mut self, last: Key) -> bool {
        let timers = self.nodes.iter().map(|node| node.timers.len()).max().unwrap_or(0);
        self.guard.check(last, self.trace.order.len() as u64, self.queue.iter().map(key_of), timers)
            || self.guard.check_forks(&self.trace, timers)
    }

    /// Removes cancelled and replaced timers from the queue. Most timers are reset before they fire, and removing them
    /// in bulk is cheaper than popping each one.
    fn forget_ended_timers(&mut self) {
        let trace = &self.trace;
        self.queue.retain(|queued| {
            let key = key_of(queued);
            let lane = || trace.lane(NodeId::from_raw(key.raw_node()));
            key.kind() != TIMER || lane().is_some_and(|lane| lane.timers[key.id()[0] as usize - 1].over == 0)
        });
    }
}

/// One invocation of a node's handler.
#[derive(Clone, Copy, Debug)]
struct Activation {
    event: EventId,
    at: Instant,
    cause: Cause,
    /// The node's activation count, including this one.
    number: u32,
}

impl Activation {
    /// Fills in the handler's `setting`, both live and in a replay. Returns the cause to pass to the handler.
    #[inline(always)]
    fn prepare(mut self, plan: &Plan, lane: &Lane, setting: &mut Setting) -> Cause {
        setting.me = self.event.node;
        setting.crash_after = plan.crash_inside(self.event).map(|(after, _)| after);
        setting.is_disk_slow = plan.disk(self.event.node, self.at).is_some();
        // A step that resumes after a disk write sees the time and input that it began with.
        if let Cause::Write(index) = self.cause
            && let Some(step) = lane.events.get(lane.writes[index as usize].step as usize - 1)
        {
            (self.at, self.cause, self.number) = (step.key.instant(), step.cause, step.activation);
        }
        setting.clock = lane.clock.read(self.at.0, self.at.1);
        setting.activation = self.number;
        self.cause
    }
}

#[cfg(not(feature = "planted"))]
type Queued = Key;
/// A queue item. The middle field is the insertion count, which breaks ties under `Flaw::TiesByInsertion`.
#[cfg(feature = "planted")]
type Queued = (Instant, u64, Key);

#[cfg(not(feature = "planted"))]
fn key_of(queued: Queued) -> Key {
    queued
}

#[cfg(feature = "planted")]
fn key_of((_, _, key): Queued) -> Key {
    key
}

fn message_id(key: Key) -> MsgId {
    let [node, seq, copy] = key.id();
    MsgId { node: NodeId::from_raw(node as u16), seq, copy }
}
