//! Beginning where a run has come to.

use std::collections::BTreeSet;

use lightcone_sim::current::Here;
use lightcone_sim::explored::{Explored, Milestone};
use lightcone_sim::ids::NodeId;
use lightcone_sim::run::{Run, Starter};
use lightcone_sim::scenario::{Action, Scenario};
use lightcone_sim::session::Progress;
use lightcone_sim::time::Ns;
use lightcone_sim::trace::Trace;

/// A moment of a run, as all schedules may go on from it.
pub struct Start<P: Explored> {
    pub(crate) moment: Box<Moment>,
    pub(crate) here: Here<P>,
}

/// What there is to know of such a moment beside nodes' states and messages.
#[derive(Debug)]
pub(crate) struct Moment {
    /// The scenario, with nothing in its script that is later.
    pub base: Scenario,
    /// When it is, in true time.
    pub at: Ns,
    /// All that has been so once.
    pub milestones: Vec<Milestone>,
    /// The servers that are cut off from the others, one bit each.
    pub cut_off: u32,
    /// Of each client, whether it waits for an answer.
    pub asking: Vec<bool>,
}

impl<P: Explored> Start<P> {
    /// A scenario's run at a moment, once all of that moment has happened; or one sentence on why schedules without time
    /// cannot go on from there.
    pub fn of(scenario: &Scenario, at: Ns) -> Result<Start<P>, String> {
        Start::with_starter(scenario, at, Run::start)
    }

    /// The same for a protocol whose runs another crate has compiled.
    pub fn with_starter(scenario: &Scenario, at: Ns, starter: Starter<P>) -> Result<Start<P>, String> {
        let mut run = match starter(up_to(scenario, at)?) {
            Ok(run) => run,
            Err(error) => return Err(error.0),
        };
        let milestones = all_milestones(&mut || {
            if run.run_until(at, 1) == Progress::Done {
                return None;
            }
            let node = last_node(run.trace())?;
            Some(run.protocol().milestones(node, &run.local(node)?))
        });
        let mut moment = Moment::of(run.scenario(), run.trace(), at, milestones)?;
        let here = run.here()?;
        moment.set_waiting(here.cut_off, &here.asking);
        Ok(Start { moment, here })
    }

    /// Of each client, whether it waits for an answer: its first operation is then the one that it has called.
    pub fn asking(&self) -> &[bool] {
        &self.moment.asking
    }
}

impl Moment {
    fn of(base: &Scenario, trace: &Trace, at: Ns, milestones: Vec<Milestone>) -> Result<Box<Moment>, String> {
        if let Some(violation) = trace.violations().first() {
            return Err(format!("{} is already violated before this moment", violation.monitor));
        }
        Ok(Box::new(Moment { base: base.clone(), at, milestones, cut_off: 0, asking: Vec::new() }))
    }

    fn set_waiting(&mut self, cut_off: u32, asking: &[bool]) {
        (self.cut_off, self.asking) = (cut_off, asking.to_vec());
    }
}

fn last_node(trace: &Trace) -> Option<NodeId> {
    trace.order().last().map(|event| event.node)
}

/// All that has been so once. `next` computes one more event, and returns the milestones of its node.
fn all_milestones(next: &mut dyn FnMut() -> Option<Vec<Milestone>>) -> Vec<Milestone> {
    let mut all = BTreeSet::new();
    while let Some(milestones) = next() {
        all.extend(milestones);
    }
    all.into_iter().collect()
}

/// A scenario with nothing in its script that is later than a moment, or why schedules cannot go on from its run.
fn up_to(scenario: &Scenario, at: Ns) -> Result<Scenario, String> {
    let mut base = Scenario { until: scenario.until.max(at), ..scenario.clone() };
    base.script.retain(|entry| entry.at <= at);
    let is_byzantine = |action: &Action| matches!(action, Action::Byzantine { .. });
    if base.script.iter().any(|entry| is_byzantine(&entry.action)) {
        return Err("a node lies in this run".to_owned());
    }
    Ok(base)
}
