//! Shares a lab step as a link, or as embed code for slides and other pages.

use lightcone_lectures::Item;
use lightcone_web::base::dom;
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::base::lazy::{self, Lazy};
use lightcone_web::base::parts::button::Button;
use lightcone_web::routes::lab::place::{OPENED, Place};
use lightcone_web::sandbox::top::share::embed::{Code, Shown};
use lightcone_web::sandbox::top::share::link::copy;
use lightcone_web::sandbox::top::share::mine::Add;
use lightcone_web::sandbox::top::share::slides::{SaveSlides, Source};
use lightcone_web::state::actions::Actions;
use yew::prelude::*;

use crate::base::course::{LoadedLab, summary_of};

#[derive(Clone, Properties, PartialEq)]
pub struct Props {
    pub known: LoadedLab,
    /// The step, from 0.
    pub step: usize,
    /// The sandbox, if its run solves the step's task. The link then holds that run.
    pub solved: Option<Actions>,
}

/// The Share button and its popover. Hidden for a lab opened from a file, which has no URL to share.
#[component]
pub fn Share(props: &Props) -> Html {
    let openings = use_state(|| 0_u32);
    if *props.known.id == *OPENED {
        return html! { <span hidden=true /> };
    }

    let content = (*openings > 0).then(
        || html! { <Lazy part={CONTENT.with(ContentProps { shared: props.clone(), opening: *openings })} /> },
    );
    html! {
        <>
            <button type="button" class="button quiet share" onclick={move |_| openings.set(*openings + 1)} popovertarget="share" aria-label="Share" title="A link to this step, and code for slides and pages">{ icon(Sign::Link) }<span>{ "Share" }</span></button>
            <div id="share" popover="auto" class="share-lab" role="dialog" aria-label="Share this step">
                <button type="button" class="button quiet share-close" popovertarget="share" popovertargetaction="hide" aria-label="Close">{ icon(Sign::Cross) }</button>
                <div>{ content }</div>
            </div>
        </>
    }
}

#[derive(Clone, Properties, PartialEq)]
struct ContentProps {
    shared: Props,
    /// Changes each time the popover opens, so that the link is rebuilt with the current playhead and view.
    opening: u32,
}

lazy::chunk! {
    static CONTENT: share_step(ContentProps) = |props| html! { <Content ..props.clone() /> };
}

#[component]
fn Content(props: &ContentProps) -> Html {
    let Props { known, step, solved } = &props.shared;
    let solution = solved
        .as_ref()
        .map(|sandbox| lightcone_web::state::link::document(&sandbox.doc.get(), &sandbox.view_state.get()));
    let status = use_state_eq(|| "");
    let field = use_node_ref();
    let page = dom::page();
    let place = Place::Lab { id: known.id.to_string(), step: *step };
    let link =
        format!("{page}{}", solution.as_ref().map_or_else(|| place.fragment(), |run| place.with_run(run)));
    let oncopy = {
        let (link, field, status) = (link.clone(), field.clone(), status.setter());
        Callback::from(move |_| copy(link.clone(), field.clone(), status.clone()))
    };
    let count = known.lab.steps_before_practice();
    let first = count.min(step + 1);
    let shown = Shown::Lab(known.id.to_string(), first, count - first);
    let offers = summary_of(&known.id).map_or(Vec::new(), |lab| {
        vec![
            ("Add to lecture", Item::lab(lab)),
            ("Add only this step", Item::Lab { lab, steps: *step..step + 1 }),
        ]
    });
    html! {
        <>
            <h2>{ if solution.is_some() { "A link to this solution" } else { "A link to this step" } }</h2>
            <input ref={field} class="link" type="text" readonly=true value={link} aria-label="Link" />
            <div class="row">
                { Button::new(Sign::Link, "Copy link", oncopy).worded().class("strong").html() }
                <span role="status" class="told">{ *status }</span>
            </div>
            <Add {offers} />
            <h2>{ "Slides of this lab" }</h2>
            <SaveSlides title={known.lab.title.clone()} source={Source::Lab(known.id.clone(), known.lab.clone())} />
            <h2>{ "In slides and on pages" }</h2>
            <Code page={dom::home()} {shown} title={known.lab.title.clone()} />
        </>
    }
}
