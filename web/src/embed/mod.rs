//! The page inside another: in a slide, a book, a notebook. The diagram with a few buttons, in a frame that asks for
//! `?embed`; docs/frames.md tells what can be asked for, and what the frame and the page around it say to each other.
//!
//! It is the page's own stores, diagram and menus ([`stage`]) around what is shown ([`content`]), and it leaves no trace: it
//! writes neither its address nor what the browser keeps, and never takes the focus by itself. All of it is a chunk.

mod content;
mod figure;
mod frame;
mod hold;
mod host;
mod keys;
mod lesson;
mod message;
mod options;
mod row;
mod stage;
mod steps;

use gloo::utils::window;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::lazy::{self, Lazy, LazyProps};

lazy::chunk! {
    /// The page inside another.
    static EMBED: embed(()) = |()| {
        crate::diagram::scene::load();
        html! { <frame::Frame /> }
    };
}

/// Whether the address requests the embedded page.
pub fn is_requested() -> bool {
    let is_it = |word: &str| word.trim_start_matches('?').starts_with("embed");
    window().location().search().is_ok_and(|search| search.split('&').any(is_it))
}

/// Starts it. What index.html shows stands until it is here.
pub fn start() {
    spawn_local(async {
        // If it does not come, that is told in its place.
        let _ = EMBED.fetch().await;
        yew::Renderer::<Lazy>::with_props(LazyProps { part: EMBED.with(()) }).render();
    });
}
