//! Converts a counterexample into an ordinary scenario. The scenario holds all messages and timers, and its script
//! releases them step by step.
//!
//! The explorer identifies messages by content, but a run identifies them by sender and sending order. So the builder
//! replays the scenario after each step, to find the id of the next message, timer or event.

use std::fmt;

use lightcone_sim::clock::MIN_DRIFT_PPM;
use lightcone_sim::exploration::explored::{Explored, LINEARIZABLE};
use lightcone_sim::ids::{EventId, MsgId, TimerId};
use lightcone_sim::scenario::{ClockSpec, Entry, Latency, Network as Links};
use lightcone_sim::session::PendingItem;
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};

use crate::assumptions::{Network, Watched};
use crate::choice::{Choice, Intervention};
use crate::played;
use crate::search::Counterexample;
use crate::space::{Space, StateSpace};
use crate::start::AnyStart;

/// The reason why a path cannot be replayed as a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplayError(pub String);

impl fmt::Display for ReplayError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for ReplayError {}

/// The time between two steps of the replay.
const STEP_INTERVAL: Ns = Ns::ms(20);
/// The time between the parts of one step, such as a duplication or an immediate delivery.
const SUBSTEP_INTERVAL: Ns = Ns::ms(1);
/// If the search used discrete clocks, `STEP_INTERVAL` and `SUBSTEP_INTERVAL` are divided by this factor. Between ticks the replay's clocks
/// are nearly stopped, so they then advance by less than 1 ns in total, and read the same as in the search.
const WHILE_CLOCKS_STAND: u64 = 1_000;
/// Clock drifts in ppm: `STOPPED_DRIFT_PPM` nearly stops a clock, and `FAST_DRIFT_PPM` makes it 1,000 times as fast as true time.
const STOPPED_DRIFT_PPM: i64 = MIN_DRIFT_PPM;
const FAST_DRIFT_PPM: i64 = 999_000_000;
/// The rate of a clock with drift `FAST_DRIFT_PPM`, relative to true time.
const FAST_CLOCK_RATE: u64 = 1_000;
/// The number of seeds tried in order to reproduce the nodes' random choices.
const MAX_SEEDS_TRIED: u64 = 2_000;

/// Builds a scenario that replays a counterexample. `base` gives the protocol, parameters and nodes.
pub fn scenario<P: Explored>(
    space: &Space<P>,
    base: &Scenario,
    found: &Counterexample,
) -> Result<Scenario, ReplayError> {
    build_scenario(space.states(), base, found)
}

pub(crate) fn build_scenario(
    space: &StateSpace,
    base: &Scenario,
    found: &Counterexample,
) -> Result<Scenario, ReplayError> {
    if let Some(start) = &space.start {
        return ScenarioBuilder::continuing(space, start).build(found);
    }
    let picks = !found.path.iter().all(|choice| choice.answers.is_empty()) || found.start > 0;
    let seeds = if picks { MAX_SEEDS_TRIED } else { 1 };
    let mut why = ReplayError("there is nothing to tell".to_owned());
    // Messages may contain clock readings. The replay then matches only with stopped clocks, as in the search.
    for clocks_stand in [false, true] {
        for seed in base.seed..base.seed + seeds {
            match ScenarioBuilder::new(space, base, seed, clocks_stand).build(found) {
                Ok(scenario) => return Ok(scenario),
                Err(error) => why = error,
            }
        }
    }
    Err(why)
}

struct ScenarioBuilder<'a> {
    space: &'a StateSpace,
    scenario: Scenario,
    now: Ns,
    /// `step` and `part` are `STEP_INTERVAL` and `SUBSTEP_INTERVAL`, scaled down if clocks tick.
    step: Ns,
    part: Ns,
}

impl<'a> ScenarioBuilder<'a> {
    fn new(space: &'a StateSpace, base: &Scenario, seed: u64, clocks_stand: bool) -> ScenarioBuilder<'a> {
        let network = Links { latency: Latency::Constant(Ns::ms(10)), ..Links::default() };
        let mut scenario = Scenario { seed, network, faults: Vec::new(), script: Vec::new(), ..base.clone() };
        scenario.workload.ops.clear();
        scenario.workload.clients = space.tables.nodes.clients;
        let slowly = if space.rules.ticks.is_some() { WHILE_CLOCKS_STAND } else { 1 };
        let clock = match space.rules.ticks {
            Some(_) => Some(ClockSpec { drift_ppm: STOPPED_DRIFT_PPM, ..ClockSpec::default() }),
            None => clocks_stand.then(|| ClockSpec { rate_ppm: -1_000_000, ..ClockSpec::default() }),
        };
        for node in space.tables.nodes.iter() {
            scenario.clocks.extend(clock.map(|clock| (node, clock)));
        }
        let (step, part) = (Ns(STEP_INTERVAL.0 / slowly), Ns(SUBSTEP_INTERVAL.0 / slowly));
        ScenarioBuilder { space, scenario, now: Ns::ZERO, step, part }.holding_all()
    }

    fn continuing(space: &'a StateSpace, start: &AnyStart) -> ScenarioBuilder<'a> {
        let (scenario, now) = (start.base.clone(), start.at + Ns(1));
        ScenarioBuilder { space, scenario, now, step: STEP_INTERVAL, part: SUBSTEP_INTERVAL }.holding_all()
    }

    /// Adds a script entry that holds all messages and timers until later entries release them. Its id comes after
    /// those reserved for client calls.
    fn holding_all(mut self) -> ScenarioBuilder<'a> {
        let id = self.space.tables.first_after_calls();
        let first = Entry { id, at: self.now, rank: 0, action: Action::HoldAll { on: true } };
        self.scenario.script.push(first);
        self
    }

    fn build(mut self, found: &Counterexample) -> Result<Scenario, ReplayError> {
        self.see_at_once()?;
        for (index, choice) in found.path.iter().enumerate() {
            self.now = Ns((self.now.0 / self.step.0 + 1) * self.step.0);
            let comes_again = found.path[index + 1..].iter().any(|later| later.deed == choice.deed);
            self.step(choice, comes_again)?;
            self.see_at_once()?;
        }
        self.scenario.until = self.now + self.step + self.step;
        let run = self.run(self.scenario.until)?;
        self.check_replay(&*run, found)?;
        Ok(self.scenario)
    }

    fn check_replay(&self, run: &dyn Session, found: &Counterexample) -> Result<(), ReplayError> {
        let is_broken = run.trace().violations().iter().any(|violation| violation.monitor == found.property);
        if run.simulation().monitors().contains(&found.property) && !is_broken {
            return Err(ReplayError(format!(
                "the replayed run does not violate {}: a run cannot reproduce a node's random choices",
                found.property
            )));
        }
        if found.property == LINEARIZABLE && self.space.model.is_explained(run) {
            return Err(ReplayError(
                "in the replayed run, an order of the calls explains all answers".to_owned(),
            ));
        }
        if let Watched::Shown(shown) = &self.space.tables.watched {
            let nodes = self.space.tables.nodes.iter();
            if nodes.filter(|&node| shown.is_in_run(run, node)).count() < usize::from(shown.servers.max(1)) {
                return Err(ReplayError("the replayed run does not reach the requested state".to_owned()));
            }
        }
        Ok(())
    }

    fn run(&self, until: Ns) -> Result<Box<dyn Session>, ReplayError> {
        let scenario = Scenario { until: until.max(Ns(1)), ..self.scenario.clone() };
        self.space.runs.play(scenario, until).map_err(ReplayError)
    }

    /// Returns the pending messages that satisfy `is_meant`, in sending order.
    fn waiting(run: &dyn Session, is_meant: &dyn Fn(MsgId, NodeId) -> bool) -> Vec<MsgId> {
        let messages = run.pending(played::end(run)).into_iter().filter(|pending| !pending.doomed);
        let mut waiting: Vec<MsgId> = messages
            .filter_map(|pending| match pending.what {
                PendingItem::Message { id, to } => is_meant(id, to).then_some(id),
                PendingItem::Timer(_) => None,
            })
            .collect();
        waiting.sort_by_key(|&id| (run.trace().message(id).map(|message| message.sent), id));
        waiting
    }

    fn message(&self, number: u32) -> Result<MsgId, ReplayError> {
        let run = self.run(self.now - Ns(1))?;
        let waiting = Self::waiting(&*run, &|id, to| self.space.model.is_envelope(&*run, id, to, number));
        // Prefer a copy, so that the original stays available for a later delivery.
        let found = waiting.iter().find(|id| id.is_copy()).or(waiting.first());
        found.copied().ok_or_else(|| {
            ReplayError(format!("no waiting message says {}", self.space.model.envelope_in_full(number)))
        })
    }

    fn step(&mut self, choice: &Choice, comes_again: bool) -> Result<(), ReplayError> {
        if let (Some(after), Some(node)) = (choice.crash_after, self.who(choice.deed)) {
            let run = self.run(self.now - Ns(1))?;
            let events = run.trace().lane(node).map_or(0, |lane| lane.events.len() as u32);
            // A restart records one extra event before the node's step.
            let before = u32::from(matches!(choice.deed, Intervention::Restart(_)));
            let event = EventId { node, index: events + before + 1 };
            self.scenario.push(self.now, Action::CrashInside { event, after });
        }
        let action = match choice.deed {
            Intervention::Deliver(message) => {
                if comes_again && self.space.rules.network == Network::Set {
                    let message = self.message(message)?;
                    self.scenario.push(self.now, Action::Duplicate { message });
                    self.now = self.now + self.part;
                }
                Action::Deliver { message: self.message(message)? }
            }
            Intervention::Fire(node, timer) => Action::Fire { timer: self.timer(node, timer)? },
            Intervention::Call(client, number) => {
                let op = self.space.model.op_words(self.space.tables.op_index(client.number(), number));
                let action = Action::Op { client, op, node: None };
                let id = self.space.tables.entry_of(client, number);
                self.scenario.script.push(Entry { id, at: self.now, rank: 0, action });
                return Ok(());
            }
            Intervention::Drop(message) => Action::Drop { message: self.message(message)? },
            Intervention::Duplicate(message) => Action::Duplicate { message: self.message(message)? },
            Intervention::Lie(message, lie) => self.lie(message, lie)?,
            Intervention::Crash(node) => Action::Crash { node },
            Intervention::Amnesia(node) => Action::Amnesia { node },
            Intervention::Restart(node) => Action::Recover { node },
            Intervention::Cut(side) => self.partition(side),
            Intervention::Heal => Action::Heal { from: None, to: None },
            Intervention::Tick(node) => {
                self.tick(node);
                return Ok(());
            }
        };
        self.scenario.push(self.now, action);
        Ok(())
    }

    fn lie(&mut self, message: u32, lie: u32) -> Result<Action, ReplayError> {
        let model = &self.space.model;
        let Some((field, value)) =
            model.lies(message).find(|&(name, value)| model.is_lie(message, name, value, lie))
        else {
            let [truth, lie] = [message, lie].map(|number| model.envelope_in_full(number));
            return Err(ReplayError(format!("changing one number cannot turn {truth} into {lie}")));
        };
        if self.space.rules.network == Network::Set {
            let message = self.message(message)?;
            self.scenario.push(self.now, Action::Duplicate { message });
            self.now = self.now + self.part;
        }
        Ok(Action::Rewrite { message: self.message(message)?, field: field.to_owned(), value })
    }

    /// Advances stopped clocks by one tick, by running them briefly.
    fn tick(&mut self, node: Option<NodeId>) {
        let Some(ticks) = self.space.rules.ticks else { return };
        let ticking = |other: &NodeId| node.is_none_or(|node| node == *other);
        let has_clock = |other: &NodeId| ticks.clients || !other.is_client();
        let nodes: Vec<NodeId> = self.space.tables.nodes.iter().filter(ticking).filter(has_clock).collect();
        for (at, drift) in
            [(self.now, FAST_DRIFT_PPM), (self.now + Ns(ticks.unit.0 / FAST_CLOCK_RATE), STOPPED_DRIFT_PPM)]
        {
            self.now = at;
            for &node in &nodes {
                self.scenario.push(at, Action::clock(node, None, Some(drift)));
            }
        }
    }

    fn who(&self, deed: Intervention) -> Option<NodeId> {
        match deed {
            Intervention::Deliver(message) => Some(self.space.model.envelope_words(message).1),
            Intervention::Fire(node, _) | Intervention::Call(node, _) | Intervention::Restart(node) => {
                Some(node)
            }
            _ => None,
        }
    }

    fn partition(&self, side: u32) -> Action {
        let is_cut = |node: &NodeId| !node.is_client() && side >> node.number() & 1 == 1;
        let (cut, others) = self.space.tables.nodes.iter().partition(is_cut);
        Action::Partition { groups: vec![cut, others], until: None, one_way: false }
    }

    fn timer(&self, node: NodeId, number: u32) -> Result<TimerId, ReplayError> {
        let run = self.run(self.now - Ns(1))?;
        let mut set = run.pending(played::end(&*run)).into_iter().filter_map(|pending| match pending.what {
            PendingItem::Timer(id) if id.node == node => Some(id),
            _ => None,
        });
        set.find(|&id| self.space.model.is_timer(&*run, id, number)).ok_or_else(|| {
            ReplayError(format!("{node} has set no timer for {}", self.space.model.timer_in_full(number)))
        })
    }

    /// Delivers all pending messages to nodes that have immediate delivery.
    fn see_at_once(&mut self) -> Result<(), ReplayError> {
        loop {
            let run = self.run(self.now)?;
            let sees =
                |to| self.space.tables.nodes.index(to).is_some_and(|to| self.space.tables.sees_at_once(to));
            let waiting = Self::waiting(&*run, &|_, to| sees(to));
            let Some(&message) = waiting.first() else { return Ok(()) };
            self.now = self.now + self.part;
            self.scenario.push(self.now, Action::Deliver { message });
        }
    }
}
