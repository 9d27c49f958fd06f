//! Computes a chart in slices, so that a page stays responsive and points appear as they come.

use lightcone_diagram::chart::Plot;
use lightcone_sim::registry::ProtocolEntry;
use lightcone_sim::scenario::Scenario;

use crate::chart::Chart;
use crate::plan::Plan;
use crate::recorder::{Readings, Recorder};

/// To start a run costs about as much as so many events.
const START: u64 = 500;

/// A chart that is being computed, one run after another.
pub struct Job {
    plan: Plan,
    finished: Vec<Readings>,
    running: Option<Recorder>,
}

impl Job {
    /// Begins a chart of a scenario, or says what is wrong with it.
    pub fn new(chart: &Chart, scenario: &Scenario, registry: &[ProtocolEntry]) -> Result<Job, String> {
        Ok(Job { plan: Plan::new(chart, scenario, registry)?, finished: Vec::new(), running: None })
    }

    /// Computes about so many more events, and says whether the chart is complete.
    pub fn advance(&mut self, mut max_events: u64) -> Result<bool, String> {
        while self.finished.len() < self.plan.runs() && max_events > 0 {
            let mut run = self.running.take().map_or_else(|| self.plan.start(self.finished.len()), Ok)?;
            let before = run.events();
            if !run.advance(max_events)? {
                self.running = Some(run);
                break;
            }
            max_events = max_events.saturating_sub(run.events() - before + START);
            self.finished.push(run.readings());
        }
        Ok(self.finished.len() == self.plan.runs())
    }

    /// How much is done, from 0 to 1.
    pub fn progress(&self) -> f64 {
        (self.finished.len() as f64 + self.running.as_ref().map_or(0.0, Recorder::progress))
            / self.plan.runs() as f64
    }

    /// The points so far.
    pub fn plot(&self) -> Plot {
        let running = self.running.as_ref().filter(|_| self.plan.is_over_time()).map(Recorder::readings);
        self.plan.plot(&self.finished.iter().chain(&running).collect::<Vec<_>>())
    }

    /// Why each quantity that has no point in the finished runs has none.
    pub fn gaps(&self) -> Vec<String> {
        self.plan.gaps(&self.finished.iter().collect::<Vec<_>>())
    }

    /// [`Plan::undecided`], for the finished runs.
    pub fn undecided(&self) -> Option<String> {
        self.plan.undecided(&self.finished.iter().collect::<Vec<_>>())
    }

    /// The scenario of the run that a point's [`Cause`](crate::Cause) names.
    pub fn scenario(&self, run: usize) -> Scenario {
        self.plan.scenario(run)
    }
}
