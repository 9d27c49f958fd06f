//! The sandbox in its frame. It is driven through its address alone: opening a document there is going to its link, and
//! what the reader has made is read from the link that the sandbox then bears.
//!
//! Where the lab itself is in a sandboxed frame, no page there may read another's address. The sandbox tells it then, a
//! moment after each change (crates/xtask/src/one.js).

use std::cell::RefCell;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Interval;
use gloo::utils::window;
use js_sys::{Array, Function, Object, Reflect};
use lightcone_formats::link::Document;
use lightcone_sim::scenario::Scenario;
use lightcone_web::hooks::media::{NARROW, matches};
use lightcone_web::link;
use serde_json::Value;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Event, HtmlIFrameElement, KeyboardEvent, MessageEvent, Window};
use yew::prelude::*;

/// How often the frame's address is read, in ms.
const EVERY: u32 = 300;

/// The sandbox's frame.
#[derive(Clone, Debug, PartialEq)]
pub struct Frame {
    node: NodeRef,
    bare: bool,
    staged: Rc<RefCell<Staged>>,
    onopen: Callback<()>,
}

/// The runs that the lab itself has put into the frame. Any other is somebody's edit.
#[derive(Debug, Default, PartialEq)]
struct Staged {
    last: Option<Scenario>,
    /// The one that it replaces, until the sandbox has taken that up.
    replaced: Option<Scenario>,
}

/// Whether two scenarios have the same events, as far as both go.
pub fn is_same_run(one: &Scenario, other: &Scenario) -> bool {
    one.script == other.script && one.is_same_world(other)
}

/// The frame's attribute that holds the last address set on it or reported by the sandbox.
const ADDRESS_ATTRIBUTE: &str = "data-told";

/// The sandbox's name for the diagram alone.
const BARE: &str = "bare";

/// The frame that this reference is bound to. `onopen` hears of each [`Frame::open`], and must not change.
#[hook]
pub fn use_frame(node: &NodeRef, onopen: Callback<()>) -> Frame {
    Frame { node: node.clone(), bare: false, staged: use_mut_ref(Staged::default), onopen }
}

impl Frame {
    /// The same frame, with the diagram alone in it or not.
    pub fn bare(self, bare: bool) -> Frame {
        Frame { bare, ..self }
    }

    /// The element, once it is on the page.
    pub fn element(&self) -> Option<HtmlIFrameElement> {
        self.node.cast()
    }

    /// The sandbox's own window.
    pub fn window(&self) -> Option<Window> {
        self.element()?.content_window()
    }

    /// Opens a document in it. The place of the one before is taken: Back leads to the step before, not through every run.
    pub fn open(&self, document: &Document) {
        self.onopen.emit(());
        self.replace(document);
    }

    /// The same, for the run of the step's controls, which stay as they are.
    pub fn replace(&self, document: &Document) {
        let replaced = self.document().map(|before| before.scenario);
        self.staged.replace(Staged { last: Some(document.scenario.clone()), replaced });
        self.show(document);
    }

    /// Shows the run that is in it in another way. An edit stays one.
    pub fn show(&self, document: &Document) {
        // Going where one is would tell the sandbox nothing.
        self.settle();
        let mut document = document.clone();
        document.view.remove(BARE);
        if self.bare {
            document.view.insert(BARE.to_owned(), Value::Bool(true));
        }
        // On a phone the panel of an event takes the diagram's room, so it waits for the reader's tap.
        if let Some(Value::Array(panels)) = document.view.get_mut("panels").filter(|_| matches(NARROW)) {
            panels.retain(|panel| panel != "event");
        }
        let fragment = link::fragment(&document);
        let address = format!("../{}#{fragment}", of_this_build());
        let Some(element) = self.element() else { return };
        // The name of an attribute is never refused.
        let _ = element.set_attribute(ADDRESS_ATTRIBUTE, &fragment);
        match self.window().filter(|_| element.has_attribute("src")) {
            Some(window) => {
                // The frame holds our own page; if ever it is not, there is nothing to do for the lab.
                let _ = window.location().replace(&address);
            }
            None => element.set_src(&address),
        }
    }

    /// The fragment of its address, without `#`; empty while it has none.
    pub fn fragment(&self) -> String {
        let Some(window) = self.window() else { return String::new() };
        match window.location().hash() {
            Ok(hash) => bare(&hash),
            Err(_) => self
                .element()
                .and_then(|element| element.get_attribute(ADDRESS_ATTRIBUTE))
                .unwrap_or_default(),
        }
    }

    /// Records the address that the sandbox reports. Ignores messages from other windows.
    fn receive(&self, event: &MessageEvent) {
        let (Some(element), Some(window)) = (self.element(), self.window()) else { return };
        let sandbox: &JsValue = window.as_ref();
        if event.source().is_none_or(|source| JsValue::from(source) != *sandbox) {
            return;
        }
        let field = |name: &str| Reflect::get(&event.data(), &name.into()).ok()?.as_string();
        if let Some(hash) = field("hash").filter(|_| field("type").as_deref() == Some("address")) {
            let _ = element.set_attribute(ADDRESS_ATTRIBUTE, &bare(&hash));
        }
    }

    /// Has the sandbox write its address at once. It follows what is done there a moment later, but at once when the page
    /// is left: so it is told that it is.
    fn settle(&self) {
        if let (Some(window), Ok(leaving)) = (self.window(), Event::new("pagehide")) {
            let _ = window.dispatch_event(&leaving);
        }
    }

    /// What the reader has made of the document in it, up to now.
    pub fn document(&self) -> Option<Document> {
        self.settle();
        read(&self.fragment())
    }

    /// The document in it, if somebody has edited its run since the lab opened that.
    pub fn edited(&self) -> Option<Document> {
        let document = self.document()?;
        let mut staged = self.staged.borrow_mut();
        if is_same_run(staged.last.as_ref()?, &document.scenario) {
            staged.replaced = None;
            return None;
        }
        let is_late = staged.replaced.as_ref().is_some_and(|before| is_same_run(before, &document.scenario));
        (!is_late).then_some(document)
    }

    /// Presses a key in the sandbox, with the modifiers of an event; whether it was of use there.
    pub fn press(&self, key: &str, like: Option<&KeyboardEvent>) -> Result<bool, JsValue> {
        let Some(window) = self.window() else { return Ok(false) };
        // The sandbox knows events of its own window only.
        let kind: Function = Reflect::get(&window, &"KeyboardEvent".into())?.dyn_into()?;
        let how = Object::new();
        let set = |name: &str, value: JsValue| Reflect::set(&how, &name.into(), &value);
        if let Some(like) = like {
            for name in ["code", "ctrlKey", "shiftKey", "altKey", "metaKey"] {
                set(name, Reflect::get(like, &name.into())?)?;
            }
        }
        set("key", key.into())?;
        set("bubbles", true.into())?;
        set("cancelable", true.into())?;
        let pressed: Event =
            Reflect::construct(&kind, &Array::of2(&"keydown".into(), &how))?.unchecked_into();
        let Some(document) = window.document() else { return Ok(false) };
        Ok(!document.dispatch_event(&pressed)?)
    }
}

/// Asks web/sw.js for the sandbox that was built together with this page, even where there is a newer one by now.
fn of_this_build() -> String {
    let page = gloo::utils::document().document_element();
    let build = page.and_then(|page| page.get_attribute("data-build")).unwrap_or_default();
    format!("?build={build}")
}

/// A fragment without its `#`.
fn bare(hash: &str) -> String {
    hash.trim_start_matches('#').to_owned()
}

fn read(fragment: &str) -> Option<Document> {
    if fragment.is_empty() { None } else { link::from_link(fragment).ok() }
}

/// What stands in the sandbox, as it changes; `None` before there is anything. What was read before the page opened something
/// else there, whose number is then another, no longer counts.
#[hook]
pub fn use_document(frame: &Frame, number: (usize, u32, bool)) -> Option<Rc<Document>> {
    let latest = use_state_eq(|| (number, String::new()));
    use_effect_with((frame.clone(), number), {
        let latest = latest.setter();
        move |(frame, number)| {
            let (frame, number) = (frame.clone(), *number);
            let listener = EventListener::new(&window(), "message", {
                let frame = frame.clone();
                move |event| frame.receive(event.unchecked_ref())
            });
            let timer = Interval::new(EVERY, move || latest.set((number, frame.fragment())));
            move || drop((timer, listener))
        }
    });
    let document = use_memo((latest.0 == number, latest.1.clone()), |(counts, fragment)| {
        if *counts { read(fragment).map(Rc::new) } else { None }
    });
    (*document).clone()
}

/// Whether the sandbox can be seen: it shows a run, or says why there is none. Until then a figure stands in its place.
#[hook]
pub fn use_ready(frame: &Frame) -> bool {
    let ready = use_state_eq(|| false);
    use_effect_with((frame.clone(), *ready), {
        let set = ready.setter();
        move |(frame, is_ready)| {
            let frame = frame.clone();
            let timer = (!*is_ready).then(|| {
                Interval::new(EVERY, move || {
                    let Some(element) = frame.element() else { return };
                    // Nobody may look into a frame with an origin of its own.
                    let page = element.content_document();
                    let shows = |page: web_sys::Document| {
                        page.query_selector(".page, .sorry").is_ok_and(|found| found.is_some())
                    };
                    set.set(page.is_none_or(shows));
                })
            });
            move || drop(timer)
        }
    });
    *ready
}
