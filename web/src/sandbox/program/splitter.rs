//! The handle that divides the width between the program and its run.

use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::base::dom;
use crate::state::actions::use_actions;
use crate::state::storage::Store;

// The program's width, in percent of the sandbox.
const DEFAULT_WIDTH_PERCENT: i32 = 45;
const MIN_WIDTH_PERCENT: i32 = 25;
const MAX_WIDTH_PERCENT: i32 = 70;
const KEY_STEP_PERCENT: i32 = 2;

fn percent_at(root: &NodeRef, x: f64) -> Option<i32> {
    let bounds = root.cast::<Element>()?.get_bounding_client_rect();
    Some(((x - bounds.left()) / bounds.width() * 100.0).round() as i32)
}

#[component]
pub fn Splitter() -> Html {
    let actions = use_actions();
    let has_storage = actions.config.has_storage;
    let handle = use_node_ref();

    // `None` until the reader chooses a width. Until then the stylesheet sets the width, and leaves space for panels.
    let width = use_state_eq(|| {
        let stored: i32 = Store::Split.get().filter(|_| has_storage)?.parse().ok()?;
        Some(stored.clamp(MIN_WIDTH_PERCENT, MAX_WIDTH_PERCENT))
    });
    use_effect_with((actions.root.clone(), *width), |(root, width)| {
        if let Some(root) = root.cast::<HtmlElement>() {
            let value = width.map(|width| format!("{width}cqw")).unwrap_or_default();
            let _ = root.style().set_property("--split", &value);
        }
    });

    let setter = width.setter();
    let resize = Callback::from(move |width: Option<i32>| {
        let width = width.map(|width| width.clamp(MIN_WIDTH_PERCENT, MAX_WIDTH_PERCENT));
        if has_storage {
            Store::Split.set(&width.map(|width| width.to_string()).unwrap_or_default());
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
        let root = actions.root.clone();
        move |event: PointerEvent| {
            let is_held =
                handle.cast::<Element>().is_some_and(|handle| handle.has_pointer_capture(event.pointer_id()));
            if is_held {
                resize.emit(percent_at(&root, f64::from(event.client_x())));
            }
        }
    };

    let ondblclick = resize.reform(|_| None);
    let onkeydown = move |event: KeyboardEvent| {
        let width = dom::middle(".splitter")
            .and_then(|(x, _)| percent_at(&actions.root, x))
            .unwrap_or(DEFAULT_WIDTH_PERCENT);
        resize.emit(Some(match event.key().as_str() {
            "ArrowLeft" => width - KEY_STEP_PERCENT,
            "ArrowRight" => width + KEY_STEP_PERCENT,
            "Home" => MIN_WIDTH_PERCENT,
            "End" => MAX_WIDTH_PERCENT,
            _ => return,
        }));
        event.prevent_default();
    };
    html! {
        <div ref={handle} class="splitter" role="separator" tabindex="0" aria-label="Width of the editor" aria-orientation="vertical"
            aria-valuemin={MIN_WIDTH_PERCENT.to_string()} aria-valuemax={MAX_WIDTH_PERCENT.to_string()} aria-valuenow={width.unwrap_or(DEFAULT_WIDTH_PERCENT).to_string()}
            {onpointerdown} {onpointermove} {ondblclick} {onkeydown} />
    }
}
