//! The message channel to the embedding window.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::utils::{document, window};
use js_sys::{JSON, JsString, Reflect};
use serde_json::{Map, Value};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageEvent, Window};
use yew::prelude::*;

use crate::base::dom;
use crate::routes::embed::message::{FIELDS, HostMessage, LONGEST, Notice, read};

#[derive(Clone, Debug)]
pub struct HostChannel(Rc<Ends>);

#[derive(Debug)]
struct Ends {
    around: Option<Window>,
    /// The origins to accept messages from. `None` accepts the parent window at any origin.
    origins: Option<Vec<String>>,
    /// The target origin for `postMessage`.
    to: RefCell<String>,
}

impl PartialEq for HostChannel {
    fn eq(&self, other: &HostChannel) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl HostChannel {
    /// Connects to the parent window, if any. `origins` restricts both incoming and outgoing messages.
    pub fn new(origins: Option<Vec<String>>) -> HostChannel {
        let around = if dom::is_framed() { window().parent().ok().flatten() } else { None };
        let to = match &origins {
            None => "*".to_owned(),
            Some(list) => {
                let from = document().referrer();
                let is_it = |origin: &&String| from.starts_with(&format!("{origin}/"));
                list.iter().find(is_it).or(list.first()).cloned().unwrap_or_default()
            }
        };
        HostChannel(Rc::new(Ends { around, origins, to: RefCell::new(to) }))
    }

    /// Sends a notice to the embedding window, in reply to the message with this id.
    pub fn send(&self, notice: &Notice, id: Option<&Value>) {
        let to = self.0.to.borrow();
        if let Some(around) = self.0.around.as_ref().filter(|_| !to.is_empty())
            && let Ok(message) = JSON::parse(&notice.message(id).to_string())
        {
            // The parent window may be gone.
            let _ = around.post_message(&message, &to);
        }
    }

    /// Reads a message from the embedding window. Returns `None` for other senders.
    fn receive(&self, event: &MessageEvent) -> Option<HostMessage> {
        let around: &JsValue = self.0.around.as_ref()?.as_ref();
        if event.source().is_none_or(|source| JsValue::from(source) != *around) {
            return None;
        }
        if let Some(origins) = &self.0.origins {
            let from = event.origin();
            if !origins.contains(&from) {
                return None;
            }
            self.0.to.replace(from);
        }
        let data = event.data();
        if !data.is_object() {
            return None;
        }
        let field = |name: &&str| {
            let value =
                Reflect::get(&data, &JsValue::from_str(name)).ok().filter(|value| !value.is_undefined())?;
            Some(((*name).to_owned(), primitive_to_json(&value)))
        };
        read(&FIELDS.iter().filter_map(field).collect::<Map<_, _>>())
    }
}

/// Converts a string, number or boolean to JSON, and anything else to null. Strings are truncated to just over
/// `LONGEST`.
fn primitive_to_json(value: &JsValue) -> Value {
    if let Some(text) = value.dyn_ref::<JsString>() {
        return Value::from(String::from(text.slice(0, LONGEST as u32 + 1)));
    }
    value.as_f64().map(Value::from).or(value.as_bool().map(Value::from)).unwrap_or_default()
}

#[hook]
pub(crate) fn use_host(host: &HostChannel, execute: Callback<HostMessage>) {
    use_effect_with((host.clone(), execute), |(host, execute)| {
        let (host, execute) = (host.clone(), execute.clone());
        let listener = EventListener::new(&window(), "message", move |event| {
            if let Some(letter) = event.dyn_ref::<MessageEvent>().and_then(|event| host.receive(event)) {
                execute.emit(letter);
            }
        });
        move || drop(listener)
    });
}
