//! Animates the button *One message*: a dot travels along the message's arrow, and the nodes' displayed state changes
//! only when the dot arrives.
//!
//! The playhead moves at once, and the picture is drawn only once, before the animation. So quick presses of the button
//! all count, and the animation needs no new layout.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::timers::callback::Timeout;
use gloo::utils::document;
use lightcone_diagram::Target;
use lightcone_sim::ids::MsgId;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use super::scene::animate;
use crate::base::hooks::media::{STILL, matches};
use crate::base::store::Subscription;
use crate::render::layer::{SVG, hold_state};
use crate::render::target;
use crate::state::actions::Actions;

const TRAVEL_MS: u32 = 320;

/// An attribute that is set on the sandbox's root while dots travel. It hides the marks of the messages' arrival.
const TRAVELLING_ATTRIBUTE: &str = "data-travelling";

/// Dropping it ends the motion.
struct Motion {
    root: Element,
    messages: Vec<MsgId>,
    replies: Vec<MsgId>,
    dots: Vec<Element>,
    /// The shapes of `replies`, which are hidden until the dots arrive.
    hidden: Vec<Element>,
    /// `None` until the dots have started.
    end: Option<Timeout>,
}

impl Drop for Motion {
    fn drop(&mut self) {
        self.dots.iter().for_each(Element::remove);
        for shape in &self.hidden {
            let _ = shape.remove_attribute("visibility");
        }
        let _ = self.root.remove_attribute(TRAVELLING_ATTRIBUTE);
        hold_state(false);
    }
}

type Slot = Rc<RefCell<Option<Motion>>>;

/// The calling component must render at each change of the document, and contain the picture.
#[hook]
pub fn use_travellers(actions: &Actions) {
    let slot: Slot = use_mut_ref(|| None);
    use_memo(actions.clone(), |actions| track_steps(actions, slot.clone()));

    // The dots start once their arrows are drawn, which on a slow device may take several frames.
    use_effect(move || {
        if let Some(motion) = slot.borrow_mut().as_mut().filter(|it| it.end.is_none()) {
            motion.dots = motion.messages.iter().filter_map(|&id| send_dot(&motion.root, id)).collect();
            motion.hidden = motion.replies.iter().flat_map(|&id| hide(&motion.root, id)).collect();
            let ms = if motion.dots.is_empty() { 0 } else { TRAVEL_MS };
            let weak = Rc::downgrade(&slot);
            motion.end = Some(Timeout::new(ms, move || drop(weak.upgrade().map(|slot| slot.take()))));
        }
    });
}

/// Prepares a step's animation before the step is drawn, and freezes the nodes' displayed state. Any further move of
/// the playhead ends the animation.
fn track_steps(actions: &Actions, slot: Slot) -> Subscription {
    let (store, root) = (actions.doc.clone(), actions.root.clone());
    let before = RefCell::new(store.get());
    actions.doc.subscribe(move || {
        let doc = store.get();
        let before = before.replace(doc.clone());
        if before.now == doc.now && doc.run.is_of(&before.run) {
            return;
        }

        slot.take();
        let messages =
            if doc.playback.is_stepped && !matches(STILL) { doc.travellers(before.now) } else { Vec::new() };
        if let Some(root) = root.cast::<Element>().filter(|_| !messages.is_empty()) {
            let _ = root.set_attribute(TRAVELLING_ATTRIBUTE, "");
            hold_state(true);
            let replies = doc.replies_to(&messages);
            slot.replace(Some(Motion {
                root,
                messages,
                replies,
                dots: Vec::new(),
                hidden: Vec::new(),
                end: None,
            }));
        }
    })
}

fn selector(id: MsgId) -> String {
    format!("[{}='{}']", target::ATTRIBUTE, target::to_text(&Target::Message(id)))
}

/// Hides a message's shapes, and returns them.
fn hide(root: &Element, id: MsgId) -> Vec<Element> {
    let Ok(found) = root.query_selector_all(&selector(id)) else { return Vec::new() };
    let shapes = (0..found.length()).filter_map(|place| found.get(place)?.dyn_into::<Element>().ok());
    shapes.filter(|shape| shape.set_attribute("visibility", "hidden").is_ok()).collect()
}

fn send_dot(root: &Element, id: MsgId) -> Option<Element> {
    let arrow = root.query_selector(&format!("line.arrow{}", selector(id))).ok()??;
    let [x1, y1, x2, y2] = ["x1", "y1", "x2", "y2"].map(|name| arrow.get_attribute(name).unwrap_or_default());

    let dot = document().create_element_ns(Some(SVG), "circle").ok()?;
    let end = format!("translate({x2} {y2})");
    for (name, value) in [("class", "traveller"), ("r", "0.45em"), ("transform", &end)] {
        dot.set_attribute(name, value).ok()?;
    }
    arrow.closest("svg").ok()??.append_child(&dot).ok()?;

    let frames = format!(
        r#"{{"transform":["translate({x1}px,{y1}px)","translate({x2}px,{y2}px)"],"easing":"ease-in-out"}}"#
    );
    animate(&dot, &frames, TRAVEL_MS.into());
    Some(dot)
}
