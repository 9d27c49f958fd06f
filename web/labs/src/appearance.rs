//! Light or dark, and the size of text: as the reader has chosen in the sandbox.

use gloo::events::EventListener;
use gloo::utils::window;
use lightcone_web::hooks::media::{DARK, use_media};
use lightcone_web::store::look::{Preferences, Shade};
use yew::prelude::*;

/// The classes of the page's colours and size of text. The sandbox in the frame is another document of the same browser:
/// what is chosen there is told here as a change of what the browser keeps.
#[hook]
pub fn use_appearance() -> Classes {
    let chosen = use_state_eq(recall);
    let dark_system = use_media(DARK);
    use_effect_with((), {
        let chosen = chosen.setter();
        move |()| {
            let listener = EventListener::new(&window(), "storage", move |_| chosen.set(recall()));
            move || drop(listener)
        }
    });
    let (shade, is_large) = *chosen;
    let colours = match shade {
        Shade::Dark => "dark",
        Shade::Auto if dark_system => "dark",
        _ => "light",
    };
    classes!(colours, is_large.then_some("large-text"))
}

/// The chosen colours, and whether text is large.
fn recall() -> (Shade, bool) {
    let preferences = Preferences::recall();
    (preferences.shade, preferences.large)
}
