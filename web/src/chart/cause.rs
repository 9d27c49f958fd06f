//! Opens the cause of a chart's point: the run at that moment, focused on one request.

use gloo::timers::future::TimeoutFuture;
use lightcone_diagram::Focus;
use lightcone_diagram::chart::Cause;
use lightcone_formats::link::Document;
use lightcone_measure::Stretch;
use lightcone_sim::measured::Measured;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Scenario;
use lightcone_sim::time::Ns;

use crate::actions::Actions;
use crate::chart::live::{PORTION, SLICE_MS};
use crate::dom;
use crate::store::look::{LookAction, ViewKind};
use crate::store::opening::Opening;
use crate::store::run::protocol;
use crate::store::work::Work;

fn focus(cause: &Cause) -> Option<Focus> {
    let on = vec![format!("call {}", cause.call?)];
    // A server's span begins when the request arrives. Begin just before that, or the focus would lack the request.
    Some(Focus { on, from: Some(cause.from.since(Ns(1))), to: Some(cause.to) })
}

/// The maximum number of events traced to reach a cause. Beyond that, only an excerpt is recorded.
const MOST_TRACED: u64 = 200_000;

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
    Some(stretch).filter(|stretch| stretch.events() > MOST_TRACED)?.recording().ok()
}

pub fn cause_document(scenario: &Scenario, cause: &Cause) -> Document {
    let mut document = Document::from(scenario.clone());
    document.playhead = Some(Key::end_of(cause.to));
    // Warped time would cut the wait short.
    document.view.insert("scale".to_owned(), "true".into());
    let focus = focus(cause).and_then(|focus| serde_json::to_value(focus).ok());
    document.view.extend(focus.map(|focus| ("focus".to_owned(), focus)));
    document
}

/// Shows a cause in the sandbox. If the protocol stays the same, this counts as an edit of the document, so it can be
/// undone.
pub(super) fn show(actions: &Actions, work: &Work, (mut scenario, cause): (Scenario, Cause)) {
    // The chart may have measured a longer version of this run. Keep the document's length if the cause starts within
    // it.
    if cause.from <= work.scenario.until {
        scenario.until = work.scenario.until;
    }
    let is_traced = scenario == *work.scenario && work.run.reached() >= cause.to;
    if !is_traced {
        let document = cause_document(&scenario, &cause);
        if document.scenario.protocol != work.scenario.protocol {
            return actions.open.emit(Opening::Document(Box::new(document)));
        }
        if scenario != *work.scenario {
            actions.apply(document.scenario);
        }
    }
    actions.pick.set(None);
    actions.look.dispatch(LookAction::See(ViewKind::SpaceTime));
    actions.look.dispatch(LookAction::Focus(focus(&cause)));
    actions.go(Key::end_of(cause.to));
}
