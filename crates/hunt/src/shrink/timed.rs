//! Shrinks a failing timed run.
//!
//! The shrinker tries edits, and keeps each one that makes the run smaller and still breaks the same guarantee. Runs
//! are chaotic: removing one message changes all later timeouts of its receiver. So a fault can seem needed although
//! only its side effect is. When no plain edit helps, the shrinker therefore removes faults and makes a random change
//! in their place.

use std::cell::OnceCell;
use std::collections::VecDeque;
use std::rc::Rc;

use lightcone_sim::protocol::promise::Guarantee;
use lightcone_sim::{NodeId, Ns, Scenario};

use super::edit::{Edit, Pass};
use super::size::Size;
use super::{Limits, aim, gaps, is_spent, random, work_of};
use crate::block::Block;
use crate::coverage::Moments;
use crate::dice::Dice;
use crate::hunt::Hunt;
use crate::trial::{Failure, Finding, Trial};
use crate::{model_name, script, service};

/// Random edits of faults end after this many simulated events (see `FaultShrinker::work`), even under a large budget.
const RANDOM_WORK: u64 = 2_000_000;

/// Random edits of faults end after this many unsuccessful ones in a row, times the number of things left to remove, up
/// to four. Each fault after the first is one such thing, and so is having a timer that fires early.
const MAX_MISSES_PER_REMOVAL: usize = 240;

/// If plain edits leave more faults than this, the shrinker hunts for a simpler failing run.
const MANY_FAULTS: usize = 25;

/// If the smallest run so far has at most this many faults, a random edit of faults is rejected if it makes the run
/// much longer, even if it saves a fault.
const FEW_FAULTS: usize = 4;

/// An edited run is simulated this long past the present run's failure, in case the edit delays the failure.
pub(super) const SLACK: Ns = Ns::ms(400);

/// The maximum number of runs per edit. Each retry retargets the faults at the messages and timers of the previous run.
const MAX_AIMS: usize = 4;

/// A run with more events than this before its failure also gets random edits that shorten the gaps between its
/// script's times.
const LONG_STORY: usize = 60;

const MAX_SEEDS: u64 = 150;

struct FailingRun {
    trial: Trial,
    failure: Failure,
    size: Size,
    moments: OnceCell<Moments>,
}

/// The next thing to try when no plain edit helps.
enum Phase {
    Start,
    SecondHunt(Box<Block>),
    /// Reruns without scripted faults, counting down through the seeds from this one to 1. Faults often only make
    /// timers coincide, which a lucky seed can do as well.
    Seeds(u64),
    /// Tries random edits while the network still loses, duplicates or reorders messages at random. These network
    /// faults become script entries only after this phase, because an edit that changes the seed invalidates entries
    /// that name messages.
    Chance,
    Faults,
    /// Replaces the workload with scripted calls, and tries random edits that remove some of those calls.
    Calls,
}

pub(super) struct FaultShrinker {
    hunt: Hunt,
    original: Finding,
    smallest: Option<Rc<FailingRun>>,
    /// The run that the next edit starts from. Random edits may make it larger than `smallest`, but do not raise its
    /// `Weight`.
    present: Option<Rc<FailingRun>>,
    phase: Phase,
    passes: VecDeque<Pass>,
    edits: VecDeque<Edit>,
    /// Whether the run has become smaller since the last round of passes began.
    has_shrunk: bool,
    /// Random edits that have failed in a row.
    misses: usize,
    /// The number of events simulated so far, including those of the second hunt. A slow step counts as several.
    pub work: u64,
    dice: Dice,
}

fn cost(trial: &Trial) -> u64 {
    trial.work() + trial.scenario.script.len() as u64
}

fn is_service(guarantee: Guarantee) -> bool {
    matches!(guarantee, Guarantee::Service | Guarantee::ServiceDuringFaults)
}

impl FaultShrinker {
    /// `hunt` must judge only the guarantee that the finding breaks.
    pub fn new(hunt: Hunt, original: Finding) -> FaultShrinker {
        let scenario = original.scenario.clone();
        let mut shrinker = FaultShrinker {
            hunt,
            original,
            smallest: None,
            present: None,
            phase: Phase::Start,
            passes: VecDeque::new(),
            edits: VecDeque::new(),
            has_shrunk: false,
            misses: 0,
            work: 0,
            dice: Dice::new(scenario.seed),
        };
        shrinker.replay(scenario);
        shrinker
    }

    pub fn faults(&self) -> usize {
        self.smallest.as_ref().map_or(0, |run| run.size.weight.faults)
    }

    /// Tries one edit. Returns false when shrinking is finished, or the work has reached `budget`.
    pub fn step(&mut self, limits: &Limits, budget: u64) -> bool {
        let Some(run) = self.present.clone().filter(|_| self.work < budget) else { return false };

        if let Some(edit) = self.edits.pop_front() {
            self.try_edit(&run, edit);
        } else if let Some(pass) = self.passes.pop_front() {
            self.edits = pass.edits(&self.hunt, &limits.sizes, &run.trial, run.failure.at).into();
        } else if std::mem::take(&mut self.has_shrunk) {
            self.passes.extend(matches!(self.phase, Phase::Calls).then_some(Pass::Pins));
            self.passes.extend(Pass::ROUND);
        } else {
            return self.search(&run, if limits.may_search { budget } else { 0 });
        }
        true
    }

    /// Takes a step of the present phase, or begins the next. Each phase leaves a part of the budget to later ones.
    fn search(&mut self, run: &FailingRun, budget: u64) -> bool {
        let Size { weight, calls, .. } = run.size;
        let unwanted = weight.faults.saturating_sub(1) + usize::from(weight.has_early_timer);
        let is_patient = self.misses < MAX_MISSES_PER_REMOVAL * unwanted.min(4);
        let random_work = (budget / 4 * 3).min(RANDOM_WORK);

        match &mut self.phase {
            Phase::Start if weight.faults > MANY_FAULTS => {
                let finding = Finding { scenario: run.trial.scenario.clone(), ..self.original.clone() };
                self.phase = Phase::SecondHunt(Box::new(self.hunt.block_like(&finding)));
            }
            Phase::SecondHunt(block) if !is_spent(block, budget / 4) => {
                let before = work_of(block);
                let finding = block.step();
                self.work += work_of(block) - before;
                if let Some(finding) = finding {
                    self.phase = Phase::Chance;
                    self.replay(finding.scenario);
                }
            }
            Phase::Start if unwanted > 0 => {
                self.phase = Phase::Seeds((budget / 8 / cost(&run.trial).max(1)).min(MAX_SEEDS))
            }
            &mut Phase::Seeds(seed @ 1..) => {
                self.phase = Phase::Seeds(seed - 1);
                self.try_edit(run, Edit::Calm(seed));
            }
            Phase::Start | Phase::SecondHunt(_) | Phase::Seeds(_) => self.phase = Phase::Chance,
            Phase::Chance if weight.has_chance && is_patient && self.work < random_work / 2 => {
                self.try_fewer_faults(run)
            }
            Phase::Chance => {
                self.phase = Phase::Faults;
                self.try_edit(run, Edit::PinChance);
            }
            Phase::Faults if is_patient && self.work < random_work => self.try_fewer_faults(run),
            Phase::Faults => {
                self.phase = Phase::Calls;
                self.present = self.smallest.clone();
                self.has_shrunk = true;
                self.misses = 0;
            }
            Phase::Calls
                if self.misses < MAX_MISSES_PER_REMOVAL / 8 * calls.saturating_sub(2).min(10)
                    && self.work < budget =>
            {
                self.try_fewer_calls(run)
            }
            Phase::Calls
                if run.size.events > LONG_STORY
                    && self.misses < 3 * MAX_MISSES_PER_REMOVAL
                    && self.work < budget =>
            {
                self.try_less_time(run)
            }
            Phase::Calls => return false,
        }
        true
    }

    /// The smallest failing run so far. It ends soon after its failure.
    pub fn finish(self) -> Finding {
        let Some(run) = self.smallest else { return self.original };
        let at = run.failure.at;
        let mut short = run.trial.scenario.clone();
        short.until = short.until.min(Ns::ms(at.0 / Ns::ms(10).0 * 10 + 20));
        short.script.retain(|entry| entry.at <= at);
        short.script.sort_by_key(|entry| (entry.at, entry.id));
        for end in short.script.iter_mut().filter_map(|entry| script::end_of(&mut entry.action)) {
            *end = end.filter(|&end| end <= at);
        }

        match Trial::as_written(&self.hunt, short.clone(), self.hunt.scope)
            .map(|(_, judgement)| judgement.failure)
        {
            Ok(Some(failure)) => Finding { scenario: short, failure, steps: None },
            _ => Finding { scenario: run.trial.scenario.clone(), failure: run.failure.clone(), steps: None },
        }
    }

    fn try_edit(&mut self, run: &FailingRun, edit: Edit) {
        let gone = edit.gone().to_vec();
        let before = run.editable();
        let edited = edit.apply(before.clone(), &run.trial, run.failure.at).filter(|it| *it != before);
        if let Some(failing) = edited.and_then(|scenario| self.attempt(run, scenario, &gone)) {
            self.keep_if_smaller(failing);
        }
    }

    fn try_fewer_faults(&mut self, run: &FailingRun) {
        self.misses += 1;
        let mut scenario = run.editable();
        let moments = run.moments.get_or_init(|| Moments::of(&*run.trial.session, Ns::NEVER));
        random::fewer_faults(&mut scenario, &run.trial, moments, &mut self.dice);

        let Some(failing) = self.attempt(run, scenario, &[]) else { return };
        let is_short = self.smallest.as_ref().is_some_and(|it| {
            it.size.weight.faults > FEW_FAULTS || failing.size.events <= it.size.events * 3 / 2
        });
        if is_short && failing.size.weight <= run.size.weight {
            self.passes.push_back(Pass::Faults);
            self.keep(failing);
        }
    }

    fn try_fewer_calls(&mut self, run: &FailingRun) {
        self.misses += 1;
        let mut scenario = run.editable();
        random::fewer_calls(&mut scenario, &mut self.dice);
        if let Some(failing) = self.attempt(run, scenario, &[]) {
            self.keep_if_smaller(failing);
        }
    }

    /// Shortens the gaps between the script's times. Also draws another seed, because the time-outs that the old seed
    /// gives seldom fit the shorter run.
    fn try_less_time(&mut self, run: &FailingRun) {
        self.misses += 1;
        let mut scenario = run.editable();
        scenario.seed = self.dice.between(1, 9_999);
        gaps::limit(&mut scenario, run.failure.at, self.dice.time_scale(Ns::ms(20), Ns::s(1)));

        let failing = self.attempt(run, scenario, &[]);
        if let Some(failing) = failing.filter(|failing| failing.size.events < run.size.events) {
            self.keep_if_smaller(failing);
        }
    }

    /// Simulates `edited`, which is an edit of `run` that has removed the nodes `gone`. Returns the edited run if it
    /// fails.
    fn attempt(&mut self, run: &FailingRun, edited: Scenario, gone: &[NodeId]) -> Option<FailingRun> {
        let aims = aim::aims(&run.trial, &edited, gone);
        let mut scenario = edited.clone();
        for _ in 0..MAX_AIMS {
            let (trial, failure) = self.play(scenario.clone())?;
            if let Some(failure) = failure {
                return Some(FailingRun::new(trial, failure));
            }
            scenario =
                Some(aim::aim_again(edited.clone(), &*trial.session, &aims)).filter(|it| *it != scenario)?;
        }
        None
    }

    fn replay(&mut self, scenario: Scenario) {
        if let Some((trial, Some(failure))) = self.play(scenario) {
            self.keep_if_smaller(FailingRun::new(trial, failure));
        }
    }

    fn play(&mut self, scenario: Scenario) -> Option<(Trial, Option<Failure>)> {
        let played = if is_service(self.original.failure.guarantee) {
            // Run past the last scripted call. Otherwise the run would end while the clients are idle before a scaled
            // run's final reads.
            let calls = scenario.script.iter().filter(|entry| script::is_call(entry));
            let until = calls.map(|call| call.at + service::RECENT).max().unwrap_or_default();
            Trial::until_served_in(&self.hunt, Scenario { until, ..scenario }, self.hunt.scope)
        } else {
            Trial::as_written(&self.hunt, scenario, self.hunt.scope)
        };
        let (trial, judgement) = played.ok()?;
        self.work += cost(&trial);
        Some((trial, judgement.failure))
    }

    fn keep_if_smaller(&mut self, run: FailingRun) {
        if self.present.as_ref().is_none_or(|present| run.size < present.size) {
            self.has_shrunk = true;
            self.keep(run);
        }
    }

    fn keep(&mut self, run: FailingRun) {
        let run = Rc::new(run);
        let least = self.smallest.as_ref().map(|smallest| smallest.size);
        if least.is_none_or(|least| run.size.weight < least.weight) {
            self.misses = 0;
            self.has_shrunk = true;
        }
        if least.is_none_or(|least| run.size < least) {
            self.smallest = Some(run.clone());
        }
        self.present = Some(run);
    }
}

impl FailingRun {
    fn new(trial: Trial, failure: Failure) -> FailingRun {
        FailingRun { size: Size::of(&trial, &failure), trial, failure, moments: OnceCell::new() }
    }

    /// The scenario that edits start from. Service and convergence need no slack: they are judged at the run's end.
    fn editable(&self) -> Scenario {
        let Failure { guarantee, at, .. } = self.failure;
        let mut scenario = self.trial.scenario.clone();
        if is_service(guarantee) {
            // `play` ignores this value: it runs until the faults are over and the clients have had time to be served.
            scenario.until = Ns::ZERO;
        } else if model_name::converging_field(guarantee).is_none() {
            scenario.until = scenario.until.max(at + SLACK);
        }
        scenario
    }
}
