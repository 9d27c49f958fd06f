//! Saves exercises as sheets to print, and their keys as another file.

use std::rc::Rc;

use gloo::file::Blob;
use lightcone_exercises::{AnyExercise, sheet};
use lightcone_labs::Practice;
use lightcone_web::base::dom;
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::state::code;
use yew::prelude::*;

const VERSIONS: usize = 4;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub practice: Practice,
}

#[component]
pub(crate) fn PrintButtons(&Props { practice }: &Props) -> Html {
    let keys = use_state(|| None::<(Practice, Rc<str>)>);
    let onsheets = {
        let keys = keys.setter();
        move |_| {
            // The exercise on the screen will not do: students can open its seed.
            let version = |seed| Some((seed, AnyExercise::new(practice, seed, &code::loaded()).ok()?));
            let versions: Vec<_> = (dom::chance()..).take(VERSIONS).filter_map(version).collect();
            save(practice, "sheets", &sheet::sheets_html(&versions));
            keys.set(Some((practice, sheet::keys_html(&versions).into())));
        }
    };
    let keys_button = (*keys).clone().filter(|(printed, _)| *printed == practice).map(|(_, keys)| {
        let onclick = move |_| save(practice, "keys", &keys);
        html! { <button type="button" class="button sheets" {onclick}>{ icon(Sign::Save) }<span>{ "Their keys" }</span></button> }
    });
    html! {
        <>
            <button type="button" class="button quiet sheets" title="One HTML file to print, with four new versions" onclick={onsheets}>{ icon(Sign::Save) }<span>{ "Sheets to print" }</span></button>
            { keys_button }
        </>
    }
}

fn save(practice: Practice, what: &str, html: &str) {
    dom::hand_over(
        &format!("{}-{what}.html", practice.name()),
        Blob::new_with_options(html, Some("text/html")),
    );
}
