//! Installs the stylesheets, which live beside their components. The build puts them into the page's JavaScript
//! (`crates/tools/xtask/src/sheets.rs`), so that editing one recompiles no Rust.
//!
//! The page's content security policy forbids `<style>` elements and `style` attributes. So sheets are added through
//! `adoptedStyleSheets`, and inline styles are set as a property (`~style={…}`).

use std::cell::RefCell;

use gloo::utils::document;
use js_sys::{Array, Function, Object, Reflect, Uint8Array, global};
use lightcone_diagram::typeface::{FACES, Face, NAME};
use lightcone_diagram::{Theme, rules, variables};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::CssStyleSheet;

/// The sheets of the initial view. Later ones override earlier ones.
const INITIAL_SHEETS: [&str; 8] = [
    "top.css",
    "parts.css",
    "diagram.css",
    "panels.css",
    "transport.css",
    "lecture.css",
    "sights.css",
    "ask.css",
];

/// Installs the typeface, and the stylesheets of the initial view and the diagram.
pub fn begin() {
    for face in &FACES {
        // If the browser rejects this font, it uses a fallback font.
        let _ = add_face(face);
    }
    let (light, dark) = (variables(Theme::Light), variables(Theme::Dark));
    adopt_css_text(&format!(
        ".light {{\n{light}}}\n.dark {{\n{dark}}}\n{}\n{}",
        rules(),
        INITIAL_SHEETS.map(file).concat()
    ));
}

/// Installs a lazily loaded part's stylesheet, once. `name` is that of its file, without the folder.
pub fn adopt_file(name: &'static str) {
    if is_first_use(name) {
        adopt_css_text(&file(name));
    }
}

/// Installs CSS that is given as a string, such as a library crate's, once.
pub fn adopt(rules: &'static str) {
    if is_first_use(rules) {
        adopt_css_text(rules);
    }
}

fn is_first_use(sheet: &'static str) -> bool {
    thread_local! {
        static ADOPTED: RefCell<Vec<&'static str>> = const { RefCell::new(Vec::new()) };
    }
    ADOPTED.with_borrow_mut(|adopted| {
        let is_first = !adopted.contains(&sheet);
        adopted.extend(is_first.then_some(sheet));
        is_first
    })
}

fn file(name: &str) -> String {
    let sheets = Reflect::get(&global(), &"LIGHTCONE_SHEETS".into());
    let rules = sheets.and_then(|sheets| Reflect::get(&sheets, &name.into()));
    rules.ok().and_then(|rules| rules.as_string()).unwrap_or_else(|| {
        gloo::console::error!("The page has no stylesheet", name);
        String::new()
    })
}

/// Registers a font from its embedded bytes. That needs no request, so it also works offline and in a saved file.
fn add_face(face: &Face) -> Result<JsValue, JsValue> {
    let descriptors = Object::new();
    Reflect::set(&descriptors, &"weight".into(), &face.weight.into())?;
    Reflect::set(&descriptors, &"unicodeRange".into(), &face.range.into())?;
    let class: Function = Reflect::get(&global(), &"FontFace".into())?.dyn_into()?;
    let arguments = Array::of3(&NAME.into(), &Uint8Array::from(face.woff2), &descriptors);
    let fonts = Reflect::get(&document(), &"fonts".into())?;
    let add: Function = Reflect::get(&fonts, &"add".into())?.dyn_into()?;
    add.call1(&fonts, &Reflect::construct(&class, &arguments)?)
}

fn adopt_css_text(text: &str) {
    if let Ok(sheet) = CssStyleSheet::new() {
        let _ = sheet.replace_sync(text);
        document().adopted_style_sheets().push(&sheet);
    }
}
