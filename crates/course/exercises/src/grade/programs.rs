//! Checks the students' programs, each distinct text once: in one blocking call, on several threads, or run by run.

use std::collections::BTreeSet;
use std::rc::Rc;
use std::sync::{Mutex, mpsc};

use lightcone_sim::{ProtocolEntry, Scenario};

use super::{Cell, Grader, Item, Mark};
use crate::HandIn;
use crate::program::{Check, Problem, Report, Verdict, is_same_program};

/// A program to check.
#[derive(Clone, Copy)]
struct Job<'a> {
    problem: &'a Problem,
    source: &'a str,
    entry: &'a ProtocolEntry,
    seed: u64,
    has_parts: bool,
}

impl Job<'_> {
    fn key(&self) -> (String, String) {
        (self.problem.name.clone(), self.source.to_owned())
    }

    fn start(&self) -> Check {
        let check = Check::for_grading(self.problem, self.source, self.entry, self.seed);
        if self.has_parts { check.through_all() } else { check }
    }

    fn run(&self) -> Report {
        let mut check = self.start();
        check.finish();
        check.report().clone()
    }
}

/// The result of a check. Students may see it, so of each hidden case it reveals only the name and whether it passed.
pub(super) struct Checked {
    pub(super) cell: Cell,
    /// The check's report. Its failures lack their runs, since each run would hold a copy of the program and of the
    /// exercise.
    pub(super) report: Report,
}

/// The check of one program, for a caller that must not block. The grader keeps its result.
pub struct Marking<'a> {
    grader: &'a Grader,
    job: Job<'a>,
    check: Check,
}

impl std::fmt::Debug for Marking<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Marking").field("exercise", &self.job.problem.name).finish_non_exhaustive()
    }
}

impl Marking<'_> {
    /// Advances the check by one run. Returns `false` once the check is over and the grader has cached its result.
    pub fn step(&mut self) -> bool {
        let is_over = self.check.step().is_some();
        if is_over {
            self.grader.keep(self.job, self.check.report());
        }
        !is_over
    }

    /// The check, for a caller that runs its pieces (named scenarios and rounds of random runs) itself, such as in web
    /// workers. A later [`Marking::step`] caches the result in the grader.
    pub fn check_mut(&mut self) -> &mut Check {
        &mut self.check
    }
}

impl Grader {
    /// The item's programming exercise, with its hidden cases and solution if the assignment has them.
    pub fn problem(&self, item: &Item) -> Option<&Problem> {
        self.problems.get(item.program()?)
    }

    /// The student's program, if they have tried the item.
    pub fn source<'a>(&self, item: &Item, work: &'a HandIn) -> Option<&'a str> {
        let problem = self.problem(item)?;
        let source = work.answers.get(&item.id)?.first()?;
        // The exercise's starter program may pass some parts, but that is not the student's work.
        let is_untouched = self.assignment.version > 1 && is_same_program(source, &problem.start);
        (!source.is_empty() && !is_untouched).then_some(source)
    }

    /// Tests the programs of these hand-ins on several threads, so that marking them later takes no time.
    pub fn check_programs(&self, works: &[HandIn], threads: usize) {
        self.check_programs_with(works, threads, |_, _| {});
    }

    /// Like [`Grader::check_programs`]. After each program, calls `progress` with the number of programs checked so far
    /// and their total number.
    pub fn check_programs_with(
        &self,
        works: &[HandIn],
        threads: usize,
        mut progress: impl FnMut(usize, usize),
    ) {
        let mut distinct = BTreeSet::new();
        let mut jobs: Vec<Job<'_>> = works.iter().flat_map(|work| self.open_jobs(work)).collect();
        jobs.retain(|job| distinct.insert((&job.problem.name, job.source)));

        let waiting = Mutex::new(jobs.iter());
        let next = || waiting.lock().ok()?.next();
        let (sender, reports) = mpsc::channel();
        std::thread::scope(|scope| {
            for _ in 0..threads.max(1).min(jobs.len()) {
                let sender = sender.clone();
                scope.spawn(move || {
                    while let Some(&job) = next() {
                        let _ = sender.send((job, job.run()));
                    }
                });
            }
            drop(sender);

            for (done, (job, report)) in (1..).zip(reports) {
                self.keep(job, &report);
                progress(done, jobs.len());
            }
        });
    }

    /// The checks that marking this hand-in still needs.
    pub fn markings<'a>(&'a self, work: &'a HandIn) -> Vec<Marking<'a>> {
        self.open_jobs(work).map(|job| Marking { grader: self, job, check: job.start() }).collect()
    }

    /// Checks the student's program, or returns the cached result. `None` if the item is not a programming exercise, or
    /// the student did not attempt it.
    pub(super) fn checked(&self, item: &Item, work: &HandIn) -> Option<Rc<Checked>> {
        let job = self.job(item, self.source(item, work)?)?;
        let cached = self.checked.borrow().get(&job.key()).cloned();
        Some(cached.unwrap_or_else(|| self.keep(job, &job.run())))
    }

    /// The parts and cases of a programming exercise, before any has run.
    pub(super) fn blank_report(&self, item: &Item) -> Option<Report> {
        let job = self.job(item, &self.problem(item)?.start)?;
        Some(job.start().report().for_students())
    }

    fn job<'a>(&'a self, item: &Item, source: &'a str) -> Option<Job<'a>> {
        Some(Job {
            problem: self.problem(item)?,
            source,
            entry: self.registry.iter().find(|entry| entry.is_program())?,
            seed: self.seed,
            has_parts: self.assignment.version > 1,
        })
    }

    fn open_jobs<'a>(&'a self, work: &'a HandIn) -> impl Iterator<Item = Job<'a>> {
        let jobs = self.items.iter().filter_map(|item| self.job(item, self.source(item, work)?));
        jobs.filter(|job| !self.checked.borrow().contains_key(&job.key()))
    }

    /// Caches the result of a check. Its cell shows the first public failure with the run that failed. If only hidden
    /// cases fail, or none, the cell gets the program's run in the exercise's default scenario.
    fn keep(&self, job: Job<'_>, report: &Report) -> Rc<Checked> {
        let usual_run = || Some(Rc::new(job.problem.scenario(job.entry, job.source)));
        let mut report = report.for_students();

        let mut public_failure = None;
        let mut hidden_failure = None;
        for case in report.parts.iter_mut().flat_map(|part| &mut part.cases) {
            let Verdict::Failed(failed) = &mut case.verdict else { continue };
            let run = failed.run.take().map(|(scenario, until)| Rc::new(Scenario { until, ..scenario }));
            if case.is_hidden {
                hidden_failure.get_or_insert_with(|| {
                    wrong(&format!("Fails the hidden scenario “{}”.", case.name), usual_run())
                });
            } else {
                public_failure
                    .get_or_insert_with(|| wrong(&format!("{}: {}", failed.place, failed.sentence), run));
            }
        }

        let cell =
            public_failure.or(hidden_failure).unwrap_or_else(|| Cell { mark: Mark::Right, run: usual_run() });
        let checked = Rc::new(Checked { cell, report });
        self.checked.borrow_mut().insert(job.key(), checked.clone());
        checked
    }
}

fn wrong(why: &str, run: Option<Rc<Scenario>>) -> Cell {
    Cell { mark: Mark::Wrong(why.replace(char::is_control, " ")), run }
}
