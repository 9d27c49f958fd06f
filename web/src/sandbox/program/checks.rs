//! Tests a program: with *Check* in an exercise, and with a hunt of the program's own promises otherwise.

use std::cell::{Ref, RefCell};
use std::rc::Rc;

use lightcone_exercises::program::{CHECK_WORK, Check, Outcome, Problem, Report};
use lightcone_hunt::FixedParts;
use lightcone_sim::Scenario;
use lightcone_sim::protocol::program;
use yew::platform::spawn_local;
use yew::prelude::*;

use super::failure::Failure;
use super::stored::LastCheck;
use crate::base::workers;
use crate::sandbox::panels::hunt::block::HuntSetup;
use crate::sandbox::panels::hunt::search::{Search, Stage, Status};
use crate::sandbox::panels::job::{Job, JobToken, use_job};
use crate::state::actions::Actions;
use crate::state::doc::{DocumentAction, OpenDocument};
use crate::state::run::protocol;
use crate::state::words;

#[derive(Default, PartialEq)]
pub enum Progress {
    #[default]
    NotBegun,
    Running {
        /// The share that is done, if it is known.
        share: Option<f64>,
        words: String,
    },
    Stopped,
    Passed(String),
    Failed,
}

/// Identifies a case in a report by the index of the exercise's part, and the case's index within that part.
#[derive(Clone, Copy, PartialEq)]
pub struct CaseId {
    pub part: usize,
    pub case: usize,
}

/// The results of the latest test. They stay in sight while the reader mends the program.
#[derive(Default)]
pub struct Results {
    pub progress: Progress,
    /// `None` outside an exercise.
    pub report: Option<Rc<Report>>,
    /// The failure that was opened last.
    pub failure: Option<Rc<Failure>>,
    pub open_case: Option<CaseId>,
    /// The tested program.
    source: Option<String>,
    /// A test that has passed so far, which `try_harder` can resume.
    passed: Option<Test>,
}

impl Results {
    pub fn is_stale(&self, text: &str) -> bool {
        self.source.as_ref().is_some_and(|source| source != text)
    }
}

enum Test {
    Check(Box<Check>),
    Hunt(Box<Search>),
}

/// Runs the tests of one document.
#[derive(Clone)]
pub struct Checker {
    actions: Actions,
    problem: Option<Rc<Problem>>,
    job: Rc<RefCell<Job>>,
    results: Rc<RefCell<Results>>,
    render: UseForceUpdateHandle,
}

/// A change of the program stops the test that is under way.
#[hook]
pub(crate) fn use_checker(actions: &Actions, doc: &OpenDocument, problem: Option<Rc<Problem>>) -> Checker {
    let job = use_job();
    let render = use_force_update();
    let results = use_memo(doc.number, |_| {
        job.borrow_mut().stop();
        let check = problem.as_deref().and_then(|problem| new_check(problem, &doc.scenario));
        let report = check.map(|check| Rc::new(check.report().clone()));

        let linked = actions.view_state.get().failure_of(doc);
        let failure = linked.and_then(|evidence| Failure::of_link(&doc.scenario, &evidence)).map(Rc::new);
        let source = failure.as_ref().and(program::source(&doc.scenario)).map(str::to_owned);
        RefCell::new(Results { report, failure, source, ..Results::default() })
    });

    let checker = Checker { actions: actions.clone(), problem, job, results, render };
    if checker.results().is_stale(program::source(&doc.scenario).unwrap_or_default()) {
        checker.stop();
    }
    checker
}

impl Checker {
    pub fn results(&self) -> Ref<'_, Results> {
        self.results.borrow()
    }

    fn update(&self, change: impl FnOnce(&mut Results)) {
        change(&mut self.results.borrow_mut());
        self.render.force_update();
    }

    /// Tests the run's program from the beginning.
    pub fn start(&self) {
        let scenario = self.actions.doc.get().scenario.clone();
        let source = program::source(&scenario).map(str::to_owned);
        let report = self.results().report.clone();
        self.stop();
        self.results.replace(Results { source, report, ..Results::default() });

        match self.problem.as_deref().and_then(|problem| new_check(problem, &scenario)) {
            Some(check) => self.spawn(Test::Check(Box::new(check))),
            None => match new_hunt(&scenario) {
                Ok(setup) => self.spawn(Test::Hunt(Box::new(Search::new(setup)))),
                Err(sentence) => self.fail(Failure::new(sentence, None, None)),
            },
        }
    }

    pub(crate) fn try_harder(&self) {
        let passed = self.results.borrow_mut().passed.take();
        if let Some(test) = passed {
            self.spawn(test);
        }
    }

    pub fn cancel(&self) {
        self.stop();
        self.render.force_update();
    }

    fn stop(&self) {
        self.job.borrow_mut().stop();
        let mut results = self.results.borrow_mut();
        if matches!(results.progress, Progress::Running { .. }) {
            results.progress = Progress::Stopped;
        }
    }

    /// Opens the run of a case, if it has failed.
    pub(crate) fn open_case(&self, id: CaseId) {
        let Some(report) = self.results().report.clone() else { return };
        let case = report.parts.get(id.part).and_then(|part| part.cases.get(id.case));
        if let Some(failed) = case.and_then(|case| case.verdict.failure()) {
            self.open(Failure::of_check(failed), Some(id));
        }
    }

    fn open(&self, failure: Failure, case: Option<CaseId>) {
        failure.open(&self.actions);
        self.update(|results| {
            results.failure = Some(Rc::new(failure));
            results.open_case = case;
        });
    }

    /// Ends the test as failed, and opens `failure` unless another failure is already open.
    fn fail(&self, failure: Failure) {
        if self.results().failure.is_none() {
            self.open(failure, None);
        }
        self.update(|results| results.progress = Progress::Failed);
    }

    fn spawn(&self, mut test: Test) {
        self.actions.doc.dispatch(DocumentAction::Pause);
        self.show_progress(None, "Starting…".to_owned());

        let token = Job::begin(&self.job);
        let checker = self.clone();
        spawn_local(async move {
            let outcome = match &mut test {
                Test::Check(check) => checker.run_check(check, &token).await,
                Test::Hunt(search) => checker.run_hunt(search, &token).await,
            };
            match outcome {
                Some(Ok(sentence)) => checker.update(|results| {
                    results.progress = Progress::Passed(sentence);
                    results.passed = Some(test);
                }),
                Some(Err(failure)) => checker.fail(failure),
                None => {}
            }
        });
    }

    fn show_progress(&self, share: Option<f64>, words: String) {
        self.update(|results| results.progress = Progress::Running { share, words });
    }

    /// Shows the results so far, and opens the first failure.
    fn show_check(&self, check: &Check) {
        let (share, words) = check.progress();
        self.results.borrow_mut().report = Some(Rc::new(check.report().clone()));
        self.show_progress(Some(share), words);

        let report = check.report();
        let first = (0..report.parts.len()).find_map(|part| first_failure(report, part));
        let has_failure = self.results().failure.is_some();
        if !has_failure && let Some(first) = first {
            self.open_case(first);
        }
    }

    /// Returns `None` if the check was abandoned.
    async fn run_check(&self, check: &mut Check, token: &JobToken) -> Option<Result<String, Failure>> {
        check.extend(CHECK_WORK);
        workers::run(check, || token.is_wanted(), |check| self.show_check(check)).await?;
        let outcome = check.outcome()?;

        self.show_check(check);
        if let Some((problem, source)) = self.problem.as_ref().zip(self.results().source.clone())
            && self.actions.config.has_storage
        {
            LastCheck { source, has_passed: matches!(outcome, Outcome::Passed(_)) }.keep(problem);
        }

        Some(match outcome {
            Outcome::Passed(sentence) => Ok(format!("Passed. {sentence}")),
            Outcome::Failed(failed) => Err(Failure::of_check(&failed)),
        })
    }

    async fn run_hunt(&self, search: &mut Search, token: &JobToken) -> Option<Result<String, Failure>> {
        let checker = self.clone();
        let progress = Callback::from(move |status: Status| {
            let words = match status.stage {
                Stage::Shrinking(_) => "Found a failure. Making it shorter…".to_owned(),
                _ => format!("Tried {} runs with random faults…", status.tally.runs),
            };
            checker.show_progress(None, words);
        });

        let stage = search.run(token, &progress).await?;
        if let Stage::Found(found) = stage {
            let sentence = format!("{} {}", words::violated(&found.guarantee), found.text);
            let run = (found.scenario.clone(), found.at);
            return Some(Err(Failure::new(sentence, Some(run), found.cause.clone())));
        }

        let tally = search.status(stage).tally;
        let unjudged: String = tally
            .unjudged
            .iter()
            .map(|(reason, count)| format!(" {count} were not judged: {reason}."))
            .collect();
        if tally.is_inconclusive() {
            let sentence = format!("No verdict after {} runs.{unjudged}", tally.runs);
            return Some(Err(Failure::new(sentence, None, None)));
        }
        Some(Ok(format!(
            "Nothing found in {} runs with random faults.{unjudged} That is no proof. Looked for: {}.",
            tally.runs,
            search.watched()
        )))
    }
}

pub fn first_failure(report: &Report, part: usize) -> Option<CaseId> {
    let case = report.parts[part].cases.iter().position(|case| case.verdict.failure().is_some())?;
    Some(CaseId { part, case })
}

fn new_check(problem: &Problem, scenario: &Scenario) -> Option<Check> {
    Some(Check::new(problem, program::source(scenario)?, protocol(program::NAME)?, 1, 0).through_all())
}

fn new_hunt(scenario: &Scenario) -> Result<HuntSetup, String> {
    let entry = protocol(program::NAME).ok_or("This page runs no programs.")?;
    let source = program::source(scenario).ok_or("This is no program.")?;

    // The scenario on the screen may be an earlier failure's run, which has few calls. So hunt with the program's
    // default scenario, and keep only the reader's parameters and number of servers.
    let usual = program::scenario(entry, source);
    let mut scenario = scenario.clone();
    if !usual.workload.ops.is_empty() {
        scenario = Scenario { params: scenario.params, nodes: scenario.nodes, ..usual };
    }
    let setup = HuntSetup { scenario, fixed: FixedParts::default(), is_beyond: false };
    setup.hunt().map(|_| setup)
}
