//! Runs an exploration in slices so that the page stays responsive.

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_explore::{Found, Growing, Progress, Report};
use lightcone_models::{Query, RunQuestion};
use lightcone_sim::given::Given;
use lightcone_sim::scenario::Scenario;
use lightcone_sim::time::Ns;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::dom;
use crate::sandbox::panels::job::{Job, JobToken, PROGRESS_INTERVAL_MS, SLICE_MS};
use crate::state::run::is_program;

/// The number of states expanded between checks of the clock.
const STEP: u64 = 64;

/// The progress of a search.
#[derive(Clone, Debug, PartialEq)]
pub struct SearchProgress {
    pub report: Report,
    /// The elapsed wall-clock time.
    pub ms: f64,
}

/// The reason that a search stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Over {
    /// The search covered all states, or found a counterexample.
    Ended,
    /// The search reached its memory, state or depth limit.
    Full,
    /// The user stopped the search.
    Stopped,
}

/// A run that violates a property, or reaches the requested state.
#[derive(Clone, Debug, PartialEq)]
pub struct FoundRun {
    /// Describes the violation or the state reached.
    pub text: String,
    /// The violated property, or `ASKED_FOR` for a requested state.
    pub property: &'static str,
    pub steps: Vec<String>,
    /// A scenario that replays the run, or the reason that there is none.
    pub scenario: Result<Scenario, String>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Outcome {
    pub under: SearchProgress,
    pub over: Over,
    /// For an unfinished search, the parts of the state that keep growing.
    pub growing: Vec<String>,
    pub assumed: Vec<String>,
    /// The names of the checked properties.
    pub watched: Vec<String>,
    /// The time from which the search started. `None` means the start of the run.
    pub at: Option<Ns>,
    /// Whether partial-order reduction was on, so that the run found may not be the shortest.
    pub may_be_long: bool,
    /// Whether the run starts from a given state, which may rightly rule out a usual outcome.
    pub is_given: bool,
    pub story: Option<FoundRun>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum JobStatus {
    Idle,
    Refused(String),
    Running(SearchProgress),
    Answer(Rc<Outcome>),
}

/// Starts the search that `put` builds, and reports its progress and result to `set_status`. `asking` decides how the answer is
/// presented.
pub fn begin(
    job: &Rc<RefCell<Job>>,
    scenario: Rc<Scenario>,
    asking: RunQuestion,
    set_status: UseStateSetter<JobStatus>,
    put: impl FnOnce(&Scenario, &RunQuestion) -> Result<Query, String> + 'static,
) {
    let ticket = Job::begin(job);
    set_status.set(JobStatus::Running(SearchProgress { report: Report::default(), ms: 0.0 }));
    spawn_local(async move {
        // Yield, so that the page can repaint before the search starts.
        let Some(()) = ticket.pause().await else { return };
        let status = match put(&scenario, &asking) {
            Ok(query) => search(&ticket, query, (&scenario, &asking), &set_status).await,
            Err(why) => Some(JobStatus::Refused(why)),
        };
        if let Some(status) = status {
            set_status.set(status);
        }
    });
}

async fn search(
    ticket: &JobToken,
    mut query: Query,
    (scenario, asking): (&Scenario, &RunQuestion),
    set_status: &UseStateSetter<JobStatus>,
) -> Option<JobStatus> {
    let (begin, mut last_report) = (dom::ms(), dom::ms());
    // A program's step can take a thousand times as long as a compiled one.
    let step = if is_program(scenario) { 1 } else { STEP };
    let over = loop {
        let slice = dom::ms();
        let progress = loop {
            match query.search.run(step) {
                Ok(Progress::More) if dom::ms() - slice < SLICE_MS => {}
                Ok(progress) => break progress,
                Err(why) => return Some(JobStatus::Refused(why.to_string())),
            }
        };
        match progress {
            Progress::More => {}
            Progress::Limit => break Over::Full,
            Progress::All | Progress::Broken => break Over::Ended,
        }
        if dom::ms() - last_report > PROGRESS_INTERVAL_MS {
            last_report = dom::ms();
            set_status.set(JobStatus::Running(SearchProgress {
                report: query.search.report(),
                ms: last_report - begin,
            }));
        }
        ticket.pause().await?;
        if ticket.is_cancelled() {
            break Over::Stopped;
        }
    };
    let under = SearchProgress { report: query.search.report(), ms: dom::ms() - begin };
    let story = under.report.found.as_ref().map(|found| story(&query, found, scenario));
    // Do not report growth if the search finished or hit its depth limit.
    let is_cut = under.report.finished || asking.limits.depth <= under.report.depth;
    let growing = if is_cut || story.is_some() { Vec::new() } else { query.search.growing() };
    let growing = growing.iter().map(|part| scenario.named(growth(part))).collect();
    let watched = asking.watched_among(&query.search.properties());
    let assumed = query.assumed;
    let (at, may_be_long) = (asking.at, asking.strategy.por);
    Some(JobStatus::Answer(Rc::new(Outcome {
        under,
        over,
        growing,
        assumed,
        watched,
        at,
        may_be_long,
        is_given: Given::of(scenario).is_some(),
        story,
    })))
}

fn growth(part: &Growing) -> String {
    match part {
        Growing::Messages { before, now, most } => {
            format!(
                "messages under way: {before:.1} per state at half the depth, {now:.1} at the end, most often {most}"
            )
        }
        Growing::Field { name, nodes, values, .. } => {
            let nodes: Vec<String> = nodes.iter().map(ToString::to_string).collect();
            format!("{name} of {}: {values} different values so far", nodes.join(", "))
        }
    }
}

/// Describes a finding with the node names that the page shows.
fn story(query: &Query, found: &Found, scenario: &Scenario) -> FoundRun {
    let steps = query.search.story(found).into_iter();
    FoundRun {
        text: scenario.named(found.text.clone()),
        property: found.property,
        steps: steps.map(|step| scenario.named(step)).collect(),
        scenario: query.search.scenario(found).map_err(|why| why.to_string()),
    }
}
