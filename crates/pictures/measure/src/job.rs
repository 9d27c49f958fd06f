//! Computes a chart in slices, so that a page stays responsive and points appear as they come.

use lightcone_diagram::chart::Plot;
use lightcone_sim::{ProtocolEntry, Scenario};

use crate::chart::Chart;
use crate::plan::Plan;
use crate::recorder::{Readings, Recorder};

/// The approximate cost of starting a run, in events.
const RUN_START_COST_EVENTS: u64 = 500;

pub struct Job {
    plan: Plan,
    finished: Vec<Readings>,
    running: Option<Recorder>,
}

impl Job {
    pub fn new(chart: &Chart, scenario: &Scenario, registry: &[ProtocolEntry]) -> Result<Job, String> {
        Ok(Job { plan: Plan::new(chart, scenario, registry)?, finished: Vec::new(), running: None })
    }

    /// Computes about `max_events` more events. Returns whether the chart is complete.
    pub fn advance(&mut self, mut max_events: u64) -> Result<bool, String> {
        while self.finished.len() < self.plan.runs() && max_events > 0 {
            let mut run = self.running.take().map_or_else(|| self.plan.start(self.finished.len()), Ok)?;
            let before = run.events();
            if !run.advance(max_events)? {
                self.running = Some(run);
                break;
            }
            max_events = max_events.saturating_sub(run.events() - before + RUN_START_COST_EVENTS);
            self.finished.push(run.readings());
        }
        Ok(self.finished.len() == self.plan.runs())
    }

    /// Returns the fraction completed, from 0 to 1.
    pub fn progress(&self) -> f64 {
        (self.finished.len() as f64 + self.running.as_ref().map_or(0.0, Recorder::progress))
            / self.plan.runs() as f64
    }

    pub fn plot(&self) -> Plot {
        let running = self.running.as_ref().filter(|_| self.plan.is_over_time()).map(Recorder::readings);
        self.plan.plot(&self.finished.iter().chain(&running).collect::<Vec<_>>())
    }

    /// Explains each quantity that has no points in the finished runs.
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
