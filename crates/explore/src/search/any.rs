//! A search without its protocol's type, for programs that choose the protocol by name.

use lightcone_sim::Scenario;

use super::{Counterexample, Exploration, Growth, Limits, Progress, Report, Strategy};
use crate::choice::Intervention;
use crate::minimal::minimise;
use crate::space::{AnySpace, TooBig};
use crate::story::{ReplayError, build_scenario};

/// A [`super::Search`] of any protocol. It shortens the path that it finds, and puts it in causal order.
pub struct AnySearch {
    space: AnySpace,
    exploration: Exploration,
    shortened: Option<Counterexample>,
}

impl AnySearch {
    /// Creates a search. Fails if symmetry reduction is requested but does not apply.
    pub fn new(mut space: AnySpace, limits: Limits, strategy: Strategy) -> Result<AnySearch, TooBig> {
        if strategy.symmetry {
            space.0.use_symmetry()?;
        }
        let exploration = Exploration::new(&mut space.0, limits, strategy);
        Ok(AnySearch { space, exploration, shortened: None })
    }

    /// Expands at most `states` states.
    pub fn run(&mut self, states: u64) -> Result<Progress, TooBig> {
        let progress = self.exploration.run(&mut self.space.0, states)?;
        if self.shortened.is_none()
            && let Some(found) = self.report().found
        {
            self.shortened = Some(minimise(&mut self.space.0, &found));
        }
        Ok(progress)
    }

    pub fn report(&self) -> Report {
        let report = self.exploration.report(&self.space.0);
        Report { found: self.shortened.clone().or(report.found), ..report }
    }

    pub fn growing(&self) -> Vec<Growth> {
        self.exploration.growing(&self.space.0)
    }

    pub fn words(&self, step: Intervention) -> String {
        self.space.0.words(step)
    }

    /// Builds a scenario that replays a counterexample. `base` supplies the protocol, parameters and nodes.
    pub fn scenario(&self, base: &Scenario, found: &Counterexample) -> Result<Scenario, ReplayError> {
        build_scenario(&self.space.0, base, found)
    }
}
