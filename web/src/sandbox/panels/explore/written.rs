//! Runs a search given as command-line arguments in a link or a lab.

use std::rc::Rc;

use lightcone_explore::{Budgets, Limits, Network, Strategy, Watched};
use lightcone_protocols::exploration::{RunQuestion, ask_written};
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::style;
use crate::sandbox::panels::explore::ExploreProps;
use crate::sandbox::panels::explore::answer::{Answer, Refusal, progress};
use crate::sandbox::panels::explore::job::{self, JobStatus};
use crate::sandbox::panels::explore::panel::Explore;
use crate::sandbox::panels::job::{CSS, use_job};
use crate::state::actions::use_actions;
use crate::state::doc::DocumentAction;

/// The search's memory limit in bytes.
const MAX_SEARCH_BYTES: u64 = 600_000_000;

/// A placeholder question that only controls how the result is described: all properties, from the start.
fn placeholder_question() -> RunQuestion {
    RunQuestion {
        at: None,
        calls: 0,
        network: Network::default(),
        budgets: Budgets::default(),
        watched: Watched::All,
        limits: Limits::default(),
        strategy: Strategy::default(),
    }
}

/// Starts the search on mount, since following the link already requested it, and shows the result.
#[component]
pub fn Written(props: &ExploreProps) -> Html {
    style::adopt_file(CSS);
    let actions = use_actions();
    let status = use_state_eq(|| JobStatus::Idle);
    let job = use_job();
    let is_aside = use_state_eq(|| false);
    let words: Rc<str> = props.written.clone().unwrap_or_default();
    let start = {
        let (scenario, job, set) = (props.scenario.clone(), job.clone(), status.setter());
        let (doc, words) = (actions.doc.clone(), words.clone());
        Callback::from(move |()| {
            doc.dispatch(DocumentAction::Pause);
            let (words, limits) = (words.clone(), Limits { bytes: MAX_SEARCH_BYTES, ..Limits::default() });
            job::begin(&job, scenario.clone(), placeholder_question(), set.clone(), move |_, _| {
                ask_written(&words, limits)
            });
        })
    };
    use_effect_with((), {
        let start = start.clone();
        move |()| start.emit(())
    });
    if *is_aside {
        return html! { <Explore ..props.clone() /> };
    }
    let button = if matches!(*status, JobStatus::Running(_)) {
        let job = job.clone();
        Button::new(Sign::Cross, "Stop", Callback::from(move |_: MouseEvent| job.borrow_mut().cancel()))
    } else {
        Button::new(Sign::Reset, "Search again", start.reform(|_: MouseEvent| ()))
    };
    let aside = {
        let (set, job) = (is_aside.setter(), job.clone());
        Callback::from(move |_: MouseEvent| {
            job.borrow_mut().stop();
            set.set(true);
        })
    };
    html! {
        <div class="explore">
            <p class="small">{ "Is any invariant ever violated? This is the same search as on the command line:" }</p>
            <p><code translate="no">{ format!("lightcone explore {words}") }</code></p>
            <div class="row explore-go">
                { button.worded().html() }
                { Button::new(Sign::Eye, "Ask about this run", aside).worded().html() }
            </div>
            <div class="explore-told" role="status" aria-live="polite">
                { match &*status {
                    JobStatus::Idle => Html::default(),
                    JobStatus::Refused(why) => html! { <Refusal why={why.clone()} /> },
                    JobStatus::Running(report) => progress(report),
                    JobStatus::Answer(outcome) => html! { <Answer outcome={outcome.clone()} actions={actions.clone()} number={props.number} /> },
                } }
            </div>
        </div>
    }
}
