//! Runs that are only measured. They keep no trace and no vector clocks, so their memory is proportional to the
//! requests in flight.
//!
//! Such a run has the same events at the same times as a traced one. It tells an [`Observer`] of calls as they begin
//! and end.

use std::collections::BTreeMap;

use crate::engine::{Engine, Factory, Untraced};
use crate::ids::OpId;
use crate::protocol::numbers::{CallResult, Gauge, Served};
use crate::runaway::Runaway;
use crate::session::Progress;
use crate::validate::BadScenario;
use crate::{Action, NodeId, Ns, Scenario, Session};

/// A type-erased protocol from which new runs can be started. Returned by [`Simulation::blueprint`](crate::session::Simulation::blueprint).
#[derive(Clone, Copy)]
pub struct Blueprint(pub(crate) &'static Factory);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Call {
    pub id: OpId,
    /// The call's start, in true time.
    pub at: Ns,
    /// The index of the operation's first word in [`Measured::classes`].
    pub class: usize,
}

/// Receives the events of a measured run, in order of true time.
pub trait Observer {
    fn begun(&mut self, _call: Call) {}

    fn ended(&mut self, _call: Call, _now: Ns, _outcome: CallResult) {}

    fn served(&mut self, _node: NodeId, _now: Ns, _served: Served) {}

    /// A node took a step. `gauges` computes the gauges that hold until its next step or crash.
    fn stepped(&mut self, _node: NodeId, _now: Ns, _gauges: &dyn Fn() -> Vec<Gauge>) {}

    /// A node crashed, and lost the requests that it held.
    fn crashed(&mut self, _node: NodeId, _now: Ns, _lost: &[Served]) {}
}

pub struct Measured {
    run: Run,
    calls: Calls,
}

enum Run {
    Untraced(Box<Untraced>),
    Traced(Box<Engine>),
}

impl Measured {
    /// Starts a measured run of a session's scenario. Fails for a recording.
    ///
    /// Falls back to a traced run if there are slow disks or forged messages, which need a node's history.
    pub fn of(session: &dyn Session) -> Result<Measured, BadScenario> {
        let (scenario, factory) = scenario_and_factory(session)?;
        let calls = Calls::new(&scenario);
        match Untraced::start(scenario, factory)? {
            Some(run) => Ok(Measured { run: Run::Untraced(Box::new(run)), calls }),
            None => Measured::traced(session),
        }
    }

    /// Like `of`, but always keeps a trace. Gives the same numbers, using more time and memory.
    pub fn traced(session: &dyn Session) -> Result<Measured, BadScenario> {
        let (scenario, factory) = scenario_and_factory(session)?;
        let calls = Calls::new(&scenario);
        Ok(Measured { run: Run::Traced(Engine::start(scenario, factory)?), calls })
    }

    pub fn is_traced(&self) -> bool {
        matches!(self.run, Run::Traced(_))
    }

    pub fn scenario(&self) -> &Scenario {
        match &self.run {
            Run::Untraced(run) => &run.scenario,
            Run::Traced(run) => &run.scenario,
        }
    }

    /// Advances the run to `until`, or by about `max_events` events if that comes first.
    pub fn run_until(&mut self, until: Ns, max_events: u64, observer: &mut dyn Observer) -> Progress {
        let mut watch = Watch { calls: &mut self.calls, observer };
        match &mut self.run {
            Run::Untraced(run) => run.compute(until, max_events, &mut watch),
            Run::Traced(run) => run.compute_watched(until, max_events, &mut watch),
        }
    }

    /// See [`Simulation::runaway`](crate::session::Simulation::runaway).
    pub fn runaway(&self) -> Option<Runaway> {
        match &self.run {
            Run::Untraced(run) => run.guard.found,
            Run::Traced(run) => run.guard.found,
        }
    }

    pub fn events(&self) -> u64 {
        match &self.run {
            Run::Untraced(run) => run.events,
            Run::Traced(run) => run.trace.order().len() as u64,
        }
    }

    pub fn reached(&self) -> Ns {
        match &self.run {
            Run::Untraced(run) => run.reached,
            Run::Traced(run) => run.trace.reached(),
        }
    }

    /// A node's current gauges; empty while it is down.
    pub fn gauges(&self, node: NodeId) -> Vec<Gauge> {
        let machine = match &self.run {
            Run::Untraced(run) => &run.machine,
            Run::Traced(run) => &run.machine,
        };
        let index = self.scenario().node_set().index(node);
        index.map_or(Vec::new(), |index| machine.gauges(machine.memory(index)))
    }

    /// The requests that a node has not finished yet. Ignore their field `outcome`, since they have none yet.
    pub fn unfinished(&self, node: NodeId) -> Vec<Served> {
        self.scenario().node_set().index(node).map_or(Vec::new(), |index| match &self.run {
            Run::Untraced(run) => run.unfinished(index),
            Run::Traced(run) => run.unfinished(index),
        })
    }

    pub fn operator_ops(&self) -> &'static [&'static str] {
        match &self.run {
            Run::Untraced(run) => run.machine.operator_ops(),
            Run::Traced(run) => run.machine.operator_ops(),
        }
    }

    /// The names of the operation classes. An operation's class is its first word, such as `get`. Covers both the
    /// workload and the script.
    pub fn classes(&self) -> &[String] {
        &self.calls.classes
    }

    pub fn open(&self) -> impl Iterator<Item = Call> + '_ {
        self.calls.open.values().copied()
    }
}

fn scenario_and_factory(session: &dyn Session) -> Result<(Scenario, &'static Factory), BadScenario> {
    match session.simulation().blueprint() {
        Some(Blueprint(factory)) => Ok((session.scenario().clone(), factory)),
        None => Err(BadScenario("a recorded run has no workload to measure".to_owned())),
    }
}

struct Calls {
    classes: Vec<String>,
    /// The class of each of the workload's operations.
    of_workload: Vec<usize>,
    open: BTreeMap<OpId, Call>,
}

fn first_word(op: &str) -> &str {
    op.split_whitespace().next().unwrap_or_default()
}

impl Calls {
    fn new(scenario: &Scenario) -> Calls {
        let mut classes: Vec<String> = Vec::new();
        let mut class = |op: &str| {
            classes.iter().position(|class| class == first_word(op)).unwrap_or_else(|| {
                classes.push(first_word(op).to_owned());
                classes.len() - 1
            })
        };
        let of_workload = scenario.workload.ops.iter().map(|op| class(&op.op)).collect();
        for entry in &scenario.script {
            if let Action::Op { op, .. } = &entry.action {
                class(op);
            }
        }
        Calls { classes, of_workload, open: BTreeMap::new() }
    }
}

#[derive(Clone, Copy)]
pub(crate) enum OpOrigin<'a> {
    /// An index into the workload's operations.
    Workload(usize),
    Script(&'a str),
}

/// Tracks open calls for an engine, and reports them to the observer.
pub(crate) struct Watch<'a> {
    calls: &'a mut Calls,
    pub observer: &'a mut dyn Observer,
}

impl Watch<'_> {
    pub fn begin(&mut self, id: OpId, at: Ns, written: OpOrigin<'_>) {
        let Calls { classes, of_workload, open } = self.calls;
        let class = match written {
            OpOrigin::Workload(index) => of_workload[index],
            OpOrigin::Script(op) => classes.iter().position(|class| class == first_word(op)).unwrap_or(0),
        };
        let call = Call { id, at, class };
        open.insert(id, call);
        self.observer.begun(call);
    }

    /// Reports the end of a call to the observer. `outcome` gets the call's verb. Returns false if the call was not open.
    pub fn end(&mut self, id: OpId, now: Ns, outcome: impl FnOnce(&str) -> CallResult) -> bool {
        let Some(call) = self.calls.open.remove(&id) else { return false };
        self.observer.ended(call, now, outcome(&self.calls.classes[call.class]));
        true
    }
}
