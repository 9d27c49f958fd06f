//! Installs the stylesheets, which live beside their components and are minified by `build.rs`.
//!
//! The page's content security policy forbids `<style>` elements and `style` attributes. So sheets are adopted, and
//! inline styles are set as a property (`~style={…}`).

use std::cell::RefCell;
use std::ptr;

use gloo::utils::document;
use lightcone_diagram::{Theme, rules, variables};
use web_sys::CssStyleSheet;

const SHEETS: &str = concat!(
    include_str!(concat!(env!("OUT_DIR"), "/top.css")),
    include_str!(concat!(env!("OUT_DIR"), "/parts.css")),
    include_str!(concat!(env!("OUT_DIR"), "/diagram.css")),
    include_str!(concat!(env!("OUT_DIR"), "/panels.css")),
    include_str!(concat!(env!("OUT_DIR"), "/transport.css")),
    include_str!(concat!(env!("OUT_DIR"), "/lecture.css")),
    include_str!(concat!(env!("OUT_DIR"), "/sights.css")),
);

/// Installs the stylesheets of the initial view and the diagram.
pub fn begin() {
    let (light, dark) = (variables(Theme::Light), variables(Theme::Dark));
    put(&format!(".light {{\n{light}}}\n.dark {{\n{dark}}}\n{}\n{SHEETS}", rules()));
}

/// Installs a lazily loaded part's stylesheet, once.
pub fn adopt(sheet: &'static str) {
    thread_local! {
        static ADOPTED: RefCell<Vec<&'static str>> = const { RefCell::new(Vec::new()) };
    }
    ADOPTED.with_borrow_mut(|adopted| {
        if !adopted.iter().any(|here| ptr::eq(*here, sheet)) {
            adopted.push(sheet);
            put(sheet);
        }
    });
}

fn put(text: &str) {
    if let Ok(sheet) = CssStyleSheet::new() {
        let _ = sheet.replace_sync(text);
        document().adopted_style_sheets().push(&sheet);
    }
}
