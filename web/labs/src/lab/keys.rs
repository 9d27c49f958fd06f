//! Keys: those of the labs wherever the focus is, and all others for the sandbox, even while the focus is in the text.

use gloo::events::{EventListener, EventListenerOptions, EventListenerPhase};
use gloo::utils::document;
use js_sys::Reflect;
use lightcone_web::hooks::latest::use_latest;
use lightcone_web::store::preferences::Preferences;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Document, Event, HtmlElement, KeyboardEvent};
use yew::prelude::*;

use crate::lab::frame::Frame;
use crate::lab::inside::inside;
use crate::lecture::Command;

/// What a key asks of the lab, if anything; the others are the sandbox's. Before an audience those of a clicker go through the
/// lab; j, k and l go through the run.
fn meaning(key: &str, presenting: bool) -> Option<Command> {
    Some(match (key, presenting) {
        ("v", _) => Command::Present,
        ("Escape", true) => Command::Back,
        ("n", false) | ("ArrowRight" | " ", true) => Command::Go(1),
        ("N", false) | ("ArrowLeft", true) => Command::Go(-1),
        ("PageDown", true) => Command::Click(1),
        ("PageUp", true) => Command::Click(-1),
        ("Home", true) => Command::ToStart,
        ("b" | ".", true) => Command::Black,
        ("o", true) => Command::Laser,
        ("n", true) => Command::Notes,
        _ => return None,
    })
}

/// Hears keys, wherever the focus is, and has them obeyed.
#[hook]
pub fn use_keys(frame: &Frame, presenting: bool, obey: Callback<Command>) {
    let latest = use_latest((presenting, obey));
    let obeys = move |event: &KeyboardEvent| {
        let (presenting, obey) = latest.borrow().clone();
        ours(event, presenting, &obey)
    };
    use_effect_with(frame.clone(), move |frame| {
        let own = {
            let (frame, obeys) = (frame.clone(), obeys.clone());
            listener(&document(), EventListenerPhase::Bubble, move |event| {
                // An open popover has the keys: the browser closes it with Escape.
                let is_covered = document().query_selector(":popover-open").is_ok_and(|open| open.is_some());
                // Nobody may look into a frame with an origin of its own.
                let sandbox = frame.element().and_then(|element| element.content_document());
                let is_ours = sandbox.is_none_or(|sandbox| !closes(event, &sandbox));
                let is_obeyed = !is_covered && is_ours && obeys(event);
                if !is_covered && !is_obeyed {
                    forward(event, &frame);
                }
            })
        };
        let framed = inside(frame, move |document| {
            let obeys = obeys.clone();
            let sandbox = document.clone();
            // Before the sandbox hears them.
            listener(document, EventListenerPhase::Capture, move |event| {
                // What the lab itself presses there is meant for the sandbox.
                if event.is_trusted() && !closes(event, &sandbox) {
                    obeys(event);
                }
            })
        });
        move || drop((own, framed))
    });
}

/// Whether a key closes what is open in the sandbox.
fn closes(event: &KeyboardEvent, sandbox: &Document) -> bool {
    event.key() == "Escape" && sandbox.query_selector(".popped > :not(span)").is_ok_and(|open| open.is_some())
}

fn listener(
    document: &Document,
    phase: EventListenerPhase,
    mut on_key: impl FnMut(&KeyboardEvent) + 'static,
) -> EventListener {
    let options = EventListenerOptions { phase, passive: false };
    // An event of the frame is of the frame's own kind of events, so it cannot be tested for its kind here.
    EventListener::new_with_options(document, "keydown", options, move |event| on_key(event.unchecked_ref()))
}

/// Whether a key is the lab's; then it is obeyed.
fn ours(event: &KeyboardEvent, presenting: bool, obey: &Callback<Command>) -> bool {
    let with_more = event.ctrl_key() || event.meta_key() || event.alt_key();
    if event.default_prevented() || with_more || writes(event) {
        return false;
    }
    if !presenting && answer(event) {
        event.prevent_default();
        return true;
    }
    let Some(command) = meaning(&event.key(), presenting) else { return false };
    event.prevent_default();
    obey.emit(command);
    true
}

/// Presses the choice with the key's number, and says whether an open question took the key. The question takes all digits, so
/// that a slip does not switch the sandbox's view.
fn answer(event: &KeyboardEvent) -> bool {
    let choice = |number: u8| {
        let button = document().query_selector(&format!(".choice[aria-keyshortcuts='{number}']")).ok()??;
        button.dyn_into::<HtmlElement>().ok().filter(|button| button.offset_parent().is_some())
    };
    let Ok(number) = event.key().parse() else { return false };
    if choice(1).is_none() || Preferences::recall().keyless {
        return false;
    }
    if let Some(button) = choice(number) {
        button.click();
    }
    true
}

/// A property of the element that an event comes from; of whichever document.
fn property(event: &Event, name: &str) -> String {
    let target = event.target().map(JsValue::from).unwrap_or_default();
    Reflect::get(&target, &name.into()).ok().and_then(|name| name.as_string()).unwrap_or_default()
}

/// Whether the key writes where it is pressed. A slider leaves the clicker and the letters to the lab.
fn writes(event: &KeyboardEvent) -> bool {
    if property(event, "type") == "range" {
        return event.key().starts_with("Arrow") || matches!(event.key().as_str(), "Home" | "End");
    }
    matches!(property(event, "tagName").as_str(), "INPUT" | "TEXTAREA" | "SELECT")
}

/// Hands a key that the text has no use for to the sandbox. Arrows up and down scroll the text.
fn forward(event: &KeyboardEvent, frame: &Frame) {
    let key = event.key();
    let presses = matches!(property(event, "tagName").as_str(), "BUTTON" | "A")
        && matches!(key.as_str(), " " | "Enter");
    let stays = matches!(key.as_str(), "Tab" | "Enter" | "Shift" | "Control" | "Alt" | "Meta")
        || (matches!(key.as_str(), "ArrowUp" | "ArrowDown") && !event.shift_key());
    if event.default_prevented() || writes(event) || presses || stays {
        return;
    }
    if frame.press(&key, Some(event)).unwrap_or(false) {
        event.prevent_default();
    }
}
