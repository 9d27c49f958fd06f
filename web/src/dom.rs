//! Browser API helpers: text in and out, files, the clipboard, storage.

use gloo::file::{Blob, ObjectUrl};
use gloo::utils::{document, window};
use js_sys::{Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{
    EventTarget, HtmlAnchorElement, HtmlElement, HtmlInputElement, HtmlSelectElement, HtmlTextAreaElement,
};
use yew::prelude::*;

use crate::lab::place::is_labs;

/// A clock in ms, to tell how long something took. Natively, where only tests run, it stands still.
pub fn ms() -> f64 {
    if cfg!(target_arch = "wasm32") { js_sys::Date::now() } else { 0.0 }
}

/// What stands in the field that an event comes from.
pub fn value(event: &Event) -> String {
    field_value(event.target())
}

/// What stands in the field that is being written in.
pub fn written(event: &InputEvent) -> String {
    field_value(event.target())
}

fn field_value(target: Option<EventTarget>) -> String {
    let Some(target) = target else { return String::new() };
    if let Some(field) = target.dyn_ref::<HtmlInputElement>() {
        return field.value();
    }
    if let Some(field) = target.dyn_ref::<HtmlSelectElement>() {
        return field.value();
    }
    target.dyn_ref::<HtmlTextAreaElement>().map(HtmlTextAreaElement::value).unwrap_or_default()
}

/// Whether this is where the keys go.
pub fn has_focus(element: &HtmlElement) -> bool {
    document().active_element().is_some_and(|active| active == **element)
}

/// Whether the box that an event comes from is ticked.
pub fn ticked(event: &Event) -> bool {
    event.target_dyn_into::<HtmlInputElement>().is_some_and(|field| field.checked())
}

/// To what was open before.
pub fn back() {
    let _ = gloo::utils::history().back();
}

/// Presses the button that this finds, if it is there.
pub fn press(selector: &str) {
    let found = document().query_selector(selector).ok().flatten();
    if let Some(button) = found.and_then(|found| found.dyn_into::<HtmlElement>().ok()) {
        button.click();
    }
}

/// Brings the first such element into sight, and the keys to it.
pub fn look_at(selector: &str) {
    let element = document().query_selector(selector).ok().flatten();
    if let Some(element) = element.and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        element.scroll_into_view();
        let _ = element.focus();
    }
}

/// Brings the keys to the first such element. In a field, it selects what is written.
pub fn focus(selector: &str) {
    let element = document().query_selector(selector).ok().flatten();
    if let Some(element) = element.and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        let _ = element.focus();
        element.dyn_ref().into_iter().for_each(HtmlInputElement::select);
    }
}

/// Takes the keys away from where an event happened.
pub fn let_go(event: &Event) {
    let element = event.target().and_then(|target| target.dyn_into::<HtmlElement>().ok());
    if let Some(element) = element {
        let _ = element.blur();
    }
}

/// The middle, in the window, of what this finds.
pub fn middle(selector: &str) -> Option<(f64, f64)> {
    let bounds = document().query_selector(selector).ok().flatten()?.get_bounding_client_rect();
    Some((bounds.left() + bounds.width() / 2.0, bounds.top() + bounds.height() / 2.0))
}

/// Hands a file with this text to the reader.
pub fn download(name: &str, text: &str) {
    hand_over(name, Blob::new_with_options(text, Some("application/json")));
}

/// Hands a file to the reader.
pub fn hand_over(name: &str, file: Blob) {
    let url = ObjectUrl::from(file);
    let anchor =
        document().create_element("a").ok().and_then(|anchor| anchor.dyn_into::<HtmlAnchorElement>().ok());
    if let Some(anchor) = anchor {
        anchor.set_href(&url);
        anchor.set_download(name);
        anchor.click();
    }
    // The browser has taken what it needs by then; a URL that is freed at once may not be read.
    gloo::timers::callback::Timeout::new(10_000, move || drop(url)).forget();
}

/// The address without its fragment.
pub fn base() -> String {
    let href = window().location().href().unwrap_or_default();
    href.split('#').next().unwrap_or_default().to_owned()
}

/// Returns the address without its query and fragment.
pub fn page() -> String {
    base().split('?').next().unwrap_or_default().to_owned()
}

/// Returns the address of the sandbox's own page. The labs are in a folder below it.
pub fn home() -> String {
    let page = page();
    match page.rsplitn(3, '/').nth(2).filter(|_| is_labs()) {
        Some(folder) => format!("{folder}/"),
        None => page,
    }
}

/// Returns the relative path from this page to the labs.
pub fn labs() -> &'static str {
    if is_labs() { "" } else { "labs/" }
}

/// Returns the window's size in px. A hidden frame has no size, so it gets that of a slide.
pub fn window_size() -> (f64, f64) {
    let px = |size: Result<JsValue, _>| size.ok().and_then(|size| size.as_f64()).unwrap_or(0.0);
    let size = (px(window().inner_width()), px(window().inner_height()));
    if size.0 > 0.0 && size.1 > 0.0 { size } else { (960.0, 540.0) }
}

/// The fragment, with its `#`, empty if there is none.
pub fn fragment() -> String {
    window().location().hash().unwrap_or_default()
}

/// Whether a reload brought this page.
pub fn is_reloaded() -> bool {
    let get = |object: JsValue, name: &str| Reflect::get(&object, &name.into()).ok();
    let kind = ["performance", "navigation", "type"].into_iter().try_fold(window().into(), get);
    // `PerformanceNavigation.TYPE_RELOAD`
    kind.is_some_and(|kind| kind == 1)
}

/// Whether the sandbox is a part of another page: of a lab, or of a page that has it in a frame.
pub fn is_hosted() -> bool {
    is_labs() || window().parent().ok().flatten().is_some_and(|parent| parent != window())
}

/// Puts the page on the whole screen or back, and says whether the browser allows that.
pub fn full_screen(on: bool) -> bool {
    if !on {
        // A key of the browser's own may have ended it already.
        if fills_screen() {
            request(&document(), "exitFullscreen");
        }
        return true;
    }
    let root = document().document_element().filter(|_| document().fullscreen_enabled());
    root.is_some_and(|root| request(&root, "requestFullscreen"))
}

/// Calls a method that the browser may refuse later, and says whether it could be called. `web_sys` drops the promise of such
/// a method, so that a refusal would be an uncaught error.
fn request(target: &JsValue, method: &str) -> bool {
    let method = Reflect::get(target, &method.into()).and_then(JsCast::dyn_into::<Function>);
    let Ok(promise) = method.and_then(|method| method.call0(target)) else { return false };
    spawn_local(async move { drop(JsFuture::from(Promise::resolve(&promise)).await) });
    true
}

/// Whether the page is on the whole screen.
pub fn fills_screen() -> bool {
    document().fullscreen_element().is_some()
}

/// A number from 1 to 999,999, by chance of the browser's own.
pub fn chance() -> u64 {
    (js_sys::Math::random() * 999_999.0) as u64 + 1
}
