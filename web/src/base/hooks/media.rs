//! System preferences, from media queries.

use gloo::events::EventListener;
use gloo::utils::window;
use lightcone_diagram::{MIN_TEXT_PX, PRESENTER_TEXT_PX};
use yew::prelude::*;

pub fn matches(query: &str) -> bool {
    window().match_media(query).ok().flatten().is_some_and(|list| list.matches())
}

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

/// Returns the text size in px for presenting in a sandbox of this size. A hosted sandbox shares the screen with a slide's text.
pub(crate) fn hall_px((width, height): (f64, f64), is_hosted: bool) -> f64 {
    let scale = |usual_width: f64, usual_height: f64| (width / usual_width).min(height / usual_height);
    let scale =
        if is_hosted { scale(1_280.0, 400.0).max(scale(900.0, 720.0)) } else { scale(1_280.0, 720.0) };
    (PRESENTER_TEXT_PX * scale.max(1.0)).round()
}

/// The size in px down to which a picture that does not fit may shrink text of size `text_px`. Text that is sized for a
/// presentation never shrinks below `PRESENTER_TEXT_PX`.
pub fn least_px(text_px: f64) -> f64 {
    if text_px < PRESENTER_TEXT_PX { MIN_TEXT_PX } else { PRESENTER_TEXT_PX }
}

/// The largest width at which the sandbox uses the phone layout.
pub const NARROW_PX: f64 = 760.0;
pub const NARROW: &str = "(max-width: 760px)";
pub const DARK: &str = "(prefers-color-scheme: dark)";
pub const STILL: &str = "(prefers-reduced-motion: reduce)";
