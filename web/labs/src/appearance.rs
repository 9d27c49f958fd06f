//! Light or dark, and the size of text: as the reader has chosen in the sandbox.

use gloo::events::EventListener;
use gloo::utils::window;
use lightcone_web::hooks::media::{DARK, use_media};
use lightcone_web::store::preferences::{Preferences, Shade};
use yew::prelude::*;

/// The class of the page's colours.
#[hook]
pub fn use_shade() -> &'static str {
    let shade = use_preference(|preferences| preferences.shade);
    let dark_system = use_media(DARK);
    match shade {
        Shade::Dark => "dark",
        Shade::Auto if dark_system => "dark",
        _ => "light",
    }
}

/// Whether text is large.
#[hook]
pub fn use_large_text() -> bool {
    use_preference(|preferences| preferences.large)
}

/// One of the reader's preferences. The sandbox in the frame is another document of the same browser: what is chosen there
/// is told here as a change of what the browser keeps.
#[hook]
fn use_preference<T>(read: fn(Preferences) -> T) -> T
where
    T: Copy + PartialEq + 'static,
{
    let value = use_state_eq(move || read(Preferences::recall()));
    let set = value.setter();
    use_effect_with((), move |()| {
        let listener =
            EventListener::new(&window(), "storage", move |_| set.set(read(Preferences::recall())));
        move || drop(listener)
    });
    *value
}
