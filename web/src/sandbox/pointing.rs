//! Hovering over a focus link in a lab's text highlights its marks in the diagram, and vice versa.

use std::rc::Rc;

use gloo::events::EventListener;
use lightcone_diagram::Focus;
use lightcone_diagram::focus::Marks;
use lightcone_diagram::focus::find;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};
use yew::prelude::*;

use crate::base::hooks::latest::use_latest;
use crate::base::hooks::store::use_store;
use crate::render::target;
use crate::state::actions::use_actions;
use crate::state::pointer::FocusLinks;
use crate::state::run::Run;
use crate::state::shown::Plan;

/// The attribute set on each highlighted mark, and on the diagram while any mark is highlighted.
const HIGHLIGHT_ATTRIBUTE: &str = "data-pointed";

/// Links the diagram in `node` to the lab's focus links, unless `is_off` is set. Searches for their subjects in `span`
/// first.
#[hook]
pub(crate) fn use_pointing(node: &NodeRef, run: &Run, plan: Option<Plan>, span: Option<Focus>, is_off: bool) {
    let store = use_actions().focus_links;
    let focus_links = use_store(&store);
    let marks = use_memo((run.clone(), focus_links.subjects.clone(), span), |(run, subjects, span)| {
        let marks = |on: &Vec<String>| {
            let within = |span: Focus| find(&*run.session(), &Focus { on: on.clone(), ..span }).ok();
            within(span.clone().unwrap_or_default()).or_else(|| within(Focus::default()))
        };
        subjects.iter().filter(|_| !is_off).map(marks).collect::<Vec<_>>()
    });
    let latest = use_latest((run.clone(), marks.clone()));
    use_effect_with(node.clone(), move |node| {
        let on_pointer = move |event: &Event| {
            let (run, marks) = &*latest.borrow();
            store.set(FocusLinks { in_diagram: link_at(event, run, marks), ..(*store.get()).clone() });
        };
        let listeners = node.get().map(|node| {
            ["pointerover", "pointerleave"].map(|kind| EventListener::new(&node, kind, on_pointer.clone()))
        });
        move || drop(listeners)
    });
    let (node, run, pointed) = (node.clone(), run.clone(), focus_links.in_text);
    use_effect_with((plan, pointed, Rc::as_ptr(&marks)), move |_| {
        let marks = pointed.and_then(|pointed| marks.get(pointed)?.as_ref());
        let lit = marks.zip(node.cast()).map(|(marks, element)| highlight_marks(element, &run, marks));
        move || lit.iter().flatten().for_each(|element| drop(element.remove_attribute(HIGHLIGHT_ATTRIBUTE)))
    });
}

/// Returns the index of the first focus link that refers to the hovered mark.
fn link_at(event: &Event, run: &Run, focus_links: &[Option<Marks>]) -> Option<usize> {
    let target = target::under(event.target(), run.session().trace())?;
    focus_links.iter().position(|marks| marks.as_ref().is_some_and(|marks| marks.contains(target)))
}

/// Highlights the marks' elements. Returns the changed elements, for cleanup.
fn highlight_marks(diagram: Element, run: &Run, marks: &Marks) -> Vec<Element> {
    let session = run.session();
    let is_meant = |element: &Element| {
        let text = element.get_attribute(target::ATTRIBUTE).unwrap_or_default();
        target::from_text(&text, session.trace()).is_some_and(|target| marks.contains(target))
    };
    let all = diagram.query_selector_all("svg.body [data-target]").ok();
    let all =
        all.iter().flat_map(|all| (0..all.length()).filter_map(|index| all.item(index)?.dyn_into().ok()));
    let mut lit: Vec<Element> = all.filter(is_meant).collect();
    if !lit.is_empty() {
        lit.push(diagram);
    }
    lit.iter().for_each(|element| drop(element.set_attribute(HIGHLIGHT_ATTRIBUTE, "")));
    lit
}
