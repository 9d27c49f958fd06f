//! Tests a program: first in the exercise's named scenarios, then in a hunt. Its own invariants do not count.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::mpsc;

use lightcone_sim::{Ns, ProtocolEntry, Scenario};
use serde::{Deserialize, Serialize};

use super::piece::{Kind, Piece, PieceRun, PieceState, Stage};
use super::rounds::{self, Counted, Rounds};
use super::{Case, Cause, Problem, Report, Verdict};

/// The work budget of a hunt. It counts events, and counts a program's slow steps as several.
/// `docs/contributing/performance.md` says how long it takes to spend.
pub const CHECK_WORK: u64 = 1_800_000;
pub(crate) const GRADING_WORK: u64 = CHECK_WORK;

const IN_THE_HUNT: &str = "With random faults";

#[derive(Clone, Debug, PartialEq)]
pub enum Outcome {
    /// Holds a sentence that says which scenarios and how many random runs were tried.
    Passed(String),
    Failed(Box<Failed>),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Failed {
    /// The run that failed: a named scenario's name, or the number of a run in the hunt.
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

/// A check in progress. Its [pieces](Piece) may run on any thread or worker, but their results are always counted in
/// the pieces' order.
pub struct Check {
    entry: ProtocolEntry,
    setup: Setup,
    budget: u64,
    report: Report,
    /// The index of the first case without a verdict. The hunt comes after the last named scenario.
    present: usize,
    /// Whether the program's messages or timers multiplied or looped without end (a runaway) in a named scenario.
    has_run_away: bool,
    rounds: Rounds,
    /// The states of the pieces that have begun and are not counted in full, by number.
    states: BTreeMap<usize, PieceState>,
    /// The piece that [`Check::step`] works on, with its number.
    own_run: Option<(usize, PieceRun)>,
}

/// The inputs from which a check makes its pieces.
#[derive(Clone)]
struct Setup {
    base: Scenario,
    cases: Vec<Case>,
    /// The numbers of servers in the hunt.
    sizes: Vec<u16>,
    tries_all: bool,
    is_for_mark: bool,
}

impl Setup {
    /// The named scenarios come first, and then the rounds.
    fn piece(&self, number: usize) -> Piece {
        let kind = match self.cases.get(number) {
            // With a single mark for the whole program, only what clients saw counts, so skip the cases that require a
            // reported leader. They count only if parts, such as the election, earn points of their own.
            Some(case) if self.is_for_mark && !self.tries_all && !case.leader.is_empty() => Kind::Skipped,
            Some(case) => Kind::Case(Box::new(case.clone())),
            None => Kind::Round { number: (number - self.cases.len()) as u64, sizes: self.sizes.clone() },
        };
        Piece { base: self.base.clone(), fails_runaways: !self.is_for_mark, kind }
    }
}

fn failed_hunt(sentence: String) -> Verdict {
    Verdict::Failed(Box::new(Failed::new(IN_THE_HUNT.to_owned(), sentence, None)))
}

impl Check {
    /// `entry` is the protocol `own`. The seed chooses the hunt's runs, and `budget` bounds their work.
    pub fn new(problem: &Problem, source: &str, entry: &ProtocolEntry, seed: u64, budget: u64) -> Check {
        let base = Scenario { seed, ..problem.checked_scenario(entry, source) };
        let sizes = if problem.sizes.is_empty() { vec![base.nodes] } else { problem.sizes.clone() };
        Check {
            entry: *entry,
            setup: Setup { base, cases: problem.cases.clone(), sizes, tries_all: false, is_for_mark: false },
            budget,
            report: problem.blank_report(),
            present: 0,
            has_run_away: false,
            rounds: Rounds::default(),
            states: BTreeMap::new(),
            own_run: None,
        }
    }

    /// A check for grading. It is more lenient than the students' *Check* button. It ignores the entries that the
    /// program reports as applied. It does not judge a random run in which messages or timers multiply without end (a
    /// runaway). It passes a program on which the hunt is undecided.
    pub(crate) fn for_grading(problem: &Problem, source: &str, entry: &ProtocolEntry, seed: u64) -> Check {
        let mut check = Check::new(problem, source, entry, seed, GRADING_WORK);
        check.setup.base = Scenario { seed, ..problem.graded_scenario(entry, source) };
        check.setup.is_for_mark = true;
        check
    }

    /// Goes on after a failure, so that each scenario gets a result. The outcome is the first failure.
    #[must_use]
    pub fn through_all(mut self) -> Check {
        self.setup.tries_all = true;
        self
    }

    pub fn report(&self) -> &Report {
        &self.report
    }

    /// Adds `work` to the budget, so that a check that has passed goes on with more random runs.
    pub fn extend(&mut self, work: u64) {
        self.budget = self.budget.saturating_add(work);
        if let Some(hunt) = self.report.cases_mut().last().filter(|hunt| hunt.verdict.failure().is_none()) {
            hunt.verdict = Verdict::Waiting;
        }
        self.count();
    }

    /// The share of the budget that is spent, from 0 to 1, and a few words on what is going on.
    pub fn progress(&self) -> (f64, String) {
        let tally = self.rounds.tally();
        let stage = self.states.get(&self.present_piece()).map(|state| &state.stage);
        let words = match (stage, self.setup.cases.get(self.present)) {
            (Some(Stage::Shrinking), _) => "Found a failure. Making it shorter…".to_owned(),
            (_, Some(case)) => format!("Trying “{}”…", case.name),
            _ => format!("Tried {} runs with random faults…", tally.runs),
        };
        ((rounds::work(&tally) as f64 / self.budget.max(1) as f64).min(1.0), words)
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
        let (setup, entry, open) = (self.setup.clone(), self.entry, self.open_pieces());
        let (next, end) = (AtomicUsize::new(open.start), AtomicUsize::new(open.end));
        let try_pieces = |sender: mpsc::Sender<(usize, PieceState)>| -> Option<()> {
            loop {
                let number = next.fetch_add(1, Relaxed);
                let mut run = setup.piece(number).start(&entry);
                while !run.state().is_over() {
                    (number < end.load(Relaxed)).then(|| run.step())?;
                    sender.send((number, run.state().clone())).ok()?;
                }
            }
        };

        if threads > 1 {
            std::thread::scope(|scope| {
                let (sender, states) = mpsc::channel();
                for sender in vec![sender; threads] {
                    scope.spawn(move || try_pieces(sender));
                }
                for (number, state) in states {
                    self.record(number, state);
                    end.store(self.open_pieces().end, Relaxed);
                }
            });
        }
        self.finish()
    }

    /// Tries one run. Returns the outcome once it is known.
    pub fn step(&mut self) -> Option<Outcome> {
        if let Some(number) = self.open_pieces().next() {
            let begun = self.own_run.take().filter(|&(own, _)| own == number);
            let mut run = begun.map_or_else(|| self.piece(number).start(&self.entry), |(_, run)| run);
            run.step();
            self.record(number, run.state().clone());
            self.own_run = Some((number, run));
        }
        self.outcome()
    }

    /// The numbers of the pieces whose results may still be needed. Returns `0..0` once the outcome is known.
    pub fn open_pieces(&self) -> Range<usize> {
        if self.is_over() {
            return 0..0;
        }

        let cases = self.setup.cases.len();
        let most_rounds = self.rounds.number.saturating_add(self.rounds.most_left(self.budget));
        let of_budget = usize::try_from(most_rounds).unwrap_or(usize::MAX).saturating_add(cases);
        let is_last = |&(&number, state): &(&usize, &PieceState)| {
            state.has_failure() && (number >= cases || !self.setup.tries_all)
        };
        let of_failure = self.states.iter().find(is_last).map_or(usize::MAX, |(number, _)| number + 1);
        self.present_piece()..if self.has_run_away { cases } else { of_budget }.min(of_failure)
    }

    pub fn piece(&self, number: usize) -> Piece {
        self.setup.piece(number)
    }

    /// Takes the latest state of a piece. The pieces may come in any order, and one may be tried again from its start.
    pub fn record(&mut self, number: usize, state: PieceState) {
        let is_behind = |known: &PieceState| known.is_over() || state.tallies.len() < known.tallies.len();
        if number >= self.present_piece() && !self.states.get(&number).is_some_and(is_behind) {
            self.states.insert(number, state);
            self.count();
        }
    }

    fn present_piece(&self) -> usize {
        self.present + self.rounds.number as usize
    }

    /// Writes the verdicts into the report in order, up to the first case whose verdict is not known yet.
    fn count(&mut self) {
        while !self.is_over() {
            let is_hunt = self.present == self.setup.cases.len();
            let Some(verdict) = (if is_hunt { self.count_rounds() } else { self.count_case() }) else {
                return;
            };
            if let Some(case) = self.report.cases_mut().nth(self.present) {
                case.verdict = verdict;
            }
            self.present += usize::from(!is_hunt);
        }
    }

    fn count_case(&mut self) -> Option<Verdict> {
        let verdict = self.states.get(&self.present)?.verdict()?;
        self.has_run_away |= self.states.remove(&self.present)?.has_run_away;
        Some(verdict)
    }

    fn count_rounds(&mut self) -> Option<Verdict> {
        if self.has_run_away {
            // Skip the hunt: with a runaway program, each random run could take seconds.
            return Some(failed_hunt(
                "Not tried, because the program runs away in a named scenario.".to_owned(),
            ));
        }

        loop {
            let number = self.present_piece();
            let round = self.states.get(&number)?;
            match self.rounds.count(round, self.budget) {
                Counted::AllSoFar => return None,
                Counted::Round => self.states.remove(&number),
                Counted::Failure => return round.verdict(),
                Counted::Budget => return Some(self.verdict_of_hunt()),
            };
        }
    }

    fn is_over(&self) -> bool {
        self.report.cases().last().is_none_or(|hunt| hunt.verdict != Verdict::Waiting)
            || !self.setup.tries_all && self.report.first_failure().is_some()
    }

    /// The check's outcome, or `None` while it still needs the result of a piece.
    pub fn outcome(&self) -> Option<Outcome> {
        let of_hunt = &self.report.cases().last()?.verdict;
        if let Some(failed) = self.report.first_failure() {
            return self.is_over().then(|| Outcome::Failed(Box::new(failed.clone())));
        }

        match of_hunt {
            Verdict::Waiting | Verdict::Failed(_) => None,
            Verdict::Passed(_) => Some(Outcome::Passed(
                self.nothing_failed(&format!("{} named scenarios and ", self.setup.cases.len())),
            )),
            Verdict::Undecided(why) if self.setup.is_for_mark => Some(Outcome::Passed(why.clone())),
            Verdict::Undecided(why) => {
                Some(Outcome::Failed(Box::new(Failed::new(IN_THE_HUNT.to_owned(), why.clone(), None))))
            }
        }
    }

    fn verdict_of_hunt(&self) -> Verdict {
        let tally = self.rounds.tally();
        let is_undecided = self.rounds.is_undecided();
        let commonest = tally.unjudged.iter().max_by_key(|(_, count)| **count);
        let Some((reason, _)) = commonest.filter(|_| is_undecided) else {
            return Verdict::Passed(self.nothing_failed(""));
        };

        let sentence = format!("Too many runs could not be judged: {reason}.");
        // An undecided hunt keeps its points. So if the program has failed another case, fail the hunt too: runs that
        // never end must not earn points for a program that is known to be wrong.
        match self.report.first_failure() {
            Some(_) => failed_hunt(sentence),
            None => Verdict::Undecided(sentence),
        }
    }

    /// The sentence for a check that has passed. `scenarios` is inserted before the number of random runs.
    fn nothing_failed(&self, scenarios: &str) -> String {
        let tally = self.rounds.tally();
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
