//! Scrolls newly shown elements into view.

use web_sys::{Element, ScrollIntoViewOptions, ScrollLogicalPosition};
use yew::prelude::*;

use crate::base::idle;

pub fn reveal(element: &Element) {
    let options = ScrollIntoViewOptions::new();
    options.set_block(ScrollLogicalPosition::Nearest);
    element.scroll_into_view_with_scroll_into_view_options(&options);
}

/// Scrolls the returned element into view when `value` changes and `is_news(old, new)` is true.
#[hook]
pub fn use_reveal<T>(value: T, is_news: fn(&T, &T) -> bool) -> NodeRef
where
    T: Clone + PartialEq + 'static,
{
    let (node, last) = (use_node_ref(), use_mut_ref(|| value.clone()));
    use_effect_with((value, node.clone()), move |(value, node)| {
        let is_news = is_news(&last.replace(value.clone()), value);
        node.cast::<Element>().filter(|_| is_news).iter().for_each(reveal);
    });
    node
}

/// Scrolls to the panel that contains the returned element, if the reader has just expanded it.
#[hook]
pub(crate) fn use_reveal_panel() -> NodeRef {
    let node = use_node_ref();
    use_effect_with(node.clone(), |node| {
        // Wait until the element is attached to the page.
        let node = node.clone();
        idle::defer(50, move || reveal_panel(&node)).forget();
    });
    node
}

fn reveal_panel(node: &NodeRef) {
    let panel = node.cast::<Element>().and_then(|own| own.closest(".panel").ok().flatten());
    // Scroll only to a hovered or focused panel, not to one that was already open when the page loaded.
    let is_in_use = |panel: &Element| panel.matches(":hover, :focus-within").unwrap_or_default();
    if let Some(panel) = panel.filter(is_in_use) {
        panel.scroll_into_view();
    }
}
