//! Loads CodeMirror (web/editor), and keeps it in step with the page.

use gloo::events::EventListener;
use gloo::utils::document;
use js_sys::{Reflect, global};
use lightcone_protocols::javascript::Warning;
use serde_json::{Value, json};
use wasm_bindgen::prelude::*;
use web_sys::{CustomEvent, Element};
use yew::prelude::*;

use super::{CodeProps, Review};
use crate::base::hooks::latest::use_latest;
use crate::sandbox::program::reference::ENTRIES;

#[wasm_bindgen]
extern "C" {
    type Editor;

    #[wasm_bindgen(catch, js_name = LIGHTCONE_EDITOR)]
    fn mount_editor(host: &Element, help: &str) -> Result<Editor, JsValue>;

    #[wasm_bindgen(method)]
    fn show(editor: &Editor, json: &str);

    #[wasm_bindgen(method)]
    fn destroy(editor: &Editor);
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Status {
    Loading,
    Ready,
    /// The page was built without the editor.
    Absent,
    Failed,
}

/// Mounts the editor in `host`, as soon as its script is there.
#[hook]
pub(super) fn use_editor(host: &NodeRef, props: &CodeProps, review: &Review) -> Status {
    let status = use_state_eq(|| Status::Loading);
    let editor = use_mut_ref(|| None::<Editor>);
    let ontext = use_latest(props.ontext.clone());

    use_effect_with(host.clone(), {
        let status = status.setter();
        let editor = editor.clone();
        move |host| {
            let mut listeners = Vec::new();
            if let Some(host) = host.cast::<Element>() {
                listeners.push(EventListener::new(&host, "edit", move |event| {
                    let ontext = ontext.borrow().clone();
                    if let Some(text) = event.unchecked_ref::<CustomEvent>().detail().as_string() {
                        ontext.emit(text);
                    }
                }));

                let editor = editor.clone();
                listeners.extend(load(Callback::from(move |()| match mount(&host) {
                    Ok(mounted) => {
                        editor.replace(Some(mounted));
                        status.set(Status::Ready);
                    }
                    Err(reason) => status.set(reason),
                })));
            }
            move || {
                drop(listeners);
                editor.take().iter().for_each(Editor::destroy);
            }
        }
    });

    let shown = shown(props, review).to_string();
    use_effect(move || editor.borrow().iter().for_each(|editor| editor.show(&shown)));
    *status
}

/// The global function that CodeMirror's script defines. It is undefined until the script has loaded, and null in a
/// page that was built without the editor.
fn editor_entry_point() -> JsValue {
    Reflect::get(&global(), &"LIGHTCONE_EDITOR".into()).unwrap_or(JsValue::UNDEFINED)
}

/// Calls `done` once the script has loaded or failed, unless the returned listeners are dropped before.
fn load(done: Callback<()>) -> Vec<EventListener> {
    let Some(script) = editor_entry_point().is_undefined().then(add_script).flatten() else {
        done.emit(());
        return Vec::new();
    };

    let listen = |event: &'static str| {
        let done = done.clone();
        EventListener::new(&script, event, move |_| done.emit(()))
    };
    vec![listen("load"), listen("error")]
}

fn add_script() -> Option<Element> {
    let page = document().get_element_by_id("page-script")?;
    let address = format!("{}-editor.js", page.get_attribute("href")?.strip_suffix(".js")?);

    let script = document().create_element("script").ok()?;
    script.set_attribute("src", &address).ok()?;
    page.parent_element()?.append_child(&script).ok()?;
    Some(script)
}

fn mount(host: &Element) -> Result<Editor, Status> {
    if editor_entry_point().is_null() {
        return Err(Status::Absent);
    }
    let help: Value =
        ENTRIES.iter().map(|(code, meaning)| json!({ "code": code, "meaning": meaning })).collect();
    mount_editor(host, &help.to_string()).map_err(|_| Status::Failed)
}

/// The type `Shown` of web/editor/editor.mjs.
fn shown(props: &CodeProps, review: &Review) -> Value {
    let slip = |slip: &Warning, severity: &str| json!({ "line": slip.line, "column": slip.column, "length": slip.length, "text": slip.text, "severity": severity });
    let errors = review.error.iter().map(|error| slip(error, "error"));
    let warnings = review.warnings.iter().map(|warning| slip(warning, "warning"));
    let slips = if review.text == props.text { errors.chain(warnings).collect() } else { Value::Null };

    json!({
        "text": &*props.text,
        "lines": { "lit": &*props.lit, "marked": props.marked, "wrong": props.wrong, "wanted": props.wanted_lines() },
        "slips": slips,
    })
}
