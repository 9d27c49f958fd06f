//! Animates the button *One message*: the message's arrow grows to its receiver. The headings, the caption and the
//! nodes' displayed state change only when it arrives.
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

/// The part of its way that an arrow in flight has at least gone, and from which it grows.
const GROWN: f64 = 0.4;

/// An attribute that is set on the sandbox's root while dots travel. It hides the marks of the messages' arrival.
const TRAVELLING_ATTRIBUTE: &str = "data-travelling";

/// Dropping it ends the motion.
struct Motion {
    root: Element,
    messages: Vec<MsgId>,
    /// The events and replies that follow from the arrival of `messages`.
    effects: Vec<Target>,
    /// The growing copies of the arrows, and the dots at their tips.
    dots: Vec<Element>,
    /// The shapes of `messages` and `effects`, which are hidden until the dots arrive.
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
pub(crate) fn use_travellers(actions: &Actions) {
    let slot: Slot = use_mut_ref(|| None);
    use_memo(actions.clone(), |actions| track_steps(actions, slot.clone()));

    // The dots start once their arrows are drawn, which on a slow device may take several frames.
    use_effect(move || {
        if let Some(motion) = slot.borrow_mut().as_mut().filter(|it| it.end.is_none()) {
            motion.dots = motion.messages.iter().filter_map(|&id| grow(&motion.root, id)).flatten().collect();
            // A message keeps its label, which it had while it was under way.
            let arrows = motion.messages.iter().map(|&id| selector(Target::Message(id)) + ":not(text)");
            let all = arrows.chain(motion.effects.iter().copied().map(selector));
            motion.hidden = all.flat_map(|selector| hide(&motion.root, &selector)).collect();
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
            let replies = doc.replies_to(&messages).into_iter().map(Target::Message);
            let effects = replies.chain(doc.receipt_of(&messages).map(Target::Event)).collect();
            slot.replace(Some(Motion {
                root,
                messages,
                effects,
                dots: Vec::new(),
                hidden: Vec::new(),
                end: None,
            }));
        }
    })
}

/// Selects a target's shapes. Those of a message include its arrowhead.
fn selector(target: Target) -> String {
    let one = |target| format!("[{}='{}']", target::ATTRIBUTE, target::to_text(&target));
    match target {
        Target::Message(id) => format!(":is({}, {})", one(target), one(Target::Head(id))),
        _ => one(target),
    }
}

/// Hides the selected shapes, and returns them.
fn hide(root: &Element, selector: &str) -> Vec<Element> {
    let Ok(found) = root.query_selector_all(selector) else { return Vec::new() };
    let shapes = (0..found.length()).filter_map(|index| found.get(index)?.dyn_into::<Element>().ok());
    shapes.filter(|shape| shape.set_attribute("visibility", "hidden").is_ok()).collect()
}

/// Adds a copy of the message's arrow that grows to its full length, with a dot at its tip.
fn grow(root: &Element, id: MsgId) -> Option<[Element; 2]> {
    let arrow = root.query_selector(&format!("line.arrow{}", selector(Target::Message(id)))).ok()??;
    let [x1, y1, x2, y2] = ["x1", "y1", "x2", "y2"]
        .map(|name| arrow.get_attribute(name).and_then(|it| it.parse().ok()).unwrap_or(0.0_f64));
    let svg = arrow.closest("svg").ok()??;

    let line: Element = arrow.clone_node().ok()?.dyn_into().ok()?;
    line.remove_attribute(target::ATTRIBUTE).ok()?;
    for (name, value) in [("x1", 0.0), ("y1", 0.0), ("x2", (x2 - x1).hypot(y2 - y1)), ("y2", 0.0)] {
        line.set_attribute(name, &value.to_string()).ok()?;
    }
    let angle = (y2 - y1).atan2(x2 - x1).to_degrees();
    line.set_attribute("transform", &format!("translate({x1} {y1}) rotate({angle})")).ok()?;
    let place = format!("translate({x1}px,{y1}px) rotate({angle}deg)");
    svg.append_child(&line).ok()?;
    travel(&line, &format!("{place} scaleX({GROWN})"), &format!("{place} scaleX(1)"));

    let dot = document().create_element_ns(Some(SVG), "circle").ok()?;
    let end = format!("translate({x2} {y2})");
    for (name, value) in [("class", "traveller"), ("r", "0.45em"), ("transform", &end)] {
        dot.set_attribute(name, value).ok()?;
    }
    svg.append_child(&dot).ok()?;
    let [x, y] = [(x1, x2), (y1, y2)].map(|(from, to)| from + GROWN * (to - from));
    travel(&dot, &format!("translate({x}px,{y}px)"), &format!("translate({x2}px,{y2}px)"));
    Some([line, dot])
}

/// Animates only the transform. For any other property, the browser would paint the whole diagram again in each frame.
fn travel(shape: &Element, from: &str, to: &str) {
    animate(shape, &format!(r#"{{"transform":["{from}","{to}"],"easing":"ease-in-out"}}"#), TRAVEL_MS.into());
}
