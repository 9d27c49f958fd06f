//! Hunts with *runs without time*, in which the hunter chooses the order of messages and timers, whatever their delays.
//!
//! If a promise tolerates any delay of messages and timers, every order of them is a legal run. A timed run spends most
//! of its events on heartbeats. Here everything is held, and the hunter chooses each step.
//!
//! | part | job |
//! |---|---|
//! | `schedule` | takes single steps, and records them in a form that survives the removal of other steps |
//! | `director` | performs cues of many steps, such as an election among some servers |
//! | `random` | draws the cues of a run |
//! | `cues` | reads the cues of a named scenario |
//! | `shrink` | removes steps from a failing run |
//! | `faults` | writes the rest as a timed run with faults |

mod cues;
mod director;
mod faults;
mod random;
mod schedule;
mod shrink;

use lightcone_sim::protocol::Status;
use lightcone_sim::protocol::promise::{Guarantee, Hazard, Hazards, Promise};
use lightcone_sim::scenario::Timing;
use lightcone_sim::{Ns, Session};

pub use self::cues::Cue;
use self::schedule::Schedule;
pub(crate) use self::schedule::Steps;
pub(crate) use self::shrink::StepShrinker;
use crate::block::Tally;
use crate::coverage;
use crate::dice::Dice;
use crate::hunt::Hunt;
use crate::trial::{self, Finding, Trial};

/// The hazards that every run without time has, since it delivers messages and fires timers in any order.
const NEEDED: Hazards = Hazards::of(&[Hazard::Delay, Hazard::Timer]);

/// The hazards that `promise` tolerates, if runs without time can check it. `None` if it depends on time, or if the
/// hunt does not check it.
fn tolerated(hunt: &Hunt, promise: &Promise) -> Option<Hazards> {
    let guarantee = promise.guarantee;
    let is_wanted = hunt.scope.only.is_none_or(|only| {
        only == guarantee || guarantee == Guarantee::Invariants && matches!(only, Guarantee::Invariant(_))
    });
    promise.under.filter(|&under| is_wanted && !trial::is_liveness(guarantee) && NEEDED.is_within(under))
}

pub(crate) fn applies(hunt: &Hunt) -> bool {
    hunt.scenario.network.timing == Timing::Asynchronous
        && hunt.promises.list.iter().any(|promise| tolerated(hunt, promise).is_some())
}

/// Draws and judges the runs without time of one block.
pub(crate) struct Untimed {
    /// A short timed run of the hunted scenario.
    sample: Box<dyn Session>,
    has_leaders: bool,
}

impl Untimed {
    pub fn new(hunt: &Hunt) -> Option<Untimed> {
        let mut sample = (hunt.entry.start)(hunt.scenario.clone()).ok()?;
        sample.run_until(Ns::s(3), 2_000);
        let is_elected =
            |&(_, status): &(u32, Option<Status>)| coverage::leads(status.filter(|it| it.epoch.is_some()));
        let has_leaders = sample.trace().lanes().any(|(_, lane)| lane.statuses.iter().any(is_elected));
        Some(Untimed { sample, has_leaders })
    }

    pub fn try_run(&self, hunt: &Hunt, seed: u64, tally: &mut Tally) -> Option<Finding> {
        // Scramble the seed, so that this run draws a different configuration than the timed run of the same seed.
        let dice = Dice::new(seed.rotate_left(32) ^ 1);
        let schedule = random::run(self, hunt, seed, dice)?;
        tally.untimed_runs += 1;
        judge(hunt, schedule, tally)
    }
}

/// Judges a finished schedule. A failure counts only if its scenario also fails when it is run from the start.
fn judge(hunt: &Hunt, schedule: Schedule, tally: &mut Tally) -> Option<Finding> {
    tally.add_work(schedule.session());
    let mut judgement = trial::judge_in(schedule.session(), hunt.scope);

    let scenario = schedule.session().scenario();
    if judgement.failure.is_some() {
        judgement.failure = Trial::as_written(hunt, scenario.clone(), hunt.scope).ok()?.1.failure;
        judgement.unjudged = judgement.failure.is_none().then(|| "its replay differs".to_owned());
    }
    if let Some(reason) = judgement.unjudged {
        *tally.unjudged.entry(format!("without time, {reason}")).or_default() += 1;
    }

    let failure = judgement.failure?;
    Some(Finding { scenario: scenario.clone(), failure, steps: Some(schedule.into_steps()) })
}
