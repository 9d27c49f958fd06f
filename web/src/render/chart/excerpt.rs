//! Finds the part of a run to open for a point of a chart.

use gloo::timers::future::TimeoutFuture;
use lightcone_diagram::chart::Cause;
use lightcone_measure::Stretch;
use lightcone_sim::measured::Measured;
use lightcone_sim::{Ns, Scenario};

use crate::base::dom;
use crate::render::chart::live::{PORTION, SLICE_MS};
use crate::state::run::protocol;

/// The maximum number of events traced to reach a cause. Beyond that, only an excerpt is recorded.
const MAX_TRACED: u64 = 200_000;

/// Returns the scenario to open for a cause, and the cause's position in it. The scenario is the run up to shortly
/// after the cause, or an excerpt if that is too long.
pub(super) async fn around(scenario: Scenario, cause: Cause) -> (Scenario, Cause) {
    if let Some(recording) = stretch(&scenario, cause).await {
        let cause = Cause { call: None, from: Ns::ZERO, to: recording.until, ..cause };
        return (recording, cause);
    }
    let until = scenario.until.min(cause.to + cause.to.since(cause.from) + Ns::s(1));
    (Scenario { until, ..scenario }, cause)
}

/// Records an excerpt around a cause. Returns `None` if the run is short enough to trace in full.
async fn stretch(scenario: &Scenario, cause: Cause) -> Option<Scenario> {
    let session = (protocol(&scenario.protocol)?.start)(scenario.clone()).ok()?;
    let mut stretch = Stretch::new(Measured::of(&*session).ok()?, cause);
    let mut began = dom::ms();
    while !stretch.advance(PORTION) {
        if dom::ms() - began > SLICE_MS {
            TimeoutFuture::new(0).await;
            began = dom::ms();
        }
    }
    Some(stretch).filter(|stretch| stretch.events() > MAX_TRACED)?.recording().ok()
}
