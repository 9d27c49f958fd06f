//! Beginning where a run has come to.

use lightcone_sim::current::Here;
use lightcone_sim::explored::{Explored, Milestone};
use lightcone_sim::run::{Run, Starter};
use lightcone_sim::scenario::{Action, Scenario};
use lightcone_sim::session::Progress;
use lightcone_sim::time::Ns;

/// A moment of a run, as all schedules may go on from it.
pub struct Start<P: Explored> {
    pub(crate) moment: Moment,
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
        let base = up_to(scenario, at)?;
        let mut run = starter(base.clone()).map_err(|error| error.0)?;
        let mut milestones = Vec::new();
        while run.run_until(at, 1) == Progress::More {
            if let Some(last) = run.trace().order().last()
                && let Some(local) = run.local(last.node)
            {
                milestones.extend(run.protocol().milestones(last.node, &local));
            }
            milestones.sort_unstable();
            milestones.dedup();
        }
        if let Some(violation) = run.trace().violations().first() {
            return Err(format!("{} is already violated before this moment", violation.monitor));
        }
        let here = run.here()?;
        let (cut_off, asking) = (here.cut_off, here.asking.clone());
        Ok(Start { moment: Moment { base, at, milestones, cut_off, asking }, here })
    }

    /// Of each client, whether it waits for an answer: its first operation is then the one that it has called.
    pub fn asking(&self) -> &[bool] {
        &self.moment.asking
    }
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
