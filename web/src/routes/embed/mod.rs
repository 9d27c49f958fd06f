//! The embedded view for slides, books and notebooks: the diagram and a few buttons, in an iframe whose URL has
//! `?embed`. docs/reference/frames.md describes its options and its messages to and from the host page.
//!
//! `content` loads the run or lab, and `view` mounts the sandbox with a player of its steps. `deck` plays its slides
//! instead. An embed never writes to its URL, stores no work, and never takes the focus by itself.

mod content;
mod deck;
mod figure;
mod frame;
mod hold;
mod host;
mod keys;
mod lesson;
mod message;
mod options;
mod report;
mod row;
mod saved;
mod view;
mod what_if;

use futures_util::future::join;
use gloo::utils::window;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::lazy::{self, Lazy, LazyProps};
use crate::sandbox::diagram::axis::AXIS;

lazy::chunk! {
    static EMBED: embed(()) = |()| html! { <frame::Frame /> };
}

pub fn is_requested() -> bool {
    let is_it = |word: &str| word.trim_start_matches('?').starts_with("embed");
    window().location().search().is_ok_and(|search| search.split('&').any(is_it))
}

/// Loads and mounts the embedded view. The placeholder in index.html stays up meanwhile.
pub fn start() {
    spawn_local(async {
        // `Lazy` displays the error if a fetch fails. With the axis at hand, the host is never shown an empty picture.
        let _ = join(EMBED.fetch(), AXIS.fetch()).await;
        yew::Renderer::<Lazy>::with_props(yew::props!(LazyProps { part: EMBED.with(()) })).render();
    });
}
