//! The welcome page: an introduction to Lightcone, beside a live run. It is shown for a URL without a fragment, and its
//! content is a chunk.

mod demo;
mod page;
mod runs;

use gloo::utils::{history, window};
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::lazy::{self, Lazy, LazyProps};
use crate::base::{dom, site, style};
use crate::routes::address;

/// The `history.state` that marks the welcome page's history entry, so that the browser's Back button shows that page
/// again.
const MARK: &str = "welcome";

lazy::chunk! {
    static WELCOME: welcome(()) = |()| {
        style::adopt_file("welcome.css");
        html! { <page::Door /> }
    };
}

pub fn is_requested() -> bool {
    let is_asked = window().location().search().is_ok_and(|query| query == site::WELCOME);
    let is_marked = history().state().is_ok_and(|state| state == MARK);
    dom::fragment().is_empty()
        && !dom::is_framed()
        && !dom::is_saved_file()
        && (is_asked || is_marked || !address::has_stored_run())
}

/// Loads and mounts the welcome. The placeholder in index.html stays up meanwhile.
pub fn start() {
    let _ = history().replace_state_with_url(&MARK.into(), "", Some(&dom::page()));
    spawn_local(async {
        // `Lazy` displays the error if the fetch fails.
        let _ = WELCOME.fetch().await;
        yew::Renderer::<Lazy>::with_props(LazyProps { part: WELCOME.with(()) }).render();
    });
}
