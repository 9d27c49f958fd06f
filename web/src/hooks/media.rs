//! System preferences, from media queries.

use gloo::events::EventListener;
use gloo::utils::window;
use lightcone_diagram::PRESENTER_TEXT_PX;
use wasm_bindgen::JsValue;
use yew::prelude::*;

use crate::dom;

/// Whether a media query holds at this moment.
pub fn matches(query: &str) -> bool {
    window().match_media(query).ok().flatten().is_some_and(|list| list.matches())
}

/// Whether a media query holds, as it changes.
#[hook]
pub fn use_media(query: &'static str) -> bool {
    let holds = use_state_eq(|| matches(query));
    let set = holds.setter();
    use_effect_with(query, move |&query| {
        let list = window().match_media(query).ok().flatten();
        let listener = list.map(|list| EventListener::new(&list, "change", move |_| set.set(matches(query))));
        move || drop(listener)
    });
    *holds
}

/// The size of text before an audience, in px: it grows with the window, so that the last row reads it on any screen.
#[hook]
pub fn use_hall_px() -> f64 {
    let size = use_state_eq(window_hall_px);
    let set = size.setter();
    use_effect_with((), move |()| {
        let listener = EventListener::new(&window(), "resize", move |_| set.set(window_hall_px()));
        move || drop(listener)
    });
    *size
}

fn window_hall_px() -> f64 {
    let px = |side: Result<JsValue, JsValue>| side.ok().and_then(|side| side.as_f64()).unwrap_or_default();
    hall_px((px(window().inner_width()), px(window().inner_height())), dom::is_framed())
}

/// The same for a window of this width and height. A lab's frame shares the screen with the text below it or beside it.
pub fn hall_px((width, height): (f64, f64), is_framed: bool) -> f64 {
    let scale = |usual_width: f64, usual_height: f64| (width / usual_width).min(height / usual_height);
    let scale =
        if is_framed { scale(1_280.0, 400.0).max(scale(900.0, 720.0)) } else { scale(1_280.0, 720.0) };
    (PRESENTER_TEXT_PX * scale.max(1.0)).round()
}

/// A narrow window, such as a phone's.
pub const NARROW: &str = "(max-width: 760px)";
/// A dark system.
pub const DARK: &str = "(prefers-color-scheme: dark)";
/// Motion is unwelcome.
pub const STILL: &str = "(prefers-reduced-motion: reduce)";
