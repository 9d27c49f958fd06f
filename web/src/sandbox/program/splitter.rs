//! The handle that divides the width between the program and its run.

use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::state::actions::use_actions;
use crate::state::{keep, texts};

const STORAGE_KEY: &str = "lightcone.split";

// The program's width, in percent of the sandbox.
const USUAL: i32 = 45;
const LEAST: i32 = 25;
const MOST: i32 = 70;
const STEP: i32 = 2;

#[component]
pub fn Splitter() -> Html {
    let actions = use_actions();
    let has_storage = actions.offer.has_storage;
    let handle = use_node_ref();
    let width = use_state_eq(|| {
        let stored = texts::get(STORAGE_KEY).filter(|_| has_storage);
        stored.and_then(|width| width.parse().ok()).unwrap_or(USUAL).clamp(LEAST, MOST)
    });
    use_effect_with((actions.root.clone(), *width), |(root, width)| {
        if let Some(root) = root.cast::<HtmlElement>() {
            let _ = root.style().set_property("--split", &format!("{width}cqw"));
        }
    });

    let setter = width.setter();
    let resize = Callback::from(move |width: i32| {
        let width = width.clamp(LEAST, MOST);
        if let Some(storage) = keep::browser().filter(|_| has_storage) {
            let _ = storage.set_item(STORAGE_KEY, &width.to_string());
        }
        setter.set(width);
    });

    let onpointerdown = {
        let handle = handle.clone();
        move |event: PointerEvent| {
            if let Some(handle) = handle.cast::<Element>() {
                event.prevent_default();
                let _ = handle.set_pointer_capture(event.pointer_id());
            }
        }
    };
    let onpointermove = {
        let handle = handle.clone();
        let resize = resize.clone();
        move |event: PointerEvent| {
            let is_held =
                handle.cast::<Element>().is_some_and(|handle| handle.has_pointer_capture(event.pointer_id()));
            if is_held && let Some(root) = actions.root.cast::<Element>() {
                let bounds = root.get_bounding_client_rect();
                let share = (f64::from(event.client_x()) - bounds.left()) / bounds.width();
                resize.emit((share * 100.0).round() as i32);
            }
        }
    };

    let width = *width;
    let ondblclick = resize.reform(|_| USUAL);
    let onkeydown = move |event: KeyboardEvent| {
        resize.emit(match event.key().as_str() {
            "ArrowLeft" => width - STEP,
            "ArrowRight" => width + STEP,
            "Home" => LEAST,
            "End" => MOST,
            _ => return,
        });
        event.prevent_default();
    };
    html! {
        <div ref={handle} class="splitter" role="separator" tabindex="0" aria-label="Width of the editor" aria-orientation="vertical"
            aria-valuemin={LEAST.to_string()} aria-valuemax={MOST.to_string()} aria-valuenow={width.to_string()}
            {onpointerdown} {onpointermove} {ondblclick} {onkeydown} />
    }
}
