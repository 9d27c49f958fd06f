//! Shrinks a failing run without time, by removing steps: first many in a row, then single ones. Then it removes
//! servers.

use lightcone_sim::{NodeId, Scenario};

use super::faults::as_faults;
use super::schedule::{Schedule, Step, Steps};
use crate::hunt::Hunt;
use crate::script;
use crate::shrink::nodes;
use crate::trial::{self, Finding, Trial};

pub(crate) struct StepShrinker {
    hunt: Hunt,
    original: Finding,
    /// The shortest failing run so far.
    best: Schedule,
    /// The next attempt removes up to `length` consecutive steps, just before the index `end`.
    length: usize,
    end: usize,
    /// Whether a `Step::Deliver` whose message is no longer sent delivers the latest undelivered message on the same
    /// link instead. That lets a later message do the work of an earlier one.
    substitutes: bool,
    /// The passes in a row, the present one included, that have removed nothing.
    idle_passes: u32,
    /// The number of sets from `spare_servers` whose removal made the failure disappear, and so the index of the next
    /// set to try.
    needed_sets: usize,
    pub work: u64,
}

impl StepShrinker {
    /// Returns `None` if the finding is of a timed run. `hunt` must judge only the guarantee that it breaks.
    pub fn new(hunt: &Hunt, finding: &Finding) -> Option<StepShrinker> {
        let steps = finding.steps.clone()?;
        let like = (hunt.entry.start)(finding.scenario.clone()).ok()?;
        let mut shrinker = StepShrinker {
            hunt: hunt.clone(),
            original: finding.clone(),
            best: Schedule::start(&*like, finding.scenario.clone())?,
            length: steps.len().div_ceil(2),
            end: steps.len(),
            substitutes: false,
            idle_passes: 1,
            needed_sets: 0,
            work: 0,
        };
        shrinker.attempt(finding.scenario.clone(), steps).then_some(shrinker)
    }

    pub fn faults(&self) -> usize {
        script::count_faults(&as_faults(self.best.session(), true))
    }

    /// Tries one removal. `sizes` are the allowed numbers of servers. Returns false when shrinking is finished.
    pub fn step(&mut self, sizes: &[u16]) -> bool {
        if self.idle_passes <= 2 {
            self.remove_steps();
            return true;
        }

        let sets = nodes::spare_servers(self.best.session().scenario().nodes, sizes);
        let Some(gone) = sets.get(self.needed_sets) else { return false };
        self.needed_sets += 1;
        // Allow substitute messages. With fewer servers, a quorum is complete sooner, so different steps send the next
        // messages, and the `Name`s of those messages change.
        self.substitutes = true;
        if self.remove_nodes(gone) {
            self.needed_sets = 0;
            self.idle_passes = 0;
        }
        true
    }

    fn remove_steps(&mut self) {
        let mut steps = self.best.steps().clone();
        if self.end == 0 {
            self.end = steps.len();
            self.length /= 2;
        }
        if self.length == 0 {
            self.idle_passes += 1;
            self.substitutes = !self.substitutes;
            self.length = 8;
        }

        let end = self.end.min(steps.len());
        self.end = end.saturating_sub(self.length);
        let has_removed = steps.drain(self.end..end).count() > 0;
        if has_removed && self.attempt(self.scenario(), steps) {
            self.idle_passes = 0;
        }
    }

    /// The shortest failing run so far, as a timed run.
    pub fn finish(&mut self) -> Finding {
        self.simplify();

        let run = self.best.session();
        let replayed =
            [as_faults(run, true), as_faults(run, false), self.scenario()].into_iter().find_map(|scenario| {
                let failure =
                    Trial::as_written(&self.hunt, scenario.clone(), self.hunt.scope).ok()?.1.failure?;
                Some(Finding { scenario, failure, steps: None })
            });
        replayed.unwrap_or_else(|| Finding { steps: None, ..self.original.clone() })
    }

    fn scenario(&self) -> Scenario {
        self.best.session().scenario().clone()
    }

    /// Removes crashes inside steps, wrong clocks, options and idle clients, where the run fails without them.
    fn simplify(&mut self) {
        self.substitutes = false;
        for index in 0..self.best.steps().len() {
            let mut steps = self.best.steps().clone();
            if let Some((_, Step::Deliver { crash_after: after @ Some(_), .. })) = steps.get_mut(index) {
                *after = None;
                self.attempt(self.scenario(), steps);
            }
        }

        let mut scenario = self.scenario();
        scenario.clocks.clear();
        self.attempt(scenario, self.best.steps().clone());
        for key in self.scenario().params.keys() {
            let mut scenario = self.scenario();
            if !self.hunt.fixed.params.contains(key) && scenario.params.remove(key).is_some() {
                self.attempt(scenario, self.best.steps().clone());
            }
        }

        self.remove_nodes(&nodes::idle_clients(self.best.trace()));
    }

    /// Removes nodes and their steps, if the run fails without them. Returns whether it does.
    fn remove_nodes(&mut self, gone: &[NodeId]) -> bool {
        let rename = |node: &mut NodeId| nodes::rename(node, gone);
        let mut steps = self.best.steps().clone();
        steps.retain_mut(|(_, step)| match step {
            Step::Deliver { name, .. } => rename(&mut name.from) && rename(&mut name.to),
            Step::Call { client, node, .. } => rename(client) && node.as_mut().is_none_or(rename),
            Step::Timeout { node, .. } | Step::Restart(node) => rename(node),
        });

        let mut scenario = self.scenario();
        nodes::remove(&mut scenario, gone).is_some() && self.attempt(scenario, steps)
    }

    /// Takes `steps` in a fresh run of `scenario`. If that run fails, stores it as `best` and returns true.
    fn attempt(&mut self, scenario: Scenario, steps: Steps) -> bool {
        let Some(mut schedule) = Schedule::start(self.best.session(), scenario) else { return false };
        for (number, mut step) in steps {
            if let Step::Deliver { name, .. } = &mut step
                && self.substitutes
                && !schedule.messages.iter().any(|message| message.name == *name)
            {
                let mut waiting = schedule.messages.iter().filter(|it| !it.has_arrived).map(|it| it.name);
                *name =
                    waiting.rfind(|other| other.from == name.from && other.to == name.to).unwrap_or(*name);
            }
            schedule.take_as(number, step);
        }
        self.work += schedule.work();

        let fails = trial::judge_in(schedule.session(), self.hunt.scope).failure.is_some();
        if fails {
            self.best = schedule;
        }
        fails
    }
}
