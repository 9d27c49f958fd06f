//! Runs an exploration in slices so that the page stays responsive.

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_explore::{Progress, Report};
use lightcone_protocols::exploration::{Query, RunQuestion};
use lightcone_sim::Scenario;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::dom;
use crate::sandbox::panels::job::{Job, JobToken, PROGRESS_INTERVAL_MS, SLICE_MS};
use crate::state::panels::explore::outcome::{Outcome, Over, SearchProgress};
use crate::state::run::is_program;

/// The number of states expanded between checks of the clock.
const STATES_PER_CLOCK_CHECK: u64 = 64;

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
    // A step of a JavaScript protocol can take a thousand times as long as a compiled one, so check the clock after
    // every state.
    let step = if is_program(scenario) { 1 } else { STATES_PER_CLOCK_CHECK };
    let over = loop {
        let slice = dom::ms();
        let progress = loop {
            match query.search.run(step) {
                Ok(Progress::More) if dom::ms() - slice < SLICE_MS => {}
                Ok(progress) => break progress,
                Err(why) => return Some(JobStatus::Refused(why.to_string())),
            }
        };
        if let Some(over) = Over::of(progress) {
            break over;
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
    let outcome = Outcome::new(query, (scenario, asking), over, dom::ms() - begin);
    Some(JobStatus::Answer(Rc::new(outcome)))
}
