//! Tests a program: first in the exercise's named scenarios, then in a hunt. Its own invariants do not count.

use lightcone_hunt::{FixedParts, Hunt, Shrinker, Tally};
use lightcone_sim::registry::ProtocolEntry;
use lightcone_sim::scenario::Scenario;
use lightcone_sim::time::Ns;

use super::rounds::{self, Rounds};
use super::{Case, Cause, Problem, Report, Verdict, find_cause};

/// The work of a hunt, in events and their equivalent in fuel. `docs/contributing/performance.md` has its time.
pub const CHECK_WORK: u64 = 1_800_000;
pub const GRADING_WORK: u64 = CHECK_WORK;

const SHRINKING_WORK: u64 = 400_000;

/// A runaway gets less, because work takes several times as long while hundreds of promises wait.
const RUNAWAY_SHRINKING_WORK: u64 = 80_000;

const IN_THE_HUNT: &str = "With random faults";

#[derive(Clone, Debug, PartialEq)]
pub enum Outcome {
    /// Says what was tried.
    Passed(String),
    Failed(Box<Failed>),
}

#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Failed {
    /// The named scenario, or the number of the hunt's run.
    pub place: String,
    pub sentence: String,
    /// The run that shows the failure, and its time. `None` if the program cannot start.
    pub run: Option<(Scenario, Ns)>,
    /// The first sign of the failure in that run, if one is known.
    pub cause: Option<Cause>,
}

impl Failed {
    pub(super) fn new(place: String, sentence: String, run: Option<(Scenario, Ns)>) -> Failed {
        Failed { place, sentence, run, cause: None }
    }
}

/// A check under way. It works one run at a time, so that a page stays responsive.
pub struct Check {
    entry: ProtocolEntry,
    base: Scenario,
    cases: Vec<Case>,
    /// The index of the case that is being tried. The hunt follows the last.
    present: usize,
    report: Report,
    tries_all: bool,
    is_for_mark: bool,
    /// Whether the program has run away in a named scenario.
    has_run_away: bool,
    /// The numbers of servers in the hunt.
    sizes: Vec<u16>,
    /// `None` until the named scenarios are done.
    rounds: Option<Rounds>,
    budget: u64,
    shrinking: Option<Shrinking>,
}

struct Shrinking {
    place: String,
    shrinker: Shrinker,
}

fn failed(place: String, sentence: String, run: Option<(Scenario, Ns)>) -> Verdict {
    Verdict::Failed(Box::new(Failed::new(place, sentence, run)))
}

impl Check {
    /// `entry` is the protocol `own`. The seed chooses the hunt's runs, and `budget` bounds their work.
    pub fn new(problem: &Problem, source: &str, entry: &ProtocolEntry, seed: u64, budget: u64) -> Check {
        let base = Scenario { seed, ..problem.checked_scenario(entry, source) };
        Check {
            entry: *entry,
            sizes: if problem.sizes.is_empty() { vec![base.nodes] } else { problem.sizes.clone() },
            base,
            cases: problem.cases.clone(),
            present: 0,
            report: problem.blank_report(),
            tries_all: false,
            is_for_mark: false,
            has_run_away: false,
            rounds: None,
            budget,
            shrinking: None,
        }
    }

    /// A check for a mark. It ignores the entries that the program reports as applied, leaves a random run that
    /// runs away unjudged, and passes an undecided program.
    pub(crate) fn for_grading(problem: &Problem, source: &str, entry: &ProtocolEntry, seed: u64) -> Check {
        let base = Scenario { seed, ..problem.graded_scenario(entry, source) };
        Check { base, is_for_mark: true, ..Check::new(problem, source, entry, seed, GRADING_WORK) }
    }

    /// Goes on after a failure, so that each scenario gets a result. The outcome is the first failure.
    #[must_use]
    pub fn through_all(self) -> Check {
        Check { tries_all: true, ..self }
    }

    pub fn report(&self) -> &Report {
        &self.report
    }

    /// Lets a check that has passed go on.
    pub fn extend(&mut self, work: u64) {
        self.budget = self.budget.saturating_add(work);
        if let Some(hunt) = self.report.cases_mut().last().filter(|hunt| hunt.verdict.failure().is_none()) {
            hunt.verdict = Verdict::Waiting;
        }
    }

    fn tally(&self) -> Tally {
        self.rounds.as_ref().map(Rounds::tally).unwrap_or_default()
    }

    /// The share of the budget that is spent, from 0 to 1, and a few words on what is going on.
    pub fn progress(&self) -> (f64, String) {
        let words = match (&self.shrinking, self.cases.get(self.present)) {
            (Some(_), _) => "Found a failure. Making it shorter…".to_owned(),
            (_, Some(case)) => format!("Trying “{}”…", case.name),
            _ => format!("Tried {} runs with random faults…", self.tally().runs),
        };
        ((rounds::work(&self.tally()) as f64 / self.budget.max(1) as f64).min(1.0), words)
    }

    pub fn finish(&mut self) -> Outcome {
        loop {
            if let Some(outcome) = self.step() {
                return outcome;
            }
        }
    }

    /// Gives the outcome of [`Check::finish`], with the help of several threads.
    pub fn finish_on(&mut self, threads: usize) -> Outcome {
        loop {
            if let Some(rounds) = self.rounds.as_mut().filter(|_| threads > 1 && self.shrinking.is_none()) {
                rounds.run_ahead(self.budget, threads);
                return self.finish();
            }
            if let Some(outcome) = self.step() {
                return outcome;
            }
        }
    }

    /// Tries one run. Returns the outcome once it is known.
    pub fn step(&mut self) -> Option<Outcome> {
        if let Some(outcome) = self.outcome() {
            return Some(outcome);
        }

        let result = if self.shrinking.is_some() {
            Ok(self.shrink())
        } else if self.present < self.cases.len() {
            self.try_case()
        } else {
            self.hunt()
        };
        let cannot_start = |why| Some(failed("The program cannot start".to_owned(), why, None));
        let mut verdict = result.unwrap_or_else(cannot_start)?;

        if let Verdict::Failed(failed) = &mut verdict
            && let Some((scenario, at)) = &mut failed.run
        {
            (*scenario, failed.cause) = find_cause(&self.entry, scenario.clone(), *at);
        }
        self.report.cases_mut().nth(self.present)?.verdict = verdict;
        self.present = (self.present + 1).min(self.cases.len());
        self.outcome()
    }

    fn outcome(&self) -> Option<Outcome> {
        let of_hunt = &self.report.cases().last()?.verdict;
        if let Some(failed) = self.report.first_failure() {
            let is_over = !self.tries_all || *of_hunt != Verdict::Waiting;
            return is_over.then(|| Outcome::Failed(Box::new(failed.clone())));
        }

        match of_hunt {
            Verdict::Waiting | Verdict::Failed(_) => None,
            Verdict::Passed(_) => Some(Outcome::Passed(
                self.nothing_failed(&format!("{} named scenarios and ", self.cases.len())),
            )),
            Verdict::Undecided(why) if self.is_for_mark => Some(Outcome::Passed(why.clone())),
            Verdict::Undecided(why) => {
                Some(Outcome::Failed(Box::new(Failed::new(IN_THE_HUNT.to_owned(), why.clone(), None))))
            }
        }
    }

    fn try_case(&mut self) -> Result<Option<Verdict>, String> {
        let case = &self.cases[self.present];
        let passed = Verdict::Passed(String::new());
        // One mark for a whole program rests on what clients saw. Only points for an election need its roles.
        if self.is_for_mark && !self.tries_all && !case.leader.is_empty() {
            return Ok(Some(passed));
        }

        let place = format!("In the scenario “{}”", case.name);
        let scenario = case.scenario(&self.base, &self.entry)?;
        if case.moves.is_empty() {
            let Some(found) = case.run(scenario, &self.entry)? else { return Ok(Some(passed)) };
            self.has_run_away |= found.has_run_away;
            return Ok(Some(failed(place, found.sentence, Some(found.run))));
        }

        let hunt = self.hunt_of(scenario)?;
        let finding = hunt.try_moves(&case.moves()?).map_err(|bad| format!("“{}”: {bad}", case.name))?;
        self.shrinking = finding.map(|finding| Shrinking {
            place,
            shrinker: hunt.shrinker(finding).within(SHRINKING_WORK).without_search(),
        });
        Ok(self.shrinking.is_none().then_some(passed))
    }

    fn hunt_of(&self, scenario: Scenario) -> Result<Hunt, String> {
        let hunt = Hunt::new(&self.entry, scenario, FixedParts::default()).map_err(|bad| bad.to_string())?;
        Ok(hunt.fail_runaways(!self.is_for_mark))
    }

    fn hunt(&mut self) -> Result<Option<Verdict>, String> {
        if self.has_run_away {
            // Each random run could take seconds.
            let sentence = "Not tried, because the program runs away in a named scenario.";
            return Ok(Some(failed(IN_THE_HUNT.to_owned(), sentence.to_owned(), None)));
        }

        let Some(rounds) = &mut self.rounds else {
            let hunts = self.sizes.iter().map(|&nodes| self.hunt_of(Scenario { nodes, ..self.base.clone() }));
            self.rounds = Some(Rounds::new(hunts.collect::<Result<_, _>>()?));
            return Ok(None);
        };
        if rounds.is_over(self.budget) {
            return Ok(Some(self.verdict_of_hunt()));
        }

        if let Some(finding) = rounds.step() {
            let work = if finding.failure.is_runaway() { RUNAWAY_SHRINKING_WORK } else { SHRINKING_WORK };
            self.shrinking = Some(Shrinking {
                place: "In a random run".to_owned(),
                shrinker: rounds.hunt().shrinker(finding).within(work).among_sizes(&self.sizes),
            });
        }
        Ok(None)
    }

    fn shrink(&mut self) -> Option<Verdict> {
        let shrinking = self.shrinking.as_mut()?;
        if shrinking.shrinker.step() {
            return None;
        }

        let Shrinking { place, shrinker } = self.shrinking.take()?;
        let mut finding = shrinker.finish();
        if finding.failure.is_runaway() {
            // The rest of the run would be slow to open.
            finding.scenario.until = finding.failure.at;
        }
        Some(failed(place, finding.failure.text, Some((finding.scenario, finding.failure.at))))
    }

    fn verdict_of_hunt(&self) -> Verdict {
        let tally = self.tally();
        let is_undecided = self.rounds.as_ref().is_some_and(Rounds::is_undecided);
        let commonest = tally.unjudged.iter().max_by_key(|(_, count)| **count);
        let Some((reason, _)) = commonest.filter(|_| is_undecided) else {
            return Verdict::Passed(self.nothing_failed(""));
        };

        let sentence = format!("Too many runs could not be judged: {reason}.");
        // A program that is proved wrong elsewhere must not earn points by running away.
        match self.report.first_failure() {
            Some(_) => failed(IN_THE_HUNT.to_owned(), sentence, None),
            None => Verdict::Undecided(sentence),
        }
    }

    /// `scenarios` stands before the number of runs.
    fn nothing_failed(&self, scenarios: &str) -> String {
        let tally = self.tally();
        let others = match tally.unjudged.values().sum::<u64>() {
            0 => String::new(),
            unjudged => format!(" ({unjudged} of them too long to judge fully)"),
        };
        format!(
            "Nothing failed in {scenarios}{} runs with random faults{others}. That is no proof: a rarer run may still fail.",
            tally.runs
        )
    }
}
