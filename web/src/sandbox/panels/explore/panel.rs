//! The Explore panel: its form, start button and result.

use lightcone_protocols::exploration::askable_in;
use yew::prelude::*;

use crate::base::hooks::reveal::use_reveal_panel;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::style;
use crate::sandbox::panels::explore::ExploreProps;
use crate::sandbox::panels::explore::answer::{Answer, Refusal, Suggestion, Suggestions, progress};
use crate::sandbox::panels::explore::elected::Elected;
use crate::sandbox::panels::explore::form;
use crate::sandbox::panels::explore::job::{self, JobStatus};
use crate::sandbox::panels::job::{CSS, use_job};
use crate::state::actions::use_actions;
use crate::state::doc::DocumentAction;
use crate::state::panels::explore::form::{Form, situation};
use crate::state::requests::{Request, use_request};

#[component]
pub fn Explore(props: &ExploreProps) -> Html {
    style::adopt_file(CSS);
    let actions = use_actions();
    let askable = *use_memo(props.scenario.clone(), |scenario| askable_in(scenario));
    let form = use_state_eq(|| Form::new(askable, &props.scenario));
    let status = use_state_eq(|| JobStatus::Idle);
    let node = use_reveal_panel();
    let job = use_job();
    let to_playhead = {
        let form = form.clone();
        Callback::from(move |()| form.set(form.at_playhead()))
    };
    use_request(&actions.requests, Request::ExploreHere, Some(to_playhead));

    let Some(askable) = askable else {
        return html! { <p class="explore small">{ "This protocol has no model to search. Raft, Paxos, two-phase commit and the small specifications have one." }</p> };
    };
    let seen = situation(&*props.run.session(), props.now);
    let begin = {
        let (form, scenario, job, set) = (form.clone(), props.scenario.clone(), job.clone(), status.setter());
        let (now, doc) = (props.now, actions.doc.clone());
        Callback::from(move |next_form: Form| {
            // Keep the playhead at the moment being explored.
            doc.dispatch(DocumentAction::Pause);
            let put = next_form.asker();
            match next_form.asking(now) {
                Ok(asking) => job::begin(&job, next_form.scenario(&scenario), asking, set.clone(), put),
                Err(why) => set.set(JobStatus::Refused(why)),
            }
            form.set(next_form);
        })
    };
    let start = begin.reform({
        let form = form.clone();
        move |_: MouseEvent| (*form).clone()
    });
    // Follow-up searches, in case this one is inconclusive.
    let suggestion = |next_form: Form, words: AttrValue| Suggestion {
        words,
        onclick: begin.reform(move |_| next_form.clone()),
    };
    let offers = Suggestions {
        smaller: form
            .smaller()
            .map(|(next_form, less)| suggestion(next_form, format!("Search again with {less}").into())),
        busier: suggestion(form.busier(), "Let each client call once".into()),
    };
    let fewer = form
        .within_limits(&props.scenario)
        .map(|next_form| suggestion(next_form, "Search a smaller system".into()));
    let stop = {
        let job = job.clone();
        Callback::from(move |_: MouseEvent| job.borrow_mut().cancel())
    };
    let runs = matches!(*status, JobStatus::Running(_));
    let button = if runs {
        Button::new(Sign::Cross, "Stop", stop).worded()
    } else {
        Button::new(Sign::Eye, "Search every schedule", start).worded()
    };
    html! {
        <div ref={node} class="explore">
            if props.scenario.protocol == "raft" {
                <Elected scenario={props.scenario.clone()} />
            }
            { form::fields(&form, &askable, &seen, &props.scenario, props.now) }
            <div class="row explore-go">{ button.html() }</div>
            <div class="explore-told" role="status" aria-live="polite">
                { match &*status {
                    JobStatus::Idle => Html::default(),
                    JobStatus::Refused(why) => html! { <Refusal why={why.clone()} suggestion={fewer} /> },
                    JobStatus::Running(report) => progress(report),
                    JobStatus::Answer(outcome) => html! { <Answer outcome={outcome.clone()} actions={actions.clone()} number={props.number} {offers} /> },
                } }
            </div>
        </div>
    }
}
