//! Keeps the keyboard's focus nearby when a control, such as *Check* or *Drop*, vanishes with its use.

use std::iter::successors;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use gloo::utils::{body, document};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// The delays after a render at which to check the focus. The sandbox's panels follow an edit later than the text.
const CHECKS_MS: [u32; 2] = [30, 400];

#[hook]
pub(crate) fn use_kept_focus(is_wanted: bool) {
    // The last focused element and its ancestors, which cannot be found once it is removed.
    let path = use_mut_ref(Vec::new);
    use_memo((), |()| {
        let path = path.clone();
        EventListener::new(&document(), "focusin", move |_| {
            path.replace(
                successors(document().active_element(), |element| element.parent_element()).collect(),
            );
        })
    });

    use_effect(move || {
        let check = |delay_ms| {
            let path = path.clone();
            Timeout::new(delay_ms, move || {
                // Clone the path, because moving the focus runs the `focusin` listener, which writes to `path`.
                let path = path.borrow().clone();
                restore(&path);
            })
        };
        let timers = is_wanted.then(|| CHECKS_MS.map(check));
        move || drop(timers)
    });
}

/// If the focused control, the first element of `path`, is no longer usable and nothing else has taken the focus,
/// focuses its nearest usable ancestor.
fn restore(path: &[Element]) {
    let Some((control, ancestors)) = path.split_first() else { return };
    let has_moved_on =
        document().active_element().is_some_and(|active| active != *control && active != *body());
    if has_moved_on || is_usable(control) {
        return;
    }

    let nearest = ancestors
        .iter()
        .filter(|element| is_usable(element))
        .find_map(|element| element.dyn_ref::<HtmlElement>());
    if let Some(nearest) = nearest {
        if !nearest.has_attribute("tabindex") {
            nearest.set_tab_index(-1);
        }
        let _ = nearest.focus();
    }
}

fn is_usable(element: &Element) -> bool {
    element.get_bounding_client_rect().height() > 0.0 && !element.has_attribute("disabled")
}
