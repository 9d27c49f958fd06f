//! A block of runs that share coverage information. A *system* is a randomly drawn configuration: size, options,
//! clients, network and clocks. A *situation* is a pattern of roles, epochs and messages that a run can reach: see
//! `coverage.rs`.
//!
//! Runs come in chains. A chain begins with a freshly drawn system, or at a situation that few runs have reached. Each
//! later run replays the previous one up to some moment, and adds faults there. A fault cannot affect earlier events,
//! so both runs are identical up to that moment. So a fault can be aimed at a leader, a message or a timer that only
//! this run has.

use std::collections::BTreeMap;
use std::rc::Rc;

use lightcone_sim::protocol::promise::{Guarantee, Hazard};
use lightcone_sim::runaway::Onset;
use lightcone_sim::{Ns, Scenario, Session};
use serde::{Deserialize, Serialize};

use crate::coverage::{Moments, Situation};
use crate::dice::Dice;
use crate::draw::{self, Mix};
use crate::hunt::{Hunt, Strategy};
use crate::scaled::Scaled;
use crate::script;
use crate::trial::{Finding, Scope, Trial};
use crate::untimed::Untimed;

/// The number of runs in a block. Blocks share nothing.
pub const BLOCK: u64 = 2_000;

/// A chain branches off only within a run's first `LAST_EVENT` events, because longer runs are slow and find few extra
/// bugs.
const LAST_EVENT: usize = 1_200;

/// The number of seeds at the start of a block that give only a timed run, and never a storm (seconds of back-to-back
/// faults). Failures with few faults shrink better.
const CALM_RUNS: u64 = 200;

/// After the first `CALM_RUNS` seeds, every `SCALED_EVERY`-th seed also gives a scaled run (see `scaled.rs`).
const SCALED_EVERY: u64 = 4;

/// The percentage of runs that are repeated with a permanent fault.
const PERMANENT_FAULT_PERCENT: u64 = 8;

/// The maximum number of runs kept per situation, each from a different system.
const MAX_RUNS_PER_SITUATION: usize = 4;

/// The block stores one run per situation and system. A new run replaces the stored one, unless it reaches the
/// situation more than this much later.
const MAX_REPLACEMENT_DELAY: Ns = Ns::ms(30);

/// A hunt gives up once this many runs of a program count as endless (see `count_endless`), provided that they are more
/// than half of the block's runs.
const MAX_ENDLESS: u64 = 5;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Tally {
    /// The number of seeds that were tried.
    pub runs: u64,
    /// The number of those seeds that gave a run without time, in which the fuzzer chooses the order of messages and
    /// timers.
    pub untimed_runs: u64,
    pub events: u64,
    /// The extra cost of slow handlers, as an equivalent number of events: see `Simulation::effort`.
    pub effort: u64,
    /// The number of runs that could not be fully judged, by reason.
    pub unjudged: BTreeMap<String, u64>,
    /// The number of unjudged runs that hit a limit only because the program had much to do, such as retrying
    /// throughout a long fault.
    pub overloaded_runs: u64,
    /// Whether more runs are pointless, because most runs of the program were stopped at a limit.
    pub is_given_up: bool,
}

impl Tally {
    pub(crate) fn add_work(&mut self, session: &dyn Session) {
        self.events += session.trace().order().len() as u64;
        self.effort += session.simulation().effort();
    }

    /// Whether too few runs were judged to say that nothing was found.
    pub fn is_inconclusive(&self) -> bool {
        self.is_given_up || self.unjudged.values().sum::<u64>() >= self.runs
    }

    pub fn add(&mut self, other: &Tally) {
        self.runs += other.runs;
        self.untimed_runs += other.untimed_runs;
        self.events += other.events;
        self.effort += other.effort;
        self.overloaded_runs += other.overloaded_runs;
        self.is_given_up |= other.is_given_up;
        for (reason, count) in &other.unjudged {
            *self.unjudged.entry(reason.clone()).or_default() += count;
        }
    }
}

#[derive(Clone)]
struct Link {
    trial: Rc<Trial>,
    moments: Rc<Moments>,
    mix: Mix,
    /// The next faults come after this time.
    from: Ns,
    /// The situation at `from`, if the chain begins there.
    situation: Option<Situation>,
}

impl Link {
    /// Whether the faults that are added in this situation involve many random choices. If so, a chain tries several
    /// times from the same point, and runs that merely reach the situation do not count in `Reached::visits`.
    fn needs_many_tries(&self) -> bool {
        matches!(self.situation, Some(Situation::Rejoined(_) | Situation::TwoLeaders(_)))
    }
}

struct Plan {
    mix: Mix,
    /// The start times of the first and the last added fault.
    times: [Ns; 2],
    left: u64,
    /// Whether this run only sets up a stale read, by having a client answered while a deposed leader still acts as
    /// leader. The next run then tries to read at that leader.
    is_prepared: bool,
    /// If set, the next run retries from this point instead of continuing from this run.
    again: Option<Link>,
}

/// A situation that the block has reached.
#[derive(Default)]
struct Reached {
    /// For each of a few systems, a run that reached this situation early. Such a run is quick to replay, and has few
    /// unrelated faults.
    links: Vec<Link>,
    /// The number of runs that reached this situation or started from it.
    visits: u64,
}

impl Reached {
    fn add(&mut self, link: Link, dice: &mut Dice) {
        self.visits += u64::from(!link.needs_many_tries());
        let (seed, count) = (link.trial.scenario.seed, self.links.len());
        match self.links.iter_mut().find(|other| other.trial.scenario.seed == seed) {
            Some(other) if link.from <= other.from + MAX_REPLACEMENT_DELAY => *other = link,
            Some(_) => {}
            None if count < MAX_RUNS_PER_SITUATION => self.links.push(link),
            None => self.links[dice.index_of(count)] = link,
        }
    }
}

/// The runs of one block, one at a time.
pub struct Block {
    hunt: Hunt,
    first_seed: u64,
    tally: Tally,
    endless_runs: u64,
    /// Whether the hunted scenario reaches a limit even without its faults. `None` until `count_endless` first needs to
    /// know.
    is_endless_when_calm: Option<bool>,
    reached: BTreeMap<Situation, Reached>,
    /// The latest run of the present chain, and how many more runs the chain has.
    chain: Option<(Link, u64)>,
    /// `None` if all runs are timed.
    untimed: Option<Untimed>,
    scaled: Scaled,
}

impl Block {
    pub(crate) fn new(hunt: Hunt, first_seed: u64) -> Block {
        let ignores_time = matches!(hunt.strategy, Strategy::Both | Strategy::Untimed | Strategy::Moves)
            && hunt.can_ignore_time();
        Block {
            untimed: ignores_time.then(|| Untimed::new(&hunt)).flatten(),
            hunt,
            first_seed,
            tally: Tally::default(),
            endless_runs: 0,
            is_endless_when_calm: None,
            reached: BTreeMap::new(),
            chain: None,
            scaled: Scaled::default(),
        }
    }

    pub fn tally(&self) -> &Tally {
        &self.tally
    }

    /// Generates, simulates and checks the next run. Returns a finding if the run fails.
    pub fn step(&mut self) -> Option<Finding> {
        let seed = self.first_seed.wrapping_add(self.tally.runs);
        match (self.hunt.strategy, &self.untimed) {
            (Strategy::Both, _) => self.try_timed(seed).or_else(|| self.try_others(seed)),
            (Strategy::Timed, _) | (Strategy::Untimed | Strategy::Moves, None) => self.try_timed(seed),
            (Strategy::Untimed | Strategy::Moves, Some(untimed)) => {
                self.tally.runs += 1;
                untimed.try_run(&self.hunt, seed, &mut self.tally)
            }
            (Strategy::Scaled, _) => {
                self.tally.runs += 1;
                self.scaled.try_run(&self.hunt, seed, &mut self.tally)
            }
        }
    }

    /// Tries the runs that a seed gives besides its timed one.
    fn try_others(&mut self, seed: u64) -> Option<Finding> {
        let Block { hunt, tally, untimed, scaled, .. } = self;
        if tally.runs <= CALM_RUNS {
            return None;
        }
        let finding = untimed.as_ref().and_then(|untimed| untimed.try_run(hunt, seed, tally));
        if finding.is_some() || !tally.runs.is_multiple_of(SCALED_EVERY) {
            return finding;
        }
        scaled.try_run(hunt, seed, tally)
    }

    fn try_timed(&mut self, seed: u64) -> Option<Finding> {
        let dice = &mut Dice::new(seed);
        let (scenario, plan) = self.draw(seed, dice);
        self.tally.runs += 1;
        let (trial, judgement) = match Trial::until_served(&self.hunt, scenario) {
            Ok(judged) => judged,
            Err(bad) => {
                *self.tally.unjudged.entry(format!("the run cannot start: {bad}")).or_default() += 1;
                return None;
            }
        };
        self.tally.add_work(&*trial.session);
        if let Some(reason) = judgement.unjudged {
            *self.tally.unjudged.entry(reason).or_default() += 1;
        }
        if let Some(failure) = judgement.failure {
            return Some(Finding { scenario: trial.scenario, failure, steps: None });
        }
        if trial.is_endless {
            // Such a run is too large to keep for later chains.
            self.count_endless(&trial);
            return None;
        }

        let finding = self.try_lasting_fault(&trial, &mut Dice::new(!seed));
        self.learn(trial, plan, dice);
        finding
    }

    /// Classifies a program's run that hit a limit. It counts as endless only if its messages or timers multiply or
    /// loop without end, or if the scenario also hits a limit without faults. Otherwise it counts as overloaded.
    fn count_endless(&mut self, trial: &Trial) {
        let hunt = &self.hunt;
        let try_calm = || {
            let mut calm = hunt.scenario.clone();
            calm.faults.clear();
            calm.script.retain(script::is_call);
            Trial::as_written(hunt, calm, hunt.scope).is_ok_and(|(calm, _)| calm.is_endless)
        };

        // Messages to a paused server pile up even if the program is correct.
        let has_pause = trial.promises.hazards(&trial.scenario).has(Hazard::Pause);
        if trial.session.simulation().runaway().is_some() && !has_pause
            || Onset::find(trial.session.trace()).is_some()
            || *self.is_endless_when_calm.get_or_insert_with(try_calm)
        {
            self.endless_runs += 1;
            self.tally.is_given_up |=
                self.endless_runs >= MAX_ENDLESS && self.endless_runs * 2 > self.tally.runs;
        } else {
            self.tally.overloaded_runs += 1;
        }
    }

    /// Sometimes repeats `parent` with a permanent fault, to check service during faults. No chain continues from such
    /// a run, because the fault never ends.
    fn try_lasting_fault(&mut self, parent: &Trial, dice: &mut Dice) -> Option<Finding> {
        let scope = Scope { only: Some(Guarantee::ServiceDuringFaults), ..self.hunt.scope };
        let is_wanted = self
            .hunt
            .scope
            .only
            .map_or_else(|| dice.percent(PERMANENT_FAULT_PERCENT), |only| Some(only) == scope.only);
        if !is_wanted {
            return None;
        }
        let scenario = draw::lasting_fault(parent, dice)?;
        let (trial, judgement) = Trial::until_served_in(&self.hunt, scenario, scope).ok()?;
        self.tally.add_work(&*trial.session);
        Some(Finding { scenario: trial.scenario, failure: judgement.failure?, steps: None })
    }

    fn draw(&mut self, seed: u64, dice: &mut Dice) -> (Scenario, Plan) {
        let may_storm = self.chain.is_none() && !self.hunt.is_sparing && self.tally.runs >= CALM_RUNS;
        let is_storm = may_storm && dice.percent(25);
        let chain = self.chain.take().or_else(|| if is_storm { None } else { self.rare_situation(dice) });
        let again = chain.as_ref().map(|(link, _)| link).filter(|link| link.needs_many_tries()).cloned();
        let Some((Link { trial, moments, mix, from, situation }, left)) = chain else {
            let (mut scenario, mix, _) = draw::system(&self.hunt, seed, self.tally.runs == 0, dice);
            if is_storm {
                draw::storm(&mut scenario, &mix, dice);
            }
            // Sometimes delay the first fault, because some faults matter only once counters and logs have grown.
            let calm = dice.one_of([Ns::ZERO, Ns::ZERO, Ns::ZERO, scenario.until.min(Ns::s(1))]);
            let left = if is_storm { 0 } else { dice.between(2, 8) };
            return (scenario, Plan { mix, times: [Ns::ZERO, calm], left, is_prepared: false, again });
        };
        let misled = draw::mislead(&trial, &moments, &mix, (from, situation), dice);
        let is_prepared = misled.is_some()
            && matches!(situation, Some(Situation::Reelected { .. } | Situation::Overtaken(_)));
        let (scenario, times) =
            misled.unwrap_or_else(|| draw::more_faults(&trial, &moments, &mix, from, dice));
        (scenario, Plan { mix, times, left: left - 1, is_prepared, again })
    }

    /// Records the situations that a passing run reached, and decides how its chain continues.
    fn learn(&mut self, trial: Trial, plan: Plan, dice: &mut Dice) {
        let Plan { mix, times: [first, last], left, is_prepared, again } = plan;
        let mut moments = Moments::of(&*trial.session, first);
        let situations = std::mem::take(&mut moments.situations);
        let link =
            Link { trial: Rc::new(trial), moments: Rc::new(moments), mix, from: last, situation: None };
        let is_short = |at: Ns| link.moments.count_until(at) < LAST_EVENT;
        for (situation, (at, _)) in situations.into_iter().filter(|&(_, (at, _))| is_short(at)) {
            let link = Link { from: at, situation: Some(situation), ..link.clone() };
            self.reached.entry(situation).or_default().add(link, dice);
        }
        self.chain = if is_prepared {
            let answer = Situation::Rivals {
                has_followers: false,
                is_recent: false,
                old_message: None,
                is_answer: true,
            };
            link.moments.has_rival_answer(last).then_some((Link { situation: Some(answer), ..link }, 1))
        } else if let Some(again) = again {
            (left > 0).then_some((again, left))
        } else {
            (left > 0 && is_short(last)).then_some((link, left))
        };
    }

    /// Starts a chain at a known situation, favouring rarely visited ones. `None` means that the caller should draw a
    /// fresh system.
    fn rare_situation(&mut self, dice: &mut Dice) -> Option<(Link, u64)> {
        // Early in a block, too few systems are known to tell which situations are rare.
        if !dice.percent((self.tally.runs / 4).min(85)) {
            return None;
        }
        let weight = |(situation, reached): (&Situation, &Reached)| {
            // Most situations are message arrivals (`Receipt`), so give more weight to the kinds that take several
            // faults to reach.
            let factor: u64 = match situation {
                Situation::Receipt { is_from_last_reign: false, .. } => 1,
                Situation::Receipt { .. } => 5,
                Situation::Logs { .. } | Situation::Rivals { .. } | Situation::Rejoined(_) => 12,
                Situation::Reelected { are_many: false, .. } => 5,
                Situation::Reelected { .. } | Situation::Overtaken(_) | Situation::TwoLeaders(_) => 20,
            };
            (factor << 20) / (reached.visits + 10)
        };
        let mut left = dice.between(0, self.reached.iter().map(weight).sum::<u64>().checked_sub(1)?);
        let index = self
            .reached
            .iter()
            .position(|one| left.checked_sub(weight(one)).map(|rest| left = rest).is_none())?;
        let reached = self.reached.values_mut().nth(index)?;
        reached.visits += 1;
        let mut link = dice.pick(&reached.links)?.clone();
        link.mix.draw_kinds(dice);
        // If this chain replays a deposed leader's old messages, give it only one run: that leader then soon learns of
        // its successor.
        let is_last = matches!(link.situation, Some(Situation::Rivals { old_message: Some(_), .. }));
        let length = if is_last { 1 } else { dice.between(1, 3) };
        let length = if link.needs_many_tries() { 2 * length } else { length };
        Some((link, length))
    }
}
