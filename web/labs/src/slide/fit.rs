//! Shrinks a slide's text to fit, because an audience cannot scroll.

use gloo::events::EventListener;
use gloo::utils::window;
use lightcone_web::base::hooks::layout::use_layout_effect;
use web_sys::HtmlElement;
use yew::prelude::*;

/// The smallest text scale. Text that still overflows scrolls.
const MIN_PERCENT: u32 = 60;

/// Returns a ref to attach to the text. Recomputes that element's CSS variable `--fit` whenever `content` or the
/// window's size changes.
#[hook]
pub fn use_fit<T: Clone + PartialEq + 'static>(content: T) -> NodeRef {
    let node = use_node_ref();
    use_layout_effect((node.clone(), content), |(node, ..)| fit(node));
    use_effect_with(node.clone(), |node| {
        // At the first layout effect, the parent may not have placed the element yet.
        fit(node);
        let node = node.clone();
        let listener = EventListener::new(&window(), "resize", move |_| fit(&node));
        move || drop(listener)
    });
    node
}

fn fit(node: &NodeRef) {
    let Some(element) = node.cast::<HtmlElement>() else { return };
    element.set_scroll_top(0);
    for percent in (MIN_PERCENT..=100).rev().step_by(4) {
        let _ = element.style().set_property("--fit", &format!("{percent}%"));
        if element.scroll_height() <= element.client_height() {
            break;
        }
    }
}
