//! The crash screen: shows the error and offers the scenario instead of a blank page.
//!
//! The app cannot be relied on after a panic, so the screen is built with plain DOM calls.

use std::cell::Cell;
use std::panic::PanicHookInfo;

use gloo::utils::document;
use wasm_bindgen::JsValue;
use web_sys::Element;

use crate::base::dom;

thread_local! {
    /// A call by name would pull the code that writes links into the main module.
    static SAVE: Cell<fn()> = const { Cell::new(|| ()) };
}

#[derive(Clone, Copy, Debug)]
pub struct Apology {
    pub title: &'static str,
    /// Tells the user what happened to their work.
    pub text: &'static str,
    /// Whether the URL holds a scenario, which the screen then offers as a link.
    pub scenario: bool,
}

pub const APOLOGY: Apology = Apology {
    title: "Lightcone has stopped",
    text: "This is a bug in the page, not in your run. Reload the page to continue. The link in the box below opens the latest version of your run.",
    scenario: true,
};

/// Installs the panic hook that shows the crash screen.
pub fn show_failures(apology: Apology) {
    yew::set_custom_panic_hook(Box::new(move |info| {
        gloo::console::error!(info.to_string());
        // If this fails too, the console still has the error.
        let _ = show(apology, info);
    }));
}

/// Gives the crash screen a function that writes the latest run into the address.
pub(super) fn save_with(save: fn()) {
    SAVE.set(save);
}

/// Reports that the page cannot start because `part` failed to download. `more` is appended to the message.
pub fn show_not_fetched(part: &str, more: &str) {
    let document = document();
    let Some(line) = document.get_element_by_id("starting-line") else { return };
    line.set_text_content(Some(&format!("{part} could not be loaded: a download failed. {more} ")));
    // start.js handles clicks on `#reload`.
    if let Ok(again) = document.create_element("button") {
        again.set_id("reload");
        again.set_text_content(Some("Try again"));
        let _ = line.append_child(&again);
    }
}

fn show(apology: Apology, info: &PanicHookInfo<'_>) -> Result<(), JsValue> {
    let document = document();
    let Some(body) = document.body() else { return Ok(()) };
    if document.get_element_by_id("failure").is_some() {
        return Ok(());
    }
    let make = |tag: &str, text: &str| -> Result<Element, JsValue> {
        let element = document.create_element(tag)?;
        element.set_text_content(Some(text));
        Ok(element)
    };
    let page = make("div", "")?;
    page.set_id("failure");
    page.set_attribute("role", "alert")?;
    page.append_child(&make("h1", apology.title)?.into())?;
    page.append_child(&make("p", apology.text)?.into())?;
    let link = make("textarea", &address())?;
    link.set_attribute("readonly", "")?;
    link.set_attribute("rows", "4")?;
    link.set_attribute("aria-label", "Link to the run")?;
    if apology.scenario {
        page.append_child(&link)?;
    }
    let ways = make("p", "")?;
    // start.js handles the click, because Rust handlers may not work after a panic.
    let reload = make("button", "Reload")?;
    reload.set_id("reload");
    ways.append_child(&reload)?;
    let afresh = make("a", "Start over, without the run")?;
    afresh.set_attribute("href", &dom::base())?;
    if apology.scenario {
        ways.append_child(&afresh)?;
    }
    page.append_child(&ways)?;
    page.append_child(&make("pre", &info.to_string())?.into())?;
    body.append_child(&page)?;
    // The latest change may not be in the URL yet. Save last, so that the screen is up even if saving panics.
    SAVE.get()();
    link.set_text_content(Some(&address()));
    Ok(())
}

fn address() -> String {
    format!("{}{}", dom::page(), dom::fragment())
}
