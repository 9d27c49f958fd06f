//! Sketches on the page: the ways to open one, and its editor. The editor is a chunk.

mod editor;
mod pen;
pub(crate) mod steps;
mod text;

pub use self::text::EXAMPLES;

use gloo::events::EventListener;
use gloo::utils::document;
use lightcone_formats::link::Document;
use lightcone_moves::is_moves;
use lightcone_sim::Scenario;
use lightcone_sim::recorded::{SKETCH, is_sketch};
use wasm_bindgen::JsCast;
use web_sys::DataTransfer;
use yew::prelude::*;

pub(crate) use self::editor::EditorProps;
use crate::base::lazy::{self, Lazy};
use crate::sandbox::hooks::keys::is_held;
use crate::state::actions::Actions;
use crate::state::config::Config;
use crate::state::opening::Opening;

lazy::chunk! {
    static EDITOR: sketch_editor(EditorProps) = |props| html! { <editor::Editor ..props.clone() /> };
}

/// The editor, if the document is a sketch and the page has room for it.
pub fn editor(config: &Config, props: EditorProps, has_room: bool) -> Html {
    match has_room && is_sketch(&props.doc.scenario) && !config.is_hosted {
        true => html! { <Lazy key="sketch" part={EDITOR.with(props)} /> },
        false => html! { <span key="no sketch" hidden=true /> },
    }
}

pub(crate) fn open_blank(actions: &Actions) {
    actions.open.emit(Opening::Link(SKETCH.to_owned()));
}

/// The fragment that opens a sketch's text, without `#`.
pub(crate) fn fragment(text: &str) -> String {
    format!("{SKETCH}?p.text={}", js_sys::encode_uri_component(text))
}

/// Opens a minimal document with a sketch's text. The sketch code completes it once loaded.
pub fn opening(text: String) -> Opening {
    let mut scenario = Scenario::new(SKETCH, 1);
    scenario.params.insert("text".to_owned(), text.into());
    Opening::Document(Box::new(Document::from(scenario)))
}

const NOTHING_TO_PASTE: &str =
    "The pasted text was not opened: it is no sketch, no sequence diagram and no text of moves.";

/// Opens a sketch, a sequence diagram or a text of moves that is pasted outside any field.
#[hook]
pub(crate) fn use_paste(actions: &Actions) {
    use_effect_with(actions.clone(), |actions| {
        let actions = actions.clone();
        let listener = EventListener::new(&document(), "paste", move |event| {
            let data = js_sys::Reflect::get(event, &"clipboardData".into()).unwrap_or_default();
            let text = data.dyn_ref::<DataTransfer>().and_then(|data| data.get_data("text/plain").ok());
            let text = text.map(|text| lightcone_decode::without_bom(&text).to_owned());
            let marks = ["sequenceDiagram", "@startuml", "sketch 1", "sketch 2", " -> "];
            match text.filter(|_| !is_held("v") && !actions.config.is_hosted) {
                Some(text) if marks.iter().any(|mark| text.contains(mark)) => {
                    actions.open.emit(opening(text))
                }
                Some(text) if is_moves("", &text, lightcone_protocols::all()) => {
                    actions.open.emit(Opening::Moves(text))
                }
                Some(text) if !text.trim().is_empty() => actions.complain(NOTHING_TO_PASTE),
                _ => {}
            }
        });
        move || drop(listener)
    });
}
