//! Starts a search from a point in a simulated run.

use std::collections::BTreeSet;
use std::marker::PhantomData;

use lightcone_sim::exploration::current::Traffic;
use lightcone_sim::exploration::explored::{Explored, Milestone};
use lightcone_sim::protocol::start_session;
use lightcone_sim::session::Progress;
use lightcone_sim::{Action, Ns, Scenario};

use crate::played::Runs;

/// A point in a run from which a search can start.
pub struct Start<P: Explored> {
    pub(crate) any: AnyStart,
    protocol: PhantomData<fn() -> P>,
}

impl<P: Explored> Start<P> {
    /// Runs a scenario up to and including `at`. Fails with an explanation if a search cannot start there.
    pub fn of(scenario: &Scenario, at: Ns) -> Result<Start<P>, String> {
        let any = AnyStart::of(&Runs::of::<P>(start_session::<P>), scenario, at)?;
        Ok(Start { any, protocol: PhantomData })
    }

    /// Returns whether each client has a pending call. Such a call counts as the client's first operation in the
    /// search.
    pub fn asking(&self) -> &[bool] {
        self.any.asking()
    }
}

/// A [`Start`] without its protocol's type.
#[derive(Debug)]
pub struct AnyStart {
    /// The scenario, without the script entries after `at`.
    pub(crate) base: Scenario,
    /// The moment at which the search starts, in true time rather than on a node's clock.
    pub(crate) at: Ns,
    /// The milestones reached up to `at`.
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
            if let Some(runaway) = run.simulation().runaway() {
                return Err(format!("the run stops before this moment: {runaway}"));
            }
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

/// Removes the script entries after `at`. Fails if the remaining script makes a node Byzantine.
fn up_to(scenario: &Scenario, at: Ns) -> Result<Scenario, String> {
    let mut base = Scenario { until: scenario.until.max(at), ..scenario.clone() };
    base.script.retain(|entry| entry.at <= at);
    let is_byzantine = |action: &Action| matches!(action, Action::Byzantine { .. });
    if base.script.iter().any(|entry| is_byzantine(&entry.action)) {
        return Err("a node lies in this run".to_owned());
    }
    Ok(base)
}
