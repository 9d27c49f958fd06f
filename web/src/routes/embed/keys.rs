//! The embed's keyboard shortcuts. Other keys are forwarded to the host page.

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::document;
use wasm_bindgen::JsCast;
use web_sys::KeyboardEvent;
use yew::prelude::*;

use crate::base::hooks::latest::use_latest;
use crate::routes::embed::host::HostChannel;
use crate::routes::embed::message::Notice;
use crate::routes::embed::options::Keys;
use crate::routes::embed::view::Ask;
use crate::sandbox::hooks::keys::is_held;

fn ask(event: &KeyboardEvent) -> Option<Ask> {
    let ctrl = event.ctrl_key() || event.meta_key();
    match (event.key().as_str(), ctrl, event.shift_key()) {
        _ if event.alt_key() => None,
        ("z", true, false) => Some(Ask::Undo),
        ("y", true, false) | ("z" | "Z", true, true) => Some(Ask::Redo),
        (_, true, _) | (_, _, true) => None,
        ("ArrowRight" | "PageDown", ..) => Some(Ask::Next),
        ("ArrowLeft" | "PageUp", ..) => Some(Ask::Previous),
        ("Home", ..) => Some(Ask::GoTo(1)),
        ("End", ..) => Some(Ask::GoTo(usize::MAX)),
        (" ", ..) => Some(Ask::Play(None)),
        ("v", ..) => Some(Ask::FillScreen),
        _ => None,
    }
}

/// Whether the frame itself handles the key for `ask`, instead of forwarding it to the host page.
fn is_used(keys: Keys, ask: &Ask) -> bool {
    match keys {
        Keys::Usual => true,
        Keys::FullScreen => *ask == Ask::FillScreen,
        Keys::None => false,
    }
}

/// Handles keys anywhere in the frame. `close` is `Some` while there is something for Escape to close.
#[hook]
pub(crate) fn use_frame_keys(
    keys: Keys,
    host: &HostChannel,
    execute: Callback<Ask>,
    close: Option<Callback<()>>,
) {
    let close = use_latest(close);
    use_effect_with((keys, host.clone(), execute), move |(keys, host, execute)| {
        let (keys, host, execute) = (*keys, host.clone(), execute.clone());
        let options = EventListenerOptions::enable_prevent_default();
        let down = EventListener::new_with_options(&document(), "keydown", options, move |event| {
            let Some(event) = event.dyn_ref::<KeyboardEvent>() else { return };
            // Skip keys that the diagram or a focused field or button consumes.
            if event.default_prevented() || is_held(&event.key()) {
                return;
            }
            let close = if event.key() == "Escape" { close.borrow().clone() } else { None };
            if let Some(close) = close {
                event.prevent_default();
                close.emit(());
            } else if let Some(ask) = ask(event).filter(|ask| is_used(keys, ask)) {
                event.prevent_default();
                execute.emit(ask);
            } else {
                host.send(&notice_of(event), None);
            }
        });
        move || drop(down)
    });
}

fn notice_of(event: &KeyboardEvent) -> Notice {
    Notice::Key {
        key: event.key(),
        code: event.code(),
        shift_key: event.shift_key(),
        ctrl_key: event.ctrl_key(),
        alt_key: event.alt_key(),
        meta_key: event.meta_key(),
        repeat: event.repeat(),
    }
}
