//! The two fields of the site's search: in the bar, and in a sheet of the sandbox. The results are a chunk.

use gloo::utils::document;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::platform::spawn_local;
use yew::prelude::*;

use super::results::Results;
use crate::base::dom;
use crate::base::lazy::{self, Lazy};

const HINT: &str = "Search: quorum, split brain, RPC…";
const FIRST_RESULT_SELECTOR: &str = ".topics li > *";

lazy::chunk! {
    static RESULTS: topics(String) = |words| html! { <Results words={words.clone()} /> };
}

#[component]
pub fn Field() -> Html {
    let words = use_state_eq(String::new);
    let onclick = use_callback(words.setter(), |_: MouseEvent, words| words.set(String::new()));
    let onkeydown = use_callback(words.setter(), |event: KeyboardEvent, words| match event.key().as_str() {
        "Escape" => words.set(String::new()),
        _ => go_to_results(event),
    });
    html! {
        <div class="site-search" role="search">
            <input type="search" aria-label="Find a topic" placeholder={HINT} spellcheck="false" autocomplete="off"
                value={(*words).clone()} oninput={input_callback(&words)} {onkeydown} />
            if !words.trim().is_empty() {
                // Safari does not focus a clicked link. The list takes the focus instead, and so stays open.
                <div class="topics" tabindex="-1" {onclick}><Lazy part={RESULTS.with((*words).clone())} /></div>
            }
        </div>
    }
}

#[component]
pub fn Topics() -> Html {
    let words = use_state_eq(String::new);
    // Defer focusing the field, because the sheet focuses itself when it opens.
    use_effect_with((), |()| spawn_local(async { dom::focus(".topics input") }));
    html! {
        <div class="topics">
            <input type="text" aria-label="Topic" placeholder={HINT} spellcheck="false" autocomplete="off" oninput={input_callback(&words)} onkeydown={go_to_results} />
            <Lazy part={RESULTS.with((*words).clone())} />
        </div>
    }
}

fn input_callback(words: &UseStateHandle<String>) -> Callback<InputEvent> {
    let words = words.setter();
    Callback::from(move |event| words.set(dom::written(&event)))
}

/// ↓ focuses the first result, and Enter follows it.
fn go_to_results(event: KeyboardEvent) {
    let first = document()
        .query_selector(FIRST_RESULT_SELECTOR)
        .ok()
        .flatten()
        .and_then(|row| row.dyn_into::<HtmlElement>().ok());
    match (event.key().as_str(), first) {
        ("Enter", Some(first)) => first.click(),
        ("ArrowDown", Some(first)) => drop(first.focus()),
        _ => return,
    }
    event.prevent_default();
}
