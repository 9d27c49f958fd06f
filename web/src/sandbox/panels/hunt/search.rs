//! Runs a hunt in slices, so that the page stays responsive.

use std::rc::Rc;

use lightcone_class::program::{Cause, find_cause, find_evidence};
use lightcone_formats::evidence::Evidence;
use lightcone_hunt::{BLOCK, Block, Failure, Finding, Hunt, Line, Tally, count_faults, story, system};
use lightcone_sim::scenario::Scenario;
use yew::prelude::*;

use crate::base::dom;
use crate::sandbox::panels::job::{JobToken, PROGRESS_INTERVAL_MS, SLICE_MS};
use crate::state::run::{Run, protocol};
use crate::state::words;

/// A hunt stops at each multiple of this many runs.
const RUNS: u64 = 5_000;

#[derive(Clone, Debug, PartialEq)]
pub enum Stage {
    Searching,
    /// Holds the number of faults left in the failing run.
    Shrinking(usize),
    /// Stopped without a failure. The hunt can be resumed.
    Nothing {
        is_cancelled: bool,
    },
    Found(Rc<Found>),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Status {
    pub stage: Stage,
    pub tally: Tally,
}

impl Status {
    pub fn is_running(&self) -> bool {
        matches!(self.stage, Stage::Searching | Stage::Shrinking(_))
    }
}

#[derive(Debug, PartialEq)]
pub struct Found {
    pub scenario: Scenario,
    pub failure: Failure,
    /// The first sign of a program's failure.
    pub cause: Option<Cause>,
    /// Describes the nodes, parameters and network.
    pub system: String,
    pub story: Vec<Line>,
    pub faults: usize,
    /// Whether shrinking finished without being cancelled.
    pub is_shrunk: bool,
}

impl Found {
    fn new(Finding { scenario, failure, .. }: Finding, is_shrunk: bool) -> Found {
        let story = Run::whole(&scenario).map(|run| story(&*run.session(), &failure)).unwrap_or_default();
        // Describe only the non-default parameters.
        let mut short = scenario.clone();
        if let Some(entry) = protocol(&scenario.protocol) {
            let usual = (entry.carried(&scenario.params).default_params)();
            short.params.retain(|name, value| usual.get(name) != Some(value));
        }

        let program = protocol(&scenario.protocol).filter(|entry| entry.is_program());
        let cause = program.and_then(|entry| find_cause(entry, scenario.clone(), failure.at).1);
        Found {
            system: system(&short),
            faults: count_faults(&scenario),
            story,
            scenario,
            failure,
            cause,
            is_shrunk,
        }
    }

    /// Only a program's failure has evidence.
    pub fn evidence(&self) -> Option<Evidence> {
        protocol(&self.scenario.protocol).filter(|entry| entry.is_program())?;
        let run = Run::whole(&self.scenario).ok()?;
        Some(find_evidence(&*run.session(), &self.failure.text, self.failure.at, self.cause.as_ref()))
    }
}

pub fn first_sign(cause: &Cause) -> String {
    format!("First sign, at {}: {}", words::clock(cause.key.at), cause.sentence)
}

/// The state of a hunt, which tries its runs one `Block` at a time.
pub struct Search {
    hunt: Hunt,
    block: Block,
    /// The totals of the completed blocks.
    earlier: Tally,
}

impl Search {
    pub fn new(hunt: Hunt) -> Search {
        Search { block: hunt.block(0), hunt, earlier: Tally::default() }
    }

    pub fn status(&self, stage: Stage) -> Status {
        let mut tally = self.earlier.clone();
        tally.add(self.block.tally());
        Status { stage, tally }
    }

    /// The guarantees that the hunt tries to break, as a list in words.
    pub fn watched(&self) -> String {
        self.hunt
            .promises()
            .list
            .iter()
            .map(|promise| promise.guarantee.to_string())
            .collect::<Vec<_>>()
            .join(", ")
    }

    fn runs(&self) -> u64 {
        self.earlier.runs + self.block.tally().runs
    }

    fn step(&mut self) -> Option<Finding> {
        if self.block.tally().runs == BLOCK {
            self.earlier.add(self.block.tally());
            self.block = self.hunt.block(self.earlier.runs / BLOCK);
        }
        self.block.step()
    }

    /// Runs until it has shrunk a failure, reaches the next multiple of `RUNS`, or is cancelled, reporting progress
    /// along the way. Returns `None` if the hunt was abandoned.
    pub async fn run(&mut self, ticket: &JobToken, report: &Callback<Status>) -> Option<Stage> {
        // Yield, so that the page can repaint before the search starts.
        ticket.pause().await?;
        let mut pace = Pace { ticket, report, slice_began: dom::ms(), reported: dom::ms() };
        let limit = (self.runs() / RUNS + 1) * RUNS;
        while self.runs() < limit && !ticket.is_cancelled() {
            if let Some(finding) = self.step() {
                return self.shrink(finding, pace).await;
            }
            if self.block.tally().is_given_up {
                return Some(Stage::Nothing { is_cancelled: false });
            }
            pace.keep(|| self.status(Stage::Searching)).await?;
        }
        Some(Stage::Nothing { is_cancelled: self.runs() < limit })
    }

    async fn shrink(&self, finding: Finding, mut pace: Pace<'_>) -> Option<Stage> {
        let mut shrinker = self.hunt.shrinker(finding);
        pace.report.emit(self.status(Stage::Shrinking(shrinker.faults())));
        pace.ticket.pause().await?;
        while !pace.ticket.is_cancelled() && shrinker.step() {
            pace.keep(|| self.status(Stage::Shrinking(shrinker.faults()))).await?;
        }
        Some(Stage::Found(Rc::new(Found::new(shrinker.finish(), !pace.ticket.is_cancelled()))))
    }
}

/// Cuts a computation into slices.
struct Pace<'a> {
    ticket: &'a JobToken,
    report: &'a Callback<Status>,
    slice_began: f64,
    reported: f64,
}

impl Pace<'_> {
    /// Yields if the slice is over. Returns `None` if the hunt was abandoned.
    async fn keep(&mut self, status: impl FnOnce() -> Status) -> Option<()> {
        let now = dom::ms();
        if now - self.slice_began < SLICE_MS {
            return Some(());
        }
        if now - self.reported > PROGRESS_INTERVAL_MS {
            self.reported = now;
            self.report.emit(status());
        }
        self.ticket.pause().await?;
        self.slice_began = dom::ms();
        Some(())
    }
}
