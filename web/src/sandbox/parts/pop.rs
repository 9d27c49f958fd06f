//! Popovers: shown near their trigger, or as a bottom sheet in a narrow window.

use gloo::events::EventListener;
use gloo::utils::document;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, Node};
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::state::actions::use_actions;

#[derive(Properties, PartialEq)]
pub struct SheetProps {
    pub title: AttrValue,
    /// Identifies the sheet in tests and CSS.
    pub name: &'static str,
    /// The position in the window. `None` means the top right.
    #[prop_or_default]
    pub at: Option<(f64, f64)>,
    /// Whether the sheet asks for a click on a node. It is then a strip below the diagram.
    #[prop_or_default]
    pub aims: bool,
    /// Whether a click on a lane leaves the sheet open. Unlike `aims`, this does not turn the sheet into a strip.
    #[prop_or_default]
    pub takes_lanes: bool,
    pub children: Html,
}

/// A non-modal dialog, closed by Escape or an outside click.
#[component]
pub fn Sheet(props: &SheetProps) -> Html {
    let actions = use_actions();
    let node = use_node_ref();
    use_effect_with(props.aims || props.takes_lanes, {
        let (node, close, root) = (node.clone(), actions.pop.clone(), actions.root.clone());
        move |&aims| {
            // On close, give the focus back only to an element that had keyboard focus. A button clicked with the mouse
            // would otherwise swallow the Space shortcut.
            let before =
                document().active_element().and_then(|element| element.dyn_into::<HtmlElement>().ok());
            let before = before.filter(|element| element.matches(":focus-visible").unwrap_or(false));
            if let Some(sheet) = node.cast::<HtmlElement>() {
                let _ = sheet.focus();
            }
            let inside = node.clone();
            let root = root.get().unwrap_or_else(|| document().into());
            let listener = EventListener::new(&root, "pointerdown", move |event| {
                let target = event.target().and_then(|target| target.dyn_into::<Node>().ok());
                let is_inside = inside.cast::<Element>().is_some_and(|sheet| sheet.contains(target.as_ref()));
                if !is_inside && !keeps_open(target.as_ref(), aims) {
                    close.set(None);
                }
            });
            move || {
                drop(listener);
                let focused = document().active_element();
                let is_free = focused.is_none_or(|element| {
                    element.tag_name() == "BODY"
                        || element.closest("[data-sheet]").is_ok_and(|sheet| sheet.is_some())
                });
                if let Some(before) = before.filter(|_| is_free) {
                    let _ = before.focus();
                }
            }
        }
    });
    let place = use_memo(props.at, |at| {
        let (x, y) = (*at)?;
        // The sheet is positioned within the sandbox, which need not fill the window.
        let bounds = actions.root.cast::<Element>().map(|root| root.get_bounding_client_rect());
        let (left, top) = bounds.map_or((0.0, 0.0), |bounds| (bounds.left(), bounds.top()));
        Some(format!("--x: {:.0}px; --y: {:.0}px", x - left, y - top))
    });
    html! {
        <div class={classes!("sheet", props.at.is_some().then_some("placed"), props.aims.then_some("aims"))} ~style={(*place).clone()} ref={node} tabindex="-1"
            role="dialog" aria-label={props.title.clone()} data-sheet={props.name}>
            <div class="sheet-head">
                <h2>{ props.title.clone() }</h2>
                { Button::new(Sign::Cross, "Close", actions.popping(None)).hint("Esc").class("quiet").html() }
            </div>
            <div class="sheet-body" tabindex="0">{ props.children.clone() }</div>
        </div>
    }
}

/// Whether a press on `target` must leave the sheet open for the click that follows: the target either toggles a sheet
/// itself, or chooses a node for a sheet that `aims`.
fn keeps_open(target: Option<&Node>, aims: bool) -> bool {
    let selector = if aims { "[data-pops], .scroll, [data-target]" } else { "[data-pops]" };
    let element = target.and_then(|node| node.dyn_ref::<Element>());
    element.is_some_and(|element| element.closest(selector).ok().flatten().is_some())
}
