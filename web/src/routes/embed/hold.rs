//! Wheel and touch capture: until the reader clicks into the frame, scrolling over it scrolls the host page.

use std::cell::Cell;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::utils::{document, window};
use wasm_bindgen::JsCast;
use web_sys::TouchEvent;
use yew::prelude::*;

use crate::routes::embed::host::HostChannel;
use crate::routes::embed::message::Notice;
use crate::routes::embed::options::Keys;

const SWIPE_PX: f64 = 40.0;

/// Tracks whether the frame has the focus. A click or tap focuses it, but a swipe does not.
#[hook]
pub(crate) fn use_hold() -> bool {
    let held = use_state_eq(|| document().has_focus().unwrap_or_default());
    let set = held.setter();
    use_effect_with((), move |()| {
        let listeners = [("focus", true), ("blur", false)].map(|(name, is_held)| {
            let set = set.clone();
            EventListener::new(&window(), name, move |_| set.set(is_held))
        });
        move || drop(listeners)
    });
    *held
}

/// In a slide deck, forwards swipes over an unfocused frame to the host as arrow keys, so that they change the slide.
#[hook]
pub(crate) fn use_swipes(keys: Keys, host: &HostChannel, held: bool) {
    use_effect_with((keys != Keys::Usual && !held, host.clone()), |(is_deck, host)| {
        let listeners = is_deck.then(|| {
            let from = Rc::new(Cell::new(None));
            ["touchstart", "touchend"].map(|name| {
                let (from, host) = (from.clone(), host.clone());
                EventListener::new(&document(), name, move |event| {
                    let Some(event) = event.dyn_ref::<TouchEvent>() else { return };
                    let finger = event.changed_touches().item(0);
                    let place = finger.map(|at| (f64::from(at.screen_x()), f64::from(at.screen_y())));
                    if event.type_() == "touchstart" {
                        // A second finger zooms.
                        return from.set(place.filter(|_| event.touches().length() == 1));
                    }
                    let (Some((x0, y0)), Some((x, y))) = (from.take(), place) else { return };
                    if let Some(key) = key_for_swipe(x - x0, y - y0) {
                        host.send(&key, None);
                    }
                })
            })
        });
        move || drop(listeners)
    });
}

/// Returns the arrow key for a finger movement, or `None` if it was not a horizontal swipe.
fn key_for_swipe(x: f64, y: f64) -> Option<Notice> {
    let key = if x < 0.0 { "ArrowRight" } else { "ArrowLeft" };
    (x.abs() >= SWIPE_PX && x.abs() > 2.0 * y.abs()).then(|| Notice::Key {
        key: key.to_owned(),
        code: key.to_owned(),
        shift_key: false,
        ctrl_key: false,
        alt_key: false,
        meta_key: false,
        repeat: false,
    })
}
