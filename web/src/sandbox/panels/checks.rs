//! The monitored invariants and their violations.

use lightcone_sim::Session;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::Violation;
use lightcone_sim::order::Key;
use yew::prelude::*;

use crate::base::icons::{Sign, icon};
use crate::base::lazy::Lazy;
use crate::base::parts::button::Button;
use crate::sandbox::panels::event::going;
use crate::sandbox::panels::promises::{EXCUSE, Violated};
use crate::state::actions::Actions;
use crate::state::pick::Pick;
use crate::state::run::Run;
use crate::state::words;

pub fn broken(session: &dyn Session, now: Key) -> usize {
    let names = session.simulation().monitors();
    names.into_iter().filter(|name| first_violation(session, name, now).is_some()).count()
}

fn first_violation<'a>(session: &'a dyn Session, monitor: &str, now: Key) -> Option<&'a Violation> {
    let trace = session.trace();
    let happened = |event| trace.event(event).is_some_and(|event| event.key <= now);
    trace.violations().iter().find(|violation| violation.monitor == monitor && happened(violation.event))
}

/// Renders each invariant's status, ignoring violations after the playhead.
pub fn checks(actions: &Actions, run: &Run, now: Key) -> Html {
    let session = &*run.session();
    let row = |monitor: &'static str| {
        let violation = first_violation(session, monitor, now);
        let (sign, word, class) = match violation {
            None => (Sign::Check, "holds", "holds"),
            Some(_) => (Sign::Alert, "violated", "violated"),
        };
        html! {
            <li key={monitor} class={classes!("check", class)} data-monitor={monitor} data-violated={violation.is_some().to_string()}>
                <div class="check-line">{ icon(sign) }<span>{ monitor }</span><span class="unseen">{ word }</span></div>
                <div class="check-more" hidden={violation.is_none()}>
                    { violation.map(|violation| violated(actions, run, violation)).unwrap_or_default() }
                </div>
            </li>
        }
    };
    html! { <ul class="checks">{ for session.simulation().monitors().into_iter().map(row) }</ul> }
}

fn violated(actions: &Actions, run: &Run, violation: &Violation) -> Html {
    let session = &*run.session();
    let trace = session.trace();
    let at = trace.event(violation.event).map(|event| event.key);
    let evidence = |&event: &EventId| {
        let pick = actions.picking(Some(Pick::Event(event)));
        let button = Button::new(Sign::Eye, words::event(session, event), pick).text(event.to_string());
        html! { <key={event.to_string()}>{ button.html() }</> }
    };
    let violated =
        Violated { run: run.clone(), invariant: violation.monitor, at: at.unwrap_or(Key::START).at };
    html! {
        <div>
            <p>{ &violation.text }</p>
            <div><Lazy part={EXCUSE.with(violated)} /></div>
            <div class="row">
                { for std::iter::once(&violation.event).chain(&violation.evidence).map(evidence) }
                { at.map(|at| Button::new(Sign::Go, "Go to where it broke", going(actions, at)).text("Go there").html()).unwrap_or_default() }
            </div>
        </div>
    }
}
