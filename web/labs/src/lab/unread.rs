//! Tells the reader that a step's text goes on below the edge, and scrolls there.

use lightcone_web::base::icons::{Sign, icon};
use yew::prelude::*;

use crate::progress::Ask;
use crate::viewport::use_in_sight;

#[derive(Properties, PartialEq)]
pub struct WatchedProps {
    pub class: &'static str,
    pub is_out_of_sight: UseStateSetter<bool>,
    pub children: Html,
}

/// A part of a step's text that reports whether it lies beyond the edge.
#[component]
pub fn Watched(props: &WatchedProps) -> Html {
    let node = use_node_ref();
    let is_out_of_sight = props.is_out_of_sight.clone();
    let in_sight = use_in_sight(&node);
    use_effect_with(in_sight, move |&in_sight| is_out_of_sight.set(in_sight == Some(false)));
    html! { <div ref={node} class={props.class}>{ props.children.clone() }</div> }
}

/// Screen readers and keyboards reach the text without this cue, so it is hidden from them.
pub fn cue(has_unread: bool, ask: Option<Ask>) -> Html {
    let word = match ask {
        Some(Ask::Question) => "A question follows",
        Some(Ask::Task) => "A task follows",
        None => "Read on",
    };
    let onclick = |_: MouseEvent| {
        page_down(0);
    };
    html! { <p class="follows" aria-hidden="true" hidden={!has_unread} {onclick}>{ word }{ icon(Sign::Down) }</p> }
}

/// Scrolls the text by most of its height, unless only `foot_px` are left below. Returns whether it did.
pub fn page_down(foot_px: i32) -> bool {
    let Some(text) = crate::text() else { return false };
    let (top, height) = (text.scroll_top(), text.client_height());
    if text.scroll_height() - top - height > foot_px {
        text.set_scroll_top(top + height * 5 / 6);
    }
    text.scroll_top() > top
}
