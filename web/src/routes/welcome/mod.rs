//! The welcome page: an introduction to Lightcone, beside a live run. It is shown for a URL without a fragment.
//!
//! The welcome is no chunk. It keeps the diagram and the document in the main module, where their functions call each
//! other directly.

mod demo;
mod page;
mod runs;

use gloo::utils::{history, window};

use crate::base::{dom, site, style};
use crate::routes::address;
use crate::routes::first::{First, Loading};

/// The `history.state` that marks the welcome page's history entry, so that the browser's Back button shows that page
/// again.
const MARK: &str = "welcome";

pub fn is_requested() -> bool {
    let is_asked = window().location().search().is_ok_and(|query| query == site::WELCOME);
    let is_marked = history().state().is_ok_and(|state| state == MARK);
    dom::fragment().is_empty()
        && !dom::is_framed()
        && !dom::is_saved_file()
        && (is_asked || is_marked || !address::has_stored_run())
}

/// Mounts the welcome. It calls `load_sandbox` when the reader opens a run.
pub fn start(load_sandbox: fn(First) -> Loading) {
    let _ = history().replace_state_with_url(&MARK.into(), "", Some(&dom::page()));
    style::adopt_file("welcome.css");
    yew::Renderer::<page::Door>::with_props(page::DoorProps { load: load_sandbox.into() }).render();
}
