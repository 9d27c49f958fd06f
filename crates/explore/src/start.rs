//! Beginning where a run has come to.

use std::collections::BTreeSet;
use std::marker::PhantomData;

use lightcone_sim::current::Traffic;
use lightcone_sim::explored::{Explored, Milestone};
use lightcone_sim::registry;
use lightcone_sim::scenario::{Action, Scenario};
use lightcone_sim::session::Progress;
use lightcone_sim::time::Ns;

use crate::played::Runs;

/// A moment of a run, as all schedules may go on from it.
pub struct Start<P: Explored> {
    pub(crate) any: AnyStart,
    protocol: PhantomData<fn() -> P>,
}

impl<P: Explored> Start<P> {
    /// A scenario's run at a moment, once all of that moment has happened; or one sentence on why schedules without time
    /// cannot go on from there.
    pub fn of(scenario: &Scenario, at: Ns) -> Result<Start<P>, String> {
        let any = AnyStart::of(&Runs::of::<P>(registry::start::<P>), scenario, at)?;
        Ok(Start { any, protocol: PhantomData })
    }

    /// Of each client, whether it waits for an answer: its first operation is then the one that it has called.
    pub fn asking(&self) -> &[bool] {
        self.any.asking()
    }
}

/// A [`Start`] without its protocol's type.
#[derive(Debug)]
pub struct AnyStart {
    /// The scenario, with nothing in its script that is later.
    pub(crate) base: Scenario,
    /// When it is, in true time.
    pub(crate) at: Ns,
    /// All that has been so once.
    pub(crate) milestones: BTreeSet<Milestone>,
    pub(crate) traffic: Traffic,
}

impl AnyStart {
    /// See [`Start::of`].
    pub fn of(runs: &Runs, scenario: &Scenario, at: Ns) -> Result<AnyStart, String> {
        let base = up_to(scenario, at)?;
        let mut run = runs.start(base.clone())?;
        let mut milestones = BTreeSet::new();
        while run.run_until(at, 1) == Progress::More {
            if let Some(last) = run.trace().order().last() {
                milestones.extend((runs.milestones)(&*run, last.node));
            }
        }
        if let Some(violation) = run.trace().violations().first() {
            return Err(format!("{} is already violated before this moment", violation.monitor));
        }
        Ok(AnyStart { base, at, milestones, traffic: (runs.traffic)(&*run)? })
    }

    /// See [`Start::asking`].
    pub fn asking(&self) -> &[bool] {
        &self.traffic.asking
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
