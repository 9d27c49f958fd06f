//! A lab of the course, fetched when it is opened.

use lightcone_labs::Summary;
use lightcone_web::base::parts::retry::Retry;
use yew::prelude::*;

use crate::base::course::{Fetched, Refused, describe_refusal, use_lab};
use crate::lab::page::Page;
use crate::reader::progress::Progress;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub summary: &'static Summary,
    /// The step, from 0.
    pub step: usize,
    pub progress: UseReducerHandle<Progress>,
    /// Whether the route has changed since the page loaded.
    pub has_navigated: bool,
}

#[component]
pub fn Fetching(props: &Props) -> Html {
    let Props { summary, step, progress, has_navigated } = props;
    let (fetched, again) = use_lab(&summary.id, true);
    match fetched {
        Fetched::Here(known) => html! {
            <Page {known} step={*step} progress={progress.clone()} has_navigated={*has_navigated} />
        },
        Fetched::Coming => html! {
            <main class="waiting"><p role="status">{ format!("Loading “{}”…", summary.title) }</p></main>
        },
        Fetched::Failed(why) => failed(summary, &why, &again),
    }
}

pub(crate) fn failed(summary: &Summary, why: &Refused, again: &Callback<()>) -> Html {
    let (place, why) = match why {
        Refused::Missing(why) => (String::new(), format!("{why}.")),
        bad => describe_refusal(bad),
    };
    html! {
        <main class="waiting">
            <div class="alert" role="alert">
                <p><strong>{ format!("The lab “{}” could not be loaded", summary.title) }</strong></p>
                <p class="alert-text">{ place }{ " " }{ why }</p>
                <p class="small">{ "Your progress is saved." }</p>
                <div class="row">
                    <Retry again={again.reform(|_: MouseEvent| ())} />
                    <a class="button" href="#">{ "All labs" }</a>
                </div>
            </div>
        </main>
    }
}
